---
requires_ansible: ">=2.14.0"
action_groups:
  remote:
    - apply
    - info
    - status
