---
- name: Write kard.yaml
  ansible.builtin.copy:
    content: "# Written by the Ansible role kar.net.kar. See kard.yaml(5).\n{{ kar_settings | default({}) | to_nice_yaml }}"
    dest: /etc/kard/kard.yaml
    mode: "0644"
    validate: /usr/sbin/kard --check-config --config %s
  notify: Restart kard

# The settings decide with which name and addresses the host joins.
- name: Restart kard now if the file has changed
  ansible.builtin.meta: flush_handlers
