---
# The cases of the scenario `modules` in tests/netns/ansible_test.sh. A task fails unless its result is as expected.
- name: Use the modules in a cluster of n1, n2 and n3
  hosts: n1
  vars:
    lan: {kind: switch, name: lan, nodes: all, spec: {ageing_s: 100}}
    vm1: {kind: port, name: vm1, nodes: [n1], spec: {switch: lan, type: veth, owner: "$HOME é"}}
  tasks:
    - name: Check mode reports a creation
      kar.net.apply: {documents: ["{{ lan }}", "{{ vm1 }}"]}
      check_mode: true
      register: result
      failed_when: result is failed or result is not changed or result.change is not none
    - name: And creates nothing
      kar.net.info: {kind: switch, name: lan}
      register: result
      failed_when: result.objects != []
    - name: Create
      kar.net.apply: {documents: ["{{ lan }}", "{{ vm1 }}"], label: site, reason: "--$HOME"}
      register: result
      failed_when: result is failed or result is not changed or result.change is none
    - name: The history has the reason as it was written
      ansible.builtin.command: karctl history show {{ result.change }} -o json
      register: result
      changed_when: false
      failed_when: (result.stdout | from_json).message != '--$HOME'
    - name: Another node has the objects at once
      kar.net.info: {kind: port, where: {switch: lan, multi_queue: false}}
      delegate_to: n3
      register: result
      failed_when: result.objects | map(attribute='spec.owner') | list != ['$HOME é']
    - name: A selector leaves out objects without the label
      kar.net.info: {kind: port, selector: env=prod}
      register: result
      failed_when: result is failed or result.objects != []
    - name: The same again changes nothing, in check mode too
      kar.net.apply: {documents: ["{{ lan }}", "{{ vm1 }}"], label: site, prune: true}
      check_mode: "{{ item }}"
      loop: [true, false]
      register: result
      failed_when: result is failed or result is changed
    - name: Check mode reports a new label
      kar.net.apply: {documents: ["{{ lan }}"], label: other, prune: true}
      check_mode: true
      register: result
      failed_when: result is failed or result is not changed
    - name: Edit by a file's content, and prune
      kar.net.apply:
        content: |
          kind: switch
          name: lan
          nodes: all
          spec: {ageing_s: 200, uplink: eth1}
          ---
          {kind: port, name: vm2, nodes: [n2], spec: {switch: lan, type: veth, mac: 52:54:00:12:34:56}}
        label: site
        prune: true
        accept_warnings: true
      register: result
      failed_when: result.documents | map(attribute='action') | list != ['change', 'create', 'delete']
    - name: An empty list prunes nothing
      kar.net.apply: {documents: [], label: site, prune: true}
      register: result
      failed_when: "'at least one document' not in result.msg | default('')"

    - name: Every error is reported with its fix
      kar.net.apply:
        documents:
          - {kind: switch, name: a, spec: {ageing: 1}}
          - {kind: swich, name: b}
      register: result
      failed_when: result.error.errors | length != 2 or 'ageing_s' not in result.msg or 'document 2' not in result.msg
    - name: A guest takes its port
      ansible.builtin.shell: ip netns add guest && ip link set vm2-gst netns guest up
      delegate_to: n2
      changed_when: true
    - name: Disconnecting a guest needs consent
      kar.net.apply: {documents: ["{{ lan }}"]} # it has no uplink
      register: result
      failed_when: "'accept_warnings' not in result.msg | default('')"
    - name: Another program takes the name of a switch
      ansible.builtin.shell: |
        set -e
        karctl switch create taken
        karctl node pause n1
        ip link delete taken
        ip link add taken type veth
        karctl node resume n1 --yes || true
        until karctl switch show taken -o json | grep -q blocked; do sleep 0.1; done
      changed_when: true
      timeout: 120
    - name: A blocked object fails the task, although nothing changes
      kar.net.apply: {documents: [{kind: switch, name: taken, nodes: [n1]}]}
      register: result
      failed_when: "'is blocked' not in result.msg | default('') or result is changed"

    - name: Absent leaves the local object of another node
      kar.net.apply: {documents: [{kind: port, name: vm2}, {kind: port, name: vm2, nodes: all}], state: absent}
      register: result
      failed_when: result is failed or result is changed
    - name: Absent does not delete an object of all nodes for one of them
      kar.net.apply: {documents: [{kind: switch, name: lan, nodes: [n1]}], state: absent}
      register: result
      failed_when: result.error.detail != 'spans-nodes'
    - name: Absent in check mode, for real, and again
      kar.net.apply:
        documents: ["{{ lan }}", {kind: port, name: vm2, nodes: [n2]}, {kind: switch, name: taken}]
        state: absent
        accept_warnings: true
      check_mode: "{{ 'check' in item }}"
      loop: [check, real, again, check again]
      register: result
      failed_when: result is failed or result.changed != ('again' not in item)
    - name: Nothing is left
      kar.net.info: {kind: switch}
      register: result
      failed_when: result.objects != []

    - name: Read the interfaces of another node
      kar.net.info: {kind: nic, name: eth1, node: n2}
      register: result
      failed_when: result.objects | length != 1
    - name: Read the cluster's object
      kar.net.info: {kind: cluster}
      register: result
      failed_when: result.objects[0].name != 'kar'
    - name: Create a project
      kar.net.apply: {documents: [{kind: project, name: acme, spec: {underlay: eth1}}]}
    - name: Create an object in it, once
      kar.net.apply: {documents: [{kind: firewall, name: ssh}], project: acme}
      loop: [true, false]
      register: result
      failed_when: result is failed or (result is changed) != item
    - name: The project has its short name
      kar.net.info: {kind: firewall, project: acme}
      register: result
      failed_when: result.objects | map(attribute='name') | list != ['ssh']
    - name: Delete it, once
      kar.net.apply: {documents: [{kind: firewall, name: ssh}], project: acme, state: absent}
      loop: [true, false]
      register: result
      failed_when: result is failed or (result is changed) != item
    - name: Wait until the cluster is healthy
      kar.net.status:
      register: result
      until: result.converged
      retries: 60
      delay: 1
    - name: Init changes nothing on a member
      kar.net.init:
      register: result
      failed_when: result is changed or result.node.name != 'n1'
    - name: Create a token
      kar.net.join_token:
      register: created
      no_log: true
    - name: Join changes nothing on a member
      kar.net.join: {token: "{{ created.token }}"}
      delegate_to: n2
      check_mode: "{{ item }}"
      loop: [true, false]
      register: result
      failed_when: result is failed or result is changed
