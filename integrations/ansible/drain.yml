# Take a real server out of service gently: its weight becomes 0, so that it gets no new
# connections, and the play ends when the last ones that it has are over.
#
#   ansible-playbook drain.yml -e service=web -e address=10.0.0.1 -e real_port=80
#
# To put it back: -e weight=1.
- name: Drain a real server
  hosts: directors
  gather_facts: false
  vars:
    weight: 0
    wait_minutes: 10
    wanted: >-
      <virtual-servers xmlns="urn:noria:yang:noria-virtual-server"><virtual-server><name>{{
      service | e }}</name><real-server><address>{{ address | e }}</address><port>{{ real_port }}</port>
      <active-connections/></real-server></virtual-server></virtual-servers>
  tasks:
    - name: Set its weight
      ansible.netcommon.netconf_config:
        target: candidate
        lock: always
        default_operation: none
        content: |
          <config xmlns="urn:ietf:params:xml:ns:netconf:base:1.0" xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0">
            <virtual-servers xmlns="urn:noria:yang:noria-virtual-server">
              <virtual-server>
                <name>{{ service | e }}</name>
                <real-server>
                  <address>{{ address | e }}</address>
                  <port>{{ real_port }}</port>
                  <weight nc:operation="merge">{{ weight }}</weight>
                </real-server>
              </virtual-server>
            </virtual-servers>
          </config>

    - name: Wait until its connections are over
      ansible.netcommon.netconf_get:
        filter: "{{ wanted }}"
      register: state
      until: state.stdout is not search('active-connections>[1-9]')
      retries: "{{ wait_minutes | int * 12 }}"
      delay: 5
      when: weight | int == 0 and not ansible_check_mode
