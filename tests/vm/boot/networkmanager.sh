# networkmanager.sh: NetworkManager, which writes /etc/resolv.conf itself.
# shellcheck shell=bash
manager_packages=(network-manager)
manager_units=(NetworkManager.service)

manager_prepare() {
    mkdir -p "$1/etc/NetworkManager/system-connections" "$1/etc/systemd/system/multi-user.target.wants"
    ln -s /lib/systemd/system/NetworkManager-wait-online.service "$1/etc/systemd/system/multi-user.target.wants/"
}

manager_bond() (
    local dir=$1/etc/NetworkManager/system-connections
    umask 077
    printf '[connection]\nid=%s\ntype=ethernet\ninterface-name=%s\nmaster=bond0\nslave-type=bond\n' "$2" "$2" \
        >"$dir/$2.nmconnection"
    printf '[bond]\nmode=active-backup\nmiimon=100\n' >"$dir/bond0.nmconnection"
    printf '%s\n' '[connection]' id=bond0.10 type=vlan interface-name=bond0.10 '[vlan]' parent=bond0 id=10 \
        '[ipv4]' method=manual address1=10.0.10.10/24 '[ipv6]' method=link-local >"$dir/bond0.10.nmconnection"
)

# The metrics are explicit: the default ones depend on the order of activation.
manager_configure() (
    local dir=$1/etc/NetworkManager/system-connections name=${4:-$3} type=ethernet port=ethernet
    umask 077
    [ "$3" != bond0 ] || port=bond
    if [ -n "$4" ]; then
        type=bridge
        printf '[connection]\nid=%s\ntype=%s\ninterface-name=%s\nmaster=%s\nslave-type=bridge\n' "$3" $port "$3" "$4" \
            >>"$dir/$3.nmconnection"
    fi
    {
        printf '[connection]\nid=%s\ntype=%s\ninterface-name=%s\n' "$name" $type "$name"
        [ -z "$4" ] || printf '[bridge]\nstp=false\n'
        case $2 in
        static) printf '[ipv4]\nmethod=manual\naddress1=10.0.1.10/24,10.0.1.1\ndns=10.0.1.1\nroute-metric=100\n[ipv6]\nmethod=link-local\n' ;;
        dhcp) printf '[ipv4]\nmethod=auto\nroute-metric=200\n[ipv6]\nmethod=link-local\n' ;;
        slaac) printf '[ipv4]\nmethod=disabled\n[ipv6]\nmethod=auto\nroute-metric=300\n' ;;
        esac
    } >"$dir/$name.nmconnection"
)
