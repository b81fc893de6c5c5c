#!/usr/bin/env bash
# A subnet grows under a running guest, and guests that a hypervisor has attached get their ports.
#
# test: netns 1s 15%
# test.vm: kernel 70s 100%
# needs: vrf
. "$(dirname "$0")/tenant_lib.sh"
section "running guests of a router" vrf || lab_end_skipped

attach() { # interface, which is also the guest's namespace
    ip netns add "$1"
    ip -n n1 link add "$1" up mtu 1450 master web type veth peer name eth0 netns "$1"
    ip -n "$1" link set eth0 up
}
overlay() { node 1 overlay show web -o json | gojq -r ".status.n1$1"; }

tenant_cluster 1
tenant_apply <<'END'
{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.3.1.0/24}}
{kind: port, name: a, spec: {switch: web, type: veth, address: 10.3.1.11}}
END
tenant_guest 1 a dhcp
check_has "a larger subnet warns of the netmask" "$(node 1 overlay set web --subnet 10.3.0.0/23 --yes 2>&1)" "old netmask"
ip -n a neighbour flush dev eth0
check "the guest still gets out" "$(pings a 203.0.113.254)" yes
until_is "and resolves names" 10.3.1.11 resolve a 10.3.1.1 a.red.internal
must 1 port create b --switch web --type veth --address 10.3.0.1
tenant_guest 1 b
check "a new guest gets the same gateway" "$(tenant_lease b)" "10.3.0.1/23 10.3.1.1 10.3.1.1"
check "the old guest reaches it with its old netmask" "$(pings a 10.3.0.1)" yes
check_has "a port's MTU, which its switch takes, warns of its neighbours" \
    "$(node 1 port set b --mtu 1300 --dry-run 2>&1 | grep 'old MTU')" n1/a
must 1 router set red --dns 203.0.113.254
until_none "doctor reports an upstream server that is down" eval 'on a busybox nslookup example.org 10.3.1.1 >/dev/null 2>&1
    lacks "DNS queries of router red have failed" node 1 doctor'

attach fixed
ip -n fixed address add 10.3.0.9/23 dev eth0
check "a static guest needs no port" "$(pings fixed 10.3.1.1)" yes
attach tap100i0
on tap100i0 busybox udhcpc -i eth0 -f -q -n -t 1 -T 1 -s /bin/true 2>/dev/null
until_is "a guest without a lease is a fault" "guests of web on n1 have no port: tap100i0" overlay .reason.what
check_has "status names it" "$(node 1 status)" "no port: tap100i0"
said=$(node 1 doctor)
check_has "so does doctor" "$said" "no port: tap100i0"
check_has "which offers the static guest a port with its address" "$said" "--address 10.3.0.9"
check_has "the metric counts both" "$(node 1 metrics)" "kar_guests_without_port 2"
read -ra command < <(overlay '.reason.actions[0].command')
must 1 "${command[@]:1}"
check_has "after the action it gets a lease" "$(tenant_lease tap100i0)" "/23 10.3.1.1"
check "and gets out" "$(pings tap100i0 203.0.113.254)" yes
until_is "the overlay recovers" active overlay .state
ip -n n1 link delete fixed
attach vnet0
until_none "a name that libvirt reuses is not offered for a port" lacks "port create NAME" node 1 doctor
lab_end
