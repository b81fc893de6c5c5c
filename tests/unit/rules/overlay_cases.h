/* overlay_cases.h: the cases of rules_test.c that are about overlays, as those of
 * cases.h. */
#ifndef KAR_TESTS_RULES_OVERLAY_CASES_H
#define KAR_TESTS_RULES_OVERLAY_CASES_H

#include "cases.h"

/* clang-format off */
static const struct rules_case rules_overlay_cases[] = {
    {"overlay-form", NULL, "overlay blue nodes=n1", .says = {
        {"field-missing", "/docs/0/spec/vlan"}}},
    {"overlay-form", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue endpoints=node=n1;address=192.0.2.9,vlan=storage;vlan=storage", .says = {
        {"field-missing", "/docs/0/spec/endpoints/0/vlan"},
        {"field-conflict", "/docs/0/spec/endpoints/1/vlan"},
        {"field-missing", "/docs/0/spec/endpoints/2/address"}}},
    {"overlay-form", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue nodes=n1 vlan=storage underlay=eth2", .says = {
        {"field-conflict", "/docs/0/spec/underlay"}}},
    {"overlay-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nvlan backup nodes=n1 parent=eth1 tag=120 address=10.0.120.1/24",
        "overlay blue endpoints=node=n1,vlan=storage;node=n1,vlan=backup", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints/1/node"}}},
    {"overlay-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue endpoints=node=n1,vlan=storage", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints"}}},
    {"overlay-ends", NULL, "overlay blue nodes=n1 endpoints=address=192.0.2.1;address=192.0.2.2", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints"}}},
    {"overlay-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue endpoints=node=n1,vlan=storage;address=10.0.110.1", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints/1/address"}}},
    {"overlay-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue endpoints=node=n1,vlan=storage;address=2001:db8::1", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints/1/address"}}},
    {"overlay-static", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s static=mac=52:54:00:00:00:01,endpoint=10.0.110.8;mac=52:54:00:00:00:02,endpoint=2001:db8::9", .says = {
        {"overlay-ends", "/docs/0/spec/static/1/endpoint"}}},
    {"overlay-static", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s static=mac=52:54:00:00:00:01,address=10.1.0.1,endpoint=10.0.110.8;mac=52:54:00:00:00:01,endpoint=10.0.110.9;mac=52:54:00:00:00:02,address=10.1.0.1,endpoint=10.0.110.9", .says = {
        {"field-conflict", "/docs/0/spec/static/1/endpoint"},
        {"field-conflict", "/docs/0/spec/static/2/address"},
        {"W field-conflict", "/docs/0/spec/static"}}},
    {"overlay-static", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s limit=1 static=mac=52:54:00:00:00:01,endpoint=10.0.110.8", .says = {
        {"limit", "/docs/0/spec/static"}}},
    {"overlay-remote-port", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue vlan=s endpoints=node=n1,port=4790;address=10.0.110.9,port=8472", .says = {
        {"field-conflict", "/docs/0/spec/endpoints/0/port"},
        {"field-conflict", "/docs/0/spec/learning"}}},
    {"overlay-remote-port", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s learning=off static=mac=52:54:00:00:00:01,endpoint=10.0.110.8,port=8472;mac=52:54:00:00:00:02,endpoint=10.0.110.8,port=4789", .says = {
        {"field-conflict", "/docs/0/spec/static/1/port"}}},
    {"overlay-encrypt", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue encrypt=true endpoints=node=n1,vlan=storage;address=10.0.110.9", .says = {
        {"field-conflict", "/docs/0/spec/endpoints"}}},
    {"overlay-encrypt", "vlan a nodes=n1,n2 parent=eth1 tag=110 address=n1=10.0.110.1/24,n2=10.0.110.2/24\n"
        "vlan b nodes=n1,n2 parent=eth1 tag=120 address=n1=10.0.120.1/24,n2=10.0.120.2/24\noverlay red nodes=n1,n2 vlan=a encrypt=true",
        "overlay blue nodes=n1,n2 vlan=b encrypt=true", .says = {
        {"overlay-underlay", "/docs/0/spec/encrypt"}}},
    {"overlay-encrypt", "vlan a nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay red nodes=n1 vlan=a encrypt=true static=mac=02:00:00:00:00:01,endpoint=10.0.110.9", .says = {
        {"field-conflict", "/docs/0/spec/static"}}},
    {"overlay-encrypt", "vlan a nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay red nodes=n1 vlan=a encrypt=true group=239.1.1.1", .says = {
        {"field-conflict", "/docs/0/spec/group"}}},
    {"overlay-encrypt", "vlan a nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay red nodes=n1 vlan=a encrypt=true encapsulation=geneve", .says = {
        {"field-conflict", "/docs/0/spec/encapsulation"}}},
    {"overlay-decrypt", "vlan a nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay red nodes=n1 vlan=a encrypt=true",
        "overlay red nodes=n1 vlan=a", .says = {
        {"W overlay-underlay", "/docs/0/spec/encrypt"}}},
    {"overlay-mtu", "vlan a nodes=n1 parent=eth1 tag=110 mtu=1500 address=10.0.110.1/24", "overlay red nodes=n1 vlan=a mtu=1371 encrypt=true", .says = {
        {"overlay-underlay", "/docs/0/spec/mtu"}}},
    {"overlay-encapsulation", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s encapsulation=geneve group=239.1.1.1 source_ports=5000-6000 limit=9 ageing_s=300", .says = {
        {"field-conflict", "/docs/0/spec/group"},
        {"field-conflict", "/docs/0/spec/source_ports"},
        {"field-conflict", "/docs/0/spec/limit"}}},
    {"overlay-encapsulation", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s encapsulation=gretap port=4789 ageing_s=5 static=mac=52:54:00:00:00:01,endpoint=10.0.110.9", .says = {
        {"field-conflict", "/docs/0/spec/port"},
        {"field-conflict", "/docs/0/spec/ageing_s"},
        {"field-conflict", "/docs/0/spec/static"}}},
    {"overlay-encapsulation", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue vlan=s encapsulation=geneve endpoints=node=n1;address=10.0.110.9,port=6081", .says = {
        {"field-conflict", "/docs/0/spec/endpoints"}}},
    {"overlay-encapsulation", "vlan s nodes=n1 parent=eth1 tag=110 address=2001:db8::1/64",
        "overlay blue nodes=n1 vlan=s encapsulation=gretap", .says = {
        {"field-conflict", "/docs/0/spec/encapsulation"}}},
    {"overlay-encapsulation", "loopback ends nodes=n1 address=10.255.0.1/32",
        "overlay blue nodes=n1 underlay=ends encapsulation=geneve", .says = {
        {"W overlay-underlay", "/docs/0/spec/encapsulation"}}},
    {"overlay-encapsulation", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24,10.0.110.2/24",
        "overlay blue nodes=n1 vlan=s encapsulation=geneve", .says = {
        {"W overlay-underlay", "/docs/0/spec/encapsulation"}}},
    {"overlay-encapsulation", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s encapsulation=geneve learning=gossip", .says = {
        {"field-conflict", "/docs/0/spec/learning"}}},
    {"overlay-encapsulation", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s encapsulation=gretap udp_checksum=on", .says = {
        {"field-conflict", "/docs/0/spec/udp_checksum"}}},
    {"overlay-encapsulation", "vlan s nodes=n1 parent=eth1 tag=110 address=2001:db8::1/64",
        "overlay blue nodes=n1 vlan=s udp_checksum=off", .says = {
        {"field-conflict", "/docs/0/spec/udp_checksum"}}},
    {"overlay-uplink", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=s encapsulation=gretap",
        "switch lan nodes=n1 uplink=blue", .says = {
        {"ref-kind", "/docs/0/spec/uplink"}}},
    {"overlay-group", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s group=10.0.110.9", .says = {
        {"field-range", "/docs/0/spec/group"}}},
    {"overlay-group", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s group=ff05::100", .says = {
        {"overlay-ends", "/docs/0/spec/group"}}},
    {"overlay-group", "loopback ends nodes=n1 address=10.255.0.1/32",
        "overlay blue nodes=n1 underlay=ends group=239.1.1.1", .says = {
        {"overlay-underlay", "/docs/0/spec/group"}}},
    {"overlay-source-ports", "vlan s nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue nodes=n1 vlan=s source_ports=5000-5000", .says = {
        {"field-range", "/docs/0/spec/source_ports"}}},
    {"overlay-subnet", "vlan storage nodes=n1,n2 parent=eth1 tag=110 address=n1=10.0.110.1/24,n2=10.0.111.2/24",
        "overlay blue endpoints=node=n1,vlan=storage;node=n2,vlan=storage", .says = {
        {"overlay-ends", "/docs/0/spec/endpoints/1/vlan",
            "karctl vlan set storage --address n2=ADDRESS/LENGTH"}}},
    {"overlay-underlay", NULL, "overlay blue nodes=n1 vlan=storage", .says = {
        {"ref-unknown", "/docs/0/spec/vlan",
            "karctl vlan create storage --node n1 --parent NIC --tag TAG --address ADDRESS/LENGTH"}}},
    {"overlay-underlay", "vlan storage nodes=n1 parent=eth1 tag=110", "overlay blue nodes=n1 vlan=storage", .says = {
        {"overlay-underlay", "/docs/0/spec/vlan",
            "karctl vlan set n1/storage --address n1=ADDRESS/LENGTH"}}},
    {"overlay-underlay", "switch lan nodes=n1", "overlay blue nodes=n1 vlan=lan", .says = {
        {"ref-kind", "/docs/0/spec/vlan"}}},
    {"overlay-underlay", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue endpoints=node=n1,vlan=storage,address=10.0.110.7;address=10.0.110.9", .says = {
        {"overlay-underlay", "/docs/0/spec/endpoints/0/address"}}},
    {"overlay-underlay", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay blue nodes=n1 underlay=storage", .says = {
        {"ref-kind", "/docs/0/spec/underlay"}}},
    {"overlay-loop", "switch lan nodes=n1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=lan", "switch lan nodes=n1 address=10.0.1.1/24 uplink=blue", .says = {
        {"overlay-underlay", "/docs/0/spec/uplink"}}},
    {"overlay-underlay", "bond up0 nodes=n1 members=eth1 address=10.0.1.1/24", "overlay blue underlay=up0 endpoints=node=n1,address=10.0.1.7;address=10.0.1.9", .says = {
        {"overlay-underlay", "/docs/0/spec/endpoints/0/address"},
        {"W overlay-underlay", "/docs/0/spec/underlay"}}},
    {"overlay-known", "bond up0 nodes=n1,n2 members=eth1 address=n1=10.0.1.1/24", "overlay blue underlay=up0 endpoints=node=n1;node=n2", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "karctl bond set up0 --address n2=ADDRESS/LENGTH"},
        {"W overlay-underlay", "/docs/0/spec/underlay"}}},
    {"overlay-bare-underlay", "nic eth1 nodes=n1 address=10.0.1.1/24", "overlay blue underlay=eth1 endpoints=node=n1;node=n2", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay"}}},
    {"overlay-known", "loopback ends nodes=n1,n2 address=n1=10.255.0.1/32", "overlay blue nodes=n1,n2 underlay=ends", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay",
            "karctl loopback set ends --address n2=ADDRESS/LENGTH"}}},
    {"overlay-bare-underlay", NULL, "overlay blue underlay=eth1 endpoints=node=n1;address=192.0.2.9", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay"}}},
    {"overlay-bare-underlay", NULL, "overlay blue underlay=eth1 endpoints=node=n1,address=10.0.1.1;node=n2,address=10.0.1.2", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay"}}},
    {"overlay-bare-underlay", "nic eth1 nodes=n1 address=10.0.1.1/24\nnic eth1@n2 nodes=n2 address=10.0.1.2/24", "overlay blue underlay=eth1 endpoints=node=n1;node=n2", .says = {
        {"W overlay-underlay", "/docs/0/spec/underlay"}}},
    {"overlay-mtu", "vlan storage nodes=n1 parent=eth1 tag=110 mtu=1500 address=10.0.110.1/24", "overlay blue nodes=n1 vlan=storage mtu=1500", .says = {
        {"overlay-underlay", "/docs/0/spec/mtu"}}},
    {"overlay-mtu", "nic eth1 nodes=n1 mtu=1500\nvlan storage nodes=n1 parent=eth1 tag=110 address=2001:db8::1/64\noverlay blue nodes=n1 vlan=storage mtu=1430", "set nic eth1 mtu=1480", .says = {
        {"overlay-underlay", "/docs/0/spec/mtu", "karctl overlay set n1/blue --mtu auto"}}},
    {"overlay-mtu", "bond up0 nodes=n1 members=eth1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=up0 mtu=1450", "set bond up0 mtu=1400", .says = {
        {"overlay-underlay", "/docs/0/spec/mtu", "karctl overlay set n1/blue --mtu auto"}}},
    {"loopback-hides", "loopback ends nodes=n1,n2 address=n1=10.255.0.1/24,n2=10.255.0.2/24", "overlay blue nodes=n1,n2 underlay=ends", .says = {
        {"W overlay-ends", "/docs/0/spec/underlay",
            "karctl loopback set ends --address n1=10.255.0.1/32,n2=10.255.0.2/32"}}},
    {"loopback-hides", "loopback ends nodes=n1 address=2001:db8::1/64", "overlay blue underlay=ends endpoints=node=n1;address=2001:db8::9", .says = {
        {"W overlay-ends", "/docs/0/spec/underlay",
            "karctl loopback set n1/ends --address 2001:db8::1/128"}}},
    {"overlay-known", "loopback ends nodes=n1,n2 address=n1=10.255.0.1/32", "overlay blue underlay=ends endpoints=node=n1;node=n2", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "karctl loopback set ends --address n2=ADDRESS/LENGTH"}}},
    {"overlay-underlay", "loopback ends nodes=n1 address=10.255.0.1/32", "overlay blue underlay=ends endpoints=node=n1,address=10.255.0.7;address=10.255.0.9", .says = {
        {"overlay-underlay", "/docs/0/spec/endpoints/0/address"}}},
    {"isolates", "loopback ends nodes=n1,n2 address=n1=10.255.0.1/32,n2=10.255.0.2/32\noverlay blue nodes=n1,n2 underlay=ends", "delete loopback ends", .says = {
        {"W in-use", "/docs/0", "--yes"}}},
    {"address", "loopback ends nodes=n1 address=10.255.0.1/32", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.255.0.1/24", .says = {
        {"address-taken", "/docs/0/spec/address",
            "karctl loopback set n1/ends --unset address"}}},
    {"vlan-parent", "loopback ends nodes=n1 address=10.255.0.1/32", "vlan storage nodes=n1 parent=ends tag=110", .says = {
        {"vlan-parent", "/docs/0/spec/parent"}}},
    {"moves-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage", "set vlan storage address=10.0.110.5/24", .says = {
        {"W in-use", "/docs/0/spec/address", "--yes"}}},
    {"moves-ends", "nic eth1 nodes=n1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=eth1", "set nic eth1 address=10.0.1.5/24", .says = {
        {"W in-use", "/docs/0/spec/address", "--yes"}}},
    {"loses-ends", "nic eth1 nodes=n1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=eth1", "delete nic eth1", .says = {
        {"W in-use", "/docs/0", "--yes"}}},
    {"loses-ends", "nic eth1 nodes=n1 mtu=1600 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=eth1", "set nic eth1 address=", .says = {
        {"W in-use", "/docs/0/spec/address", "--yes"}}},
    {"loses-ends", "nic eth1 nodes=n1 address=10.0.1.1/24\noverlay blue underlay=eth1 endpoints=node=n1,address=10.0.1.1;address=10.0.1.9", "set nic eth1 address=10.0.1.5/24", .says = {
        {"W in-use", "/docs/0/spec/address", "--yes"}}},
    {"loses-ends", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage\noverlay red nodes=n1 vlan=storage", "set vlan storage address=", .says = {
        {"W in-use", "/docs/0/spec/address", "--yes"}}},
    {"loses-ends", "bond up0 nodes=n1 members=eth1 address=10.0.1.1/24\noverlay blue nodes=n1 underlay=up0", "set bond up0 address=", .says = {
        {"W in-use", "/docs/0/spec/address", "--yes"}}},
    {"overlay-vni", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage vni=5000", "overlay red nodes=n1 vlan=storage vni=5000", .says = {
        {"vni-taken", "/docs/0/spec/vni", ""}}},
    {"overlay-vni", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage", "overlay red nodes=n1 vlan=storage vni=4096", .says = {
        {"vni-taken", "/docs/0/spec/vni", ""}}},
    {"overlay-vni", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", "overlay red nodes=n1 vlan=storage vni=gold", .says = {
        {"ref-unknown", "/docs/0/spec/vni",
            "karctl cluster set --vni-pool gold=FIRST-LAST"}}},
    {"overlay-vni", "set cluster kar vni_pools=gold=7000-7001\nvlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage vni=gold",
        "overlay red nodes=n1 vlan=storage vni=gold\noverlay green nodes=n1 vlan=storage vni=gold", .says = {
        {"vni-exhausted", "/docs/1/spec/vni",
            "karctl cluster set --vni-pool gold=FIRST-LAST"}}},
    {"overlay-vni", "set cluster kar vni_range=7000-7000\nvlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage",
        "overlay red nodes=n1 vlan=storage", .says = {
        {"vni-exhausted", "/docs/0/spec/vni", "karctl cluster set --vni-range FIRST-LAST"}}},
    {"overlay-tunnel", "vlan storage nodes=n1,n2 parent=eth1 tag=110 address=n1=10.0.110.1/24,n2=10.0.110.2/24\noverlay blue endpoints=node=n1,vlan=storage;node=n2,vlan=storage",
        "overlay red endpoints=node=n2,vlan=storage;node=n1,vlan=Storage", .says = {
        {"tunnel-taken", "/docs/0/spec/endpoints",
            "karctl overlay create red --node n1,n2 --vlan Storage"}}},
    /* A VNI that is taken is not offered again; ends on two VLANs, or at addresses, are no mesh. */
    {"overlay-tunnel", "nic eth1 nodes=n1 address=10.0.0.1/24\nnic eth1 nodes=n2 address=10.0.0.2/24\noverlay blue underlay=eth1 vni=7001 endpoints=node=n1;node=n2",
        "overlay red underlay=eth1 vni=7001 mtu=1400 endpoints=node=n1;node=n2", .says = {
        {"vni-taken", "/docs/0/spec/vni", ""},
        {"tunnel-taken", "/docs/0/spec/endpoints",
            "karctl overlay create red --node n1,n2 --underlay eth1 --mtu 1400"},
        {"W overlay-underlay", "/docs/0/spec/underlay"}}},
    {"overlay-tunnel", "vlan a nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nvlan b nodes=n2 parent=eth1 tag=110 address=10.0.110.2/24\noverlay blue endpoints=node=n1,vlan=a;node=n2,vlan=b",
        "overlay red endpoints=node=n1,vlan=a;node=n2,vlan=b", .says = {
        {"tunnel-taken", "/docs/0/spec/endpoints", ""}}},
    {"overlay-gossip-outside", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue learning=gossip endpoints=node=n1,vlan=storage;address=10.0.110.9 static=mac=52:54:00:00:00:01,endpoint=10.0.110.8", .says = {
        {"W overlay-ends", "/docs/0/spec/learning"}}},
    {"overlay-gossip-vlans", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage learning=gossip",
        "switch lan nodes=n1 uplink=blue vlan_filtering=true", .says = {
        {"field-conflict", "/docs/0/spec/uplink"}}},
    {"overlay-gossip-vlans", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage\nswitch lan nodes=n1 uplink=blue vlan_filtering=true",
        "set overlay blue learning=gossip", .says = {
        {"field-conflict", "/docs/0/spec/learning"}}},
    {"vni-pools", NULL, "set cluster kar vni_pools=gold=7000-7099,iron=7050-7150", .says = {
        {"W field-conflict", "/docs/0/spec/vni_pools/iron",
            "karctl cluster set --vni-pool iron=FIRST-LAST"}}},
    {"vni-pool-used", "set cluster kar vni_pools=gold=7000-7001\nvlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage vni=gold",
        "set cluster kar vni_pools=gold=", .says = {
        {"W field-conflict", "/docs/0/spec/vni_pools/gold"}}},

#define D_NET "vlan fabric nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nrouter acme nodes=n1\n" \
              "overlay web nodes=n1 vlan=fabric router=acme subnet=10.1.0.0/24\n"
    {"dhcp-options", D_NET, "set overlay web ntp=10.1.0.5,192.0.2.1 boot_server=10.1.0.5 boot_file=undionly.kpxe "
                            "boot_file_http=HTTPS://a/b boot_file_ipxe=menu.ipxe"},
    {"dhcp-options", D_NET, "port a nodes=n1 switch=web boot_file=http://a/b"},
    {"dhcp-options", D_NET, "set overlay web ntp=fd00::1,240.0.1.1,10.0.0.3,10.0.0.4,10.0.0.5 boot_server=127.0.0.1", .says = {
        {"limit", "/docs/0/spec/ntp"}, {"field-range", "/docs/0/spec/ntp"}, {"field-range", "/docs/0/spec/ntp"},
        {"field-range", "/docs/0/spec/boot_server"}}},
    {"dhcp-options", D_NET, "set overlay web boot_file_http=tftp://a/b\nport a nodes=n1 switch=web boot_file_uefi=grub.efi", .says = {
        {"field-type", "/docs/0/spec/boot_file_http"}, {"field-missing", "/docs/1/spec/boot_file_uefi"}}},
    {"dhcp-options", D_NET, "set overlay web boot_server=10.1.0.5 boot_file_uefi=x86/ipxe.efi", .says = {
        {"W field-missing", "/docs/0/spec/boot_file_uefi"}}},
    {"dhcp-options", "switch lan nodes=n1", "port a nodes=n1 switch=lan boot_server=10.1.0.5", .says = {
        {"W field-conflict", "/docs/0"}}},
};
/* clang-format on */

#endif
