- name: Check the public key
  ansible.builtin.assert:
    that: group_public_key | default('') | trim is match('[a-z0-9@.-]+ AAAA.+$')
    fail_msg: "'group_public_key' needs the line of a public key, such as the content of ~/.ssh/id_ed25519.pub."
    quiet: true

# A machine that has them needs no mirror.
- name: Look for the packages
  ansible.builtin.command:
    argv: "{{ ['dpkg-query', '--show', '--showformat=${db:Status-Status} '] + group_packages }}"
  register: group_present
  changed_when: false
  failed_when: false
  check_mode: false
  tags: [noria_packages]

- name: Install the packages
  ansible.builtin.apt:
    name: "{{ group_packages }}"
    update_cache: true
  when: group_present.stdout.split().count('installed') < group_packages | length
  register: group_installed
  tags: [noria_packages]

# Debian's package starts it. Without pacemaker, the status would never be well.
- name: Look for corosync's sample cluster
  ansible.builtin.shell: >-
    sum=$(md5sum </etc/corosync/corosync.conf) && ! systemctl is-active --quiet pacemaker &&
    case $(dpkg-query --show --showformat='${Conffiles}' corosync) in *"${sum%% *}"*) echo unused ;; esac
  register: group_sample
  changed_when: false
  failed_when: false
  check_mode: false
  tags: [noria_service]

- name: Turn the sample cluster off
  ansible.builtin.systemd:
    name: corosync
    enabled: false
    state: stopped
  when: group_sample.stdout == 'unused'
  tags: [noria_service]
