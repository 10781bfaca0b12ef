# Change every director by a confirmed commit: a node takes the change back by itself unless it is well.
#
#   ansible-playbook trial.yml -e file=change.xml [-e seconds=120] [-e url=http://192.0.2.10/]
#                              [--check] [--diff]
#
# The file holds <config> with what is to change. The node makes the change, for so many seconds.
# Then it is asked whether its backends are up, and the url, if there is one, is fetched from here.
# If that works the change is confirmed; if not it is cancelled. If the connection breaks, as a change
# may cut it, or nobody confirms in time, the node goes back to what it had.
- name: A change by a confirmed commit
  hosts: directors
  gather_facts: false
  serial: "{{ nodes_at_once | default(1) }}"
  any_errors_fatal: true
  vars:
    seconds: 120
  tasks:
    - name: Make the change, look, and keep it
      noria.noria.config:
        xml: "{{ lookup('ansible.builtin.file', file) }}"
        confirm: "{{ seconds }}"
        watch: 0
        status: critical
        backends_up: true
        url: "{{ url | default(omit) }}"
