---
# Sets kar_member to a member's host and its cluster's ID. Hosts outside the batch count too, so that
# serial and --limit never create a second cluster.
- name: List the members that this run has seen
  ansible.builtin.set_fact:
    kar_members: >-
      {{ kar_hosts | map('extract', hostvars) | selectattr('kar_cluster_id', 'defined')
         | rejectattr('kar_cluster_id', 'eq', '') | map(attribute='inventory_hostname') | list }}

- name: Ask the other hosts
  kar.net.status:
  delegate_to: "{{ item }}"
  loop: "{{ [] if kar_members | length > 0 else kar_hosts | reject('in', ansible_play_batch) | list }}"
  register: kar_answers
  ignore_unreachable: true
  failed_when: false

- name: Choose a member
  vars:
    kar_answered: "{{ kar_answers.results | default([]) | selectattr('cluster', 'defined') | list }}"
    kar_found: "{{ kar_answered | selectattr('cluster') | rejectattr('removed', 'defined') | list }}"
    kar_silent: "{{ kar_answers.results | default([]) | rejectattr('cluster', 'defined') | map(attribute='item') | list }}"
  block:
    - name: Check that no host may be a member without saying so
      ansible.builtin.assert:
        that: kar_found | length > 0 or kar_silent | length == 0
        fail_msg: >-
          No host that responds is in a cluster, but {{ kar_silent | join(', ') }} may be.
          Repair the connection or kard there, or leave these hosts out of kar_hosts.
        quiet: true

    - name: Check that the other hosts are in one cluster
      ansible.builtin.assert:
        that: kar_found | map(attribute='cluster.id') | unique | list | length < 2
        fail_msg: "{{ kar_found | map(attribute='item') | join(', ') }} are not all in one cluster. Correct kar_hosts."
        quiet: true

    - name: Create the cluster
      kar.net.init:
        cluster: "{{ kar_cluster_name }}"
        node: "{{ kar_node_name }}"
      register: kar_created
      when:
        - kar_members | length + kar_found | length == 0
        - kar_status.installed

    - name: Note the new cluster
      ansible.builtin.set_fact:
        kar_cluster_id: "{{ kar_created.cluster.id }}"
        kar_node: "{{ kar_created.node.name }}"
      when: kar_created.cluster.id is defined

    - name: Note the member
      vars:
        kar_host: "{{ (kar_members + kar_found | map(attribute='item') | list + [inventory_hostname]) | first }}"
      ansible.builtin.set_fact:
        kar_member:
          host: "{{ kar_host }}"
          cluster: "{{ kar_found[0].cluster.id | default(hostvars[kar_host].kar_cluster_id) }}"
