# Sets ham4db_token on every host. Each step gets a new one, because tokens expire.
- name: Create a token
  ansible.builtin.command:
    argv: "{{ ['ham4db', 'token'] + ham4db_token_options | default([]) + ['--json'] }}"
  when: inventory_hostname == ham4db_first_manager
  register: ham4db_result
  changed_when: false
  failed_when: false
  no_log: true

- ansible.builtin.import_tasks: report.yml

- name: Pass the token on
  ansible.builtin.set_fact:
    ham4db_token: "{{ hostvars[ham4db_first_manager].ham4db_result.stdout | from_json }}"
  no_log: true
