/* route_cases.h: the cases of rules_test.c that are about routes. */
#ifndef KAR_TESTS_RULES_ROUTE_CASES_H
#define KAR_TESTS_RULES_ROUTE_CASES_H

#include "cases.h"

/* clang-format off */
static const struct rules_case rules_route_cases[] = {
    {"name", "route spine nodes=n1 to=10.20.0.0/16 via=10.0.1.1",
        "route Spine@n2 nodes=n1 to=10.30.0.0/16 via=10.0.1.1", .says = {
        {"name-taken", "/docs/0/name", ""}}},
    {"isolates", "vlan storage nodes=n1 parent=eth1 tag=110\n"
                 "route spine nodes=n1 to=10.20.0.0/16 via=10.0.1.1%storage",
        "delete vlan storage", .says = {
        {"W in-use", "/docs/0", "--yes"}}},
    {"route-taken", "route spine nodes=n1,n2 to=10.20.0.0/16 via=10.0.1.1 metric=100",
        "route other nodes=n1 to=10.20.0.0/16 via=10.0.2.1 metric=100\n"
        "route third nodes=n1 to=10.20.0.0/16 via=10.0.2.1 metric=101\n"
        "route fourth nodes=n1 to=10.20.0.0/16 via=10.0.2.1 metric=100 table=200\n"
        "route fifth nodes=n3 to=10.20.0.0/16 via=10.0.2.1 metric=100", .says = {
        {"field-conflict", "/docs/0/spec/metric", ""}}},
    {"route-gateway", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24 gateway=10.0.110.254",
        "route all nodes=n1 to=0.0.0.0/0 via=10.0.1.1 metric=1134\n"
        "route rest nodes=n1 to=0.0.0.0/0 via=10.0.1.1\n"
        "route six nodes=n1 to=::/0 via=fd00::1 metric=1134", .says = {
        {"field-conflict", "/docs/0/spec/metric"}}},
    {"gateway-metric", "nic eth1 nodes=n1 address=10.0.1.1/24 gateway=10.0.1.254",
        "switch two nodes=n1 address=10.0.2.1/24 gateway=10.0.2.254\n"
        "switch three nodes=n1 address=10.0.3.1/24 gateway=10.0.3.254 gateway_metric=2000", .says = {
        {"field-conflict", "/docs/0/spec/gateway"}}},
    {"route-type", NULL, "route spine nodes=n1 to=10.20.0.0/16", .says = {
        {"field-missing", "/docs/0/spec/via"}}},
    {"route-type", NULL, "route spine nodes=n1 to=10.20.0.0/16 via=10.0.1.1 type=blackhole", .says = {
        {"field-conflict", "/docs/0/spec/via"}}},
    {"rule-family", NULL, "rule second nodes=n1 priority=100 from=10.0.1.0/24 to=fd00::/64", .says = {
        {"field-conflict", "/docs/0/spec/from"}}},
    {"rule-action", NULL, "rule second nodes=n1 priority=100 action=prohibit table=7", .says = {
        {"field-conflict", "/docs/0/spec/action"}}},
    {"rule-order", "rule first nodes=n1 priority=100 from=10.0.0.0/16 table=7",
        "rule second nodes=n1 priority=100 from=10.0.1.0/24 table=8\n"
        "rule third nodes=n1 priority=100 from=10.1.0.0/24 table=9", .says = {
        {"field-conflict", "/docs/0/spec/priority"}}},
    {"route-to", NULL, "route spine nodes=n1 to=10.20.0.1/16 via=10.0.1.1", .says = {
        {"field-range", "/docs/0/spec/to"}}},
    {"route-family", NULL, "route spine nodes=n1 to=10.20.0.0/16 via=10.0.1.1,fd00::1", .says = {
        {"field-conflict", "/docs/0/spec/via"}}},
    {"route-self", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "route spine nodes=n1,n2 to=10.20.0.0/16 via=10.0.110.1", .says = {
        {"field-conflict", "/docs/0/spec/via"}}},
    {"route-via", NULL, "route spine nodes=n1 to=10.20.0.0/16 via=10.0.1.1,10.0.2.1,10.0.1.1%eth1", .says = {
        {"field-conflict", "/docs/0/spec/via"}}},
    {"route-via", NULL, "route spine nodes=n1 to=fd20::/32 via=fe80::1,fe80::1%eth1", .says = {
        {"field-missing", "/docs/0/spec/via"},
        {"field-conflict", "/docs/0/spec/via"}}},
    {"route-via", NULL,
        "route spine nodes=n1 to=10.20.0.0/16 "
        "via=10.0.1.1,10.0.1.2,10.0.1.3,10.0.1.4,10.0.1.5,10.0.1.6,10.0.1.7,10.0.1.8,10.0.1.9", .says = {
        {"limit", "/docs/0/spec/via"}}},
};
/* clang-format on */

#endif
