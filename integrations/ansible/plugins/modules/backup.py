"""The manual of the module 'backup'. Its code is in ../action."""

DOCUMENTATION = r"""
module: backup
author: Noria maintainers
version_added: 1.0.0
short_description: Save the configuration of a Noria node in a file
description:
  - Writes all that the user may read, with secrets, as XML with mode 0600.
    M(noria.noria.restore) brings it back. The task warns if the user may not read the access rules.
  - Host keys and the membership in a group are only in a backup by C(noria backup) on the node.
options:
  dest:
    description: The file on the controller.
    type: path
    required: true
  keep:
    description: Keep a former file that differs, as C(NAME.NUMBER~).
    type: bool
    default: true
  save:
    description: Also save the running configuration as startup on the node.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Save the configuration
  noria.noria.backup:
    dest: "{{ playbook_dir }}/backup/{{ inventory_hostname }}.xml"
"""

RETURN = r"""
dest:
  description: The file.
  returned: success
  type: str
"""
