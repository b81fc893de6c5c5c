#!/usr/bin/env bash
# A new host and a cluster of version 0.2: the dry run of a join is refused clearly, and the join works.
here=$(dirname "$0")
. "$here/release.sh"
release_build abe17c4
. "$here/lib.sh"
. "$here/nodes.sh"

nodes_make 2
KARD=$release_kard KARCTL=$release_karctl nodes_n=1 nodes_join
node_start 2
node_ready 2
token=$(node 1 token create -o name)

out=$(node 2 join "$token" --dry-run 2>&1)
check "the dry run fails" $? 1
check_has "and says why" "$out" "does not support join --dry-run"
check "the token is unused" "$(node 1 token list -o json | gojq -r '.[0].state')" open
check "nobody was admitted" "$(node 1 node list -o name | xargs)" n1
node 2 join "$token" >/dev/null 2>&1 </dev/null
check "the join works" "$? $(node 1 node list -o name | xargs)" "0 n1 n2"

nodes_stop
check_none "no faults in the logs" nodes_log_faults
lab_end
