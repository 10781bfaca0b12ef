# Make the configuration of every director the one that backup.yml has kept of it.
#
#   ansible-playbook restore.yml [-e backup_folder=/srv/backup] [--limit lb1.example.net]
#                                [-e before=true] [--check] [--diff]
#
# With before=true, it is the copy that virtual-server.yml or settings.yml has made before its change.
# A node that cannot be reached with its old configuration goes back to the one that it has now.
- name: Restore configurations
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  any_errors_fatal: true
  vars:
    seconds: 60
    before: false
    backup_folder: "{{ playbook_dir }}/backup"
  tasks:
    - name: Change what differs
      noria.noria.restore:
        src: "{{ backup_folder }}/{{ inventory_hostname }}{{ '.before' if before | bool else '' }}.xml"
        confirm: "{{ seconds }}"
        watch: 0
        status: critical
