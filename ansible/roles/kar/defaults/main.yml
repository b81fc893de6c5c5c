---
kar_hosts: "{{ groups['kar'] | default([]) }}"
kar_deb: ""
kar_apt_source: ""
kar_apt_key: ""
kar_version: ""
kar_packages: [iproute2, nftables, udhcpc, curl, ca-certificates, kmod]
kar_settings: {}
kar_cluster_name: kar
kar_node_name: ""
kar_node_spec: {}
