# Give an order on a real server, beside its configuration: drain, force-down, force-up, or resume,
# which takes the order back.
#
#   ansible-playbook order.yml -e order=drain -e service=web -e address=10.0.0.1 -e real_port=80
#                              [-e reason='new kernel']
#
# The play shows what has become of it. Orders are no configuration, and are in nobody's way.
- name: An order on a real server
  hosts: directors
  gather_facts: false
  vars:
    reason: by Ansible
    servers: urn:noria:yang:noria-virtual-server
    which: "<name>{{ service | e }}</name><real-server><address>{{ address | e }}</address><port>{{
      real_port }}</port>"
  tasks:
    - name: Give it
      ansible.netcommon.netconf_rpc:
        rpc: action
        xmlns: urn:ietf:params:xml:ns:yang:1
        content: >-
          <virtual-servers xmlns="{{ servers }}"><virtual-server>{{ which }}<{{ order }}
          xmlns="urn:noria:yang:noria-operations">{% if order != 'resume' %}<reason>{{ reason | e
          }}</reason>{% endif %}</{{ order }}></real-server></virtual-server></virtual-servers>
      changed_when: true
      when: not ansible_check_mode

    - name: See what has become of it
      ansible.netcommon.netconf_get:
        display: pretty
        filter: >-
          <virtual-servers xmlns="{{ servers }}"><virtual-server>{{ which }}<oper-status/><order
          xmlns="urn:noria:yang:noria-operations"/></real-server></virtual-server></virtual-servers>
      register: state

    - name: Show it
      ansible.builtin.debug:
        msg: "{{ state.output.split('\n') }}"
