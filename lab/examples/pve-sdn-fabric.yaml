# A Proxmox SDN fabric: unnumbered links (one /32 on the loopback and on each link) under a VXLAN zone.
# A static route takes the place of the routing protocol.
#
#      fab1 10.80.80.1 ── p81 ══ VLAN 81 on eth2 ══ p81 ── fab1 10.80.80.2
#        └── vnvx1 (VNI 10062)                               └── vnvx1
kind: loopback
name: fab1
nodes: [n1, n2]
spec: {address: {n1: 10.80.80.1/32, n2: 10.80.80.2/32}}
---
kind: vlan
name: p81
nodes: [n1, n2]
spec:
  parent: eth2
  tag: 81
  address: {n1: 10.80.80.1/32, n2: 10.80.80.2/32}
  forwarding: ipv4
---
kind: route
name: fabric
nodes: [n1, n2]
spec:
  to: {n1: 10.80.80.2/32, n2: 10.80.80.1/32}
  via: {n1: 10.80.80.2%p81, n2: 10.80.80.1%p81}
---
kind: overlay
name: vnvx1
nodes: [n1, n2]
spec: {underlay: fab1, vni: 10062, mtu: 1450}
