/* guest_cases.h: the cases of rules_test.c for networks whose guests have no port. */
#ifndef KAR_TESTS_RULES_GUEST_CASES_H
#define KAR_TESTS_RULES_GUEST_CASES_H

#include "cases.h"

#define G_NAT "switch guests nodes=n1 subnet=10.20.0.0/24 nat=true "
#define G_LAN "switch lan nodes=n1 uplink=eth1 "
#define G_RANGE G_LAN "dhcp_range=10.30.0.100-10.30.0.199/24 "
#define G_UNDERLAY "vlan fabric nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\n"
#define G_WEB "mac=02:00:00:00:00:01,address=10.20.0.5,name=web"
#define G_LEASE(i)                                         \
    {                                                      \
        "field-conflict", "/docs/0/spec/static_leases/" #i \
    }

/* clang-format off */
static const struct rules_case rules_guest_cases[] = {
    {"guest-network", NULL, G_NAT "uplink=eth1 vlan_filtering=true", .says = {
        {"field-conflict", "/docs/0/spec/uplink"},
        {"field-conflict", "/docs/0/spec/vlan_filtering"}}},
    {"guest-network", NULL, G_NAT "address=10.21.0.1/24", .says = {
        {"field-conflict", "/docs/0/spec/address"}}},
    {"guest-network", NULL, G_LAN "lease_s=600 dhcp_gateway=10.30.0.1 nat_interfaces=eth2", .says = {
        {"field-conflict", "/docs/0/spec/lease_s"},
        {"field-conflict", "/docs/0/spec/nat_interfaces"},
        {"field-conflict", "/docs/0/spec/dhcp_gateway"}}},
    {"guest-network", NULL, G_RANGE "dhcp_vlan=20", .says = {
        {"field-conflict", "/docs/0/spec/dhcp_vlan"}}},
    {"guest-network", G_UNDERLAY, "overlay blue nodes=n1 vlan=fabric subnet=10.30.0.0/24 dhcp_range=10.30.0.100-10.30.0.199/24", .says = {
        {"field-conflict", "/docs/0/spec/dhcp_range"}}},
    {"guest-network", NULL, G_RANGE "vlan_filtering=true dhcp_vlan=20 dhcp_gateway=10.30.0.1 dhcp_dns=10.30.0.1 lease_s=600"},

    {"dhcp-range", NULL, G_RANGE "dhcp_gateway=10.30.0.150", .says = {
        {"field-range", "/docs/0/spec/dhcp_range"}}},
    {"dhcp-range", NULL, G_RANGE "dhcp_gateway=10.31.0.1 dhcp_dns=fd00::1", .says = {
        {"field-range", "/docs/0/spec/dhcp_gateway"},
        {"field-range", "/docs/0/spec/dhcp_dns"}}},
    {"dhcp-range", NULL, G_RANGE "dhcp_dns=10.0.0.1,10.0.0.2,10.0.0.3,10.0.0.4,10.0.0.5", .says = {
        {"field-range", "/docs/0/spec/dhcp_dns"}}},
    {"dhcp-range", NULL, G_LAN "dhcp_range=10.30.0.9-10.30.0.9/24", .says = {
        {"field-range", "/docs/0/spec/dhcp_range"}}},
    {"dhcp-range", NULL, G_LAN "dhcp_range=10.30.0.0/18", .says = {
        {"field-range", "/docs/0/spec/dhcp_range"}}},
    {"dhcp-range", NULL, G_LAN "dhcp_range=fd00::1-fd00::9/64", .says = {
        {"field-range", "/docs/0/spec/dhcp_range"}}},
    {"dhcp-range", NULL, G_NAT "dhcp_range=10.30.0.100-10.30.0.199/24", .says = {
        {"field-range", "/docs/0/spec/dhcp_range"}}},
    {"dhcp-range", NULL, G_NAT "ageing_s=0", .says = {
        {"field-range", "/docs/0/spec/ageing_s"}}},
    {"dhcp-range-overlap", G_RANGE, "switch lan2 nodes=n2 uplink=eth1 dhcp_range=10.30.0.199-10.30.0.250/24", .says = {
        {"address-taken", "/docs/0/spec/dhcp_range"}}},
    {"dhcp-range-overlap", G_RANGE, "switch lan2 nodes=n2 uplink=eth1 dhcp_range=10.30.0.200-10.30.0.250/24"},

    {"overlay-port-addresses", G_UNDERLAY "router red nodes=n1\noverlay blue nodes=n1 vlan=fabric router=red subnet=10.30.0.0/24\n"
        "port db nodes=n1 switch=blue assigned_address=10.30.0.150",
        "set overlay blue dhcp_range=10.30.0.100-10.30.0.199/24", .says = {
        {"field-conflict", "/docs/0/spec/subnet"},
        {"W in-use", "/docs/0", "--yes", "affects-vms"}}},

    {"static-leases", NULL, G_NAT "static_leases=mac=02:00:00:00:00:01,address=10.20.0.1;"
        "mac=02:00:00:00:00:02,address=10.20.0.255;mac=02:00:00:00:00:03,address=10.21.0.5;"
        "mac=02:00:00:00:00:04,address=10.20.0.4,name=a_b", .says = {G_LEASE(0), G_LEASE(1), G_LEASE(2), G_LEASE(3)}},
    {"static-leases", NULL, G_NAT "static_leases=" G_WEB ";mac=02:00:00:00:00:01,address=10.20.0.6;"
        "mac=02:00:00:00:00:03,address=10.20.0.5;mac=02:00:00:00:00:04,address=10.20.0.7,name=WEB", .says = {
        G_LEASE(1), G_LEASE(2), G_LEASE(3)}},
    {"static-leases", NULL, G_RANGE "dhcp_gateway=10.30.0.1 static_leases=mac=02:00:00:00:00:01,address=10.30.0.1;"
        "mac=02:00:00:00:00:02,address=10.30.0.100", .says = {G_LEASE(0), G_LEASE(1)}},

    {"switch-forwards", NULL, G_NAT "forwards=tcp=80,to=web;tcp=81,to=10.21.0.5;tcp=82,to=10.20.0.1", .says = {
        {"ref-unknown", "/docs/0/spec/forwards/0"},
        {"ref-unknown", "/docs/0/spec/forwards/1"},
        {"ref-unknown", "/docs/0/spec/forwards/2"}}},
    {"switch-forwards", NULL, G_NAT "static_leases=" G_WEB " forwards=tcp=80,to=web;tcp=81,to=10.20.0.9"},
    {"router-host-ports", G_NAT "forwards=tcp=80,to=10.20.0.9",
        "switch more nodes=n1 subnet=10.21.0.0/24 nat=true forwards=tcp=80,to=10.21.0.9", .says = {
        {"address-taken", "/docs/0/spec/forwards/0"}}},

    {"subnet-overlap", G_NAT, "switch more nodes=n1 address=10.20.0.77/16", .says = {
        {"address-taken", "/docs/0/spec/address"}}},
    {"subnet-overlap", "switch more nodes=n1 address=10.20.0.77/16", G_NAT, .says = {
        {"address-taken", "/docs/0/spec/subnet"}}},
    {"subnet-nodes", "set node n2 addresses=10.20.0.7:9000", G_NAT, .says = {
        {"address-taken", "/docs/0/spec/subnet"}}},

    {"isolate-nodes", NULL, "switch lan nodes=n1,n2 uplink=eth1 isolate=true", .says = {
        {"W field-conflict", "/docs/0/spec/isolate"}}},
    {"isolate-nodes", NULL, G_LAN "isolate=true"},
};
/* clang-format on */

#endif
