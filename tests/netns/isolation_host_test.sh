#!/usr/bin/env bash
# The host is absent from a switch on which it has no address and no route, and kar's nftables rules
# are repaired like any other drift.
#
#      guests a, b ── lan ── n1 ── eth0 192.0.2.1 ── outside 192.0.2.9
#
# test: netns 25s 25%
# needs: br_netfilter
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
export KAR_POINT=$LAB_DIR/point

advertise() { # a router advertisement of 2001:db8:7::/64 from guest a
    on a perl -MSocket=:all - "$(ip -n a -j link show eth0 | gojq '.[0].ifindex')" <<'END'
socket(my $s, AF_INET6, SOCK_RAW, 58) or die "socket: $!";
setsockopt($s, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 255);
my $ra = pack("CCnCCnNNCCCCNNN", 134, 0, 0, 64, 0, 1800, 0, 0, 3, 4, 64, 0xc0, 3600, 3600, 0);
my $to = pack_sockaddr_in6(0, inet_pton(AF_INET6, "ff02::1"), $ARGV[0]);
send($s, $ra . inet_pton(AF_INET6, "2001:db8:7::"), 0, $to) or die "send: $!";
END
}

# The ways by which guest a gets to the host or through it.
exposure() {
    local ways=""
    ip -n a neigh flush dev eth0 nud all
    on a ping -c 1 -W 0.3 192.0.2.1 >/dev/null
    [[ $(ip -n a neigh show 192.0.2.1) != *lladdr* ]] || ways+=" arp"
    ip -n a neigh replace 192.0.2.1 dev eth0 lladdr "$lan_mac"
    on n1 nft 'flush chain inet seen input; add rule inet seen input ip saddr 192.0.2.77 counter'
    counter_start outside 'ip saddr 192.0.2.77'
    on a ping -c 1 -W 0.1 192.0.2.1 >/dev/null
    on a ping -c 1 -W 0.3 192.0.2.9 >/dev/null
    [[ $(on n1 nft list chain inet seen input) == *"packets 0 "* ]] || ways+=" input"
    [ "$(counted outside)" = none ] || ways+=" forward"
    echo "${ways# }"
}
is_exposed() { [ "$(exposure)" = "arp input forward" ] || echo "the guest does not get through"; }
watch_input() { on n1 nft 'table inet seen { chain input { type filter hook input priority 100; }; }'; }
rules() { on n1 nft -s list table inet kar && on n1 nft -s list table arp kar; }
rules_differ() { diff <(rules 2>&1 | tr -s ',{} \t' '\n' | sort) <(tr -s ',{} \t' '\n' <"$LAB_DIR/rules" | sort); }
tables() { on n1 nft list tables | found -w kar; }
standing() { node 1 drift -o json | gojq -r '.standing[].text'; }
repairs() { node 1 drift -o json | gojq -r '.repaired[].text'; }

nodes_make 1
machine_make outside eth0 192.0.2.9/24
on n1 sh -c 'for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$f; done; echo 1 >/proc/sys/net/ipv4/ip_forward'
nodes_join
check_none "a host without switches has no rules" on n1 nft list ruleset
check_has "a dry run shows the isolation" "$(node 1 switch create lan --dry-run)" "Isolate the host from lan"
must 1 switch create lan
guest_make 1 a lan 10.1.0.1/24 192.0.2.77/32
guest_make 1 b lan 10.1.0.2/24
lan_mac=$(ip -n n1 -j link show lan | gojq -r '.[0].address')
ip -n a -batch - <<<$'route add 192.0.2.1 dev eth0 src 192.0.2.77\nroute add 192.0.2.9 via 192.0.2.1 src 192.0.2.77 dev eth0 onlink'
watch_input

# --- absent, unless it has an address or a route -------------------------------------------------

check "guests reach each other" "$(reaches a 10.1.0.2)" yes
check_none "no ARP answer, no input, no forwarding" exposure
# A bridge passes frames for its reserved group addresses up on the port, not on itself.
ip -n a neigh replace 192.0.2.1 dev eth0 lladdr 01:80:c2:00:00:0e
on n1 nft 'flush chain inet seen input; add rule inet seen input ip saddr 192.0.2.77 counter'
counter_start a 'arp operation reply'
on a perl -MSocket - "$(ip -n a -j link show eth0 | gojq '.[0].ifindex')" <<'END'
socket(my $s, 17, SOCK_RAW, 0) or die "socket: $!";
my $mac = "\2\0\0\0\0\x77";
my $arp = pack("nnCCn", 1, 0x800, 6, 4, 1) . $mac . inet_aton("192.0.2.77") . "\0" x 6 . inet_aton("192.0.2.1");
send($s, "\1\x80\xc2\0\0\x0e$mac\x08\x06$arp", 0, pack("SnIx12", 17, 0, $ARGV[0])) or die "send: $!";
END
on a ping -c 1 -W 0.3 192.0.2.1 >/dev/null
check "no ARP answer by way of a reserved group address" "$(counted a)" none
check_has "and no input" "$(on n1 nft list chain inet seen input)" "packets 0 "
advertise
until_none "a guest takes an address from an advertisement" lacks 2001:db8:7: ip -n b -6 address
check_none "the host does not" ip -n n1 -6 address show dev lan scope global
check_none "nor a route" ip -n n1 -6 route show default
if section "br_netfilter" br_netfilter; then
    for value in 1 0; do
        on n1 sh -c "for f in /proc/sys/net/bridge/bridge-nf-call-*; do echo $value >\$f; done"
        ip -n a neigh flush dev eth0
        check "guests reach each other with bridge-nf-call $value" "$(reaches a 10.1.0.2)" yes
        check_none "and not the host" exposure
    done
fi

for given in "address VERB 10.1.0.254/24 dev lan" "address VERB fe80::1/64 dev lan" "route VERB 10.1.0.0/24 dev lan"; do
    ip -n n1 -batch - <<<"${given/VERB/add}"
    until_none "present after: ip ${given/VERB/add}" is_exposed
    ip -n n1 -batch - <<<"${given/VERB/delete}"
    until_none "absent after: ip ${given/VERB/delete}" exposure
done
must 1 switch set lan --address 10.1.0.254/24
check "a guest reaches an address that kar gives" "$(reaches a 10.1.0.254)" yes
must 1 switch set lan --unset address
check_none "absent when it is unset" exposure
check_none "none of this is drift" repairs

# --- the rules for tunnels come and go, and the tables stay --------------------------------------

handles() { on n1 nft -a -t list ruleset | found '^table .* kar'; }
tunnel_rules() { rules | found "udp dport.*@endpoints4"; }
before=$(handles)
check_none "a node without a tunnel has no rule for one" tunnel_rules
echo ruleset-reshaped >"$KAR_POINT"
node 1 apply --yes -f - >/dev/null 2>&1 <<<'{kind: overlay, name: first, spec: {underlay: eth0, vni: 5000,
    endpoints: [{node: n1, address: 192.0.2.1}, {address: 192.0.2.9}]}}'
until_none "kard dies between the rules and their elements" eval '! node_lives 1 || echo alive'
node_kill 1 2>/dev/null
: >"$KAR_POINT"
check_has "the rules are there" "$(tunnel_rules)" "from an endpoint"
node_start 1
node_ready 1
until_none "the next kard adds the elements" lacks 192.0.2.9 on n1 nft list set inet kar endpoints4
must 1 overlay delete first
check_none "the rules go with the last tunnel" tunnel_rules
check_none "and so does the switch's name" found '"first"' <(rules)
check "no table was replaced" "$(handles)" "$before"

# --- drift ---------------------------------------------------------------------------------------

must 1 apply -f - <<'END'
kind: overlay
name: red
spec: {underlay: eth0, vni: 5001, endpoints: [{node: n1, address: 192.0.2.1}, {address: 192.0.2.9}]}
END
rules >"$LAB_DIR/rules"
device=$(ip -n n1 -j link show type vxlan | gojq -r '.[0].ifname')
on n1 nft flush ruleset
until_none "a flushed ruleset is restored" rules_differ
check "and reported once" "$(repairs)" "external change: remove the nftables rules of kar"
for damage in "flush ruleset" "flush ruleset" "flush ruleset" "flush ruleset" "flush ruleset" "flush ruleset" \
    "delete table arp kar" "flush chain inet kar input" "insert rule inet kar input accept" \
    "add table inet kar { flags dormant; }" "add chain inet kar extra" \
    "add chain inet kar output { type filter hook output priority -300; policy drop; }" \
    "flush set inet kar guest_links" "flush chain inet kar input_from_guests" \
    "flush set inet kar vnis4" "flush set arp kar isolated" "add element inet kar isolated { eth0 }" \
    "add element inet kar endpoints4 { 4789 . 5001 . 192.0.2.66 . eth0 }" \
    "add element inet kar endpoints4 { 4789 . 5001 . 192.0.2.66 . eth0 comment \"$device\" }"; do
    on n1 nft "$damage"
    check "nft $damage" $? 0
    until_none "repaired: nft $damage" rules_differ
done
watch_input
check_none "the host is still absent" exposure

nodes_settle 20
before=$(repairs)
{ echo "flush ruleset" && on n1 nft list ruleset; } >"$LAB_DIR/saved"
on n1 nft -f "$LAB_DIR/saved"
check "a saved ruleset can be loaded" $? 0
on n1 nft 'table inet host { chain input { type filter hook input priority 0; }; }'
nodes_settle 20
check "neither that nor another table is drift" "$(repairs)" "$before"

node_kill 1 2>/dev/null
check_none "the host is absent while kard is down" exposure
on n1 nft flush chain inet kar forward
node_start 1
node_ready 1
until_none "damage done meanwhile is repaired at the start" rules_differ

node 1 node pause n1 >/dev/null
on n1 nft 'delete table inet kar; delete table arp kar'
until_none "a paused node reports the difference" lacks "nftables rules of kar" standing
check_none "and leaves it" is_exposed
node 1 node resume n1 >/dev/null
until_none "it is repaired when the node resumes" rules_differ

# --- without nft ---------------------------------------------------------------------------------

metric() { node 1 metrics | sed -n 's/^kar_unprotected //p'; }
unprotected() { node 1 status -o json | gojq -r '.unprotected.what // empty'; }
check "a protected node says so" "$(metric):$(unprotected)" "0:"
nft=$(readlink -f "$(command -v nft)")
node_kill 1 2>/dev/null
mount --bind /dev/null "$nft"
node_start 1
node_ready 1
must 1 switch create second
check_has "status warns without nft" "$(node 1 status)" "overlays and switches are unprotected on n1"
check_has "and names the fix" "$(node 1 status)" "apt install nftables"
check "so does doctor" "$(node 1 doctor -o json | gojq -r '.checks[] | select(.name == "isolation").result')" fail
check "and the metric" "$(metric)" 1
umount "$nft"
check_none "rules that kard cannot maintain are removed" tables
node_kill 1 2>/dev/null
node_start 1
node_ready 1
until_none "the fix works" exposure
check "and the warning is gone" "$(metric):$(unprotected)" "0:"

check_none "everything is deleted" nodes_empty 1
until_none "the rules go with the last switch" tables

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
