- name: Wait for the agent
  noria.noria.status:
    status: critical
    settled: false
    timeout: "{{ group_timeout }}"
  register: group_before
  any_errors_fatal: true

# Another host cannot evaluate a variable that uses hostvars.
- name: Note the host's addresses
  ansible.builtin.set_fact:
    group_own_addresses: "{{ group_addresses }}"
  when: group_addresses is defined

- name: Join the group
  noria.noria.member:
    inviter: "{{ group_founder }}"
    addresses: "{{ group_addresses | default(omit) }}"
    inviter_addresses: "{{ hostvars[group_founder].group_own_addresses
      | default(hostvars[group_founder].group_addresses) | default(omit) }}"
    take: "{{ group_take | default(omit) }}"
    timeout: "{{ group_timeout }}"
  when: inventory_hostname != group_founder
  throttle: 1
  any_errors_fatal: true

# By the variable, the module compares also the hosts that have not joined yet.
- name: Configure the group
  vars:
    group_joined_by: "{{ group_founder }}"
  noria.noria.config:
    config: "{{ group_config }}"
  when: group_config | length > 0

- name: Configure the member
  when: group_member_config | length > 0 and not ansible_check_mode
  block:
    - name: Read the member's name
      noria.noria.facts:

    - name: Set the member's own values
      noria.noria.config:
        member: "{{ ansible_facts.noria['device-group'].status.member | selectattr('local', 'defined')
          | selectattr('local') | map(attribute='name') | first }}"
        config: "{{ group_member_config }}"

- name: Wait until a new group is well, and an older one no worse than before
  noria.noria.status:
    known: "{{ group_before.faults if group_before.faults | length > 1 else {} }}"
    timeout: "{{ group_timeout }}"
  when: not ansible_check_mode
