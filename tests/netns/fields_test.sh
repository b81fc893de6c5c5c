#!/usr/bin/env bash
# Every kind and field on the real kernel: created, changed, removed, and compared with what ip and
# bridge say. The fields come from docs/reference/schema.json (generated from the table in the code): a field
# that has no case below fails the suite. Kinds that this kernel lacks are skipped by name here and
# run in the VM tier.
#
#      eth1 ---- eth1-far   eth2 ---- eth2-far   eth3 ---- eth3-far   foreign interfaces; nothing behind them
#       |
#      t110 (vlan) --- lan (switch) --- p0 (port)
#
# test: netns 70s 25%
# needs: bond dummy vlan vlan_filtering
here=$(dirname "$0")
. "$here/lib.sh"
schema=$lab_source/docs/reference/schema.json

lab_nics eth1 eth2 eth3
ip addr add 192.0.2.1/24 dev eth2
kernel_snapshot >"$LAB_DIR/before"
kard_start
karctl init --node n1 >/dev/null || exit 1
declare -A tested

# Short of programs: the VM tier runs this emulated, where each start takes 0.1 s and gojq's 0.4 s.
doc() { # kind name spec
    printf '{"kind":"%s","name":"%s","nodes":["n1"],"spec":%s}' "$1" "$2" "$3"
}
apply() { # document…; its code; what it said in $out, the last line in $said
    local code=0
    out=$(printf '%s\n---\n' "$@" | karctl apply -f - --yes --force 2>&1) || code=$?
    said=${out##*$'\n'}
    return $code
}
with() { # spec field value
    local rest=${1#\{}
    printf '{"%s":%s%s%s' "$2" "$3" "$([ "$rest" = "}" ] || echo ,)" "$rest"
}

# In the VM, what the host's own kernel has was tested there, ten times as fast.
here_too() { [ -z "${KAR_HOST_LACKS_ONLY:-}" ]; }

declare -A immutable
fields=()
while read -r f fixed; do
    fields+=("$f")
    immutable[$f]=$fixed
done < <(gojq -r '.["$defs"] | to_entries[] | .key as $k | .value.properties.spec.properties // {}
    | to_entries[] | "\($k).\(.key) \(.value["x-immutable"] == true)"' "$schema")

# field KIND NAME FIELD BASE FIRST SECOND PROBE FIRST' SECOND' UNSET' [CONTEXT…]
#   BASE    the spec around the field; CONTEXT documents that must stand beside it
#   PROBE   prints what the kernel has; FIRST', SECOND', UNSET': what it is to print. "gone": not there.
# An immutable field is refused when changed, then deleted and created anew.
field() {
    local kind=$1 name=$2 f=$3 base=$4 first=$5 second=$6 probe=$7 want1=$8 want2=$9 unset=${10} code
    shift 10
    tested[$kind.$f]=1
    local needs=()
    [[ $kind != vlan && $* != *'"kind":"vlan"'* ]] || needs+=(vlan)
    [[ $f != vlan_filtering && $base$* != *vlan_filtering* ]] || needs+=(vlan_filtering)
    [ "$kind" != bond ] || needs+=(bond)
    [ "$kind" != loopback ] || needs+=(dummy)
    if [ ${#needs[@]} = 0 ]; then here_too; else section "$kind.$f" "${needs[@]}"; fi || return 0
    apply "$@" "$(doc "$kind" "$name" "$(with "$base" "$f" "$first")")"
    check "$kind.$f created as $first ($said)" "$(eval "$probe" 2>/dev/null)" "$want1"
    if [ "$first" != "$second" ] && [ "${immutable[$kind.$f]:-}" = true ]; then
        code=0
        apply "$(doc "$kind" "$name" "$(with "$base" "$f" "$second")")" || code=$?
        check "$kind.$f is immutable: exit" $code 3
        check_has "$kind.$f is immutable: message" "${out//n1\//}" "karctl $kind delete $name"
        check "$kind.$f refused, nothing changed" "$(eval "$probe" 2>/dev/null)" "$want1"
        karctl "$kind" delete "$name" --yes >/dev/null 2>&1
    fi
    apply "$@" "$(doc "$kind" "$name" "$(with "$base" "$f" "$second")")"
    check "$kind.$f changed to $second ($said)" "$(eval "$probe" 2>/dev/null)" "$want2"
    if [ "$unset" != - ]; then
        apply "$@" "$(doc "$kind" "$name" "$base")"
        if [ -n "$unset" ]; then
            check "$kind.$f unset ($said)" "$(eval "$probe" 2>/dev/null)" "$unset"
        else
            check_none "$kind.$f unset ($said)" eval "$probe"
        fi
    fi
    # What the kernel does by itself a moment later is repaired within the next.
    wait_until kard_settled
    check_has "$kind.$f: nothing left to do" "$standing" '"standing":[]'
    sweep
}

# Removes every object that a case made; the kernel must be as it was.
sweep() {
    local kind name word rest
    local -A left=()
    while read -r word rest; do
        case $word in
        kind:) kind=$rest ;;
        name:) left[$kind]+=" $rest" ;;
        esac
    done < <(karctl export | grep -E '^(kind|name):')
    for kind in rule route port overlay switch loopback vlan bond nic; do
        for name in ${left[$kind]:-}; do
            karctl $kind delete "$name" --yes >/dev/null 2>&1 || echo "sweep: $kind $name stays"
        done
    done
    kernel_snapshot >"$LAB_DIR/after"
    check_none "removed without residue" diff "$LAB_DIR/before" "$LAB_DIR/after"
}

# behaviour KIND FIELD: a field that acts through another object or only in kar itself; true where its
# own checks are to run.
behaviour() { tested[$1.$2]=1 && here_too; }

link() { ip -d -j link show dev "$1" | gojq -r ".[0]$2 // \"gone\""; }
info() { ip -d -j link show dev "$1" | gojq -r ".[0].linkinfo.info_data$2"; }
addrs() { ip -j addr show dev "$1" | gojq -r '[.[0].addr_info[] | select(.scope == "global") | "\(.local)/\(.prefixlen)"] | sort | join(" ")'; }

# --- nic -----------------------------------------------------------------------------------------
field nic eth1 mtu '{}' 1400 1450 'link eth1 .mtu' 1400 1450 1500
field nic eth1 address '{}' '["10.9.0.1/24"]' '["10.9.0.2/24","fd00:9::2/64"]' 'addrs eth1' \
    "10.9.0.1/24" "10.9.0.2/24 fd00:9::2/64" ""
field nic eth1 gateway '{"address":["10.9.0.1/24"]}' '"10.9.0.254"' '"10.9.0.253"' \
    'ip -j route show default dev eth1 | gojq -r "map(.gateway) | join(\" \")"' 10.9.0.254 10.9.0.253 ""

# --- bond ----------------------------------------------------------------------------------------
b='{"members":["eth1"]}'
lacp='{"members":["eth1"],"mode":"802.3ad"}'
field bond up0 members '{}' '["eth1"]' '["eth1","eth3"]' \
    'ip -j link show master up0 | gojq -r "map(.ifname) | join(\" \")"' eth1 "eth1 eth3" -
field bond up0 mode "$b" '"802.3ad"' '"balance-tlb"' 'info up0 .mode' 802.3ad balance-tlb active-backup
field bond up0 hash_policy "$lacp" '"layer3+4"' '"vlan+srcmac"' 'info up0 .xmit_hash_policy' layer3+4 vlan+srcmac layer2
field bond up0 lacp "$lacp" '"passive"' '"active"' 'info up0 .ad_lacp_active' off on on
field bond up0 lacp_rate "$lacp" '"fast"' '"slow"' 'info up0 .ad_lacp_rate' fast slow slow
field bond up0 min_links "$lacp" 1 0 'info up0 .min_links' 1 0 0
field bond up0 miimon "$b" 50 200 'info up0 .miimon' 50 200 100
field bond up0 address "$b" '["10.8.0.1/24"]' '["10.8.0.2/24","fd00:8::2/64"]' 'addrs up0' \
    "10.8.0.1/24" "10.8.0.2/24 fd00:8::2/64" ""
field bond up0 gateway '{"members":["eth1"],"address":["10.8.0.1/24"]}' '"10.8.0.254"' '"10.8.0.253"' \
    'ip -j route show default dev up0 | gojq -r "map(\"\(.gateway) \(.metric)\") | join(\" \")"' \
    "10.8.0.254 1024" "10.8.0.253 1024" ""
field bond up0 mtu "$b" 1400 1450 'link up0 .mtu; link eth1 .mtu' $'1400\n1400' $'1450\n1450' $'1500\n1500'

# --- loopback ------------------------------------------------------------------------------------
field loopback ends address '{}' '["10.255.0.1/32"]' '["10.255.0.2/32","fd00:255::1/128"]' 'addrs ends' \
    "10.255.0.1/32" "10.255.0.2/32 fd00:255::1/128" ""

# --- vlan ----------------------------------------------------------------------------------------
v='{"parent":"eth1","tag":110}'
field vlan t110 parent '{"tag":110}' '"eth1"' '"eth2"' 'link t110 .link' eth1 eth2 -
field vlan t110 tag '{"parent":"eth1"}' 110 111 'info t110 .id' 110 111 -
field vlan t110 protocol "$v" '"802.1ad"' '"802.1Q"' 'info t110 .protocol' 802.1ad 802.1Q -
field vlan t110 address "$v" '["10.0.110.1/24"]' '["10.0.110.2/24","fd00:110::2/64"]' 'addrs t110' \
    "10.0.110.1/24" "10.0.110.2/24 fd00:110::2/64" ""
dhcp_server() { # NAME, behind eth1 in a namespace of its own: everybody gets one of two addresses
    ip netns add dhcp && ip link set eth1-far netns dhcp && ip -n dhcp link set eth1-far up
    [ "$1" = eth1-far ] || ip -n dhcp link add link eth1-far name "$1" type vlan id 110
    ip -n dhcp addr add 10.0.110.254/24 dev "$1" && ip -n dhcp link set "$1" up
    printf 'start 10.0.110.50\nend 10.0.110.51\ninterface '"$1"'\nlease_file %s/leases\npidfile %s/udhcpd.pid\noption subnet 255.255.255.0\noption router 10.0.110.254\n' \
        "$LAB_DIR" "$LAB_DIR" >"$LAB_DIR/udhcpd.conf"
    touch "$LAB_DIR/leases"
    ip netns exec dhcp udhcpd -f "$LAB_DIR/udhcpd.conf" >/dev/null 2>&1 &
    dhcp_pid=$!
}
dhcp_server_end() {
    kill $dhcp_pid
    ip -n dhcp link set eth1-far netns 1
    ip netns del dhcp
    ip link set eth1-far up
    sweep
}
lease_is() { [[ $1:$(addrs "$2") == @(yes:10.0.110.5[01]/24|no:) ]]; }
leased() { # yes|no LINK: waits until it has an address (or has none)
    wait_until lease_is "$@"
    addrs "$2" | sed 's/\.5[01]/.5x/'
}
tested[vlan.dhcp]=1
if section vlan.dhcp vlan; then
    dhcp_server v110
    apply "$(doc vlan t110 '{"parent":"eth1","tag":110,"dhcp":true}')"
    check "vlan.dhcp: the answer waits for the lease" $? 0
    check "vlan.dhcp: leased" "$(leased yes t110)" 10.0.110.5x/24
    check "vlan.dhcp: its gateway" "$(ip -j route show default dev t110 | gojq -r '.[0].gateway')" 10.0.110.254
    kard_kill
    kard_start
    check "vlan.dhcp: leased after a crash" "$(leased yes t110)" 10.0.110.5x/24
    apply "$(doc vlan t110 '{"parent":"eth1","tag":110}')"
    check_none "vlan.dhcp: off again" leased no t110
    dhcp_server_end
fi
field vlan t110 gateway '{"parent":"eth1","tag":110,"address":["10.0.110.1/24"]}' '"10.0.110.254"' '"10.0.110.253"' \
    'ip -j route show default dev t110 | gojq -r "map(\"\(.gateway) \(.metric)\") | join(\" \")"' \
    "10.0.110.254 1134" "10.0.110.253 1134" ""
field vlan t110 mtu "$v" 1400 1450 'link t110 .mtu' 1400 1450 1500

# --- switch --------------------------------------------------------------------------------------
field switch lan uplink '{}' '"eth1"' '"eth2"' \
    'ip -j link show master lan | gojq -r "map(.ifname) | join(\" \")"' eth1 eth2 ""
field switch lan uplink '{"stp":true}' '["eth1","eth3"]' '["eth3"]' \
    'ip -j link show master lan | gojq -r "map(.ifname) | join(\" \")"' "eth1 eth3" eth3 ""
field switch lan stp '{}' true false 'info lan .stp_state' 1 0 0
field switch lan stp_priority '{}' 4096 8192 'info lan .priority' 4096 8192 32768
field switch lan vlan_filtering '{}' true false 'info lan .vlan_filtering' 1 0 0
field switch lan ageing_s '{}' 60 120 'info lan .ageing_time' 6000 12000 30000
field switch lan address '{}' '["10.1.0.1/24"]' '["10.1.0.2/24"]' 'addrs lan' 10.1.0.1/24 10.1.0.2/24 ""
field switch lan gateway '{"address":["10.1.0.1/24"]}' '"10.1.0.254"' '"10.1.0.253"' \
    'ip -j route show default dev lan | gojq -r "map(\"\(.gateway) \(.metric)\") | join(\" \")"' \
    "10.1.0.254 1024" "10.1.0.253 1024" ""
# All kinds share the code of these fields; addresses_test and dhcp_test send packets over them.
routers() { ip -j "$1" route show default dev "$2" | gojq -r 'map([.gateway, (.flags[] | select(. == "onlink"))] | join(" "))[]'; }
for of in 'nic eth1 {}' "bond up0 $b" "vlan t110 $v" 'switch lan {}'; do
    read -r kind name spec <<<"$of"
    field "$kind" "$name" peer "$(with "$spec" address '["10.1.0.1/32"]')" '"10.2.0.1"' '"10.2.0.2"' \
        "ip -j -4 addr show dev $name | gojq -r '.[0].addr_info[].address'" 10.2.0.1 10.2.0.2 null
    spec=$(with "$spec" address '["10.1.0.1/24","fd00:1::1/64"]')
    field "$kind" "$name" gateway6 "$spec" '"fd00:1::fe"' '"fe80::1"' "routers -6 $name" fd00:1::fe fe80::1 ""
    field "$kind" "$name" gateway_metric "$(with "$spec" gateway '"10.1.0.254"')" 2000 3000 \
        "ip -j route show default dev $name | gojq '.[].metric'" 2000 3000 -
    field "$kind" "$name" onlink "$(with "$spec" gateway '"10.2.0.1"')" true true "routers -4 $name" \
        "10.2.0.1 onlink" "10.2.0.1 onlink" -
done
for kind in nic bond vlan switch; do tested[$kind.forwarding]=1; done # examples_pve_test
tested[nic.dhcp]=1 tested[bond.dhcp]=1 # dhcp_test
field switch lan multicast_snooping '{}' false true 'info lan .mcast_snooping' 0 1 1
field switch lan multicast_querier '{"uplink":"eth1"}' true false \
    'echo "$(info lan .mcast_querier) $(link eth1 .linkinfo.info_slave_data.multicast_router)"' "1 2" "0 1" "0 1"
field switch lan native_vlan '{"uplink":"eth1","vlan_filtering":true}' 20 0 \
    'bridge -j vlan show dev eth1 | gojq "[.[0].vlans[] | select(.flags).vlan][0] // 0"' 20 0 1
tested[switch.dhcp]=1
if here_too; then
    dhcp_server eth1-far
    apply "$(doc switch lan '{"uplink":"eth1","dhcp":true}')"
    check "switch.dhcp: leased" "$(leased yes lan)" 10.0.110.5x/24
    check "switch.dhcp: its gateway" "$(ip -j route show default dev lan | gojq -r '.[0].gateway')" 10.0.110.254
    apply "$(doc switch lan '{"uplink":"eth1"}')"
    check_none "switch.dhcp: off again" leased no lan
    dhcp_server_end
fi
tested[switch.adopt]=1 tested[vlan.adopt]=1 tested[bond.adopt]=1 # an interface of somebody's: with its guests in adopt_test
adopted() { # KIND NAME SPEC, of an interface that is there: kar's, then its maker's again
    apply "$(doc "$1" "$2" "$3")"
    check "$1.adopt: taken over ($said)" "$(link "$2" .ifalias | sed 's/.*://')" "$1/$2"
    karctl release "$1" "$2" >/dev/null 2>&1
    check "$1.adopt: given back" "$(link "$2" .ifname) $(link "$2" .ifalias)" "$2 gone"
    ip link del "$2"
}
if here_too; then
    ip link add theirs type bridge && ip link set theirs up
    adopted switch theirs '{"adopt":true}'
fi
if section vlan.adopt vlan; then
    ip link add link eth1 name theirs type vlan id 77 && ip link set theirs up
    adopted vlan theirs '{"parent":"eth1","tag":77,"adopt":true}'
fi
if section bond.adopt bond; then
    ip link add theirs type bond && ip link set eth2 down && ip link set eth2 master theirs && ip link set theirs up
    adopted bond theirs '{"members":["eth2"],"mode":"balance-rr","adopt":true}'
    ip link set eth2 up
fi
field switch lan mtu '{}' 1400 1450 'link lan .mtu' 1400 1450 1500
# ip 6.1 does not print the limit: read from the agent's own dump, which the attribute test compares.
if ! behaviour switch mac_table_max; then
    : # the VM's kernel lacks it
elif karctl doctor -o json | gojq -e '.checks[] | select(.name == "kernel: a limit for a bridge'\''s MAC table (6.7)") | .what | startswith("supported")' >/dev/null; then
    field switch lan mac_table_max '{}' 128 256 \
        'karctl switch show lan -o json | gojq -r .live.n1.mac_table.max' 128 256 0
else
    apply "$(doc switch lan '{"mac_table_max": 128}')"
    check_has "switch.mac_table_max: refused where the kernel lacks it" "$out" "this kernel lacks"
    sweep
fi

# --- overlay -------------------------------------------------------------------------------------
o='{"underlay":"eth2","vni":5000}'
dev='$(ip -d -j link show type vxlan | gojq -r ".[0].ifname")'
field overlay ov encapsulation "$o" '"vxlan"' '"vxlan"' "link $dev .linkinfo.info_kind" vxlan vxlan -
field overlay ov vni '{"underlay":"eth2"}' 5000 5001 "info $dev .id" 5000 5001 -
field overlay ov underlay '{"vni":5000}' '"eth2"' '"eth2"' "info $dev .local" 192.0.2.1 192.0.2.1 -
field overlay ov port "$o" 4790 4791 "info $dev .port" 4790 4791 4789
field overlay ov source_ports "$o" '"5000-6000"' '"49152-65535"' "info $dev '.port_range | \"\(.low)-\(.high)\"'" 5000-6000 49152-65535 0-0
field overlay ov udp_checksum "$o" '"on"' '"off"' "info $dev .udp_csum" true false true
field overlay ov group "$o" '"239.1.1.1"' '"239.1.1.2"' "info $dev '.group // 0'" 239.1.1.1 239.1.1.2 0
field overlay ov multicast_snooping "$o" false true 'info ov .mcast_snooping' 0 1 1
field overlay ov multicast_querier "$o" true false 'info ov .mcast_querier' 1 0 0
field overlay ov learning "$o" '"off"' '"flood"' "info $dev .learning" false true true
field overlay ov learning "$o" '"gossip"' '"off"' "link $dev '.linkinfo.info_slave_data | [.flood, .neigh_suppress] | join(\",\")'" \
    false,true true,false true,false
field overlay ov ageing_s "$o" 60 120 "info $dev .ageing" 60 120 300
field overlay ov limit "$o" 100 200 "info $dev '.limit // 0'" 100 200 0
field overlay ov filter "$o" false true "nft list ruleset | grep -c ' 0x1388 comment'" 0 1 1
field overlay ov ttl "$o" 9 10 "info $dev '.ttl // 0'" 9 10 0
field overlay ov tos "$o" 8 16 "info $dev '.tos // 0'" 0x8 0x10 0
field overlay ov mtu "$o" 1300 1350 "link $dev .mtu" 1300 1350 1450
fdb="bridge -j fdb show dev $dev | gojq -r 'map(select(.mac == \"00:00:00:00:00:00\") | .dst) | sort | join(\" \")'"
tested[overlay.endpoints]=1
field overlay ov endpoints '{"underlay":"eth2","vni":5000}' \
    '[{"node":"n1"},{"address":"192.0.2.7"},{"address":"192.0.2.8"}]' \
    '[{"node":"n1"},{"address":"192.0.2.8"},{"address":"192.0.2.9"},{"address":"192.0.2.10"}]' \
    "$fdb" "192.0.2.7 192.0.2.8" "192.0.2.10 192.0.2.8 192.0.2.9" -
field overlay ov static "$o" '[{"mac":"52:54:00:00:00:01","endpoint":"192.0.2.7"}]' \
    '[{"mac":"52:54:00:00:00:01","address":"10.1.0.1","endpoint":"192.0.2.8"}]' \
    "bridge -j fdb show dev $dev | gojq -r '.[] | select(.mac == \"52:54:00:00:00:01\") | .dst // empty'" 192.0.2.7 192.0.2.8 ""
tv=$(doc vlan t110 '{"parent":"eth1","tag":110,"address":["10.0.110.1/24"]}')
tw=$(doc vlan t120 '{"parent":"eth1","tag":120,"address":["10.0.120.1/24"]}')
# What an overlay stands on is fixed: refused, with the commands that make it anew.
tested[overlay.vlan]=1
if section overlay.vlan vlan; then
    apply "$tv" "$tw" "$(doc overlay ov '{"vni":5000,"vlan":"t110"}')"
    check "overlay.vlan: its address is the local end" "$(eval "info $dev .local")" 10.0.110.1
    apply "$(doc overlay ov '{"vni":5000,"vlan":"t120"}')"
    check "overlay.vlan is fixed: exit" $? 3
    check_has "overlay.vlan is fixed: message" "$out" "karctl overlay delete "
    check "overlay.vlan is fixed: nothing changed" "$(eval "info $dev .local")" 10.0.110.1
    sweep
fi

# --- port ----------------------------------------------------------------------------------------
sw=$(doc switch lan '{}')
s2=$(doc switch lan2 '{}')
sf=$(doc switch lan '{"vlan_filtering":true}')
p='{"switch":"lan"}'
field port p0 switch '{}' '"lan"' '"lan2"' 'link p0 .master' lan lan2 - "$sw" "$s2"
field port p0 type "$p" '"tap"' '"veth"' 'link p0 .linkinfo.info_kind' tun veth - "$sw"
field port p0 mac "$p" '"02:00:00:00:00:07"' '"02:00:00:00:00:08"' 'link p0 .address' 02:00:00:00:00:07 02:00:00:00:00:08 - "$sw"
field port p0 mtu "$p" 1400 1450 'link p0 .mtu' 1400 1450 - "$sw"
field port p0 vlan "$p" 10 20 \
    'bridge -j vlan show dev p0 | gojq -r ".[0].vlans | map(select(.flags // [] | index(\"PVID\")) | .vlan) | join(\" \")"' 10 20 - "$sf"
field port p0 trunk "$p" '[30,"40-42"]' '[31]' \
    'bridge -j vlan show dev p0 | gojq -r ".[0].vlans | map(select(.flags // [] | index(\"PVID\") | not) | [range(.vlan; (.vlanEnd // .vlan) + 1)]) | add | join(\" \")"' \
    "30 40 41 42" 31 - "$sf"
field port p0 user "$p" '"65534"' '"0"' 'info p0 .user // "root"' nobody root - "$sw"
field port p0 multi_queue "$p" true false 'info p0 .multi_queue' true false - "$sw"
field port p0 queue_length "$p" 4000 500 'link p0 .txqlen' 4000 500 500 "$sw"
field port p0 qdisc "$p" '"pfifo_fast"' '"noqueue"' 'link p0 .qdisc' pfifo_fast noqueue - "$sw"
tested[port.queues]=1 # tap_queue_test
field port p0 peer '{"switch":"lan","type":"veth"}' '"g0"' '"g1"' 'link p0 .link' g0 g1 - "$sw"
behaviour port owner # shown in warnings: rules_test and cli_test

# --- route ---------------------------------------------------------------------------------------
r='{"to":"10.20.0.0/16","via":["192.0.2.9"]}'
ours() { ip -j route show table all proto 86 | gojq -r "map($1) | join(\" \")"; }
field route spine to '{"via":["192.0.2.9"]}' '"10.20.0.0/16"' '"10.21.0.0/16"' 'ours .dst' 10.20.0.0/16 10.21.0.0/16 -
field route spine via '{"to":"10.20.0.0/16"}' '"192.0.2.9"' '["192.0.2.8","192.0.2.7 weight 2"]' \
    'ours "(.nexthops // [.])[] | \"\(.gateway) \(.weight // 1)\""' "192.0.2.9 1" "192.0.2.7 2 192.0.2.8 1" -
field route spine metric "$r" 100 200 'ours .metric' 100 200 1024
field route spine table "$r" 200 '"default"' 'ours ".table // \"main\""' 200 default main
field route spine type '{"to":"10.20.0.0/16"}' '"blackhole"' '"throw"' 'ours .type' blackhole throw -

our_rule() { ip -j rule | gojq -r ".[] | select(.protocol == \"86\") | $1"; }
rule='{"priority":100,"fwmark":1}'
field rule second priority '{}' 200 300 'our_rule .priority' 200 300 -
field rule second from "$rule" '"10.20.0.0/16"' '"10.21.0.0/16"' 'our_rule .src' 10.20.0.0 10.21.0.0 all
field rule second to "$rule" '"10.20.0.0/16"' '"10.21.0.0/16"' 'our_rule .dst' 10.20.0.0 10.21.0.0 null
field rule second table "$rule" 7 70000 'our_rule .table' 7 70000 main
field rule second action "$rule" '"blackhole"' '"prohibit"' 'our_rule .action' blackhole prohibit null
field rule second family "$rule" '"ipv6"' '"ipv4"' 'ip -6 rule | grep -c "proto 86"' 1 0 0
field rule second iif "$rule" '"eth1"' '"lo"' 'our_rule .iif' eth1 lo null
field rule second oif "$rule" '"eth1"' '"eth2"' 'our_rule .oif' eth1 eth2 null
field rule second fwmark '{"priority":100}' 2 255 'our_rule .fwmark' 0x2 0xff -
field rule second fwmask "$rule" 3 15 'our_rule .fwmask' 0x3 0xf null
field rule second invert "$rule" true false "our_rule 'has(\"not\")'" true false false
field rule second suppress_prefix "$rule" 0 8 'our_rule .suppress_prefixlen' 0 8 null

# --- cluster and node: no kernel attribute of their own; what they change is checked here ------------
if behaviour cluster vni_range; then
    karctl cluster set --vni-range 7000-7001 --yes >/dev/null 2>&1
    apply "$(doc overlay ov '{"underlay":"eth2"}')"
    check "cluster.vni_range: the lowest free VNI" "$(eval "info $dev .id")" 7000
    sweep
fi
if behaviour cluster vni_pools; then
    karctl cluster set --vni-pools lab=8000-8010 --yes >/dev/null 2>&1
    apply "$(doc overlay ov '{"underlay":"eth2","vni":"lab"}')"
    check "cluster.vni_pools: drawn from the pool" "$(eval "info $dev .id")" 8000
    sweep
fi
if behaviour cluster switches_per_node_max; then
    karctl cluster set --switches-per-node-max 1 --yes >/dev/null 2>&1
    apply "$(doc switch lan '{}')" "$(doc switch lan2 '{}')"
    check "cluster.switches_per_node_max: exit" $? 3
    check_none "cluster.switches_per_node_max: nothing made" ifname_of lan
    karctl cluster set --switches-per-node-max 100 --yes >/dev/null 2>&1
    sweep
fi
tested[cluster.routed_overlays_per_node_max]=1 # needs a router: count_limit_test.c
tested[node.underlays]=1        # host_underlay_test.sh
tested[cluster.probe_targets]=1 # needs a router: ping_test.sh
tested[cluster.history_mib]=1   # needs old changes: compaction_run
tested[cluster.history_days]=1  # needs old changes: compaction_test.sh
behaviour cluster vlan_tags_unique # rules_test; on the kernel:
if section cluster.vlan_tags_unique vlan; then
    apply "$(doc vlan t110 '{"parent":"eth1","tag":110}')" "$(doc vlan u110 '{"parent":"eth2","tag":110}')"
    check "cluster.vlan_tags_unique=node: exit" $? 3
    karctl cluster set --vlan-tags-unique parent --yes >/dev/null 2>&1
    apply "$(doc vlan t110 '{"parent":"eth1","tag":110}')" "$(doc vlan u110 '{"parent":"eth2","tag":110}')"
    check "cluster.vlan_tags_unique=parent: exit ($said)" $? 0
    check "cluster.vlan_tags_unique=parent: both" "$(info t110 .id) $(info u110 .id)" "110 110"
    sweep
fi
if behaviour node key; then
    check "node.key is shown" "$(karctl node show n1 -o json | gojq -r '.spec.key | length')" 64
fi
if behaviour node labels; then
    karctl node set n1 --labels rack=a --yes >/dev/null 2>&1
    printf '{"kind":"switch","name":"lan","nodes":"rack=a","spec":{}}' | karctl apply -f - --yes >/dev/null 2>&1
    check "node.labels: selected by label" "$(link lan .ifname)" lan
    sweep
fi
if behaviour node roles; then
    karctl node set n1 --roles uplink=eth1 --yes >/dev/null 2>&1
    apply "$(doc switch lan '{"uplink":"uplink"}')"
    check "node.roles: uplink means eth1" "$(ip -j link show master lan | gojq -r '.[0].ifname')" eth1
    sweep
fi
if behaviour node public_address; then # sites_test has the packets
    karctl node set n1 --public-address 203.0.113.1 --public-port 51820 --site west --yes >/dev/null 2>&1
    check_has "node.public_address is listed with its port and site" "$(karctl node list | xargs)" "203.0.113.1:51820 west"
    karctl node set n1 --unset public_address --unset public_port --unset site --yes >/dev/null 2>&1
fi
behaviour node public_port # above
behaviour node site        # the same
behaviour node session   # said by the node itself: gossip's tests
behaviour node wireguard  # encrypt_test
behaviour overlay encrypt # the same
behaviour node addresses # the same
behaviour node paused_until # pause_test
behaviour node paused_by    # the same
behaviour node drained_at   # drain_test
behaviour node drained_by   # the same
if behaviour node management; then
    karctl node set n1 --management eth2 --yes >/dev/null 2>&1
    check "node.management is told" "$(karctl nic show eth2 -o json | gojq -r .management)" true
fi

# --- the ends of what a number may be -------------------------------------------------------------------
# Whatever the schema lets pass is refused before anything is changed, or active with nothing left to do.
declare -A base=([nic]='{}' [bond]=$b [vlan]=$v [switch]='{}' [overlay]='{"underlay":"eth2"}' [port]=$p [route]=$r)
declare -A named=([nic]=eth1 [bond]=up0 [vlan]=t110 [switch]=lan [overlay]=ov [port]=p0 [route]=spine)
extreme() { # KIND FIELD VALUE
    local kind=$1 f=$2 value=$3 code=0 around=()
    [ "$kind" != port ] || around=("$sw")
    [ "$kind.$f" != port.vlan ] || around=("$sf")
    local spec=${base[$kind]}
    [ "$f" != tag ] || spec='{"parent":"eth1"}'
    [ "${immutable[$kind.$f]:-}" != true ] || karctl "$kind" delete "${named[$kind]}" --yes >/dev/null 2>&1
    apply "${around[@]}" "$(doc "$kind" "${named[$kind]}" "$(with "$spec" "$f" "$value")")" || code=$?
    [ $code = 0 ] || [ "$said" != "nothing was changed" ] || return 0
    check "$kind.$f $value: active, or refused ($said)" $code 0
    wait_until kard_settled
    check_has "$kind.$f $value: nothing left to do" "$standing" '"standing":[]'
}
last=""
while read -r kind f least most; do
    [ "$kind" != bond ] || kernel_has bond || continue
    vlans=0
    [ "$kind" != vlan ] && [ "$kind.$f" != port.vlan ] || vlans=1
    if { [ $vlans = 1 ] && ! kernel_has vlan vlan_filtering; } || { [ $vlans = 0 ] && [ "$kind" != bond ] && ! here_too; }; then
        continue # each of these fields was skipped by name above
    fi
    [ "$kind" = "${last:-$kind}" ] || sweep
    last=$kind
    extreme "$kind" "$f" "$least"
    extreme "$kind" "$f" "$most"
done < <(gojq -r '.["$defs"] | to_entries[] | select(.key | IN("nic", "bond", "vlan", "switch", "overlay", "port", "route")) | .key as $k
    | .value.properties.spec.properties | to_entries[] | .key as $f | .value | (., .anyOf[0]?)
    | select(.type? == "integer" and .maximum) | "\($k) \($f) \(.minimum) \(.maximum)"' "$schema")
sweep

# --- MTUs of one interface that reach others -----------------------------------------------------------
if here_too; then
    for mtu in 68 65535; do # a port without an MTU has the switch's, as far as its kind takes it
        apply "$(doc switch lan "{\"mtu\":$mtu}")" "$(doc port p0 '{"switch":"lan"}')" "$(doc port p1 '{"switch":"lan","type":"veth"}')"
        check "ports of a switch with MTU $mtu: active ($said)" $? 0
        sweep
    done
fi
if section "the MTU of a VLAN on a switch" vlan; then
    for mtu in 68 65535; do
        apply "$(doc switch lan "{\"mtu\":$mtu}")" "$(doc vlan t110 '{"parent":"lan","tag":110}')"
        check "a VLAN on a switch with MTU $mtu: active ($said)" "$? $(link t110 .mtu)" "0 $mtu"
        sweep
    done
    apply "$(doc switch lan '{}')" "$(doc vlan t110 '{"parent":"lan","tag":110,"mtu":1501}')"
    check "a VLAN with more than the switch that it stands on is refused ($said)" $? 3
    sweep
fi
if here_too; then
    ip addr add fd00:7::1/64 dev eth1 nodad
    apply "$(doc nic eth1 '{"mtu":1279}')"
    check "an MTU that takes IPv6 off is refused ($said)" $? 3
    check_has "and says whose address" "$out" "another program configured the address fd00:7::1/64"
    check "it is there" "$(addrs eth1)" fd00:7::1/64
    apply "$(doc nic eth1 '{"mtu":1280}')"
    check "one that does not is set ($said)" "$? $(addrs eth1)" "0 fd00:7::1/64"
    ip addr del fd00:7::1/64 dev eth1
    sweep
fi

# --- every field of the table has been here ----------------------------------------------------------
# Those of fast switches act in their back end: vale_test, vale_vlan_test and vale_overlay_test have their cases.
for f in vale.{vlan,overlay,cpu,batch,ring,spin_us,ageing_s,flood_pps,backend} port.{vale,direct}; do tested[$f]=1; done
for f in router.{exit,exit_nodes,address,gateway,nat,forwards}; do tested[$f]=1; done # exit_test.sh
tested[node.host_addresses]=1                                                           # the same
for f in router.host_networks node.host_subnets; do tested[$f]=1; done # exit_host_test.sh
tested[router.vni]=1 # exit_failover_test.sh sends over it; tests/unit/agent/tenant/tenant_objects_test.c names one
tested[router.dns]=1 # guest_service_test.sh
for f in router.announce overlay.assigned_public; do tested[$f]=1; done # bgp_announce_test.sh
tested[router.peers]=1 tested[router.peer_prefixes]=1 # peering_test.sh
tested[router.assigned_peers]=1 # tests/unit/agent/project/consent_test.c
tested[port.guest_server]=1 # tests/vm/vale_takeover_test.sh
# Name servers act in the resolver: dns_test has their cases.
for f in {nic,bond,vlan,switch}.{dns,dns_search}; do tested[$f]=1; done
# Pools and subnets need several nodes: subnets_test has their cases.
for f in {nic,bond,vlan,switch,loopback}.{address_pool,assigned} overlay.{subnet,assigned,assigned_subnet} cluster.subnet_pool; do tested[$f]=1; done
# The addresses of guests are in port_addresses_test.
for f in port.{guest_mac,address,assigned_mac,assigned_address}; do tested[$f]=1; done
# A kept gateway is in running_guests_test.
tested[overlay.assigned_gateway]=1
# These are in nic_tuning_test, and in tests/vm/nic_test.sh where a veth lacks them.
for f in nic.{tso,gso,gro,lro,{rx,tx}_checksum,scatter_gather,{tunnel,vlan}_offload,channels,rps,xps} node.devices \
    nic.{{rx,tx}_{ring,usecs,frames},adaptive_{rx,tx},udp_port_hash,irq_affinity,sriov_vfs,vfs}; do tested[$f]=1; done
# These are in firewall_test.
for f in firewall.{in,out} {port,overlay}.firewall; do tested[$f]=1; done
# These are in router_test and port_entries_test.
for f in overlay.router port.shared; do tested[$f]=1; done
# This is in guest_routes_test.
tested[port.routes]=1
# These are in guard_test.
for f in port.{guard,shared,flood_pps,rate_mbit,mirror}; do tested[$f]=1; done
# These are in limits_test.
for f in port.{connections,addresses,macs}_max router.{connections_max,resolve_pps}; do tested[$f]=1; done
# These are in netboot_test.
for f in overlay.ntp {overlay,port}.boot_{server,file,file_{uefi,http,ipxe}}; do tested[$f]=1; done
# These are in nat_test, leases_test and switch_policy_test.
for f in switch.{subnet,assigned_subnet,nat,nat_interfaces,reach_nodes,forwards,dhcp_gateway,dhcp_dns,dhcp_vlan,firewall,isolate} \
    {switch,overlay}.{dhcp_range,lease_s,leases_per_port,static_leases}; do tested[$f]=1; done
# These are in link_fields_test.
for f in bond.{updelay,downdelay,arp_interval,arp_ip_target,arp_validate,primary,mac} switch.{mac,uplink_vlans}; do tested[$f]=1; done
# A project has nothing in the kernel; tests/unit/agent/project has these.
for f in "${fields[@]}"; do [[ $f != project.* && $f != *.project ]] || tested[$f]=1; done
# These are in annotations_test.
for f in "${fields[@]}"; do [[ $f != *.description && $f != *.labels ]] || tested[$f]=1; done
for f in "${fields[@]}"; do
    check "$f has a case" "${tested[$f]:-none}" 1
done
lab_end
