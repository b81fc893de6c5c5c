#!/usr/bin/env bash
# A change that deletes many firewall rules replaces the kernel's sets (set_swap.h). The guest a floods
# b, whose firewall changes. The firewall of c stays.
#
# test: netns 1s 15%
# test.vm: kernel 180s 100%
# needs: bridge_conntrack
. "$(dirname "$0")/tenant_lib.sh"
export KAR_POINT=$LAB_DIR/point

# Another TCP port changes all elements of the rule, also those that admit the flood.
firewall() { # TCP port
    echo "{kind: firewall, name: large, spec: {in: [{tcp: $1, udp: [$(seq -s, 7 2 205)], from: [10.1.0.11, 'fd00::11']}]}}"
}
flood() { exec nsenter --net=/run/netns/a bash -c 'while :; do echo x >/dev/udp/10.1.0.12/7; done' 2>/dev/null; }
listed() { on n1 nft -j -t list table bridge kar | gojq -c "[.nftables[] | $1]"; } # filter
handle() { listed ".$1 | select(.name == \"$2\").handle"; }                        # type, name
layout() { listed '(.set // .rule // empty) | [.name, .chain, .comment]' | gojq -c sort | cksum; }
admitted() { node 1 firewall show "$1" -o json | gojq '[.counters[].packets] | add'; }
only_open() { # what, TCP port
    check "$1: $2 is open" "$(ask a 10.1.0.12 "$2")" "b 10.1.0.11"
    check_none "$1: the other port is closed" answering a "10.1.0.12,$((161 - $2))"
}
drops() { on n1 nft -j list set bridge kar fw_in_drops | gojq '[.. | .counter?.packets // empty] | add'; }

change_under_traffic() { # what, TCP port
    local table set counted dropped sender
    ask a 10.1.0.13 80 >/dev/null
    table=$(handle table kar) set=$(handle set fw_rules4) counted=$(admitted small) dropped=$(drops)
    flood &
    sender=$!
    tenant_apply < <(firewall "$2")
    until_none "$1: the flood passes" eval '[ "$(admitted large)" -gt 0 ] || echo none'
    kill $sender
    check "$1: nothing is dropped" "$(drops)" "$dropped"
    check_none "$1: the set is new" found -Fx "$set" <(handle set fw_rules4)
    check "$1: the table is not" "$(handle table kar)" "$table"
    check "$1: nothing is left over" "$(layout)" "$intact"
    check "$1: other rules keep their counts" "$((counted > 0)) $(admitted small)" "1 $counted"
    only_open "$1" "$2"
}

# nft is killed in one of the next scripts of a swap, as by the OOM killer.
change_with_killed_script() { # which script, TCP port
    local what="script $1 is killed" nft=/usr/sbin/nft dir=$LAB_DIR/killed-$1
    mkdir "$dir" && cp $nft "$dir/nft" || exit 1
    cat >"$dir/wrapper" <<END
#!/bin/bash
if [ -f /dev/stdin ] && grep -q _copy /dev/stdin; then
    echo >>"$dir/scripts"
    [ \$(wc -l <"$dir/scripts") != $1 ] || kill -KILL \$\$
fi
exec "$dir/nft" "\$@"
END
    chmod +x "$dir/wrapper" && mount --bind "$dir/wrapper" $nft || exit 1
    tenant_apply < <(firewall "$2")
    until_is "$what: kard logs it" "$1" grep -c "cannot replace an nftables set" "$LAB_DIR/n1.log"
    until_is "$what: nothing is left over" "$intact" layout
    only_open "$what" "$2"
    umount --lazy $nft || exit 1
}

section "large deletions" bridge_conntrack || lab_end_skipped
nodes_make 1
nodes_join
tenant_apply <<END
$(firewall 80)
{kind: firewall, name: small, spec: {in: [{tcp: 80, from: 10.1.0.11}]}}
{kind: switch, name: lan, nodes: [n1]}
{kind: port, name: a, nodes: [n1], spec: {switch: lan, type: veth, flood_pps: 100000}}
{kind: port, name: b, nodes: [n1], spec: {switch: lan, type: veth, firewall: large}}
{kind: port, name: c, nodes: [n1], spec: {switch: lan, type: veth, firewall: small}}
END
tenant_guest 1 a 10.1.0.11/24
tenant_guest 1 b 10.1.0.12/24
tenant_guest 1 c 10.1.0.13/24
on b nft 'table inet test { chain in { type filter hook input priority 0; udp dport 7 drop; }; }' || exit 1
serve b 80
serve b 81
serve c 80
intact=$(layout)

change_under_traffic "unowned tables" 81
change_with_killed_script 1 80
change_with_killed_script 2 81
change_with_killed_script 3 80
node_filter_holder 1
until_none "the tables become owned" lacks "flags owner" on n1 nft -t list table bridge kar
change_under_traffic "owned tables" 81

# The points: after the first script, after the transaction, and after the second script.
port=81
for point in 1 2 3; do
    old=$port port=$((161 - port))
    echo "set-swap $point" >"$KAR_POINT"
    firewall $port | node 1 apply --yes -f - >/dev/null 2>&1
    until_none "kard dies at point $point" eval '! node_lives 1 || echo alive'
    node_kill 1
    : >"$KAR_POINT"
    only_open "without kard" $((point == 1 ? old : port))
    node_start 1
    node_ready 1
    until_is "the next kard repairs the tables" "$intact" layout
    only_open "after the repair" $port
done

# A new layer is filled in slices before it is used. Few deletions follow their change in slices.
prefixes() { echo "{tcp: [$1], to: [$(seq -s, -f 100.64.%g.0/24 0 2 "$2")]}"; } # ports, the last prefix
outbound() {                                                                     # elements, rules
    tenant_apply <<<"{kind: firewall, name: small, spec: {in: [{tcp: 80, from: 10.1.0.11}], out: [$2]}}"
    check "the kernel has $1 elements when the change ends" \
        "$(on n1 nft list set bridge kar fw_rules4 | grep -o ' 100\.64\.' | wc -l)" "$1"
}
set=$(handle set fw_rules4)
outbound 266 "$(prefixes 80,82 254), $(prefixes 90 18)"
outbound 256 "$(prefixes 80,82 254)"
check "neither change has replaced the set" "$(handle set fw_rules4)" "$set"

must 1 port set b --firewall small --yes
only_open "without the large firewall" 80
check_none "only the three killed scripts have failed" eval "nodes_log_faults | tail -n +4"
nodes_stop
lab_end
