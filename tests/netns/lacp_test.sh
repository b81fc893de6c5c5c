#!/usr/bin/env bash
# LACP between two nodes of kar, and between a node and bonds that somebody made by hand: at each rate,
# with both ends active and with one that only answers. All at once, since what is slow takes its time.
# Then cables are pulled while pings pass.
#
#      n1 ══ fa fp sa sp ══════ n2       of two cables each: fast or slow, the other end active or passive
#       ╠═══ pp ════════════════ n2       both ends only answer
#       ╚═══ hfa hfp hsa hsp ══ far      the same with bonds made by `ip`
#       ╚═══ ab ═══════════════ far      active-backup, at two ports of a bridge
#
# test: netns 1s 45%
# test.vm: kernel 90s 100%
# needs: bond
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"

nodes_make 2
if ! section "LACP" bond; then
    nodes_join
    out=$(node 1 bond create up0 --node n2 --members eth0 --mode 802.3ad 2>&1)
    check "asked for on another node, a bond is refused, too" $? 1
    check_has "and it says why" "$out" "this kernel lacks bonds"
    nodes_stop
    lab_end_skipped
fi

ip netns add far && ip -n far link set lo up || exit 1
cables() { # name, the namespace of the other end
    for i in 1 2; do
        ip link add "$1-$i" netns n1 type veth peer name "$1-$i" netns "$2" || exit 1
    done
}
by_hand() { # name, what it is
    ip -n far link add "$@" || exit 1
    for i in 1 2; do ip -n far link set "$1-$i" master "$1" && ip -n far link set "$1-$i" up || exit 1; done
    ip -n far link set "$1" up
}
lacp_bond() { # node, name, rate, side, address
    echo "{kind: bond, name: $2, nodes: [n$1], spec: {members: [$2-1, $2-2], mode: 802.3ad, lacp_rate: $3, lacp: $4${5:+, address: $5}}}"
    echo "---"
}
while read -r name rate side on; do
    cables "$name" n2
    cables "h$name" far
    by_hand "h$name" type bond mode 802.3ad miimon 100 lacp_rate "$rate" lacp_active "$on"
    lacp_bond 1 "$name" "$rate" active
    lacp_bond 2 "$name" "$rate" "$side"
    lacp_bond 1 "h$name" "$rate" active "$([ "$name" != fa ] || echo 10.7.1.1/24)"
done >"$LAB_DIR/net.yaml" <<'PAIRS'
fa fast active on
fp fast passive off
sa slow active on
sp slow passive off
PAIRS
cables pp n2
for n in 1 2; do lacp_bond $n pp fast passive; done >>"$LAB_DIR/net.yaml"
cables new n2
for n in 1 2; do ip -n n$n -batch - <<<$'link set new-1 up\nlink set new-2 up'; done
cables ab far
by_hand ab type bridge
echo "{kind: bond, name: ab, nodes: [n1], spec: {members: [ab-1, ab-2], address: 10.7.2.1/24}}" >>"$LAB_DIR/net.yaml"
ip -n far addr add 10.7.1.2/24 dev hfa
ip -n far addr add 10.7.2.2/24 dev ab
nodes_join
nodes_settle 30 || check "the cluster is at rest" "$nodes_lack" ""
# Not waited for: pp is meant to end degraded, and on a slow machine it is before the others are up.
node 1 apply --yes --no-wait -f "$LAB_DIR/net.yaml" >"$LAB_DIR/out" 2>&1
code=$?
check "the bonds of both nodes ($(head -n 1 "$LAB_DIR/out"))" $code 0

# --- what karctl tells of n1's bonds (but for pp, whose ends are about to give up) is what the kernel says --------------------------------------------
told() {
    node 1 bond list --node n1 -o json | gojq -c '.[] | .name as $name | .live.n1 | select(.lacp and $name != "pp")
        | [$name, .lacp.partner, .lacp.aggregator, (.members | sort_by(.name)[] | .name, .aggregator, .lacp)]' | sort
}
# Bit 3: the partner is in step. Its address is that of the bond at the other end.
so() {
    { ip -n n1 -d -j link && ip -n n2 -j link && ip -n far -j link; } | gojq -sc '
        (.[1] + .[2] | map({(.ifname): .address}) | add) as $far | .[0] as $links | $links[]
        | select(.linkinfo.info_data.mode? == "802.3ad" and .ifname != "pp") | . as $bond | .linkinfo.info_data.ad_info as $ad
        | [.ifname, (if $ad.partner_mac == $far[.ifname] then $ad.partner_mac else "another" end), $ad.aggregator,
            ($links | map(select(.master == $bond.ifname)) | sort_by(.ifname)[]
            | .ifname, .linkinfo.info_slave_data.ad_aggregator_id,
                if .linkinfo.info_slave_data.ad_partner_oper_port_state_str | index("in_sync") | not then "no partner"
                elif .linkinfo.info_slave_data.ad_aggregator_id == $ad.aggregator then "agreed" else "apart" end)]' | sort
}
until_is "each of the eight agrees with its partner over both cables" 8 eval "told | grep -c 'agreed.*agreed'"
check "karctl tells what the kernel says" "$(told)" "$(so)"

# --- two ends that only answer --------------------------------------------------------------------------
wrong() { node 1 status -o json | gojq -r '.not_active[] | "\(.name) on \(.node): \(.reason.why)"'; }
why="LACP needs one active side: this bond is passive, and so is bond"
want="pp on n1: $why n2/pp on n2, which has no partner either
pp on n2: $why n1/pp on n1, which has no partner either"
until_is "both say that one of them must be active, and nothing else is wrong" "$want" wrong
churn_shown() {
    node 2 bond show n1/pp -o json | gojq -r '.live.n1.members | sort_by(.name)[] | .actor_churns, .partner_churns'
}
churn_counted() { ip netns exec n1 sed -n 's/.* Churned Count: //p' /proc/net/bonding/pp; }
wait_until eval '[ "$(churn_shown)" = "$(churn_counted)" ]'
check "churn is what the kernel counts" "$? $(churn_shown | wc -l)" "0 4"
check_has "and a metric" "$(node 1 metrics)" 'kar_bond_lacp_churns_total{name="fa",member="fa-1",end="partner"} '
out=$(node 2 bond set n1/fp --lacp passive --yes 2>&1)
check "where it is known before, it is refused ($out)" $? 3
check_has "and the other end is named" "$out" "the bond is connected to bond n2/fp on n2, which is also passive"
for n in 1 2; do until_none "n$n hears the other end by LLDP" lacks "n$((3 - n))" node $n nic show new-1; done
out=$(node 1 bond create new --node all --members new-1,new-2 --mode 802.3ad --lacp passive --yes 2>&1)
check "LLDP shows it before the bonds exist ($out)" "$? $(grep -c -m 1 'which is also passive' <<<"$out")" "3 1"

# --- a cable that carries pings is pulled, and plugged in again ------------------------------------------
carrying() { # name: the cable over which most came to the far end
    ip -n far -s -j link | gojq -r --arg name "$1" '[.[] | select(.master == $name)] | max_by(.stats64.rx.packets).ifname'
}
without_link() { # name: its members that n1 says have no link
    node 1 bond show "$1" -o json | gojq -r '.live.n1.members[] | select(.state == "no link").name'
}
for to in 1 2; do ip netns exec far ping -q -f -c 100 10.7.$to.1 >/dev/null; done
lacp=$(carrying hfa) backup=$(carrying ab)
both_answer() { # when; the pings span a second, and a busy machine only delays them
    for to in 1 2; do
        quietly ip netns exec far ping -c 6 -i 0.2 -W 10 10.7.$to.1
        check "$1: 10.7.$to.1 answers" $? 0
    done
}
for cable in "$lacp" "$backup"; do ip -n far link set "$cable" down; done
until_is "LACP: the cable that carried them has no link" "$lacp" without_link hfa
until_is "active-backup: the same" "$backup" without_link ab
both_answer "over the other cable"
for cable in "$lacp" "$backup"; do ip -n far link set "$cable" up; done
for bond in hfa ab; do until_none "$bond has both links again" without_link $bond; done
both_answer "with both cables"
nodes_stop
lab_end
