- name: Install Holdfast
  ansible.builtin.import_tasks: install.yml
  when: holdfast_package | length > 0

- name: Form the cluster
  ansible.builtin.import_tasks: form.yml

- name: Configure the cluster
  ansible.builtin.import_tasks: configure.yml
  when: holdfast_configuration | length > 0
