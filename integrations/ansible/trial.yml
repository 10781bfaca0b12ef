# Change every director on trial: a node takes the change back by itself unless all is well with it.
#
#   ansible-playbook trial.yml -e file=change.xml [-e seconds=120] [-e url=http://192.0.2.10/]
#                              [--check] [--diff]
#
# The file holds <config> with what is to change. The node makes the change, for so many seconds.
# Then it is asked whether its backends are up, and the url, if there is one, is fetched from here.
# If that works the change is confirmed; if not it is cancelled. If the connection breaks, as a change
# may cut it, or nobody confirms in time, the node goes back to what it had.
- name: A change on trial
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  any_errors_fatal: true
  vars:
    seconds: 120
    netconf: urn:ietf:params:xml:ns:netconf:base:1.0
  tasks:
    - name: Make the change, look, and keep it
      block:
        - name: Make the change on trial
          ansible.netcommon.netconf_config:
            content: "{{ lookup('ansible.builtin.file', file) }}"
            target: candidate
            lock: always
            error_option: rollback-on-error
            confirm: "{{ seconds }}"

        - name: See that its backends are up
          ansible.netcommon.netconf_get:
            filter: <agent xmlns="urn:noria:yang:noria-agent"><backend/></agent>
          register: state
          failed_when: state.stdout is not search('<oper-status>up<')
            or state.stdout is search('<oper-status>down<')
          when: not ansible_check_mode

        - name: Fetch the url
          ansible.builtin.uri:
            url: "{{ url }}"
          delegate_to: localhost
          when: url is defined and not ansible_check_mode

        - name: Keep the change
          ansible.netcommon.netconf_config:
            confirm_commit: true
          changed_when: false # the first task has said it
          when: not ansible_check_mode

      rescue:
        - name: Take the change back
          ansible.netcommon.netconf_rpc:
            rpc: cancel-commit
            xmlns: "{{ netconf }}"
          register: cancelled
          failed_when: false # the change may have been refused, or the session may have ended
          when: not ansible_check_mode

        - name: Say so
          ansible.builtin.fail:
            msg: "{{ inventory_hostname }} does not keep the change: {{ ansible_failed_task.name }}: {{
              ansible_failed_result.msg | default('it is not as it should be') }}"
