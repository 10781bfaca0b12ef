- name: Move the member's services to the others
  noria.noria.maintenance:
    reason: "{{ rolling_reason }}"
    timeout: "{{ rolling_drain_timeout }}"
  register: rolling_duty

- name: Run the tasks
  ansible.builtin.include_tasks: "{{ rolling_file }}"

- name: Run their handlers
  ansible.builtin.meta: flush_handlers

- name: Bring the member back when it is ready
  noria.noria.maintenance:
    state: in-service
    timeout: "{{ rolling_timeout }}"
  when: rolling_duty.reason == rolling_reason
