---
argument_specs:
  main:
    short_description: Install kar and form a cluster
    description:
      - A host that is in no cluster joins that of the other hosts. If none is a member, one of them creates it.
    options:
      kar_hosts:
        description: All hosts of the cluster, also those outside the play. The default is the group C(kar).
        type: list
        elements: str
      kar_deb:
        description: A package file on the control machine.
        type: str
      kar_apt_source:
        description: A line for apt's sources, instead of I(kar_deb). Without either, kar must be installed already.
        type: str
      kar_apt_key:
        description: The source's key on the control machine, as an .asc or .gpg file. It is copied to /etc/apt/keyrings.
        type: str
      kar_version:
        description: The version to install from the source. The default keeps the installed one.
        type: str
      kar_packages:
        description: Further packages to install with kar. The default is those that it recommends.
        type: list
        elements: str
      kar_settings:
        description: The contents of /etc/kard/kard.yaml. If this is empty, the file is left unchanged.
        type: dict
      kar_cluster_name:
        description: The name of a new cluster. The default is C(kar).
        type: str
      kar_node_name:
        description: The name with which the host joins. The default is its host name.
        type: str
      kar_node_spec:
        description: Fields to set in the host's node object, such as C(labels) and C(roles).
        type: dict
