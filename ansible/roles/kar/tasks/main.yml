---
- name: Check the variables
  ansible.builtin.assert:
    that:
      - inventory_hostname in kar_hosts
      - kar_deb == '' or kar_apt_source == ''
    fail_msg: >-
      Put all hosts of the cluster into the group kar, or list them in kar_hosts.
      Set at most one of kar_deb and kar_apt_source.
    quiet: true

- name: Install kar
  ansible.builtin.include_tasks: install.yml
  when: kar_deb != '' or kar_apt_source != ''

- name: Configure kard
  ansible.builtin.include_tasks: settings.yml
  when: kar_settings | length > 0

- name: Read the host's membership
  kar.net.status:
  register: kar_status

- name: Check that the host can be a member
  ansible.builtin.assert:
    that:
      - kar_status.installed or (ansible_check_mode and (kar_deb != '' or kar_apt_source != ''))
      - not kar_status.removed | default(false)
    fail_msg: >-
      {{ 'The node was removed from its cluster. Take it out of the inventory, or run karctl leave to let it join again.'
         if kar_status.installed else 'kar is not installed. Set kar_deb or kar_apt_source.' }}
    quiet: true

- name: Note the host's cluster
  ansible.builtin.set_fact:
    kar_cluster_id: "{{ kar_status.cluster.id | default('') }}"
    kar_node: "{{ kar_status.node.name | default('') }}"
    kar_chooser: "{{ ansible_play_batch[0] }}"

# One host decides for all. With run_once, each would do so under the strategy free.
- name: Find the cluster, or create it
  ansible.builtin.include_tasks: find.yml
  when: inventory_hostname == kar_chooser

- name: Check that there is one cluster
  ansible.builtin.assert:
    that:
      - hostvars[kar_chooser].kar_member is defined
      - kar_cluster_id in ['', hostvars[kar_chooser].kar_member.cluster]
    fail_msg: >-
      {{ 'The host is not in the cluster of ' ~ hostvars[kar_chooser].kar_member.host ~ '. Correct kar_hosts, or run karctl leave.'
         if hostvars[kar_chooser].kar_member is defined else 'No cluster was found or created; see ' ~ kar_chooser ~ '.' }}
    quiet: true

- name: Join the cluster
  ansible.builtin.include_tasks: join.yml
  vars:
    kar_sponsor: "{{ hostvars[kar_chooser].kar_member.host }}"
  when:
    - kar_cluster_id == ''
    - inventory_hostname != kar_sponsor

- name: Set the node's fields
  kar.net.apply:
    documents:
      - op: set
        kind: node
        name: "{{ kar_node }}"
        spec: "{{ kar_node_spec }}"
    reason: Ansible role kar.net.kar
  when:
    - kar_node_spec | length > 0
    - kar_node != ''
