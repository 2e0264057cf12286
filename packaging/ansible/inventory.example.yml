# The first manager is initialized. The first database host becomes the primary, and only it may hold data.
ham4db_managers:
  hosts:
    m1:
    m2:
    m3:
ham4db_databases:
  hosts:
    db1:
    db2:
    db3:
ham4db_routers:
  hosts:
    lb1:
all:
  vars:
    ham4db_cluster: shop
    ham4db_engine: mariadb
    # Omit both if the packages are installed, or if apt already has a source for them.
    ham4db_repository: https://apt.example.com/ham4db
    ham4db_repository_key: ham4db.gpg
