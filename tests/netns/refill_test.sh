#!/usr/bin/env bash
# A host loses its database while its guests run, and the operator follows kar's advice. Arguments
# name the scenarios; without any, all run.
#
#     c1 ── n1 ─┬─ overlay web ─── n3 ── c3       containers, by CNI
#           n2 ─┘                   └─── vm ── switch lan ── eth2 ── far
#
# test: netns 20s 40% damaged
# test.all: netnslong 300s 100%
# test.vm: kernel 90s 100% tenant
# needs: vrf
unset KAR_KARCTL # karctl restore runs the kard of its own build
. "$(dirname "$0")/release.sh"
[ "${SCENARIO:-${1:-}}" != downgrade ] || release_build d363fe49
. "$(dirname "$0")/tenant_lib.sh"
. "$lab_source/tests/netns/scenarios.sh"

dir() { echo "$LAB_DIR/n$1/var/lib/kard"; }
start() { node_start "$1" && node_ready "$1"; }
on_files() { KARD_ROOT=$LAB_DIR/n$1 "$KARCTL" "${@:2}" 2>&1 </dev/null; }
refusal() { timeout 60 nsenter --net="/run/netns/n$1" -- "$KARD" --root "$LAB_DIR/n$1" 2>&1; }
self() { node "$1" status -o json | gojq -c .node; }
waits_for() { node "$1" status -o json | gojq -r '.restored.detail // "nothing"'; }
converged() { node "$1" status -o json | gojq .converged; }
token() { node "$1" token create -o name; }
links() { ip -n "n$1" -j address | gojq -c '[.[] | [.ifindex, .master, .mtu, [.addr_info[] | select(.scope == "global").local]]]'; }
filters() { on "n$1" nft -s list ruleset | sed '/^table inet kar_bridged/,/^}/d' | sort; } # that table only counts
settled() {
    nodes_settle 120
    check "$1" "$nodes_lack" ""
}

# A stopping kard completes the identity file.
stop() { kill -TERM "${node_pid[$1]}" && wait "${node_pid[$1]}"; }
# As after version 0.4, which does not record its last commit.
restore_unnoticed() { cp "$LAB_DIR/old.mdb" "$(dir "$1")/kard.mdb" && rm "$LAB_DIR/n$1/run/kard/last-commit"; }
damage() { stop "$1" && truncate -s 10000 "$(dir "$1")/kard.mdb"; }

container() { # node, name; prints its address
    ip netns add "$2"
    KARD_ROOT=$LAB_DIR/n$1 CNI_COMMAND=ADD CNI_CONTAINERID=$2 CNI_NETNS=/run/netns/$2 CNI_IFNAME=eth0 \
        on "n$1" "$(dirname "$KARD")/kard-cni" <<<'{"cniVersion": "1.0.0", "name": "web", "type": "kar", "overlay": "web"}' |
        gojq -r '.ips[0].address | split("/")[0]'
}

# The last node is the one that suffers.
cluster() { # nodes, further fields of the overlay
    tenant_cluster "$1"
    tenant_apply <<<"{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, subnet: 10.1.0.0/24${2:+, $2}}}
        {kind: switch, name: lan, nodes: [n$1], spec: {uplink: eth2, mtu: 1400}}"
    guest_make "$1" vm lan 203.0.113.99/24
    peer=$(container 1 c1)
    container "$1" c3 >/dev/null
    guests_work "at first"
    settled "the cluster is ready"
    who=$(self "$1") running=$(links "$1") rules=$(filters "$1")
}
guests_work() { check "$1: the guests have their networks" "$(reaches c3 "$peer") $(reaches vm 203.0.113.254)" "yes yes"; }
unchanged() { # what, node
    check "$1: interfaces and addresses are unchanged" "$(links "$2")" "$running"
    check_none "$1: so are the packet filters" diff <(echo "$rules") <(filters "$2")
}
refilled() { # what, node
    until_is "$1: the wait ends" nothing waits_for "$2"
    settled "$1: the cluster settles"
    check "$1: it is the same node" "$(self "$2")" "$who"
    unchanged "$@"
    guests_work "$1"
}

flow_start() { # guest, address
    nsenter --net="/run/netns/$1" -- ping -i 0.05 "$2" >"$LAB_DIR/flow" 2>&1 &
    flow=$!
}
# Counts the gaps between the replies, since the last request may be on its way.
flow_check() { # what
    kill -TERM "$flow" && wait "$flow"
    check "$1: no packet is lost" "$(awk -F '[= ]' '/bytes from/ { n++; last = $6 } END { print (n ? last - n : "no reply") }' "$LAB_DIR/flow")" 0
}

scenario_damaged() {
    cluster 3
    check "the identity file is private" "$(stat -c %a "$(dir 3)/identity")" 600
    flow_start c3 "$peer"
    damage 3
    start 3
    refilled "a damaged database" 3
    check "the damaged file is kept" "$(stat -c %s "$(dir 3)/kard.mdb.damaged")" 10000
    check_has "and doctor names it" "$(node 3 doctor)" "kard.mdb.damaged"
    check_has "nothing is set aside while kard runs" "$(on_files 3 restore --from-peers)" "kard is running"

    damage 3
    check_has "the second time, kard names the command" "$(refusal 3)" "karctl restore --from-peers"
    check_has "which works" "$(on_files 3 restore --from-peers)" "is set aside"
    check "and keeps both files" "$(cd "$(dir 3)" && echo kard.mdb.d*)" "kard.mdb.damaged kard.mdb.damaged.2"
    start 3
    refilled "after the command" 3
    flow_check "throughout"

    check "a new container works" "$(reaches c1 "$(container 3 c4)")" yes
    until_is "no voting node is in doubt" true converged 1
    must 3 switch delete lan --force
    check "the uplink gets its own settings back" \
        "$(ip -n n3 -j -4 address show eth2 | gojq -r '.[0] | "\(.mtu) \(.addr_info[0].local)"')" "1500 203.0.113.3"
}

scenario_no_peer() {
    cluster 3
    must 3 node rename n3 third
    until_none "the node is renamed" lacks third self 3
    who=$(self 3)
    stop 1 && stop 2 && stop 3
    rm "$(dir 3)/kard.mdb"
    flow_start c3 "$peer"
    start 3
    check "the node has its latest name" "$(self 3)" "$who"
    said=$(node 3 status)
    check "status fails" $? 1
    check_has "and says why" "$said" "third has lost its database"
    check_has "changes are refused" "$(node 3 switch create new 2>&1)" "has lost its database"
    check_has "so is init" "$(node 3 init 2>&1)" "already"
    node_kill 3
    start 3
    check "it still waits after a crash" "$(waits_for 3)" refilling
    check_has "its own name is not called unknown" "$(node 3 port list --node third 2>&1)" "has lost its database"
    unchanged "meanwhile" 3
    start 1 && start 2
    refilled "when the others return" 3
    flow_check "throughout"
}

scenario_deleted_while_running() {
    cluster 3
    rm "$(dir 3)/kard.mdb"
    must 3 switch create later
    check "the next commit recreates the file" "$(stat -c %a "$(dir 3)/kard.mdb")" 600
    stop 1 && stop 2
    rm "$(dir 3)/kard.mdb"
    stop 3
    start 3
    check "so does a stop, and nothing needs a refill" "$(waits_for 3)" nothing
    check_has "the change is kept" "$(node 3 switch list)" later
}

scenario_overwritten_while_running() {
    cluster 3
    stop 3 && cp "$(dir 3)/kard.mdb" "$LAB_DIR/old.mdb" && start 3
    must 3 switch create later
    settled "a change is made after the copy"
    running=$(links 3) rules=$(filters 3)
    cp "$LAB_DIR/old.mdb" "$(dir 3)/kard.mdb"
    check_has "the next change is refused" "$(node 3 switch create lost 2>&1 </dev/null)" "overwrote the file"
    until_none "the status reports it" lacks "overwrote the file" node 3 status -o json
    until_is "the cluster is not converged" false converged 1
    stop 3
    check_has "the advice works" "$(on_files 3 restore --from-peers; echo "code $?")" "code 0"
    start 3
    refilled "afterwards" 3
}

scenario_unreplicated_memif() {
    local sockets=$KARD_ROOT/run/kard-vale/ports guest
    cluster 3
    vale_start
    echo "vale_dir: ${sockets%/*}" >>"$LAB_DIR/n3/etc/kard/kard.yaml"
    stop 1 && stop 2 && stop 3 && start 3
    must 3 vale create fast
    must 3 port create app --vale fast --type memif
    "${KARD%/*}/karvale-ping" "$sockets/app.sock" --answer >/dev/null 2>&1 &
    guest=$!
    until_none "the guest connects" lacks '"connected"' node 3 port show app -o json
    damage 3
    start 1 && start 2 && start 3
    until_is "a guest without an interface holds the node" unknown-guests waits_for 3
    check_has "which names it" "$(node 3 status)" "unchanged to keep: app"
    check "its port stays" "$(ls "$sockets")" app.sock
    kill "$guest"
    refilled "when it has stopped" 3
    until_none "then the port is removed" ls "$sockets"
}

# kar configures nothing on n2 but a fast switch.
fast_cluster() {
    sockets=$KARD_ROOT/run/kard-vale/ports
    nodes_make 2
    vale_start
    echo "vale_dir: ${sockets%/*}" >>"$LAB_DIR/n2/etc/kard/kard.yaml"
    nodes_join
    must 2 vale create fast
    settled "the cluster is ready"
}
memif_guest() {
    must 2 port create app --vale fast --type memif
    "${KARD%/*}/karvale-ping" "$sockets/app.sock" --answer >/dev/null 2>&1 &
    memif_pid=$!
    until_none "the guest connects" lacks '"connected"' node 2 port show app -o json
}
memif_holds() { # the reason for the wait, the guest's name in the status
    until_is "the node waits" "$1" waits_for 2
    check_has "the status names the guest" "$(node 2 status)" "unchanged to keep: $2"
    check "its port stays" "$(ls "$sockets")" app.sock
    kill "$memif_pid"
    until_is "the wait ends when it has stopped" nothing waits_for 2
    until_none "then the port is removed" ls "$sockets"
}

scenario_fast_switch_only() {
    fast_cluster
    stop 1
    memif_guest
    damage 2
    start 1 && start 2
    memif_holds unknown-guests app
}

scenario_fast_switch_old_database() {
    fast_cluster
    stop 1 && stop 2 && cp "$(dir 2)/kard.mdb" "$LAB_DIR/old.mdb" && start 2
    memif_guest
    stop 2 && restore_unnoticed 2
    start 1 && start 2
    memif_holds unknown-guests app
}

scenario_fast_switch_rejoin() {
    fast_cluster
    memif_guest
    must 2 leave --force
    check_has "join warns" "$(node 2 join "$(token 1)" 2>&1 </dev/null)" "unchanged to keep: guest app"
    memif_holds leftovers "guest app"
}

scenario_fast_switch_veth() {
    fast_cluster
    must 2 port create vm --vale fast --type veth
    ip netns add vm && ip -n n2 link set vm-gst netns vm name eth0 && ip -n vm link set eth0 up
    stop 2
    rm "$(dir 2)/kard.mdb" "$(dir 2)/identity"
    start 2
    check_has "join warns" "$(node 2 join "$(token 1)" --name spare --yes 2>&1)" "unchanged to keep: guest vm"
    check "the interface stays" "$(ifname_of vm -n n2)" vm
    ip -n vm link set eth0 down
    until_is "the wait ends when the guest has stopped" nothing waits_for 2
}

# An interface that kar has not created has no ownership tag.
scenario_fast_switch_existing() {
    fast_cluster
    stop 1
    ip netns add vm && ip -n n2 link add vm up type veth peer name eth0 netns vm && ip -n vm link set eth0 up
    must 2 port create vm --vale fast --type existing
    damage 2
    start 1 && start 2
    until_is "the node waits" unknown-guests waits_for 2
    check_has "the status names the guest" "$(node 2 status)" "unchanged to keep: vm"
    ip -n vm link set eth0 down
    until_is "the wait ends when the guest has stopped" nothing waits_for 2
}

scenario_crashes() {
    cluster 3
    flow_start c3 "$peer"
    stop 3
    rm "$(dir 3)/kard.mdb"
    for pause in 0.01 0.03 0.05 0.08 0.12 0.2 0.3 0.5; do
        node_start 3
        sleep $pause
        node_kill 3
    done
    start 3
    refilled "after crashes" 3
    flow_check "throughout"
}

# Two empty databases are equal, but not complete. One of them is the first node's.
scenario_two_at_once() {
    cluster 3
    flow_start c3 "$peer"
    stop 2 && damage 1 && damage 3
    start 1 && start 3
    sleep 3
    check "both wait" "$(waits_for 1) $(waits_for 3)" "refilling refilling"
    start 2
    refilled "from the third" 3
    flow_check "throughout"
    must 1 overlay create next --node all --underlay eth1
}

scenario_only_voter() {
    cluster 2
    damage 1
    start 1
    until_is "the first node is refilled" nothing waits_for 1
    must 2 overlay create next --node all --underlay eth1
    until_is "it allocates an unused VNI" 2 eval 'ip -n n2 -d -j link | gojq "[.[].linkinfo | select(.info_kind == \"vxlan\").info_data.id] | unique | length"'
    guests_work "afterwards"
}

# kard-guest keeps serving the guests that the empty database does not have.
scenario_tenant() {
    section "a router's guests" vrf || lab_end_skipped
    tenant_cluster 2
    tenant_apply <<<'{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow}}
        {kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.1.0.0/24}}
        {kind: port, name: a, nodes: [n2], spec: {switch: web, type: veth, address: [10.1.0.11]}}
        {kind: port, name: b, nodes: [n2], spec: {switch: web, type: veth, address: [10.1.0.12]}}'
    tenant_guest 2 a dhcp
    check "a guest reaches the outside" "$(reaches a 203.0.113.254)" yes
    flow_start a 203.0.113.254
    stop 1 && damage 2
    start 2
    tenant_guest 2 b dhcp
    check "another one gets its lease meanwhile" "$(waits_for 2) $(reaches b 10.1.0.11)" "refilling yes"
    start 1
    until_is "the wait ends" nothing waits_for 2
    settled "the cluster settles"
    flow_check "throughout"
}

scenario_learning() {
    cluster 3 "learning: gossip"
    flow_start c3 "$peer"
    damage 3
    start 3
    refilled "with learning by gossip" 3
    flow_check "throughout"
}

scenario_point_to_point() {
    cluster 3
    must 1 overlay create pair --underlay eth1 --endpoint node=n2,address=198.51.100.2 --endpoint node=n3,address=198.51.100.3
    guest_make 2 p2 pair 10.2.0.2/24
    guest_make 3 p3 pair 10.2.0.3/24
    check "the tunnel works" "$(reaches p3 10.2.0.2)" yes
    running=$(links 3) rules=$(filters 3)
    flow_start p3 10.2.0.2
    stop 2 && damage 3
    start 3
    until_is "refilled without the other endpoint" nothing waits_for 3
    sleep 1
    start 2
    refilled "with both" 3
    flow_check "throughout"
}

# Only kar configures the address by which the host reaches the others.
scenario_reboot() {
    cluster 3
    must 3 switch create mgmt --node n3 --uplink eth0 --address 192.0.2.3/24
    settled "the address is kar's"
    damage 3
    for link in $(ip -n n3 -j link | gojq -r '.[].ifname | select(test("^(lo|eth[012])$") | not)'); do
        ip -n n3 link delete "$link" 2>/dev/null
    done
    ip -n n3 address flush dev eth0 && ip -n n3 address flush dev eth1
    start 3
    until_is "the host builds its last network, and is refilled" nothing waits_for 3
    until_is "the overlay returns" web ifname_of web -n n3
    check_has "the address is there" "$(ip -n n3 address show mgmt)" 192.0.2.3/24
}

scenario_unreplicated() {
    cluster 3
    stop 1 && stop 2
    guest_make 3 late lan 203.0.113.98/24
    damage 3
    start 1 && start 2 && start 3
    until_is "a guest whose port nobody has received holds the node" unknown-guests waits_for 3
    check_has "which names it" "$(node 3 status)" "unchanged to keep: late"
    stop 3 && start 3
    until_is "also after a restart" unknown-guests waits_for 3
    check "the guest works" "$(reaches late 203.0.113.254)" yes
    ip -n late link set eth0 down
    refilled "when it has stopped" 3
}

# As after a disk snapshot was rolled back: kard is not told.
scenario_old_database_alone() {
    nodes_make 1
    nodes_join
    must 1 switch create lan --address 10.1.0.1/24
    stop 1 && cp "$(dir 1)/kard.mdb" "$LAB_DIR/old.mdb" && start 1
    guest_make 1 late lan 10.1.0.2/24
    stop 1 && restore_unnoticed 1 && start 1
    until_is "a guest that the database lacks holds the only node" unknown-guests waits_for 1
    check_has "which names it" "$(node 1 status)" "unchanged to keep: late"
    check "the guest works" "$(reaches late 10.1.0.1)" yes
    ip -n late link set eth0 down
    until_is "the wait ends when it has stopped" true converged 1
    check_none "then its interface is removed" ip -n n1 link show master lan
}

scenario_old_database_lacks_an_edit() {
    nodes_make 1
    nodes_join
    must 1 switch create lan --address 10.1.0.1/24
    must 1 switch create quarantine
    guest_make 1 a lan 10.1.0.2/24
    guest_make 1 b lan 10.1.0.3/24
    stop 1 && cp "$(dir 1)/kard.mdb" "$LAB_DIR/old.mdb" && start 1
    check "a restart is no restore" "$(waits_for 1) $(reaches a 10.1.0.3)" "nothing yes"
    must 1 port set b --switch quarantine --yes
    stop 1 && cp "$LAB_DIR/old.mdb" "$(dir 1)/kard.mdb" && start 1
    until_is "a copy that is restored by hand is noticed" restored waits_for 1
    check_has "the status warns of lost edits" "$(node 1 status -o json)" "are then undone"
    stop 1 && start 1
    check "also after another restart, and the guests stay apart" "$(waits_for 1) $(pings a 10.1.0.3)" "restored no"
    must 1 restore --alone
    until_is "until the operator accepts it" yes reaches a 10.1.0.3
}

scenario_removed() {
    cluster 3
    damage 3
    must 1 node remove n3 --force
    start 3
    until_none "the node learns of its removal" lacks '"removed": true' node 3 status -o json
    must 3 leave --force
    unchanged "after leaving" 3
    check_has "join names the container" "$(node 3 join "$(token 1)" 2>&1 </dev/null)" "disconnects running guests"
    unchanged "after the refusal" 3
    check "the local guest works" "$(reaches vm 203.0.113.254)" yes
    must 3 join "$(token 1)"
    until_is "--yes goes on" nothing waits_for 3
}

scenario_single() {
    cluster 1
    damage 1
    check_has "kard advises a backup" "$(refusal 1)" "no other node has a copy"
    check_has "the command asks for --force" "$(on_files 1 restore --from-peers)" "nothing was changed"
    check_has "and works with it" "$(on_files 1 restore --from-peers --force)" "is set aside"
    start 1
    check_has "status has the next steps" "$(node 1 status)" "karctl leave --force && karctl init && karctl import --kept"
    must 1 leave --force
    check_has "init names the guests" "$(node 1 init 2>&1 </dev/null)" "disconnects running guests"
    unchanged "so far" 1
    guests_work "so far"
    must 1 init
    must 1 import --kept
    check "the host's network is managed again" "$(node 1 switch list -o name)" lan
    check "and works" "$(reaches n1 203.0.113.254)" yes
}

# The backup is older than the switch, whose uplink's addresses only the damaged database knew.
scenario_backup() {
    cluster 3
    must 3 switch delete lan --force
    on_files 3 backup "$LAB_DIR/backup" >/dev/null
    must 3 switch create lan --node n3 --uplink eth2 --mtu 1400
    guests_work "on the new switch"
    settled "the others have the switch"
    running=$(links 3) rules=$(filters 3)
    damage 3
    out=$(on_files 3 restore "$LAB_DIR/backup")
    check_has "a backup is restored" "$out" "is restored"
    check_has "with a warning of what it undoes" "$out" "running guests can lose their filters"
    start 3
    refilled "from a backup" 3
}

# The old changes come with ledger entries that n1 decides alone, so it must be the only voter.
scenario_compacted() {
    cluster 2
    must 1 cluster set --history-days 1000 # or a part is compacted before all has arrived
    settled "all keep the history"
    stop 1
    "$(dirname "$KARD")/../tests/netns/netns_old_history" "$(dir 1)" n1 10 1500
    start 1
    settled "all have the old changes"
    must 1 cluster set --history-days 30
    for i in 1 2; do until_none "n$i compacts them" lacks '"collected": 1500' node $i status -o json; done
    damage 2
    start 2
    refilled "from a snapshot" 2
}

# The ledger has a second generation, and the first node is gone.
scenario_lost_quorum() {
    cluster 3
    nodes_acceptors 3
    stop 1 && stop 2
    until_none "the others are removed as lost" eval 'node 3 node remove n1 n2 --lost --force --yes >/dev/null 2>&1 || { sleep 2; echo no; }'
    rm -r "$(dir 2)"
    start 2
    must 2 join "$(token 3)" --name next
    until_is "a new node is in sync" true eval 'node 3 status -o json | gojq "[.nodes[] | select(.self | not).in_sync] | all"'
    must 2 accept
    damage 3
    start 3
    until_is "the node is refilled" nothing waits_for 3
    check "as itself" "$(self 3)" "$who"
    check "the local guest works" "$(reaches vm 203.0.113.254)" yes
    must 3 switch create both --node all
}

# The release does not know the identity file, which is out of date when this version returns.
scenario_downgrade() {
    cluster 3
    stop 3
    KARD=$release_kard start 3
    must 3 node rename n3 third
    until_none "the release renames the node" lacks third self 3
    settled "all know that"
    who=$(self 3) running=$(links 3)
    damage 3
    start 3
    refilled "from the old identity file" 3
    stop 3
    KARD=$release_kard start 3
    must 3 leave --force
    stop 3 && start 3 && stop 3
    check "after the release has left, the key is deleted" "$(grep -c sponsor "$(dir 3)/identity")" 0
}

scenario_copied_disk() {
    cluster 3
    stop 3
    echo 1111 >"$LAB_DIR/n3/etc/machine-id"
    start 3 && damage 3
    echo 2222 >"$LAB_DIR/n3/etc/machine-id"
    check_has "a copy is not refilled automatically" "$(refusal 3)" "is corrupt"
    check_has "nor by the command" "$(on_files 3 restore --from-peers)" "from another host"
    cp -a "$(dir 3)" "$LAB_DIR/saved"
    rm "$(dir 3)/kard.mdb"
    start 3
    check "without a database it is a new node" "$(self 3)" null
    stop 3
    cp "$LAB_DIR/saved/"{identity,kard.mdb} "$(dir 3)"
    check_has "the operator may know better" "$(on_files 3 restore --from-peers --force)" "is set aside"
    start 3
    refilled "with --force" 3
}

scenario_identity_lost_too() {
    cluster 3
    flow_start c3 "$peer"
    damage 3
    truncate -s 100 "$(dir 3)/identity"
    check_has "kard advises a replacement" "$(refusal 3)" "join under another name"
    mv "$(dir 3)/kard.mdb" "$LAB_DIR/damaged"
    start 3
    check_has "join warns" "$(node 3 join "$(token 1)" --name spare --yes 2>&1)" "leaves its kernel unchanged"
    node_kill 3
    start 3
    until_is "and the node holds, also after a crash" leftovers waits_for 3
    unchanged "meanwhile" 3
    until_none "the old node is known to have stopped" lacks stopped node 3 node list
    must 3 node replace n3
    who=$(self 3)
    refilled "after the replacement" 3
    flow_check "throughout"
}

scenario_init() {
    cluster 2
    flow_start c3 "$peer"
    stop 2
    rm -r "$(dir 2)"
    start 2
    check_has "init warns" "$(node 2 init --yes 2>&1)" "address 198.51.100.2"
    unchanged "after init" 2
    flow_check "throughout"
    must 2 accept
    until_is "the operator can accept the loss" "" eval 'ip -n n2 -4 -o address show eth1'
}

# The advice for a removed node, a clone, a split brain and a used-up quota.
scenario_leave_and_join() {
    cluster 3
    flow_start vm 203.0.113.254
    must 3 leave --force
    check_has "join names the container" "$(node 3 join "$(token 1)" 2>&1 </dev/null)" "disconnects running guests"
    unchanged "after the refusal" 3
    stop 3
    check "the key is gone" "$(grep -c sponsor "$(dir 3)/identity")" 0
    rm "$(dir 3)/kard.mdb"
    start 3
    check "the kept network outlives the database" "$(node 3 status -o json | gojq -c '[.node, .kept.objects]')" "[null,3]"
    token 1 >"$LAB_DIR/token" && mv "$LAB_DIR/token" "$(dir 3)/join-token"
    until_is "a join that asks nobody holds" leftovers waits_for 3
    unchanged "meanwhile" 3
    ip netns delete c3
    until_is "until the container has stopped" nothing waits_for 3
    must 3 import --kept
    flow_check "the local guest"
}

if [ -z "${SCENARIO:-}" ] && [ $# != 1 ]; then
    # shellcheck disable=SC2046 # one word each
    run_together $([ $# = 0 ] && all_scenarios || echo "$@")
else
    "scenario_${SCENARIO:-$1}"
    check_none "no faults in the logs" nodes_log_faults
fi
lab_end
