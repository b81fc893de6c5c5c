#!/usr/bin/env bash
# kard starts before the host's own network manager, which this script plays. A reboot is a new boot ID
# and a kernel without addresses or bridges. tests/vm/boot_test.sh has the real managers.
#
#      host: eth1 ---- eth1-far 192.0.2.1/24, 2001:db8::1/64 in the namespace far; 198.51.100.1 behind it
#
# test: netns 30s 25%
# shellcheck disable=SC2119,SC2317
here=$(dirname "$0")
. "$here/lib.sh"
export PATH=$PATH:/usr/sbin

lab_nics eth1
ip netns add far
ip link set eth1-far netns far
ip -n far -batch - <<'IP'
link set lo up
address add 198.51.100.1/32 dev lo
address add 192.0.2.1/24 dev eth1-far
address add 2001:db8::1/64 dev eth1-far nodad
link set eth1-far up
IP
ip netns exec far sysctl -qw net.ipv6.conf.eth1-far.keep_addr_on_down=1 net.ipv6.conf.all.forwarding=1
mkdir -p "$KARD_ROOT/etc/kard"
echo first >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id

reboot() { # boot_wait_s
    kard_stop
    local name
    for name in vmbr0 br0 imported other guest0; do ip link delete $name 2>/dev/null; done
    ip address flush dev eth1
    ip link set eth1 down
    cat /proc/sys/kernel/random/uuid >/run/boot_id
    echo "boot_wait_s: $1" >"$KARD_ROOT/etc/kard/kard.yaml"
    kard_start
}
master_of() { ip -j link show dev "$1" | gojq -r '.[0].master // "none"'; }
state_of() { karctl "$1" show "$2" -o json | gojq -r .status.n1.state; }
reaches() { # interface, address. Bound to the interface, ping would need no route.
    local address=${2:-198.51.100.1}
    lacks " dev $1 " ip route get "$address"
    ping -c 1 -W 1 "$address" >/dev/null 2>&1 || echo "no answer over $1"
}
configure() { # interface, seconds between its address and its route
    ip link set "$1" up && ip address add 192.0.2.3/24 dev "$1" && sleep "${2:-0}" &&
        ip route add default via 192.0.2.1 dev "$1"
}
is_active() { until_none "$1" lacks active state_of switch "$2"; }

configure eth1
kard_start
karctl init --node n1 >/dev/null || exit 1
karctl switch create vmbr0 --uplink eth1 --yes >/dev/null 2>&1
karctl switch create other --address 10.9.0.1/24 >/dev/null
karctl port create guest0 --switch vmbr0 >/dev/null

# --- an uplink with a static address -------------------------------------------------------------
reboot 600
is_active "all else is restored at once" other
until_none "the switch waits" lacks waiting state_of switch vmbr0
check "its port is there" "$(master_of guest0)" vmbr0
check "the uplink is left alone" "$(ip -j link show dev eth1 | gojq -c '.[0] | [.master, (.flags | index("UP"))]')" "[null,null]"
check_has "status says for what" "$(karctl status)" "to configure eth1 on n1"
ip link set eth1 up && ip address add 192.0.2.3/24 dev eth1
until_none "and what is missing" lacks "an IPv4 default route is still missing" karctl switch show vmbr0
kard_kill && kard_start
sleep 2
check "a restart of kard does not end the wait" "$(master_of eth1)" none
check_none "the manager finishes" ip route add default via 192.0.2.1 dev eth1
is_active "then the uplink is attached" vmbr0
patience=30 until_none "and the host is reachable over the switch" reaches vmbr0

reboot 600
ip link set eth1 up && ip address add 192.0.2.4/24 dev eth1 && ip route add default via 192.0.2.1
is_active "another address ends the wait, too" vmbr0

reboot 1
is_active "the wait is bounded" vmbr0
check_has "which is logged" "$(cat "$LAB_DIR/kard.log")" "stopped waiting for eth1: an IPv4 address is still missing"
reboot 600
is_active "a manager that configures nothing delays one boot only" vmbr0
check_none "a late manager can add its route" configure eth1 1
patience=30 until_none "which moves with its address" reaches vmbr0

reboot 3
sleep 2
ip link set eth1 up && ip address add 192.0.2.3/24 dev eth1 && sleep 2
check_none "so can one that begins just before the wait would end" ip route add default via 192.0.2.1 dev eth1
until_none "that route moves, too" reaches vmbr0

karctl port delete guest0 --yes >/dev/null
karctl switch delete vmbr0 --yes >/dev/null 2>&1
ip address flush dev eth1 scope global
karctl switch create vmbr0 --uplink eth1 --yes >/dev/null 2>&1
check_none "so can the manager of an uplink that has never had an address" configure eth1 1
until_none "and that route moves" reaches vmbr0
ip -4 address flush dev vmbr0 && sleep 2
check_none "also after the switch has lost the address" configure eth1 1
until_none "that one too" reaches vmbr0

# --- the DHCP server and the router are down at boot ---------------------------------------------
karctl switch delete vmbr0 --yes >/dev/null 2>&1
ip address flush dev eth1 scope global
ip link set eth1 up
ip address add 192.0.2.50/24 dev eth1 valid_lft 3600 preferred_lft 3600
ip address add 2001:db8::50/64 dev eth1 valid_lft 3600 preferred_lft 3600 nodad
ip route add default via 192.0.2.1
mkdir -p /run/systemd/netif/leases
printf 'ADDRESS=192.0.2.50\nCLIENTID=ff0102030405\n' >"/run/systemd/netif/leases/$(ip -j link show dev eth1 | gojq '.[0].ifindex')"
karctl switch create vmbr0 --uplink eth1 --yes >/dev/null 2>&1
rm -r /run/systemd/netif
reboot 1
until_none "without a server the switch asks for a lease itself" lacks "no DHCP lease yet" karctl switch show vmbr0
reboot 1
until_none "also in the next boot" lacks "no DHCP lease yet" karctl switch show vmbr0
mac_of() { ip -j link show dev "$1" | gojq -r '.[0].address'; }
check "with the MAC address that the server knows" "$(mac_of vmbr0)" "$(mac_of eth1)"
ip netns exec far dnsmasq --no-daemon --conf-file=/dev/null --port=0 --interface=eth1-far --no-ping \
    --dhcp-leasefile="$LAB_DIR/leases" --dhcp-authoritative --dhcp-range=192.0.2.50,192.0.2.60,1h \
    --dhcp-range=2001:db8::,ra-only --ra-param=eth1-far,5 >"$LAB_DIR/dnsmasq.log" 2>&1 &
server=$!
until_none "the host gets a lease when the server is back" reaches vmbr0
patience=30 until_none "with the manager's client identifier" lacks ff:01:02:03:04:05 cat "$LAB_DIR/leases"
until_none "and an IPv6 address when the router is" lacks 2001:db8: ip -6 address show dev vmbr0
patience=30 until_none "which works" reaches vmbr0 2001:db8::1
kill $server
ip address add 192.0.2.70/24 dev eth1 valid_lft 3600 preferred_lft 3600
sleep 1
check_has "status waits while the address is on the uplink" "$(karctl status)" "seen from n1: waiting"
check_none "a late client of the manager can add its route" ip route add default via 192.0.2.1 dev eth1
ipv4_addresses() { ip -j -4 address | gojq -c '[.[] | "\(.ifname) \(.addr_info[].local)" | select(test(" 192"))]'; }
patience=30 until_none "its lease replaces kar's" lacks '["vmbr0 192.0.2.70"]' ipv4_addresses
until_none "with its gateway" reaches vmbr0
karctl switch delete vmbr0 --yes
check "the switch can be deleted" $? 0

# --- an adopted bridge ---------------------------------------------------------------------------
ifup() { ip link add br0 type bridge && ip link set eth1 master br0 up && configure br0; }
ip link set eth1 down # drops the advertised routes
ip address flush dev eth1
ifup
karctl adopt switch br0 --yes >/dev/null 2>&1
karctl switch set br0 --uplink eth1 --yes >/dev/null 2>&1
karctl port create guest0 --switch br0 >/dev/null
reboot 600
until_none "the adopted switch waits" lacks waiting state_of switch br0
until_none "its port is there for the guest" lacks guest0 ifname_of guest0
check "a take-over has to wait too" "$(socat -t 60 - "UNIX:$KARD_ROOT/run/kard/kard.sock" \
    <<<'{"id":1,"method":"host.take_over","params":{"links":["br0"]}}' | gojq -r .error.code)" busy
check_none "its uplink stays down" ip -o link show dev eth1 up
check_none "its manager can create it" ifup
is_active "then it is kar's again" br0
patience=30 until_none "with its port" lacks br0 master_of guest0
patience=30 until_none "and its default route" reaches br0

reboot 1
is_active "kar creates the bridge that its manager no longer does" br0
reboot 600
is_active "from then on without waiting" br0

# A manager whose files name the bridge restarts.
karctl port delete guest0 --yes >/dev/null
karctl switch delete br0 --yes >/dev/null 2>&1
ip link delete br0
mkdir /run/network && echo br0=br0 >/run/network/ifstate
ifup
karctl adopt switch br0 --yes >/dev/null 2>&1
ip link delete br0
until_none "a deleted bridge is left to its manager" lacks "waiting for ifupdown to configure br0" karctl status
check_none "which can create it again" ifup
is_active "after a restart of the manager" br0
patience=30 until_none "the default route works" reaches br0

mount -t tmpfs none /var/lib
mkdir /var/lib/kard-helper && echo "taken br0" >/var/lib/kard-helper/interfaces
reboot 600
is_active "an interface that was taken over is restored at once" br0
ip link delete br0
until_none "and repaired at once" lacks br0 ifname_of br0

karctl apply --yes -f - >/dev/null <<<'{kind: switch, name: imported, nodes: [n1], spec: {adopt: true}}'
is_active "kar creates an interface that is to be adopted and is not there" imported
reboot 600
is_active "and does not wait for a manager of it" imported
lab_end
