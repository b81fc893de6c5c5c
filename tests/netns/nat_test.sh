#!/usr/bin/env bash
# A guest network with NAT on a single host: addresses, names, the outside, forwards, and what stays closed.
#
#     a, b ── guests ── n1 ── eth2 ── far (the default gateway, with a name server)
#                        └─── eth0 ── store, 192.0.2.50 (another network of the host)
#
# test: netns 25s 30%
# test.vm: kernel 200s 100%
# needs: br_netfilter bridge_conntrack
. "$(dirname "$0")/lease_lib.sh"

PUBLIC6=2001:0db8:0000:0000:0000:0000:0000
bridged_calls() { on n1 sh -c "echo $1 | tee /proc/sys/net/bridge/bridge-nf-call-ip*tables" >/dev/null 2>&1; }

tenant_wires 1
bridged_calls 0
machine_make store eth0 192.0.2.50/24
ip -n store route add default via 192.0.2.1
ip -n far route add 10.20.0.0/24 via 203.0.113.1
ip -n far route add 192.0.2.0/24 via 203.0.113.1
nsenter --net=/run/netns/far -- dnsmasq -d -C /dev/null -z -a 203.0.113.254 --no-resolv --no-hosts \
    --host-record=example.org,192.0.2.99 --host-record=nas.home.arpa,192.0.2.98 2>/dev/null &
tenant_guest_service 1
nodes_join
until_none "the host's addresses are settled" ip -n n1 address show tentative
before=$(tenant_snapshot 1)

# --- one command ---
node 1 switch create guests --subnet 10.20.0.0/24,fd00:20::/64 --nat >"$LAB_DIR/out" 2>&1
check "the switch is created without a question" "$? $(switch_state 1 guests)" "0 active"
plug 1 a guests
plug 1 b guests
check "a guest without a port gets a lease" "$(lease a)" "10.20.0.2 10.20.0.1 10.20.0.1 mtu 1500"
check "and so does the next" "$(lease b)" "10.20.0.3 10.20.0.1 10.20.0.1 mtu 1500"
[ "$lab_failed" = 0 ] || lab_end
until_is "they find each other by name" 10.20.0.3 resolve a 10.20.0.1 b.guests.internal
until_is "and outside names" 192.0.2.99 resolve a 10.20.0.1 example.org
until_is "and those of the site" 192.0.2.98 resolve a 10.20.0.1 nas.home.arpa
until_is "the host can ask, too" 10.20.0.2 resolve n1 10.20.0.1 a.guests.internal
check "the list" "$(leases 1 '"\(.address) \(.name) \(.interface) \(.state)"' | xargs)" \
    "10.20.0.2 a v-a leased 10.20.0.3 b v-b leased"

for host in far store n1 a b; do serve $host 80; done
check "the outside sees the host's address" "$(ask a 203.0.113.254 80)" "far 203.0.113.1"
check "at the full MTU" "$(on a ping -c 1 -w 10 -M "do" -s 1472 203.0.113.254 >/dev/null && echo yes)" yes
check "guests reach each other" "$(ask a 10.20.0.3 80)" "b 10.20.0.2"
check "and the host" "$(ask a 10.20.0.1 80)" "n1 10.20.0.2"
check "and the host reaches them" "$(ask n1 10.20.0.2 80)" "a 10.20.0.1"
until_none "SLAAC" lacks fd00:20: ip -n a -6 address
check "IPv6 is translated, too" "$(ask a 2001:db8::254 80)" "far $PUBLIC6:0001"

# --- what stays closed ---
closed() { check "$1" "$(on "$2" ping -c 2 -i 0.2 -W 0.5 "$3" >/dev/null && echo open || echo closed)" closed; }
counter_start store 'ip protocol icmp'
counter_start a 'ip saddr 203.0.113.254 icmp type echo-request'
closed "a guest does not reach another network of the host" a 192.0.2.50
closed "nor the host's address there" a 192.0.2.1
closed "the outside reaches no guest" far 10.20.0.2
closed "nor is the host a router between its networks" far 192.0.2.50
ip -n a address add 192.0.2.50/32 dev eth0
on a ping -c 1 -W 0.5 -I 192.0.2.50 203.0.113.254 >/dev/null
ip -n a address delete 192.0.2.50/32 dev eth0
check "nothing has arrived, not even as the reply to a forged source" "$(counted store) $(counted a)" "none none"
must 1 switch set guests --nat-interfaces eth0
check "a listed interface is open" "$(ask a 192.0.2.50 80)" "store 192.0.2.1"
must 1 switch set guests --unset nat_interfaces

# --- forwards ---
check_has "a dynamic name is no target" "$(node 1 switch add-forward guests --forward tcp=8080,to=b:80 2>&1)" \
    "keep the lease of b first"
must 1 lease keep b
check "a static lease" "$(leases 1 'select(.name == "b") | "\(.address) \(.state)"')" "10.20.0.3 static"
check "is what the guest gets" "$(lease b)" "10.20.0.3 10.20.0.1 10.20.0.1 mtu 1500"
ip -n b address add fd00:20::b/64 dev eth0
must 1 switch add-forward guests --forward tcp=8080,to=b:80 --forward 'tcp=8080,to=[fd00:20::b]:80' \
    --forward tcp=9000-9010,to=10.20.0.3
serve b 9005
check "a forward keeps the client's address" "$(ask far 203.0.113.1 8080)" "b 203.0.113.254"
check "also over IPv6" "$(ask far 2001:db8::1 8080)" "b $PUBLIC6:0254"
check "and in a range" "$(ask far 203.0.113.1 9005)" "b 203.0.113.254"
check "from the host itself" "$(ask n1 203.0.113.1 8080)" "b 203.0.113.1"
check "from another guest" "$(ask a 203.0.113.1 8080)" "b 10.20.0.1"
check_has "kar's own ports are refused" "$(node 1 switch add-forward guests --forward tcp=8747,to=b 2>&1)" \
    "the nodes use the port for cluster traffic"
check_has "a port of a host's service needs consent" \
    "$(node 1 switch add-forward guests --forward tcp=80,to=b 2>&1 </dev/null)" "a forward takes a port on which n1 listens"
one_flow_arrives() {
    counter_start b 'udp dport 7000'
    on far socat -u - UDP:203.0.113.1:7000,sourceport=7001 <<<x
    counted b
}
check "a UDP flow begins before its forward" "$(one_flow_arrives)" none
must 1 switch add-forward guests --forward udp=7000,to=b
until_is "and then reaches the guest" some one_flow_arrives
must 1 switch remove-forward guests --forward udp=7000,to=b
on b socat -u - UDP:203.0.113.254:7001,sourceport=7000 <<<x
until_is "until the forward is removed, although the guest answers" none one_flow_arrives

# --- edits that would cut someone off ---
refused() { # what, text, arguments of karctl
    local out
    out=$(node 1 "${@:3}" 2>&1 </dev/null) && out=accepted
    check_has "$1" "$out" "$2"
}
refused "a subnet within a network of the host" "overlaps a network of n1" \
    switch create bad --subnet 203.0.113.128/25 --nat --yes
refused "a range that ends a lease" "1 lease of switch n1/guests would end" \
    switch set guests --dhcp-range 10.20.0.100-10.20.0.199/24
must 1 switch add-lease guests --static-lease mac=52:54:00:00:00:09,address=10.20.0.9,name=later
refused "a list that omits a static lease" "the guests (later) lose" \
    switch set guests --static-leases "mac=$(mac_of b),address=10.20.0.3,name=b"
must 1 lease release later
check_has "an unknown outside interface" "$(node 1 switch set guests --nat-interfaces eht0 --dry-run 2>&1)" \
    "n1 has no outside interface eht0"
ip -n n1 -batch - <<<$'link add other up type bridge\naddress add 10.20.0.129/25 dev other'
switch_says "a network that overlaps later is a fault" "overlaps a network of n1" guests
ip -n n1 link delete other
until_is "until it goes" active switch_state 1 guests

# --- names ---
plug 1 c guests
host_name=a lease c >/dev/null
until_is "a second guest does not get a name that is taken" a leases 1 'select(.interface == "v-c") | .refused_name'
check "which stays with the first" "$(resolve b 10.20.0.1 a.guests.internal)" 10.20.0.2
host_name=wpad lease c >/dev/null
check "nor one that others would trust" "[$(resolve b 10.20.0.1 wpad.guests.internal)]" "[]"

# --- a restart, and a reboot ---
changes=$(node 1 history -o json | gojq length)
node_kill 1
check "a renewal while kard is stopped" "$(lease a)" "10.20.0.2 10.20.0.1 10.20.0.1 mtu 1500"
kill -KILL "$guest_service_pid"
wait "$guest_service_pid" 2>/dev/null
on n1 sh -c 'ip link delete guests; nft flush ruleset; cd /proc/sys/net; echo 0 >ipv4/ip_forward
    echo 0 >ipv6/conf/all/forwarding'
rm -r "$LAB_DIR/n1/run"
tenant_guest_service 1
node_start 1
node_ready 1
until_is "the switch is back after a reboot" active switch_state 1 guests
for guest in a b c; do ip -n n1 link set v-$guest master guests; done
check "the last guest keeps its address, although it asks first" "$(lease c)" "10.20.0.4 10.20.0.1 10.20.0.1 mtu 1500"
check "and reaches the outside" "$(ask c 203.0.113.254 80)" "far 203.0.113.1"
check "leases add nothing to the history" "$(node 1 history -o json | gojq length)" "$changes"

# --- faults ---
ip -n n1 route delete default
switch_says "a host without an IPv4 default route is reported" "cannot reach the outside" guests
ip -n n1 route delete ::/0
ip -n n1 route add default via 192.0.2.50
until_is "the guests follow the default route" "store 192.0.2.1" ask a 192.0.2.50 80
ip -n n1 -batch - <<<$'route replace default via 203.0.113.254\nroute add ::/0 via 2001:db8::254'
until_is "and the switch recovers" active switch_state 1 guests

if section "beside br_netfilter and a firewall" br_netfilter bridge_conntrack; then
    bridged_calls 1
    check "bridged packets are not translated" "$(ask a 10.20.0.3 80)" "b 10.20.0.2"
    check "routed ones are" "$(ask a 203.0.113.254 80)" "far 203.0.113.1"
    check "a forward from another guest" "$(ask a 203.0.113.1 8080)" "b 10.20.0.2"
    must 1 firewall create public --in tcp=80,from=203.0.113.0/24
    must 1 switch set guests --firewall public
    for bridged in 1 0; do
        bridged_calls $bridged
        check "with a firewall ($bridged), a lease" "$(lease c)" "10.20.0.4 10.20.0.1 10.20.0.1 mtu 1500"
        check "a name" "$(resolve c 10.20.0.1 example.org)" 192.0.2.99
        check "the outside" "$(ask c 203.0.113.254 80)" "far 203.0.113.1"
        check "a forward" "$(ask far 203.0.113.1 8080)" "b 203.0.113.254"
        closed "and nothing else" a 10.20.0.3
    done
    must 1 switch set guests --unset firewall
    must 1 firewall delete public
fi

# --- the end ---
must 1 switch delete guests
for guest in a b c; do ip -n n1 link delete v-$guest; done
until_none "the host is as it was" tenant_changes 1 "$before"
check "no lease is left" "$(lease_count 1)" 0
must 1 switch create auto --nat
plug 1 d auto
check_has "--nat alone chooses a subnet" "$(lease d)" "10.2"
check "with a way out" "$(ask d 203.0.113.254 80)" "far 203.0.113.1"
check_none "the log" nodes_log_faults
nodes_stop
lab_end
