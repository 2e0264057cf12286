# no_log also hides why a command failed.
- name: Report why the command failed
  ansible.builtin.fail:
    msg: "{{ (ham4db_result.stderr or ham4db_result.msg) | replace(ham4db_token.token | default('TOKEN'), 'TOKEN') }}"
  when: ham4db_result.rc | default(0) != 0
