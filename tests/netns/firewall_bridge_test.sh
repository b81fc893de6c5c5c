#!/usr/bin/env bash
# Guests behind firewall bridges, as Proxmox VE attaches them, on a host whose own rules use conntrack zones and
# overwrite the marks of connections and packets. Neither program disturbs the other.
#
#     a ── fwbr-a ─┐
#     b ── fwbr-b ─┼─ guests (NAT) ── n1 ── eth2 ── far
#     c ───────────┘                  │
#     other ── fwbr-other ── vmbr1 ───┘
#
# test: netns 15s 30%
# test.vm: kernel 150s 100%
# needs: br_netfilter bridge_conntrack
. "$(dirname "$0")/lease_lib.sh"
. "$(dirname "$0")/open_flows.sh"
section "firewall bridges" br_netfilter || lab_end_skipped

PUBLIC6=2001:0db8:0000:0000:0000:0000:0000

# The guest's own firewall is stateful, admits only port 80, and marks new connections with its number.
plug_behind_bridge() { # name, bridge, number
    ip -n n1 -batch - <<<"link add fwbr-$1 up type bridge
        link add fwln-$1 up master fwbr-$1 type veth peer name fwpr-$1
        link set fwpr-$1 up master $2" || exit 1
    plug 1 "$1" "fwbr-$1"
    on n1 nft "add rule inet host forward iifname fwbr-$1 ct mark set $3
        add rule inet host forward iifname fwbr-$1 ether saddr != $(mac_of "$1") meta l4proto { tcp, udp } th dport != 80 drop" || exit 1
}

configure() { # name, last part of its addresses
    ip -n "$1" -batch - <<<"address add 10.20.0.$2/24 dev eth0
        address add fd00:20::$2/64 dev eth0
        route replace default via 10.20.0.1
        route replace ::/0 via fd00:20::1" || exit 1
}

entries() { on n1 conntrack -L "$@" 2>/dev/null; }
zones_of() { entries -p tcp --orig-port-dst "$1" | sed 's/.* zone=\([0-9]*\) .*/\1/; t; s/.*/0/' | sort -nu | xargs; }

has_its_ways() { # when
    check "$1: the outside" "$(ask a 203.0.113.254 80)" "far 203.0.113.1"
    check "$1: over IPv6" "$(ask a 2001:db8::254 80)" "far $PUBLIC6:0001"
    check "$1: in fragments" "$(pings a 203.0.113.254 -s 4000) $(pings a 2001:db8::254 -s 4000)" "yes yes"
    check "$1: a forward" "$(ask far 203.0.113.1 8080)" "b 203.0.113.254"
    check "$1: over IPv6" "$(ask far 2001:db8::1 8080)" "b $PUBLIC6:0254"
    check "$1: from the host" "$(ask n1 203.0.113.1 8080)" "b 203.0.113.1"
    check "$1: between guests" "$(ask a 10.20.0.12 80), $(ask c 10.20.0.12 80)" "b 10.20.0.11, b 10.20.0.13"
    check_none "$1: the guest's own firewall applies" answering far 203.0.113.1,8081
}

tenant_wires 1
nodes_join
on n1 sh -c 'echo 1 | tee /proc/sys/net/bridge/bridge-nf-call-ip*tables >/dev/null; exec nft -f -' <<<'table inet host {
    chain raw { type filter hook prerouting priority raw; }
    chain forward { type filter hook forward priority filter; meta l4proto tcp ct state invalid drop; ct state established,related accept; }
}' || exit 1
ip -n n1 -batch - <<<$'link add vmbr1 up type bridge\naddress add 172.30.0.1/24 dev vmbr1' || exit 1
plug_behind_bridge other vmbr1 100
ip -n other address add 172.30.0.2/24 dev eth0
tenant_apply <<END
{kind: switch, name: guests, nodes: [n1], spec: {subnet: [10.20.0.0/24, "fd00:20::/64"], nat: true, \
    forwards: [{tcp: 8080, to: "10.20.0.12:80"}, {tcp: 8080, to: "[fd00:20::12]:80"}, {tcp: 8081, to: "10.20.0.12:81"}]}}
END

# --- NAT, from a guest's first packet ---
node_kill 1 2>/dev/null
plug_behind_bridge a guests 101
plug_behind_bridge b guests 102
plug 1 c guests
for guest in a:11 b:12 c:13; do configure "${guest%:*}" "${guest#*:}"; done
for server in far:80 far:81 a:80 b:80 b:81 c:80 n1:82; do serve "${server%:*}" "${server#*:}"; done
has_its_ways "while kard is stopped"
check "a forward from a guest" "$(ask a 203.0.113.1 8080)" "b 10.20.0.11"
node_start 1
node_ready 1
check "another bridge's guest" "$(ask other 172.30.0.1 82) in zone $(zones_of 82)" "n1 172.30.0.2 in zone 0"
on n1 nft 'add rule inet host raw iifname "fwbr*" ct zone set 1'
has_its_ways "beside the host's zone"
check "a forward from a guest beside it" "$(ask a 203.0.113.1 8080)" "b 10.20.0.11"
check "it is used" "$(ask a 203.0.113.254 81) in zones $(zones_of 81 | cut -d ' ' -f -2)" "far 203.0.113.1 in zones 0 1"
on n1 nft flush chain inet host raw

# --- a firewall of kar, too ---
if section "marks beside a firewall" bridge_conntrack; then
    opens old-out tcp a far 203.0.113.254 1000
    opens old-plain udp c far 203.0.113.254 1001
    opens old-in tcp n1 c 10.20.0.13 83
    opens old-forbidden tcp n1 c 10.20.0.13 1002
    tenant_apply <<<'{kind: firewall, name: web, spec: {in: [{tcp: 80-83}]}}
        {op: set, kind: switch, name: guests, spec: {firewall: web}}'
    goes_on "a connection that is older than the firewall goes on" old-out a far
    goes_on "so does a flow" old-plain c far
    goes_on "and an inbound one" old-in n1 c
    has_ended "unless no rule allows it" old-forbidden n1 c
    has_its_ways "with both firewalls"
    check "a forward from a guest with both" "$(ask a 203.0.113.1 8080), $(ask c 203.0.113.1 8080)" "b 10.20.0.11, b 10.20.0.13"
    check_has "the mark is the host's" "$(ask c 10.20.0.12 80 && entries -p tcp -s 10.20.0.13 --dport 80)" " mark=102 "

    on n1 nft -f - <<<'table bridge host {
        chain early { type filter hook prerouting priority -310; meta mark set 0x1234; }
        chain tracked { type filter hook prerouting priority -190; ct mark set 0xffffffff; }
        chain late { type filter hook postrouting priority 200; ip saddr 10.20.0.11 meta l4proto tcp meta mark != 0x1234 drop; }
    }' || exit 1
    serve c 84
    check "a packet keeps its mark in the search for a rule" "$(ask a 10.20.0.13 80)" "c 10.20.0.11"
    check_none "no mark opens the firewall" answering a 10.20.0.13,84
    on n1 nft delete table bridge host
    check_none "a saved ruleset loads" eval "on n1 nft list ruleset | unshare -n nft -c -f -"
fi

check_none "the log" nodes_log_faults
nodes_stop
lab_end
