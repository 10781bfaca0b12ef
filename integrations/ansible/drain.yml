# Take a real server out of service gently: it gets no new connections, and the play ends when its
# last ones are over. The play fails if they outlast wait_minutes; the drain then goes on.
#
#   ansible-playbook drain.yml -e service=web -e address=10.0.0.1 -e real_port=80
#
# To put it back with its former weight: -e resume=true. With another weight: -e weight=5.
- name: Drain a real server
  hosts: directors
  gather_facts: false
  vars:
    weight: 0
    resume: false
    wait_minutes: 10
  tasks:
    - name: Drain the real server, or put it back
      noria.noria.order:
        order: "{{ 'resume' if resume | bool or weight | int != 0 else 'drain' }}"
        virtual_server: "{{ service }}"
        address: "{{ address }}"
        port: "{{ real_port }}"
        timeout: "{{ (wait_minutes | float * 60) | int }}"

    - name: Set its weight
      noria.noria.config:
        config:
          virtual-server:
            - name: "{{ service }}"
              real-server: [{address: "{{ address }}", port: "{{ real_port }}", weight: "{{ weight }}"}]
      when: weight | int != 0
