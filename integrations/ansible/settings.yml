# Change settings of every director, or anything else, and keep the result as startup. The former
# configuration is kept first, as HOST.before.xml.
#
#   ansible-playbook settings.yml -e file=settings.xml [-e backup_folder=/srv/backup] [--check] [--diff]
#
# Use trial.yml where a mistake could cut the connection.
# In a device group the first commit changes all members, so all copies are made before it.
- name: Copies for the way back
  hosts: directors
  gather_facts: false
  any_errors_fatal: true
  vars:
    backup_folder: "{{ playbook_dir }}/backup"
  tasks:
    - name: Try the change
      noria.noria.config: &change
        xml: "{{ lookup('ansible.builtin.file', file) }}"
        save: true
      check_mode: true
      diff: false
      changed_when: false
      register: tried
      when: not ansible_check_mode

    - name: Keep the former configuration
      noria.noria.backup:
        dest: "{{ backup_folder }}/{{ inventory_hostname }}.before.xml"
      changed_when: false
      when: tried.changes | default([]) | length > 0

- name: Settings
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  any_errors_fatal: true
  tasks:
    - name: Change the settings
      noria.noria.config: *change
