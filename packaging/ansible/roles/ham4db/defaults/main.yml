# The cluster's name. Required.
ham4db_cluster: ""

# mariadb, postgresql, or none if you install the database server yourself.
ham4db_engine: mariadb

# haproxy, or pgbouncer for PostgreSQL.
ham4db_router: haproxy

# A free IPv4 address that keepalived keeps on one of the routers. Empty sets up none.
ham4db_virtual_ip: ""

# The apt repository's URL, and its public key as a file on the control node. Empty adds no source.
ham4db_repository: ""
ham4db_repository_key: ""

# The name or address at which other hosts reach this one. Empty uses its host name.
ham4db_address: ""

ham4db_manager_hosts: "{{ groups['ham4db_managers'] | default([]) }}"
ham4db_database_hosts: "{{ groups['ham4db_databases'] | default([]) }}"
ham4db_router_hosts: "{{ groups['ham4db_routers'] | default([]) }}"
