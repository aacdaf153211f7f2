- name: Copy the package
  ansible.builtin.copy:
    src: "{{ holdfast_package }}"
    dest: /var/cache/holdfast.deb
    mode: "0644"
  register: holdfast_copy

# An upgrade does not restart the daemon; see docs/upgrading.md.
- name: Install the package
  ansible.builtin.apt:
    deb: /var/cache/holdfast.deb
  when: not (ansible_check_mode and holdfast_copy is changed)
