# networks.sh: the networks around the VM: a TAP each, with a gateway that is also the DHCP, router
# advertisement and DNS server. Only its own name server resolves the name NETWORK.test.
# shellcheck shell=bash
declare -A network_gateway=([static]=10.0.1.1 [dhcp]=10.0.2.1 [slaac]=2001:db8:3::1)
# Addresses behind the gateways, reachable only by a default route.
declare -A network_remote=([static]=198.51.100.1 [dhcp]=198.51.100.2 [slaac]=2001:db8:ff::1)

network_start() { # network, TAP
    local gateway=${network_gateway[$1]} options=() address
    case $1 in
    static) address=("$gateway/24") ;;
    dhcp)
        address=("$gateway/24")
        # Sequential addresses: a client that changes its identity gets another one.
        options=("--dhcp-range=10.0.2.100,10.0.2.200,1h" --dhcp-sequential-ip --dhcp-authoritative --no-ping)
        ;;
    slaac)
        address=("$gateway/64" nodad)
        options=("--dhcp-range=2001:db8:3::,ra-only,1h" "--ra-param=$2,10,1800" "--dhcp-option=option6:dns-server,[$gateway]")
        ;;
    esac
    ip link set lo up && ip tuntap add "$2" mode tap || return
    echo 1 >"/proc/sys/net/ipv4/conf/$2/arp_ignore"
    echo 0 >"/proc/sys/net/ipv6/conf/$2/accept_dad"
    echo 1 >"/proc/sys/net/ipv6/conf/$2/forwarding"
    ip link set "$2" up && ip address add "${address[@]}" dev "$2" && ip address add "${network_remote[$1]}" dev lo || return
    setpriv --pdeathsig KILL dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --bind-dynamic \
        --interface="$2" --except-interface=lo --dhcp-leasefile="$vm_work/$1.leases" --quiet-ra \
        --host-record="$1.test,${network_remote[$1]}" --local="/$1.test/" "${options[@]}" >"$vm_work/$1.log" 2>&1 &
}
