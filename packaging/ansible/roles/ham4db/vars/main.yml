ham4db_first_manager: "{{ ham4db_manager_hosts | first }}"
ham4db_address_option: "{{ ['--address', ham4db_address] if ham4db_address else [] }}"
ham4db_virtual_ip_option: "{{ ['--virtual-ip', ham4db_virtual_ip] if ham4db_virtual_ip else [] }}"
# Takes a command's token from standard input. Ansible's "environment" would put it in the command line of a shell.
ham4db_with_token: [sh, -c, 'read -r HAM4DB_JOIN_TOKEN && export HAM4DB_JOIN_TOKEN && exec "$@"', sh]
ham4db_engine_packages:
  mariadb: [mariadb-server, mariadb-backup]
  postgresql: [postgresql]
  none: []
ham4db_packages: >-
  {{ (['ham4db'] if inventory_hostname in ham4db_manager_hosts + ham4db_router_hosts else [])
     + ([ham4db_router] + (['keepalived'] if ham4db_virtual_ip else []) if inventory_hostname in ham4db_router_hosts else [])
     + (['ham4db-agent'] + ham4db_engine_packages[ham4db_engine] if inventory_hostname in ham4db_database_hosts else []) }}
