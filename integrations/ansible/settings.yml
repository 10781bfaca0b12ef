# Change settings of every director, or anything else, in running itself, and keep the result as
# startup. What was before is kept as a file first.
#
#   ansible-playbook settings.yml -e file=settings.xml [-e backup_folder=/srv/backup] [--diff]
#
# Without a candidate there is no check mode of the node's own: --check only says that it would be
# done. Use trial.yml where a mistake could cut the connection.
- name: Settings
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  any_errors_fatal: true
  vars:
    backup_folder: "{{ playbook_dir }}/backup"
  tasks:
    - name: Change them
      ansible.netcommon.netconf_config:
        content: "{{ lookup('ansible.builtin.file', file) }}"
        target: running
        lock: always
        validate: true
        error_option: rollback-on-error
        backup: true
        backup_options:
          dir_path: "{{ backup_folder }}"
          filename: "{{ inventory_hostname }}.before.xml"
        save: true
      when: not ansible_check_mode
