#!/usr/bin/env bash
# Totals of real packets: through an upgrade from a release, a restart of a guest, a reboot, a
# power cut, a wrong clock, and a disk that hangs or is nearly full. Guests send to an address
# that never answers, so their bytes are exact.
#
#      n1: a (a port), vnet0 (another program's) ── lan;  c ── fast (vale)      n2: that release
#
# test: netns 45s 15% RELEASE=7df7290e
# test.0_4: netnslong 45s 15% RELEASE=d363fe49
here=$(cd "$(dirname "$0")" && pwd)
. "$here/release.sh"
release_build "${RELEASE:=7df7290e}"
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/../faults/inject.sh"

run=$LAB_DIR/n1/run/kard state=$LAB_DIR/n1/var/lib/kard
ask() { node 1 "${@:2}" -o json 2>/dev/null | gojq -rc "$1"; } # program of gojq, arguments of karctl
sent() { ask '[.rows[].tx_bytes] | add' traffic guest "$1"; }
start() { node_start 1 && node_ready 1 && until_is "it counts" true ask '.rows[0].tx_bps != null' top port a; }
stop() { kill "${node_pid[1]}" && wait "${node_pid[1]}"; }
lose_run() { rm "$run"/traffic*; }

guest() { # the guest's end of a veth pair in n1; it moves to a namespace of that name
    ip netns add "$1" && ip -n n1 link set "$1" netns "$1" name eth0 &&
        printf '%s\n' "link set eth0 addrgenmode none" "addr add 10.9.0.1/24 dev eth0" "link set eth0 up" \
            "neigh add 10.9.0.9 lladdr 02:00:00:00:00:09 dev eth0" | ip -n "$1" -batch - || exit 1
}
send() { # guest, frames of 1000 bytes
    ip netns exec "$1" bash -c "for ((i = 0; i < $2; i++)); do printf %958s >/dev/udp/10.9.0.9/9; done"
}
plug() { ip -n n1 link add vnet0 up master lan type veth peer name "$1" && guest "$1"; }

nodes_make 2
KARD=$release_kard nodes_join
node 1 apply --yes -f - >/dev/null <<Y || exit 1
{kind: switch, name: lan}
--- {kind: port, name: a, spec: {switch: lan, type: veth, peer: ga, owner: web}}
Y
guest ga
past_peak() { ask '.rows[0].history.tx_bps | max > 0' traffic port a --node n1; }
node 1 top >/dev/null
send ga 50
until_is "the release has a history" true past_peak
kept=0 # bytes; version 0.4 has no totals
[ "$RELEASE" = d363fe49 ] || { kept=50000 && until_is "and totals" $kept sent web; }
stop
start
check "its file is read" "$(past_peak)" true
node 1 project create acme --underlay eth0 --force >/dev/null || exit 1
if [ "$RELEASE" = d363fe49 ]; then
    check "the older node is named" "$(ask '[.complete, .silent[].node]' traffic)" '[false,"n2"]'
    check_has "and why" "$(node 1 traffic 2>&1)" "no data from n2: that node runs an older version"
    check "its last hour is still shown" "$(ask '.rows[].node' traffic nic eth0 --node n2 | wc -l)" 1
    check "it tells a project nothing" "$(ask '[.total, .silent[].node]' --project acme top)" '[0,"n2"]'
else
    until_is "the older node answers" 'n1 n2' ask '[.gaps[].node] | sort | join(" ")' traffic
fi

KARD_ROOT=$LAB_DIR/n1 vale_start nsenter --net=/run/netns/n1 --
node 1 apply --yes -f - >/dev/null <<Y || exit 1
{kind: vale, name: fast}
--- {kind: port, name: c, spec: {vale: fast, type: veth, peer: gc}}
Y
guest gc
until_is "the fast switch counts" true ask '.rows[0].tx_bps != null' top port c
send ga 100
send gc 30
until_is "a port" $((kept + 100000)) sent web
until_is "a port of a fast switch" 30000 sent c
plug g1
send g1 7
until_is "a new interface is sampled" 1 ask .total top port vnet0
ip -n n1 link delete vnet0
plug g2
send g2 2
until_is "its successor too" true ask '.rows[0].tx_bps != null' top port vnet0
ip -n n1 link delete vnet0
until_is "a guest without a port, restarted and gone" 9000 sent vnet0
check "a day of history" "$(ask '.rows[0].history.tx_bps | [length >= 48, .[0], max > 0]' traffic guest web)" '[true,null,true]'
check "a month of a switch" "$(ask '.rows[0].tx_bytes >= 109000' traffic switch lan --last 30d)" true

stop
lose_run
fault_clock 1 $((-20 * 365 * 86400))
start
stop
lose_run
fault_clock 1 0
start
fault_sync 1 hang
check "two reboots, one with a wrong clock" "$(sent web)" $((kept + 100000))

files() { (cd "$state" && echo traffic*); }
send ga 10
until_is "a write hangs" "traffic-totals traffic-totals.new" files
send ga 10
until_is "kard keeps counting" $((kept + 120000)) sent web
fault_sync 1 0
until_is "the write ends" traffic-totals files
node_kill 1
lose_run
start
check "a power cut loses only what came after the write" "$(sent web)" $((kept + 110000))

stop
lose_run
truncate -s -1 "$state/traffic-totals"
mv "$state" "$state.copy"
disk_make 1
cp -a "$state.copy"/. "$state"
start
check_has "a damaged file is reported" "$(<"$LAB_DIR/n1.log")" "traffic-totals are ignored: the file is damaged"
rm "$state/traffic-totals"
send ga 5
until_is "it begins again" 5000 sent web
stop
check_has "a small disk is left to the database" "$(<"$LAB_DIR/n1.log")" "has too little free space"
check_none "nothing is written to it" find "$state" -name 'traffic*'
start
check "a restart needs no disk" "$(sent web)" 5000
lab_end
