#!/usr/bin/env bash
# A guest under the real libvirt, with nothing but the printed XML and the packaged hook. It migrates
# live, is saved and restored, and outlives libvirtd, while it verifies every byte of a TCP stream. Then
# it starts while kard is down, while a change awaits confirmation, and without a quorum.
#
#     peer ── overlay net ─┬─ fast on n1, n2 ─┬─ vm0: vhost-user          eth0, 10.0.0.2: the stream
#                          │                  └─ vm3: vhost-user, server  eth3, 10.0.3.2
#                          ├─ vm1: kar's TAP, 2 queue pairs               eth1, 10.0.1.2
#                          └─ libvirt's own TAP                           eth2, 10.0.2.2
#             overlay db ─── guarded: long names, an assigned address     eth4
#
# A node has its own network, host name, /run and /var. libvirt's packages are unpacked, not installed.
#
# test: guests 300s 200%
here=$(dirname "$(readlink -f "$0")")
if [ -z "${LAB_INSIDE:-}" ]; then # while there is a network
    "$here/../../lab/vm" fetch >/dev/null || exit 1
    missing=$(apt-get -s install --no-install-recommends libvirt-daemon libvirt-daemon-driver-qemu libvirt-clients) || exit 1
    export libvirt_layers=""
    for package in $(awk '/^Inst lib/ && $3 !~ /^\[/ { print $2 }' <<<"$missing"); do
        libvirt_layers+=$("$here/../../scripts/fetch-package" "$package")/usr: || exit 1
    done
    KAR_BUILD=${KAR_BUILD:-$here/../../build/dev}
    export KARD=$KAR_BUILD/src/kard KARCTL=$KAR_BUILD/cli/karctl
fi
. "$here/../netns/lib.sh"
. "$here/../netns/nodes.sh"
. "$here/../netns/guests.sh"
. "$here/../netns/libvirt.sh"
. "$here/guests.sh"
unset KARD_ROOT
emulator=$LAB_DIR/bin/qemu-system-x86_64
declare -A host_pid libvirtd_pid

# --- two hosts ---

system_make() {
    mkdir -p /run/etc/{upper,work}
    { [ -z "$libvirt_layers" ] || mount -t overlay -o "lowerdir=$libvirt_layers/usr" none /usr; } &&
        mount -t overlay -o lowerdir=/etc,upperdir=/run/etc/upper,workdir=/run/etc/work none /etc || exit 1
    sed -i '/^libvirt-qemu:/d' /etc/passwd /etc/group
    echo 'libvirt-qemu:x:64055:64055::/var/lib/libvirt:/bin/false' >>/etc/passwd
    echo 'libvirt-qemu:x:64055:' >>/etc/group
    mkdir -p /etc/kard "$LAB_DIR"/{bin,cache}
    [ ! -e /usr/bin/qemu-system-i386 ] || mount --bind /dev/null /usr/bin/qemu-system-i386 # one less to probe
    [ ! -e /dev/kvm ] || mount --bind -o ro /usr/bin/true /dev/kvm # libvirt probes QEMU at every call if it is of no use
    emulator_make
    printf '192.0.2.%s n%s\n' 1 1 2 2 >/run/etc/hosts && mount --bind /run/etc/hosts /etc/hosts
    hook_install /etc/libvirt/hooks/qemu.d/kar
    printf '%s\n' 'user = "libvirt-qemu"' 'group = "libvirt-qemu"' 'security_driver = "none"' 'cgroup_controllers = []' \
        'namespaces = []' 'stdio_handler = "file"' 'remember_owner = 0' 'max_core = 0' >/etc/libvirt/qemu.conf
}

host() { nsenter -t "${host_pid[$1]}" -m -u -n -- "${@:2}"; } # node, command…
virsh_on() { timeout 300 virsh -q -c "$(uri "$1")" "${@:2}"; }
uri() { echo "qemu+unix:///system?socket=$LAB_DIR/n$1/run/libvirt/libvirt-sock"; }

# Without this machine's control groups, which libvirt would use.
host_make() { # node
    mkdir -p "$LAB_DIR/n$1"/{run/kard-vale,var/{lib,log/libvirt/qemu,tmp}}
    ln -s /run "$LAB_DIR/cache" "$LAB_DIR/n$1/var"
    nsenter --net="/run/netns/n$1" unshare -m -u sh -ec 'hostname "$1"
        while mountpoint -q /sys && umount -l /sys; do :; done; mount -t sysfs none /sys
        for dir in etc/kard var run; do mount --bind "$2/$dir" "/$dir"; done
        : >/run/ready; exec sleep infinity' sh "n$1" "$LAB_DIR/n$1" &
    host_pid[$1]=$!
    until_none "n$1 has its namespaces" test -e "$LAB_DIR/n$1/run/ready"
    host "$1" "$KARD-vale" >>"$LAB_DIR/n$1-vale.log" 2>&1 &
}

node_start() { # node
    nsenter -t "${host_pid[$1]}" -m -u -n -- "$KARD" >>"$LAB_DIR/n$1.log" 2>&1 &
    node_pid[$1]=$!
}

libvirtd_start() { # node
    printf '%s\n' "host_uuid = \"6d1f0c52-0000-4000-8000-00000000010$1\"" 'auth_unix_rw = "none"' 'auth_unix_ro = "none"' \
        >"$LAB_DIR/n$1/libvirtd.conf"
    PATH=$LAB_DIR/bin:$PATH nsenter -t "${host_pid[$1]}" -m -u -n -- \
        /usr/sbin/libvirtd -f "$LAB_DIR/n$1/libvirtd.conf" >>"$LAB_DIR/libvirtd$1.log" 2>&1 &
    libvirtd_pid[$1]=$!
    until_is "libvirtd of n$1 answers" "n$1" virsh_on "$1" hostname
}

# --- the guest ---

# Without KVM, QEMU 7.2 misses writes of the guest's own CPUs in a migration unless the size of the
# memory is no multiple of 256 KiB, and libvirt rounds it to MiB.
emulator_make() {
    printf '%s\n' '#!/bin/bash' 'set -- "${@/\"size\":201326592/\"size\":201334784}"' \
        'for a; do [[ $a =~ ^(192|size=196608k)$ ]] && a=196616k; all+=("$a"); done' \
        'exec /usr/bin/qemu-system-x86_64 "${all[@]}"' >"$emulator"
    chmod 755 "$emulator"
}

# pci=nomsi: without KVM, QEMU 7.2 crashes with MSI-X and vhost-user.
domain_make() { # printed XML…
    local khz clock=tsc=reliable
    khz=$("$vm_vmlink" tsc 2>/dev/null) && clock+=" tsc_early_khz=$khz"
    cp "$vm_kernel/vmlinux" "$LAB_DIR"
    cat >"$LAB_DIR/bare.xml" <<XML
<domain type='qemu'>
  <name>web1</name>
  <uuid>6d1f0c52-0000-4000-8000-000000000001</uuid>
  <memory unit='MiB'>192</memory>
  <os>
    <type arch='x86_64' machine='pc'>hvm</type>
    <kernel>$LAB_DIR/vmlinux</kernel>
    <initrd>$LAB_DIR/initramfs.cpio</initrd>
    <cmdline>console=ttyS0 quiet panic=-1 mitigations=off no_timer_check $clock pci=nomsi init_on_alloc=0 cryptomgr.notests</cmdline>
  </os>
  <on_reboot>destroy</on_reboot>
  <devices>
    <emulator>$emulator</emulator>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
    <serial type='file'><source path='/var/log/libvirt/web1.console'/></serial>
    <serial type='pipe'><source path='$LAB_DIR/web1'/></serial>
  </devices>
</domain>
XML
    domain_with "$LAB_DIR/bare.xml" "$@" >"$LAB_DIR/web1.xml"
}

does() { # node, arguments of virsh
    virsh_on "$@" >"$LAB_DIR/out" 2>&1 && check "virsh ${*:2}" 0 0 && return
    echo "FAILED  virsh ${*:2} on n$1"
    tail "$LAB_DIR"/{out,libvirtd"$1".log} "$LAB_DIR"/n?/var/log/libvirt/{web1.console,qemu/web1.log}
    exit 1
}

boot() { # node
    does "$1" create --validate "$LAB_DIR/web1.xml"
    guest_answer web1
    guest web1 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore;
        for n in 0 1 2 3; do ip address add 10.0.$n.2/24 dev eth$n; ip link set eth$n up; done'
    ip -n peer neighbour flush all
}

# With packets of the full size.
has_network() { # what, NICs…
    local n
    for n in "${@:2}"; do
        check "$1: eth$n passes packets" "$(on peer ping -c 1 -i 0.2 -w 60 -M 'do' -s 1422 "10.0.$n.2" >/dev/null && echo yes)" yes
    done
}

# Returns when the stream has advanced by more than the receiver leaves unread.
flows() {
    guest web1 'read was rest </tmp/stream.5000; is=0;
        until [ $is -gt $((was + 300000)) ]; do usleep 100000; read is rest </tmp/stream.5000; done'
    check "$1: the stream continues" $? 0
}

ports_on() { echo "n$1/vm0:web1:active n$1/vm1:web1:active n$1/vm3:web1:active"; }

chmod 755 "$LAB_DIR"
guests_prepare
ln -s n1/var/log/libvirt/web1.console "$LAB_DIR/web1.console"
ln -s n1/var/log/libvirt/qemu/web1.log "$LAB_DIR/web1.qemu"
mkfifo -m 666 "$LAB_DIR"/web1.{in,out}
exec {fd}<>"$LAB_DIR/web1.in" && guest_in[web1]=$fd
exec {fd}<>"$LAB_DIR/web1.out" && guest_out[web1]=$fd
system_make
nodes_make 2
nodes_wire eth1
for i in 1 2; do host_make $i; done
nodes_join
for i in 1 2; do libvirtd_start $i; done
nodes_address eth1 198.51.100
must 1 overlay create net --node all --underlay eth1
must 1 vale create fast --node all --overlay net
guest_make 1 peer net 10.0.{0,1,2,3}.1/24
must 1 port create vm0 --vale fast --type vhost-user
must 1 port create vm1 --switch net --multi-queue
must 1 port create vm3 --vale fast --type vhost-user --guest-server
db=customer-acme-production-europe-database guarded=customer-acme-production-europe-guarded1
must 1 overlay create "$db" --node all --underlay eth1 --subnet 10.4.0.0/24
must 1 port create "$guarded" --switch "$db" --guard
domain_make "$(node 1 port show vm0 --for libvirt)" "$(node 1 port show vm1 --for libvirt)" \
    "$(node 1 overlay show net --for libvirt)" "$(node 1 port show vm3 --for libvirt)" \
    "$(node 1 port show "$guarded" --for libvirt | sed "s/ assigned_address='[^']*'//")"
must 1 port delete 'vm*' "$guarded"

boot 1
until_is "the hook has created the ports" "$(ports_on 1)" vm_ports 1
check "for QEMU's user" "$(ask 1 .spec.user port show vm0) $(ps -o user:20= -C qemu-system-x86)" "libvirt-qemu libvirt-qemu"
check "the guest has the overlay's MTU" "$(guest web1 'cat /sys/class/net/eth[0-3]/mtu' | xargs)" "1450 1450 1450 1450"
check "it can turn offloads off only on its TAPs" "$(guest web1 'cut -c 3 /sys/class/net/eth[0-3]/device/features' | xargs)" "0 1 1 0"
has_network "after the start" 0 1 2 3
guest web1 'guest_tool receive 5000 >/tmp/result 2>&1 & until [ -e /tmp/stream.5000 ]; do usleep 100000; done'
nsenter --net=/run/netns/peer "$guest_tool" send 10.0.0.2 5000 1000000 >"$LAB_DIR/sent" 2>&1 &
sender=$!
flows "after the start"

address=$(ask 1 .guest.ipv4 port show "$guarded")
must 1 port set vm1 --flood-pps 700
virsh_on 1 migrate --live web1 "$(uri 2)" tcp://192.0.2.2 --listen-address 198.51.100.2 >"$LAB_DIR/out" 2>&1
check_has "a migration to a port where QEMU does not listen fails" "$(cat "$LAB_DIR/out")" "Connection refused"
until_is "the target has removed its ports" "$(ports_on 1)" vm_ports 1
flows "after the failed migration"

does 1 migrate --live --bandwidth 20 web1 "$(uri 2)" tcp://192.0.2.2
until_is "the ports have moved" "$(ports_on 2)" vm_ports 1
check "with an edit that the XML lacks" "$(ask 2 .spec.flood_pps port show vm1)" 700
flows "after the migration"
has_network "after the migration" 0 1 2 3

does 2 save web1 /var/tmp/web1.saved
until_is "a saved guest has no ports" "" vm_ports 2
does 2 restore /var/tmp/web1.saved
until_is "a restored one has them again" "$(ports_on 2)" vm_ports 2
check "with its assigned address" "$(ask 2 .guest.ipv4 port show "$guarded")" "$address"
does 2 define "$LAB_DIR/web1.xml"
does 2 managedsave web1
check "a managed save keeps the port that has an address" "$(ask 2 .guest.ipv4 port show "$guarded")" "$address"
does 2 start web1
does 2 undefine web1
check "and so does the start" "$(ask 2 .guest.ipv4 port show "$guarded")" "$address"
flows "after the restore"
has_network "after the restore" 0 1 2 3

node_kill 2
kill "${libvirtd_pid[2]}" && wait "${libvirtd_pid[2]}"
libvirtd_start 2
until_is "the guest outlives a restart of libvirtd without kard" "running (restored)" virsh_on 2 domstate --reason web1
flows "after the restart of libvirtd"
kill $sender && wait $sender
check "one connection carried it all, and no byte is wrong" \
    "$(guest web1 'until [ -s /tmp/result ]; do usleep 100000; done; cat /tmp/result')" "$(cat "$LAB_DIR/sent") bytes, 0 wrong"
echo "  the stream had $(cat "$LAB_DIR/sent") bytes"
node_start 2
node_ready 2

halt() { # node
    does "$1" destroy web1
    until_is "the ports are removed" "" vm_ports "$1"
}

halt 2
node_kill 2
boot 2
has_network "kard is down" 0 1 2 3
node_start 2
until_is "kard catches up" "$(ports_on 2)" vm_ports 2
has_network "kard is back" 0 1 2 3
halt 2

# The rollback would take the fast switch from n2, so kard refuses ports on it there.
must 1 vale set fast --nodes n1
must 1 vale set fast --nodes n1,n2 --confirm 1h
boot 2
check_none "kard has refused the ports" vm_ports 2
has_network "a change awaits confirmation" 0 1 2 3
node 1 confirm >/dev/null 2>&1
until_is "the ports follow the confirmation" "$(ports_on 2)" vm_ports 2
has_network "after the confirmation" 0 1 2 3
halt 2

node_kill 1 # the only voter; its kernel keeps forwarding
boot 2
has_network "there is no quorum" 0 1 2 3
until_is "the ports need none" "$(ports_on 2)" vm_ports 2
halt 2
node_start 1
node_ready 1

check_none "no program reported a fault" nodes_log_faults
[ "$lab_failed" = 0 ] || tail -n 30 "$LAB_DIR"/libvirtd?.log "$LAB_DIR"/n?/var/log/libvirt/qemu/web1.log
nodes_stop
lab_end
