ham4db_first_manager: "{{ ham4db_manager_hosts | first }}"
ham4db_address_option: "{{ ['--address', ham4db_address] if ham4db_address else [] }}"
ham4db_engine_packages:
  mariadb: [mariadb-server, mariadb-backup]
  postgresql: [postgresql]
  none: []
ham4db_packages: >-
  {{ (['ham4db'] if inventory_hostname in ham4db_manager_hosts + ham4db_router_hosts else [])
     + (['haproxy'] if inventory_hostname in ham4db_router_hosts else [])
     + (['ham4db-agent'] + ham4db_engine_packages[ham4db_engine] if inventory_hostname in ham4db_database_hosts else []) }}
