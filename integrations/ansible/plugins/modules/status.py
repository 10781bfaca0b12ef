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
pending:
  description: What is under way.
  returned: if the agent answers
  type: list
  elements: str
"""
