#!/usr/bin/env bash
# A QEMU guest sends bulk TCP with TSO from a vhost-user port to another node, and gets it back.
#
#     guest vm ── vhost-user ── fast ── blue ══ n1 ══ n2 ══ blue ── fast ── veth ── far, which echoes
#
# test: vm,vmasan 10s 100%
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

guests_prepare
nodes_make 2
nodes_wire eth1
for i in 1 2; do
    KARD_ROOT=$LAB_DIR/n$i vale_start nsenter --net=/run/netns/n$i
    # As on a NIC without tunnel offloads, the kernel has to segment and checksum.
    on n$i ethtool -K eth1 tx off >/dev/null || exit 1
done
nodes_join
nodes_address eth1 198.51.100
must 1 overlay create blue --node all --underlay eth1
must 1 vale create fast --node all --overlay blue
must 1 port create web-1 --vale fast --type vhost-user
guest_make 2 far --vale=fast 10.1.0.2/24
on far "$vm_kernel/busybox" nc -ll -p 7 -e dd bs=64k status=none &
mtu=$(node 1 port show web-1 -o json | gojq .live.n1.guest_mtu)

# vectors=0: QEMU 7.2 crashes with MSI-X and vhost-user under emulation.
guest_start vm -chardev "socket,id=c,path=$LAB_DIR/n1/run/kard-vale/ports/web-1.sock" \
    -netdev vhost-user,id=n,chardev=c -device "virtio-net-pci,romfile=,vectors=0,netdev=n,host_mtu=$mtu"
guest_answer vm
check "the guest has the overlay's MTU" "$(guest vm 'cat /sys/class/net/eth0/mtu')" 1450
guest vm 'ip address add 10.1.0.1/24 dev eth0; ip link set eth0 up; dd if=/dev/urandom of=/tmp/data bs=64k count=32;
    until ping -c 1 -W 1 10.1.0.2; do :; done' >/dev/null

counter_start n1 'meta length > 2000' "$(ip -n n1 -j link show master blue type veth | gojq -r '.[].ifname // empty')"
counter_start n2 'meta length > 1500' eth1
check_none "TCP returns unchanged" guest vm 'nc 10.1.0.2 7 -e sh -c "dd if=/tmp/data bs=64k 2>/dev/null &
    dd of=/tmp/back bs=1M count=2 iflag=fullblock 2>/dev/null" && cmp /tmp/data /tmp/back'
check "TSO frames enter the overlay whole, and cross the wire in segments" "$(counted n1) $(counted n2)" "some none"
nodes_stop
lab_end
