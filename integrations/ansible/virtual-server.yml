# Make a virtual server on every director as virtual_server says, whatever it was before.
#
#   ansible-playbook virtual-server.yml -e @web.yml [--check] [--diff]
#
# virtual_server takes each setting of 'noria set virtual-server'. The entries of its real_servers
# have its port unless they name one. The former configuration is kept first, as HOST.before.xml.
# In a device group the first commit changes all members, so all copies are made before it.
- name: Copies for the way back
  hosts: directors
  gather_facts: false
  any_errors_fatal: true
  vars: &variables
    virtual_server:
      name: web
      address: 192.0.2.10
      port: 80
      real_servers:
        - {address: 10.0.0.1}
        - {address: 10.0.0.2, weight: 2}
    backup_folder: "{{ playbook_dir }}/backup"
    states: {replace: replaced, merge: merged, create: merged, delete: deleted, remove: deleted}
    wanted_state: "{{ states[virtual_server.operation | default('replace')] }}"
    stated: "{{ virtual_server | dict2items | rejectattr('key', 'in', ['operation', 'real_servers']) | items2dict }}"
    same_port: "{{ {'port': virtual_server.port} if virtual_server.port is defined else {} }}"
    reals: "{{ [same_port] | product(virtual_server.real_servers | default([])) | map('combine') | list }}"
  tasks:
    - name: Try the change
      noria.noria.config: &change
        state: "{{ wanted_state }}"
        config:
          virtual-server: "{{ [{'name': virtual_server.name}] if wanted_state == 'deleted' else
            [stated, {'name': virtual_server.name, 'real-server': reals}] }}"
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

- name: A virtual server
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  any_errors_fatal: true
  vars: *variables
  tasks:
    - name: Change the virtual server
      noria.noria.config: *change
      register: change

    - name: Show what is removed or changed
      ansible.builtin.debug:
        msg: "{{ change.changes | select('match', '-') | list }}"
      when: change.changes | select('match', '-') | list | length > 0
