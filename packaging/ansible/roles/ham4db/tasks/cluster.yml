# Every command is safe to repeat, and prints "already" if it changed nothing.
# Those with no_log print a token, or get one.
- name: Initialize the first manager
  ansible.builtin.command:
    argv: "{{ ['ham4db', 'init'] + ham4db_address_option }}"
  when: inventory_hostname == ham4db_first_manager
  register: ham4db_result
  changed_when: "'already' not in ham4db_result.stdout | lower"
  failed_when: false
  no_log: true

- ansible.builtin.import_tasks: report.yml

- ansible.builtin.import_tasks: token.yml

- name: Join the database hosts
  ansible.builtin.command:
    argv: "{{ ham4db_with_token + ['ham4db-agent', 'join', ham4db_token.manager] + ham4db_address_option }}"
    stdin: "{{ ham4db_token.token }}"
  when: inventory_hostname in ham4db_database_hosts
  register: ham4db_result
  changed_when: "'already' not in ham4db_result.stdout | lower"
  failed_when: false
  no_log: true

- ansible.builtin.import_tasks: report.yml

- name: Read the host names
  ansible.builtin.command: uname -n
  when: inventory_hostname in ham4db_database_hosts
  register: ham4db_result
  changed_when: false

- name: Note the name under which each host joined
  ansible.builtin.set_fact:
    ham4db_name: "{{ ham4db_address or ham4db_result.stdout }}"
  when: inventory_hostname in ham4db_database_hosts

- name: Create the cluster
  ansible.builtin.command:
    argv: "{{ ['ham4db', 'create', ham4db_cluster] + ham4db_database_hosts | map('extract', hostvars, 'ham4db_name') | list }}"
  when: inventory_hostname == ham4db_first_manager
  register: ham4db_result
  changed_when: "'already' not in ham4db_result.stdout | lower"

- name: Add the routers
  when: ham4db_router_hosts | length > 0
  block:
    - ansible.builtin.import_tasks: token.yml

    - name: Configure and register the router
      ansible.builtin.command:
        argv: >-
          {{ ham4db_with_token + ['ham4db', 'router', 'add', ham4db_cluster, '--' + ham4db_router, '--manager', ham4db_token.manager]
             + ham4db_virtual_ip_option + ham4db_address_option }}
        stdin: "{{ ham4db_token.token }}"
      when: inventory_hostname in ham4db_router_hosts
      # Each router checks that it hears the one that holds the virtual IP.
      throttle: 1
      register: ham4db_result
      changed_when: "'already' not in ham4db_result.stdout | lower"
      failed_when: false
      no_log: true

    - ansible.builtin.import_tasks: report.yml

- name: Add the other managers
  when: ham4db_manager_hosts | length > 1
  block:
    - name: Move the store to the cluster
      ansible.builtin.command:
        argv: [ham4db, storage, share, "{{ ham4db_cluster }}"]
      when: inventory_hostname == ham4db_first_manager
      register: ham4db_result
      changed_when: "'already' not in ham4db_result.stdout | lower"
      failed_when: false
      no_log: true

    - ansible.builtin.import_tasks: report.yml

    - ansible.builtin.import_tasks: token.yml
      vars:
        ham4db_token_options: [--manager]

    - name: Join the other managers
      ansible.builtin.command:
        argv: "{{ ham4db_with_token + ['ham4db', 'join', ham4db_token.manager] + ham4db_address_option }}"
        stdin: "{{ ham4db_token.token }}"
      when: inventory_hostname in ham4db_manager_hosts[1:]
      throttle: 1
      register: ham4db_result
      changed_when: "'already' not in ham4db_result.stdout | lower"
      failed_when: false
      no_log: true

    - ansible.builtin.import_tasks: report.yml

- name: Check the cluster
  ansible.builtin.command:
    argv: [ham4db, check, "{{ ham4db_cluster }}"]
  when: inventory_hostname == ham4db_first_manager
  register: ham4db_result
  changed_when: false

- name: Show the result
  ansible.builtin.debug:
    var: ham4db_result.stdout_lines
  when: inventory_hostname == ham4db_first_manager
