#!/usr/bin/env bash
# The parts of guest_network_test.sh that run in its VM: site, first_boot and second_boot.
#
#     vm1 (libvirt), c1 (Incus) ── guests (kar) ──┬── the host ── wan ── namespace far: the default
#     vm2 (libvirt) ── virbr0 (libvirt's default) ┘   203.0.113.1        gateway, DNS and a web server
[ -d /run/kar-vm/host ] && [ -d /run/systemd/system ] || {
    echo "this changes the host's network; run tests/vm/guest_network_test.sh"
    exit 1
}
set -u
export LC_ALL=C NO_COLOR=1 HOME=/root PATH=/usr/sbin:/usr/bin
. "$(dirname "$0")/../check.sh"

must() { # command; the test ends if it fails
    local said
    said=$("$@" 2>&1) && return
    check "$*" "$said" "success"
    finish
}

finish() {
    if [ "$lab_failed" != 0 ]; then
        karctl status
        karctl lease list
        tail -n 10 /var/log/libvirt/qemu/*
        journalctl -u 'kard*' -u libvirtd -u incus -n 60 --no-pager
    fi
    check_end
    exit
}

site() {
    set -e
    ip -batch - <<'END'
netns add far
link add wan up type veth peer name eth0 netns far
address add 203.0.113.1/24 dev wan
route add default via 203.0.113.254
END
    printf '%s\n' "link set eth0 up" "address add 203.0.113.254/24 dev eth0" | ip -n far -batch -
    mkdir -p /run/www/cgi-bin
    printf '#!/bin/sh\necho\necho "$REMOTE_ADDR"\n' >/run/www/cgi-bin/client && chmod +x /run/www/cgi-bin/client
    ip netns exec far busybox httpd -p 203.0.113.254:80 -h /run/www
    ip netns exec far dnsmasq -C /dev/null --pid-file= --no-resolv --no-hosts --local=/example.org/ \
        --host-record=www.example.org,203.0.113.254
}

# --- the guests ------------------------------------------------------------------------------------------

# Nested guests must stay off CPU 0 (see vale_guests_test.sh). On a single CPU they freeze the whole VM.
start_domain() { # name, type of its interface, source
    cat >"/tmp/$1.xml" <<END
<domain type='kvm'>
  <name>$1</name>
  <memory unit='MiB'>192</memory>
  <vcpu cpuset='1'>1</vcpu>
  <features><acpi/></features>
  <os>
    <type arch='x86_64' machine='pc'>hvm</type>
    <kernel>/srv/guests/vmlinux</kernel>
    <initrd>/srv/guests/initramfs</initrd>
    <cmdline>console=ttyS0 quiet mitigations=off no_timer_check tsc=reliable cryptomgr.notests rdinit=/sbin/init vm_name=$1</cmdline>
  </os>
  <devices>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
    <serial type='file'><source path='/var/log/libvirt/qemu/$1.console'/></serial>
    <interface type='$2'><source $2='$3'/><model type='virtio'/></interface>
  </devices>
</domain>
END
    must virsh "define /tmp/$1.xml; autostart $1"
    must virsh start "$1"
}

prepare_incus() {
    must incus admin init --preseed <<'END'
storage_pools: [{name: default, driver: dir}]
profiles: [{name: default, devices: {root: {type: disk, path: /, pool: default}}}]
END
    must incus image import /srv/guests/container.tar --alias busybox
}

# It takes the first address and leaves. If a reboot lost the leases, another guest would get that address.
lease_and_leave() {
    must ip netns add gone
    must ip link add gone up master guests type veth peer name eth0 netns gone
    must ip -n gone link set eth0 up
    must ip netns exec gone busybox udhcpc -fnq -t 30 -x hostname:gone -s /bin/true
    must ip link delete gone
}

shell_at() { # address, port, command
    timeout 60 bash -c 'exec 3<>"/dev/tcp/$1/$2" && echo "exec 2>&1; $3; exit" >&3 && cat <&3' - "$@"
}
in_guest() { shell_at "$1" 23 "$2"; } # address, command
name_at() { in_guest "$1" "echo 'hostname; exit' | nc $2 23"; } # address of the client, name of the server
seen_outside_as() { in_guest "$1" "wget -qO- http://www.example.org/cgi-bin/client"; }

# --- checks ----------------------------------------------------------------------------------------------

leases() { karctl lease list guests | awk '$1 == "guests" { print $4, $2 }' | xargs; }
default_lease() { virsh -q net-dhcp-leases default | awk '$6 == "vm2" { sub("/.*", "", $5); print $5 }'; }
has_default_lease() { vm2=$(default_lease) && [ -n "$vm2" ]; }

unhealthy() {
    local said
    said=$(karctl status 2>&1) || echo "$said"
}

check_guests() { # when
    until_is "$1, vm1 has its address" vm1 in_guest 10.20.0.3 hostname
    until_is "$1, c1 has its address" c1 in_guest 10.20.0.4 hostname
    until_is "$1, kar lists the leases" "gone 10.20.0.2 vm1 10.20.0.3 c1 10.20.0.4" leases
    until_is "$1, vm1 reaches c1 by its name" c1 name_at 10.20.0.3 c1
    until_is "$1, c1 reaches vm1 by its name" vm1 name_at 10.20.0.4 vm1
    until_is "$1, and by its full name" vm1 name_at 10.20.0.4 vm1.guests.internal
    until_is "$1, vm1 reaches the outside" 203.0.113.1 seen_outside_as 10.20.0.3
    until_is "$1, c1 reaches the outside" 203.0.113.1 seen_outside_as 10.20.0.4
    until_none "$1, kar is healthy" unhealthy
}

check_default_network() { # when
    wait_until has_default_lease
    check_has "$1, libvirt's dnsmasq has leased an address" "$vm2" 192.168.122.
    until_is "$1, the guest of libvirt's network has it" vm2 in_guest "$vm2" hostname
    until_is "$1, and reaches the outside" 203.0.113.1 seen_outside_as "$vm2"
}

check_units() {
    check_none "no unit has failed" systemctl --failed --no-legend
    check_none "kar has logged no error" journalctl -u 'kard*' -p err -q --no-pager
}

check_order() { # earlier unit, later unit
    check_has "$2 starts after $1" " $(systemctl show -P After "$2") " " $1 "
}

# --- the boots -------------------------------------------------------------------------------------------

first_boot() {
    must virsh net-autostart default
    must virsh net-start default
    prepare_incus

    must karctl init
    must karctl switch create guests --subnet 10.20.0.0/24 --nat

    lease_and_leave
    start_domain vm1 bridge guests
    until_is "the VM gets a lease" "gone 10.20.0.2 vm1 10.20.0.3" leases
    must incus launch busybox c1 --network guests
    start_domain vm2 network default
    check_guests "at first"
    check_default_network "at first"
    check_units
    sync
    finish
}

# This time kard starts before libvirt turns forwarding on.
second_boot() {
    systemctl is-system-running --wait >/dev/null
    check_guests "after the reboot"
    check_default_network "after the reboot"
    check_order kard.service network.target
    check_order network.target libvirtd.service
    check_order network.target network-online.target
    check_order network-online.target incus.service
    check_units

    must karctl lease keep vm1
    must karctl switch add-forward guests --forward tcp=2323,to=vm1:23
    until_is "a forward leads to the VM" vm1 ip netns exec far sh -c "echo 'hostname; exit' | busybox nc 203.0.113.1 2323"

    must karctl switch delete guests --yes
    until_none "kar is healthy without the switch" unhealthy
    check_default_network "without the switch"
    finish
}

"$1"
