# networkmanager.sh: NetworkManager, which writes /etc/resolv.conf itself.
# shellcheck shell=bash
manager_packages=(network-manager)
manager_units=(NetworkManager.service)

manager_prepare() {
    mkdir -p "$1/etc/NetworkManager/system-connections" "$1/etc/systemd/system/multi-user.target.wants"
    ln -s /lib/systemd/system/NetworkManager-wait-online.service "$1/etc/systemd/system/multi-user.target.wants/"
}

# The metrics are explicit: the default ones depend on the order of activation.
manager_configure() (
    local dir=$1/etc/NetworkManager/system-connections name=${4:-$3} type=ethernet
    umask 077
    if [ -n "$4" ]; then
        type=bridge
        printf '[connection]\nid=%s\ntype=ethernet\ninterface-name=%s\nmaster=%s\nslave-type=bridge\n' "$3" "$3" "$4" \
            >"$dir/$3.nmconnection"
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
