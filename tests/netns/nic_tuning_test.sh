#!/usr/bin/env bash
# Offloads, channels, RPS and XPS of a veth, compared with ethtool and /sys; roles by MAC address.
# tests/vm/nic_test.sh has rings, coalescing, interrupts and SR-IOV, which a veth lacks.
#
# test: netns 25s 25%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/nic.sh"

ip link add eth1 up address 52:54:00:00:00:01 numrxqueues 4 numtxqueues 4 type veth \
    peer name eth1-far numrxqueues 4 numtxqueues 4
ip link set eth1-far up
ethtool -L eth1 rx 1 tx 1
lab_nics eth2
original=$(settings eth1)
kard_start
karctl init --node n1 >/dev/null || exit 1

# --- offloads ---
while read -r field feature first second; do
    does nic set eth1 "--$field" "$first"
    check "$field $first" "$(offload eth1 "$feature")" "$first"
    does nic set eth1 "--$field" "$second"
    check "$field $second" "$(offload eth1 "$feature")" "$second"
    does nic set eth1 "--$field" "$first"
    does nic set eth1 --unset "$field"
    check "$field unset" "$(settings eth1)" "$original"
done <<'ROWS'
tso tcp-segmentation-offload off on
gso generic-segmentation-offload off on
gro generic-receive-offload on off
rx-checksum rx-checksumming off on
tx-checksum tx-checksumming off on
scatter-gather scatter-gather off on
tunnel-offload tx-udp_tnl-segmentation off on
vlan-offload rx-vlan-offload off on
ROWS
does nic set eth1 --lro off
check_has "a dry run has one step for an offload" \
    "$(karctl nic set eth1 --tso off --dry-run | grep -c 'Set tso of eth1 to off')" 1
check "and changes nothing" "$(settings eth1)" "$original"

refused "the device lacks this offload" nic set eth1 --lro on
refused "tso requires scatter_gather, which is off" nic set eth1 --tso on --scatter-gather off
refused "the device supports at most 4" nic set eth1 --channels 5
refused "the driver lacks this setting" nic set eth1 --rx-ring 512
refused "the device has no interrupts of its own" nic set eth1 --irq-affinity 0
refused "the host's online CPUs are" nic set eth1 --rps 863
refused "the device lacks SR-IOV" nic set eth1 --sriov-vfs 1

# --- channels and steering ---
cpus=$(getconf _NPROCESSORS_ONLN)
does nic set eth1 --channels auto
check "as many channels as CPUs" "$(current -l eth1 RX) $(current -l eth1 TX)" \
    "$((cpus < 4 ? cpus : 4)) $((cpus < 4 ? cpus : 4))"
does nic set eth1 --channels 3 --gro on
check "channels" "$(current -l eth1 RX) $(current -l eth1 TX)" "3 3"

ethtool -K eth1 gro off
until_none "drift is repaired" lacks on offload eth1 generic-receive-offload
until_none "and reported" lacks "change rx-gro of eth1 from on" karctl drift
kard_kill
ethtool -L eth1 rx 2
kard_start
until_none "also what happened while kard was down" lacks 3 current -l eth1 RX

# Only the real root may steer packets.
if section_if "RPS and XPS" root eval 'echo 0 >/sys/class/net/eth1/queues/rx-0/rps_cpus'; then
    does nic set eth1 --channels 4 --rps 0 --xps 0
    until_none "RPS, also of the new queue" lacks "1 1 1 1" masks eth1 rps
    until_none "XPS" lacks "1 1 1 1" masks eth1 xps
    does nic set eth1 --channels 2 --rps off --unset xps
    check "fewer queues" "$(masks eth1 rps), $(masks eth1 xps)" "0 0, 0 0"

    kard_stop
    sandboxed_start
    karctl nic set eth1 --rps 0 --address 10.9.0.1/24 --yes >"$LAB_DIR/out" 2>&1
    check_has "without the helper it fails" "$(karctl status)" "kard-helper.socket does not respond"
    check_has "and the address stays" "$(ip -o address show eth1)" 10.9.0.1/24
    helper_start
    until_none "through the helper" lacks "1 1" masks eth1 rps
    check "nic show" "$(karctl nic show eth1 -o json | gojq -c '.device | [.rps, .offloads.gro, .maxima.rx_channels]')" \
        '[["0","0"],true,4]'
fi
does nic delete eth1
check "deleting the object restores everything" "$(settings eth1)" "$original"

# --- queue depth and drops ---
does nic set eth2 --address 10.9.2.1/24
tc qdisc add dev eth2 root pfifo limit 0 || exit 1
ip neighbour add 10.9.2.2 lladdr 52:54:00:00:00:02 dev eth2
ping -q -c 3 -i 0.01 -W 0.01 10.9.2.2 >/dev/null 2>&1
check "drops of the qdisc" "$(karctl nic show eth2 -o json | gojq '.device.queues.queue_drops >= 3')" true
check "as a metric" "$(karctl metrics | grep -c '^kar_nic_queue_drops_total{name="eth2"} [1-9]')" 1
tc qdisc delete dev eth2 root

# --- the underlay of an overlay ---
tuning() { karctl doctor -o json | gojq -r '.checks[] | select(.name == "tuning: eth2") | "\(.result): \(.what)"'; }
does overlay create blue --node n1 --underlay eth2
until_none "doctor sees the tunnel offload" lacks "ok: eth2 segments the packets of overlay n1/blue" tuning
ethtool -K eth2 tx-udp_tnl-segmentation off >/dev/null
check "and that it is off" "$(tuning)" "warn: the tunnel offload is off on eth2"
does nic set eth2 --tunnel-offload on
check_has "its advice works" "$(tuning)" "ok: "

# --- a role by MAC address ---
does node set n1 --roles uplink=52:54:00:00:00:01
does nic set uplink --gro on --mtu 1400
check "the role means the device" "$(offload eth1 generic-receive-offload)" on
until_none "the node publishes its name" lacks "52:54:00:00:00:01=eth1" karctl node show n1 -o json
refused "through a role" nic set eth1 --mtu 1300
ip -batch - <<<$'link set eth1 down\nlink set eth1 name ens7 mtu 1500 up'
until_none "and follows it to a new name" lacks "mtu 1400" ip link show ens7
until_none "which it publishes" lacks "52:54:00:00:00:01=ens7" karctl node show n1 -o json
does switch create lan --uplink uplink
check_has "as an uplink" "$(ip -o link show master lan)" ens7
lab_end
