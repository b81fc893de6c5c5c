#!/usr/bin/env bash
# The list of a port's recent drops, by real packets. It is read on n2, which has none of the ports.
#
#      a  guarded ──────┐
#      b  guarded ──────┼── lan on n1        Where the kernel has firewalls, a and b get one.
#      w  no filter ────┘
#
# test: netns 8s 30%
# needs: bridge_conntrack
here=$(dirname "$0")
. "$here/tenant_lib.sh"
. "$here/probes.sh"

a=02:00:00:00:00:11 b=02:00:00:00:00:12 w=02:00:00:00:00:13
drops() { node 2 port show "$1" --drops -o json | gojq -r "$2"; } # port, query
entries() { # port, condition
    drops "$1" "[.drops.entries[] | select($2) | [.cause, .direction, .address // .mac, .service // empty] | join(\" \")] | sort[]"
}
allow() { # port, condition: runs the command of that entry
    local command
    command=$(drops "$1" "first(.drops.entries[] | select($2)).reason.actions[0].command")
    eval "must 1 ${command#karctl } --yes"
}
guest() { # port, number
    ip netns add "$1" && ip -n n1 link set "$1-gst" netns "$1" name eth0 address "${!1}" &&
        on "$1" sh -c 'echo 0 >/proc/sys/net/ipv6/conf/eth0/accept_dad; exec ip -batch -' <<<"link set eth0 up
            address add 10.1.0.$2/24 dev eth0
            address add fd00:1::$2/64 dev eth0 nodad" || exit 1
}
port() { must 1 port create "$1" --switch lan --type veth --guest-mac "${!1}" --address "10.1.0.$2,fd00:1::$2"; }
# One process sends a datagram to each address and port.
datagrams() { # from, ADDRESS/PORT…
    on "$1" bash -c 'for to; do echo x >"/dev/udp/$to"; done' - "${@:2}"
}

nodes_make 2
nodes_join
tenant_apply <<END
{kind: switch, name: lan, nodes: [n1]}
{kind: port, name: w, nodes: [n1], spec: {switch: lan, type: veth, flood_pps: 1000}}
END
check_has "a port without a filter says so" "$(node 2 port show w --drops)" "neither a firewall nor a guard"
port a 11
port b 12
check "storm control alone gives a port no list" "$(on n1 nft list map bridge kar drop_ports | grep -o '"[abw]"' | sort -u | xargs)" "a b"
guest a 11
guest b 12
guest w 13
check_has "an empty list" "$(node 2 port show a --drops)" "no drops were recorded in the last 10 minutes"

# --- the guard -----------------------------------------------------------------------------------

check_none "the guard drops what it records" probes "watch w
    w | a | its address | eth:$w,$a ip:10.1.0.11,10.1.0.13 udp:9,9
    - | a | IPv4 | eth:$w,$a ip:10.1.0.50,10.1.0.13 udp:9,9
    - | a | ARP | eth:$w,$a arp:$a,10.1.0.12,10.1.0.13
    - | a | IPv6 | eth:$w,$a ip:fd00:1::50,fd00:1::13 udp:9,9
    - | a | an advertisement | eth:$w,$a ip:fd00:1::11,fd00:1::13 nd:136,fd00:1::51
    - | a | MAC | eth:$w,02:66:00:00:00:01 ip:10.1.0.11,10.1.0.13 udp:9,9"
check "each has an entry" "$(entries a true)" "address out 10.1.0.12
address out 10.1.0.50
address out fd00:1::50
address out fd00:1::51
mac out 02:66:00:00:00:01 ethertype 0x0800"
check "with the packets that the guard counted" "$(drops a '[.drops.entries[].packets] | add')" \
    "$(node 1 port show a -o json | gojq '.live.n1.drops | .address + .mac')"
check "the list is complete, and recent" "$(drops a '.drops | .complete and all(.entries[]; .age_ms < 300000)')" true
check "a port's ID and node select it, too" "$(node 2 port show "$(drops a .id)" --node n1 --drops -o json | gojq '.drops.entries | length')" 5
check_none "another port has none of them" entries b true
check "another port's address is not offered" \
    "$(drops a '.drops.entries[] | select(.address == "10.1.0.12").reason | .why, .actions')" $'it belongs to another port\nnull'
check_has "the text has the command" "$(node 2 port show n1/a --drops)" "to allow: karctl port set n1/a --shared 10.1.0.50"
allow a '.address == "10.1.0.50"'
check_none "which works" probes "watch w
    w | a | IPv4 | eth:$w,$a ip:10.1.0.50,10.1.0.13 udp:9,9"
check_has "and the entry says so" "$(node 2 port show a --drops | grep 10.1.0.50)" "allowed now"

many=$(for i in {100..199}; do echo "- | a | $i | eth:$w,$a ip:10.9.0.$i,10.1.0.13 udp:9,9"; done)
check_none "a flood of addresses is dropped, also without an entry" probes "watch w
    $many
    - | a | MAC | eth:$w,02:66:00:00:00:02 ip:10.1.0.11,10.1.0.13 udp:9,9
    - | b | IPv4 | eth:$w,$b ip:10.1.0.60,10.1.0.13 udp:9,9"
check "the list is bounded and incomplete" \
    "$(drops a '.drops | [(.entries | length | . > 45 and . < 75), .unrecorded > 0, .complete] | @csv')" true,true,false
check_has "also as text" "$(node 2 port show a --drops)" "incomplete: "
check_has "the port's other causes are still recorded" "$(entries a '.cause == "mac"')" 02:66:00:00:00:02
check "and so are other ports" "$(entries b true) $(drops b .drops.complete)" "address out 10.1.0.60 true"
check_has "a metric counts the rest" "$(node 1 metrics)" 'kar_port_unrecorded_drops_total{name="a",cause="address",direction="out"} '
check_none "nft reads what it lists" eval 'on n1 nft list ruleset | unshare -n nft -c -f -'
check_none "and lists it as JSON" quietly on n1 nft -j list ruleset

node_kill 1 2>/dev/null
check_has "an unreachable node is named" "$(drops a '.drops.complete, .silent[].node')" $'false\nn1'
node_start 1
node_ready 1
until_is "the list outlasts kard" "address out 10.1.0.60" entries b true
check "entries are not drift" "$(node 1 drift -o json | gojq '[.. | arrays | length] | add')" 0

must 1 port delete b --force
ip netns delete b
port b 12
guest b 12
check_has "the kernel still has a deleted port's entry" "$(on n1 nft list set bridge kar drop_sources4)" 10.1.0.60
check_none "but a new port of that name does not" entries b true

# --- firewalls -----------------------------------------------------------------------------------

if section "the drops of firewalls" bridge_conntrack; then
    must 1 firewall create closed --in udp=7 --out udp=7
    must 1 port set a --firewall closed
    must 1 port set b --firewall closed
    check_has "the guard's entries stay" "$(entries a true)" fd00:1::50
    check_none "pings and a connection are dropped" answering w 10.1.0.11 fd00:1::11 10.1.0.11,80
    datagrams w 10.1.0.11/{7,53,53,53} fd00:1::11/54
    datagrams a 10.1.0.13/55 fd00:1::13/56
    on w socat -u - IP4-SENDTO:10.1.0.11:253 <<<payload
    on w socat -u - IP4-SENDTO:10.1.0.11:6 <<<"not a valid TCP header" # "t " is port 29728
    probes "watch a
        - | w | not IP | eth:$a,$w ethertype:0x88b5"
    until_is "both directions and families have entries" "firewall in 02:00:00:00:00:13 ethertype 0x88b5
firewall in 10.1.0.13 ping
firewall in 10.1.0.13 protocol 253
firewall in 10.1.0.13 tcp/80
firewall in 10.1.0.13 udp/53
firewall in fd00:1::13 ping
firewall in fd00:1::13 udp/54
firewall out 10.1.0.13 udp/55
firewall out fd00:1::13 udp/56
invalid in 10.1.0.13 tcp/29728" entries a '.cause == "firewall" or .cause == "invalid"'
    check "an entry counts its packets" "$(drops a '.drops.entries[] | select(.port == 53).packets')" 3
    node 2 port show a --drops | grep -v 10.9.0
    serve a 80
    allow a '.port == 80'
    check "its command admits the connection" "$(ask w 10.1.0.11 80)" "a 10.1.0.13"
    check_has "and the entry says so" "$(node 2 port show a --drops | grep tcp/80)" "allowed now"
    check_has "why points to the list" "$(node 2 why a 10.1.0.13 udp/55 2>&1)" "karctl port show n1/a --drops"

    # The guest answers a connection that its firewall no longer allows.
    must 1 firewall add-rule closed --in udp=90
    datagram() { on "$1" socat -u - "UDP4-SENDTO:$2:$3,bind=:$4" <<<x; } # from, address, port, source port
    counter_start w 'udp sport 90'
    until_none "a reply passes" eval 'datagram w 10.1.0.11 90 40000; datagram a 10.1.0.13 40000 90; differs some counted w'
    must 1 firewall remove-rule closed --in udp=90
    until_none "a dropped reply is listed as its connection" eval \
        'datagram a 10.1.0.13 40000 90; differs "firewall in 10.1.0.13 udp/90" entries a ".port == 90"'

    datagrams w 10.1.0.11/{1000..1199} 10.1.0.12/57
    datagrams a 10.1.0.13/58
    check "a scan makes the list incomplete" "$(drops a '.drops.unrecorded > 100')" true
    check "but hides neither the other direction nor another port" "$(entries a '.port == 58'; entries b '.port == 57')" \
        $'firewall out 10.1.0.13 udp/58\nfirewall in 10.1.0.13 udp/57'
    check_none "nft reads what it lists" eval 'on n1 nft list ruleset | unshare -n nft -c -f -'
fi

must 1 port delete a b w --force
until_none "the last filtered port takes the list along" eval 'on n1 nft list ruleset | found drop_flows'
check_none "no fault in the log" nodes_log_faults
nodes_stop
lab_end
