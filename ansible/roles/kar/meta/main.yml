---
galaxy_info:
  author: The kar project
  description: Installs kar and forms a cluster
  license: none chosen yet
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [all]
dependencies: []
