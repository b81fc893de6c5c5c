# An OpenStack-Ansible host: an LACP bond, a switch for each VLAN, and the bond itself in a switch
# for provider VLANs.
kind: bond
name: bond0
spec: {members: [eth3, eth4], mode: 802.3ad, lacp_rate: fast, hash_policy: layer3+4, updelay: 200, downdelay: 200, mtu: 9000}
---
kind: vlan
name: bond0.10
spec: {parent: bond0, tag: 10}
---
kind: vlan
name: bond0.30
spec: {parent: bond0, tag: 30}
---
kind: vlan
name: bond0.40
spec: {parent: bond0, tag: 40}
---
kind: switch
name: br-mgmt
spec: {uplink: bond0.10, address: 172.29.236.10/22, mtu: 9000}
---
kind: switch
name: br-vxlan
spec: {uplink: bond0.30, address: 172.29.240.10/22, mtu: 9000}
---
kind: switch
name: br-ext
spec: {uplink: bond0.40, address: 198.51.100.10/22, gateway: 198.51.100.1}
---
kind: switch
name: br-vlan
spec: {uplink: bond0, mtu: 9000}
