# networkd.sh: systemd-networkd with systemd-resolved.
# shellcheck shell=bash
manager_packages=(systemd-resolved)
manager_units=(systemd-networkd.service)

manager_prepare() {
    local units=$1/etc/systemd/system
    mkdir -p "$1/etc/systemd/network" "$units/multi-user.target.wants"
    ln -s /lib/systemd/system/systemd-networkd{,-wait-online}.service "$units/multi-user.target.wants/"
    ln -s /lib/systemd/system/systemd-networkd.service "$units/dbus-org.freedesktop.network1.service"
    ln -sf ../run/systemd/resolve/stub-resolv.conf "$1/etc/resolv.conf"
}

manager_bond() {
    local dir=$1/etc/systemd/network
    mkdir "$dir/bond0.network.d"
    printf '[NetDev]\nName=bond0\nKind=bond\n[Bond]\nMode=active-backup\nMIIMonitorSec=100ms\n' >"$dir/bond0.netdev"
    printf '[Match]\nName=%s\n[Network]\nBond=bond0\n' "$2" >"$dir/$2.network"
    printf '[NetDev]\nName=bond0.10\nKind=vlan\n[VLAN]\nId=10\n' >"$dir/bond0.10.netdev"
    printf '[Network]\nVLAN=bond0.10\n' >"$dir/bond0.network.d/vlan.conf"
    printf '[Match]\nName=bond0.10\n[Network]\nAddress=10.0.10.10/24\n' >"$dir/bond0.10.network"
}

manager_configure() {
    local dir=$1/etc/systemd/network name=${4:-$3}
    if [ -n "$4" ]; then
        printf '[NetDev]\nName=%s\nKind=bridge\n' "$4" >"$dir/$4.netdev"
        printf '[Match]\nName=%s\n[Network]\nBridge=%s\n' "$3" "$4" >"$dir/$3.network"
    fi
    {
        printf '[Match]\nName=%s\n[Network]\n' "$name"
        case $2 in
        static) printf 'Address=10.0.1.10/24\nDNS=10.0.1.1\n[Route]\nGateway=10.0.1.1\nMetric=100\n' ;;
        # Two probes keep networkd configuring for a while after the lease has come.
        dhcp) printf 'DHCP=ipv4\nIPv6DuplicateAddressDetection=2\n' ;;
        slaac) printf 'IPv6AcceptRA=yes\n' ;;
        esac
    } >"$dir/$name.network"
}
