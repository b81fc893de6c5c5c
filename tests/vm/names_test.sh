#!/usr/bin/env bash
# Under the packaged units, kar names a real libvirt guest. The domain is paused and has no disk.
#
#      web-vm ── vnet0 ── lan          web-vm ── vm1, vm2 (vhost-user) ── fast
#
# test: guests 500s 100%
. "$(dirname "$0")/lib.sh"
. "$lab_source/tests/vm/package.sh"

deb=$(package_from_build "$KAR_BUILD" "$vm_work/deb") || exit 1
KAR_VM_DISK_SIZE=2G package_boot "$deb" dbus libvirt-daemon-system libvirt-clients qemu-system-x86

vm sh -ec 'karctl init --node n1; karctl switch create lan; karctl vale create fast --cpu 0
    karctl port create vm1 --vale fast --type vhost-user --user libvirt-qemu
    karctl port create vm2 --vale fast --type vhost-user --user libvirt-qemu --guest-server' >/dev/null || exit 1
vm_tool exec -- virsh create --paused /dev/stdin <<'XML' || exit 1
<domain type='qemu'>
  <name>web-vm</name>
  <memory unit='MiB'>32</memory>
  <memoryBacking><source type='memfd'/><access mode='shared'/></memoryBacking>
  <os><type arch='x86_64'>hvm</type></os>
  <devices>
    <interface type='bridge'>
      <source bridge='lan'/><model type='virtio'/><rom enabled='no'/>
    </interface>
    <interface type='vhostuser'>
      <source type='unix' path='/run/kard-vale/ports/vm1.sock' mode='client'/>
      <model type='virtio'/><rom enabled='no'/>
    </interface>
    <interface type='vhostuser'>
      <source type='unix' path='/run/kard-vale/ports/vm2.d/guest.sock' mode='server'/>
      <model type='virtio'/><rom enabled='no'/>
    </interface>
  </devices>
</domain>
XML
check "kard and QEMU run as different users" "$(vm ps -o user:20= -C kard,qemu-system-x86 | sort | xargs)" "kard libvirt-qemu"

until_none "deleting the switch names the guest" lacks "deleting switch n1/lan isolates VM web-vm (vnet0)" vm karctl switch delete lan
until_none "deleting a vhost-user port too" lacks web-vm vm karctl port delete vm1 --dry-run
until_none "also if libvirt created its socket" lacks web-vm vm karctl port delete vm2 --dry-run
until_none "why finds it by its name" lacks vnet0 vm karctl why web-vm
until_none "the web UI's inventory has it" lacks '"vm":"web-vm"' vm perl -MSocket -e 'socket(S, AF_UNIX, SOCK_STREAM, 0);
    connect(S, pack_sockaddr_un("/run/kard/kard.sock")); syswrite(S, "@ARGV\n"); print scalar <S>' \
    '{"id":1,"method":"inventory","params":{"parts":["guests"]}}'

vm "/run/kar-vm/host$lab_source/tests/vm/names_guest.sh"
check "other users' guests are named" $? 0

vm systemctl stop kard-helper-guests.socket
until_none "doctor misses the helper" lacks "systemctl enable --now kard-helper-guests.socket" vm karctl doctor -o json
check_none "no unit of kar failed" vm systemctl list-units --failed --no-legend 'kard*'
vm_end
