#!/usr/bin/env bash
# The guards and exits of backup, restore and a kept network. lifecycle_test.sh has their usual course.
#
# test: netns 15s 20%
here=$(dirname "$0")
unset KAR_KARCTL # karctl backup runs the kard of its own build
. "$here/lib.sh"
. "$here/nodes.sh"

nodes_make 2
nodes_wire eth1
nodes_join
on_files() { KARD_ROOT=$LAB_DIR/n$1 "$KARCTL" "${@:2}" 2>&1; }
start() { node_start "$1" && node_ready "$1"; }
metric() { node 2 metrics | sed -n "s/^kar_$1 //p"; }
backup=$LAB_DIR/backup

node 2 switch create lan --uplink eth1 --address 10.66.0.2/24 >/dev/null || exit 1
check_has "a backup of a running node" "$(on_files 2 backup "$backup")" "written and verified"
check "is private" "$(stat -c %a "$backup")" 600
check_has "and is not overwritten" "$(on_files 2 backup "$backup")" "exists"
on_files 1 backup "$backup.n1" >/dev/null
mkdir "$LAB_DIR/full" && mount -t tmpfs -o size=8k none "$LAB_DIR/full" || exit 1
check_has "a full disk" "$(on_files 2 backup "$LAB_DIR/full/backup")" "No space left"
check_none "leaves no file" ls "$LAB_DIR/full"
umount "$LAB_DIR/full"
node 2 port create newer --switch lan >/dev/null || exit 1
check_has "no restore while kard runs" "$(on_files 2 restore "$backup")" "kard is running"

node_kill 1
node_kill 2
head -c 10000 "$backup" >"$backup.cut"
: >"$backup.empty"
for file in "$backup".{cut,empty} "$0"; do
    check_has "nor of ${file##*/}" "$(on_files 2 restore "$file")" "not a usable backup"
done
check_has "nor of another node" "$(on_files 2 restore "$backup.n1")" "not of this node"
check_has "a restore" "$(on_files 2 restore "$backup")" "is restored"
start 2
node_kill 2
start 2
until_none "the node waits, also after a restart" lacks "older than its running network" node 2 status
check "and removes nothing" "$(ifname_of newer -n n2) $(metric awaiting_sync)" "newer 1"
node 2 restore --alone >/dev/null
until_none "until it is told to" ifname_of newer -n n2

check_has "leave names what is kept" "$(node 2 leave --force 2>&1)" "former cluster: switch lan"
node_kill 2
ip -n n2 link delete lan
start 2
until_none "it is restored without a cluster" lacks 10.66.0.2/24 ip -n n2 address
check "its metric" "$(metric kept_objects)" 1
check_has "it can be released" "$(node 2 release --kept)" "not restored after it"
check "and keeps running" "$(ifname_of lan -n n2)" lan
check_none "no faults in the logs" nodes_log_faults
lab_end
