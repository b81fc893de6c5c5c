#!/bin/bash
# A change deletes a tenant and cuts its active exit node off. That node rolls it back, and its guest
# reaches the outside again, although the cluster has released the tenant's VNIs.
#
# test: netns 1s 15%
# test.vm: kernel 90s 100%
# needs: vrf
. "$(dirname "$0")/exit_lib.sh"

exit_cluster 2
ip -n n2 link add name b up type veth peer name b-gst || exit 1
ip -n n2 route del default || exit 1
tenant_apply <<'END'
{kind: nic, name: eth2, nodes: [n2], spec: {address: [203.0.113.2/24], gateway: 203.0.113.254}}
{kind: switch, name: public, nodes: [n1, n2], spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: public, host_networks: allow, exit_nodes: [n2], address: [203.0.113.100/24], gateway: [203.0.113.254]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24]}}
{kind: port, name: b, nodes: [n2], spec: {switch: web, type: existing, guest_mac: "02:00:00:00:00:12", address: [10.1.0.12]}}
END
ip -n n2 link set b-gst address 02:00:00:00:00:12 || exit 1
tenant_guest 2 b 10.1.0.12/24
serve far 80
until_is "n2 is the exit node" n2 holders 203.0.113.100
must 1 router set red --exit-nodes n1,n2 --yes
until_is "the guest reaches the outside" "far 203.0.113.100" ask b 198.18.0.9 80

cat >"$LAB_DIR/change.yaml" <<'END'
{op: delete, kind: port, name: b}
---
{op: delete, kind: overlay, name: web}
---
{op: delete, kind: router, name: red}
---
{kind: nic, name: eth2, nodes: [n2], spec: {address: [203.0.113.2/24], gateway: 203.0.113.99}}
END
must 1 apply --yes --no-wait -f "$LAB_DIR/change.yaml"
until_none "n2 rolls the deletion back" lacks "rolling back router red" cat "$LAB_DIR/n2.log"
until_is "n2 is the exit node again" n2 holders 203.0.113.100
until_is "the guest reaches the outside again" "far 203.0.113.100" ask b 198.18.0.9 80
check_none "no tunnel has a released VNI" ip -n n2 -brief link show type vxlan

must 1 nic set n2/eth2 --gateway 203.0.113.254 --yes
until_is "the corrected change removes the exit" "" holders 203.0.113.100
lab_end
