# Exits with 10 on a host that is certainly in no cluster, and with 0 and the status on a running node.
- name: Ask every host whether it is in a cluster
  ansible.builtin.shell: |
    [ -e /var/lib/holdfast/identity.key ] || grep -qs stateDir /etc/holdfast/holdfast.json || exit 10
    holdfast status --json && exit 0
    holdfast status --json | grep -q '"code": "NOT_A_MEMBER"' && exit 10
    exit 1
  loop: "{{ holdfast_hosts }}"
  delegate_to: "{{ item }}"
  # With run_once, Ansible would end the play without an error if a host is unreachable.
  when: inventory_hostname == ansible_play_batch[0]
  ignore_unreachable: true
  check_mode: false
  changed_when: false
  failed_when: false
  register: holdfast_probe

- name: Sort the hosts
  vars:
    answers: "{{ hostvars[ansible_play_batch[0]].holdfast_probe.results | selectattr('rc', 'defined') | list }}"
    running: "{{ answers | selectattr('rc', 'eq', 0) | list }}"
  ansible.builtin.set_fact:
    holdfast_fresh: "{{ answers | selectattr('rc', 'eq', 10) | map(attribute='item') | list }}"
    holdfast_members: "{{ running | map(attribute='item') | list }}"
    holdfast_reports: "{{ running | map(attribute='stdout') | map('from_json') | list }}"

- name: Refuse to create a second cluster
  ansible.builtin.assert:
    that:
      - inventory_hostname in holdfast_hosts
      - holdfast_members | length > 0 or holdfast_hosts | difference(holdfast_fresh) | length == 0
      - holdfast_reports | map(attribute='cluster.uuid') | unique | length <= 1
      - holdfast_reports | rejectattr('cluster.name', 'eq', holdfast_cluster_name) | list | length == 0
    fail_msg: >-
      Each host in holdfast_hosts must be new or in the one cluster {{ holdfast_cluster_name }}.
      Running: {{ holdfast_members }}, in {{ holdfast_reports | map(attribute='cluster') | list }}.
      Unreachable or stopped, and possibly in a cluster:
      {{ holdfast_hosts | difference(holdfast_fresh + holdfast_members) }}.
    quiet: true

- name: Choose the node that admits the others, preferably one with quorum
  vars:
    quorate: "{{ holdfast_members | zip(holdfast_reports) | selectattr('1.quorate') | map('first') | list }}"
  ansible.builtin.set_fact:
    holdfast_contact: "{{ (quorate + holdfast_members + ansible_play_batch) | first }}"

# On a member, this compares the variables with the node and completes an interrupted first run.
- name: Create the cluster, or verify the node
  ansible.builtin.command:
    argv: "{{ holdfast_init_command }}"
  when: inventory_hostname in holdfast_members + [holdfast_contact]
  register: holdfast_init
  changed_when: holdfast_init.rc == 0 and (holdfast_init.stdout | from_json).changed

- name: Report the hosts that would become nodes
  ansible.builtin.debug:
    msg: "{{ holdfast_node_name }} would become a node of cluster {{ holdfast_cluster_name }}"
  when: ansible_check_mode and inventory_hostname in holdfast_fresh
  changed_when: true

- name: Join the cluster
  when:
    - not ansible_check_mode
    - inventory_hostname in holdfast_fresh
    - inventory_hostname != holdfast_contact
  block:
    - name: Create a join token
      ansible.builtin.command:
        argv: [holdfast, cluster, token, --json, --for, "{{ holdfast_node_name }}", --valid-for, "10"]
      delegate_to: "{{ holdfast_contact }}"
      register: holdfast_token
      no_log: true

    - name: Join with the token
      ansible.builtin.command:
        argv: "{{ ['holdfast', 'cluster', 'join', '--json'] + holdfast_node_arguments }}"
        stdin: "{{ (holdfast_token.stdout | from_json).token }}"
      register: holdfast_join
      no_log: true

  # no_log also hides the reason for a failure. The output of a command that failed contains no token.
  rescue:
    - name: Report why the node could not join
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.stdout | default('') }}{{ ansible_failed_result.stderr | default('') }}"
