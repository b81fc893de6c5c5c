#!/usr/bin/env bash
# n2 boots, restarts and repairs drift while it cannot write its database, and recovers without a
# restart. A reboot is a new boot ID, an empty /run and a kernel without kar's interfaces.
#
#     n1 eth0 192.0.2.1 ---- 192.0.2.2 eth0 n2       management, and the underlay of overlay web
#                                      eth1          198.51.100.2, which moves to switch lan
#
# Arguments: scenarios; without any, all of them.
#
# test: netns 20s 30% read_only guest
# test.all: netnslong 120s 30%
# shellcheck disable=SC2317
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/../faults/inject.sh"
export PATH=$PATH:/usr/sbin

echo first >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
nodes_make 2
nodes_wire eth1 198.51.100
nodes_wire eth2
disk_make 2
nodes_join
quietly node 2 apply --yes -f - <<'YAML' || exit 1
{kind: switch, name: lan, nodes: [n2], spec: {uplink: eth1}}
---
{kind: switch, name: admin, nodes: [n2], spec: {uplink: eth2, address: [203.0.113.2/24]}}
---
{kind: overlay, name: web, nodes: [n1, n2], spec: {underlay: eth0}}
---
{kind: port, name: vm1, nodes: [n2], spec: {switch: web, guard: true, guest_mac: "52:54:00:00:00:01"}}
YAML

network() { # of n2; the names of tunnels and the indexes do not matter
    ip -n n2 -j address | gojq -r '.[] | select(.ifname != "lo")
        | "\(.linkinfo.info_kind // .ifname) \(.master) \(.flags | any(. == "UP")) \([.addr_info[] | select(.family == "inet").local])"' | sort
    ip netns exec n2 nft list ruleset | grep -c 52:54:00:00:00:01
}
address_of() { ip -n n2 -4 -j address show dev "$1" | gojq -r '.[0].addr_info[0].local'; }
state_of() { node 2 switch show "$1" -o json | gojq -r .status.n2.state; }
member() { node 1 status -o json | gojq -r '.nodes[] | select(.name == "n2").member'; }
fault() { node 2 status -o json | gojq -r '.node_faults[0].code'; }
starts() { grep -c 'ready$' "$LAB_DIR/n2.log"; }

start() {
    local before
    before=$(starts)
    node_start 2
    until_is "kard is ready" $((before + 1)) starts
}

power_cut() {
    local link
    node_kill 2
    for link in $(ip -n n2 -j link | gojq -r '.[] | select((.ifalias // "") | startswith("kar:")).ifname'); do
        ip -n n2 link delete "$link"
    done
    ip netns exec n2 nft flush ruleset
    ip -n n2 address replace 198.51.100.2/24 dev eth1
    rm -r "$LAB_DIR/n2/run"
    cat /proc/sys/kernel/random/uuid >/run/boot_id
}

settled() {
    nodes_settle 60
    check "the cluster has converged" "$nodes_lack" ""
}

recovered() {
    until_none "the records have reached the disk" find "$LAB_DIR/n2/run/kard" -name 'unwritten*'
    node 2 switch create probe >/dev/null 2>&1 && quietly node 2 switch delete probe --yes
    check "n2 stores changes again" $? 0
    settled
}

# The restart shows that kard remembers whose address it has moved.
boots_with() { # the command that begins the fault
    power_cut
    "$@"
    start
    until_is "$*: the network is built" "$good" network
    node_kill 2
    start
    ip -n n2 link delete admin
    until_is "$*: drift is repaired after a restart" "$good" network
    until_is "$*: n1 reaches n2" alive member
    check "$*: n2 answers a call" "$(node 1 switch macs admin --node n2 >/dev/null 2>&1; echo $?)" 0
}

refuses() { # error code
    check "a change is refused" "$(node 2 switch create refused -o json 2>&1 | grep -om1 'store-[a-z]*')" "$1"
    check "and is not applied" "$(network)" "$good"
}

read_only() {
    boots_with disk_remount 2 ro
    refuses store-io
    disk_remount 2 rw
    recovered
    check "the lock names this kard" "$(<"$(state_directory 2)/kard.lock")" "${node_pid[2]}"
}

errors() {
    local -A codes=([ENOSPC]=store-full [EIO]=store-io [EROFS]=store-io)
    local name
    for name in "${!codes[@]}"; do
        boots_with fault_errno 2 "$name"
        refuses "${codes[$name]}"
        fault_errno 2 0
        recovered
    done
}

# It must not fit into the free pages of the database.
large_change() {
    check_has "a large change is refused" "$(for i in $(seq 1000); do echo "---
{kind: port, name: filler$i, nodes: [n2], spec: {switch: web}}"; done | node 2 apply --yes -f - 2>&1)" "no space left"
}

# LMDB can still reuse its free pages, so small writes after the restart may all succeed.
restart_while_full() {
    disk_fill 2
    large_change
    until_is "the full disk is named" store fault
    node_kill 2
    start
    until_is "n1 reaches n2" alive member
    check_has "doctor names the full disk at once" "$(node 2 doctor)" "0 MiB are free"
    large_change
    until_is "and the status once a write has failed" store fault
    disk_free 2
    recovered
}

hung() {
    boots_with fault_sync 2 hang
    fault_sync 2 0
    recovered
}

hook() { # operation
    KARD_ROOT=$LAB_DIR/n2 ip netns exec n2 "${KARD%/*}/kard-libvirt" vm2 "$1" begin - 2>>"$LAB_DIR/hook.log" <<'XML'
<domain type='qemu'><name>vm2</name><uuid>6d1f0c52-0000-4000-8000-000000000002</uuid>
<metadata><kar:ports xmlns:kar='urn:kar:libvirt:1'><kar:port name='vm2' switch='web' guard='true'/></kar:ports></metadata>
<devices><interface type='ethernet'><mac address='52:54:00:00:00:02'/><target dev='vm2' managed='no'/></interface></devices></domain>
XML
}
tap() { ip -n n2 -j link show vm2 | gojq -r '.[0] | "\(.ifindex) \(.master) \(.flags | any(. == "UP"))"'; }

guest() {
    local index
    fault_errno 2 EROFS
    hook prepare && hook start
    check "a guarded guest starts" $? 0
    index=$(tap | cut -d' ' -f1)
    check "and stays disconnected without its guard" "$(tap)" "$index null false"
    fault_errno 2 0
    until_is "kard connects the hook's TAP" "$index web true" tap
    check_has "with the guard" "$(ip netns exec n2 nft list ruleset)" 52:54:00:00:00:02
    hook release
    until_is "the port is removed" "$good" network
}

# Each restart raises the epoch, which the reboot then loses.
reboot_for_the_repair() {
    power_cut
    fault_errno 2 EIO
    for _ in 1 2 3 4 5 6; do
        start
        node_kill 2
    done
    start
    until_is "n1 reaches n2" alive member
    node 1 switch create missed --node n2 --no-wait --force >/dev/null 2>&1
    power_cut
    fault_errno 2 0
    start
    recovered
    node 2 switch delete missed --yes >/dev/null
    check "n2 has caught up" $? 0
}

# kard dies with the change stored, and before it has planned anything.
unverified() {
    node_kill 2
    KAR_POINT=$LAB_DIR/point start
    settled
    echo change-stored >"$LAB_DIR/point"
    node 2 switch set admin --address 203.0.113.99/24 --yes >/dev/null 2>&1
    power_cut
    fault_errno 2 ENOSPC
    start
    until_is "the last good network is built" "$good" network
    check "the change waits" "$(state_of admin)" waiting
    fault_errno 2 0
    until_is "the change is applied once the disk works" 203.0.113.99 address_of admin
    node 2 switch set admin --address 203.0.113.2/24 --yes >/dev/null
    recovered
}

unconfirmed_with() { # the commands that begin and end the fault
    node 2 switch set admin --address 203.0.113.99/24 --confirm 10s --yes >/dev/null 2>&1 </dev/null
    check "the change is applied" "$(address_of admin)" 203.0.113.99
    $1
    until_is "$1: the timer restores the network" "$good" network
    $2
    recovered
    check "the rollback is stored" "$(node 1 switch show admin -o json | gojq -r '.spec.address[0]')" 203.0.113.2/24
    check "and stays in effect" "$(network)" "$good"
}

unconfirmed() {
    unconfirmed_with "fault_errno 2 ENOSPC" "fault_errno 2 0"
    unconfirmed_with "fault_sync 2 hang" "fault_sync 2 0"
}

settled
good=$(network)
check "the host's address has moved" "$(address_of lan)" 198.51.100.2
check "the guest is guarded" "$((${good##*$'\n'} > 0))" 1
[ $# -gt 0 ] || set -- read_only guest errors restart_while_full hung reboot_for_the_repair unverified unconfirmed
for scenario in "$@"; do "$scenario"; done
nodes_stop
check_none "the logs have no fault" nodes_log_faults
lab_end
