#!/usr/bin/env bash
# The netavark plug-in, called as Podman and netavark call it. cni_test.sh covers the code that it shares
# with the CNI plug-in, and tests/vm/netavark_test.sh has real Podman, a router and a power cut.
#
#     a, b, c ── n1 ── overlay web, 10.1.0.0/24
#
# test: netns 5s 35%
. "$(dirname "$0")/tenant_lib.sh"

plugin() { KARD_ROOT=$LAB_DIR/n1 on n1 env PATH= "$KARD-netavark" "$@"; }
network() { echo "{\"name\": \"web\", \"id\": \"2f25\", \"driver\": \"kar\"${1:+, $1}}"; } # further members
create() { plugin create <<<"$(network "${1:-}")"; }
# The container is the namespace of its name.
call() { # setup or teardown, container, members of network_options, members of the network
    plugin "$1" "/run/netns/$2" <<<"{\"container_id\": \"id-$2\", \"container_name\": \"name-$2\",
        \"network\": $(network "${4:-}"), \"network_options\": {\"interface_name\": \"eth0\"${3:+, $3}}}"
}
refusal() { # command…; prints its error
    local out
    out=$("$@") || gojq -r 'select(keys == ["error"]).error' <<<"$out"
}
ports() { node 1 port list -o json | gojq -r '[.[].spec.owner] | sort | join(" ")'; }
peers() { ip -n n1 -br link | grep -c '^[a-z0-9]*-gst@'; }

tenant_cluster 1
tenant_apply <<<'{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, subnet: 10.1.0.0/24}}
{kind: overlay, name: bare, nodes: all, spec: {underlay: eth1}}
{kind: port, name: mine, spec: {switch: web, type: veth, owner: mine}}'
for name in a b c; do ip netns add $name; done

check "info" "$(plugin info | gojq -r .api_version)" 1.0.0
check "create turns Podman's addresses and name server off" \
    "$(create '"dns_enabled": true' | gojq -c '[.name, .id, .driver, .options, .ipam_options.driver, .dns_enabled]')" \
    '["web","2f25","kar",{"overlay":"web"},"none",false]'
check "--disable-dns" "$(create '"dns_enabled": false' | gojq -r .options.dns)" false
check_has "an unknown overlay" "$(refusal create '"options": {"overlay": "none"}')" "there is no overlay none"
check_has "a subnet" "$(refusal create '"subnets": [{"subnet": "10.1.0.0/24"}]')" "cannot have --subnet"
check_has "an unknown option" "$(refusal create '"options": {"colour": "red"}')" colour
check_has "a field of the plug-in" "$(refusal create '"options": {"type": "tap"}')" "type cannot be configured"
check_has "broken JSON" "$(refusal create '"')" "cannot decode"
check_has "endless input" "$(refusal plugin create </dev/zero)" "too long"

status=$(call setup a)
check "setup describes the container" \
    "$(gojq -r '.interfaces.eth0 | "\(.mac_address) \(.subnets[0].ipnet)"' <<<"$status")" \
    "$(ip -n a -j address show eth0 | gojq -r '.[0] | "\(.address) \(.addr_info[0] | "\(.local)/\(.prefixlen)")"')"
check "setup again changes nothing" "$(call setup a) $(ports)" "$status mine name-a"
static='"static_ips": ["10.1.0.12"], "static_mac": "02:00:00:00:00:0c"'
named='"options": {"host_interface_name": "www", "flood_pps": "20"}'
call setup b "$static, $named" '"options": {"flood_pps": "10", "addresses_max": "", "macs_max": "5"}' >"$LAB_DIR/out"
check "given addresses, name and fields" \
    "$(node 1 port show www -o json | gojq -r '"\(.guest.ipv4) \(.guest.mac) \(.spec.flood_pps) \(.spec.macs_max)"')" \
    "10.1.0.12 02:00:00:00:00:0c 20 5"
check "the containers reach each other" "$(pings a 10.1.0.12)" yes

check_has "a taken address" "$(refusal call setup c '"static_ips": ["10.1.0.12"]')" "address 10.1.0.12 is taken"
check_has "a taken name" "$(refusal call setup c "$named")" "port www is not the container's"
check_none "its teardown leaves the other port" call teardown c "$named"
check_has "a namespace that is gone" "$(refusal call setup gone)" "cannot enter"
check_has "a failure after the port was created" \
    "$(refusal call setup c "" '"options": {"overlay": "bare"}')" "port has no address"
check "none of these has left anything" "$(ports) $(peers)" "mine name-a name-b 1"

# As after a crash of the host, kard recreates the port of a container that is gone.
lose() { # container
    ip netns delete "$1"
    until_is "the port of $1 is recreated" 2 peers
}
lose b
call setup c "$static, $named" >"$LAB_DIR/out"
check "the next container can have its address and name" "$? $(ports)" "0 mine name-a name-c"
node_kill 1
check_has "teardown needs kard" "$(refusal call teardown c "$named")" "kard"
node_start 1
node_ready 1
lose c
check_none "collect" plugin collect
check "deletes only the lost container's port" "$(ports)" "mine name-a"

for _ in 1 2; do check_none "teardown, also with bad options" call teardown a "" '"options": {"colour": 1}'; done
check "deletes the port" "$(ports) $(ip -n a -br link | wc -l)" "mine 1"

long=web-of-a-tenant-with-a-name-of-40-letters
tenant_apply <<<"{kind: overlay, name: $long, nodes: all, spec: {underlay: eth1, subnet: 10.2.0.0/24}}"
named="\"options\": {\"host_interface_name\": \"port-in-$long\"}"
check_has "long names" "$(call setup a "$named" "\"options\": {\"overlay\": \"$long\"}")" '"10.2.0.'
check_none "and their teardown" call teardown a "$named"

pids=()
for i in 1 2 3 4; do
    ip netns add p$i
    call setup p$i >"$LAB_DIR/out.$i" &
    pids+=($!)
done
wait "${pids[@]}"
check "containers that start together keep their ports" "$(ports) $(peers)" "mine name-p1 name-p2 name-p3 name-p4 1"

# After a reboot, kard may not have recreated the ports yet.
must 1 node pause n1
ip netns delete p1
until_is "an interface is gone" 3 eval 'ip -n n1 -br link | grep -c ^pod'
check_none "collect" plugin collect
check "keeps its port in the same boot" "$(ports)" "mine name-p1 name-p2 name-p3 name-p4"
echo another-boot >"$LAB_DIR/boot_id" && mount --bind "$LAB_DIR/boot_id" /proc/sys/kernel/random/boot_id
check_none "collect" plugin collect
check "deletes it in the next, but none that is in use" "$(ports)" "mine name-p2 name-p3 name-p4"

nodes_stop
check_end
