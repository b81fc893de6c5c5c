#!/usr/bin/env bash
# What nic_test.sh runs in its VM, whose eth0 is a virtio NIC. kard is confined as its unit does it.
[ -n "${LAB_INSIDE:-}" ] && grep -q QEMU /proc/cpuinfo || {
    echo "this changes interrupts and devices of the machine; run tests/vm/nic_test.sh"
    exit 1
}
here=$(dirname "$0")/../netns
. "$here/lib.sh"
. "$here/nic.sh"

affinity() {
    local irq
    for irq in /sys/class/net/eth0/device/../msi_irqs/*; do cat "/proc/irq/${irq##*/}/smp_affinity"; done | paste -sd ' '
}

modprobe -a virtio_net bonding
ip link set eth0 up
pci=$(ethtool -i eth0 | sed -n 's/^bus-info: //p')
original=$(settings eth0 && affinity)
ln -s /proc "$KARD_ROOT/proc" # for the helper
sandboxed_start
helper_start
karctl init --node n1 >/dev/null || exit 1

does node set n1 --roles "uplink=pci-$pci"
does nic set uplink --irq-affinity all --rps 1
check "interrupts get the CPUs in turn" "$(affinity)" "1 2 1"
check "RPS" "$(masks eth0 rps)" 2
does bond create up0 --members uplink
does nic set uplink --irq-affinity 1 --gro off
check "a member of a bond is tuned" "$(affinity) $(offload eth0 generic-receive-offload)" "2 2 2 off"
refused "is a member of" nic set uplink --mtu 1400
refused "the device supports at most" nic set uplink --rx-ring 65536
check "nic show" "$(karctl nic show uplink -o json | gojq -c '.device | [.pci, .irq_affinity, .settings.rx_ring]')" \
    "[\"$pci\",[\"1\",\"1\",\"1\"],$(current -g eth0 RX)]"
check "the helper refuses another device's interrupt" \
    "$("$KARD-helper" --root "$KARD_ROOT" tune link=eth0 irq=1:1 | gojq -r '.result.errors[0]')" \
    "eth0 does not have interrupt 1"
does bond delete up0
does nic delete uplink
check "everything is restored" "$(settings eth0 && affinity)" "$original"

# Many drivers start with a receive hash of the addresses only.
hashes_ports() { ethtool -n eth0 rx-flow-hash "$1" | grep -c '^L4 bytes'; }
hash_advice() { karctl doctor -o json | gojq -r '.checks[] | select(.what | test("one queue")) | "\(.result): \(.fix)"'; }
ethtool -N eth0 rx-flow-hash udp4 sd
does nic set eth0 --address 10.7.0.1/24
check_none "doctor is silent about the hash without a tunnel" hash_advice
does overlay create red --underlay eth0 --endpoint node=n1 --endpoint address=10.7.0.9
until_none "doctor reports an underlay that hashes no UDP ports" lacks "warn: set udp_port_hash of nic eth0 to on" hash_advice
check "nic show has the hash" "$(karctl nic show eth0 -o json | gojq -c .device.udp_port_hash)" '{"ipv4":false,"ipv6":true}'
does nic set eth0 --udp-port-hash on
check "the NIC hashes both ports" "$(hashes_ports udp4) $(hashes_ports udp6)" "2 2"
check_none "and doctor is silent" hash_advice
does nic set eth0 --udp-port-hash off
check "or none" "$(hashes_ports udp4) $(hashes_ports udp6)" "0 0"
does overlay delete red
does nic delete eth0 --force
check "the hash is restored" "$(hashes_ports udp4) $(hashes_ports udp6)" "0 2"

[ -n "$NETDEVSIM" ] || lab_end
modprobe psample
insmod "$NETDEVSIM" && echo "1 1 4" >/sys/bus/netdevsim/new_device || exit 1
sim=$(ls /sys/bus/netdevsim/devices/netdevsim1/net)
ip link set "$sim" up
ethtool -G "$sim" rx 64 tx 64
original=$(settings "$sim")
vfs() { ip -j link show "$sim" | gojq -c '[.[0].vfinfo_list[]? | [.address, .vlan_list[0].vlan // 0, .spoofchk, .trust]]'; }
numbers() {
    echo "$(current -l "$sim" Combined) $(current -g "$sim" RX) $(current -g "$sim" TX)" \
        "$(ethtool -c "$sim" | grep -E '^(Adaptive|[rt]x-(usecs|frames):)' | xargs)"
}

does nic set "$sim" --channels 2 --rx-ring 512 --tx-ring 256 --rx-usecs 10 --tx-usecs 20 --rx-frames 30 \
    --tx-frames 40 --adaptive-rx on --adaptive-tx off
check "rings and coalescing" "$(numbers)" \
    "2 512 256 Adaptive RX: on TX: off rx-usecs: 10 rx-frames: 30 tx-usecs: 20 tx-frames: 40"
does nic set "$sim" --channels 3 --rx-ring 1024 --tx-ring 128 --rx-usecs 11 --tx-usecs 21 --rx-frames 31 \
    --tx-frames 41 --adaptive-rx off --adaptive-tx on
check "changed" "$(numbers)" \
    "3 1024 128 Adaptive RX: off TX: on rx-usecs: 11 rx-frames: 31 tx-usecs: 21 tx-frames: 41"

unset_vf='["00:00:00:00:00:00",0,false,false]'
refused "there is no VF 2" nic set "$sim" --sriov-vfs 2 --vfs index=2,vlan=7
does nic set "$sim" --sriov-vfs 2 --vfs index=1,mac=52:54:00:00:01:01,vlan=110,spoof_check=on,trust=on
check "virtual functions" "$(vfs)" "[$unset_vf,[\"52:54:00:00:01:01\",110,true,true]]"
does nic set "$sim" --vfs index=1,mac=52:54:00:00:01:02,vlan=120,spoof_check=off,trust=off
check "changed" "$(vfs)" "[$unset_vf,[\"52:54:00:00:01:02\",120,false,false]]"
ip link set "$sim" vf 1 vlan 5
until_none "drift is repaired" lacks ",120," vfs
check_has "another number asks first" "$(karctl nic set "$sim" --sriov-vfs 3 2>&1)" "this removes the 2 virtual functions"
does nic set "$sim" --sriov-vfs 3
check "and keeps the settings" "$(vfs)" "[$unset_vf,[\"52:54:00:00:01:02\",120,false,false],$unset_vf]"
check "nic show" "$(karctl nic show "$sim" -o json | gojq -c '.device.vfs[1] | [.mac, .vlan]')" '["52:54:00:00:01:02",120]'
does nic set "$sim" --unset vfs
check "unset" "$(vfs)" "[$unset_vf,$unset_vf,$unset_vf]"
does nic delete "$sim"
check "everything is restored" "$(vfs) $(settings "$sim")" "[] $original"
lab_end
