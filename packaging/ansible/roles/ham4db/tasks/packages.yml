- name: Add the apt repository
  when: ham4db_repository | length > 0
  block:
    - name: Install the repository's key
      ansible.builtin.copy:
        src: "{{ ham4db_repository_key }}"
        dest: /usr/share/keyrings/ham4db.gpg
        mode: "0644"

    - name: Add the source
      ansible.builtin.copy:
        content: "deb [signed-by=/usr/share/keyrings/ham4db.gpg] {{ ham4db_repository }} stable main\n"
        dest: /etc/apt/sources.list.d/ham4db.list
        mode: "0644"

# A host that has its packages needs neither a repository nor python3-apt.
- name: List the installed packages
  ansible.builtin.command:
    argv: [dpkg-query, --show, --showformat, '${Package} ${db:Status-Status}\n']
  register: ham4db_installed
  changed_when: false
  check_mode: false

- name: Install the missing packages
  ansible.builtin.apt:
    name: "{{ ham4db_packages }}"
    update_cache: true
  when: ham4db_packages | map('regex_replace', '$', ' installed') | difference(ham4db_installed.stdout_lines) | length > 0
