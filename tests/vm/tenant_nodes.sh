#!/usr/bin/env bash
# The part of tenant_test.sh that runs in the VM. Both tenants have 10.1.0.0/24 and fd00:1::/64.
#
#      red   vm1 on n1 (QEMU), b on n2     leaves by each host; port 8080 leads to b
#      blue  x on n1, y on n3              leaves by n2 and the switch public; 203.0.113.101 leads to y
[ -n "${LAB_INSIDE:-}" ] || exec 9</proc/self/ns/net
. "$(dirname "$0")/../netns/tenant_lib.sh"

exec {to_guest}>&1 {from_guest}<&0 </dev/null
qemu() { # commands
    local answer
    echo "@guest ${1//$'\n'/ }" >&$to_guest
    read -r answer <&$from_guest
    echo "$answer"
}
# Within the guest, until the commands print something.
qemu_soon() {
    qemu "end=\$((\$(date +%s) + $patience)); until said=\$({ $1; } 2>/dev/null);
        [ -n \"\$said\" ] || [ \$(date +%s) -ge \$end ]; do sleep 1; done; echo \"\$said\""
}
qemu_resolve() { qemu_soon "nslookup -type=a $1 | sed -n '/^Name/,\$s/^Address: //p'"; }
overlay() { echo "{kind: overlay, name: $1, nodes: all, spec: {underlay: eth1, router: $2, subnet: [10.1.0.0/24, \"fd00:1::/64\"]}}"; }
slaac() { ip -n "$1" -6 -brief address show eth0 scope global; }

tenant_wires 3
ip link add eth3-2 up master eth2 type veth peer name eth3 netns n2 &&
    nsenter --net=/proc/self/fd/9 ip link set eth0 netns n1 name vm1 || exit 1
# A link gets its qdisc when it is first up.
ip -n n1 -batch - <<<$'link set vm1 up\nlink set vm1 down'
ip -n n2 -batch - <<<$'link set eth3 up\nlink set eth3 down'
nsenter --net=/run/netns/far dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts \
    --host-record=far.example,203.0.113.254 2>/dev/null &
serve far 80
tenant_join
for i in 1 2 3; do before[i]=$(tenant_snapshot $i); done

tenant_apply <<END
{kind: switch, name: public, nodes: [n2], spec: {uplink: eth3}}
{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow, forwards: [{tcp: 8080, to: "10.1.0.12:80"}]}}
{kind: router, name: blue, nodes: all, spec: {exit: public, host_networks: allow, exit_nodes: [n2], address: [203.0.113.100/24], gateway: [203.0.113.254], forwards: [{address: 203.0.113.101, to: 10.1.0.12}]}}
$(overlay web red)
$(overlay www blue)
{kind: port, name: vm1, nodes: [n1], spec: {switch: web, type: existing, address: [10.1.0.11], guest_mac: "52:54:00:00:00:21"}}
{kind: port, name: b, nodes: [n2], spec: {switch: web, type: veth, address: [10.1.0.12], guest_mac: "02:00:00:00:00:12", rate_mbit: 100}}
{kind: port, name: x, nodes: [n1], spec: {switch: www, type: veth}}
{kind: port, name: y, nodes: [n3], spec: {switch: www, type: veth, address: [10.1.0.12], guest_mac: "02:00:00:00:00:13"}}
END

# --- addresses ---
tenant_guest 2 b
tenant_guest 1 x
tenant_guest 3 y
check "b gets its address by DHCP" "$(tenant_lease b)" "10.1.0.12/24 10.1.0.1 10.1.0.1"
check "y gets the same one in the other tenant" "$(tenant_lease y)" "10.1.0.12/24 10.1.0.1 10.1.0.1"
lease=$(tenant_lease x)
x=${lease%%/*}
check_has "x gets the address that was drawn for its port" "$(node 1 port show x -o json)" "\"${x:-none}\""
until_none "b gets its address by SLAAC" lacks fd00:1::ff:fe00:12/64 slaac b
until_none "so does y" lacks fd00:1::ff:fe00:13/64 slaac y
qemu 'mkdir -p /etc; printf "%s\n" "#!/bin/sh" "[ \$1 = deconfig ] && exit" "echo \$1 \$ip \$mtu >/tmp/\$1"
    "ip link set eth0 mtu \$mtu; ip address add \$ip/\$mask dev eth0; ip route add default via \$router"
    "echo nameserver \$dns >/etc/resolv.conf" >/bin/lease; chmod +x /bin/lease;
    ip link set eth0 up; udhcpc -i eth0 -s /bin/lease -O mtu -t 60 -T 2 -n -p /tmp/pid >/dev/null 2>&1' >/dev/null
check "the QEMU guest gets its address and MTU by DHCP" "$(qemu 'cat /tmp/bound')" "bound 10.1.0.11 1450"
check_has "and by SLAAC" "$(qemu_soon 'ip -6 address show eth0 | grep global | grep -v tentative')" fd00:1::5054:ff:fe00:21/64
serve b 80
serve y 80

# --- names and packets ---
printf 'nameserver 10.1.0.1\noptions timeout:30\n' >"$LAB_DIR/resolv.conf"
check "the QEMU guest resolves b" "$(qemu_resolve b.red.internal)" 10.1.0.12
check "and an outside name" "$(qemu_resolve far.example)" 203.0.113.254
check_has "the C library's resolver works too" "$(on b unshare --mount sh -c "mount --bind '$LAB_DIR/resolv.conf' /etc/resolv.conf &&
    getent ahosts far.example" 2>&1)" 203.0.113.254
until_is "b resolves the QEMU guest" fd00:1::5054:ff:fe00:21 resolve b 10.1.0.1 vm1.red.internal aaaa
until_is "y resolves x" "$x" resolve y 10.1.0.1 x.blue.internal
check "but no name of the other tenant" "[$(resolve y 10.1.0.1 vm1.red.internal)]" "[]"
check_has "10.1.0.12 is b in red" "$(qemu_soon 'nc -w 5 10.1.0.12 80')" "b [0000:0000:0000:0000:0000:ffff:0a01:000b]"
check "and y in blue" "$(ask x 10.1.0.12 80)" "y $x"
check "IPv6 within a tenant" "$(pings b fd00:1::5054:ff:fe00:21)" yes

# --- the outside ---
check_has "the QEMU guest leaves by its host" "$(qemu_soon 'nc -w 5 203.0.113.254 80')" "far [0000:0000:0000:0000:0000:ffff:cb00:7101]"
check "b leaves by its own, with IPv6" "$(ask b 2001:db8::254 80)" "far 2001:0db8:0000:0000:0000:0000:0000:0002"
check "x leaves by the exit node" "$(ask x 203.0.113.254 80)" "far 203.0.113.100"
check "a port forward" "$(ask far 203.0.113.2 8080)" "b 203.0.113.254"
check "a floating address, inbound" "$(ask far 203.0.113.101 80)" "y 203.0.113.254"
check "and outbound" "$(ask y 203.0.113.254 80)" "far 203.0.113.101"

# --- without kard ---
nodes_stop
check "without kard a lease is renewed" "$(qemu_soon 'kill -USR1 $(cat /tmp/pid); sleep 1; cat /tmp/renew')" "renew 10.1.0.11 1450"
check "and a new one is given" "$(tenant_lease y)" "10.1.0.12/24 10.1.0.1 10.1.0.1"
check "names resolve" "$(qemu_resolve b.red.internal) $(qemu_resolve far.example)" "10.1.0.12 203.0.113.254"
check_has "guests leave by their host" "$(qemu_soon 'nc -w 5 203.0.113.254 80')" "far ["
check "and by the exit node" "$(ask x 203.0.113.254 80)" "far 203.0.113.100"

# --- the end ---
for i in 1 2 3; do node_start $i; done
for i in 1 2 3; do node_ready $i; done
tenant_delete_all
for i in 1 2 3; do until_none "the kernel of n$i is as it was" tenant_changes $i "${before[i]}"; done
check_none "no log shows a fault" nodes_log_faults
lab_end
