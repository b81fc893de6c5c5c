#!/usr/bin/env bash
# Clients that share a switch with the target of a load balancer or forward, or are that target, without and with
# br_netfilter. All guests have the firewall `members`, which admits only its own ports.
#
#     red   web:  a 10.1.0.11 (n1)  b .12 (n2)  e .14 (n1)  o .15 (n1, no member)    db: d 10.2.0.21 (n2)
#
# test: netnslong 1s 15%
# test.vm: kernel 200s 100%
# needs: vrf bridge_conntrack br_netfilter
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/open_flows.sh"

a6=fd00:1::ff:fe00:11 b6=fd00:1::ff:fe00:12 e6=fd00:1::ff:fe00:14
port() { # name, node, switch, address, firewall
    printf '{kind: port, name: %s, nodes: [n%d], spec: {type: veth, switch: %s, address: %s, firewall: [%s], guest_mac: "02:00:00:00:00:%s"}}\n' \
        "$@" "${4##*.}"
}
balancer() { printf '{address: "%s", tcp: %d, udp: %d, check: none, targets: ["%s:80"]}, ' "$1" "$2" "$2" "$3"; } # address, port, target
source_port=20000
coexist() { # what, client, its address, pair of same_port.py, the two answers
    source_port=$((source_port + 4))
    check "$1" "$(/usr/bin/python3 -BS "$lab_source/tests/netns/same_port.py" "$2" "$3" $source_port "$4" 2>&1)" "$5"
}
answer() { flows spread "$@" 1; } # protocol, client, address, port

one_source_port() { # when
    coexist "$1: a target on the client's node" a 10.1.0.11 10.1.0.50,84,10.1.0.14,80 "e/10.1.0.11 e/10.1.0.11"
    coexist "$1: on another node" a 10.1.0.11 10.1.0.50,82,10.1.0.12,80 "b/10.1.0.11 b/10.1.0.11"
    coexist "$1: in another subnet" a 10.1.0.11 10.1.0.50,83,10.2.0.21,80 "d/10.1.0.11 d/10.1.0.11"
    coexist "$1: IPv6 on the client's node" a $a6 fd00:1::50,84,$e6,80 "e/$a6 e/$a6"
    coexist "$1: IPv6 on another node" a $a6 fd00:1::50,82,$b6,80 "b/$a6 b/$a6"
    coexist "$1: two load balancers with one target" a 10.1.0.11 10.1.0.50,82,10.1.0.51,82 "b/10.1.0.11 b/10.1.0.11"
}

own_balancer() { # when
    local protocol
    for protocol in tcp udp; do
        check "$1: a member reaches itself by $protocol" "$(answer $protocol a 10.1.0.50 81)" a/10.1.0.50
    done
    coexist "$1: and by IPv6" a $a6 fd00:1::50,81,$b6,80 "a/fd00:1::50 b/$a6"
    check "$1: no other guest reaches it" "$(answer udp o 10.1.0.50 81)" none
}

exit_cluster 2
br_netfilter 0
tenant_apply <<END
{kind: switch, name: public, nodes: [n1], spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: public, exit_nodes: [n1], address: 203.0.113.100/24, gateway: 203.0.113.254, forwards: [$(
    balancer 10.1.0.50 81 a
    balancer 10.1.0.50 82 b
    balancer 10.1.0.51 82 b
    balancer 10.1.0.50 83 d
    balancer 10.1.0.50 84 e
    balancer 10.1.0.50 85 o
    balancer fd00:1::50 81 "[$a6]"
    balancer fd00:1::50 82 "[$b6]"
    balancer fd00:1::50 84 "[$e6]"
){tcp: 90, udp: 90, to: "e:80"}, {address: 203.0.113.101, to: b}]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: overlay, name: db, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.2.0.0/24}}
{kind: firewall, name: members, spec: {in: [{tcp: 80, udp: 80, from: members}]}}
{kind: firewall, name: guest, spec: {in: [{tcp: 80, udp: 80, from: members}]}}
{kind: firewall, name: egress, spec: {out: [{to: any}]}}
$(port a 1 web 10.1.0.11 "members, egress"; port b 2 web 10.1.0.12 members; port e 1 web 10.1.0.14 members)
$(port o 1 web 10.1.0.15 guest; port d 2 db 10.2.0.21 members)
END
tenant_guest 1 a 10.1.0.11/24 $a6/64 fd00:1::a/64
tenant_guest 2 b 10.1.0.12/24 $b6/64
tenant_guest 1 e 10.1.0.14/24 $e6/64
tenant_guest 1 o 10.1.0.15/24
tenant_guest 2 d 10.2.0.21/24
for server in "a $a6" "a 10.1.0.11" "b $b6" "b 10.1.0.12" "e $e6" "e 10.1.0.14" "o 10.1.0.15" "d 10.2.0.21"; do
    flows serve "$server" 80 >/dev/null
done
nodes_settle 120
until_is "the load balancer works" b/10.1.0.11 answer tcp a 10.1.0.50 82

# --- without br_netfilter ---

one_source_port plain
coexist "a member with a private address is still recognised, also with another port" \
    a fd00:1::a fd00:1::50,82,$b6,80 "none b/fd00:1::a"
counter_start b 'udp dport 80 ip ttl 255'
on a socat -u - UDP4-SENDTO:10.1.0.12:80,ttl=255 <<<x
until_is "a direct packet keeps the TTL that proves a neighbour" some counted b

own_balancer plain
check "a target that is no member does not reach itself" "$(answer udp o 10.1.0.50 85)" none
check_has "why agrees for a member" "$(node 1 why a 10.1.0.50 udp/81 2>&1)" "allows tcp 80"
check_has "and for the other" "$(node 1 why o 10.1.0.50 udp/85 2>&1)" "no inbound rule of port o allows"
must 1 firewall add-rule guest --in udp=80,from=10.1.0.50
check "unless it admits the load balancer" "$(answer udp o 10.1.0.50 85)" o/10.1.0.50
check_none "which why knows" found "no inbound rule" <(node 1 why o 10.1.0.50 udp/85 2>&1)
check "a member's flow to itself opens" "$(flows pin own udp a a 10.1.0.50 81)" yes
must 1 firewall set members --in tcp=80,udp=80-81,from=members
counter_start a 'udp sport 81'
until_is "after an edit, its server may send first" some eval 'flows push own a >/dev/null; counted a'
check_none "nft can load its own listing" eval "on n1 nft list ruleset | unshare -n nft -c -f -"

# --- with it ---

br_netfilter 1
for i in 1 2; do until_none "n$i notices br_netfilter" lacks web on n$i nft list set inet kar hairpin_switches; done
one_source_port br_netfilter
own_balancer br_netfilter
coexist "br_netfilter: a forward" a 10.1.0.11 203.0.113.100,90,10.1.0.14,80 "e/10.1.0.11 e/10.1.0.11"
coexist "br_netfilter: a floating address" a 10.1.0.11 203.0.113.101,80,10.1.0.12,80 "b/10.1.0.11 b/10.1.0.11"

# The outbound rules judge a reply by the address that the guest has used.
replies() { # port
    counter_start a "udp sport $1"
    flows push narrowed e >/dev/null
    counted a
}
narrow() { # what, port
    must 1 firewall set egress --out "udp=$2,to=203.0.113.100"
    check "$1: a flow opens" "$(flows pin narrowed udp a e 203.0.113.100 "$2")" yes
    must 1 firewall set egress --out "udp=$2-99,to=203.0.113.100"
    check "$1: its replies pass while a rule allows that" "$(replies "$2")" some
    must 1 firewall set egress --out to=10.1.0.0/24
    check "$1: but not by a rule for its target" "$(replies "$2")" none
}
narrow "a forward" 90
must 1 router set red --unset forwards
on n1 nft 'table inet other { chain c { type nat hook prerouting priority -110; udp dport 91 dnat ip to 10.1.0.14:80; }; }' || exit 1
narrow "another program's translation, which is bridged" 91

check_none "the logs" nodes_log_faults
lab_end
