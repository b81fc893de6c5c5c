#!/bin/bash
# Projects with real packets: project_test.sh [tenants|guests|host_networks|overlap|adoption|containers|hook…]
#
#     acme (exit: host) and globex (an exit switch) each have a router main and an overlay web with
#     www 10.1.0.11, server1 10.1.0.12 and server2 10.1.0.13 on n1, and two ports with long names on n2.
#
# The hosts' networks have far at 203.0.113.254 and 2001:db8::254, and bmc at 192.0.2.77.
#
# test: netnslong 1s 15%
# test.vm: vm 20s 100% tenants
# test.vm_all: kernel 180s 100%
# needs: vrf
# shellcheck disable=SC2317 # steps are called by name
. "$(dirname "$0")/exit_lib.sh"

projects=(acme globex)
long='a-port-with-a-long-name'
declare -A forwarded=([acme]=203.0.113.1 [globex]=203.0.113.96)

veth() { # name, node, overlay, address
    echo "{kind: port, name: $1, nodes: [$2], spec: {switch: $3, type: veth, address: [$4]}}"
}

# Moves the peer of a port into a new namespace. Its addresses end with the same number.
plug() { # node, port, namespace, IPv4 address
    local link=$2
    [ ${#link} -le 15 ] || { [[ $(node "$1" port show "$2" -o json) =~ \"interface\":\ *\"([^\"]*)\" ]] && link=${BASH_REMATCH[1]}; }
    link=$(ip -n "n$1" -brief link show "$link") && link=${link#*@} && link=${link%% *} || exit 1
    ip netns add "$3" && ip -n "n$1" link set "$link" netns "$3" &&
        ip -n "$3" -batch - <<<"link set $link name eth0 up
            address add $4/24 dev eth0
            address add fd00:1::${4##*.}/64 dev eth0 nodad
            route add default via ${4%.*}.1
            route replace ::/0 via fe80::1 dev eth0" || exit 1
}

create_tenant() { # project
    local line
    {
        echo '{kind: router, name: main, spec: {forwards: [{tcp: 20080, to: "server2:80"}]}}'
        echo '{kind: overlay, name: web, spec: {router: main, subnet: [10.1.0.0/24, "fd00:1::/64"]}}'
        veth www n1 web 10.1.0.11
        veth server1 n1 web 10.1.0.12
        veth server2 n1 web 10.1.0.13
        veth $long-1 n2 web 10.1.0.14
        veth $long-2 n2 web 10.1.0.15
        veth "only-$1" n1 web "10.1.0.$((20 + ${#1}))"
    } | while read -r line; do printf -- '---\n%s\n' "$line"; done >"$LAB_DIR/tenant.yaml"
    must 1 --project "$1" apply --timeout 3m -f "$LAB_DIR/tenant.yaml"
    plug 1 "$1.www" "$1-www" 10.1.0.11
    plug 1 "$1.server2" "$1-server2" 10.1.0.13
    plug 2 "$1.$long-2" "$1-long" 10.1.0.15
    serve "$1-server2" 80
    serve "$1-long" 80
}

# Nothing answers, and nothing arrives. The nodes themselves ping far, their gateway.
check_closed() { # what, namespace, further targets
    counter_start far 'ip daddr 203.0.113.254 tcp dport 80 counter; ip6 daddr 2001:db8::254 tcp dport 80'
    counter_start bmc 'ip daddr 192.0.2.77'
    check_none "$1: the hosts' networks do not answer" answering "$2" 203.0.113.254{,\,80} 2001:db8::254,80 192.0.2.77 "${@:3}"
    check "$1: and get no packet" "$(on far nft list table netdev count | grep -c 'packets 0 ') $(counted bmc)" "2 none"
}

step_tenants() {
    local p
    for p in "${projects[@]}"; do
        check "$p: its own guests answer" "$(ask "$p-www" 10.1.0.13 80), $(ask "$p-www" 10.1.0.15 80)" \
            "$p-server2 10.1.0.11, $p-long 10.1.0.11"
        until_is "$p: short names" 10.1.0.11 resolve "$p-long" 10.1.0.1 www.main.internal
    done
    check "each project resolves its own names" \
        "$(resolve acme-www 10.1.0.1 only-acme.main.internal)/$(resolve globex-www 10.1.0.1 only-acme.main.internal)" 10.1.0.24/
}

advertised_domain() { # namespace
    on "$1" /usr/bin/python3 -S - <<'END'
import socket
s = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
s.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
s.settimeout(5)
s.sendto(bytes([133] + 7 * [0]), ("ff02::2", 0, 0, socket.if_nametoindex("eth0")))
while (packet := s.recv(1500))[0] != 134:
    pass
options = packet[16:]
while options[0] != 31:
    options = options[8 * options[1]:]
print(options[8:8 * options[1]].strip(b"\0").hex())
END
}

step_guests() {
    local p
    printf '#!/bin/sh\n[ "$1" != bound ] || echo "$ip $hostname $domain $search"\n' >"$LAB_DIR/script" && chmod +x "$LAB_DIR/script"
    plug 1 globex.only-globex only-globex 10.1.0.26
    for p in "${projects[@]}"; do
        check "$p: the lease" "$(on "$p-www" busybox udhcpc -i eth0 -fqn -t 60 -T 2 -O search -s "$LAB_DIR/script" 2>/dev/null)" \
            "10.1.0.11 www main.internal main.internal"
        until_none "$p: PTR" lacks "name = www.main.internal" on "$p-long" busybox nslookup 10.1.0.11 10.1.0.1
        until_is "$p: the router advertisement has main.internal" 046d61696e08696e7465726e616c advertised_domain "$p-www"
        check_has "$p: no stored names" "$(on "$p-www" busybox nslookup -type=a "$p.www.$p.main.internal" 10.1.0.1 2>&1)" NXDOMAIN
        check "$p: IPv6" "$(ask "$p-www" fd00:1::15 80)" "$p-long $(full6 fd00 1 0 11)"
    done
    check "globex reaches its own port" "$(pings globex-www 10.1.0.26)" yes
    check_none "acme does not" answering acme-www 10.1.0.26
}

step_host_networks() {
    local p i
    nsenter --net=/run/netns/far /usr/bin/python3 -S "$lab_source/tests/netns/guest_dns.py" unreliable 203.0.113.254 &
    for p in "${projects[@]}"; do
        check_has "$p: the outside is open" "$(ask "$p-long" 198.18.0.9 80) $(ask "$p-long" 2001:db8:9::9 80)" " far "
        check_closed "$p" "$p-long" 192.0.2.1 203.0.113.2 198.51.100.1 2001:db8::1
        until_is "$p: the gateway relays to the host's name server" 192.0.2.57 resolve "$p-www" 10.1.0.1 a.example.org
        check_has "$p: which a guest cannot ask" "$(on "$p-www" busybox nslookup -type=a a.example.org 203.0.113.254 2>&1)" \
            "no servers could be reached"
        check_has "$p: nor can the tenant choose a server" "$(as "$p" '{kind: router, name: main, spec: {dns: [192.0.2.77]}}')" "cannot change the dns"
        must 1 --project "$p" router add-forward main --forward tcp=20081,to=192.0.2.77:80
        check "$p: a forward leads to a guest" "$(ask far "${forwarded[$p]}" 20080)" "$p-server2 203.0.113.254"
        check_none "$p: but not to a host's network" answering far "${forwarded[$p]},20081"
        check "$p: bmc got nothing" "$(counted bmc)" none
    done
    for ((i = 0; i < 300; i++)); do echo "address add 10.$((200 + i / 200)).$((i % 200)).1/25 dev eth1"; done | ip -n n2 -batch - &&
        ip -n far address add 10.201.99.9/32 dev lo || exit 1
    until_none "300 subnets are merged" lacks "merged adjacent subnets" node 2 doctor
    for p in "${projects[@]}"; do
        until_none "$p: the last of them is blocked" answering "$p-www" 10.201.99.9
        check "$p: the outside is still open" "$(pings "$p-www" 198.18.0.9)" yes
    done
    ip -n n2 address flush dev eth1 to 10.200.0.0/15
}

as() { node 1 --project "$1" apply --yes --timeout 3m -f - <<<"${2//$'\n'/$'\n---\n'}" 2>&1; } # project, a document on each line

# A subnet, and then a route via a guest, that the management network has too.
step_overlap() {
    local p out
    for p in "${projects[@]}"; do
        out=$(as "$p" "{kind: overlay, name: same, spec: {router: main, subnet: 192.0.2.0/24}}
            $(veth twin n1 same 192.0.2.77)
            {kind: router, name: main, spec: {forwards: [{tcp: 20081, to: \"192.0.2.77:80\"}]}}")
        check "$p: a subnet of the hosts ($out)" $? 0
        plug 1 "$p.twin" "$p-twin" 192.0.2.77
        serve "$p-twin" 80
        counter_start bmc 'ip daddr 192.0.2.77'
        check "$p: its guest has the address" "$(ask "$p-long" 192.0.2.77 80)" "$p-twin 10.1.0.15"
        check "$p: also for a forward" "$(ask far "${forwarded[$p]}" 20081)" "$p-twin 203.0.113.254"
        check_has "$p: it reaches the outside" "$(ask "$p-twin" 198.18.0.9 80)" "far 203.0.113."
        check_none "$p: but no host's network" answering "$p-twin" 192.0.2.2 203.0.113.254 198.51.100.2
        out=$(as "$p" '{kind: router, name: main}
            {op: delete, kind: port, name: twin}
            {op: delete, kind: overlay, name: same}
            {op: set, kind: port, name: server2, spec: {routes: [192.0.2.0/24]}}')
        check "$p: a route to a subnet of the hosts ($out)" $? 0
        ip -n "$p-server2" address add 192.0.2.77/32 dev eth0
        check "$p: leads to the guest" "$(ask "$p-long" 192.0.2.77 80)" "$p-server2 10.1.0.15"
        check_none "$p: and no further" answering "$p-long" 192.0.2.1 192.0.2.2
        check "$p: bmc got nothing" "$(counted bmc)" none
    done
    check "the host still reaches its own network" "$(ask n1 192.0.2.77 80)" "bmc 192.0.2.1"
}

# Prints the targets of the running pings that have lost a packet.
losses() {
    local target
    for target; do
        awk -F'icmp_seq=' -v target="$target" '/bytes from/ { lost += $2 + 0 != ++n } END { if (lost || n < 5) print target }' \
            "$LAB_DIR/ping-$target"
    done
}

adopt() { # project, the router's spec, port
    local targets=(10.1.0.12 fd00:1::12 198.18.0.9 2001:db8:9::9) target pids=() old=old$3
    tenant_apply <<END
{kind: router, name: $old, spec: {$2, host_networks: allow}}
{kind: overlay, name: net$3, nodes: all, spec: {underlay: eth1, router: $old, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
$(veth "a$3" n1 "net$3" 10.1.0.11)
$(veth "b$3" n2 "net$3" 10.1.0.12)
END
    plug 1 "a$3" "a$3" 10.1.0.11
    plug 2 "b$3" "b$3" 10.1.0.12
    for target in "${targets[@]}"; do
        check "$1: $target answers" "$(pings "a$3" "$target")" yes
        nsenter --net="/run/netns/a$3" ping -n -i 0.1 "$target" >"$LAB_DIR/ping-$target" &
        pids+=($!)
    done
    opens "outside$3" tcp "b$3" far 198.18.0.9 "$3"
    opens "v4$3" tcp "b$3" far 203.0.113.254 $(($3 + 1))
    opens "v6$3" udp "b$3" far 2001:db8::254 $(($3 + 2))
    must 1 router set "$old" --project "$1"
    has_ended "$1: adoption ends a connection to a host's network" "v4$3" "b$3" far
    has_ended "$1: and an IPv6 flow" "v6$3" "b$3" far
    goes_on "$1: but none to the outside" "outside$3" "b$3" far
    check "$1: the guests keep their names" "$(resolve "a$3" 10.1.0.1 "b$3.$old.internal")" 10.1.0.12
    must 1 router set "$old" --unset project --host-networks allow
    check "$1: a released router can be opened again" "$(pings "b$3" 203.0.113.254)" yes
    goes_on "$1: the connection survives the release" "outside$3" "b$3" far
    kill "${pids[@]}" 2>/dev/null
    check_none "$1: no other packet was lost" losses "${targets[@]}"
}

step_adoption() {
    . "$lab_source/tests/netns/open_flows.sh"
    adopt acme 'exit: host' 7000
    adopt globex 'exit: public, exit_nodes: [n1], address: [203.0.113.50/24, "2001:db8::50/64"], gateway: [203.0.113.254, "2001:db8::254"]' 7010
}

step_containers() {
    local result
    ip netns add pod
    result=$(KARD_ROOT=$LAB_DIR/n2 CNI_COMMAND=ADD CNI_CONTAINERID=pod CNI_NETNS=/run/netns/pod CNI_IFNAME=eth0 \
        on n2 "${KARD%/*}/kard-cni" <<<'{"cniVersion": "1.1.0", "name": "net", "type": "kar", "overlay": "acme.web"}')
    check "a container's search domain" "$(gojq -c .dns.search <<<"$result")" '["main.internal"]'
    check_has "it is in the project's network" "$(ask pod 10.1.0.13 80)" acme-server2
    check_has "and its port in the project" "$(node 1 --project acme port list)" "$(gojq -r '.interfaces[0].name' <<<"$result")"
}

step_hook() {
    local domain
    . "$lab_source/tests/netns/libvirt.sh"
    hook_install "$LAB_DIR/hook"
    must 1 project set acme --rate-mbit 100
    must 1 --project acme port create vm --switch web
    domain=$(domain_with "$lab_source/tests/netns/libvirt_domain.xml" "$(node 1 port show acme.vm --for libvirt)")
    must 1 --project acme port delete vm
    must 1 project set acme --rate-mbit 200
    KARD_ROOT=$LAB_DIR/n2 on n2 "$LAB_DIR/hook" guest prepare begin - <<<"$domain"
    check "libvirt's port has the project's present limit" "$(node 2 --project acme port show vm -o json | gojq .spec.rate_mbit)" 200
}

exit_cluster 2
tenant_apply <<'END'
{kind: switch, name: public, nodes: all, spec: {uplink: eth3}}
{kind: project, name: acme, spec: {underlay: eth1, exit: host, host_ports: 20000-20099}}
{kind: project, name: globex, spec: {underlay: eth1, exit: public, exit_nodes: [n1], addresses: [203.0.113.96/28, "2001:db8::100/124"], gateway: [203.0.113.254/24, "2001:db8::254/64"]}}
END
for project in "${projects[@]}"; do create_tenant "$project"; done
if [ "$*" != tenants ]; then
    machine_make bmc eth0 192.0.2.77/24
    serve bmc 80
    serve far 80
fi
[ $# -gt 0 ] || set -- tenants guests host_networks overlap adoption containers hook
for step; do
    "step_$step"
    echo "$step: $SECONDS s"
done
check_none "the logs" nodes_log_faults
lab_end
