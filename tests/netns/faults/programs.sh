# Other programs of the host that cut guests off: firewalls, and tools that empty a bridge.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab

doctor_says() { # node, check
    node "$1" doctor -o json | gojq -r --arg name "$2" '.checks[] | select(.name == $name) | "\(.result): \(.what)"'
}
counters_of() { on "$1" nft list tables | found kar_bridged; }
lacks_counters() { [ -n "$(counters_of "$1")" ] || echo "no counters"; }
# Unlike `unhealthy`, it ignores that the nodes are just choosing their voters.
faults_shown() {
    local i said
    for ((i = 1; i <= nodes_n; i++)); do
        said=$(node $i status -o json 2>&1) || echo "n$i: $said"
        gojq -c '.causes[]?, .node_faults[]?' <<<"$said"
    done
}
# Longer than any of kar's grace periods.
stays_healthy() { # what, namespace, address
    on "$2" ping -q -c 25 -i 0.2 "$3" >/dev/null
    check_none "$1" faults_shown
}

forward_rule() { on n2 iptables-legacy -A FORWARD "$@"; }
connect_to() { on l1 timeout 0.5 bash -c ": </dev/tcp/10.2.0.2/$1" 2>/dev/null; }
send_datagram() { on l1 bash -c 'echo >/dev/udp/10.2.0.2/53; sleep 0.5'; }
# Like firewalld's IPv6_rpfilter.
reverse_path_filter() {
    on n2 nft 'table inet reverse { chain pre { type filter hook prerouting priority 10;
        icmpv6 type nd-neighbor-solicit accept; meta nfproto ipv6 fib saddr . iif oif missing drop; }; }'
}
ping_link_local() { on l1 ping -q -c 1 -W 0.5 -I fe80::1%eth0 fe80::2%eth0 >/dev/null; }
send_forged() { on l1 ping -q -c 1 -W 0.5 -I fd00:7::1 fd00:2::2 >/dev/null; }
switch_after() { # command…
    "$@"
    node 2 switch show lan
}
# Tries for longer than kar needs to report a fault.
faults_after() { # a command that takes half a second…
    local i
    for i in {1..14}; do "$@"; done
    faults_shown
}

# Its rules accept pings and open connections, and both keep flowing here.
firewall_like_ufw() { # the fault
    local echoed=$LAB_DIR/echoed pids=() before
    nsenter --net=/run/netns/l2 socat TCP4-LISTEN:81,fork PIPE &
    pids+=($!)
    forward_rule -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
    forward_rule -p icmp -j ACCEPT
    wait_until connect_to 81
    nsenter --net=/run/netns/l1 ping -i 0.05 10.2.0.2 |
        nsenter --net=/run/netns/l1 socat - TCP4:10.2.0.2:81 >"$echoed" &
    pids+=($!)
    wait_until test -s "$echoed"

    forward_rule -s 10.2.0.1 -j DROP
    forward_rule -i lan -o lan -j ACCEPT
    check_none "a blocklist beside an open connection is no fault" faults_after connect_to 81
    on n2 sh -c 'iptables-legacy -D FORWARD -s 10.2.0.1 -j DROP && iptables-legacy -D FORWARD -i lan -o lan -j ACCEPT'

    on n2 sh -c 'iptables-legacy -N allow && iptables-legacy -A allow -s 10.8.0.0/24 -j RETURN && iptables-legacy -A allow -j DROP'
    forward_rule -j allow
    until_none "an open connection does not hide an allowlist" lacks "$1" switch_after connect_to 81
    sleep 3
    check_has "nor end its fault" "$(node 2 switch show lan)" "$1"
    on n2 iptables-legacy -R allow 1 -p tcp --dport 81 -j RETURN
    wait_until connect_to 81
    until_none "a narrower rule ends it" faults_shown
    sleep 2 && connect_to 81
    check_none "what it leaves out is no fault then" faults_after connect_to 83
    forward_rule -i other -j ACCEPT
    check_none "nor are stray datagrams after a change of other rules" faults_after send_datagram

    on n2 sh -c 'iptables-legacy -P FORWARD DROP && iptables-legacy -D FORWARD -j allow'
    until_none "a policy without exceptions is found by any packet that it drops" lacks "$1" switch_after send_datagram
    before=$(wc -l <"$echoed")
    sleep 3
    check_has "and stays a fault" "$(node 2 switch show lan)" "$1"
    check "although pings and the connection pass" "$(tail -n "+$((before + 1))" "$echoed" | found -cm 5 'bytes from')" 5
    kill "${node_pid[2]}" && wait "${node_pid[2]}" && node_start 2 && node_ready 2 && sleep 3
    check_has "also after a restart" "$(node 2 switch show lan)" "$1"
    kill "${pids[@]}"
    sleep 3
    check_has "and while the guests are silent" "$(node 2 switch show lan)" "$1"
    node_kill 2
    on n2 iptables-legacy -P FORWARD ACCEPT
    node_start 2 && node_ready 2
    until_none "until the policy is lifted, even while kard is down" faults_shown
}

firewall_rows() {
    local dropped="the firewall of n2 drops the IPv4 packets bridged by" i
    on n2 sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1
    until_none "with br_netfilter kar counts" lacks_counters n2

    fault docker packets="l1 10.2.0.2" why=l2 \
        inject="on n2 iptables-nft -P FORWARD DROP" cause="$dropped lan" \
        metric='^kar_object_not_active.*"lan"' alert=KarObjectDown \
        offer="iptables-nft -A FORWARD -i lan -o lan -j ACCEPT"
    stays_healthy "a firewall that accepts the switch's packets is no fault" l1 10.2.0.2
    check_has "nor a warning" "$(doctor_says 2 bridge-netfilter)" "ok: "
    on n2 nft delete table ip filter

    fault firewall_legacy packets="r1 10.1.0.2" why=r2 \
        inject="on n2 iptables-legacy -P FORWARD DROP" cause="$dropped red" \
        metric='^kar_object_not_active.*"red"' alert=KarObjectDown \
        offer="iptables-legacy -A FORWARD -i red -o red -j ACCEPT" \
        teardown="on n2 iptables-legacy -P FORWARD ACCEPT"

    for i in 1 2; do ip -n l$i address add fe80::$i/64 dev eth0 nodad; done
    reverse_path_filter
    ip -n l1 address add fd00:7::1/128 dev eth0 nodad
    ip -n l1 route add fd00:7::2 dev eth0
    ip -n l1 neighbour add fd00:7::2 lladdr 02:00:00:00:00:77 dev eth0
    sleep 2 # kar reads the new rules
    on l1 ping -q -c 1 -W 0.5 fd00:7::2 >/dev/null
    check_none "one stray packet that is dropped in prerouting is no fault" faults_after sleep 0.5
    check_none "nor are link-local packets" faults_after ping_link_local
    ip -n l1 address delete fd00:7::1/128 dev eth0
    on n2 nft delete table inet reverse

    # A rule drops, not the policy, and only IPv6. kard is restarted meanwhile.
    for i in 1 2; do ip -n l$i address add fd00:2::$i/64 dev eth0 nodad; done
    fault firewall_nftables packets="l1 fd00:2::2" why=l2 \
        inject='on n2 nft "table inet host { chain pass { type filter hook forward priority 0; meta nfproto ipv6 drop; }; }" &&
            node_kill 2 && node_start 2 && node_ready 2 && { on l1 ping -q -c 100 -i 0.2 fd00:2::2 & }' \
        cause="the firewall of n2 drops the IPv6 packets bridged by lan" \
        metric='^kar_object_not_active.*"lan"' alert=KarObjectDown \
        offer="nft insert rule inet host pass 'iifname \"lan\" oifname \"lan\" accept'"

    # The filter drops before the forward hook, as n2 has no route to the guests.
    fault firewall_reverse_path packets="l1 fd00:2::2" why=l2 inject=reverse_path_filter \
        cause="the firewall of n2 drops the IPv6 packets bridged by lan" \
        metric='^kar_object_not_active.*"lan"' alert=KarObjectDown \
        offer="sysctl net.bridge.bridge-nf-call-ip6tables=0"
    must 1 switch set lan --address n2=fd00:2::102/64
    until_none "the host gets a route to the guests" quietly on l1 ping -c 1 -W 1 fd00:2::102
    on n2 sysctl -qw net.bridge.bridge-nf-call-ip6tables=1
    ip -n l1 address add fd00:7::1/128 dev eth0 nodad
    check_none "then the drops of forged addresses are no fault" faults_after send_forged
    ip -n l1 address delete fd00:7::1/128 dev eth0
    on n2 nft delete table inet reverse
    must 1 switch set lan --unset address

    # Guests that do not know each other yet send only multicast.
    fault firewall_discovery packets="l1 fd00:2::2" why=l2 \
        inject='on n2 ip6tables-legacy -P FORWARD DROP && ip -n l1 neighbour flush all && ip -n l2 neighbour flush all' \
        cause="the firewall of n2 drops the IPv6 packets bridged by lan" \
        metric='^kar_object_not_active.*"lan"' alert=KarObjectDown \
        offer="ip6tables-legacy -A FORWARD -i lan -o lan -j ACCEPT" \
        teardown="on n2 ip6tables-legacy -P FORWARD ACCEPT"

    firewall_like_ufw "$dropped lan"

    on n2 sysctl -qw net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0
    until_none "without br_netfilter the counters are removed" counters_of n2
}
if section "the faults of firewalls" br_netfilter; then
    firewall_rows
fi

hypervisor_port() { # name of the port, address of the guest vm-NAME
    ip netns add "vm-$1" && ip -n n2 link add "$1" up master lan type veth peer name eth0 netns "vm-$1" &&
        ip -n "vm-$1" link set eth0 up && ip -n "vm-$1" address add "$2/24" dev eth0
}
fault port_detached packets="l1 10.2.0.50" why=lan \
    setup="hypervisor_port vnet0 10.2.0.50" inject="ip -n n2 link set vnet0 nomaster" \
    cause="vnet0 was detached from lan on n2" metric='^kar_object_not_active.*"lan"' alert=KarObjectImpaired \
    offer="ip link set vnet0 up master lan"

name=port_detached # for expect
ip -n n2 link set vnet0 nomaster
expect "it is found again" unsaid "vnet0 was detached" 2 status
node 2 switch set lan --ageing-s 200 --yes >/dev/null 2>&1 # durable only after all that was stored before
node_kill 2 && node_start 2 && node_ready 2
expect "also after a restart" unsaid "vnet0 was detached" 2 status
ip -n n2 link set vnet0 master lan
expect "it ends when the port is attached" unhealthy
kill -TERM "${node_pid[2]}" && wait "${node_pid[2]}"
ip -n n2 link set vnet0 nomaster && node_start 2 && node_ready 2
expect "it is found if kard was stopped meanwhile" unsaid "vnet0 was detached" 2 status
ip -n n2 link set vnet0 down
expect "a port that is set down is no fault" unhealthy

for i in 1 2 3; do hypervisor_port vnet$i 10.2.0.5$i; done
stays_healthy "ports that a hypervisor attaches are no fault" l1 10.2.0.51
ip -n n2 -batch - <<'END'
link set vnet1 nomaster
link delete vnet1
link set vnet2 nomaster
link set vnet2 master red
link set vnet3 nomaster
link set vnet3 down
END
stays_healthy "nor those that it deletes, moves or sets down" l1 10.2.0.2

# As ifreload does it: the port is also set down, and the bridge loses its alias.
fault port_reloaded packets="l1 10.2.0.54" why=lan setup="hypervisor_port vnet4 10.2.0.54" \
    inject='ip -n n2 link set vnet4 nomaster down && ip -n n2 link set lan alias ""' \
    cause="vnet4 was detached from lan on n2" metric='^kar_object_not_active.*"lan"' alert=KarObjectImpaired \
    offer="ip link set vnet4 up master lan"
