#!/usr/bin/env bash
# Health checks of load balancers by real packets. The targets b1, b2 and b3 are on three nodes, and their
# firewall admits only the clients: a on n1, and `far` outside.
#
# test: netnslong 1s 15%
# test.vm: kernel 200s 100%
# needs: vrf bridge_conntrack
# shellcheck disable=SC2317 # until_is calls the functions
. "$(dirname "$0")/exit_lib.sh"
. "$(dirname "$0")/open_flows.sh"

states() { # listener
    node 1 router show red -o json | gojq -r --arg l "$1" '[.targets[] | select(.listener == $l) | .reason // .state] | join(", ")'
}
servers() { flows spread "$@" 30 | sed 's|/[^ ]*||g'; } # protocol, client, address, port
uses() {                                                 # what, servers
    until_is "$1: TCP" "$2" servers tcp a 10.1.0.50 80
    until_is "$1: UDP" "$2" servers udp a 10.1.0.51 80
    until_is "$1: from outside" "$2" servers tcp far 203.0.113.1 80
}
survive() { for server in "${@:2}"; do check "$1: the connection to $server survives" "$(flows who "$server" 20)" "$server"; done; }
buckets() { on n1 nft list map inet kar balancer_buckets4 | grep -o '[0-9]* : [0-9.]*' | sort | cksum; }

exit_cluster 3
targets='targets: [b1, b2, b3]'
tenant_apply <<END
{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow, exit_nodes: [n1]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
{kind: firewall, name: http, spec: {in: [{tcp: 80, udp: 80, from: [10.1.0.9, 203.0.113.254]}], out: [{to: none}]}}
{kind: port, name: a, nodes: [n1], spec: {type: veth, switch: web, address: 10.1.0.9}}
$(for i in 1 2 3; do echo "{kind: port, name: b$i, nodes: [n$i], spec: {type: veth, switch: web, address: 10.1.0.1$i, firewall: http}}"; done)
END
tenant_guest 1 a 10.1.0.9/24
for i in 1 2 3; do
    tenant_guest $i b$i 10.1.0.1$i/24 fd00:1::1$i/64
    flows serve b$i 10.1.0.1$i 80 >/dev/null
done
nodes_settle 120
renders=$(full_renders apply 1)

# --- the types of checks ---
mkdir "$LAB_DIR/www" && echo ok >"$LAB_DIR/www/health"
nsenter --net=/run/netns/b2 busybox httpd -f -p 8080 -h "$LAB_DIR/www" &
must 1 router set red --forward address=fd00:1::50,tcp=8080,check_path=/health,targets=fd00:1::12,fd00:1::13 \
    --forward address=fd00:1::50,udp=81,targets=fd00:1::12 --forward address=10.1.0.50,tcp=80,check=http,targets=b1 \
    --forward address=10.1.0.50,tcp=81,check=ping,targets=b2,10.1.0.99,gone --yes
until_is "HTTP by IPv6, to addresses that no port lists" "up, the checked port is closed" states "[fd00:1::50]:8080/tcp"
rm "$LAB_DIR/www/health"
until_is "a failing status" "it answers with HTTP status 404, the checked port is closed" states "[fd00:1::50]:8080/tcp"
until_is "UDP by IPv6" "the checked port is closed" states "[fd00:1::50]:81/udp"
until_is "another protocol" "its response is not HTTP" states 10.1.0.50:80/tcp
until_is "a balancer without a healthy target uses all" b1 servers tcp a 10.1.0.50 80
until_is "ping" "up, it does not answer ping, no guest of the router has this name or address" states 10.1.0.50:81/tcp
check_none "the checks open the firewall for nobody else" answering a 10.1.0.12 10.1.0.12,8080
check_none "nft can load its own listing" eval "on n1 nft list ruleset | unshare -n nft -c -f -"

# --- a dead service ---
tenant_apply <<<"{kind: router, name: red, nodes: all, spec: {exit: host, host_networks: allow, exit_nodes: [n1], forwards: [\
    {address: 10.1.0.50, tcp: 80, $targets}, {address: 10.1.0.51, udp: 80, $targets}, {tcp: 80, $targets}]}}"
until_is "all are up" "up, up, up" states 10.1.0.50:80/tcp
uses "at first" "b1 b2 b3"
for server in b1 b2 b3; do check "a connection to $server" "$(flows pin $server tcp a $server 10.1.0.50 80)" yes; done
flows stop b2 >/dev/null
uses "a service has stopped" "b1 b3"
survive "a service has stopped" b1 b2 b3
check_has "the metric" "$(node 3 metrics | found ^kar_balancer)" 'kar_balancer_targets{name="red",listener="10.1.0.50:80/tcp",state="down"} 1'
check_has "router show" "$(node 3 router show red | tr -s ' ')" "10.1.0.50:80/tcp b2 10.1.0.12:80 n2 down the checked port is closed"
check_has "why" "$(node 1 why a 10.1.0.50 80 2>&1)" "2 of 3 targets are up"
check_has "why, from outside to that target" "$(node 1 why 203.0.113.254 b2 80 2>&1)" "target b2:80 is down"
check "health needs no full render" "$(full_renders apply 1)" "$renders"

# --- stopped agents ---
before=$(buckets)
node_kill 3
node_kill 1
node_start 1
until_is "a stopped agent is reported" "up, the checked port is closed, it is not being checked, because the agent on n3 does not respond" states 10.1.0.50:80/tcp
check "and its target stays in use, also after a restart" "$(buckets)" "$before"
node_start 3
flows serve b2 10.1.0.12 80 >/dev/null
uses "the service is back" "b1 b2 b3"

# --- a dead guest, and a dead node ---
on b2 nft 'add table inet dead; add chain inet dead in { type filter hook input priority 0; policy drop; }'
uses "a guest is silent" "b1 b3"
on b2 nft delete table inet dead
cables 3 down
uses "a node is dead" "b1 b2"
survive "a node is dead" b1 b2
check "it is named" "$(states 10.1.0.50:80/tcp)" "up, up, node n3 is unreachable"
cables 3 up
uses "the node is back" "b1 b2 b3"
check_none "the logs" nodes_log_faults
lab_end
