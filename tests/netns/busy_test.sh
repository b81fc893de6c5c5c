#!/usr/bin/env bash
# A node that makes and removes many interfaces goes on answering: the others never suspect it, and
# karctl is answered there meanwhile. Each switch takes the kernel some 20 ms to remove.
#
#      n1, n3 ── eth0 ── n2    150 switches, one of them with 800 TAPs
#
# test: netns 15s 85%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
switches=150 taps=800

documents() {
    for ((i = 1; i <= switches; i++)); do
        echo "{\"kind\": \"switch\", \"name\": \"sw$i\", \"nodes\": \"n2\"}"
    done
    for ((i = 1; i <= taps; i++)); do
        echo "{\"kind\": \"port\", \"name\": \"t$i\", \"nodes\": \"n2\", \"spec\": {\"switch\": \"sw1\"}}"
    done
}
there() { ip -n n2 -j link | gojq 'map(select(.ifname | test("^(sw|t)[0-9]+$"))) | length'; }

# Asks n2 for its status until the process has ended. `bench_agent busy` measures the longest wait.
ask_while() { # process
    unanswered=0 asked=0
    while kill -0 "$1" 2>/dev/null; do
        node_answers 2 || unanswered=$((unanswered + 1))
        asked=$((asked + 1))
        sleep 0.05
    done
    wait "$1"
}

nodes_make 3
nodes_join
nodes_settle 30
node 1 cluster set --switches-per-node-max 1000 >/dev/null
nodes_settle 30
documents | gojq -s . >"$LAB_DIR/many.json"
gojq 'map({op: "delete", kind, name})' "$LAB_DIR/many.json" >"$LAB_DIR/none.json"
for i in 1 3; do
    node $i watch >"$LAB_DIR/watch$i" 2>&1 &
    watches+=($!)
done

node 2 apply --yes --timeout 5m -f "$LAB_DIR/many.json" >"$LAB_DIR/made" 2>&1 &
ask_while $!
check "everything is made" "$? $(there)" "0 $((switches + taps))"
check "status answers meanwhile ($asked times)" "$unanswered $((asked > 1))" "0 1"

node 2 apply --yes --timeout 5m -f "$LAB_DIR/none.json" >"$LAB_DIR/removed" 2>&1 &
ask_while $!
check "everything is removed" "$? $(there)" "0 0"
check "and while it is removed ($asked times)" "$unanswered $((asked > 1))" "0 1"

check_none "nobody ever suspects it" found -h suspect "$LAB_DIR"/watch[13] "$LAB_DIR"/n[13].log
kill "${watches[@]}"
nodes_stop
lab_end
