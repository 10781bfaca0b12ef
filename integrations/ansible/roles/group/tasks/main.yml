- name: Install the packages
  ansible.builtin.import_tasks: install.yml
  when: group_install | bool

- name: Start the agent with a user for Ansible
  ansible.builtin.import_tasks: start.yml
  when: group_install | bool and group_has_agent

- name: Join and configure the group
  ansible.builtin.import_tasks: join.yml
  when: group_has_agent
