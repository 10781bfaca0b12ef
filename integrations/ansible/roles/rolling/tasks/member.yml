- name: Read the member's duty
  noria.noria.maintenance:
    state: in-service
    force: true
  check_mode: true
  changed_when: false
  register: rolling_before
  when: rolling_statuses.results[0].away is not defined

# A member that somebody has handed over keeps that reason, and so stays out.
- name: Move the member's services to the others
  noria.noria.maintenance:
    reason: "{{ rolling_before.reason or 'handed over' if rolling_before.duty == 'handed-over' else rolling_reason }}"
    timeout: "{{ rolling_drain_timeout }}"
    cut: "{{ rolling_cut }}"
  register: rolling_duty
  when: rolling_before is not skipped

- name: Run the tasks
  ansible.builtin.include_tasks: "{{ rolling_file }}"

- name: Run their handlers
  ansible.builtin.meta: flush_handlers

- name: Read the duty of a member that was away
  noria.noria.maintenance:
    state: in-service
    force: true
    timeout: "{{ rolling_timeout }}"
  check_mode: true
  changed_when: false
  register: rolling_returned
  when: rolling_before is skipped

- name: Bring the member back when it is ready
  noria.noria.maintenance:
    state: in-service
    timeout: "{{ rolling_timeout }}"
  when: (rolling_returned if rolling_before is skipped else rolling_duty).reason == rolling_reason
