# Only the first start reads this file.
- name: Add the user for Ansible
  ansible.builtin.blockinfile:
    path: "{{ group_initial_file }}"
    marker: "  <!-- {mark} Ansible's user -->"
    insertbefore: ^</netconf-server>
    block: >-
      <user><name>{{ noria_user | default(ansible_user) | e }}</name><authorized-key>{{
      group_public_key | trim | e }}</authorized-key></user>

- name: Make the user an administrator
  ansible.builtin.replace:
    path: "{{ group_initial_file }}"
    regexp: <group><name>admin</name><user-name>admin</user-name></group>
    replace: >-
      <group><name>admin</name><user-name>admin</user-name><user-name>{{
      noria_user | default(ansible_user) | e }}</user-name></group>
  when: noria_user | default(ansible_user) != 'admin'

- name: Start the agent
  ansible.builtin.systemd:
    name: noriad
    enabled: true
    state: started
  register: group_started
  tags: [noria_service]

# The key comes by the connection that Ansible trusts already.
- name: Read the agent's host key
  ansible.builtin.command:
    argv: [ssh-keyscan, -t, ed25519, -p, "{{ noria_port | default(830) | string }}", 127.0.0.1]
  register: group_host_key
  until: group_host_key.stdout is search(' ssh-ed25519 ')
  retries: 30
  delay: 1
  changed_when: false
  check_mode: false

- name: Note the agent's name for known_hosts
  ansible.builtin.set_fact:
    group_known_name: "[{{ noria_host | default(ansible_host) | default(inventory_hostname) }}]:{{ noria_port | default(830) }}"

- name: Trust the host key on the controller
  ansible.builtin.known_hosts:
    path: "{{ lookup('ansible.builtin.env', 'HOME') }}/.ssh/known_hosts"
    name: "{{ group_known_name }}"
    key: "{{ group_known_name }} {{ group_host_key.stdout | regex_search('ssh-ed25519 \\S+') }}"
  delegate_to: localhost
  become: false
  throttle: 1
