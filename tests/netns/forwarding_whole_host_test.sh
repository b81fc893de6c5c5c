#!/usr/bin/env bash
# Before Linux 6.17, IPv6 guests need the forwarding of the whole host. The host must still fail over between its
# routers, and FRR must still get the forwarding that it asks for.
#
#     first, second (routers) ── eth2 ── n1 ─┬─ guests ── vm
#                                            └─ private ── db
#
# test: netns 80s 15%
# test.vm: kernel 160s 100%
# packages: frr
. "$(dirname "$0")/frr.sh"
. "$(dirname "$0")/lease_lib.sh"

ANYCAST=2001:db8:ffff::1
router_start() { # name, host number, preference of its advertisements
    machine_make "$1" eth2 "203.0.113.$2/24"
    ip -n "$1" -batch - <<<"address add 2001:db8::$2/64 dev eth0 nodad
        address add $ANYCAST/128 dev lo
        link set lo up" || exit 1
    on "$1" sh -c 'echo 1 >/proc/sys/net/ipv6/conf/eth0/forwarding'
    serve "$1" 80
    nsenter --net="/run/netns/$1" dnsmasq --no-daemon --conf-file=/dev/null --port=0 --enable-ra --ra-param="eth0,$3,4,1800" \
        --dhcp-range=2001:db8::,ra-only --dhcp-leasefile=/dev/null 2>/dev/null &
}
router_dies() { # name
    on "$1" nft 'table inet dead { chain in { type filter hook input priority 0; policy drop; }
        chain out { type filter hook output priority 0; policy drop; }; }' || exit 1
}
routes_of_kar() { ip -n n1 -6 route show table all proto 86 | found via; }
metrics_of_gateways() { node 1 metrics | grep ^kar_gateway_reached; }
restart() { node_kill 1 && node_start 1 && node_ready 1; }
purge() {
    node_kill 1
    on n1 unshare --mount sh -c 'mount -t tmpfs none /var/lib && exec sh "$0" purge' "$lab_source/packaging/debian/kar.postrm"
}
routers() { ip -n n1 -6 route show default proto ra | wc -l; }
router_of() { ask "$1" $ANYCAST 80 | cut -d ' ' -f 1; } # namespace
routed() { /usr/bin/python3 -BS "$lab_source/tests/netns/one_way.py" far,db,fd00:77::5; }
frr_configured() { # text
    mkdir -p "$LAB_DIR/n1/etc/frr" && printf '%s\r\n' "$1" >>"$LAB_DIR/n1/etc/frr/frr.conf" && frr_load n1 <<<"$1"
}

tenant_wires 1
ip -n n1 -batch - <<<'route delete ::/0
    link add private up type bridge mcast_snooping 0
    address add fd00:77::1/64 dev private nodad' || exit 1
plug 1 db private
ip -n db address add fd00:77::5/64 dev eth0 nodad
ip -n far route add fd00::/8 via 2001:db8::1
router_start first 201 high
router_start second 202 low
until_is "the host has two default routers" 2 routers
force=/proc/sys/net/ipv6/conf/default/force_forwarding
on n1 sh -c "[ ! -e $force ] || mount --bind /dev/null $force" || exit 1 # kard then does without it
tenant_guest_service 1
nodes_join
must 1 switch create guests --subnet 10.20.0.0/24,fd00:20::/64 --nat --dhcp-dns 203.0.113.254
plug 1 vm guests
until_is "kar has borrowed the setting" 86 on n1 cat /proc/sys/net/ipv6/conf/all/forwarding
until_is "a guest uses the preferred router" first router_of vm

# --- the routers ---
router_dies second
until_none "kar sees that the other router is dead" lacks '} 0' metrics_of_gateways
check_none "and adds no route for that" routes_of_kar
on second nft delete table inet dead
router_dies first
until_is "the host leaves a router that stops answering" second router_of n1
until_is "and so does a guest" second router_of vm
must 1 switch create other
check "also after another change" "$(router_of n1)" second
until_none "which is no fault" quietly node 1 status
ip -n n1 -6 monitor route >"$LAB_DIR/route-events" &
monitor=$!
restart
until_none "kard checks the routers again after a restart" lacks '} 0' metrics_of_gateways
sleep 12 # until kard relies on its own checks
kill $monitor
check_none "and has kept its route until then" found 'default.*proto 86' <"$LAB_DIR/route-events"
on first nft delete table inet dead
until_is "the host returns to it" first router_of n1
check_none "without a route of kar" routes_of_kar
router_dies first
until_is "it leaves again" second router_of n1
node_kill 1
on first nft delete table inet dead
node_start 1 && node_ready 1
until_is "and returns to a router that came back while kard was down" first router_of n1

# Routes to a prefix, in a table of their own.
ip -n n1 -6 -batch - <<<"route add $ANYCAST/48 via 2001:db8::201 metric 100 table 100
    route add $ANYCAST/48 via 2001:db8::202 metric 200 table 100
    route add 2001:db8:eeee::/48 via 2001:db8::201 table 100
    rule add to $ANYCAST lookup 100" || exit 1
router_dies first
until_is "a route of another table fails over" second router_of n1
check "but none without an alternative" "$(routes_of_kar | grep -c 'table 100')" 1
ip -n n1 -6 -batch - <<<"route add 2001:db8:ff00::/40 via 2001:db8::202 table 100
    route delete $ANYCAST/48 metric 200 table 100
    route add 2001:db8:ff01::/48 via 2001:db8::201 table 100" || exit 1
until_none "a shorter prefix is one" lacks "2001:db8:ff01::/48 via 2001:db8::202" routes_of_kar
check "and keeps the connection" "$(router_of n1)" second
purge
check_none "a purge removes these routes" routes_of_kar
node_start 1 && node_ready 1
until_none "and kard adds them again" lacks "2001:db8:ff01::/48" routes_of_kar
ip -n n1 -6 route replace 2001:db8:ff01::/48 dev private table 100
until_none "a route that no longer has that router is left alone" eval 'routes_of_kar | found ff01'
ip -n n1 -6 -batch - <<<$'route flush table 100\nrule delete lookup 100'
on first nft delete table inet dead

# Static routes of equal cost, on a bridge that kar adopts.
on n1 sh -c 'echo 0 >/proc/sys/net/ipv6/conf/default/accept_ra'
ip -n n1 -6 -batch - <<<'route flush proto ra
    address flush dev eth2 scope global
    link add vmbr0 up type bridge mcast_snooping 0
    link set eth2 master vmbr0
    address add 2001:db8::1/64 dev vmbr0 nodad
    route add default mtu 1400 nexthop via 2001:db8::201 nexthop via 2001:db8::202' || exit 1
must 1 adopt switch vmbr0 --yes
router_dies first
until_none "a dead next hop is left" lacks "via 2001:db8::202" routes_of_kar
check_has "with the route's MTU" "$(routes_of_kar)" "mtu 1400"
check "for every connection" "$(for _ in {1..8}; do router_of n1; done | uniq -c | xargs)" "8 second"
must 1 release switch vmbr0 --yes
until_is "also on a bridge that is released meanwhile" second router_of n1
purge
check_none "a purge removes that route" routes_of_kar
node_start 1 && node_ready 1
until_none "and kard adds it again" lacks "via 2001:db8::202" routes_of_kar
on first nft delete table inet dead
until_none "until it is back" routes_of_kar
check "the host's route is whole" "$(ip -n n1 -6 route show default | grep -c 'nexthop via')" 2
ip -n n1 -6 route add default via 2001:db8::203 metric 1
until_none "a dead router that no route can precede is a fault" lacks "gateway 2001:db8::203 does not answer" node 1 status
ip -n n1 -6 route delete default metric 1

# --- FRR ---
frr_start_on_node 1
frr_configured "hostname n1"
sleep 3 # kard looks at FRR each second
check_none "FRR alone does not make the host route" routed
frr_configured " ipv6  forwarding"
until_is "its setting does" far-db/6 routed
frr_load n1 <<<"no ipv6 forwarding"
until_is "FRR turns it off without saving" 86 on n1 cat /proc/sys/net/ipv6/conf/all/forwarding
restart
touch "$LAB_DIR/n1/etc/frr/.frr.conf.swp"
sleep 3
check_none "which outlasts a restart of kard, and an editor's file" routed
node_kill 1
frr_configured "ipv6 forwarding"
node_start 1 && node_ready 1
until_is "a change while kard is down counts" far-db/6 routed
must 1 switch delete guests --yes
check "also without kar's guests" "$(routed)" far-db/6
check_none "the log" nodes_log_faults
lab_end
