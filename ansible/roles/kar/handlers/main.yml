---
# One host at a time, so that the cluster keeps its quorum.
- name: Restart kard
  ansible.builtin.systemd:
    name: kard
    state: restarted
  throttle: 1
  when: not ansible_check_mode
