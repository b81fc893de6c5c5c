# A Proxmox VE host: a fast LACP bond that fails over to a slow one, under a VLAN-aware switch.
kind: bond
name: bond0
spec: {members: [eth3, eth4], mode: 802.3ad, mtu: 9000}
---
kind: bond
name: bond1
spec: {members: [eth1, eth2], mode: 802.3ad, mtu: 9000}
---
kind: bond
name: bond2
spec: {members: [bond0, bond1], primary: bond0, mtu: 9000}
---
kind: switch
name: vmbr0
spec: {uplink: bond2, vlan_filtering: true, uplink_vlans: [2-4094], address: 192.0.2.10/24, gateway: 192.0.2.1}
