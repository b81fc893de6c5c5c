#!/usr/bin/env bash
# Nine clients edit two objects through three nodes. concurrent_clients.py records their requests and
# replies, and compares them with what the nodes have in the end.
#
# The cluster begins on a released version, and is upgraded node by node. On 0.3 that check has to fail.
#
# test: netns 70s 90% RELEASE=7df7290e
# test.0_4: netnslong 70s 90% RELEASE=d363fe49
# test.0_3: netnslong 70s 90% RELEASE=3d4af2d
# kernel: any
# packages: python3
here=$(dirname "$0")
. "$here/release.sh"
release_build "${RELEASE:=7df7290e}"
declare -A versions=([d363fe49]=0.4 [7df7290e]=0.5)
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
sockets=("$LAB_DIR"/n{1,2,3}/run/kard/kard.sock)

objects_make() { # name
    must 1 switch create "$1" --node all --ageing-s 100
    must 1 firewall create "$1-list"
}
clients() { /usr/bin/python3 "$here/concurrent_clients.py" run "$LAB_DIR/$1.jsonl" "$@"; } # name, edits, sockets
untrue_replies() { /usr/bin/python3 "$here/concurrent_clients.py" check "$LAB_DIR/$1.jsonl" "$1" "${sockets[@]}"; }
replies() { gojq -s "map(select($2)) | length" "$LAB_DIR/$1.jsonl"; } # name, filter
in_sync() { # when
    nodes_settle 120
    check "the cluster is in sync $1" "$nodes_lack" ""
}
upgrade() { # number
    kill -TERM "${node_pid[$1]}"
    wait "${node_pid[$1]}"
    node_start "$1"
    node_ready "$1"
    in_sync "after the upgrade of n$1"
    check "guests still reach each other" "$(reaches g1 10.1.0.203)" yes
}
levels() { node "$1" status -o json | gojq -r '[.nodes | sort_by(.name)[].feature_level] | join(" ")'; }

# --- the release, and the upgrade -------------------------------------------------------------------
nodes_make 3
nodes_wire eth1
ip address add 192.0.2.100/24 dev eth0
echo "web_listen: 192.0.2.2" >>"$LAB_DIR/n2/etc/kard/kard.yaml"
KARD=$release_kard KARCTL=$release_karctl nodes_join
must 1 nic set eth1 --node all --address-pool 198.51.100.0/24 # so the stores have format 4
must 1 overlay create lan --node all --underlay eth1 --subnet 10.1.0.0/24
for i in 1 3; do guest_make $i g$i lan 10.1.0.20$i/24; done
if [ "$RELEASE" = 3d4af2d ]; then
    objects_make old
    clients old 12 "${sockets[@]}"
    in_sync "on version 0.3"
    check_has "the check notices that version 0.3 loses edits" "$(untrue_replies old)" "the list has"
    must 1 firewall delete old-list
    must 1 switch delete old
fi

upgrade 2
upgrade 3
if [ "$RELEASE" = 3d4af2d ]; then
    until_is "the new nodes know each level" "0.3 0.6 0.6" levels 3
    objects_make mixed
    clients mixed 6 "${sockets[@]:1}"
    in_sync "with two versions"
    check_none "edits through the new nodes are not lost" untrue_replies mixed
    check "nor do they conflict" "$(node 1 conflicts)" "no conflicts"
    check "their replies name the old node" "$(replies mixed '.reply.result and .reply.result.unasked != ["n1"]')" 0
    check_has "a new node answers a current read about an old one, and warns" \
        "$(node 2 port list --node n1 --where switch=lan --current 2>&1)" "latest changes of n1 may be missing"
else
    until_is "the new nodes know each level" "${versions[$RELEASE]} 0.6 0.6" levels 3
    objects_make mixed
    clients mixed 6 "${sockets[@]}"
    in_sync "with two versions"
    check_none "edits through both versions are not lost" untrue_replies mixed
    check "both versions take turns" "$(replies mixed .reply.result.unasked) $(node 1 conflicts)" "0 no conflicts"
fi
must 1 firewall add-rule mixed-list --in udp=1
must 2 firewall remove-rule mixed-list --in udp=1 --idempotency-key before-upgrade
before=$(node 1 export firewall switch overlay nic port)
upgrade 1
check "the upgrade keeps the configuration" "$(node 1 export firewall switch overlay nic port)" "$before"
check "an old node has stored the idempotency key" \
    "$(node 1 firewall remove-rule mixed-list --in udp=1 --idempotency-key before-upgrade -o json | gojq .repeated)" true
for i in 1 2 3; do until_is "n$i sees only the new level" "0.6 0.6 0.6" levels $i; done

# --- a connected cluster ----------------------------------------------------------------------------
objects_make whole
clients whole 15 "${sockets[@]}"
in_sync "after concurrent edits"
check "every request was answered" "$(replies whole .reply)" 135
check "every node could be asked" "$(replies whole .reply.result.unasked)" 0
check "clients did compete" "$(($(replies whole '.reply.error.code == "stale"') > 0))" 1
check_none "the counter and the list are exact" untrue_replies whole

# --- kills and partitions ---------------------------------------------------------------------------
has_more() { [ "$(replies faults "$1" 2>/dev/null)" -ge "$2" ] 2>/dev/null; } # filter, count
edits_continue() {                                                            # what, filter
    wait_until has_more ".reply.result and $2" $(($(replies faults ".reply.result and $2") + 5))
    check "$1" $? 0
}
nodes_acceptors 3
objects_make faults
touch "$LAB_DIR/faults.jsonl"
clients faults 0 "${sockets[@]}" &
running=$!
edits_continue "the clients have begun" true
node_kill 2
node_start 2
edits_continue "a node that was killed takes edits again" '.node == 2'
node_kill 1
edits_continue "edits continue without the grantor" '.reply.result.unasked == ["n1"]'
node_start 1
edits_continue "the grantor returns" '.node == 1 and .reply.result.unasked == null'
ip link set eth0-3 nomaster
edits_continue "a node that is cut off takes edits, and says so" '.port and (.reply.result.unasked | length) == 2'
edits_continue "so do the others" '.port and .reply.result.unasked == ["n3"]'
node 3 switch show absent --current >/dev/null 2>&1
check "a current read on that node exits with 4, not 5" $? 4
ip link set eth0-3 master eth0
edits_continue "later edits report the conflict" 'any(.reply.result.warnings[]; .detail == "open-conflict")'
touch "$LAB_DIR/faults.jsonl.stop"
wait $running
check "every request was answered in the end" $? 0
in_sync "after the faults"
check_none "every acknowledged edit is in effect, was built upon, or is an open conflict" untrue_replies faults
check_has "show lists the conflict" "$(node 2 firewall show faults-list)" "karctl conflicts resolve firewall faults-list"

# --- many clients -----------------------------------------------------------------------------------
token=$(node 2 api-token create crowd --role write -o json | gojq -r .token)
check "a hundred simultaneous clients are served" \
    "$(/usr/bin/python3 "$here/concurrent_clients.py" crowd 100 192.0.2.2:8748 "$token")" '{"active active active": 100}'

ip link set eth0-3 nomaster
is_unreachable() { [[ $(node 1 node list) == *unreachable* ]]; }
wait_until is_unreachable
check_has "the removal of a node that is cut off warns of its changes" \
    "$(node 1 node remove n3 2>&1)" "changes that exist only on n3 are discarded"

nodes_stop
check_none "no faults in the logs" nodes_log_faults
lab_end
