#!/usr/bin/env bash
# Two sites behind NAT, drawn in sites.sh. kar reports the NAT, and its fix makes the overlay work. The
# overlay then survives lost NAT mappings, a new public address and a reboot.
#
# test: netns 20s 25%
# test.vm: vm 130s 100%
# needs: wireguard
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
. "$here/sites.sh"

step() { [ -z "${LAB_VERBOSE:-}" ] || echo "--- $1 (at $SECONDS s)"; }
states() { node 1 overlay show red -o json | gojq -r '[.status[].state] | join(" ")'; }
peers() { on "n$1" wg show kar-wg dump | tail -n +2 | cut -f 3,8 | sort | xargs; }
carries() {
    check "$1: between the sites" "$(reaches_patiently red1 10.1.0.2) $(reaches_patiently red3 10.1.0.2)" "yes yes"
    until_is "$1: active" "active active active" states
}
offered() { # action=ID
    node 1 overlay show red -o json | gojq -r --arg id "${1#*=}" 'first(.status.n1 | .. | objects | select(.id == $id).command | values)'
}
follow() { # action=ID
    local command
    command=$(offered "$1")
    (karctl() { node 1 "$@" --yes --timeout 3m; } && eval "$command") >"$LAB_DIR/out" 2>&1
}
forget_mappings() { on west conntrack -F 2>/dev/null && on east conntrack -F 2>/dev/null || exit 1; }

sites_make
for site in west east; do counter_start $site 'tcp flags == syn tcp dport != 18001-18003' wan; done
nodes_join
nodes_settle 120 || check "the cluster forms across NAT" "$nodes_lack" ""
check "connections go only to forwarded ports" "$(counted west) $(counted east)" "none none"

step "NAT is reported"
sources="packets of n2 arrive from 203.0.113.2, and those of n3 from 203.0.113.1"
out=$(node 2 overlay create pair --underlay eth0 --endpoint node=n2,address=192.168.1.10 \
    --endpoint node=n3,address=192.168.1.11 --yes 2>&1)
check "an overlay across NAT is refused" $? 3
check_has "because of the NAT" "$out" "NAT between the nodes"
check_has "with its evidence" "$out" "$sources"
check_none "and not because of a cable" found cable <<<"$out"

must 1 overlay create red --node all --underlay eth0 --force --no-wait
until_is "nodes with one address settle" "degraded no-connectivity degraded" states
for i in 1 2 3; do guest_make $i red$i red 10.1.0.$i/24; done
for question in status doctor "why red1"; do
    # shellcheck disable=SC2086
    until_none "$question names the NAT" lacks "NAT between the nodes" node 1 $question
done
until_none "also if the two nodes have the same address" \
    lacks "n2 (192.168.1.10): NAT between the nodes" node 1 overlay show red
check_none "no other cause is reported first" found "no answer through eth0\|not routed through" "$LAB_DIR"/n?.log
until_none "and if they do not" lacks "$sources" node 3 overlay show red

must 1 node set n3 --public-address 203.0.113.1
until_none "a second node of a site is offered another port" \
    lacks "karctl node set n1 --public-address 203.0.113.1 --public-port 8750 && karctl node set n2 --public-address \
203.0.113.2 && karctl overlay set red --encrypt" node 1 overlay show red
check_has "and the ports to forward" "$(node 1 overlay show red)" \
    "forward UDP port 8750 of 203.0.113.1 to port 8749 of n1, and port 8749 of 203.0.113.2 to port 8749 of n2"

if ! section "an encrypted overlay across NAT" wireguard; then
    nodes_stop
    lab_end
fi

step "the fix is followed"
follow action=cross-nat
check "it encrypts the overlay" "$(node 1 overlay show red -o json | gojq .spec.encrypt)" true
must 1 node set n2 --public-port 51820
until_none "status names the ports that are not forwarded" \
    lacks "port 51820 of 203.0.113.2 to port 8749 of n2" node 1 status
check_has "as the only fault" "$(node 1 status)" "no answer through NAT"
check "each site is reached at its public address, and a neighbour directly" "$(peers 1); $(peers 2)" \
    "192.168.1.11:8749 off 203.0.113.2:51820 25; 203.0.113.1:8749 25 203.0.113.1:8750 25"
forward 1 8750 8749
forward 2 51820 8749
forward 3 8749 8749
carries "with forwarded ports"
check "within a site" "$(reaches_patiently red1 10.1.0.3)" yes
on red1 ping -c 1 -w 20 -M "do" -s 1342 10.1.0.2 >/dev/null
check "a frame of the full MTU passes" $? 0
check_has "the list of nodes has the public address" "$(node 1 node list)" 203.0.113.2:51820
must 2 overlay create pair --underlay eth0 --encrypt --timeout 3m --endpoint node=n1,address=192.168.1.10 \
    --endpoint node=n2,address=192.168.1.10
must 2 overlay delete pair --timeout 3m

step "both peers have followed NAT mappings that are gone"
k1=$(on n1 wg show kar-wg public-key) k2=$(on n2 wg show kar-wg public-key)
stray() {
    on n1 wg set kar-wg peer "$k2" endpoint 203.0.113.2:9 && on n2 wg set kar-wg peer "$k1" endpoint 203.0.113.1:9
}
ip link set wan-east down && stray && forget_mappings && ip link set wan-east up
carries "back at the forwarded ports"

step "a public address changes"
ip -n east -batch - <<<$'address flush dev wan\naddress add 203.0.113.7/24 dev wan'
ip -n west neighbour flush dev wan # or the old address would keep working
forget_mappings
carries "the other site follows"
until_none "doctor reports the old address" lacks "n2 arrive from 203.0.113.7, not from its public address 203.0.113.2" node 1 doctor
on east nft 'table ip fault { chain f { type filter hook forward priority 0; udp sport 8749 ct state new drop; }; }'
forget_mappings
until_none "when that fails, status has the new one" lacks "n2 --public-address 203.0.113.7" node 1 status
until_none "for n1 too" lacks "n2 --public-address 203.0.113.7" offered action=cross-nat
follow action=cross-nat
carries "at the new address"
on east nft delete table ip fault

step "a node without a forwarded port"
must 1 node set n3 --site west
must 1 node set n1 --site west --unset public_address --unset public_port
on west nft flush chain ip nat forwards
forward 1 18001 8747 && forward 3 18003 8747 && forward 3 8749 8749
forget_mappings
carries "it starts the session"
check_has "and its site reaches it directly" "$(peers 3)" "192.168.1.10:8749 off"

step "a reboot"
node_kill 2
ip -n n2 link delete kar-wg
on n2 nft flush ruleset
forget_mappings
node_start 2
node_ready 2
carries "after a reboot"

step "the path drops large packets"
on east nft 'table ip fault { chain f { type filter hook forward priority 0; meta l4proto udp meta length > 1420 drop; }; }'
until_none "its MTU is measured through WireGuard" lacks "the path MTU to n2 (203.0.113.7) is 1420" node 1 overlay show red

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
