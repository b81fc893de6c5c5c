#!/usr/bin/env bash
# DHCP against dnsmasq: kar's own leases, and leases of the host's real clients that follow a NIC into
# a switch or bond. The clients are unpacked, not installed.
#
#      eth1 ---- eth1-far, namespace far: server and router; 10.99.0.1 and 10.98.0.1 are behind it
#
# test: netns 35s 30%
# needs: bond
# packages: isc-dhcp-client dhcpcd-base network-manager systemd libsystemd-shared
here=$(dirname "$0")
clients="" libraries=""
for package in isc-dhcp-client dhcpcd-base network-manager systemd libsystemd-shared; do
    dir=$("$here/../../scripts/fetch-package" $package) || exit 1
    clients+=$dir/sbin:$dir/usr/sbin:$dir/lib/systemd:$dir/usr/lib/systemd:
    libraries+=$(find "$dir" -name 'libsystemd-shared*' -printf %h)
done
. "$here/lib.sh"
export PATH=$clients$PATH:/usr/sbin:/sbin LD_LIBRARY_PATH=$libraries

lab_nics eth1 eth2
ip netns add far
ip link set eth1-far netns far
ip -n far -batch - <<'END'
link set lo up
link set eth1-far up
address add 192.0.2.1/24 dev eth1-far
address add 192.0.2.2/24 dev eth1-far
address add 198.51.100.1/24 dev eth1-far
address add 10.99.0.1/32 dev lo
address add 10.98.0.1/32 dev lo
END
ip netns exec far sysctl -qw net.ipv4.conf.all.arp_ignore=1 # the addresses on lo need a router
mac=$(</sys/class/net/eth1/address)
kard_start
karctl init --node n1 >/dev/null || exit 1

does() { # what, arguments of karctl
    local out code=0
    out=$(karctl "${@:2}" --yes --force 2>&1) || code=$?
    check "$1 ($out)" $code 0
}
answers() { ping -c 1 -W 1 "$1" >/dev/null && echo yes; }
addresses() { ip -4 -o address show scope global | awk '{ print $2, $4 }'; }
router() { ip route show "$1" | awk '{ print $2, $3, $4, $5 }'; }
state() { karctl "$1" show "$2" -o json | gojq -r '.status.n1 | [.state, .reason.what // empty] | join(": ")'; }
granted() { grep -c "obtained the DHCP lease $1" "$LAB_DIR/kard.log" || true; }
renew() { kill -USR1 "$(pgrep -P "$kard_pid" udhcpc)"; }

server_pid=""
server() { # options of dnsmasq; it remembers its leases
    [ -z "$server_pid" ] || { kill "$server_pid" && wait "$server_pid"; }
    : >"$LAB_DIR/dnsmasq.log" # or the wait below finds the last server's line
    ip netns exec far dnsmasq -d -C /dev/null --port=0 --interface=eth1-far --no-ping --dhcp-authoritative \
        --dhcp-leasefile="$LAB_DIR/leases" "$@" >"$LAB_DIR/dnsmasq.log" 2>&1 &
    server_pid=$!
    until_none "dnsmasq starts" lacks "DHCP, " cat "$LAB_DIR/dnsmasq.log"
}
new_server() {
    [ -z "$server_pid" ] || { kill "$server_pid" && wait "$server_pid"; }
    server_pid=""
    rm -f "$LAB_DIR/leases"
    : >"$LAB_DIR/kard.log"
    server --dhcp-sequential-ip "$@"
}
pool=--dhcp-range=192.0.2.100,192.0.2.200,1h
# Such a server cannot fall back on the MAC address.
needs_identifier=("--dhcp-match=set:identified,61" "--dhcp-ignore=tag:!identified")

# --- kar's own lease: options 121 and 26, and a router outside the subnet --------------------------
own_lease() { # kind, name, further arguments of its creation
    new_server "$pool" --dhcp-option=26,1400 --dhcp-option=3,192.0.2.77 \
        --dhcp-option=121,10.98.0.0/24,192.0.2.2,0.0.0.0/0,198.51.100.1
    does "$1 with DHCP" "$1" "${@:3}" "$2" --dhcp --no-wait
    until_is "$1: the address" "$2 192.0.2.100/24" addresses
    until_is "$1: option 121 replaces the router" "via 198.51.100.1 dev $2" router default
    until_is "$1: a router outside the subnet" yes answers 10.99.0.1
    until_is "$1: a classless route" "via 192.0.2.2 dev $2" router 10.98.0.0/24
    until_is "$1: over the classless route" yes answers 10.98.0.1
    until_is "$1: option 26" $'1400\n1400' cat "/sys/class/net/$2/mtu" /sys/class/net/eth1/mtu

    does "$1: into a switch" switch create lan --uplink "$2"
    until_is "$1: the lease is renewed on the switch" 2 granted 192.0.2.100
    check "$1: with the same address" "$(addresses)" "lan 192.0.2.100/24"
    check "$1: and MAC address" "$(</sys/class/net/lan/address)" "$(<"/sys/class/net/$2/address")"
    until_is "$1: through the switch" yes answers 10.99.0.1
    server "$pool" --dhcp-option=3,192.0.2.1
    renew
    until_is "$1: a new router" "via 192.0.2.1 dev lan" router default
    until_is "$1: a route is withdrawn" "" router 10.98.0.0/24
    until_is "$1: the MTU is withdrawn" 1500 cat /sys/class/net/eth1/mtu
    does "$1: out of the switch" switch delete lan
    until_is "$1: without the switch" yes answers 10.99.0.1
    does "$1: no more DHCP" "$1" delete "$2"
    until_is "$1: the address is gone" "" addresses
    ip link set eth1 up
}
[ -n "${KAR_HOST_LACKS_ONLY:-}" ] || own_lease nic eth1 set
if section "DHCP on a bond" bond; then
    own_lease bond up0 create --members eth1
fi

# --- the host's own clients ------------------------------------------------------------------------
cat >"$LAB_DIR/script" <<'END'
#!/bin/sh
# For udhcpc and dhclient; configures what systemd-networkd would.
[ "$1" = bound ] || [ "$reason" = BOUND ] || exit 0
ip=${ip:-$new_ip_address} lease=${LIFETIME:-3600}
ip address add "$ip/24" dev "$interface" valid_lft "$lease" preferred_lft "$lease"
ip route add default via "${router:-$new_routers}" proto dhcp src "$ip" metric 1024 mtu 1300
ip route add 10.98.0.0/24 via 192.0.2.2 src "$ip" table 7
END
chmod +x "$LAB_DIR/script"
mount -t tmpfs none /var/lib # in this test's own mount namespace
mkdir -p /var/lib/{dhcp,dhcpcd,NetworkManager} "$LAB_DIR"/etc/{upper,work}
duid_id=ff0000000100020000ab110102030405060708

run_udhcpc() { exec udhcpc -f -i eth1 -s "$LAB_DIR/script" -x "0x3d:$duid_id"; }
run_untimed() { LIFETIME=forever exec udhcpc -f -i eth1 -s "$LAB_DIR/script"; }
run_dhclient() { # as ifupdown starts it
    exec dhclient -4 -d -i -I -sf "$LAB_DIR/script" -pf /run/dhclient.pid -lf /var/lib/dhcp/dhclient.eth1.leases eth1
}
run_dhcpcd() { exec dhcpcd -4 -B -A -c /bin/true eth1; }
run_networkd() {
    mkdir -p /run/systemd/network /run/systemd/netif && chown systemd-network: /run/systemd/netif
    printf '[Match]\nName=eth1\n[Network]\nDHCP=ipv4\nLinkLocalAddressing=no\n' >/run/systemd/network/00-eth1.network
    # With a read-only /sys it does not wait for udev.
    exec unshare --mount sh -c 'mount -o remount,bind,ro /sys && exec systemd-networkd'
}
run_networkmanager() {
    local profile=/run/NetworkManager/system-connections/eth1.nmconnection
    mkdir -p "${profile%/*}"
    printf '[main]\nplugins=keyfile\ndns=none\nauth-polkit=false\nno-auto-default=*\n[keyfile]\nunmanaged-devices=except:interface-name:eth1\n[device]\nmanaged=1\n' >/run/nm.conf
    printf '[connection]\nid=eth1\ntype=ethernet\ninterface-name=eth1\n[ipv4]\nmethod=auto\ndhcp-client-id=stable\n[ipv6]\nmethod=ignore\n' >"$profile"
    chmod 600 "$profile"
    dbus-daemon --session --address=unix:path=/run/bus --fork
    DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/bus exec unshare --mount sh -c \
        'mount -o remount,bind,ro /sys && exec NetworkManager -d --config /run/nm.conf --config-dir /run/none'
}

client_start() {
    setsid bash -c "$(declare -f "run_$1"); LAB_DIR=$LAB_DIR duid_id=$duid_id; run_$1" >"$LAB_DIR/client.log" 2>&1 &
    client_pid=$!
    until_is "$1: gets a lease" yes answers 10.99.0.1
}
client_stop() {
    { kill -KILL -- "-$client_pid" && wait "$client_pid"; } 2>/dev/null
    rm -rf /run/systemd/netif /run/NetworkManager /var/lib/dhcp/* /var/lib/dhcpcd/*
    ip link set eth1 up
    ip -4 address flush dev eth1
}
identities() { awk '{ print $2, $3, $5 }' "$LAB_DIR/leases"; }
follows() { # client, kind, the option that names eth1
    local before
    before=$(identities)
    does "$1: into a $2" "$2" create up0 "$3" eth1
    until_is "$1: kar renews the lease" 1 granted 192.0.2.100
    check "$1: the server knows one client, as before" "$(identities)" "$before"
    check "$1: the address" "$(addresses | if [ "$1" = dhcpcd ]; then grep -v eth1; else cat; fi)" "up0 192.0.2.100/24"
    check "$1: the MAC address" "$(</sys/class/net/up0/address)" "$mac"
    until_is "$1: through the $2" yes answers 10.99.0.1
    until_is "$1: the state" active state "$2" up0
}
round_trip() { # the same
    new_server "$pool" "${needs_identifier[@]}"
    client_start "$1"
    if [ "$1" = dhcpcd ]; then # only the root helper can read its DUID
        mkdir -p "$KARD_ROOT/var/lib/dhcpcd" && mv /var/lib/dhcpcd/duid "$KARD_ROOT/var/lib/dhcpcd"
    fi
    follows "$@"
    kard_kill
    kard_start
    until_is "$1: and again after a restart of kard" 2 granted 192.0.2.100
    does "$1: back" "$2" delete up0
    until_is "$1: back on the NIC" yes answers 10.99.0.1
    check "$1: with its address" "$(addresses)" "eth1 192.0.2.100/24"
    client_stop
}

if section "a lease that follows into a bond" bond; then
    new_server "$pool" "${needs_identifier[@]}"
    client_start udhcpc
    follows udhcpc bond --members
    does "the bond into a switch" switch create lan --uplink up0
    until_is "the lease moves to the switch" 2 granted 192.0.2.100
    check "with its address" "$(addresses)" "lan 192.0.2.100/24"
    does delete switch delete lan
    does delete bond delete up0
    until_is "back from the bond" yes answers 10.99.0.1
    client_stop
fi
[ -z "${KAR_HOST_LACKS_ONLY:-}" ] || lab_end

round_trip udhcpc switch --uplink
round_trip untimed switch --uplink
round_trip dhclient switch --uplink
if section_if "leases of dhcpcd, systemd-networkd and NetworkManager" root \
    mount -t overlay none -o "lowerdir=/etc,upperdir=$LAB_DIR/etc/upper,workdir=$LAB_DIR/etc/work" /etc; then
    getent passwd systemd-network >/dev/null || echo systemd-network:x:998:998::/: >>/etc/passwd
    rm -f /etc/dhcpcd.conf /etc/machine-id
    echo duid >/etc/dhcpcd.conf
    echo 0123456789abcdef0123456789abcdef >/etc/machine-id
    helper_start
    round_trip dhcpcd switch --uplink
    round_trip networkd switch --uplink
    round_trip networkmanager switch --uplink
    umount -l /etc
fi

# --- a client that left no trace, and a switch that exists already -----------------------------------
lease_once() { udhcpc -n -q -f -i eth1 -s "$LAB_DIR/script" -x "0x3d:$duid_id" >/dev/null 2>&1; }
new_server "$pool"
lease_once
does "an empty switch" switch create up0
does "gets the uplink" switch set up0 --uplink eth1
until_is "the server finds the lease by its MAC address" 1 granted 192.0.2.100
check "which the switch has taken" "$(</sys/class/net/up0/address)" "$mac"

# --- the server changes its mind ---------------------------------------------------------------------
server --dhcp-range=192.0.2.0,static
renew
until_is "a refused lease is reported" "degraded: the DHCP lease of 192.0.2.100 on up0 has expired" state switch up0
check "and the host keeps its address" "$(answers 10.99.0.1)" yes
routes() { ip -4 route show table all | sed -n 's/ *$//; / via /p'; }
lease_is() { # what, address, router
    until_is "$1: the address" "up0 $2/24" addresses
    until_is "$1: the routes" "10.98.0.0/24 via 192.0.2.2 dev up0 table 7 src $2
default via $3 dev up0 proto dhcp src $2 metric 1024 mtu 1300" routes
    until_is "$1: packets pass" yes answers 10.99.0.1
    until_is "$1: the state" active state switch up0
}
server --dhcp-range=192.0.2.150,192.0.2.150,1h
renew
lease_is "a new address" 192.0.2.150 192.0.2.1
server --dhcp-range=192.0.2.150,192.0.2.150,1h --dhcp-option=3,192.0.2.2
renew
lease_is "a new router" 192.0.2.150 192.0.2.2
ip route delete 10.98.0.0/24 table 7
server --dhcp-range=198.51.100.50,198.51.100.50,1h
renew
until_is "a new subnet: the address" "up0 198.51.100.50/24" addresses
until_is "a new subnet: the route" "default via 198.51.100.1 dev up0 proto dhcp src 198.51.100.50 metric 1024 mtu 1300" routes
does delete switch delete up0
check "the NIC gets the new lease" "$(addresses) $(router default)" "eth1 198.51.100.50/24 via 198.51.100.1 dev eth1"
until_is "and packets pass" yes answers 10.99.0.1
ip -4 address flush dev eth1

# --- a server that does not recognise kar's client -----------------------------------------------------
new_server "$pool"
lease_once
new_server --dhcp-range=192.0.2.150,192.0.2.200,1h
does "into a switch" switch create up0 --uplink eth1
until_is "another address is reported" "degraded: the DHCP server offers 192.0.2.150 instead of 192.0.2.100 on up0" state switch up0
check "the host keeps its own while that lease lasts" "$(addresses) $(answers 10.99.0.1)" "up0 192.0.2.100/24 yes"
lab_end
