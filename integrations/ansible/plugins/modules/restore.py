"""The manual of the module 'restore'. Its code is in ../action."""

DOCUMENTATION = r"""
module: restore
author: Noria maintainers
version_added: 1.0.0
short_description: Bring back the configuration of a Noria node from a file
description:
  - Replaces all of the configuration by a file of M(noria.noria.backup), in one transaction.
  - In a device group, the shared part holds on all members. The task fails if the files of
    two members differ in it. Choose one by C(--limit).
extends_documentation_fragment: noria.noria.commit
options:
  src:
    description: The file on the controller.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Restore the configuration, unless that locks Ansible out
  noria.noria.restore:
    src: "{{ playbook_dir }}/backup/{{ inventory_hostname }}.xml"
    confirm: 60
    status: critical
"""

RETURN = r"""
changes:
  description: The changed lines in the words of C(noria set), without secrets.
  returned: success
  type: list
  elements: str
  sample: ["+ virtual-server web real-server 10.0.0.1 80 weight 5"]
preview:
  description: What the cluster would stop or move, and what becomes of the compute pool.
  returned: success
  type: dict
  sample: {cluster: {interrupts: true, action: [{resource: web, action: stop, from: alpha}]}}
"""
