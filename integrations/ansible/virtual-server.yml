# Make a virtual server on every director as virtual_server says, whatever it was before.
#
#   ansible-playbook virtual-server.yml -e @web.yml [--check] [--diff]
#
# One transaction a node: all of it is in the kernel and on disk, or nothing has changed. With
# --check the node takes the change into its candidate and drops it. A second run changes nothing.
- name: A virtual server
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  vars:
    virtual_server:
      name: web
      address: 192.0.2.10
      port: 80
      real_servers:
        - {address: 10.0.0.1}
        - {address: 10.0.0.2, weight: 2}
    backup_folder: "{{ playbook_dir }}/backup"
    this_one: >-
      <virtual-servers xmlns="urn:noria:yang:noria-virtual-server"><virtual-server><name>{{
      virtual_server.name | e }}</name></virtual-server></virtual-servers>
  tasks:
    # Not by netconf_config's own 'backup': with it, that module reports a change every time.
    - name: Read the configuration
      ansible.netcommon.netconf_get:
        source: running
      register: before

    - name: Keep a copy of it
      ansible.builtin.copy:
        content: "{{ before.stdout }}"
        dest: "{{ backup_folder }}/{{ inventory_hostname }}.xml"
        mode: "0600"
        backup: true
      delegate_to: localhost
      changed_when: false

    - name: Change it
      ansible.netcommon.netconf_config:
        content: "{{ lookup('ansible.builtin.template', 'virtual-server.xml.j2') }}"
        target: candidate
        lock: always
        default_operation: merge
        error_option: rollback-on-error

    - name: See what the node has now
      ansible.netcommon.netconf_get:
        source: running
        filter: "{{ this_one }}"
      register: now
      when: not ansible_check_mode

    - name: See that it is what was wanted
      ansible.builtin.assert:
        that: "('<name>' ~ virtual_server.name ~ '</name>') in now.stdout"
        fail_msg: "{{ inventory_hostname }} does not have {{ virtual_server.name }}"
      when: not ansible_check_mode
