# Only the scripts copy home directories. Ansible's copy and template modules would restore a lost home, and a restored
# member can double-sign.
- name: Check the variables
  ansible.builtin.assert:
    that:
      - raftkms_cluster_dir | length > 0
      - raftkms_action in ['install', 'upgrade']
      - raftkms_action == 'install' or raftkms_package | length > 0
      - raftkms_relay_hosts is not string
    fail_msg: >-
      Set raftkms_cluster_dir. raftkms_action is install or upgrade, an upgrade needs raftkms_package,
      and raftkms_relay_hosts is a list.
    quiet: true
  run_once: true

- name: Run {{ raftkms_action }}.sh
  ansible.builtin.command:
    argv: >-
      {{ [(raftkms_cluster_dir | expanduser) ~ '/' ~ raftkms_action ~ '.sh', '--wait', raftkms_wait | string]
         + (['--relay'] | product(raftkms_relay_hosts) | flatten)
         + (['--check'] if ansible_check_mode else [])
         + ([raftkms_package | expanduser] if raftkms_package | length > 0 else []) }}
  environment:
    RAFTKMS_SSH: "{{ raftkms_ssh }}"
  delegate_to: localhost
  become: false
  run_once: true
  check_mode: false
  register: raftkms_result
  # The last line begins with the number of changes.
  changed_when: raftkms_result.stdout_lines | length > 0 and raftkms_result.stdout_lines[-1] is not match('0 ')

- name: Show the script's output
  ansible.builtin.debug:
    var: raftkms_result.stdout_lines
  run_once: true
