"""The manual of the module 'status'. Its code is in ../action."""

DOCUMENTATION = r"""
module: status
author: Noria maintainers
version_added: 1.0.0
short_description: Wait for the status of a Noria node
description: Waits until the status is good, also for an agent that starts. Fails with the reasons.
options:
  status:
    description: The worst status that is good.
    type: str
    choices: [well, warning, critical]
    default: well
  timeout:
    description: For how many seconds to wait; 0 looks once.
    type: int
    default: 120
  hold:
    description: For how many seconds the status has to stay good.
    type: int
    default: 0
  settled:
    description: Also wait until no start or change is under way.
    type: bool
    default: true
  group:
    description: Also judge the other members of the node's device group.
    type: bool
    default: true
  known:
    description: The C(faults) of an earlier result. They do not count, unless they have got worse.
    type: dict
  may_be_away:
    description:
      - If the agent does not answer, ask another host of the play. Its group must have this host
        as a member that is away, and must serve all services without it.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Wait until all members have been well for two seconds
  noria.noria.status:
    hold: 2
    timeout: 300
"""

RETURN = r"""
status:
  description: The worst status.
  returned: if the agent answers
  type: str
reasons:
  description: What is wrong or unknown.
  returned: if the agent answers
  type: list
  elements: str
faults:
  description: The reasons of each node, in the form that I(known) takes.
  returned: if the agent answers
  type: dict
away:
  description: True, as another member has answered.
  returned: if I(may_be_away) was needed
  type: bool
pending:
  description: What is under way.
  returned: if the agent answers
  type: list
  elements: str
"""
