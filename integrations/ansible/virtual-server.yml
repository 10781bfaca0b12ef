# Make a virtual server on every director as virtual_server says, whatever it was before.
#
#   ansible-playbook virtual-server.yml -e @web.yml [--check] [--diff]
#
# virtual_server takes each setting of 'noria set virtual-server'. The entries of its real_servers
# have its port unless they name one. The former configuration is kept first, as HOST.before.xml.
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
    states: {replace: replaced, merge: merged, create: merged, delete: deleted, remove: deleted}
    wanted_state: "{{ states[virtual_server.operation | default('replace')] }}"
    stated: "{{ virtual_server | dict2items | rejectattr('key', 'in', ['operation', 'real_servers']) | items2dict }}"
    same_port: "{{ {'port': virtual_server.port} if virtual_server.port is defined else {} }}"
    reals: "{{ [same_port] | product(virtual_server.real_servers | default([])) | map('combine') | list }}"
  tasks:
    - name: Change the virtual server
      noria.noria.config:
        state: "{{ wanted_state }}"
        config:
          virtual-server: "{{ [{'name': virtual_server.name}] if wanted_state == 'deleted' else
            [stated, {'name': virtual_server.name, 'real-server': reals}] }}"
        backup: "{{ backup_folder }}/{{ inventory_hostname }}.before.xml"
      register: change

    - name: Show what is removed or changed
      ansible.builtin.debug:
        msg: "{{ change.changes | select('match', '-') | list }}"
      when: change.changes | select('match', '-') | list | length > 0
