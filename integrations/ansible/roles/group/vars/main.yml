# Check mode ends where it would install or start the agent.
group_has_agent: "{{ not ansible_check_mode or
  not (group_installed | default({}) is changed or group_started | default({}) is changed) }}"
