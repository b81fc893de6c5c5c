#!/usr/bin/env bash
# An overlay over a routed underlay: the ends of the tunnel are addresses of a loopback, which kar's own
# routes lead to over two spines. Either spine may fail. Where the kernel has none but `lo`, they are
# given to that by hand.
#
#      n1 ── eth1 ── s1 ── eth1 ── n2       10.1.N.0/31: the spine has .0
#       └─── eth2 ── s2 ── eth2 ───┘        10.2.N.0/31
#      ends 10.255.0.11              ends 10.255.0.12
#
# test: netns 20s 15%
# needs: dummy
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

nodes_make 2
for s in 1 2; do
    ip netns add s$s && ip -n s$s link set lo up || exit 1
    nsenter --net=/run/netns/s$s sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward' || exit 1
    for n in 1 2; do
        ip link add eth$s netns n$n type veth peer name leaf$n netns s$s &&
            ip -n n$n addr add 10.$s.$n.1/31 dev eth$s && ip -n n$n link set eth$s up &&
            ip -n s$s addr add 10.$s.$n.0/31 dev leaf$n && ip -n s$s link set leaf$n up &&
            ip -n s$s route add 10.255.0.1$n/32 via 10.$s.$n.1 || exit 1
    done
done
nodes_join
nodes_settle 30 || check "the cluster is at rest" "$nodes_lack" ""
if section "a loopback of kar's" dummy; then
    underlay=(--underlay ends --endpoint node=n1 --endpoint node=n2)
    out=$(node 1 loopback create ends --node n1,n2 --address n1=10.255.0.11/32,n2=10.255.0.12/32 2>&1)
    check "the loopbacks of both nodes ($out)" $? 0
else
    underlay=(--underlay lo --endpoint "node=n1,address=10.255.0.11" --endpoint "node=n2,address=10.255.0.12")
    for n in 1 2; do ip -n n$n addr add 10.255.0.1$n/32 dev lo; done
fi

ways() { # node: the interfaces over which it reaches the other end
    ip -n n"$1" -j route show 10.255.0.1$((3 - $1)) | gojq -r '[.[] | (.nexthops // [.])[].dev] | sort | join(" ")'
}
lead() { # what, interfaces, within ten seconds on both nodes
    until_is "$1" "$2,$2" eval 'echo "$(ways 1),$(ways 2)"'
}
pings() { nsenter --net=/run/netns/n1 ping -c 5 -i 0.2 -W 1 10.66.0.2 | sed -n 's/.* \([0-9]*\) received.*/\1/p'; }
spine() { # number, up|down
    ip -n s"$1" link set leaf1 "$2" && ip -n s"$1" link set leaf2 "$2" || exit 1
    [ "$2" = down ] || for n in 1 2; do ip -n s"$1" route replace 10.255.0.1$n/32 via 10."$1".$n.1 || exit 1; done
}

out=$(node 1 route create fabric --node n1,n2 --to n1=10.255.0.12/32,n2=10.255.0.11/32 \
    --via n1=10.1.1.0,10.2.1.0,n2=10.1.2.0,10.2.2.0 2>&1)
check "the routes of both nodes ($out)" $? 0
lead "each reaches the other over both spines" "eth1 eth2"
out=$(node 1 overlay create blue "${underlay[@]}" 2>&1)
check "the overlay ($out)" $? 0
for n in 1 2; do ip -n n$n addr add 10.66.0.$n/24 dev blue; done
check "frames pass" "$(pings)" 5
for s in 1 2; do
    spine $s down
    lead "spine $s fails: the other one alone" "eth$((3 - s))"
    check "frames pass without spine $s" "$(pings)" 5
    spine $s up
    lead "spine $s is back" "eth1 eth2"
done
check "frames pass over both again" "$(pings)" 5

if [ "${underlay[1]}" = ends ]; then
    out=$(node 1 loopback delete ends 2>&1)
    check "deleting what a tunnel stands on waits for --yes" $? 3
    check_has "and says who loses it" "$out" "deleting loopback ends isolates overlay blue"
    check "frames pass as before" "$(pings)" 5
    node 1 loopback delete ends --yes >/dev/null 2>&1
    check "without it none do" "$(pings)" 0
    out=$(node 1 loopback create ends --node n1,n2 --address n1=10.255.0.11/32,n2=10.255.0.12/32 2>&1)
    check "it can be made anew ($out)" $? 0
    nodes_settle 30 || check "the cluster is at rest again" "$nodes_lack" ""
    check "and the tunnel works again" "$(pings)" 5
fi

# Its cable has a link, and yet it is silent.
said() { node 2 route show fabric -o json | gojq -r '.status.n1 | "\(.state): \(.reason.what)"'; }
until_is "both spines answer" "active: null" said
ip -n s2 addr del 10.2.1.0/31 dev leaf1
until_is "a spine that does not answer is told of" "degraded: gateway 10.2.1.0 does not answer through eth2" said
ip -n s2 addr add 10.2.1.0/31 dev leaf1
until_is "and that it answers again" "active: null" said
nodes_stop
lab_end
