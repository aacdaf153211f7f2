- name: Run a Holdfast cluster
  hosts: holdfast
  become: true
  gather_facts: false
  roles:
    - role: holdfast
      vars:
        holdfast_cluster_name: shop
        holdfast_configuration: "{{ lookup('ansible.builtin.template', 'cluster.crm.j2') }}"
