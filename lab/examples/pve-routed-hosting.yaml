# A rented Proxmox host that routes for its guests. The provider accepts only the host's MAC address, so
# the guests' switch has no uplink. NAT for private guests is the firewall's job, and is not here.
#
#      router 198.51.100.1, fe80::1 ── eth2 (host) vmbr0 ── guests: 203.0.113.20, 2001:db8::/64
kind: nic
name: eth2
nodes: n1
spec:
  address: [203.0.113.10/32, "2001:db8::2/128"]
  peer: 198.51.100.1
  gateway: 198.51.100.1
  gateway6: "fe80::1"
---
kind: switch
name: vmbr0
nodes: n1
spec:
  address: [203.0.113.10/32, "2001:db8::3/64"]
  forwarding: [ipv4, ipv6]
---
kind: route
name: guest1
nodes: n1
spec: {to: 203.0.113.20/32, via: vmbr0}
---
kind: port
name: vm1
nodes: n1
spec: {switch: vmbr0, type: veth, peer: vm1-eth0}
