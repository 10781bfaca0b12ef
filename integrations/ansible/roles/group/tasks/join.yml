- name: Wait for the agent
  noria.noria.status:
    status: critical
    settled: false
    group: false
    timeout: "{{ group_timeout }}"
  any_errors_fatal: true

- name: Join the group
  noria.noria.member:
    inviter: "{{ group_founder }}"
    addresses: "{{ group_addresses | default(omit) }}"
    inviter_addresses: "{{ hostvars[group_founder].group_addresses | default(omit) }}"
    take: "{{ group_take | default(omit) }}"
    timeout: "{{ group_timeout }}"
  when: inventory_hostname != group_founder
  throttle: 1
  any_errors_fatal: true

- name: Configure the group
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

- name: Wait until the group is well
  noria.noria.status:
    timeout: "{{ group_timeout }}"
  when: not ansible_check_mode
