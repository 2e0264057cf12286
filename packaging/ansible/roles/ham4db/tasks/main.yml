- name: Check the inventory
  ansible.builtin.assert:
    that:
      - ham4db_cluster | length > 0
      - ham4db_engine in ham4db_engine_packages
      - ham4db_router in ['haproxy', 'pgbouncer']
      - ham4db_manager_hosts | length > 0
      - ham4db_database_hosts | length > 0
      - (ham4db_manager_hosts[:1] + ham4db_database_hosts) | difference(ansible_play_batch) | length == 0
    fail_msg: Set ham4db_cluster, check ham4db_engine and ham4db_router, and include the first manager and every database host in the play.
    quiet: true

- ansible.builtin.import_tasks: packages.yml

# Each command needs the result of the one before it, so check mode cannot predict them.
- ansible.builtin.import_tasks: cluster.yml
  when: not ansible_check_mode
