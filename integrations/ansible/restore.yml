# Make the configuration of every director the one that backup.yml has kept of it.
#
#   ansible-playbook restore.yml [-e backup_folder=/srv/backup] [--limit lb1.example.net]
#                                [--check] [--diff]
#
# What differs is changed, on trial: a node that cannot be reached with its old configuration goes back
# to the one that it has now.
- name: Restore configurations
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  any_errors_fatal: true
  vars:
    seconds: 60
    backup_folder: "{{ playbook_dir }}/backup"
  tasks:
    - name: Change what differs
      ansible.netcommon.netconf_config:
        content: "{{ lookup('ansible.builtin.file', backup_folder ~ '/' ~ inventory_hostname ~ '.xml') }}"
        target: candidate
        lock: always
        default_operation: replace
        error_option: rollback-on-error
        confirm: "{{ seconds }}"

    - name: See that it can be reached
      ansible.builtin.wait_for:
        host: "{{ ansible_host | default(inventory_hostname) }}"
        port: "{{ ansible_port | default(830) }}"
        search_regex: SSH-
        timeout: "{{ seconds | int // 2 }}"
      delegate_to: localhost
      when: not ansible_check_mode

    - name: Keep it
      ansible.netcommon.netconf_config:
        confirm_commit: true
      changed_when: false
      when: not ansible_check_mode
