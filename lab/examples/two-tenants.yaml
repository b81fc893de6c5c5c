# Two tenants with the same subnet, on top of three-nodes.yaml.
#
#      acme ─── acme-net, 10.1.0.0/24:    shop (n1), office (n3) ─┬─ each host ── lan ── outside (n2)
#      globex ─ globex-net, 10.1.0.0/24:  mail (n1) ──────────────┘
- {kind: router, name: acme, nodes: all, spec: {exit: host, host_networks: allow}}
- {kind: overlay, name: acme-net, nodes: all, spec: {vlan: storage, router: acme, subnet: 10.1.0.0/24}}
- {kind: firewall, name: https, spec: {in: [{tcp: 443}, {icmp: true, from: acme-net}]}}
- {kind: port, name: shop, nodes: n1, spec: {switch: acme-net, type: veth, address: 10.1.0.12, firewall: https}}
- {kind: port, name: office, nodes: n3, spec: {switch: acme-net, type: veth}}

- {kind: router, name: globex, nodes: all, spec: {exit: host, host_networks: allow}}
- {kind: overlay, name: globex-net, nodes: all, spec: {vlan: storage, router: globex, subnet: 10.1.0.0/24}}
- {kind: port, name: mail, nodes: n1, spec: {switch: globex-net, type: veth, address: 10.1.0.12}}

- kind: switch
  name: lan
  nodes: all
  spec: {uplink: prod, address: {n1: 203.0.113.1/24, n2: 203.0.113.2/24, n3: 203.0.113.3/24}}
- {kind: port, name: outside, nodes: n2, spec: {switch: lan, type: veth}}
