#!/usr/bin/env bash
# DHCP on the site's network: three nodes, a router, and guests without ports. With 802.1Q the network is
# VLAN 20 of the wire eth1, and otherwise the wire itself.
#
#     guests ── lan ── n1, n2, n3 ── eth1 ──┬── site, 10.20.0.1 (the router)
#                                           └── pc (a machine on the wire)
#
# test: netns 60s 40%
# test.vm: kernel 400s 100%
# needs: vlan
. "$(dirname "$0")/lease_lib.sh"

tenant_wires 3
nsenter --net=/run/netns/far -- dnsmasq -d -C /dev/null -z -a 203.0.113.254 --no-resolv --no-hosts \
    --host-record=example.org,192.0.2.99 2>/dev/null &
declare -A service_pid
for i in 1 2 3; do
    tenant_guest_service $i
    service_pid[$i]=$guest_service_pid
done
nodes_join
uplink=eth1
if section "on a VLAN" vlan; then
    uplink=office
    must 1 vlan create office --node all --parent eth1 --tag 20
fi
on_wire() { # name, addresses…
    local address
    ip netns add "$1" && ip link add "eth1-$1" up master eth1 type veth peer name wire netns "$1" || exit 1
    if [ $uplink = eth1 ]; then
        ip -n "$1" link set wire name eth0 up
    else
        ip -n "$1" -batch - <<<$'link set wire up\nlink add eth0 up link wire type vlan id 20'
    fi
    for address in "${@:2}"; do ip -n "$1" address add "$address" dev eth0; done
}
on_wire site 10.20.0.1/23
on_wire pc 10.20.0.{11,12,13,14,15,16}/23
routes=$(ip -n n1 route)

counter_start pc 'udp sport 67'
must 1 switch create lan --node all --uplink $uplink --dhcp-range 10.20.0.10-10.20.1.99/23 --dhcp-gateway 10.20.0.1
nodes_settle 60
changes=$(node 1 history -o json | gojq length)
counter_start site "ether saddr $(ip -n n1 -brief link | awk '/^gs-/ { print $3 }')"

held() {
    for i in 1 2 3; do node $i metrics; done | awk '/^kar_dhcp_addresses.*"busy"/ { n += $2 } END { print n }'
}
until_is "the addresses of the machine on the wire are found before a guest asks" 6 held
check_has "which doctor mentions" "$(for i in 1 2 3; do node $i doctor; done)" "another machine uses 10.20.0.1"

# --- a few guests ---
plug 1 web lan
plug 2 db lan
read -r web gateway dns <<<"$(lease web)"
read -r db _ <<<"$(lease db)"
check "a guest gets the site's router, and kar's name server" "$gateway $dns" "10.20.0.1 10.20.0.10"
[ "$lab_failed" = 0 ] || lab_end
check "and reaches that router" "$(pings web 10.20.0.1)" yes
until_is "a guest of another node has a name" "$db" resolve web 10.20.0.10 db.lan.internal
until_is "outside names are relayed" 192.0.2.99 resolve db 10.20.0.10 example.org
check "a renewal is answered by unicast" "$(on web /usr/bin/python3 "$lab_source/tests/netns/guest_dns.py" renew "$web" 10.20.0.10 "$(mac_of web | tr -d :)")" ACK
check "the host has no new route" "$(ip -n n1 route)" "$routes"
serve n1 80
check_none "and offers nothing else at the server's address" answering web 10.20.0.10,80 10.20.0.10
check "the machine on the wire gets no offer" "[$(lease_tries=3 lease pc)]" "[]"
check "nor under the MAC address of a guest" "[$(ip -n pc link add copy up address "$(mac_of db)" link eth0 type macvlan &&
    lease_tries=2 lease pc -i copy; ip -n pc link delete copy)]" "[]"
check "nor a name" "[$(resolve pc 10.20.0.10 db.lan.internal)]" "[]"

# --- 200 guests, half of them during a partition ---
crowd 1 lan a 100
crowd 2 lan b 50
crowd 3 lan c 50
crowd_boot a 1 50 >"$LAB_DIR/a1" &
pids=($!)
crowd_boot b 1 25 >"$LAB_DIR/b1" &
pids+=($!)
crowd_boot c 1 25 >"$LAB_DIR/c1"
wait "${pids[@]}"
check "100 guests get a lease" "$(cat "$LAB_DIR"/[abc]1 | wc -l)" 100
until_is "which every node knows" 102 lease_count 3
# The wire is cut, too, so that no ARP probe can find a duplicate. Each side has only its share of the range.
ip -batch - <<<$'link set eth0-3 nomaster\nlink set eth1-3 nomaster'
until_none "n3 is cut off" lacks unreachable node 1 node list
until_none "and knows it" lacks unreachable node 3 node list
crowd_boot c 26 50 >"$LAB_DIR/c2" &
pids=($!)
crowd_boot a 51 100 >"$LAB_DIR/a2" &
pids+=($!)
crowd_boot b 26 50 >"$LAB_DIR/b2"
wait "${pids[@]}"
ip -batch - <<<$'link set eth0-3 master eth0\nlink set eth1-3 master eth1'
sort "$LAB_DIR"/[abc][12] >"$LAB_DIR/given"
check "200 guests have different addresses" "$(cut -d ' ' -f 2 "$LAB_DIR/given" | sort -u | wc -l)" 200
check_none "none that the machine on the wire answers for" found -E ' 10\.20\.0\.1[0-6]$' "$LAB_DIR/given"
known() { leases "$1" 'select(.name | test("^[abc][0-9]")) | "\(.mac) \(.address)"' | sort; }
for i in 1 2 3; do until_is "after the partition, n$i knows them all" "$(<"$LAB_DIR/given")" known $i; done

# --- migration, a stopped kard, a reboot ---
node_kill 2
migrate web 1 2 lan
check "a migrated guest keeps its address, even where kard is stopped" "$(lease web)" "$web 10.20.0.1 10.20.0.10"
check "and its name server" "$(resolve web 10.20.0.10 db.lan.internal)" "$db"
node_start 2
node_ready 2
until_is "its new node is recorded" n2 leases 1 'select(.name == "web") | .node'
for i in 1 2 3; do
    node_kill $i
    kill -KILL "${service_pid[$i]}"
    wait "${service_pid[$i]}" 2>/dev/null
    rm -r "$LAB_DIR/n$i/run"
done
tenant_guest_service 3
node_start 3
node_ready 3
migrate web 2 3 lan
check "a node that returns alone knows the leases of all" "$(lease web)" "$web 10.20.0.1 10.20.0.10"
for i in 1 2; do tenant_guest_service $i && node_start $i && node_ready $i; done
nodes_settle 60
check "leases add nothing to the history" "$(node 1 history -o json | gojq length)" "$changes"
check "nothing of kar's server has reached the wire" "$(counted pc) $(counted site)" "none none"

# --- a guest that invents MAC addresses ---
plug 1 greedy lan
check "addresses that are in no frame get no lease" "$(PATIENCE_S=2 dhcp_guests greedy forge eth0 5 | wc -l)" 0
PATIENCE_S=6 dhcp_guests greedy invent eth0 300 >"$LAB_DIR/greedy" &
pids=($!)
plug 1 late lan
check_has "another guest is served meanwhile" "$(lease late)" 10.20.0.1
wait "${pids[@]}"
granted=$(($(lease_count 1) - 203))
check "one interface gets 1 to 16 leases ($granted; its clients saw $(wc -l <"$LAB_DIR/greedy"))" $((granted > 0 && granted <= 16)) 1
check_has "which doctor mentions" "$(node 1 doctor)" "a MAC address behind v-greedy got no lease"
must 1 switch set lan --leases-per-port 18
check "unless the limit is raised" "$(($(PATIENCE_S=4 dhcp_guests greedy invent eth0 5 | wc -l) > 0))" 1
must 1 switch set lan --unset leases_per_port

# --- a full range, and expiry ---
must 1 switch set lan --dhcp-range 10.20.1.250-10.20.1.253/23 --lease-s 20 --yes
crowd 2 lan d 4
check "a node also gets the addresses of the others" "$(crowd_boot d 1 3 | cut -d ' ' -f 2 | sort | xargs)" \
    "10.20.1.251 10.20.1.252 10.20.1.253"
switch_says "a full range is a fault" "the DHCP range of switch lan is full" lan
check "and gives no lease" "[$(PATIENCE_S=2 crowd_boot d 4 4)]" "[]"
must 3 lease keep d1
until_is "unused leases expire, and a static one stays" "d1 static" leases 1 '"\(.name) \(.state)"'
check "their addresses go to other guests" "$(crowd_boot d 4 4 | wc -l)" 1
until_is "and the fault ends" active switch_state 2 lan
check_has "an address that is leased needs consent" "$(node 1 port create p --node n1 --switch lan --dry-run \
    --address "$(leases 2 'select(.name == "d4") | .address')" 2>&1)" "is leased"
check_has "a node's address is no static lease" "$(node 1 switch set lan --address n1=10.20.0.2/24 --dry-run \
    --static-lease mac=52:54:00:00:00:09,address=10.20.0.2 2>&1)" "static lease 10.20.0.2 is an address of n1"
check_has "kar says that it has not probed one" "$(node 1 switch add-lease lan --dry-run \
    --static-lease mac=52:54:00:00:00:09,address=10.20.0.11 2>&1)" "static lease 10.20.0.11 of switch lan is not checked"
must 1 lease release d4
must 1 lease release d1
until_is "both kinds of lease can be released anywhere" 0 lease_count 2

# --- other machines ---
node 1 switch set lan --dhcp-range 10.20.0.16-10.20.0.99/24 --yes >/dev/null 2>&1
switch_says "a machine with the server's address is a fault" "has the address 10.20.0.16 of the DHCP server" lan
node 1 switch set lan --dhcp-range 10.20.0.9-10.20.0.99/24 --yes >/dev/null 2>&1
until_is "until the range begins elsewhere" active switch_state 1 lan
fragments_like_dhcp site 10.20.1.255
check_none "fragments are no DHCP server" eval "on n1 nft list set bridge kar dhcp_servers | found elements"
nsenter --net=/run/netns/site -- dnsmasq -d -C /dev/null -p 0 --no-ping -l "$LAB_DIR/site.leases" \
    --dhcp-range=10.20.0.100,10.20.0.110 2>/dev/null &
until_none "another DHCP server runs" lacks :67 on site ss -uln
lease late >/dev/null
switch_says "and is reported" "another DHCP server (10.20.0.1) answers" lan

must 1 switch set lan --unset dhcp_range --unset dhcp_gateway --unset lease_s
check_none "the server's link goes with the range" found -E "^g[sp]-" <(ip -n n1 -brief link)
check_none "the logs" nodes_log_faults
nodes_stop
lab_end
