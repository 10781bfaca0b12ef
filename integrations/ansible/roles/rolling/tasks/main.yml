- name: Change one host
  any_errors_fatal: true
  vars:
    rolling_judges: "{{ rolling_directors or [inventory_hostname] }}"
  block:
    - name: Check that hosts change one at a time
      ansible.builtin.assert:
        that: ansible_play_batch | length == 1
        fail_msg: "The play needs 'serial: 1'."
        quiet: true

    - name: Check that the tasks exist
      ansible.builtin.set_fact:
        rolling_file: "{{ lookup('ansible.builtin.first_found', [playbook_dir, rolling_tasks] | path_join) }}"

    - name: Check that all is well
      noria.noria.status:
        timeout: 10
      delegate_to: "{{ rolling_judge }}"
      loop: "{{ rolling_judges }}"
      loop_control:
        loop_var: rolling_judge

    - name: Take the host out, change it, and bring it back
      ansible.builtin.include_tasks: "{{ 'real_server.yml' if rolling_directors else 'member.yml' }}"

    - name: Wait until all is well again
      noria.noria.status:
        timeout: "{{ rolling_timeout }}"
        hold: "{{ rolling_hold }}"
      delegate_to: "{{ rolling_judge }}"
      loop: "{{ rolling_judges }}"
      loop_control:
        loop_var: rolling_judge
