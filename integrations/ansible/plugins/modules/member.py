"""The manual of the module 'member'. Its code is in ../action."""

DOCUMENTATION = r"""
module: member
author: Noria maintainers
version_added: 1.0.0
short_description: Make a Noria node a member of a device group
description:
  - Joins the task's host to the group of the inviter, which founds one if it is in none. The task
    waits until all members are in sync.
  - Nodes join one at a time, so use C(throttle).
options:
  inviter:
    description: Another host of the inventory.
    type: str
    required: true
  addresses:
    description: The node's address on each link. The default is the one that Ansible connects to.
    type: list
    elements: str
  inviter_addresses:
    description: The same for an inviter that founds the group.
    type: list
    elements: str
  port:
    description: The UDP port of a new group. The default is 5415.
    type: int
  take:
    description:
      - What holds if the node's configuration differs from the group's. Without it, the task fails.
      - C(both) keeps the node's differences as its own values, C(group) drops them, and C(node)
        replaces the group's configuration.
    type: str
    choices: [both, group, node]
  timeout:
    description: For how many seconds to wait for the members.
    type: int
    default: 120
"""

EXAMPLES = r"""
- name: Join the group of the first host
  noria.noria.member:
    inviter: "{{ ansible_play_hosts_all[0] }}"
  when: inventory_hostname != ansible_play_hosts_all[0]
  throttle: 1
"""

RETURN = r"""
members:
  description: The names of the members.
  returned: success
  type: list
  elements: str
differences:
  description: In what the node has differed from the group.
  returned: always
  type: list
  elements: str
"""
