#!/usr/bin/env bash
# Bonds as an operator makes, changes and loses them, with the real kard on the real kernel.
#
#      eth1 ─┐                                  eth1-far ─┐
#      eth2 ─┴─ up0 ── v20 (VLAN 20), lan       eth2-far ─┴─ far0, another bond that speaks LACP
#
# test: netns 1s 30%
# needs: bond vlan
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/try.sh"

kard_start
karctl init --node n1 >/dev/null || exit 1
if ! section "bond" bond; then
    try bond create up0 --members eth1,eth2
    check "a kernel without bonding: exit" "$code" 1
    check_has "a kernel without bonding: text" "$err" "this kernel lacks bonds"
    check_has "a kernel without bonding: nothing changed" "$err" "nothing was changed"
    lab_end_skipped
fi

link() { ip -d -j link show dev "$1" | gojq -c ".[0] | $2"; }
info() { link "$1" ".linkinfo.info_data | $2"; }
members_of() { ip -j link show master "$1" | gojq -r 'map(.ifname) | join(" ")'; }
ends() { # what the two NICs are to their host
    ip -j link show | gojq -c '[.[] | select(.ifname == "eth1" or .ifname == "eth2")
        | {ifname, address, mtu, master, up: (.flags | index("UP") != null)}]'
}
state() { karctl bond show up0 -o json | gojq -r '.status.n1.state'; }

ip link set eth2 down mtu 1400
ends >"$LAB_DIR/ends"

# --- made ----------------------------------------------------------------------------------------
try bond create up0 --members eth1,eth2 --mode 802.3ad --hash-policy layer3+4 --lacp-rate fast \
    --min-links 1 --miimon 50 --address 10.7.0.1/24
check "create: exit ($err)" "$code" 0
check "create: members" "$(members_of up0)" "eth1 eth2"
check "create: the kernel" "$(info up0 '[.mode, .xmit_hash_policy, .ad_lacp_rate, .min_links, .miimon]')" \
    '["802.3ad","layer3+4","fast",1,50]'
check "create: members are up, with the smaller of their MTUs" "$(ends | gojq -c 'map([.mtu, .up]) | unique')" '[[1400,true]]'
check "create: its address" "$(ip -j -4 addr show dev up0 | gojq -r '.[0].addr_info[0].local')" 10.7.0.1

# --- changed: what the kernel takes at once, and what only a new bond can have -----------------------
# It has no partner yet: after some seconds it is degraded, and a change of it ends with 1.
carried_out() { [ "$code" = 0 ] || { [ "$code" = 1 ] && [[ $out == *degraded* ]]; } || echo "$code $out $err"; }
until_is "without a partner" degraded state
index=$(link up0 .ifindex)
try bond set up0 --hash-policy layer2+3 --miimon 100 --mtu 1450 --yes
check_none "set: exit" carried_out
check "set: on the same bond" "$(info up0 '[.xmit_hash_policy, .miimon]') $(link up0 '[.ifindex, .mtu]')" \
    "[\"layer2+3\",100] [$index,1450]"
check "set: the members' MTU" "$(ends | gojq -c 'map(.mtu) | unique')" '[1450]'
try bond set up0 --lacp-rate slow --yes
check_none "LACP rate: exit" carried_out
check "LACP rate: the kernel" "$(info up0 .ad_lacp_rate) $(members_of up0)" '"slow" eth1 eth2'
try bond set up0 --mode active-backup --unset hash_policy --unset lacp_rate --unset min_links --yes
check "a mode that needs no partner: exit ($out $err)" "$code" 0
check "mode: the kernel" "$(info up0 .mode) $(members_of up0)" '"active-backup" eth1 eth2'
check "mode: its address" "$(ip -j -4 addr show dev up0 | gojq -r '.[0].addr_info[0].local')" 10.7.0.1
try bond set up0 --members eth1 --yes
check "one member less: exit ($err)" "$code" 0
check "one member less: it is given back" "$(members_of up0) $(ends | gojq -c '.[1]')" \
    "eth1 $(gojq -c '.[1]' "$LAB_DIR/ends")"
try bond set up0 --members eth1,eth2 --yes
check "and back: exit ($err)" "$code $(members_of up0)" "0 eth1 eth2"

# --- somebody meddles, kard is killed ----------------------------------------------------------------
ip link set eth2 nomaster
until_is "a member that was taken out is back" "eth1 eth2" members_of up0
ip link set up0 type bond miimon 200
until_is "a setting that was changed is back" 100 info up0 .miimon
ip link del up0
until_is "a bond that was deleted is back" "eth1 eth2" members_of up0
index=$(link up0 .ifindex)
kard_kill
kard_start
until_is "after a crash it is the same bond" "$index eth1 eth2" eval 'echo "$(link up0 .ifindex) $(members_of up0)"'

# --- what stands on it -------------------------------------------------------------------------------
if section "a VLAN on a bond" vlan; then
    try vlan create v20 --parent up0 --tag 20 --address 10.20.0.1/24
    check "a VLAN on it: exit ($err)" "$code" 0
    check "a VLAN on it: the kernel" "$(link v20 .link)" '"up0"'
    try bond set up0 --mode balance-xor --yes
    check "a new mode below a VLAN: exit ($err)" "$code" 0
    check "a new mode below a VLAN: the kernel" "$(info up0 .mode) $(link v20 .link)" '"balance-xor" "up0"'
    try vlan delete v20 --yes
fi
try bond set up0 --gateway 10.7.0.254 --yes
try overlay create ov --underlay up0 --endpoint node=n1 --endpoint address=10.7.0.9 --yes
check "a tunnel over it: exit ($err)" "$code" 0
tunnel() { ip -d -j link show type vxlan | gojq -r '.[0].linkinfo.info_data | "\(.link) \(.local)"'; }
check "a tunnel over it: the kernel" "$(tunnel)" "up0 10.7.0.1"
try bond rename up0 trunk0 --yes
check "another name: exit ($err)" "$code" 0
until_is "another name: what it has follows" "trunk0 10.7.0.1 eth1 eth2 10.7.0.254" eval \
    'echo "$(tunnel) $(members_of trunk0) $(ip -j route show default dev trunk0 | gojq -r ".[0].gateway")"'
try bond rename trunk0 up0 --yes
try overlay delete ov --yes
try bond set up0 --unset gateway --unset address --yes
try switch create lan --uplink up0
check "a switch on it: exit ($err)" "$code" 0
check "a switch sees one port" "$(members_of lan)" up0
try switch delete lan --yes
check "the switch is gone: exit ($err)" "$code" 0

# --- the other end -----------------------------------------------------------------------------------
ip link set eth1-far down && ip link set eth2-far down
ip link add far0 type bond mode 802.3ad lacp_rate fast miimon 100
ip link set eth1-far master far0 && ip link set eth2-far master far0 && ip link set far0 up
try bond set up0 --mode 802.3ad --lacp-rate fast --yes
lacp() { karctl bond show up0 -o json | gojq -r '.live.n1.members | map("\(.name) \(.lacp)") | join(", ")'; }
until_is "LACP: both members agree" "eth1 agreed, eth2 agreed" lacp
check "LACP: the partner is told" "$(karctl bond show up0 -o json | gojq -r .live.n1.lacp.partner)" \
    "$(ip -j link show dev far0 | gojq -r '.[0].address')"
ip link set eth2-far down
until_is "a member without a link: degraded" degraded state
try bond show up0
check_has "a member without a link: why" "$out" "eth2 has no link on n1"
check "a member without a link: the bond works" "$(link up0 .operstate)" '"UP"'
ip link set eth2-far up
until_is "with a link again" active state
ip link set eth2-far nomaster && ip link set eth2-far up
until_is "a member without a partner: degraded" degraded state
try bond show up0
check_has "a member without a partner: why" "$out" "eth2 has no LACP partner"
ip link del far0 && ip link set eth1-far up && ip link set eth2-far up

# --- deleted -----------------------------------------------------------------------------------------
try bond delete up0 --yes
check "delete: exit ($err)" "$code" 0
check_none "delete: the kernel" ifname_of up0
check "delete: the members are as they were" "$(ends)" "$(<"$LAB_DIR/ends")"

try undo "$(karctl history -o name | head -n 1)" --yes
check "the deletion is taken back: exit ($err)" "$code $(members_of up0)" "0 eth1 eth2"
try bond delete up0 --yes
check "and deleted again: the members are as they were" "$(ends)" "$(<"$LAB_DIR/ends")"

# --- mistakes ----------------------------------------------------------------------------------------
mistake "a member that is not there" 3 "eth9" bond create up0 --members eth1,eth9
lab_end
