# Change settings of every director, or anything else, and keep the result as startup. The former
# configuration is kept first, as HOST.before.xml.
#
#   ansible-playbook settings.yml -e file=settings.xml [-e backup_folder=/srv/backup] [--check] [--diff]
#
# Use trial.yml where a mistake could cut the connection.
- name: Settings
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  any_errors_fatal: true
  vars:
    backup_folder: "{{ playbook_dir }}/backup"
  tasks:
    - name: Change the settings
      noria.noria.config:
        xml: "{{ lookup('ansible.builtin.file', file) }}"
        backup: "{{ backup_folder }}/{{ inventory_hostname }}.before.xml"
        save: true
