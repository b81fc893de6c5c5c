#!/usr/bin/env bash
# Name servers in a plain resolv.conf below kard's root directory, through the real root helper.
# resolver_test.sh has systemd-resolved and resolvconf.
#
# test: netns 15s 15%
# needs: bond vlan
here=$(dirname "$0")
. "$here/lib.sh"

conf=$KARD_ROOT/etc/resolv.conf
own=$'nameserver 192.0.2.1\nsearch own.example'
mkdir -p "$KARD_ROOT/etc" && echo "$own" >"$conf"

# The servers in order, and the search list that counts.
name_servers() {
    awk '$1 == "nameserver" { printf "%s ", $2 } $1 == "search" { search = $0 } END { print search }' "$conf"
}
untouched="192.0.2.1 search own.example"

lab_nics eth1 eth2 eth3
kard_start
karctl init --node n1 >/dev/null || exit 1

create=(karctl switch create lan --uplink eth1 --address 192.0.2.2/24 --dns 192.0.2.53 --dns-search a.example)
check_has "the plan shows them" "$("${create[@]}" --dry-run)" "Set the name servers of lan: 192.0.2.53"
karctl switch create bad --dns-search 'a;b' >/dev/null 2>&1
check "a domain is checked" $? 3
"${create[@]}" >/dev/null
until_none "without the helper the switch is degraded" lacks "the name servers of lan are not set" karctl status
check_has "doctor says how to start it" "$(karctl doctor)" "systemctl enable --now kard-helper.socket"

helper_start
until_is "with it they are set" "192.0.2.53 192.0.2.1 search a.example own.example" name_servers
until_none "and the switch is active" lacks ": converged" karctl status
check_has "status shows them" "$(karctl status)" "name servers of lan: 192.0.2.53 search a.example"

echo "$own" >"$conf"
until_is "another program's write is repaired" "192.0.2.53 192.0.2.1 search a.example own.example" name_servers

karctl node pause >/dev/null
echo "$own" >"$conf"
sleep 4
check "not during a pause" "$(name_servers)" "$untouched"
karctl node resume >/dev/null
until_is "but after it" "192.0.2.53 192.0.2.1 search a.example own.example" name_servers

karctl switch set lan --unset dns --unset dns_search >/dev/null
until_is "they go with the fields" "$untouched" name_servers
check "and the file is as it was" "$(<"$conf")" "$own"

"$KARD-helper" --root "$KARD_ROOT" dns link=lan server=192.0.2.99 >/dev/null
kard_kill
kard_start
until_is "what a crash left behind is removed" "$untouched" name_servers

each_kind() { # kind, name, arguments that create it
    karctl "$1" "${@:3}" --dns 2001:db8::53 --dns-search "$1.example" >/dev/null
    until_is "a $1 has them" "2001:db8::53 192.0.2.1 search $1.example own.example" name_servers
    karctl "$1" set "$2" --unset dns --unset dns_search >/dev/null
    until_is "and loses them" "$untouched" name_servers
}
ip link add br0 up type bridge
karctl adopt switch br0 >/dev/null
each_kind switch br0 set br0
each_kind nic eth2 set eth2 --mtu 1400
if section vlan vlan; then each_kind vlan t7 create t7 --parent eth2 --tag 7; fi
if section bond bond; then
    lab_nics eth4
    each_kind bond up0 create up0 --members eth4
fi

ip netns add far && ip link set eth3-far netns far up && ip -n far address add 10.7.0.254/24 dev eth3-far || exit 1
printf '%s\n' 'start 10.7.0.50' 'end 10.7.0.50' 'interface eth3-far' "lease_file $LAB_DIR/leases" \
    "pidfile $LAB_DIR/udhcpd.pid" 'option subnet 255.255.255.0' 'option dns 10.7.0.53' \
    'option domain lease.example' >"$LAB_DIR/udhcpd.conf"
touch "$LAB_DIR/leases"
ip netns exec far udhcpd -f "$LAB_DIR/udhcpd.conf" >/dev/null 2>&1 &
karctl switch create leased --uplink eth3 --dhcp --no-wait >/dev/null
until_is "those of a DHCP lease are used" "10.7.0.53 192.0.2.1 search lease.example own.example" name_servers
karctl switch set leased --dns 10.7.0.54 >/dev/null
until_is "unless the field is set" "10.7.0.54 192.0.2.1 search own.example" name_servers
karctl switch delete leased --yes --force >/dev/null
until_is "they go with the object" "$untouched" name_servers
lab_end
