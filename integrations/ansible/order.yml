# Give an order on a real server, beside its configuration: drain, force-down, force-up, or resume,
# which takes the order back.
#
#   ansible-playbook order.yml -e order=drain -e service=web -e address=10.0.0.1 -e real_port=80
#                              [-e reason='new kernel']
#
# The play shows what has become of it. A drain is not waited for, and cuts connections off after
# five minutes; drain.yml waits.
- name: An order on a real server
  hosts: directors
  gather_facts: false
  vars:
    reason: by Ansible
  tasks:
    - name: Give the order
      noria.noria.order:
        order: "{{ order }}"
        virtual_server: "{{ service }}"
        address: "{{ address }}"
        port: "{{ real_port }}"
        reason: "{{ reason }}"
        wait: false
        cut: "{{ order == 'drain' }}"
      register: given

    - name: Show what has become of it
      ansible.builtin.debug:
        var: given.real_servers
