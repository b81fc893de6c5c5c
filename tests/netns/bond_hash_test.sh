#!/usr/bin/env bash
# An overlay on an LACP bond. The bond and the Geneve tunnel of a released version stay as they are in an
# upgrade, and get advice; a new bond spreads the tunnel's flows over both members.
#
#      guest g1 ── web ── up0 ═╦═ m1 ═╦═ up0 ── web ── guest g2
#                         n1   ╚═ m2 ═╝   n2
#
# test: netnslong 1s 30% RELEASE=d363fe49
# test.vm: kernel 120s 100% RELEASE=d363fe49
# needs: bond geneve
here=$(dirname "$0")
. "$here/release.sh"
release_build "${RELEASE:=d363fe49}"
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
section "an overlay on a bond" bond geneve || lab_end_skipped
new_kard=$KARD new_karctl=$KARCTL
KARD=$release_kard KARCTL=$release_karctl

devices() {
    ip -n n1 -d -j link | gojq -c '[.[] | select(.linkinfo.info_kind | IN("bond", "geneve", "vxlan", "tun"))
        | [.ifindex, .txqlen, (.linkinfo.info_data | .xmit_hash_policy, .udp_csum)]]'
}
policy() { ip -n n1 -d -j link show up0 | gojq -r '.[0].linkinfo.info_data.xmit_hash_policy'; }
advice() { node 1 doctor -o json | gojq -r '.checks[] | select(.name == "tuning: up0") | "\(.result): \(.fix)"'; }
sent() { on n1 awk '$1 ~ /^m[12]:/ { printf "%s ", $10 }' /proc/net/dev; }
busy_members() { # of 64 flows
    local a1 a2 b1 b2
    read -r a1 a2 <<<"$(sent)"
    on g1 bash -c 'for p in {5001..5064}; do for _ in 1 2 3 4; do printf %1000s x >/dev/udp/10.9.0.2/$p; done; done'
    read -r b1 b2 <<<"$(sent)"
    echo $(((b1 - a1 > 40000) + (b2 - a2 > 40000)))
}
upgrade() { # number
    kill -TERM "${node_pid[$1]}"
    wait "${node_pid[$1]}"
    KARD=$new_kard node_start "$1"
    node_ready "$1"
    nodes_settle 180
}
cat >"$LAB_DIR/net.yaml" <<'END'
- {kind: bond, name: up0, nodes: [n1, n2], spec: {members: [m1, m2], mode: 802.3ad, lacp_rate: fast,
   address: {n1: 10.66.0.1/24, n2: 10.66.0.2/24}}}
- {kind: overlay, name: web, nodes: [n1, n2], spec: {underlay: up0}}
END

nodes_make 2
for m in m1 m2; do ip link add $m netns n1 type veth peer name $m netns n2 || exit 1; done
nodes_join
must 1 apply -f "$LAB_DIR/net.yaml" --timeout 5m
until_is "LACP has brought the bond up" yes reaches n1 10.66.0.2
must 1 overlay create gn --node n1,n2 --underlay up0 --encapsulation geneve --timeout 5m
must 1 port create vm --switch web
ip -n n1 link set vm txqueuelen 5000
for i in 1 2; do guest_make $i g$i web 10.9.0.$i/24; done
check "the guests reach each other" "$(reaches_patiently g1 10.9.0.2)" yes
before=$(devices)

KARCTL=$new_karctl
for i in 1 2; do
    upgrade $i
    must 1 apply -f "$LAB_DIR/net.yaml" --timeout 5m
    check "the upgrade of n$i and the same file change no device" "$(devices)" "$before"
done
check "one member carries the tunnel" "$(policy) $(busy_members)" "layer2 1"
check_has "doctor has the fix" "$(advice)" "warn: set the bond's hash policy to layer3+4"
out=$(node 1 overlay create more --node n1,n2 --underlay up0 --timeout 5m 2>&1 </dev/null)
check "a new overlay needs no consent ($out)" $? 0
check "but warns once" "$(grep -c 'over one member' <<<"$out")" 1
must 1 bond set up0 --hash-policy layer3+4
until_is "with the fix both members carry it" 2 busy_members
check_none "and doctor is silent" advice

must 1 port delete n1/vm n1/g1 n2/g2 --force --timeout 5m
must 1 overlay delete web gn more --force --timeout 5m
must 1 bond delete up0 --force --timeout 5m
must 1 apply -f "$LAB_DIR/net.yaml" --timeout 5m
check "the same file gives a new bond that policy" "$(policy)" layer3+4

check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
