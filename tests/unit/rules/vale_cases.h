/* vale_cases.h: the cases of rules_test.c that are about fast switches. */
#ifndef KAR_TESTS_RULES_VALE_CASES_H
#define KAR_TESTS_RULES_VALE_CASES_H

#include "cases.h"

/* clang-format off */
#define VALE_BLUE "vlan v nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue endpoints=node=n1,vlan=v;address=10.0.110.9"

static const struct rules_case rules_vale_cases[] = {
    {"vale-name", NULL,
        "vale elevenchars nodes=n1 backend=netmap", .says = {
        {"name-invalid", "/docs/0/name"}}},
    {"vale-name", NULL,
        "vale my-vale nodes=n1 backend=netmap", .says = {
        {"name-invalid", "/docs/0/name"}}},
    {"vale-name", "vale fast nodes=n1 backend=netmap",
        "port vm-1 nodes=n1 vale=fast type=netmap", .says = {
        {"name-invalid", "/docs/0/name"}}},
    {"vale-parent", NULL,
        "vale fast nodes=n1 vlan=eth1", .says = {
        {"ref-kind", "/docs/0/spec/vlan"}}},
    {"vale-parent", "bond up0 nodes=n1 members=eth1",
        "vale fast nodes=n1 vlan=up0", .says = {
        {"ref-kind", "/docs/0/spec/vlan"}}},
    {"vale-parent", "switch lan nodes=n1\nvlan v nodes=n1 parent=lan tag=5",
        "vale fast nodes=n1 vlan=v", .says = {
        {"ref-kind", "/docs/0/spec/vlan"}}},
    {"vale-one-parent", VALE_BLUE "\nvlan w nodes=n1 parent=eth1 tag=120\nvale fast nodes=n1 vlan=w",
        "set vale fast overlay=blue", .says = {
        {"field-conflict", "/docs/0/spec/overlay"}}},
    {"vale-parent", NULL,
        "vale fast nodes=n1 overlay=blue", .says = {
        {"ref-unknown", "/docs/0/spec/overlay"}}},
    {"vale-parent", "switch lan nodes=n1",
        "vale fast nodes=n1 overlay=lan", .says = {
        {"ref-kind", "/docs/0/spec/overlay"}}},
    {"vale-parent", VALE_BLUE,
        "vale fast nodes=n1 vlan=blue", .says = {
        {"ref-kind", "/docs/0/spec/vlan"}}},
    {"vale-parent", VALE_BLUE,
        "vale fast nodes=n1,n2 overlay=blue", .says = {
        {"ref-unknown", "/docs/0/spec/overlay"}}},
    {"vale-parent-used", VALE_BLUE "\nswitch lan nodes=n1 uplink=blue",
        "vale fast nodes=n1 overlay=blue", .says = {
        {"uplink-taken", "/docs/0/spec/overlay", "karctl switch set n1/lan --unset uplink"}}},
    {"under-vale", VALE_BLUE "\nvale fast nodes=n1 overlay=blue",
        "switch lan nodes=n1 uplink=blue", .says = {
        {"uplink-taken", "/docs/0/spec/uplink", "karctl vale set n1/fast --unset overlay"}}},
    {"isolates", VALE_BLUE "\nvale fast nodes=n1 overlay=blue",
        "delete overlay blue", .says = {
        {"W in-use", "/docs/0", "karctl vale set n1/fast --overlay NAME | --yes"}}},
    {"touches-vms", VALE_BLUE "\nvale fast nodes=n1 overlay=blue\nport vm1 nodes=n1 vale=fast",
        "set overlay blue mtu=1400", .says = {
        {"W in-use", "/docs/0", "--yes", "affects-vms"}}},
    {"vale-parent-used", "vlan v nodes=n1 parent=eth1 tag=110\nswitch lan nodes=n1 uplink=v",
        "vale fast nodes=n1 vlan=v", .says = {
        {"uplink-taken", "/docs/0/spec/vlan", "karctl switch set n1/lan --unset uplink"}}},
    {"vale-parent-used", "vlan v nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue endpoints=node=n1,vlan=v;address=10.0.110.9",
        "vale fast nodes=n1 vlan=v", .says = {
        {"uplink-taken", "/docs/0/spec/vlan", ""},
        {"W in-use", "/docs/0/spec/vlan", "--yes"}}},
    {"vale-parent-used", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v",
        "vale two nodes=n1 vlan=v", .says = {
        {"uplink-taken", "/docs/0/spec/vlan", "karctl vale set n1/fast --unset vlan"}}},
    {"vale-parent-used", "vlan v nodes=n1 parent=eth1 tag=110",
        "vale fast nodes=n1 vlan=v\nswitch br nodes=n1 uplink=v", .says = {
        {"uplink-taken", "/docs/0/spec/vlan"}}},
    {"under-vale", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v",
        "switch lan nodes=n1 uplink=v", .says = {
        {"uplink-taken", "/docs/0/spec/uplink", "karctl vale set n1/fast --unset vlan"}}},
    {"under-vale", "vlan v nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nvale fast nodes=n1 vlan=v",
        "overlay blue endpoints=node=n1,vlan=v;address=10.0.110.9", .says = {
        {"uplink-taken", "/docs/0", "karctl vale set n1/fast --unset vlan"}}},
    {"under-vale", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v",
        "set node n1 management=v", .says = {
        {"uplink-taken", "/docs/0/spec/management", "karctl vale set n1/fast --unset vlan"}}},
    {"vale-address", "vlan v nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "vale fast nodes=n1 vlan=v", .says = {
        {"W in-use", "/docs/0/spec/vlan", "--yes"}}},
    {"vale-address", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v",
        "set vlan v dhcp=true", .says = {
        {"W in-use", "/docs/0", "--yes"}}},
    {"vale-second-parent", "vlan v nodes=n1 parent=eth1 tag=110\nvlan w nodes=n1 parent=eth1 tag=120\nvale fast nodes=n1 vlan=v",
        "vale two nodes=n1 vlan=w", .says = {
        {"W in-use", "/docs/0/spec/vlan", "--yes"}}},
    {"vale-backend", NULL,
        "vale fast nodes=n1 backend=netmap batch=8", .says = {
        {"field-conflict", "/docs/0/spec/batch"}}},
    {"vale-cpus", NULL,
        "vale fast nodes=n1 backend=netmap cpu=1,2", .says = {
        {"field-conflict", "/docs/0/spec/cpu"}}},
    {"vale-cpus", NULL,
        "vale fast nodes=n1 cpu=0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16", .says = {
        {"limit", "/docs/0/spec/cpu"}}},
    {"port-attachment", NULL,
        "port vm1 nodes=n1", .says = {
        {"field-missing", "/docs/0/spec/switch"}}},
    {"port-attachment", "switch lan nodes=n1",
        "port vm1 nodes=n1 switch=lan type=memif", .says = {
        {"field-conflict", "/docs/0/spec/type"}}},
    {"port-attachment", "vale fast nodes=n1\nswitch lan nodes=n1",
        "port vm1 nodes=n1 vale=fast switch=lan", .says = {
        {"field-conflict", "/docs/0/spec/switch"}}},
    {"port-vale", NULL,
        "port vm1 nodes=n1 vale=fast", .says = {
        {"ref-unknown", "/docs/0/spec/vale", "karctl vale create fast --node n1"}}},
    {"port-vale", "vale fast nodes=n1 backend=netmap",
        "port vm1 nodes=n1 vale=fast type=vhost-user", .says = {
        {"field-conflict", "/docs/0/spec/type"}}},
    {"port-switch", "vale fast nodes=n1",
        "port vm1 nodes=n1 switch=fast", .says = {
        {"ref-kind", "/docs/0/spec/switch"}}},
    {"isolates", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v\nport vm1 nodes=n1 vale=fast",
        "delete vlan v", .says = {
        {"W in-use", "/docs/0", "--yes"}}},
    {"isolates", "vale fast nodes=n1\nport vm1 nodes=n1 vale=fast",
        "delete vale fast", .says = {
        {"W in-use", "/docs/0", "karctl port set n1/vm1 --vale NAME | --yes", "affects-vms"}}},
    {"touches-vms", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1\nport vm1 nodes=n1 vale=fast",
        "set vale fast vlan=v", .says = {
        {"W in-use", "/docs/0", "--yes", "affects-vms"}}},
};
/* clang-format on */

#endif
