/* vale_cases.h: the cases of rules_test.c that are about fast switches. */
#ifndef KAR_TESTS_RULES_VALE_CASES_H
#define KAR_TESTS_RULES_VALE_CASES_H

#include "cases.h"

/* clang-format off */
static const struct rules_case rules_vale_cases[] = {
    {"vale-name", NULL,
        "vale elevenchars nodes=n1", .says = {
        {"name-invalid", "/docs/0/name",
            "a vale cannot be named elevenchars",
            "VALE names are valeSWITCH:PORT, both of A-Z a-z 0-9 _, with at most 10 characters for SWITCH",
            "choose another name"}}},
    {"vale-name", "vale fast nodes=n1",
        "port vm-1 nodes=n1 vale=fast", .says = {
        {"name-invalid", "/docs/0/name",
            "a port of a vale cannot be named vm-1",
            "VALE names are valeSWITCH:PORT, both of A-Z a-z 0-9 _, with at most 10 characters for SWITCH",
            "choose another name"}}},
    {"vale-parent", NULL,
        "vale fast nodes=n1 vlan=eth1", .says = {
        {"ref-kind", "/docs/0/spec/vlan",
            "eth1 cannot be the parent of vale n1/fast on n1",
            "it is not one of kar's VLANs; a vale takes all frames of its parent, so a NIC would lose its address",
            "name one of: karctl vlan list --node n1, or make one: karctl vlan create NAME --node n1 --parent NIC --tag TAG"}}},
    {"vale-parent", "bond up0 nodes=n1 members=eth1",
        "vale fast nodes=n1 vlan=up0", .says = {
        {"ref-kind", "/docs/0/spec/vlan",
            "up0 cannot be the parent of vale n1/fast on n1",
            "it is bond n1/up0; a vale takes all frames of its parent, so a NIC would lose its address",
            "name one of: karctl vlan list --node n1, or make one: karctl vlan create NAME --node n1 --parent NIC --tag TAG"}}},
    {"vale-parent", "switch lan nodes=n1\nvlan v nodes=n1 parent=lan tag=5",
        "vale fast nodes=n1 vlan=v", .says = {
        {"ref-kind", "/docs/0/spec/vlan",
            "v cannot be the parent of vale n1/fast on n1",
            "it is the host's own interface on switch n1/lan",
            "choose a VLAN on a NIC or a bond: karctl vlan list --node n1"}}},
    {"vale-parent-used", "vlan v nodes=n1 parent=eth1 tag=110\nswitch lan nodes=n1 uplink=v",
        "vale fast nodes=n1 vlan=v", .says = {
        {"uplink-taken", "/docs/0/spec/vlan",
            "v cannot be the parent of vale n1/fast on n1",
            "switch n1/lan uses it since 2026-01-31 12:01 UTC",
            "choose another VLAN, or: karctl switch delete lan"}}},
    {"vale-parent-used", "vlan v nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue endpoints=node=n1,vlan=v;address=10.0.110.9",
        "vale fast nodes=n1 vlan=v", .says = {
        {"uplink-taken", "/docs/0/spec/vlan",
            "v cannot be the parent of vale n1/fast on n1",
            "overlay n1/blue uses it since 2026-01-31 12:01 UTC",
            "choose another VLAN, or: karctl overlay delete blue"},
        {"W in-use", "/docs/0/spec/vlan",
            "vlan n1/v has no address on n1 while it is under vale n1/fast",
            "the vale takes all its frames; address and gateway return when the vale releases it",
            "choose a VLAN without an address, or accept it with --yes"}}},
    {"vale-parent-used", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v",
        "vale two nodes=n1 vlan=v", .says = {
        {"uplink-taken", "/docs/0/spec/vlan",
            "v cannot be the parent of vale n1/two on n1",
            "vale n1/fast uses it since 2026-01-31 12:01 UTC",
            "choose another VLAN, or: karctl vale delete fast"}}},
    {"vale-parent-used", "vlan v nodes=n1 parent=eth1 tag=110",
        "vale fast nodes=n1 vlan=v\nswitch br nodes=n1 uplink=v", .says = {
        {"uplink-taken", "/docs/0/spec/vlan",
            "v cannot be the parent of vale n1/fast on n1",
            "switch n1/br uses it in the same change",
            "choose another VLAN"}}},
    {"under-vale", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v",
        "switch lan nodes=n1 uplink=v", .says = {
        {"uplink-taken", "/docs/0/spec/uplink",
            "v is the parent of vale n1/fast on n1",
            "a vale takes all frames of its parent, so none would reach switch n1/lan",
            "choose another VLAN, or: karctl vale set fast --unset vlan"}}},
    {"under-vale", "vlan v nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nvale fast nodes=n1 vlan=v",
        "overlay blue endpoints=node=n1,vlan=v;address=10.0.110.9", .says = {
        {"uplink-taken", "/docs/0",
            "v is the parent of vale n1/fast on n1",
            "a vale takes all frames of its parent, so none would reach overlay n1/blue",
            "choose another VLAN, or: karctl vale set fast --unset vlan"}}},
    {"under-vale", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v",
        "set node n1 management=v", .says = {
        {"uplink-taken", "/docs/0/spec/management",
            "v is the parent of vale n1/fast on n1",
            "a vale takes all frames of its parent, so none would reach node n1",
            "choose another VLAN, or: karctl vale set fast --unset vlan"}}},
    {"vale-address", "vlan v nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "vale fast nodes=n1 vlan=v", .says = {
        {"W in-use", "/docs/0/spec/vlan",
            "vlan n1/v has no address on n1 while it is under vale n1/fast",
            "the vale takes all its frames; address and gateway return when the vale releases it",
            "choose a VLAN without an address, or accept it with --yes"}}},
    {"vale-address", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v",
        "set vlan v dhcp=true", .says = {
        {"W in-use", "/docs/0",
            "vlan n1/v has no address on n1 while it is under vale n1/fast",
            "the vale takes all its frames; address and gateway return when the vale releases it",
            "choose a VLAN without an address, or accept it with --yes"}}},
    {"vale-second-parent", "vlan v nodes=n1 parent=eth1 tag=110\nvlan w nodes=n1 parent=eth1 tag=120\nvale fast nodes=n1 vlan=v",
        "vale two nodes=n1 vlan=w", .says = {
        {"W in-use", "/docs/0/spec/vlan",
            "w is a second parent VLAN on n1",
            "vale n1/fast has v already; the host loses the use of each, and a guest on both can join the two networks",
            "attach the guests to fast, or accept it with --yes"}}},
    {"vale-backend", NULL,
        "vale fast nodes=n1 backend=netmap batch=8", .says = {
        {"field-conflict", "/docs/0/spec/batch",
            "vale n1/fast with back end netmap takes no batch",
            "netmap has no such setting for one switch",
            "leave it out: karctl explain vale.batch"}}},
    {"port-attachment", NULL,
        "port vm1 nodes=n1", .says = {
        {"field-missing", "/docs/0/spec/switch",
            "port n1/vm1 is attached to nothing",
            "a port belongs to a switch or to a vale",
            "name one with --switch or --vale: karctl explain port"}}},
    {"port-attachment", "switch lan nodes=n1",
        "port vm1 nodes=n1 switch=lan type=memif", .says = {
        {"field-conflict", "/docs/0/spec/type",
            "port n1/vm1 of type memif needs a vale",
            "a switch takes only network interfaces",
            "choose type tap, or name one of: karctl vale list"}}},
    {"port-attachment", "vale fast nodes=n1\nswitch lan nodes=n1",
        "port vm1 nodes=n1 vale=fast switch=lan", .says = {
        {"field-conflict", "/docs/0/spec/switch",
            "port n1/vm1 on a vale takes no switch",
            "a port belongs to a switch or to a vale, not to both",
            "leave it out, or remove it with --unset switch"}}},
    {"port-vale", NULL,
        "port vm1 nodes=n1 vale=fast", .says = {
        {"ref-unknown", "/docs/0/spec/vale",
            "there is no vale fast on n1",
            "port n1/vm1 is to be attached to it",
            "karctl vale create fast --node n1"}}},
    {"port-vale", "vale fast nodes=n1 backend=netmap",
        "port vm1 nodes=n1 vale=fast type=vhost-user", .says = {
        {"field-conflict", "/docs/0/spec/type",
            "vale n1/fast takes no port of type vhost-user",
            "its back end is netmap",
            "choose another type: karctl explain port.type"}}},
    {"port-switch", "vale fast nodes=n1",
        "port vm1 nodes=n1 switch=fast", .says = {
        {"ref-kind", "/docs/0/spec/switch",
            "port n1/vm1 cannot be attached to fast",
            "it is vale n1/fast; ports attach to a switch or an overlay",
            "name it with --vale in place of --switch"}}},
    {"isolates", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1 vlan=v\nport vm1 nodes=n1 vale=fast",
        "delete vlan v", .says = {
        {"W in-use", "/docs/0",
            "deleting vlan n1/v isolates vale n1/fast, VM vm1",
            "they are connected through it on n1",
            "connect them elsewhere first, e.g. karctl vale set fast --vlan OTHER, or accept it with --yes"}}},
    {"isolates", "vale fast nodes=n1\nport vm1 nodes=n1 vale=fast",
        "delete vale fast", .says = {
        {"W in-use", "/docs/0",
            "deleting vale n1/fast isolates VM vm1",
            "they are connected through it on n1",
            "connect them elsewhere first, e.g. karctl port set vm1 --vale OTHER, or accept it with --yes"}}},
    {"touches-vms", "vlan v nodes=n1 parent=eth1 tag=110\nvale fast nodes=n1\nport vm1 nodes=n1 vale=fast",
        "set vale fast vlan=v", .says = {
        {"W in-use", "/docs/0",
            "changing vale n1/fast touches VM vm1",
            "attached to it on n1; what changes: vlan",
            "see what it does with --dry-run, accept it with --yes"}}},
};
/* clang-format on */

#endif
