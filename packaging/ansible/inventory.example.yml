# The first manager is initialized. The first database host becomes the primary, and only it may hold data.
ham4db_databases:
  hosts:
    db1:
    db2:
    db3:
# Every host runs all three parts. For dedicated managers or routers, list their hosts instead.
ham4db_managers:
  children:
    ham4db_databases:
ham4db_routers:
  children:
    ham4db_databases:
all:
  vars:
    ham4db_cluster: shop
    ham4db_engine: mariadb
    ham4db_virtual_ip: 10.0.0.100
    # Omit both if the packages are installed, or if apt already has a source for them.
    ham4db_repository: https://apt.example.com/ham4db
    ham4db_repository_key: ham4db.gpg
