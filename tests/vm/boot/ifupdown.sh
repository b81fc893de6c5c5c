# ifupdown.sh: Debian's default. Every manager's file sets the same variables and functions:
#   manager_packages, manager_units (the first one is restarted)
#   manager_prepare ROOT, manager_configure ROOT ADDRESSING NIC BRIDGE (empty for none)
#   manager_bond ROOT NIC: bond0 over the NIC, with the VLAN bond0.10. manager_configure follows for bond0.
# shellcheck shell=bash
manager_packages=(ifupdown isc-dhcp-client bridge-utils ifenslave)
manager_units=(networking.service)
slaac_method=auto

manager_prepare() {
    mkdir -p "$1/etc/network" "$1/etc/sysctl.d"
    printf 'source /etc/network/interfaces.d/*\n\nauto lo\niface lo inet loopback\n' >"$1/etc/network/interfaces"
}

manager_bond() {
    cat >>"$1/etc/network/interfaces" <<EOF

auto bond0
iface bond0 inet manual
    bond-slaves $2
    bond-mode active-backup
    bond-miimon 100

auto bond0.10
iface bond0.10 inet static
    address 10.0.10.10/24
EOF
}

manager_configure() {
    local name=${4:-$3}
    {
        printf '\nauto %s\n' "$name"
        case $2 in
        static) printf 'iface %s inet static\n    address 10.0.1.10/24\n    gateway 10.0.1.1\n    metric 100\n' "$name" ;;
        dhcp) printf 'iface %s inet dhcp\n' "$name" ;;
        slaac) printf 'iface %s inet6 %s\n' "$name" "$slaac_method" ;;
        esac
        [ -z "$4" ] || printf '    bridge_ports %s\n    bridge_stp off\n    bridge_fd 0\n' "$3"
    } >>"$1/etc/network/interfaces"
    # The port is up for a moment before it joins the bridge, and could autoconfigure an address.
    [ -z "$4" ] || echo "net.ipv6.conf.$3.accept_ra = 0" >"$1/etc/sysctl.d/$3.conf"
    # dhclient replaces this file.
    case $2 in
    static) echo "nameserver 10.0.1.1" ;;
    slaac) echo "nameserver 2001:db8:3::1" ;;
    esac >>"$1/etc/resolv.conf"
}
