# A KubeVirt node: a switch on a VLAN of a bond, and a VLAN-aware switch on another NIC.
kind: bond
name: bond0
spec: {members: [eth3, eth4], mtu: 9000}
---
kind: vlan
name: bond0.1044
spec: {parent: bond0, tag: 1044}
---
kind: switch
name: br-ext2
spec: {uplink: bond0.1044}
---
kind: switch
name: br-vms
spec: {uplink: eth2, vlan_filtering: true, uplink_vlans: [100-199]}
