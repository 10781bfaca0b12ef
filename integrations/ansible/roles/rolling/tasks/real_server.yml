- name: Drain the real server
  noria.noria.order:
    order: drain
    address: "{{ rolling_real_server }}"
    reason: "{{ rolling_reason }}"
    timeout: "{{ rolling_drain_timeout }}"
    cut: "{{ rolling_cut }}"
    keep_serving: true
  delegate_to: "{{ rolling_director }}"
  loop: "{{ rolling_directors }}"
  loop_control:
    loop_var: rolling_director
  register: rolling_drains

- name: Run the tasks
  ansible.builtin.include_tasks: "{{ rolling_file }}"

- name: Run their handlers
  ansible.builtin.meta: flush_handlers

- name: Bring the real server back when it passes its checks
  noria.noria.order:
    order: resume
    address: "{{ rolling_real_server }}"
    wait_for_health: true
    timeout: "{{ rolling_timeout }}"
  delegate_to: "{{ rolling_drain.rolling_director }}"
  loop: "{{ rolling_drains.results }}"
  loop_control:
    loop_var: rolling_drain
    label: "{{ rolling_drain.rolling_director }}"
  when: rolling_drain.host_reason == rolling_reason
