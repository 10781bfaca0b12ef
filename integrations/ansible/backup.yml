# Keep the configuration of every director: as a file here, and as startup there.
#
#   ansible-playbook backup.yml [-e backup_folder=/srv/backup]
- name: Keep configurations
  hosts: directors
  gather_facts: false
  vars:
    backup_folder: "{{ playbook_dir }}/backup"
  tasks:
    - name: Read the configuration, while nobody changes it
      ansible.netcommon.netconf_get:
        source: running
        lock: always
      register: running

    - name: Keep it here
      ansible.builtin.copy:
        content: "{{ running.stdout | regex_replace('^(<[?].*?[?]>\\s*)?<data\\b', '<config')
          | regex_replace('</data>\\s*$', '</config>\n') }}"
        dest: "{{ backup_folder }}/{{ inventory_hostname }}.xml"
        mode: "0600" # it has hashes of passwords in it
        backup: true
      delegate_to: localhost

    - name: Keep it there
      ansible.netcommon.netconf_rpc:
        rpc: copy-config
        xmlns: urn:ietf:params:xml:ns:netconf:base:1.0
        content: <target><startup/></target><source><running/></source>
      changed_when: false
      when: not ansible_check_mode
