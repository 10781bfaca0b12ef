group_install: "{{ not (ansible_connection | default('ssh')).endswith('netconf') }}"
group_packages: [noria, noria-tools, corosync, keepalived]
group_initial_file: /etc/noria/noria.xml
group_founder: "{{ ansible_play_hosts_all[0] }}"
group_config: {}
group_member_config: {}
group_timeout: 120
