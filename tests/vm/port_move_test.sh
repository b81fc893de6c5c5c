#!/usr/bin/env bash
# `port move` follows a real QEMU guest through a migration that fails and one that succeeds, after
# which the source's QEMU keeps running.
#
#     guest ── t0 (TAP) ───────── red ── n1 ═══ n2 ── red ── db
#           ── v0 (vhost-user) ── fast ──┘
#
# test: guests 60s 150%
here=$(dirname "$(readlink -f "$0")")
if [ -z "${LAB_INSIDE:-}" ]; then
    "$here/../../lab/vm" fetch >/dev/null || exit 1 # while there is a network
    KAR_BUILD=${KAR_BUILD:-$here/../../build/dev}
    export KARD=$KAR_BUILD/src/kard KARCTL=$KAR_BUILD/cli/karctl
fi
. "$here/../netns/lib.sh"
. "$here/../netns/nodes.sh"
. "$here/../netns/guests.sh"
. "$here/guests.sh"

ports=(t0 v0)
declare -A mover

presence() { # the same for both ports, or it is two lines
    node 2 port list -o json |
        gojq -r 'map(select(.name != "db") | [.status | to_entries[] | "\(.key):\(.value.presence)"] | sort | join(" ")) | unique[]'
}
migrate_to() {
    until_none "$1 listens" test -S "$LAB_DIR/$1.migration"
    guest_qmp source migrate "{\"uri\":\"unix:$LAB_DIR/$1.migration\"}" >/dev/null
}
why_begins() { node "$1" why web1 -o json | gojq -r .node; }
both_reached() { echo "$(reaches db 10.1.0.1) $(reaches db 10.1.1.1)"; }

qemu-system-x86_64() { exec nsenter --net="/run/netns/n$host" -- qemu-system-x86_64 "$@"; }
# vectors=0: QEMU 7.2 crashes with MSI-X and vhost-user under emulation.
qemu_start() { # name, node, options
    host=$2
    guest_start "$1" \
        -netdev tap,id=t0,ifname=t0,script=no,downscript=no -device virtio-net-pci,netdev=t0,mac=52:54:00:00:00:01,romfile=,vectors=0 \
        -chardev "socket,id=v0,path=$LAB_DIR/n$2/run/kard-vale/ports/v0.sock" \
        -netdev vhost-user,id=v0,chardev=v0 -device virtio-net-pci,netdev=v0,mac=52:54:00:00:00:02,romfile=,vectors=0 "${@:3}"
}

guests_prepare
nodes_make 2
nodes_wire eth1 198.51.100
for i in 1 2; do KARD_ROOT=$LAB_DIR/n$i vale_start nsenter --net=/run/netns/n$i --; done
nodes_join
must 1 overlay create red --underlay eth1 --no-wait --endpoint=node=n{1\,address=198.51.100.1,2\,address=198.51.100.2}
until_none "the overlay is up" lacks '"converged": true' node 1 status -o json
must 1 vale create fast --node all --overlay red --no-wait
guest_make 2 db red 10.1.0.3/24 10.1.1.3/24
must 1 port create t0 --switch red --owner web1 --no-wait
must 1 port create v0 --vale fast --type vhost-user --owner web1 --no-wait
until_none "the ports are ready" lacks '["active","active"]' \
    eval "node 1 port list -o json | gojq -c '[.[].status.n1.state | values]'"

qemu_start source 1
guest_answer source
guest source 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore;
    for i in 0 1; do ip address add 10.1.$i.1/24 dev eth$i; ip link set eth$i up; done'
check "the guest is reached" "$(both_reached)" "yes yes"

for port in "${ports[@]}"; do
    node 1 port move "$port" --to n2 >"$LAB_DIR/$port.move" 2>&1 &
    mover[$port]=$!
done
until_is "the new node is added" "n1:running n2:none" presence

# The target has all of the guest, and dies before it runs it.
qemu_start failing 2 -incoming "unix:$LAB_DIR/failing.migration" -S
until_is "a QEMU that waits for the guest is on standby" "n1:running n2:standby" presence
until_is "why begins at the source" n1 why_begins 2
migrate_to failing
until_none "the migration completes" lacks postmigrate guest_qmp source query-status
until_is "the guest runs nowhere" "n1:standby n2:standby" presence
sleep 6 # longer than a move waits for a source that lingers
guest_stop failing
guest_qmp source cont >/dev/null
until_is "the guest is back, and has kept its ports" "n1:running n2:none" presence
check "and its network" "$(both_reached)" "yes yes"

qemu_start target 2 -incoming "unix:$LAB_DIR/target.migration"
until_is "the next QEMU is on standby" "n1:running n2:standby" presence
migrate_to target
for port in "${ports[@]}"; do
    wait "${mover[$port]}"
    check_has "$port has moved" "$(cat "$LAB_DIR/$port.move")" "port $port has moved to n2"
done
check_has "while the source still runs" "$(guest_qmp source query-status)" postmigrate
until_is "the old node is dropped" "n2:running" presence
check "the guest is reached on its new node" "$(both_reached)" "yes yes"
until_is "why follows it" n2 why_begins 1

check_none "no log shows a fault" nodes_log_faults
nodes_stop
lab_end
