# Keep the configuration of every director: as a file here, and as startup there.
#
#   ansible-playbook backup.yml [-e backup_folder=/srv/backup]
- name: Keep configurations
  hosts: directors
  gather_facts: false
  vars:
    backup_folder: "{{ playbook_dir }}/backup"
  tasks:
    - name: Keep the configuration
      noria.noria.backup:
        dest: "{{ backup_folder }}/{{ inventory_hostname }}.xml"
        save: true
