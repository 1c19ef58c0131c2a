# Only the scripts copy home directories. Ansible's copy and template modules would restore a lost home, and a restored
# member can double-sign.
- name: Check the variables
  ansible.builtin.assert:
    that:
      - raftkms_cluster_dir | length > 0
      - raftkms_action in ['install', 'upgrade']
      - raftkms_action == 'install' or raftkms_package | length > 0
      - raftkms_relay_hosts is not string
      - raftkms_notify is not mapping
    fail_msg: >-
      Set raftkms_cluster_dir. raftkms_action is install or upgrade, an upgrade needs raftkms_package,
      raftkms_relay_hosts is a list, and raftkms_notify is the text of notify.toml.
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

- name: Configure messages
  when: raftkms_notify | length > 0
  delegate_to: localhost
  become: false
  run_once: true
  block:
    - name: Write notify.toml and reload
      ansible.builtin.command:
        argv: >-
          {{ ['bash', role_path ~ '/files/notify.sh', raftkms_cluster_dir | expanduser]
             + (['--check'] if ansible_check_mode else []) }}
        stdin: "{{ raftkms_notify }}"
      environment:
        RAFTKMS_SSH: "{{ raftkms_ssh }}"
      no_log: true
      check_mode: false
      register: raftkms_notify_result
      changed_when: raftkms_notify_result.stdout_lines | default([]) | select('match', '[1-9][0-9]* (planned )?changes') | list | length > 0
      # no_log hides the error, so the next task reports it.
      failed_when: false

    - name: Show the result for notify.toml
      ansible.builtin.assert:
        that: raftkms_notify_result.rc | default(1) == 0
        success_msg: "{{ raftkms_notify_result.stdout | default('') }}"
        fail_msg: "{{ raftkms_notify_result.stderr | default('notify.sh could not be run') }}"
