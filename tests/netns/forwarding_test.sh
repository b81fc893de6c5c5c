#!/usr/bin/env bash
# A NAT switch gets its forwarding, and the host routes for others exactly what it would without kar. Debian
# 12's kernel has no force_forwarding, so the run in the VM covers the other way for IPv6.
#
#     far, lan ── eth2 (in vmbr0) ── n1 ─┬─ guests ── vm
#                                        ├─ private ── db (and a2, bridged)
#                        n2 ── eth0 ─────┴─ eth0 ── store
#
# test: netns 30s 30%
# test.vm: vm 90s 100%
# needs: br_netfilter ipvlan
. "$(dirname "$0")/lease_lib.sh"
. "$lab_source/tests/netns/open_flows.sh"

set_on() { on n1 sh -ec "cd /proc/sys/net; $1" || exit 1; } # commands
settings() { on n1 sh -c 'cd /proc/sys/net; grep -s . ipv[46]/conf/*/*forwarding ipv4/conf/*/tag ipv[46]/conf/*/accept_re* \
    ipv6/conf/*/accept_ra' | grep -v '/guests/\|/v-vm/'; }
# Who of the others reaches whom through the host. Each way is tried one-way, by a datagram.
routed() {
    /usr/bin/python3 -BS "$lab_source/tests/netns/one_way.py" far,db,10.77.0.5 far,store,192.0.2.50 store,db,10.77.0.5 \
        far,lan,198.18.0.5 far,db,fd00:77::5 store,db,fd00:77::5 db,a2,fd00:77::6 far,lan,2001:db8::5 | xargs
}
BRIDGED="db-a2/6 far-lan/6"
guest_gets_out() { # when
    check "$1: the guest gets out" "$(pings vm 203.0.113.254) $(pings vm 2001:db8::254)" "yes yes"
}
advertised() { ip -n n1 -6 route show default proto ra | cut -d ' ' -f 1,5; }

tenant_wires 2
has_force=$(on n1 ls /proc/sys/net/ipv6/conf/all | grep -x force_forwarding)
ip -n n1 -batch - <<<'route delete ::/0
    address flush dev eth2
    link add vmbr0 up type bridge mcast_snooping 0
    link set eth2 master vmbr0
    address add 203.0.113.1/24 dev vmbr0
    address add 198.18.0.1/24 dev vmbr0
    address add 2001:db8::1/64 dev vmbr0 nodad
    address add fd00:a::1/64 dev eth0 nodad
    route add default via 203.0.113.254
    link add private up type bridge mcast_snooping 0
    address add 10.77.0.1/24 dev private
    address add fd00:77::1/64 dev private nodad' || exit 1
set_on 'echo 0 | tee ipv4/conf/*/send_redirects >/dev/null'
if section "bridged frames that pass the IP layer's hooks" br_netfilter; then
    set_on 'echo 1 | tee bridge/bridge-nf-call-ip*tables >/dev/null'
fi
machine_make store eth0 192.0.2.50/24
machine_make lan eth2 198.18.0.5/24
plug 1 db private
plug 1 a2 private
ip -n db -batch - <<<$'address add 10.77.0.5/24 dev eth0\naddress add fd00:77::5/64 dev eth0'
ip -n db route add 192.0.2.0/24 via 10.77.0.1
ip -n a2 address add fd00:77::6/64 dev eth0
ip -n lan address add 2001:db8::5/64 dev eth0 nodad
ip -n store -batch - <<<$'address add fd00:a::50/64 dev eth0 nodad\nroute add default via 192.0.2.1\nroute add ::/0 via fd00:a::1'
ip -n far -batch - <<<$'route add default via 203.0.113.1\nroute add fd00::/8 via 2001:db8::1'
# The host has its IPv6 default route from a single advertisement.
on far sh -c 'echo 1 >/proc/sys/net/ipv6/conf/eth0/forwarding'
nsenter --net=/run/netns/far dnsmasq --no-daemon --conf-file=/dev/null --port=0 --enable-ra --ra-param=eth0,4,1800 \
    --dhcp-range=2001:db8::,ra-only --dhcp-leasefile=/dev/null 2>/dev/null &
until_is "the host has an advertised route" "default vmbr0" advertised
kill -KILL $! && wait $! 2>/dev/null
for i in 1 2; do tenant_guest_service $i; done
nodes_join
until_is "the host routes nothing" "$BRIDGED" routed
before=$(settings)

# --- a host that does not route ---
check_has "the plan names the interface" "$(node 1 switch create guests --nat --dry-run)" \
    "Turn on IPv4 forwarding for guests on vmbr0"
must 1 switch create guests --subnet 10.20.0.0/24,fd00:20::/64 --nat --dhcp-dns 203.0.113.254
plug 1 vm guests
lease vm >/dev/null
guest_gets_out "at first"
check "the host still routes nothing" "$(routed)" "$BRIDGED"
check "and keeps its advertised route" "$(advertised)" "default vmbr0"
check "the gateway answers as a router" "$(ip -n vm -6 neighbor show fe80::1 | grep -c router)" 1
if section "a sender that needs no forwarding" ipvlan; then
    ip netns add container && ip -n n1 link add link vmbr0 name inner netns container type ipvlan mode l3 &&
        ip -n container -batch - <<<$'link set inner up\naddress add 10.88.0.2/32 dev inner\nroute add default dev inner' || exit 1
    check "passes the fence" "$(/usr/bin/python3 -BS "$lab_source/tests/netns/one_way.py" container,far,203.0.113.254)" container-far/4
    ip -n container link delete inner
fi
serve vm 80
for server in 192.0.2.1 192.0.2.2; do
    quietly node 1 switch set guests --dhcp-dns $server --yes
    until_none "a name server on a node is reported" lacks "$server is an address of a node" node 1 status
done
must 1 switch set guests --dhcp-dns 203.0.113.254 --yes
must 1 switch add-forward guests --forward tcp=8080,to=10.20.0.2:80
check "a forward works on another interface" "$(ask store 192.0.2.1 8080)" "vm 192.0.2.50"
check "which routes nothing else" "$(routed)" "$BRIDGED"
ip -n n1 link add late up type veth peer name eth1 netns store
ip -n store -batch - <<<$'link set eth1 up\naddress add 10.66.0.2/24 dev eth1'
ip -n n1 address add 10.66.0.1/24 dev late
check "and on one that comes later" "$(ask store 10.66.0.1 8080)" "vm 10.66.0.2"
ip -n n1 address flush dev late
until_is "and is returned without its address" 0 on n1 cat /proc/sys/net/ipv4/conf/late/forwarding
ip -n n1 link delete late

# --- other programs write the settings ---
set_on 'echo 0 >ipv4/conf/vmbr0/forwarding; echo 0 >ipv6/conf/all/forwarding'
guest_gets_out "after a reset"
check_has "which is drift" "$(node 1 drift)" "turn off IPv4 forwarding for guests on vmbr0"
check "the host routes nothing after the repair" "$(routed)" "$BRIDGED"
node_kill 1
ip -n n1 -batch - <<<$'link set eth0 down\nlink set eth0 name renamed up\naddress replace fd00:a::1/64 dev renamed nodad'
until_is "nor on an interface that is renamed while kard is stopped" "$BRIDGED" routed
ip -n n1 -batch - <<<$'link set renamed down\nlink set renamed name eth0 up\naddress replace fd00:a::1/64 dev eth0 nodad'
nft=$(command -v nft)
cp "$nft" "$LAB_DIR/nft" && on n1 nft flush ruleset || exit 1
printf '#!/bin/sh\ncase "$*" in "--file -") exit 1 ;; esac\nexec %s "$@"\n' "$LAB_DIR/nft" >"$LAB_DIR/refusing"
chmod +x "$LAB_DIR/refusing" && mount --bind "$LAB_DIR/refusing" "$nft" || exit 1
node_start 1
until_is "nor while lost rules cannot be loaded again" "$BRIDGED" routed
node_kill 1
umount "$nft" && : >"$LAB_DIR/n1.log"
node_start 1
until_is "with the rules, the guest gets out again" yes pings vm 203.0.113.254
set_on 'echo 1 >ipv4/conf/eth0/forwarding'
until_is "an interface that another program turns on routes" "store-db/4 $BRIDGED" routed
set_on 'echo 1 >ipv4/conf/private/forwarding'
for class in 1:8010 4000:1; do
    on n1 nft "table ip classes { chain c { type filter hook forward priority mangle; meta priority set \"$class\"; }; }" || exit 1
    check "its packets may have the tc class $class" "$(/usr/bin/python3 -BS "$lab_source/tests/netns/one_way.py" db,store,192.0.2.50)" db-store/4
    on n1 nft delete table ip classes
done
set_on 'echo 0 >ipv4/conf/private/forwarding'
must 1 switch delete guests
check "also after the switch is gone" "$(routed)" "store-db/4 $BRIDGED"
set_on 'echo 0 >ipv4/conf/eth0/forwarding'
check_none "all other settings are as they were" diff <(echo "$before") <(settings)

if [ "$has_force" ]; then
    set_on 'echo 1 >ipv6/conf/eth0/force_forwarding'
    must 1 switch create guests --subnet 10.20.0.0/24,fd00:20::/64 --nat --forward tcp=8080,to=10.20.0.2:80
    check "IPv6 is routed by an interface's own setting" "$(routed)" "store-db/6 $BRIDGED"
    must 1 switch delete guests
    check "also afterwards" "$(routed)" "store-db/6 $BRIDGED"
    set_on 'echo 0 >ipv6/conf/eth0/force_forwarding'
fi

# --- the other nodes ---
must 1 switch create guests --subnet 10.20.0.0/24,fd00:20::/64 --nat --dhcp-dns 203.0.113.254 --nat-interfaces eth0
ip -n n1 link set v-vm master guests
ip -n vm neighbor flush all
guest_gets_out "in a new switch"
until_none "n2 publishes its addresses" lacks 203.0.113.2 on n1 nft list set inet kar nat_nodes4
check_none "a guest reaches no address of another node" answering vm 192.0.2.2 203.0.113.2 2001:db8::2
check_has "which a trace explains" "$(node 1 why 10.20.0.2 192.0.2.2 22 2>&1)" "blocks 192.0.2.2, an address of n2"
check "but the other machines there" "$(pings vm 192.0.2.50)" yes
must 1 switch set guests --reach-nodes
opens trusted tcp vm n2 192.0.2.2 8006
opens public tcp vm far 203.0.113.254 443
must 1 switch set guests --no-reach-nodes
has_ended "a connection to a node ends with the setting" trusted vm n2
goes_on "and no other" public vm far

# --- a small MTU ---
ip -n n1 route replace default via 203.0.113.254 mtu 1300
ip -n far address add 198.19.0.9/32 dev lo
counter_start far 'tcp option maxseg size 1260'
serve far 80
check "a guest announces the MSS of the way out" "$(ask vm 198.19.0.9 80) $(counted far)" "far 203.0.113.1 some"

# --- the whole host, after kar ---
set_on 'echo 2 >ipv6/conf/vmbr0/accept_ra; echo 1 >ipv4/ip_forward; echo 1 >ipv6/conf/all/forwarding'
ALL="far-db/4 far-store/4 store-db/4 far-lan/4 far-db/6 store-db/6 $BRIDGED"
until_is "a program that turns forwarding on later gets it" "$ALL" routed
set_on 'echo 0 >ipv4/conf/vmbr0/forwarding'
guest_gets_out "with one interface turned off"
check "which routes nothing else" "$(routed)" "store-db/4 far-db/6 store-db/6 $BRIDGED"
set_on 'echo 0 >ipv4/ip_forward; echo 0 >ipv6/conf/all/forwarding; echo 1 >ipv6/conf/vmbr0/accept_ra'
guest_gets_out "when that program turns it off"
check "and the host routes nothing again" "$(routed)" "$BRIDGED"

# --- a purge ---
check_none "the log" nodes_log_faults
nodes_stop
on n1 unshare --mount sh -c 'mount -t tmpfs none /var/lib && exec sh "$0" purge' "$lab_source/packaging/debian/kar.postrm"
check_none "a purge removes the rules" on n1 nft list tables inet
check "and the forwarding" "$(routed)" "$BRIDGED"
check_none "so a guest's packets do not leave untranslated" /usr/bin/python3 -BS "$lab_source/tests/netns/one_way.py" \
    vm,far,203.0.113.254 vm,far,2001:db8::254
check "but not the advertised route" "$(advertised)" "default vmbr0"
check_none "the settings are as they were" diff <(echo "$before") <(settings)
lab_end
