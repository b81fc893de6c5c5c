# netplan.sh: netplan, which generates the files of systemd-networkd at each boot.
# shellcheck shell=bash
. "$(dirname "${BASH_SOURCE[0]}")/networkd.sh"
manager_packages=(netplan.io systemd-resolved)

netplan_file() ( # root, name, mapping
    umask 077
    mkdir -p "$1/etc/netplan"
    echo "network: {version: 2, $3}" >"$1/etc/netplan/$2.yaml"
)

manager_bond() {
    netplan_file "$1" 10-bond0 "ethernets: {$2: {}},
        bonds: {bond0: {interfaces: [$2], parameters: {mode: active-backup, mii-monitor-interval: 100}}},
        vlans: {bond0.10: {link: bond0, id: 10, addresses: [10.0.10.10/24]}}"
}

manager_configure() {
    local settings port="ethernets: {$3: {}},"
    case $2 in
    static) settings='addresses: [10.0.1.10/24], nameservers: {addresses: [10.0.1.1]},
        routes: [{to: default, via: 10.0.1.1, metric: 100}]' ;;
    dhcp) settings='dhcp4: true, dhcp4-overrides: {route-metric: 200}' ;;
    slaac) settings='accept-ra: true' ;;
    esac
    [ "$3" != bond0 ] || port=
    if [ -n "$4" ]; then
        netplan_file "$1" "20-$4" "$port bridges: {$4: {interfaces: [$3], parameters: {stp: false}, $settings}}"
    else
        netplan_file "$1" "20-$3" "ethernets: {$3: {$settings}}"
    fi
}
