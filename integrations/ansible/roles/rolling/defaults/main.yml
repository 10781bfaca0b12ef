rolling_directors: []
rolling_address: "{{ hostvars[inventory_hostname].ansible_host | default(ansible_host) | default(inventory_hostname) }}"
rolling_reason: rolling change by Ansible
rolling_drain_timeout: 300
rolling_cut: false
rolling_timeout: 300
rolling_hold: 2
