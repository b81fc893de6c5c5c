---
- name: Report the join in check mode
  ansible.builtin.debug:
    msg: The host would join the cluster of {{ kar_sponsor }}.
  changed_when: true
  when: ansible_check_mode

- name: Join with a token for this host
  when: not ansible_check_mode
  block:
    - name: Create a join token
      kar.net.join_token:
        expires: 1h
      delegate_to: "{{ kar_sponsor }}"
      register: kar_token
      no_log: true
      failed_when: false

    # no_log hides the error too.
    - name: Check that there is a token
      ansible.builtin.fail:
        msg: "{{ kar_sponsor }} has created no join token: {{ kar_token.msg | default('') }}"
      when: kar_token.id is not defined

    - name: Join
      kar.net.join:
        token: "{{ kar_token.token }}"
        node: "{{ kar_node_name }}"
      register: kar_joined

    - name: Note the cluster
      ansible.builtin.set_fact:
        kar_cluster_id: "{{ kar_joined.cluster.id }}"
        kar_node: "{{ kar_joined.node.name }}"
  always:
    - name: Revoke the token if it is unused
      kar.net.join_token:
        revoke: "{{ kar_token.id }}"
      delegate_to: "{{ kar_sponsor }}"
      when:
        - kar_token.id is defined
        - kar_cluster_id == ''
