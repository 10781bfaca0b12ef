- name: Check that the host has an address
  ansible.builtin.assert:
    that: rolling_names | length > 0
    fail_msg: "'rolling_address' is empty."
    quiet: true

# A drain without a wait would take a mistyped tag, and would stay.
- name: Check that a server has the tag
  noria.noria.order:
    order: drain
    tag: "{{ rolling_names[0] }}"
  check_mode: true
  changed_when: false
  delegate_to: "{{ rolling_director }}"
  loop: "{{ rolling_directors }}"
  loop_control:
    loop_var: rolling_director
  when: rolling_by_tag

# Each rolling_place is a director, and an address or the tag.
- name: Take the host out everywhere, or nowhere
  block:
    - name: Send the real server no new clients
      noria.noria.order:
        order: drain
        address: "{{ omit if rolling_by_tag else rolling_place[1] }}"
        tag: "{{ rolling_place[1] if rolling_by_tag else omit }}"
        reason: "{{ rolling_reason }}"
        only_own: true
        wait: false
        keep_serving: true
      delegate_to: "{{ rolling_place[0] }}"
      loop: "{{ rolling_directors | product(rolling_names) | list }}"
      loop_control:
        loop_var: rolling_place
      register: rolling_drains
  rescue:
    - name: End the drains that this run has begun
      noria.noria.order:
        order: resume
        address: "{{ omit if rolling_by_tag else rolling_drain.rolling_place[1] }}"
        tag: "{{ rolling_drain.rolling_place[1] if rolling_by_tag else omit }}"
        reason: "{{ rolling_reason }}"
        only_own: true
      delegate_to: "{{ rolling_drain.rolling_place[0] }}"
      loop: "{{ rolling_drains.results | select('changed') | list }}"
      loop_control:
        loop_var: rolling_drain
        label: "{{ rolling_drain.rolling_place }}"

    - name: End the play
      ansible.builtin.fail:
        msg: "{{ rolling_drains.results | select('failed') | map(attribute='msg') | join(' ') }}"

- name: Wait until the real server has drained
  noria.noria.order:
    order: drain
    address: "{{ omit if rolling_by_tag else rolling_place[1] }}"
    tag: "{{ rolling_place[1] if rolling_by_tag else omit }}"
    reason: "{{ rolling_reason }}"
    only_own: true
    timeout: "{{ rolling_drain_timeout }}"
    cut: "{{ rolling_cut }}"
    keep_serving: true
  delegate_to: "{{ rolling_place[0] }}"
  loop: "{{ rolling_directors | product(rolling_names) | list }}"
  loop_control:
    loop_var: rolling_place

- name: Run the tasks
  ansible.builtin.include_tasks: "{{ rolling_file }}"

- name: Run their handlers
  ansible.builtin.meta: flush_handlers

- name: Bring the real server back when it passes its checks
  noria.noria.order:
    order: resume
    address: "{{ omit if rolling_by_tag else rolling_place[1] }}"
    tag: "{{ rolling_place[1] if rolling_by_tag else omit }}"
    reason: "{{ rolling_reason }}"
    only_own: true
    wait_for_health: true
    timeout: "{{ rolling_timeout }}"
  delegate_to: "{{ rolling_place[0] }}"
  loop: "{{ rolling_directors | product(rolling_names) | list }}"
  loop_control:
    loop_var: rolling_place
