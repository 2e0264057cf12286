# ansible-playbook -i inventory.yml playbook.yml
- name: Set up a protected cluster
  hosts: ham4db_managers:ham4db_databases:ham4db_routers
  become: true
  gather_facts: false
  # Every step needs the earlier ones on all hosts.
  any_errors_fatal: true
  roles:
    - ham4db
