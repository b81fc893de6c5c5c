# Two Proxmox hosts of a teaching cloud: two bonds, a dual-stack switch, and a VXLAN for guests with the
# hosts in it. kar replicates broadcasts to each endpoint, so the VXLAN needs no multicast group.
#
#      eth1, eth2 ── bond0 ── vmbr0                        the campus network
#      eth3, eth4 ── bond1 ── guests (VNI 10) ── vmbr1     two direct cables between the hosts
kind: bond
name: bond0
nodes: [n1, n2]
spec: {members: [eth1, eth2], mode: balance-alb, miimon: 100, updelay: 200, downdelay: 200}
---
kind: bond
name: bond1
nodes: [n1, n2]
spec:
  members: [eth3, eth4]
  mode: 802.3ad
  miimon: 100
  updelay: 200
  downdelay: 200
  mtu: 1550
  address: {n1: 10.0.0.11/24, n2: 10.0.0.12/24}
---
kind: switch
name: vmbr0
nodes: [n1, n2]
spec:
  uplink: bond0
  address:
    n1: [198.51.100.97/24, "2001:db8:75::a2/64"]
    n2: [198.51.100.98/24, "2001:db8:75::a3/64"]
  gateway: 198.51.100.254
  gateway6: "2001:db8:75::1"
  dns: [198.51.100.53]
  dns_search: [campus.example]
---
kind: overlay
name: guests
nodes: [n1, n2]
spec: {underlay: bond1, vni: 10, mtu: 1500}
---
kind: switch
name: vmbr1
nodes: [n1, n2]
spec: {uplink: guests, address: {n1: 172.30.0.101/24, n2: 172.30.0.102/24}}
