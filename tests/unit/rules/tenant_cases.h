/* tenant_cases.h: the cases of rules_test.c for routers, firewalls and the ports of guests. A case
 * without `says` must pass in silence. */
#ifndef KAR_TESTS_RULES_TENANT_CASES_H
#define KAR_TESTS_RULES_TENANT_CASES_H

#include "cases.h"

#define T_VLAN(name, tag)                                                                   \
    "vlan " name " nodes=n1,n2,n3 parent=eth1 tag=" tag " address=n1=10.0." tag ".1/24,n2=" \
    "10.0." tag ".2/24,n3=10.0." tag ".3/24\n"
#define T_ROUTER(name) "router " name " nodes=n1,n2 "
#define T_OVERLAY(name, router) "overlay " name " nodes=n1,n2 vlan=fabric router=" router " "
#define T_BASE T_VLAN("fabric", "110") T_ROUTER("acme") "exit=host\nswitch public nodes=n1,n2\n"
#define T_WEB T_BASE T_OVERLAY("web", "acme") "subnet=10.1.0.0/24\n"
#define T_EXIT "exit=public exit_nodes=n1,n2 address=198.51.100.100/24 "
#define T_VPN_PORT "port vpn nodes=n1 switch=web address=10.1.0.5 routes=172.16.0.0/24\n"
#define T_VPN T_WEB T_VPN_PORT
#define T_PUBLIC_VPN                                      \
    T_VLAN("fabric", "110")                               \
    "switch public nodes=n1,n2\n" T_ROUTER("acme") T_EXIT \
        "nat=false\n" T_OVERLAY("web", "acme") "subnet=10.1.0.0/24\n" T_VPN_PORT
#define T_ROUTES_4(p) p ".0/26," p ".64/26," p ".128/26," p ".192/26,"
#define T_ROUTES_16(p) T_ROUTES_4(p ".0") T_ROUTES_4(p ".1") T_ROUTES_4(p ".2") T_ROUTES_4(p ".3")
#define T_ROUTES_65       \
    T_ROUTES_16("172.16") \
    T_ROUTES_16("172.17") T_ROUTES_16("172.18") T_ROUTES_16("172.19") "172.20.0.0/24"
#define T_PROJECT T_BASE "project shop nodes=all vlan=fabric\n"
#define T_MEMBERS \
    T_PROJECT T_ROUTER("main") "project=shop\n" T_OVERLAY("web", "main") "project=shop\n"
#define T_INVALID(i)                                  \
    {                                                 \
        "field-conflict", "/docs/0/spec/forwards/" #i \
    }
#define T_INVALID_4 T_INVALID(0), T_INVALID(1), T_INVALID(2), T_INVALID(3)
#define T_BALANCED(address)                                     \
    T_VLAN("fabric", "110")                                     \
    T_ROUTER("acme")                                            \
    "exit=host forwards=tcp=80,targets=a,address=" address "\n" \
    "switch public nodes=n1,n2\n" T_OVERLAY("web", "acme") "subnet=10.1.0.0/24\n"
#define T_TARGETS_4(p) p "a," p "b," p "c," p "d,"
#define T_TARGETS_16(p) T_TARGETS_4(p "a") T_TARGETS_4(p "b") T_TARGETS_4(p "c") T_TARGETS_4(p "d")
#define T_TARGETS_64 T_TARGETS_16("a") T_TARGETS_16("b") T_TARGETS_16("c") T_TARGETS_16("d")
#define T_TENANT(name, peers, subnet) \
    T_ROUTER(name) "peers=" peers "\n" T_OVERLAY(name "-net", name) "subnet=" subnet "\n"
#define T_HUB T_BASE T_TENANT("hub", "a,b", "10.1.0.0/24") T_TENANT("a", "hub", "10.2.0.0/24")
#define T_EDGE T_WEB "switch edge nodes=n1,n2 "
#define T_ANNOUNCE                                                                         \
    "set router acme exit=edge exit_nodes=n1,n2 address=100.64.0.2/24 gateway=100.64.0.1 " \
    "announce=true "
#define T_LAN "switch lan nodes=n1 vlan_filtering=true\nport tap1 nodes=n1 switch=lan\n"

/* clang-format off */
static const struct rules_case rules_tenant_cases[] = {
    /* --- references --- */
    {"reference", T_BASE, T_OVERLAY("web", "acne") "subnet=10.1.0.0/24", .says = {
        {"ref-unknown", "/docs/0/spec/router"}}},
    {"reference", T_LAN, "port vm1 nodes=n1 switch=lan firewall=https mirror=nowhere", .says = {
        {"ref-unknown", "/docs/0/spec/firewall"}, {"ref-unknown", "/docs/0/spec/mirror"}}},
    {"reference", T_WEB "overlay bare nodes=n1,n2 vlan=fabric", "firewall db in=from=web,db;from=bare out=to=lan", .says = {
        {"ref-kind", "/docs/0/spec/in/1"}, {"ref-unknown", "/docs/0/spec/out/0"}}},
    {"referenced", T_WEB, "delete router acme", .says = {{"in-use", "/docs/0"}}},
    {"referenced", T_WEB, "delete router acme\ndelete overlay web"},
    {"referenced", T_WEB "firewall db in=from=web", "delete overlay web", .says = {{"in-use", "/docs/0"}}},
    {"referenced", T_LAN "firewall db\nport vm1 nodes=n1 switch=lan firewall=db", "delete firewall db", .says = {
        {"in-use", "/docs/0"}}},
    {"referenced", "firewall db in=from=db", "delete firewall db"},
    {"isolates", T_BASE T_ROUTER("globex") T_EXIT, "delete switch public", .says = {
        {"W in-use", "/docs/0", "--yes"}}},
    {"name-reserved", NULL, "switch xr-0123abcd nodes=n1", .says = {{"name-invalid", "/docs/0/name"}}},

    /* --- addresses of guests --- */
    {"port-address", T_WEB, "port a nodes=n1 switch=web address=10.1.0.1\nport b nodes=n1 switch=web address=10.2.0.5\n"
                            "port c nodes=n1 switch=web shared=10.1.0.255\nport d nodes=n1 switch=web shared=fd00::9", .says = {
        {"field-range", "/docs/0/spec/address"}, {"field-range", "/docs/1/spec/address"},
        {"field-range", "/docs/2/spec/shared"}, {"field-range", "/docs/3/spec/shared"}}},
    {"port-address", T_WEB, "port a nodes=n1 switch=web address=10.1.0.2 shared=10.1.0.254,fe80::9"},
    {"port-address-taken", T_WEB "port a nodes=n1 switch=web address=10.1.0.2 shared=10.1.0.9 guest_mac=02:00:00:00:00:01",
        "port b nodes=n2 switch=web address=10.1.0.9 guest_mac=02:00:00:00:00:01\nport c nodes=n2 switch=web shared=10.1.0.2", .says = {
        {"address-taken", "/docs/0/spec/guest_mac"}, {"address-taken", "/docs/0/spec/address"},
        {"address-taken", "/docs/1/spec/shared"}}},
    {"port-address-taken", T_WEB, "port a nodes=n1 switch=web address=10.1.0.2\nport b nodes=n2 switch=web address=10.1.0.2", .says = {
        {"address-taken", "/docs/1/spec/address"}}},
    /* Ports share an address, and another tenant has the same ones. */
    {"port-address-taken", T_WEB T_ROUTER("globex") "\n" T_OVERLAY("db", "globex") "subnet=10.1.0.0/24\n"
                           "port a nodes=n1 switch=web address=10.1.0.2 shared=10.1.0.9",
        "port b nodes=n2 switch=web shared=10.1.0.9\nport c nodes=n2 switch=db address=10.1.0.2"},
    {"overlay-port-addresses", T_WEB "port a nodes=n1 switch=web address=10.1.0.200", "set overlay web subnet=10.1.0.0/25", .says = {
        {"field-conflict", "/docs/0/spec/subnet"}, {"W in-use", "/docs/0", "--yes", "affects-vms"}}},
    {"overlay-port-addresses", T_WEB "port a nodes=n1 switch=web address=10.1.0.200", "set overlay web subnet=10.1.0.0/23", .says = {
        {"W in-use", "/docs/0", "--yes", "affects-vms"}}},

    /* --- routes via guests --- */
    {"port-routes", T_WEB, "port a nodes=n1 switch=web routes=0.0.0.0/0\nport b nodes=n1 switch=web routes=169.254.1.0/24\n"
                           "port c nodes=n1 switch=web routes=10.0.0.0/8\nport d nodes=n1 switch=web routes=fd00:9::/64", .says = {
        {"field-range", "/docs/0/spec/routes"}, {"field-range", "/docs/1/spec/routes"},
        {"address-taken", "/docs/2/spec/routes"}, {"field-conflict", "/docs/3/spec/routes"}}},
    {"port-routes", T_VPN, "port b nodes=n2 switch=web routes=172.16.0.0/24", .says = {{"address-taken", "/docs/0/spec/routes"}}},
    {"port-routes", T_VPN, "port b nodes=n2 switch=web routes=172.16.0.0/25,172.16.0.0/16"},
    {"port-routes", T_WEB, "port a nodes=n1 switch=web routes=172.16.0.0/24\nport b nodes=n2 switch=web routes=172.16.0.0/24", .says = {
        {"address-taken", "/docs/1/spec/routes"}}},
    {"router-overlaps", T_VPN, T_OVERLAY("db", "acme") "subnet=172.16.0.0/23", .says = {{"address-taken", "/docs/0/spec/subnet"}}},
    {"router-overlaps", T_VPN, "set router acme exit=public exit_nodes=n1 address=172.16.0.9/28", .says = {{"address-taken", "/docs/0/spec/address"}}},
    {"router-overlaps", T_BASE "--\nset router acme " T_EXIT "forwards=address=10.2.0.9,to=10.1.0.5", T_OVERLAY("db", "acme") "subnet=10.2.0.0/24", .says = {
        {"W field-conflict", "/docs/0/spec/subnet"}}},
    {"port-routes", T_WEB "port vpn nodes=n1 switch=web routes=172.16.0.0/24", "set overlay web subnet=fd00:1::/64", .says = {
        {"field-conflict", "/docs/0/spec/subnet"}, {"W in-use", "/docs/0", "--yes", "affects-vms"}}},
    {"port-routes", T_LAN, "set port tap1 routes=172.16.0.0/24", .says = {{"field-conflict", "/docs/0/spec/routes"}}},
    {"port-route-count", T_WEB, "port a nodes=n1 switch=web routes=" T_ROUTES_65, .says = {{"limit", "/docs/0/spec/routes"}}},
    {"public-routes", T_VPN "overlay bare nodes=n1,n2 vlan=fabric subnet=172.16.0.0/25", "set router acme " T_EXIT "nat=false", .says = {
        {"address-taken", "/docs/0/spec"}}},
    {"public-routes", T_PUBLIC_VPN "overlay bare nodes=n1,n2 vlan=fabric subnet=172.17.0.0/24",
        "set port vpn routes=172.17.0.0/16", .says = {{"address-taken", "/docs/0/spec/routes"}}},
    {"public-routes", T_PUBLIC_VPN, "overlay bare nodes=n1,n2 vlan=fabric subnet=172.16.0.0/25", .says = {
        {"address-taken", "/docs/0/spec/subnet"}}},

    /* --- firewalls and ports --- */
    {"firewall-nodes", NULL, "firewall db nodes=n1,n2", .says = {{"field-conflict", "/docs/0/nodes"}}},
    {"firewall-rules", NULL, "firewall db in=tcp=22;icmp=false", .says = {
        {"field-conflict", "/docs/0/spec/in/1/icmp"}}},
    {"firewall-rules", NULL, "firewall db in=4097*tcp=#", .says = {{"limit", "/docs/0/spec/in"}}},
    {"firewall-size", NULL, "firewall db in=4096*tcp=#,5000,5002,5004,5006", .says = {{"limit", "/docs/0/spec/in"}}},
    {"firewall-size", NULL, "firewall db in=64*from=::/#", .says = {{"limit", "/docs/0/spec/in"}}},
    {"firewall-size", NULL, "firewall db in=200*tcp=#,except=fd00::1", .says = {{"limit", "/docs/0/spec/in"}}},
    {"firewall-except", T_WEB, "firewall db in=from=web,except=10.1.0.7;from=web,db,except=10.1.0.7", .says = {
        {"field-conflict", "/docs/0/spec/in/1/except"}}},
    {"firewall-rules", NULL, "firewall db in=icmp=false,protocol=esp"},
    {"firewall-size", NULL, "firewall db in=63*from=::/#"},
    {"firewall-count", T_LAN "firewall a\nfirewall b\nfirewall c\nfirewall d\nfirewall e\nfirewall f\nfirewall g\n"
                       "firewall h\nfirewall i", "set port tap1 firewall=a,b,c,d,e,f,g,h,i", .says = {
        {"limit", "/docs/0/spec/firewall"}}},
    {"port-guest", "firewall db\nvale fast nodes=n1", "port vm1 nodes=n1 vale=fast firewall=db rate_mbit=1 guard=false", .says = {
        {"field-conflict", "/docs/0/spec/firewall"}, {"field-conflict", "/docs/0/spec/rate_mbit"}}},
    {"port-guest", T_LAN, "set port tap1 address=10.1.0.2,10.1.0.3", .says = {{"limit", "/docs/0/spec/address"}}},
    {"port-guest", T_BASE T_OVERLAY("web", "acme") "subnet=10.1.0.0/24,fd00:1::/64",
        "port vm1 nodes=n1 switch=web address=10.1.0.5,fd00:1::5", .says = {{"field-conflict", "/docs/0/spec/address"}}},
    {"port-guest", T_LAN, "set port tap1 address=10.1.0.2 trunk=10", .says = {{"field-conflict", "/docs/0/spec/trunk"}}},
    {"port-guest", T_LAN, "set port tap1 address=10.1.0.2 trunk=10 guard=false"},
    {"port-guest", T_LAN, "set port tap1 mac=52:54:00:00:00:01 guest_mac=52:54:00:00:00:01", .says = {
        {"field-conflict", "/docs/0/spec/guest_mac"}}},
    {"port-mirror", T_LAN, "set port tap1 mirror=tap1", .says = {{"field-conflict", "/docs/0/spec/mirror"}}},
    {"port-mirror", T_LAN "port vm1 nodes=n1 switch=lan mirror=tap1\nport tap2 nodes=n1 switch=lan",
        "set port tap1 mirror=tap2", .says = {{"field-conflict", "/docs/0/spec/mirror"}}},
    {"port-switch", T_LAN, "port vm1 nodes=n1 switch=tap1", .says = {{"ref-kind", "/docs/0/spec/switch"}}},

    /* --- exits --- */
    {"router-count", "4096*router r#", "router acme", .says = {{"limit", "/docs/0"}}},
    {"exit-node-routers", "512*router r# exit=host exit_nodes=n1", "router acme exit=host exit_nodes=n2,n1", .says = {
        {"limit", "/docs/0/spec/exit_nodes"}}},
    {"exit-node-routers", "512*router r# exit=host exit_nodes=n1", "router acme exit=host exit_nodes=n2"},
    {"switches-max", "set cluster kar switches_per_node_max=1 routed_overlays_per_node_max=2\n" T_WEB, T_OVERLAY("db", "acme") "subnet=10.2.0.0/24"},
    {"switches-max", "set cluster kar switches_per_node_max=2\n" T_WEB, "switch lan nodes=n1"},
    {"switches-max", "set cluster kar routed_overlays_per_node_max=1\n" T_WEB, T_OVERLAY("db", "acme") "subnet=10.2.0.0/24", .says = {
        {"switches-max", "/docs/0", "karctl cluster set --routed-overlays-per-node-max 2"},
        {"switches-max", "/docs/0", "karctl cluster set --routed-overlays-per-node-max 2"}}},
    {"switches-max", "set cluster kar switches_per_node_max=1\n" T_WEB, "overlay db nodes=n1,n2 vlan=fabric", .says = {
        {"switches-max", "/docs/0", "karctl cluster set --switches-per-node-max 2"},
        {"switches-max", "/docs/0", "karctl cluster set --switches-per-node-max 2"}}},
    {"limit-lowered", T_WEB T_OVERLAY("db", "acme") "subnet=10.2.0.0/24", "set cluster kar routed_overlays_per_node_max=1", .says = {
        {"W switches-max", "/docs/0/spec/routed_overlays_per_node_max"},
        {"W switches-max", "/docs/0/spec/routed_overlays_per_node_max"}}},
    {"router-exit", NULL, "router acme exit_nodes=n1 forwards=tcp=80,to=10.1.0.2", .says = {
        {"field-conflict", "/docs/0/spec/exit_nodes"}, {"field-conflict", "/docs/0/spec/forwards"}}},
    {"router-exit", NULL, "router acme exit=host nat=false gateway=192.0.2.1", .says = {
        {"field-conflict", "/docs/0/spec/nat"}, {"field-conflict", "/docs/0/spec/gateway"}}},
    {"router-exit", T_BASE, "set router acme exit_nodes=n1,n3,n9", .says = {
        {"node-unknown", "/docs/0/spec/exit_nodes/1"}, {"node-unknown", "/docs/0/spec/exit_nodes/2"}}},
    {"router-exit", T_BASE, "set router acme exit=public", .says = {
        {"field-missing", "/docs/0/spec/exit_nodes"}, {"field-missing", "/docs/0/spec/address"}}},
    {"router-exit", T_BASE, "set router acme " T_EXIT "address=198.51.100.255/24,192.0.2.1/24 gateway=192.0.2.9", .says = {
        {"field-range", "/docs/0/spec/address"}, {"limit", "/docs/0/spec/address"},
        {"field-conflict", "/docs/0/spec/gateway"}}},
    {"router-exit", T_BASE, "set router acme " T_EXIT "address=198.51.100.1/24,2001:db8::1/64 gateway=198.51.100.254,fe80::1"},
    {"router-switch", T_BASE "switch local nodes=n1", "set router acme " T_EXIT "exit=local", .says = {
        {"ref-unknown", "/docs/0/spec/exit"}}},
    {"router-switch", T_BASE, "set router acme " T_EXIT "exit=fabric exit_nodes=n1", .says = {
        {"ref-kind", "/docs/0/spec/exit"}}},
    {"router-address", T_BASE T_ROUTER("globex") T_EXIT "forwards=address=198.51.100.101,to=10.1.0.2",
        "set router acme " T_EXIT "address=198.51.100.101/24 forwards=address=10.0.110.3,to=10.1.0.2", .says = {
        {"address-taken", "/docs/0/spec/address"}, {"address-taken", "/docs/0/spec/forwards"}}},
    {"overlay-vni", T_BASE "overlay red nodes=n1,n2 vlan=fabric vni=77", "router globex vni=77", .says = {
        {"vni-taken", "/docs/0/spec/vni", ""}}},

    /* --- forwards --- */
    {"router-forwards", T_BASE, "set router acme forwards=1025*tcp=#,to=10.1.0.2", .says = {
        {"limit", "/docs/0/spec/forwards"}, {"W in-use", "/docs/0/spec/forwards/21", "--yes"}}},
    {"router-forwards", T_BASE, "set router acme forwards=to=10.1.0.2;address=192.0.2.1,to=10.1.0.2", .says = {
        {"field-conflict", "/docs/0/spec/forwards/0"}, {"field-conflict", "/docs/0/spec/forwards/1"}}},
    {"router-forwards", T_BASE, "set router acme " T_EXIT "forwards=address=198.51.100.100,to=10.1.0.2;"
                                "address=198.51.100.7,to=10.1.0.2:22;tcp=80,to=fd00::2", .says = {
        {"field-conflict", "/docs/0/spec/forwards/0"}, {"field-conflict", "/docs/0/spec/forwards/1"},
        {"field-conflict", "/docs/0/spec/forwards/2"}}},
    {"router-forwards", T_WEB, "set router acme " T_EXIT "forwards=tcp=80,to=10.1.0.2;udp=80,to=10.1.0.3;tcp=80,to=10.1.0.4;"
                               "address=198.51.100.7,to=10.1.0.2;address=198.51.100.8,to=10.1.0.2;tcp=81,to=10.2.0.2", .says = {
        {"field-conflict", "/docs/0/spec/forwards/2"}, {"field-conflict", "/docs/0/spec/forwards/4"},
        {"W ref-unknown", "/docs/0/spec/forwards/5"}}},
    {"router-forwards", T_WEB, "set router acme forwards=udp=100-200,to=10.1.0.2:300;tcp=80,udp=300-400,to=10.1.0.2:300", .says = {
        {"field-conflict", "/docs/0/spec/forwards/0"}, {"field-conflict", "/docs/0/spec/forwards/1"}}},
    {"router-forwards", T_WEB, "set router acme forwards=udp=100-200,to=10.1.0.2;udp=201,tcp=100-200,to=10.1.0.3;"
                               "udp=200,to=10.1.0.3;tcp=50-100,to=10.1.0.2;tcp=80,to=10.1.0.255", .says = {
        {"field-conflict", "/docs/0/spec/forwards/2"}, {"field-conflict", "/docs/0/spec/forwards/3"},
        {"field-conflict", "/docs/0/spec/forwards/4"}, {"W ref-unknown", "/docs/0/spec/forwards/4"}}},
    {"router-host-ports", T_WEB T_ROUTER("globex") "exit=host forwards=tcp=100-200,to=10.1.0.2",
        "set router acme forwards=tcp=200-300,to=10.1.0.2;udp=4000-5000,to=10.1.0.2;tcp=8000-9000,to=10.1.0.2;"
        "tcp=20-99,udp=100-200,to=10.1.0.2", .says = {
        {"address-taken", "/docs/0/spec/forwards/0"}, {"address-taken", "/docs/0/spec/forwards/1"},
        {"address-taken", "/docs/0/spec/forwards/2"}, {"W in-use", "/docs/0/spec/forwards/3", "--yes"}}},
    {"tunnel-port-forwarded", T_BASE T_ROUTER("globex") "exit=host forwards=udp=4000-5000,to=10.1.0.2", T_OVERLAY("web", "acme") "subnet=10.1.0.0/24", .says = {
        {"address-taken", "/docs/0/spec/port"}}},
    {"router-host-ports", T_WEB T_ROUTER("globex") "exit=host forwards=tcp=80,to=10.1.0.2",
        "set router acme forwards=tcp=80,udp=80,to=10.1.0.2;udp=4789,to=10.1.0.2;tcp=8747,to=10.1.0.2;tcp=22,to=10.1.0.2", .says = {
        {"address-taken", "/docs/0/spec/forwards/0"}, {"address-taken", "/docs/0/spec/forwards/1"},
        {"address-taken", "/docs/0/spec/forwards/2"}, {"W in-use", "/docs/0/spec/forwards/3", "--yes"}}},
    {"router-host-ports", T_WEB T_ROUTER("globex") "exit=host exit_nodes=n2 forwards=tcp=80,to=10.1.0.2",
        "set router acme exit_nodes=n1 forwards=tcp=80,to=10.1.0.2"},

    /* --- load balancers --- */
    {"router-forwards", T_WEB, "set router acme exit=none forwards=address=10.1.0.100,tcp=80,udp=80,targets=a,10.1.0.3:81"},
    {"router-forwards", T_WEB, "set router acme forwards=tcp=80,to=a,b;tcp=81,targets=a,check_path=/up?a=%20"},
    {"router-forwards", T_WEB, "set router acme " T_EXIT "forwards=tcp=80,to=a,b;address=198.51.100.7,tcp=80,to=a,b"},
    {"router-forwards", T_WEB, "set router acme forwards=tcp=80,targets=a,b,draining=a:80"},
    {"router-forwards", T_WEB, "set router acme forwards=tcp=80,to=a,draining=a;tcp=81,targets=a,draining=b;"
                               "tcp=82,targets=a,draining=a:83;tcp=83,targets=a,draining=a,b", .says = {T_INVALID_4}},
    {"router-forwards", T_WEB, "set router acme forwards=tcp=80,to=a,targets=b;address=10.1.0.100,targets=a;"
                               "tcp=81-82,targets=a;tcp=83,targets=a,a:83", .says = {T_INVALID_4}},
    {"router-forwards", T_WEB, "set router acme forwards=tcp=80,targets=a,check_path=up;tcp=81,targets=a,check_path=/é;"
                               "tcp=82,targets=a,check=tcp,check_path=/;tcp=83,targets=a,check=ping,check_port=1",
        .says = {T_INVALID_4}},
    {"router-forwards", T_WEB, "set router acme forwards=tcp=80,targets=10.1.0.2,fd00::2;tcp=81,to=a,affinity=client;"
                               "address=10.1.0.100,tcp=80,targets=a,family=ipv6;tcp=82,targets=a,scope=inside",
        .says = {T_INVALID_4}},
    {"router-forwards", T_WEB, "set router acme exit=none forwards=tcp=80,targets=a", .says = {
        {"field-conflict", "/docs/0/spec/forwards/0"}}},
    {"router-forwards", T_WEB, "set router acme forwards=129*address=10.1.0.9,tcp=#,targets=a", .says = {
        {"limit", "/docs/0/spec/forwards"}}},
    {"router-forwards", T_WEB, "set router acme forwards=tcp=80,targets=" T_TARGETS_64 "a", .says = {T_INVALID(0)}},
    {"router-forwards", T_WEB, "set router acme forwards=tcp=80,targets=" T_TARGETS_64 "udp=80"},
    {"router-forwards", T_WEB, "set router acme forwards=address=127.0.0.1,tcp=80,targets=a;address=fe80::1,tcp=80,targets=a;"
                               "address=169.254.0.5,udp=80,targets=a;tcp=80,targets=169.254.169.254", .says = {T_INVALID_4}},
    {"router-forwards", T_WEB, "set router acme " T_EXIT "gateway=198.51.100.1 forwards=address=198.51.100.1,tcp=80,targets=a;"
                               "address=198.51.100.100,tcp=81,targets=a,scope=inside;tcp=80,targets=a,family=ipv6;"
                               "address=198.51.100.255,tcp=80,targets=a", .says = {T_INVALID_4}},
    {"router-forwards", T_WEB, "set router acme " T_EXIT "forwards=tcp=80,targets=a;tcp=70-90,to=a;address=198.51.100.7,to=a;"
                               "address=198.51.100.7,udp=1,targets=a;address=10.1.0.9,tcp=80,targets=a;"
                               "address=10.1.0.9,udp=80,targets=a;address=10.1.0.9,tcp=80,targets=b", .says = {
        T_INVALID(1), T_INVALID(3), T_INVALID(6)}},
    {"router-forwards", T_VPN, "set router acme forwards=address=10.1.0.9,tcp=80,udp=80,targets=172.16.0.3,10.9.0.2;"
                               "tcp=80,targets=10.1.0.9", .says = {
        {"W ref-unknown", "/docs/0/spec/forwards/0"}, {"W ref-unknown", "/docs/0/spec/forwards/1"}}},
    {"router-overlaps", T_WEB, "set router acme " T_EXIT "forwards=address=10.1.0.9,tcp=80,to=a", .says = {
        {"W field-conflict", "/docs/0/spec/forwards/0"}}},
    {"router-host-ports", T_WEB T_ROUTER("globex") "exit=host forwards=tcp=80,targets=a;address=10.1.0.9,tcp=81,targets=a",
        "set router acme forwards=tcp=80,to=a;tcp=81,targets=a;udp=4789,targets=a;address=10.1.0.9,tcp=8747,targets=a", .says = {
        {"address-taken", "/docs/0/spec/forwards/0"}, {"address-taken", "/docs/0/spec/forwards/2"}}},
    {"router-address", T_BASE T_ROUTER("globex") T_EXIT "forwards=address=198.51.100.7,tcp=80,targets=a",
        "set router acme " T_EXIT "address=198.51.100.101/24 forwards=address=198.51.100.7,tcp=81,targets=a", .says = {
        {"address-taken", "/docs/0/spec/forwards"}}},
    {"balancer-scope", T_BALANCED("198.51.100.7"), "set router acme " T_EXIT, .says = {T_INVALID(0)}},
    {"balancer-scope", T_BALANCED("198.51.100.7,scope=inside"), "set router acme " T_EXIT},
    {"balancer-scope", T_BALANCED("198.51.100.7"), "set router acme " T_EXIT "forwards=address=198.51.100.7,tcp=81,targets=a"},
    {"balancer-scope", T_BASE T_ROUTER("globex") T_EXIT "forwards=address=198.51.100.7,tcp=80,targets=a",
        "set router globex address=203.0.113.2/24", .says = {T_INVALID(0)}},
    {"router-next-hop", T_BASE T_ROUTER("globex") T_EXIT, "set router globex address=198.51.100.7/24"},
    {"router-next-hop", T_BASE T_ROUTER("globex") T_EXIT "nat=false", "set router globex exit_nodes=n1"},
    {"router-next-hop", T_BASE T_ROUTER("globex") T_EXIT "nat=false", "set router globex address=198.51.100.7/24",
        .says = {{"W in-use", "/docs/0/spec/address"}}},
    {"balancer-address", T_VPN "port b nodes=n1 switch=web address=10.1.0.6 shared=10.1.0.7",
        "set router acme forwards=address=10.1.0.1,tcp=80,targets=a;address=10.1.0.5,tcp=80,targets=a;"
        "address=10.1.0.7,tcp=80,targets=a;address=172.16.0.9,tcp=80,targets=a", .says = {
        {"address-taken", "/docs/0/spec/forwards/0"}, {"address-taken", "/docs/0/spec/forwards/1"},
        {"address-taken", "/docs/0/spec/forwards/2"}, {"address-taken", "/docs/0/spec/forwards/3"}}},
    {"balancer-address", T_BALANCED("10.1.0.5"), T_VPN_PORT, .says = {{"address-taken", "/docs/0/spec/address"}}},
    {"router-overlaps", T_BALANCED("172.16.0.9"), T_VPN_PORT, .says = {{"address-taken", "/docs/0/spec/routes"}}},
    {"balancer-address", T_BALANCED("10.1.0.6"), T_VPN_PORT},
    {"balancer-address", T_BALANCED("10.2.0.1"), T_OVERLAY("db", "acme") "subnet=10.2.0.0/24", .says = {
        {"address-taken", "/docs/0/spec/subnet"}}},
    {"balancer-address", T_BALANCED("10.2.0.9"), T_OVERLAY("db", "acme") "subnet=10.2.0.0/24"},

    /* --- announcements --- */
    {"router-exit", T_WEB, "set router acme announce=true", .says = {{"field-conflict", "/docs/0/spec/announce"}}},
    {"announce-exit", T_EDGE "address=100.64.0.1/24 forwarding=ipv4", T_ANNOUNCE},
    {"announce-exit", T_EDGE "address=100.64.0.1/24", T_ANNOUNCE, .says = {{"field-conflict", "/docs/0/spec/announce"}}},
    {"announce-exit", T_EDGE "address=n1=100.64.0.1/24,n2=100.64.0.3/24 forwarding=ipv4", T_ANNOUNCE, .says = {
        {"field-conflict", "/docs/0/spec/announce"}}},
    {"announce-balancers", T_EDGE, T_ANNOUNCE "forwards=address=203.0.113.7,tcp=80,targets=a,scope=outside"},
    {"announce-balancers", T_EDGE, T_ANNOUNCE "forwards=address=203.0.113.7,tcp=80,targets=a", .says = {
        {"W field-missing", "/docs/0/spec/forwards/0"}}},
    {"announce-prefixes", T_EDGE, T_ANNOUNCE "nat=false forwards=address=203.0.113.7,to=10.1.0.5"},
    {"announce-prefixes", T_EDGE, T_ANNOUNCE "forwards=address=10.0.110.77,to=10.1.0.5", .says = {
        {"address-taken", "/docs/0/spec/announce"}}},
    {"announce-prefixes", T_PUBLIC_VPN, T_ROUTER("globex") "exit=public exit_nodes=n1 address=198.51.100.101/24 "
        "announce=true forwards=address=10.1.0.9,to=vm", .says = {{"address-taken", "/docs/0/spec/announce"}}},

    /* --- peering --- */
    {"router-peers", T_BASE, "set router acme peers=shop.main", .says = {{"W field-missing", "/docs/0/spec/peers"}}},
    {"router-peers", T_BASE, "set router acme peers=shop.main peer_prefixes=peer=shop.main,prefixes=10.2.0.0/16"},
    {"router-peers", T_BASE, "set router acme peer_prefixes=peer=globex,prefixes=10.2.0.0/16", .says = {
        {"field-conflict", "/docs/0/spec/peer_prefixes/0"}}},
    {"router-peers", T_BASE, "set router acme peers=globex peer_prefixes=17*peer=globex,prefixes=10.#.0.0/16", .says = {
        {"limit", "/docs/0/spec/peer_prefixes/0"}}},
    {"peer-networks", T_PROJECT T_ROUTER("main") "project=shop peers=acme\n--\nset router acme peers=main",
        T_OVERLAY("test", "main") "project=shop subnet=203.0.113.0/24", .says = {{"W field-conflict", "/docs/0/spec/subnet"}}},
    {"router-peers", T_WEB, "set router acme peers=nobody"},
    {"router-peers", T_WEB, "set router acme peers=acme", .says = {{"field-conflict", "/docs/0/spec/peers"}}},
    {"router-peers", T_WEB, "set router acme peers=" T_TARGETS_64 "z", .says = {{"limit", "/docs/0/spec/peers"}}},
    {"router-peers", T_HUB, "router b nodes=n1,n2,n3 peers=hub", .says = {{"W field-conflict", "/docs/0/spec/peers"}}},
    {"peer-networks", T_HUB T_TENANT("c", "x", "10.1.0.0/24"), "set router c peers=hub"},
    {"peer-networks", T_HUB T_TENANT("b", "x", "10.3.0.0/24"), "set router b peers=hub"},
    {"peer-networks", T_HUB T_TENANT("b", "x", "10.1.0.0/16"), "set router b peers=hub", .says = {
        {"address-taken", "/docs/0/spec/peers"}}},
    {"peer-networks", T_HUB T_TENANT("b", "hub", "10.3.0.0/24"), T_OVERLAY("db", "a") "subnet=10.3.0.0/25", .says = {
        {"address-taken", "/docs/0/spec/subnet"}}},
    {"peer-networks", T_HUB, "port vpn nodes=n1 switch=a-net address=10.2.0.5 routes=10.1.0.0/25", .says = {
        {"address-taken", "/docs/0/spec/routes"}}},
    {"peer-networks", T_HUB, "set overlay a-net encrypt=true", .says = {{"field-conflict", "/docs/0/spec/encrypt"}}},

    /* --- routed overlays --- */
    {"routed-fields", T_WEB, "set overlay web learning=flood", .says = {{"field-conflict", "/docs/0/spec/learning"}}},
    {"routed-fields", T_WEB, "set overlay web static=mac=52:54:00:00:00:01,endpoint=10.0.110.9", .says = {
        {"field-conflict", "/docs/0/spec/static"}}},
    {"routed-nodes", T_WEB, "set overlay web nodes=n1,n2,n3", .says = {{"field-conflict", "/docs/0/nodes"}}},
    {"routed-nodes", T_WEB, "set router acme nodes=n1,n3", .says = {{"field-conflict", "/docs/0/nodes"}}},
    {"routed-nodes", T_WEB, "set router acme nodes=n1,n2,n3", .says = {{"W field-conflict", "/docs/0/nodes"}}},
    {"routed-nodes", T_WEB, "set router acme nodes=n1,n2,n3\nset overlay web nodes=n1,n2,n3"},
    {"routed-nodes", T_BASE "router globex", T_OVERLAY("web", "globex") "subnet=10.1.0.0/24", .says = {
        {"field-conflict", "/docs/0/nodes"}}},
    {"routed-underlay", T_WEB T_VLAN("other", "111"), T_OVERLAY("db", "acme") "subnet=10.2.0.0/24 vlan=other encrypt=true", .says = {
        {"field-conflict", "/docs/0/spec/encrypt"}, {"overlay-underlay", "/docs/0/spec/vlan"}}},
    {"router-overlaps", T_WEB, T_OVERLAY("db", "acme") "subnet=10.1.0.0/16", .says = {
        {"address-taken", "/docs/0/spec/subnet"}}},
    /* Another tenant may have the same subnet, or that of the underlay. */
    {"routed-subnets", T_WEB T_ROUTER("globex"), T_OVERLAY("db", "globex") "subnet=10.0.0.0/8"},
    {"routed-subnets", T_WEB "overlay bare nodes=n1,n2 vlan=fabric subnet=10.1.0.0/24", "set router acme " T_EXIT "nat=false", .says = {
        {"address-taken", "/docs/0/spec/nat"}}},
    {"router-overlaps", T_WEB, "set router acme " T_EXIT "address=10.1.0.100/24", .says = {
        {"address-taken", "/docs/0/spec/address"}}},
    {"tenant-uplink", T_WEB, "switch lan nodes=n1 uplink=web\nvale fast nodes=n2 overlay=web", .says = {
        {"field-conflict", "/docs/0/spec/uplink"}, {"field-conflict", "/docs/1/spec/overlay"}}},
    {"tenant-uplink", T_BASE "firewall db\noverlay bare nodes=n1,n2 vlan=fabric\nswitch lan nodes=n1 uplink=bare",
        "set overlay bare firewall=db", .says = {{"field-conflict", "/docs/0/spec/firewall"}}},
    {"project-name", T_BASE, "project Shop.EU nodes=all vlan=fabric", .says = {{"name-invalid", "/docs/0/name"}}},
    {"project-name", T_PROJECT, "set project shop @to=store", .says = {{"field-immutable", "/docs/0/to"}}},
    {"project-fields", T_BASE, "project shop nodes=all quota=cows=1", .says = {
        {"field-missing", "/docs/0/spec/vlan"}, {"field-unknown", "/docs/0/spec/quota"}}},
    {"project-fields", T_PROJECT, "set project shop exit=public host_ports=80", .says = {
        {"field-missing", "/docs/0/spec/addresses"}, {"field-missing", "/docs/0/spec/exit_nodes"},
        {"field-conflict", "/docs/0/spec/host_ports"}}},
    {"project-fields", T_PROJECT, "set project shop exit=public exit_nodes=n9 addresses=10.9.0.0/28 "
                                  "gateway=10.9.0.1/24,10.8.0.1/24", .says = {
        {"limit", "/docs/0/spec/gateway"}, {"node-unknown", "/docs/0/spec/exit_nodes/0"}}},
    {"project-member", T_MEMBERS, "port vm1 nodes=n1 switch=web project=shop"},
    {"project-member", T_BASE, "firewall db project=shop", .says = {{"ref-unknown", "/docs/0/spec/project"}}},
    {"project-member", T_MEMBERS, "port vm1 nodes=n1 switch=web", .says = {{"ref-kind", "/docs/0/spec/switch"}}},
    {"project-member", T_MEMBERS, "firewall db in=from=web", .says = {{"ref-kind", "/docs/0/spec"}}},
    {"project-member", T_MEMBERS, "port vm1 nodes=n1 switch=public project=shop", .says = {
        {"ref-unknown", "/docs/0/spec/switch"}}},
    {"project-member", T_PROJECT, "overlay bare nodes=n1,n2 vlan=fabric project=shop", .says = {
        {"field-missing", "/docs/0/spec/router"}}},
    {"project-member", T_MEMBERS, "set router main host_networks=allow", .says = {
        {"field-conflict", "/docs/0/spec/host_networks"}}},
};
/* clang-format on */

#endif
