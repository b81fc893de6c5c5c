/* overlay_cases.h: the cases of rules_test.c that are about overlays, as those of
 * cases.h. */
#ifndef KAR_TESTS_RULES_OVERLAY_CASES_H
#define KAR_TESTS_RULES_OVERLAY_CASES_H

#include "cases.h"

/* clang-format off */
static const struct rules_case rules_overlay_cases[] = {
    {"overlay-form", NULL, "overlay blue nodes=n1", .says = {
        {"field-missing", "/docs/0/spec/vlan",
            "overlay n1/blue names nothing that carries it",
            "the ends of an overlay stand on VLANs",
            "name one of: karctl vlan list, or: karctl vlan create NAME --parent NIC --tag TAG --address PREFIX"}}},
    {"overlay-form", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue endpoints=node=n1;address=192.0.2.9,vlan=storage;vlan=storage", .says = {
        {"field-missing", "/docs/0/spec/endpoints/0/vlan",
            "the end of overlay n1/blue on n1 names no VLAN",
            "the ends of an overlay stand on VLANs",
            "name one of: karctl vlan list --node n1"},
        {"field-conflict", "/docs/0/spec/endpoints/1/vlan",
            "end 2 of overlay n1/blue has a VLAN but no node",
            "a VLAN carries the end of a member",
            "add its node, or leave the VLAN out: karctl explain overlay.endpoints"},
        {"field-missing", "/docs/0/spec/endpoints/2/address",
            "end 3 of overlay n1/blue has neither node nor address",
            "a member is named by node, a VTEP outside the cluster by address",
            "give one of them: karctl explain overlay.endpoints"}}},
    {"overlay-form", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue nodes=n1 vlan=storage underlay=eth2", .says = {
        {"field-conflict", "/docs/0/spec/underlay",
            "overlay n1/blue names both a VLAN and an underlay",
            "its ends stand on storage or on eth2, not on both",
            "leave one of them out: karctl explain overlay.underlay"}}},
    {"overlay-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nvlan backup nodes=n1 parent=eth1 tag=120 address=10.0.120.1/24",
        "overlay blue endpoints=node=n1,vlan=storage;node=n1,vlan=backup", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints/1/node",
            "two ends of overlay n1/blue are on n1",
            "a tunnel joins two nodes; within one node a switch does",
            "karctl switch create blue --node n1"}}},
    {"overlay-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue endpoints=node=n1,vlan=storage", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints",
            "overlay n1/blue has one end only",
            "a tunnel joins two or more",
            "add the other end, or name vlan and nodes instead: karctl explain overlay.endpoints"}}},
    {"overlay-ends", NULL, "overlay blue nodes=n1 endpoints=address=192.0.2.1;address=192.0.2.2", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints",
            "no end of overlay n1/blue is on a node of this cluster",
            "all of them are given by address only",
            "name a member by node: karctl node list"}}},
    {"overlay-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue endpoints=node=n1,vlan=storage;address=10.0.110.1", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints/1/address",
            "two ends of overlay n1/blue have the address 10.0.110.1",
            "one is on n1, the other outside the cluster",
            "give each end its own; those of the VLANs: karctl vlan list"}}},
    {"overlay-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue endpoints=node=n1,vlan=storage;address=2001:db8::1", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints/1/address",
            "the ends of overlay n1/blue mix IPv4 and IPv6",
            "the one on n1 has IPv4, the one outside the cluster has IPv6",
            "give all ends addresses of one family: karctl vlan list"}}},
    {"overlay-subnet", "vlan storage nodes=n1,n2 parent=eth1 tag=110 address=n1=10.0.110.1/24,n2=10.0.111.2/24",
        "overlay blue endpoints=node=n1,vlan=storage;node=n2,vlan=storage", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints/1/vlan",
            "the ends of overlay blue on n1 and n2 cannot reach each other",
            "n1 has 10.0.110.1/24 on storage, n2 has 10.0.111.2/24 on storage, not one subnet",
            "put both in one subnet: karctl vlan set storage --address n2=PREFIX, or name a routed interface: karctl explain overlay.underlay"}}},
    {"overlay-underlay", NULL, "overlay blue nodes=n1 vlan=storage", .says = {
        {"ref-unknown", "/docs/0/spec/vlan",
            "there is no VLAN storage on n1",
            "overlay n1/blue is to stand on it",
            "karctl vlan create storage --node n1 --parent NIC --tag TAG --address PREFIX"}}},
    {"overlay-underlay", "vlan storage nodes=n1 parent=eth1 tag=110", "overlay blue nodes=n1 vlan=storage", .says = {
        {"overlay-underlay", "/docs/0/spec/vlan",
            "vlan n1/storage has no static address on n1",
            "the end of overlay n1/blue there needs one",
            "karctl vlan set storage --address n1=PREFIX"}}},
    {"overlay-underlay", "switch lan nodes=n1", "overlay blue nodes=n1 vlan=lan", .says = {
        {"ref-kind", "/docs/0/spec/vlan",
            "overlay n1/blue cannot stand on lan",
            "it is switch n1/lan, not a VLAN",
            "name one of: karctl vlan list --node n1"}}},
    {"overlay-underlay", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue endpoints=node=n1,vlan=storage,address=10.0.110.7;address=10.0.110.9", .says = {
        {"overlay-underlay", "/docs/0/spec/endpoints/0/address",
            "10.0.110.7 is not an address of vlan n1/storage on n1",
            "the end of overlay n1/blue there is bound to its VLAN",
            "leave the address out, or choose one of: karctl vlan show storage"}}},
    {"overlay-underlay", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue nodes=n1 underlay=storage", .says = {
        {"ref-kind", "/docs/0/spec/underlay",
            "storage cannot be the underlay of overlay n1/blue",
            "it is vlan n1/storage; an underlay is a NIC, a bond, a switch or a loopback",
            "name it as vlan: karctl explain overlay.vlan"}}},
    {"overlay-loop", "switch lan nodes=n1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=lan", "switch lan nodes=n1 address=10.0.1.1/24 uplink=blue", .says = {
        {"overlay-underlay", "/docs/0/spec/uplink",
            "switch n1/lan would run over itself on n1",
            "its frames leave through overlay n1/blue, whose frames leave through it",
            "give the switch that carries the tunnel a NIC, bond or VLAN as its uplink"}}},
    {"overlay-underlay", "bond up0 nodes=n1 members=eth1 address=10.0.1.1/24", "overlay blue underlay=up0 endpoints=node=n1,address=10.0.1.7;address=10.0.1.9", .says = {
        {"overlay-underlay", "/docs/0/spec/endpoints/0/address",
            "10.0.1.7 is not an address of bond n1/up0 on n1",
            "the end of overlay n1/blue there is bound to it",
            "leave the address out, or choose one of: karctl bond show up0"},
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "overlay n1/blue stands on up0, not on a VLAN",
            "its frames share up0 with everything else there",
            "karctl vlan create NAME --parent up0 --tag TAG --address PREFIX and name it as vlan"}}},
    {"overlay-known", "bond up0 nodes=n1,n2 members=eth1 address=n1=10.0.1.1/24", "overlay blue underlay=up0 endpoints=node=n1;node=n2", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "the cluster knows no address of up0 on n2",
            "the ends of overlay blue send to each other's addresses",
            "karctl bond set up0 --address n2=PREFIX, or give each end its address: karctl explain overlay.endpoints"},
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "overlay blue stands on up0, not on a VLAN",
            "its frames share up0 with everything else there",
            "karctl vlan create NAME --parent up0 --tag TAG --address PREFIX and name it as vlan"}}},
    {"overlay-known", "nic eth1 nodes=n1 address=10.0.1.1/24", "overlay blue underlay=eth1 endpoints=node=n1;node=n2", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "the cluster knows no address of eth1 on n2",
            "the ends of overlay blue send to each other's addresses",
            "karctl nic set eth1 --node n2 --address PREFIX, or give each end its address: karctl explain overlay.endpoints"},
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "overlay blue stands on eth1, not on a VLAN",
            "its frames share eth1 with everything else there",
            "karctl vlan create NAME --parent eth1 --tag TAG --address PREFIX and name it as vlan"}}},
    {"overlay-known", NULL, "overlay blue nodes=n1,n2 underlay=eth1", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "overlay blue stands on eth1, not on a VLAN",
            "its frames share eth1 with everything else there",
            "karctl vlan create NAME --parent eth1 --tag TAG --address PREFIX and name it as vlan"},
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "the cluster knows no address of eth1 on n1, n2",
            "overlay blue sends nothing there before it does",
            "karctl nic set eth1 --node n1 --address PREFIX"}}},
    {"overlay-bare-underlay", NULL, "overlay blue underlay=eth1 endpoints=node=n1;address=192.0.2.9", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "overlay n1/blue stands on eth1, not on a VLAN",
            "its frames share eth1 with everything else there",
            "karctl vlan create NAME --parent eth1 --tag TAG --address PREFIX and name it as vlan"}}},
    {"overlay-bare-underlay", NULL, "overlay blue underlay=eth1 endpoints=node=n1,address=10.0.1.1;node=n2,address=10.0.1.2", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "overlay blue stands on eth1, not on a VLAN",
            "its frames share eth1 with everything else there",
            "karctl vlan create NAME --parent eth1 --tag TAG --address PREFIX and name it as vlan"}}},
    {"overlay-bare-underlay", "nic eth1 nodes=n1 address=10.0.1.1/24\nnic eth1@n2 nodes=n2 address=10.0.1.2/24", "overlay blue underlay=eth1 endpoints=node=n1;node=n2", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "overlay blue stands on eth1, not on a VLAN",
            "its frames share eth1 with everything else there",
            "karctl vlan create NAME --parent eth1 --tag TAG --address PREFIX and name it as vlan"}}},
    {"overlay-mtu", "vlan storage nodes=n1 parent=eth1 tag=110 mtu=1500 address=10.0.110.1/24", "overlay blue nodes=n1 vlan=storage mtu=1500", .says = {
        {"overlay-underlay", "/docs/0/spec/mtu",
            "MTU 1500 of overlay n1/blue does not fit its underlay on n1",
            "vlan n1/storage has MTU 1500, and the tunnel adds 50 bytes",
            "choose at most 1450 or auto, or: karctl vlan set storage --mtu 1550"}}},
    {"overlay-mtu", "nic eth1 nodes=n1 mtu=1500\nvlan storage nodes=n1 parent=eth1 tag=110 address=2001:db8::1/64\noverlay blue nodes=n1 vlan=storage mtu=1430", "set nic eth1 mtu=1480", .says = {
        {"overlay-underlay", "/docs/0/spec/mtu",
            "MTU 1430 of overlay n1/blue does not fit its underlay on n1",
            "nic n1/eth1 has MTU 1480, and the tunnel adds 70 bytes",
            "choose at least 1500, or: karctl overlay set blue --mtu auto"}}},
    {"overlay-mtu", "bond up0 nodes=n1 members=eth1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=up0 mtu=1450", "set bond up0 mtu=1400", .says = {
        {"overlay-underlay", "/docs/0/spec/mtu",
            "MTU 1450 of overlay n1/blue does not fit its underlay on n1",
            "bond n1/up0 has MTU 1400, and the tunnel adds 50 bytes",
            "choose at least 1500, or: karctl overlay set blue --mtu auto"}}},
    {"loopback-hides", "loopback ends nodes=n1,n2 address=n1=10.255.0.1/24,n2=10.255.0.2/24", "overlay blue nodes=n1,n2 underlay=ends", .says = {
        {"W overlay-ends", "/docs/0/spec/underlay",
            "n1 does not reach the end of overlay blue at 10.255.0.2",
            "loopback ends has 10.255.0.1/24 there, and Linux looks for all of that subnet on it",
            "give it that one address: karctl loopback set ends --address n1=10.255.0.1/32"}}},
    {"loopback-hides", "loopback ends nodes=n1 address=2001:db8::1/64", "overlay blue underlay=ends endpoints=node=n1;address=2001:db8::9", .says = {
        {"W overlay-ends", "/docs/0/spec/underlay",
            "n1 does not reach the end of overlay n1/blue at 2001:db8::9",
            "loopback n1/ends has 2001:db8::1/64 there, and Linux looks for all of that subnet on it",
            "give it that one address: karctl loopback set ends --address n1=2001:db8::1/128"}}},
    {"overlay-known", "loopback ends nodes=n1,n2 address=n1=10.255.0.1/32", "overlay blue underlay=ends endpoints=node=n1;node=n2", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "the cluster knows no address of ends on n2",
            "the ends of overlay blue send to each other's addresses",
            "karctl loopback set ends --address n2=PREFIX, or give each end its address: karctl explain overlay.endpoints"}}},
    {"overlay-underlay", "loopback ends nodes=n1 address=10.255.0.1/32", "overlay blue underlay=ends endpoints=node=n1,address=10.255.0.7;address=10.255.0.9", .says = {
        {"overlay-underlay", "/docs/0/spec/endpoints/0/address",
            "10.255.0.7 is not an address of loopback n1/ends on n1",
            "the end of overlay n1/blue there is bound to it",
            "leave the address out, or choose one of: karctl loopback show ends"}}},
    {"isolates", "loopback ends nodes=n1,n2 address=n1=10.255.0.1/32,n2=10.255.0.2/32\noverlay blue nodes=n1,n2 underlay=ends", "delete loopback ends", .says = {
        {"W in-use", "/docs/0",
            "deleting loopback ends isolates overlay blue",
            "they are connected through it on n1, n2",
            "connect them elsewhere first, e.g. karctl overlay delete blue, or accept it with --yes"}}},
    {"address", "loopback ends nodes=n1 address=10.255.0.1/32", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.255.0.1/24", .says = {
        {"address-taken", "/docs/0/spec/address",
            "address 10.255.0.1 is taken on n1",
            "loopback n1/ends has it since 2026-01-31 12:01 UTC",
            "choose another address, or: karctl loopback set ends --unset address"}}},
    {"vlan-parent", "loopback ends nodes=n1 address=10.255.0.1/32", "vlan storage nodes=n1 parent=ends tag=110", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "ends cannot carry vlan n1/storage on n1",
            "it is loopback n1/ends, not a NIC, a bond, a VLAN or a switch",
            "name a NIC, a bond or a switch, of those in: karctl nic list, karctl bond list, karctl switch list"}}},
    {"moves-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage", "set vlan storage address=10.0.110.5/24", .says = {
        {"W in-use", "/docs/0/spec/address",
            "the ends of overlay n1/blue move with vlan n1/storage",
            "its address on n1 changes; ends outside the cluster must be told",
            "keep the former address beside the new one, or accept it with --yes"}}},
    {"moves-ends", "nic eth1 nodes=n1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=eth1", "set nic eth1 address=10.0.1.5/24", .says = {
        {"W in-use", "/docs/0/spec/address",
            "the ends of overlay n1/blue move with nic n1/eth1",
            "its address on n1 changes; ends outside the cluster must be told",
            "keep the former address beside the new one, or accept it with --yes"}}},
    {"loses-ends", "nic eth1 nodes=n1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=eth1", "delete nic eth1", .says = {
        {"W in-use", "/docs/0",
            "the ends of overlay n1/blue lose their address with nic n1/eth1",
            "it is no longer on n1; what is sent to them gets nowhere",
            "give it another one: karctl nic set eth1 --node n1 --address PREFIX, or accept it with --yes"}}},
    {"loses-ends", "nic eth1 nodes=n1 mtu=1600 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=eth1", "set nic eth1 address=", .says = {
        {"W in-use", "/docs/0/spec/address",
            "the ends of overlay n1/blue lose their address with nic n1/eth1",
            "it is no longer on n1; what is sent to them gets nowhere",
            "give it another one: karctl nic set eth1 --node n1 --address PREFIX, or accept it with --yes"}}},
    {"loses-ends", "nic eth1 nodes=n1 address=10.0.1.1/24\noverlay blue underlay=eth1 endpoints=node=n1,address=10.0.1.1;address=10.0.1.9", "set nic eth1 address=10.0.1.5/24", .says = {
        {"W in-use", "/docs/0/spec/address",
            "the ends of overlay n1/blue lose their address with nic n1/eth1",
            "it is no longer on n1; what is sent to them gets nowhere",
            "give it another one: karctl nic set eth1 --node n1 --address PREFIX, or accept it with --yes"}}},
    {"loses-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage\noverlay red nodes=n1 vlan=storage", "set vlan storage address=", .says = {
        {"W in-use", "/docs/0/spec/address",
            "the ends of overlay n1/blue, overlay n1/red lose their address with vlan n1/storage",
            "it is no longer on n1; what is sent to them gets nowhere",
            "give it another one: karctl vlan set storage --address n1=PREFIX, or accept it with --yes"}}},
    {"loses-ends", "bond up0 nodes=n1 members=eth1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=up0", "set bond up0 address=", .says = {
        {"W in-use", "/docs/0/spec/address",
            "the ends of overlay n1/blue lose their address with bond n1/up0",
            "it is no longer on n1; what is sent to them gets nowhere",
            "give it another one: karctl bond set up0 --address n1=PREFIX, or accept it with --yes"}}},
    {"overlay-vni", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage vni=5000", "overlay red nodes=n1 vlan=storage vni=5000", .says = {
        {"vni-taken", "/docs/0/spec/vni",
            "VNI 5000 is taken",
            "overlay n1/blue has it since 2026-01-31 12:01 UTC",
            "choose another or auto, or: karctl overlay delete blue"}}},
    {"overlay-vni", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage", "overlay red nodes=n1 vlan=storage vni=4096", .says = {
        {"vni-taken", "/docs/0/spec/vni",
            "VNI 4096 is taken",
            "overlay n1/blue has it since 2026-01-31 12:01 UTC",
            "choose another or auto, or: karctl overlay delete blue"}}},
    {"overlay-vni", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay red nodes=n1 vlan=storage vni=gold", .says = {
        {"ref-unknown", "/docs/0/spec/vni",
            "there is no VNI pool gold",
            "overlay n1/red is to take its VNI from it",
            "karctl cluster set --vni-pool gold=FIRST-LAST"}}},
    {"overlay-vni", "set cluster kar vni_pools=gold=7000-7001\nvlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage vni=gold",
        "overlay red nodes=n1 vlan=storage vni=gold\noverlay green nodes=n1 vlan=storage vni=gold", .says = {
        {"vni-exhausted", "/docs/1/spec/vni",
            "no VNI is left in pool gold for overlay n1/green",
            "every one of 7000-7001 is taken",
            "delete an overlay, or: karctl cluster set --vni-pool gold=FIRST-LAST"}}},
    {"overlay-vni", "set cluster kar vni_range=7000-7000\nvlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage",
        "overlay red nodes=n1 vlan=storage", .says = {
        {"vni-exhausted", "/docs/0/spec/vni",
            "no VNI is left for overlay n1/red",
            "every one of 7000-7000 is taken",
            "delete an overlay, or: karctl cluster set --vni-range FIRST-LAST"}}},
    {"overlay-tunnel", "vlan storage nodes=n1,n2 parent=eth1 tag=110 address=n1=10.0.110.1/24,n2=10.0.110.2/24\noverlay blue endpoints=node=n1,vlan=storage;node=n2,vlan=storage",
        "overlay red endpoints=node=n2,vlan=storage;node=n1,vlan=Storage", .says = {
        {"tunnel-taken", "/docs/0/spec/endpoints",
            "n1/storage and n2/storage are joined by a tunnel already",
            "overlay blue joins them since 2026-01-31 12:01 UTC",
            "for a second network there: karctl overlay create red --node n1,n2 --vlan Storage, or choose other ends, or: karctl overlay delete blue"}}},
    /* A VNI that is taken is not offered again; ends on two VLANs, or at addresses, are no mesh. */
    {"overlay-tunnel", "nic eth1 nodes=n1 address=10.0.0.1/24\nnic eth1 nodes=n2 address=10.0.0.2/24\noverlay blue underlay=eth1 vni=7001 endpoints=node=n1;node=n2",
        "overlay red underlay=eth1 vni=7001 mtu=1400 endpoints=node=n1;node=n2", .says = {
        {"vni-taken", "/docs/0/spec/vni",
            "VNI 7001 is taken",
            "overlay blue has it since 2026-01-31 12:01 UTC",
            "choose another or auto, or: karctl overlay delete blue"},
        {"tunnel-taken", "/docs/0/spec/endpoints",
            "n1/eth1 and n2/eth1 are joined by a tunnel already",
            "overlay blue joins them since 2026-01-31 12:01 UTC",
            "for a second network there: karctl overlay create red --node n1,n2 --underlay eth1 --mtu 1400, or choose other ends, or: karctl overlay delete blue"},
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "overlay red stands on eth1, not on a VLAN",
            "its frames share eth1 with everything else there",
            "karctl vlan create NAME --parent eth1 --tag TAG --address PREFIX and name it as vlan"}}},
    {"overlay-tunnel", "vlan a nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nvlan b nodes=n2 parent=eth1 tag=110 address=10.0.110.2/24\noverlay blue endpoints=node=n1,vlan=a;node=n2,vlan=b",
        "overlay red endpoints=node=n1,vlan=a;node=n2,vlan=b", .says = {
        {"tunnel-taken", "/docs/0/spec/endpoints",
            "n1/a and n2/b are joined by a tunnel already",
            "overlay blue joins them since 2026-01-31 12:01 UTC",
            "for a second network there choose other ends, or name one VLAN for all in place of them: karctl explain overlay.vlan, or: karctl overlay delete blue"}}},
    {"vni-pools", NULL, "set cluster kar vni_pools=gold=7000-7099,iron=7050-7150", .says = {
        {"W field-conflict", "/docs/0/spec/vni_pools/iron",
            "VNI pools gold and iron overlap",
            "gold is 7000-7099, iron is 7050-7150",
            "to part them: karctl cluster set --vni-pool iron=FIRST-LAST"}}},
    {"vni-pool-used", "set cluster kar vni_pools=gold=7000-7001\nvlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage vni=gold",
        "set cluster kar vni_pools=gold=", .says = {
        {"W field-conflict", "/docs/0/spec/vni_pools/gold",
            "VNI pool gold is in use",
            "overlay n1/blue took a VNI from it and keeps it; made anew it would find no pool",
            "keep the pool if it is to be made anew one day"}}},
};
/* clang-format on */

#endif
