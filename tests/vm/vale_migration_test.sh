#!/usr/bin/env bash
# A QEMU guest migrates five times between two nodes, and is saved to a file and restored, while it
# verifies every byte of two TCP streams. Then the dirty page log is broken on purpose, and the same
# verification must fail. `port move` takes the ports along.
#
#     sender ── overlay net ─┬─ fast on n1 ─┬─ vm0: split rings, 2 queue pairs; the guest announces itself
#                            └─ fast on n2 ─┴─ vm1: packed rings; the switch announces it by RARP
#
# test: guests 120s 200%
here=$(dirname "$(readlink -f "$0")")
if [ -z "${LAB_INSIDE:-}" ]; then
    "$here/../../lab/vm" fetch >/dev/null || exit 1 # while there is a network
    KAR_BUILD=${KAR_BUILD:-$here/../../build/dev}
    export KARD=$KAR_BUILD/src/kard KARCTL=$KAR_BUILD/cli/karctl
fi
. "$here/../netns/lib.sh"
. "$here/../netns/nodes.sh"
. "$here/guests.sh"

at=1 vm=a0 runs=0 # the guest's node and its QEMU
vale_pids=() senders=()
reconnect=$(guest_reconnect_option)
# An emulating QEMU 7.2 misses writes of the guest's own CPUs in a migration, unless the size of the
# memory is no multiple of 256 KiB.
guest_memory=$((192 * 1024 + 8))K

must() { "$@" >"$LAB_DIR/out" 2>&1 || { echo "FAILED  $*" && cat "$LAB_DIR/out" && exit 1; }; }
create() { # kind, name, options
    must node 1 "$1" create "${@:2}" --no-wait
    nodes_settle 120 || { echo "FAILED  $1 $2 is not applied: $nodes_lack" && exit 1; }
}
port_shows() { node "$1" port show "$2" -o json | gojq -r ".live.n$1.$3"; } # node, port, member

await() { # what, expected, command…
    until_is "$@"
    [ "$none_said" = "$2" ] || guest_is_lost "$vm" "the test cannot continue"
}

node_vale_start() { # node, options
    mkdir -p "$LAB_DIR/n$1/run/kard-vale"
    KAR_POINT=$LAB_DIR/point nsenter --net="/run/netns/n$1" "$KARD-vale" --dir "$LAB_DIR/n$1/run/kard-vale" \
        "${@:2}" >>"$LAB_DIR/n$1-vale.log" 2>&1 &
    vale_pids[$1]=$!
}

# vectors=0: QEMU 7.2 crashes with MSI-X and vhost-user under emulation.
qemu_start() { # name, node, further options
    local n options=() queues=(2 1) device=("mq=on" "packed=on,guest_announce=off")
    for n in 0 1; do
        options+=(-chardev "socket,id=c$n,path=$(port_shows "$2" "vm$n" socket),$reconnect"
            -netdev "vhost-user,id=n$n,chardev=c$n,queues=${queues[n]}"
            -device "virtio-net-pci,romfile=,vectors=0,netdev=n$n,mac=02:00:00:00:00:a$n,host_mtu=$mtu,${device[n]}")
    done
    guest_start "$1" "${options[@]}" "${@:3}"
}

# --- the streams ---

# `flows` returns when both streams have advanced by more than the receivers leave unread.
guest_functions='
    flows() { for n in 0 1; do read was rest </tmp/stream.500$n; is=0;
        until [ $is -gt $((was + 200000)) ]; do usleep 100000; read is rest </tmp/stream.500$n; done; done; };
    wrong() { read x x a x </tmp/stream.5000; read x x b x </tmp/stream.5001; echo $((a + b)); }'

streams_start() {
    local n
    must guest "$vm" 'rm -f /tmp/stream.*; for n in 0 1; do guest_tool receive 500$n >/tmp/result$n 2>&1 & done;
        until [ -e /tmp/stream.5000 -a -e /tmp/stream.5001 ]; do usleep 100000; done'
    for n in 0 1; do
        nsenter --net=/run/netns/sender "$guest_tool" send "10.0.$n.2" "500$n" 500000 >"$LAB_DIR/sent$n" 2>&1 &
        senders[n]=$!
    done
    must guest "$vm" flows
}

# --- migration ---

migration() { guest_qmp "$vm" query-migrate | gojq -r ".return | $1"; }
run_state() { guest_qmp "$vm" query-status | gojq -r .return.status; }
tune() { must guest_qmp "$vm" migrate-set-parameters "{\"max-bandwidth\":$1,\"downtime-limit\":$2}"; }
announced() { sort -u "$LAB_DIR/announcements" | xargs; }
port_moved() { # port; prints its nodes
    node "$at" port move "$1" --to "n$at" --timeout 1m >/dev/null 2>&1
    node "$at" port show "$1" -o json | gojq -r '[.nodes] | flatten | join(",")'
}
logging_ports() { node "$at" metrics | grep -c '^kar_vale_port_dirty_logging{.*} 1$' || :; }

# The migration crawls until migration_finish.
migration_begin() {
    local port
    for port in vm0 vm1; do
        must node "$at" port move $port --to n$((3 - at)) --no-wait
        await "$port is on the target too" waiting port_shows $((3 - at)) $port connection
    done
    target=a$((++runs))
    qemu_start "$target" $((3 - at)) -incoming "unix:$LAB_DIR/$target.migration"
    must guest_qmp "$target" query-status
    tune 100000 1
    must guest_qmp "$vm" migrate "{\"uri\":\"unix:$LAB_DIR/$target.migration\"}"
    await "the migration begins" active migration .status
}

# All memory is copied before the last frames arrive, so only the log can tell QEMU about them.
migration_finish() {
    local port
    : >"$LAB_DIR/announcements"
    tune 1000000000 1
    await "the first pass ends" true migration '.status == "completed" or .ram."dirty-sync-count" > 2'
    tune 1000000000 1000
    await "the migration completes" completed migration .status
    guest_stop "$vm"
    vm=$target at=$((3 - at))
    await "the guest runs on n$at" running run_state # its serial line loses input until then
    must guest "$vm" flows
    for port in vm0 vm1; do await "$port has moved" "n$at" port_moved $port; done
}

migration_ends_well() { # what
    migration_finish
    check "$1: no byte is wrong" "$(guest "$vm" wrong)" 0
    await "$1: both NICs are announced" "ARP 02:00:00:00:00:a0 RARP 02:00:00:00:00:a1" announced
}

guests_prepare
nodes_make 2
nodes_wire eth1
node_vale_start 1
node_vale_start 2
nodes_join
must nodes_address eth1 198.51.100
create overlay net --node all --underlay eth1
create vale fast --node all --overlay net
create port vm0 --node n1 --vale fast --type vhost-user
create port vm1 --node n1 --vale fast --type vhost-user
create port peer --node n1 --switch net --type veth
await "the ports exist" waiting port_shows 1 vm1 connection
mtu=$(port_shows 1 vm0 guest_mtu)
ip netns add sender
must ip -n n1 link set peer-gst netns sender name eth0 mtu "$mtu" up
for n in 0 1; do must ip -n sender address add "10.0.$n.1/24" dev eth0; done
nsenter --net=/run/netns/sender "$guest_tool" announcements >>"$LAB_DIR/announcements" &

qemu_start "$vm" "$at"
guest_answer "$vm"
must guest "$vm" "$guest_functions"'; echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore;
    for n in 0 1; do ip address add 10.0.$n.2/24 dev eth$n; ip link set eth$n up; done'
streams_start

check "no port logs before a migration" "$(logging_ports)" 0
migration_begin
await "the metric shows that both ports log" 2 logging_ports
check_has "port show mentions the migration" "$(node "$at" port show vm0)" "logs dirty pages"
migration_ends_well "a plain migration"

migration_begin
await "the ports log" true port_shows "$at" vm1 dirty_logging
must guest_qmp "$vm" migrate_cancel
await "the migration is cancelled" cancelled migration .status
guest_stop "$target"
await "no port logs after that" 0 logging_ports
migration_begin
migration_ends_well "after a cancelled migration"

migration_begin
must guest_qmp "$vm" stop
must guest_qmp "$vm" cont
must guest "$vm" flows
migration_ends_well "with a pause of the guest"

migration_begin
kill -KILL "${vale_pids[at]}"
wait "${vale_pids[at]}" 2>/dev/null
node_vale_start "$at"
must guest "$vm" flows
migration_ends_well "with a crash of kard-vale"
downs=$(guest "$vm" 'cat /sys/class/net/eth0/carrier_down_count')

migration_begin
await "the ports log" 2 logging_ports
old=${vale_pids[at]}
node_vale_start "$at" --replace
wait "$old"
must guest "$vm" flows
check "the guest stays connected through an upgrade" "$(guest "$vm" 'cat /sys/class/net/eth0/carrier_down_count')" "$downs"
migration_ends_well "with an upgrade of kard-vale"

# As virsh save and virsh restore do it.
must guest_qmp "$vm" stop
tune 1000000000 1000
must guest_qmp "$vm" migrate "{\"uri\":\"exec:cat >$LAB_DIR/saved\"}"
await "the guest is saved" completed migration .status
guest_stop "$vm"
vm=a$((++runs))
qemu_start "$vm" "$at" -S -incoming "exec:cat $LAB_DIR/saved"
await "the guest is restored" completed migration .status
must guest_qmp "$vm" cont
must guest "$vm" flows

for n in 0 1; do
    kill "${senders[n]}"
    wait "${senders[n]}"
    check "stream $n: one connection carried it all, and no byte is wrong" \
        "$(guest "$vm" "until [ -s /tmp/result$n ]; do usleep 100000; done; cat /tmp/result$n")" \
        "$(cat "$LAB_DIR/sent$n") bytes, 0 wrong"
    echo "  stream $n: $(cat "$LAB_DIR/sent$n") bytes"
done
check_none "the guest's driver found no fault" found -i virtio "$LAB_DIR"/a*.console
check_none "no port was disabled or stuck" found -E 'disabled|stuck' "$LAB_DIR"/n?-vale.log

check_none "this build can break the log (the presets dev and asan)" grep -q dirty-log-broken "$KARD-vale"
echo dirty-log-broken >"$LAB_DIR/point"
streams_start
wrong=0
for ((tries = 0; wrong == 0 && tries < 5; tries++)); do
    migration_begin
    migration_finish
    wrong=$(guest "$vm" wrong)
done
check "with a broken log, bytes are wrong" $((wrong > 0)) 1
echo "  with a broken log: $wrong wrong bytes after $tries migration(s)"
check_none "no program reported a fault" nodes_log_faults
nodes_stop
lab_end
