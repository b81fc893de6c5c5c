/* pool_cases.h: the cases of rules_test.c for address pools and overlay subnets. */
#ifndef KAR_TESTS_RULES_POOL_CASES_H
#define KAR_TESTS_RULES_POOL_CASES_H

#include "cases.h"

#define POOL_UNDERLAY "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24"
#define POOL_OVERLAY "overlay blue nodes=n1 vlan=storage "

/* clang-format off */
static const struct rules_case rules_pool_cases[] = {
    {"address-pool", NULL, "switch lan nodes=n1 address_pool=10.1.0.1-10.1.0.9/24,10.1.0.20-10.1.0.29/24", .says = {
        {"field-conflict", "/docs/0/spec/address_pool"}}},
    {"address-pool", NULL, "switch lan nodes=n1 address_pool=10.1.0.0/24 dhcp=true", .says = {
        {"field-conflict", "/docs/0/spec/address_pool"}}},
    {"pool-exhausted", "switch lan nodes=rack=b address_pool=10.1.0.0/30 assigned=n2=10.1.0.1/30,n3=10.1.0.2/30",
        "set node n1 labels=rack=b", .says = {
        {"limit", "/docs/0/spec/labels", NULL, "pool-exhausted"}}},
    /* A node that gets the label is not refused for the address that it is about to get. */
    {"pool-exhausted", "vlan storage nodes=rack=b parent=eth1 tag=110 address_pool=10.1.0.0/24 gateway=10.1.0.254 "
                       "assigned=n2=10.1.0.1/24,n3=10.1.0.2/24\noverlay blue nodes=rack=b vlan=storage",
        "set node n1 labels=rack=b"},
    {"address-twice", "switch lan nodes=n2,n3 address_pool=10.1.0.0/24 assigned=n2=10.1.0.1/24,n3=10.1.0.2/24",
        "switch other nodes=n1 address=10.1.0.2/24", .says = {
        {"W address-taken", "/docs/0/spec/address"}}},
    {"subnet", POOL_UNDERLAY, POOL_OVERLAY "subnet=10.8.0.0/24,10.9.0.0/24", .says = {
        {"field-conflict", "/docs/0/spec/subnet"}}},
    {"subnet", POOL_UNDERLAY, POOL_OVERLAY "subnet=auto", .says = {
        {"limit", "/docs/0/spec/subnet"}}},
    {"subnet", POOL_UNDERLAY, POOL_OVERLAY "subnet=fd00:1::/64 mtu=1200", .says = {
        {"field-conflict", "/docs/0/spec/mtu"}}},
    {"subnet-pool", NULL, "set cluster kar subnet_pool=10.8.0.0/25", .says = {
        {"field-range", "/docs/0/spec/subnet_pool"}}},
    {"subnet-overlap", POOL_UNDERLAY, POOL_OVERLAY "subnet=10.0.0.0/16", .says = {
        {"address-taken", "/docs/0/spec/subnet"}}},
    {"subnet-overlap", POOL_UNDERLAY "\n" POOL_OVERLAY "subnet=10.8.0.0/24",
        "switch lan nodes=n1 address_pool=10.8.0.0/16", .says = {
        {"address-taken", "/docs/0/spec/address"}}},
    {"subnet-nodes", POOL_UNDERLAY "\nset node n2 addresses=10.8.0.7:9000", POOL_OVERLAY "subnet=10.8.0.0/24", .says = {
        {"address-taken", "/docs/0/spec/subnet"}}},
};
/* clang-format on */

#endif
