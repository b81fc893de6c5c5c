/* cases.h: the cases of rules_test.c. Change times: the cluster 12:00, what is given 12:01.
 */

#ifndef KAR_TESTS_RULES_CASES_H
#define KAR_TESTS_RULES_CASES_H

#include "says.h"

struct rules_case {
    const char *rule;           /* the row that it is about */
    const char *given;          /* beside a cluster of n1, n2, n3; lines of "--" part changes */
    const char *change;         /* lines of world.h */
    struct says says[SAYS_MAX]; /* every error and warning of it */
};

/* clang-format off */
static const struct rules_case rules_cases[] = {
    /* --- whose it is, what stays --- */
    {"named-twice", "vlan storage nodes=n1 parent=eth1 tag=110",
        "set vlan storage mtu=9000\nset vlan storage mtu=1400", .says = {
        {"field-conflict", "/docs/1",
            "vlan n1/storage is named twice in one change",
            "document 1 names it already",
            "join the two documents into one: karctl explain vlan"}}},
    {"managed", NULL, "node n9", .says = {
        {"managed", "/docs/0/name",
            "node n9 cannot be created by a change",
            "nodes come and go by joining and leaving",
            "name one that is there: karctl node list"}}},
    {"managed", NULL, "cluster two", .says = {
        {"managed", "/docs/0/name",
            "cluster two cannot be created by a change",
            "a cluster has exactly one such object, made when it was founded",
            "change the one that is there: karctl cluster set"}}},
    {"managed", NULL, "delete node n2", .says = {
        {"managed", "/docs/0",
            "node n2 cannot be deleted by a change",
            "nodes come and go by joining and leaving",
            "keep it; its settings: karctl node show n2"}}},
    {"read-only", NULL,
        "set node n1 key=00000000000000000000000000000000000000000000000000000000000000ff", .says = {
        {"managed", "/docs/0/spec/key",
            "the key of node n1 cannot be changed",
            "the agents set it, it is shown only",
            "leave it out; to see it: karctl node show n1"}}},
    {"immutable", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "set vlan storage tag=111", .says = {
        {"field-immutable", "/docs/0/spec/tag",
            "the tag of vlan n1/storage cannot be changed",
            "it is 110 since 2026-01-31 12:01 UTC and stays so for as long as the vlan exists",
            "karctl vlan delete storage && karctl vlan create storage --node n1 --parent eth1 --tag 111 --address 10.0.110.1/24"}}},
    {"immutable", "vlan storage nodes=n1,n2 parent=n1=eth1,n2=eth1 tag=110",
        "set vlan storage parent=n1=eth1,n2=eth2", .says = {
        {"field-immutable", "/docs/0/spec/parent",
            "the parent of vlan storage cannot be changed",
            "it is n1=eth1,n2=eth1 since 2026-01-31 12:01 UTC and stays so for as long as the vlan exists",
            "if its name alone is new: karctl node set n2 --role eth1=eth2; else: "
            "karctl vlan delete storage && karctl vlan create storage --node n1,n2 --parent n1=eth1,n2=eth2 --tag 110"}}},
    {"immutable", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\n"
                  "overlay blue nodes=n1 vlan=storage",
        "set overlay blue vni=5000", .says = {
        {"field-immutable", "/docs/0/spec/vni",
            "the vni of overlay n1/blue cannot be changed",
            "it is auto since 2026-01-31 12:01 UTC and stays so for as long as the overlay exists",
            "karctl overlay delete blue && karctl overlay create blue --node n1 --vlan storage --vni 5000"}}},
    {"overlay-fixed", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\n"
                      "vlan backup nodes=n1 parent=eth1 tag=120 address=10.0.120.1/24\n"
                      "overlay blue nodes=n1 vlan=storage",
        "set overlay blue vlan=backup", .says = {
        {"field-immutable", "/docs/0/spec/vlan",
            "the vlan of overlay n1/blue cannot be changed",
            "it is storage since 2026-01-31 12:01 UTC and stays so for as long as the overlay exists",
            "karctl overlay delete blue && karctl overlay create blue --node n1 --vlan backup"}}},
    {"overlay-fixed", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\n"
                      "overlay blue endpoints=node=n1,vlan=storage;address=10.0.110.9",
        "set overlay blue endpoints=node=n1,vlan=storage;address=10.0.110.8", .says = {
        {"field-immutable", "/docs/0/spec/endpoints",
            "the endpoints of overlay n1/blue cannot be changed",
            "it is node=n1,vlan=storage,address=10.0.110.9 since 2026-01-31 12:01 UTC and stays so for as long as the overlay exists",
            "karctl overlay delete blue && karctl overlay create blue --endpoint node=n1,vlan=storage --endpoint address=10.0.110.8"}}},

    /* --- nodes --- */
    {"nodes", NULL, "vlan storage nodes=n1,n9 parent=eth1 tag=110", .says = {
        {"node-unknown", "/docs/0/nodes",
            "there is no node n9",
            "vlan storage names it; the members are n1, n2, n3",
            "name a member: karctl node list"}}},
    {"nodes", NULL, "vlan storage nodes=rack=z parent=eth1 tag=110", .says = {
        {"W node-unknown", "/docs/0/nodes",
            "no node matches rack=z",
            "vlan storage stands nowhere until a node has these labels",
            "to see the labels: karctl node list -o wide"}}},
    {"nodes", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "overlay blue endpoints=node=n1,vlan=storage;node=n9,vlan=storage", .says = {
        {"node-unknown", "/docs/0/spec/endpoints/1/node",
            "there is no node n9",
            "overlay blue names it; the members are n1, n2, n3",
            "name a member: karctl node list"}}},
    {"per-node", NULL, "vlan storage nodes=n1,n2 parent=n1=eth1,n3=eth1 tag=110", .says = {
        {"field-conflict", "/docs/0/spec/parent/n3",
            "vlan storage has parent for n3 but does not stand there",
            "its nodes do not include n3",
            "add n3 to its nodes, or leave the value out: karctl explain vlan.parent"},
        {"field-missing", "/docs/0/spec/parent",
            "vlan storage has no parent on n2",
            "it stands on n2, and parent is given for other nodes only",
            "add one for n2, of those in: karctl nic list --node n2"}}},
    {"per-node", NULL, "vlan storage nodes=n1 parent=eth1 tag=110 address=n9=10.0.110.1/24", .says = {
        {"node-unknown", "/docs/0/spec/address/n9",
            "there is no node n9",
            "vlan n1/storage names it; the members are n1, n2, n3",
            "name a member: karctl node list"}}},

    /* --- names --- */
    {"name-reserved", NULL, "switch vx-00c0ffee nodes=n1", .says = {
        {"name-invalid", "/docs/0/name",
            "the name vx-00c0ffee is reserved",
            "vx- and eight digits is how the devices of overlays are called",
            "choose another name; those in use: karctl switch list"}}},
    {"name-reserved", "switch lan nodes=n1",
        "port vm1 nodes=n1 switch=lan type=veth peer=vx-00c0ffee", .says = {
        {"name-invalid", "/docs/0/spec/peer",
            "the name vx-00c0ffee is reserved",
            "vx- and eight digits is how the devices of overlays are called",
            "choose another name; those in use: karctl port list"}}},
    {"name-spans", "switch lan nodes=rack=a", "switch LAN@n2 nodes=rack=b", .says = {
        {"name-taken", "/docs/0/name",
            "the name LAN is taken in the cluster",
            "switch lan has it since 2026-01-31 12:01 UTC, and what spans nodes has its name alone",
            "choose another name, or: karctl switch delete lan"}}},
    {"name", "vlan storage nodes=n1 parent=eth1 tag=110", "switch Storage nodes=n1", .says = {
        {"name-taken", "/docs/0/name",
            "the name Storage is taken on n1",
            "vlan n1/storage has it since 2026-01-31 12:01 UTC; letter case does not matter",
            "choose another name, or: karctl vlan delete storage"}}},
    {"name", "vlan storage nodes=n1,n2 parent=eth1 tag=110", "vlan storage@n3 nodes=n2 parent=eth1 tag=111", .says = {
        {"name-taken", "/docs/0/name",
            "the name storage is taken on n2",
            "vlan storage has it since 2026-01-31 12:01 UTC",
            "choose another name, or: karctl vlan delete storage"}}},
    {"name", NULL, "switch lan nodes=n1\nport lan nodes=n1 switch=lan", .says = {
        {"name-taken", "/docs/1/name",
            "the name lan is taken on n1",
            "switch n1/lan has it in the same change",
            "choose another name"}}},
    {"name", "switch lan nodes=n1\nport vm1 nodes=n1 switch=lan type=veth", "switch vm1-gst nodes=n1", .says = {
        {"name-taken", "/docs/0/name",
            "the name vm1-gst is taken on n1",
            "port n1/vm1 has it as the name of its far end since 2026-01-31 12:01 UTC",
            "choose another name, or: karctl port delete vm1"}}},
    {"name", "switch lan nodes=n1\nswitch guest nodes=n1",
        "port vm1 nodes=n1 switch=lan type=veth peer=guest", .says = {
        {"name-taken", "/docs/0/spec/peer",
            "the name guest is taken on n1",
            "switch n1/guest has it since 2026-01-31 12:01 UTC",
            "choose another name, or: karctl switch delete guest"}}},
    {"name", "nic eth1 nodes=n1 mtu=9000", "vlan eth1 nodes=n1 parent=eth2 tag=110", .says = {
        {"name-taken", "/docs/0/name",
            "the name eth1 is taken on n1",
            "nic n1/eth1 has it since 2026-01-31 12:01 UTC",
            "choose another name, or: karctl nic set eth1 --unset mtu"}}},
    {"name", "switch br0 nodes=n1", "nic br0 nodes=n1 mtu=9000", .says = {
        {"name-taken", "/docs/0/name",
            "the name br0 is taken on n1",
            "switch n1/br0 has it since 2026-01-31 12:01 UTC",
            "choose another name, or: karctl switch delete br0"}}},
    {"name", "set node n1 roles=uplink=eno1\nnic uplink nodes=n1 mtu=9000", "nic eno1 nodes=n1 mtu=1400", .says = {
        {"name-taken", "/docs/0/name",
            "the name eno1 is taken on n1",
            "nic n1/uplink has it since 2026-01-31 12:01 UTC through a role",
            "choose another name, or: karctl nic set uplink --unset mtu"}}},
    {"name-meant", "vlan storage nodes=n1 parent=eth1 tag=110", "switch eth1 nodes=n1", .says = {
        {"name-taken", "/docs/0/name",
            "the name eth1 is taken on n1",
            "it is the parent of vlan n1/storage since 2026-01-31 12:01 UTC",
            "choose another name, or: karctl vlan delete storage"}}},
    {"name-role", "set node n1 roles=uplink=eno1", "switch uplink nodes=n1", .says = {
        {"name-taken", "/docs/0/name",
            "the name uplink is taken on n1",
            "it is a role of n1 and means eno1 there",
            "choose another name; the roles: karctl node show n1"}}},
    {"role-name", "switch lan nodes=n1", "set node n1 roles=lan=eno1", .says = {
        {"name-taken", "/docs/0/spec/roles/lan",
            "the name lan is taken on n1",
            "switch n1/lan has it since 2026-01-31 12:01 UTC, a role must differ from every interface",
            "choose another name for the role, or: karctl switch delete lan"}}},

    /* --- addresses --- */
    {"address", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "switch lan nodes=n1 address=10.0.110.1/25", .says = {
        {"address-taken", "/docs/0/spec/address",
            "address 10.0.110.1 is taken on n1",
            "vlan n1/storage has it since 2026-01-31 12:01 UTC",
            "choose another address, or: karctl vlan set storage --unset address"}}},
    {"address-shared", NULL, "vlan storage nodes=n1,n2 parent=eth1 tag=110 address=10.0.110.1/24", .says = {
        {"W address-taken", "/docs/0/spec/address",
            "vlan storage gives one address to 2 nodes",
            "10.0.110.1/24 would stand on n1, n2 at once, a duplicate on their network",
            "give one per node: karctl explain vlan.address"}}},
    {"address-shared", NULL, "switch lan nodes=n1,n2,n3 uplink=eth2 address=10.20.0.1/24", .says = {
        {"W address-taken", "/docs/0/spec/address",
            "switch lan gives one address to 3 nodes",
            "10.20.0.1/24 would stand on n1, n2, n3 at once, a duplicate on their network",
            "give one per node: karctl explain switch.address"}}},
    {"address-shared", NULL, "switch lan nodes=n1,n2,n3 address=n1=10.20.0.1/24,n2=10.20.0.2/24,n3=10.20.0.1/24", .says = {
        {"W address-taken", "/docs/0/spec/address",
            "switch lan gives one address to 2 nodes",
            "10.20.0.1/24 would stand on n1, n3 at once, a duplicate on their network",
            "give one per node: karctl explain switch.address"}}},
    {"address-twice", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24",
        "switch lan nodes=n2 address=10.0.110.1/16", .says = {
        {"W address-taken", "/docs/0/spec/address",
            "address 10.0.110.1 of switch n2/lan is on n1 too",
            "vlan n1/storage has it there since 2026-01-31 12:01 UTC: a duplicate where their networks meet",
            "choose another address for one of them"}}},
    {"address-twice", NULL,
        "nic eth1 nodes=n1 address=2001:db8::1/64\nnic eth1 nodes=n2 address=2001:db8::1/64", .says = {
        {"W address-taken", "/docs/1/spec/address",
            "address 2001:db8::1 of nic n2/eth1 is on n1 too",
            "nic n1/eth1 has it there in the same change: a duplicate where their networks meet",
            "choose another address for one of them"}}},
    {"address-host", NULL, "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.255/24", .says = {
        {"field-range", "/docs/0/spec/address",
            "address 10.0.110.255/24 of vlan n1/storage is no host's address",
            "it is the broadcast address of 10.0.110.0/24: every host there answers to it",
            "use the address of a host in the subnet: karctl explain vlan.address"}}},
    {"address-host", NULL, "switch lan nodes=n1,n2 address=n1=10.0.1.255/23,n2=10.0.0.255/23", .says = {
        {"field-range", "/docs/0/spec/address",
            "address 10.0.1.255/23 of switch lan is no host's address",
            "it is the broadcast address of 10.0.0.0/23: every host there answers to it",
            "use the address of a host in the subnet: karctl explain switch.address"}}},
    {"gateway", NULL, "nic eth1 nodes=n1 address=10.0.110.1/24 gateway=10.0.110.255", .says = {
        {"field-conflict", "/docs/0/spec/gateway",
            "gateway 10.0.110.255 of nic n1/eth1 is no router's address on n1",
            "it is the first or last of the subnet of 10.0.110.1/24, which stand for all of it",
            "name the router's address: karctl explain nic.gateway"}}},
    {"address-mtu", NULL, "switch lan nodes=n1,n2 mtu=1279 address=n1=10.0.0.1/24,n2=fd00::2/64", .says = {
        {"field-conflict", "/docs/0/spec/mtu",
            "switch lan has MTU 1279 and the IPv6 address fd00::2/64",
            "the kernel has no IPv6 on an interface whose MTU is below 1280",
            "choose at least 1280, or leave the address out: karctl explain switch.address"}}},
    {"gateway", "switch lan nodes=n1 address=10.0.110.254/24", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24 gateway=10.0.110.254", .says = {
        {"field-conflict", "/docs/0/spec/gateway",
            "gateway 10.0.110.254 of vlan n1/storage is an address of n1 itself",
            "switch n1/lan has it there",
            "name the router's address: karctl explain vlan.gateway"}}},
    {"gateway", NULL, "vlan storage nodes=n1 parent=eth1 tag=110 gateway=10.0.110.254", .says = {
        {"field-conflict", "/docs/0/spec/gateway",
            "vlan n1/storage has a gateway but no address on n1",
            "10.0.110.254 is reached from an address in its subnet only",
            "give it one as well: karctl explain vlan.address"}}},
    {"gateway", NULL, "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24 gateway=10.0.111.254", .says = {
        {"field-conflict", "/docs/0/spec/gateway",
            "gateway 10.0.111.254 of vlan n1/storage is outside its subnet on n1",
            "it has 10.0.110.1/24 there",
            "name a gateway in that subnet, or add --onlink if it is on the same link: karctl explain vlan.onlink"}}},
    {"peer", NULL, "nic eth1 nodes=n1 address=10.0.0.1/32 peer=10.0.0.2,fd00::2", .says = {
        {"field-conflict", "/docs/0/spec/peer",
            "peer fd00::2 of nic n1/eth1 has no address on n1",
            "each IPv6 peer belongs to one IPv6 address",
            "add the local address, or remove the peer: karctl explain nic.peer"}}},
    {"peer", NULL, "nic eth1 nodes=n1 address=10.0.0.1/32 peer=10.0.0.1", .says = {
        {"field-conflict", "/docs/0/spec/peer",
            "peer 10.0.0.1 of nic n1/eth1 is its own address on n1",
            "a peer is the other end of the link",
            "give the address of the other end: karctl explain nic.peer"}}},
    {"gateway6", NULL, "switch lan nodes=n1 address=10.0.110.1/24 gateway6=10.0.110.254", .says = {
        {"field-range", "/docs/0/spec/gateway6",
            "gateway6 10.0.110.254 of switch n1/lan is not an IPv6 address",
            "gateway6 is the next hop of the IPv6 default route",
            "give it as gateway: karctl explain switch.gateway"}}},
    {"gateway6", NULL, "switch lan nodes=n1 address=fd00::2/64 gateway=fd00::1 gateway6=fe80::1", .says = {
        {"field-conflict", "/docs/0/spec/gateway6",
            "switch n1/lan has two IPv6 gateways on n1",
            "gateway is fd00::1 and gateway6 is fe80::1",
            "keep one, or use both in a route: karctl explain route.via"}}},
    {"route-via", NULL, "route guest nodes=n1 to=10.9.0.0/24 via=eth1,10.0.0.1", .says = {
        {"field-conflict", "/docs/0/spec/via",
            "route n1/guest has the interface eth1 among several next hops on n1",
            "a route without a router uses exactly one interface",
            "name only eth1, or write a router on it as ADDRESS%eth1"}}},
    {"gateway", NULL, "nic eth1 nodes=n1 address=10.0.110.1/24 gateway=10.0.110.1", .says = {
        {"field-conflict", "/docs/0/spec/gateway",
            "gateway 10.0.110.1 of nic n1/eth1 is its own address on n1",
            "it has 10.0.110.1/24 there",
            "name the router's address: karctl explain nic.gateway"}}},

    {"vlan-dhcp", NULL, "vlan storage nodes=n1 parent=eth1 tag=110 dhcp=true address=10.0.110.1/24", .says = {
        {"field-conflict", "/docs/0/spec/dhcp",
            "vlan n1/storage has both a static address and DHCP on n1",
            "it takes its address from the one or the other",
            "keep one: --no-dhcp, or leave address out; see: karctl explain vlan.dhcp"}}},

    /* --- VLANs --- */
    {"vlan-tag", "vlan storage nodes=n1 parent=eth1 tag=110", "vlan backup nodes=n1 parent=eth1 tag=110", .says = {
        {"vlan-tag-taken", "/docs/0/spec/tag",
            "VLAN tag 110 is taken on n1",
            "vlan n1/storage has it on eth1 since 2026-01-31 12:01 UTC",
            "choose another tag, or: karctl vlan delete storage"}}},
    {"vlan-tag", "vlan storage nodes=n1 parent=eth1 tag=110", "vlan backup nodes=n1 parent=eth2 tag=110", .says = {
        {"vlan-tag-taken", "/docs/0/spec/tag",
            "VLAN tag 110 is taken on n1",
            "vlan n1/storage has it on eth1 since 2026-01-31 12:01 UTC, and tags are unique on a node",
            "choose another tag, or: karctl vlan delete storage, or let each parent have its own: karctl cluster set --vlan-tags-unique parent"}}},
    {"vlan-tag", NULL, "vlan storage nodes=n1 parent=eth1 tag=110\nvlan backup nodes=n1 parent=eth1 tag=110", .says = {
        {"vlan-tag-taken", "/docs/1/spec/tag",
            "VLAN tag 110 is taken on n1",
            "vlan n1/storage has it on eth1 in the same change",
            "choose another tag"}}},
    /* Who was there keeps it, although it is edited by a later document. */
    {"vlan-tag", "vlan storage nodes=n1 parent=eth1 tag=110", "vlan backup nodes=n1 parent=eth1 tag=110\nset vlan storage mtu=1400", .says = {
        {"vlan-tag-taken", "/docs/0/spec/tag",
            "VLAN tag 110 is taken on n1",
            "vlan n1/storage has it on eth1 since 2026-01-31 12:01 UTC",
            "choose another tag, or: karctl vlan delete storage"}}},
    {"vlan-tag", "set cluster kar vlan_tags_unique=parent\nvlan storage nodes=n1 parent=eth1 tag=110",
        "vlan backup nodes=n1 parent=eth1 tag=110", .says = {
        {"vlan-tag-taken", "/docs/0/spec/tag",
            "VLAN tag 110 is taken on n1",
            "vlan n1/storage has it on eth1 since 2026-01-31 12:01 UTC",
            "choose another tag, or: karctl vlan delete storage"}}},
    {"vlan-tag", "set cluster kar vlan_tags_unique=parent\nvlan storage nodes=n1 parent=eth1 tag=110\n--\nvlan backup nodes=n1 parent=eth2 tag=110",
        "set cluster kar vlan_tags_unique=node", .says = {
        {"vlan-tag-taken", "/docs/0/spec/vlan_tags_unique",
            "VLAN tag 110 is taken on n1",
            "vlan n1/storage has it on eth1 since 2026-01-31 12:01 UTC, and tags are unique on a node",
            "choose another tag, or: karctl vlan delete storage, or let each parent have its own: karctl cluster set --vlan-tags-unique parent"}}},
    {"vlan-tag", "vlan storage nodes=n1 parent=eth1 tag=110\nvlan backup nodes=rack=c parent=eth1 tag=110",
        "set node n1 labels=rack=c", .says = {
        {"vlan-tag-taken", "/docs/0/spec/labels",
            "VLAN tag 110 is taken on n1",
            "vlan n1/storage has it on eth1 since 2026-01-31 12:01 UTC",
            "choose another tag, or: karctl vlan delete storage"}}},
    /* --- bonds --- */
    {"bond-fields", NULL, "bond up0 nodes=n1 members=eth1 lacp_rate=fast", .says = {
        {"field-conflict", "/docs/0/spec/lacp_rate",
            "bond n1/up0 in mode active-backup takes no lacp_rate",
            "only 802.3ad speaks LACP",
            "leave it out, or choose another mode: karctl explain bond.mode"}}},
    {"bond-monitor", NULL, "bond up0 nodes=n1 members=eth1 updelay=250", .says = {
        {"field-conflict", "/docs/0/spec/updelay",
            "updelay of bond n1/up0 is invalid on n1",
            "it is not a multiple of miimon (100 ms)",
            "use 200"}}},
    {"bond-monitor", NULL, "bond up0 nodes=n1 members=eth1 arp_interval=500", .says = {
        {"field-conflict", "/docs/0/spec/arp_interval",
            "arp_interval of bond n1/up0 is invalid on n1",
            "the ARP monitor has no address to query",
            "add --arp-ip-target ADDRESS, such as the gateway"}}},
    {"bond-monitor", NULL, "bond up0 nodes=n1 members=eth1 arp_interval=500 arp_ip_target=fd00::1", .says = {
        {"field-conflict", "/docs/0/spec/arp_ip_target",
            "arp_ip_target of bond n1/up0 is invalid on n1",
            "fd00::1 is not a unicast IPv4 address",
            "name each IPv4 address once"}}},
    {"bond-monitor", NULL, "bond up0 nodes=n1 members=eth1 arp_interval=500 arp_ip_target=10.0.0.1,10.0.0.2,10.0.0.3,10.0.0.4,10.0.0.5,10.0.0.6,10.0.0.7", .says = {
        {"field-conflict", "/docs/0/spec/arp_ip_target",
            "arp_ip_target of bond n1/up0 is invalid on n1",
            "it has 7 addresses",
            "name at most 6"}}},
    {"bond-monitor", NULL, "bond up0 nodes=n1 members=eth1 arp_interval=500 arp_ip_target=10.0.0.1 miimon=100", .says = {
        {"field-conflict", "/docs/0/spec/miimon",
            "miimon of bond n1/up0 is invalid on n1",
            "it belongs to the MII monitor, which arp_interval replaces",
            "remove one of them: --unset miimon, or --unset arp_interval"}}},
    {"bond-monitor", NULL, "bond up0 nodes=n1 members=eth1 arp_validate=all", .says = {
        {"field-conflict", "/docs/0/spec/arp_validate",
            "arp_validate of bond n1/up0 is invalid on n1",
            "the ARP monitor is off",
            "add --arp-interval MS, or: --unset arp_validate"}}},
    {"bond-members", NULL, "bond up0 nodes=n1 members=eth1 primary=eth2", .says = {
        {"field-conflict", "/docs/0/spec/primary",
            "eth2 cannot be the primary of bond n1/up0 on n1",
            "it is not one of its members",
            "name a member, or: --unset primary"}}},
    {"bond-members", "bond in0 nodes=n1 members=eth1\nbond up0 nodes=n1 members=in0", "bond up1 nodes=n1 members=up0", .says = {
        {"ref-kind", "/docs/0/spec/members",
            "up0 cannot be a member of bond n1/up1 on n1",
            "a bond in a bond has only NICs as members",
            "name NICs: karctl nic list --node n1"}}},
    {"bond-members", "bond up0 nodes=n1 members=eth1\nbond up1 nodes=n1 members=up0", "set bond up0 mac=02:00:00:00:00:01", .says = {
        {"field-conflict", "/docs/0/spec/mac",
            "up0 cannot be a member of bond n1/up1 on n1",
            "it sets mac, and a member has the MAC address of its bond",
            "set mac on up1 instead"}}},
    {"bond-members", "bond up0 nodes=n1 members=eth1 mtu=9000", "bond up1 nodes=n1 members=up0 mtu=1500", .says = {
        {"field-conflict", "/docs/0/spec/mtu",
            "up0 cannot be a member of bond n1/up1 on n1",
            "it has MTU 9000, and a member has the MTU of its bond, 1500",
            "give both the same, or: karctl bond set up0 --mtu auto"}}},
    {"uplink-vlans", NULL, "switch lan nodes=n1 uplink=eth1 uplink_vlans=10", .says = {
        {"field-conflict", "/docs/0/spec/uplink_vlans",
            "switch n1/lan has uplink_vlans without VLAN filtering",
            "a switch that does not filter VLANs passes all of them",
            "add --vlan-filtering, or remove uplink_vlans"}}},
    {"vlan-parent", "vlan a nodes=n1 parent=eth1 tag=1\nvlan b nodes=n1 parent=a tag=2\nvlan c nodes=n1 parent=b tag=3", "vlan d nodes=n1 parent=c tag=4", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "c cannot carry vlan n1/d on n1",
            "the parents form a loop, or stack more than 3 VLANs",
            "name a NIC, a bond or a switch, of those in: karctl nic list, karctl bond list, karctl switch list"}}},
    {"bond-members", "vlan storage nodes=n1 parent=eth1 tag=110", "bond up0 nodes=n1 members=eth1,eth2", .says = {
        {"uplink-taken", "/docs/0/spec/members",
            "eth1 cannot be a member of bond n1/up0 on n1",
            "vlan n1/storage has it as parent since 2026-01-31 12:01 UTC",
            "choose another, or: karctl vlan delete storage"}}},
    {"bond-members", "bond up1 nodes=n1 members=eth2", "bond up0 nodes=n1 members=eth1,eth2", .says = {
        {"uplink-taken", "/docs/0/spec/members",
            "eth2 cannot be a member of bond n1/up0 on n1",
            "bond n1/up1 has it as a member since 2026-01-31 12:01 UTC",
            "choose another, or: karctl bond delete up1"}}},
    {"bond-members", "nic eth1 nodes=n1 mtu=9000", "bond up0 nodes=n1 members=eth1", .says = {
        {"uplink-taken", "/docs/0/spec/members",
            "eth1 cannot be a member of bond n1/up0 on n1",
            "nic n1/eth1 has settings, and a member has those of its bond",
            "choose another, or: karctl nic set eth1 --unset mtu"}}},
    {"bond-members", "switch lan nodes=n1", "bond up0 nodes=n1 members=lan", .says = {
        {"uplink-taken", "/docs/0/spec/members",
            "lan cannot be a member of bond n1/up0 on n1",
            "it is switch n1/lan, and a member is a NIC or a bond",
            "name one of: karctl nic list --node n1"}}},
    {"bond-members", "set node n1 roles=uplink=eth1", "bond up0 nodes=n1 members=eth1,uplink", .says = {
        {"uplink-taken", "/docs/0/spec/members",
            "eth1 cannot be a member of bond n1/up0 on n1",
            "it is named twice",
            "name it once"}}},
    {"bond-members", NULL, "bond up0 nodes=n1 members=eth1 mode=802.3ad min_links=2", .says = {
        {"field-range", "/docs/0/spec/min_links",
            "bond n1/up0 can never have a link on n1",
            "min_links is 2, the number of its members 1",
            "choose at most 1, or name more members"}}},
    {"member-used", "bond up0 nodes=n1 members=eth1", "vlan storage nodes=n1 parent=eth1 tag=110", .says = {
        {"uplink-taken", "/docs/0/spec/parent",
            "eth1 is a member of bond n1/up0 on n1",
            "what it sends and receives is the bond's",
            "choose another, or the bond itself: up0"}}},
    {"member-used", "bond up0 nodes=n1 members=eth1", "switch lan nodes=n1 uplink=eth1", .says = {
        {"uplink-taken", "/docs/0/spec/uplink",
            "eth1 is a member of bond n1/up0 on n1",
            "what it sends and receives is the bond's",
            "choose another, or the bond itself: up0"}}},
    {"member-used", "bond up0 nodes=n1 members=eth1", "nic eth1 nodes=n1 mtu=9000", .says = {
        {"uplink-taken", "/docs/0/name",
            "eth1 is a member of bond n1/up0 on n1",
            "what it sends and receives is the bond's",
            "set it on the bond: karctl explain bond"}}},
    {"vlan-mtu", "bond up0 nodes=n1 members=eth1 mtu=1500", "vlan storage nodes=n1 parent=up0 tag=110 mtu=9000", .says = {
        {"field-range", "/docs/0/spec/mtu",
            "MTU 9000 of vlan n1/storage is above that of its parent on n1",
            "bond n1/up0 has MTU 1500",
            "choose at most 1500, or: karctl bond set up0 --mtu 9000"}}},
    {"vlan-parent", "switch lan nodes=n1\nport tap1 nodes=n1 switch=lan", "vlan storage nodes=n1 parent=tap1 tag=110", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "tap1 cannot carry vlan n1/storage on n1",
            "it is port n1/tap1, not a NIC, a bond, a VLAN or a switch",
            "name a NIC, a bond or a switch, of those in: karctl nic list, karctl bond list, karctl switch list"}}},
    {"uplink-kind", "switch lan nodes=n1\nvlan host20 nodes=n1 parent=lan tag=20", "switch wan nodes=n1 uplink=host20", .says = {
        {"ref-kind", "/docs/0/spec/uplink",
            "host20 cannot be the uplink of switch n1/wan on n1",
            "vlan n1/host20 is the host's place in a VLAN of a switch",
            "give ports of that switch the VLAN instead: karctl port set PORT --vlan 20"}}},
    {"vlan-parent", NULL, "vlan storage nodes=n1 parent=storage tag=110", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "storage cannot carry vlan n1/storage on n1",
            "that is its own name",
            "name a NIC, a bond or a switch, of those in: karctl nic list, karctl bond list, karctl switch list"}}},
    {"vlan-on-uplink", "switch lan nodes=n1 uplink=eth1 vlan_filtering=true\nport vm1 nodes=n1 switch=lan vlan=110",
        "vlan storage nodes=n1 parent=eth1 tag=110", .says = {
        {"W in-use", "/docs/0/spec/tag",
            "VLAN 110 does not reach switch n1/lan on n1 any more",
            "vlan n1/storage on the same interface takes its frames first, and port n1/vm1 uses it",
            "put the host's VLAN on the switch: karctl vlan create storage --node n1 --parent lan --tag 110, or accept it with --yes"}}},
    {"port-gets-no-vlan", "switch lan nodes=n1 uplink=eth1 vlan_filtering=true\nvlan storage nodes=n1 parent=eth1 tag=110", "port vm1 nodes=n1 switch=lan trunk=100-120", .says = {
        {"W parent-carries-switch", "/docs/0/spec/trunk", "VLAN 110 does not reach port n1/vm1 on n1",
            "vlan n1/storage takes its frames before switch n1/lan sees them",
            "put the host's VLAN on the switch: karctl vlan delete storage && karctl vlan create storage --node n1 --parent lan --tag 110"}}},
    {"vlan-on-uplink", "bond bond0 nodes=n1 members=eth1,eth2\nswitch lan nodes=n1 uplink=bond0 vlan_filtering=true\nport vm1 nodes=n1 switch=lan vlan=110",
        "vlan storage nodes=n1 parent=bond0 tag=110", .says = {
        {"W in-use", "/docs/0/spec/tag",
            "VLAN 110 does not reach switch n1/lan on n1 any more",
            "vlan n1/storage on the same interface takes its frames first, and port n1/vm1 uses it",
            "put the host's VLAN on the switch: karctl vlan create storage --node n1 --parent lan --tag 110, or accept it with --yes"}}},
    {"port-gets-no-vlan", "bond bond0 nodes=n1 members=eth1,eth2\nswitch lan nodes=n1 uplink=bond0 vlan_filtering=true\nvlan storage nodes=n1 parent=bond0 tag=110", "port vm1 nodes=n1 switch=lan vlan=110", .says = {
        {"W parent-carries-switch", "/docs/0/spec/vlan", "VLAN 110 does not reach port n1/vm1 on n1",
            "vlan n1/storage takes its frames before switch n1/lan sees them",
            "put the host's VLAN on the switch: karctl vlan delete storage && karctl vlan create storage --node n1 --parent lan --tag 110"}}},
    {"uplink-carries-vlans", "vlan outer nodes=n1 parent=eth1 tag=5\nvlan storage nodes=n1 parent=outer tag=110",
        "switch lan nodes=n1 uplink=outer vlan_filtering=true\nport vm1 nodes=n1 switch=lan trunk=100-120", .says = {
        {"W parent-carries-switch", "/docs/0/spec/uplink",
            "VLAN 110 does not reach switch n1/lan on n1",
            "vlan n1/storage on the same interface takes its frames first, and port n1/vm1 uses it",
            "put the host's VLAN on the switch: karctl vlan delete storage && karctl vlan create storage --node n1 --parent lan --tag 110"}}},
    {"vlan-mtu", "nic eth1 nodes=n1 mtu=1500", "vlan storage nodes=n1 parent=eth1 tag=110 mtu=9000", .says = {
        {"field-range", "/docs/0/spec/mtu",
            "MTU 9000 of vlan n1/storage is above that of its parent on n1",
            "nic n1/eth1 has MTU 1500",
            "choose at most 1500, or: karctl nic set eth1 --mtu 9000"}}},
    {"vlan-mtu", "nic eth1 nodes=n1 mtu=9000\nvlan storage nodes=n1 parent=eth1 tag=110 mtu=9000", "set nic eth1 mtu=1500", .says = {
        {"field-range", "/docs/0/spec/mtu",
            "MTU 9000 of vlan n1/storage is above that of its parent on n1",
            "nic n1/eth1 has MTU 1500",
            "choose at least 9000, or: karctl vlan set storage --mtu 1500"}}},

    /* --- switches --- */
    {"uplink-kind", "switch lan nodes=n1", "switch wan nodes=n1 uplink=lan", .says = {
        {"ref-kind", "/docs/0/spec/uplink",
            "lan cannot be the uplink of switch n1/wan on n1",
            "it is switch n1/lan; an uplink is a NIC, a bond, a VLAN or an overlay",
            "name one of: karctl nic list, karctl vlan list, karctl overlay list"}}},
    {"uplink-kind", NULL, "switch wan nodes=n1 uplink=wan", .says = {
        {"ref-kind", "/docs/0/spec/uplink",
            "wan cannot be the uplink of switch n1/wan on n1",
            "that is its own name",
            "name one of: karctl nic list, karctl vlan list, karctl overlay list"}}},
    {"uplink-taken", "vlan storage nodes=n1 parent=eth1 tag=110\nswitch lan nodes=n1 uplink=storage", "switch wan nodes=n1 uplink=storage", .says = {
        {"uplink-taken", "/docs/0/spec/uplink",
            "storage is attached to another switch on n1",
            "switch n1/lan has it as uplink since 2026-01-31 12:01 UTC",
            "choose another, or: karctl switch set lan --unset uplink"}}},
    {"uplink-taken", "set node n1 roles=uplink=eno1\nswitch lan nodes=n1 uplink=eno1", "switch wan nodes=n1 uplink=uplink", .says = {
        {"uplink-taken", "/docs/0/spec/uplink",
            "eno1 is attached to another switch on n1",
            "switch n1/lan has it as uplink since 2026-01-31 12:01 UTC",
            "choose another, or: karctl switch set lan --unset uplink"}}},
    {"uplink-taken", "switch lan nodes=n1 uplink=eth1", "port eth1 nodes=n1 switch=lan type=existing", .says = {
        {"uplink-taken", "/docs/0/name",
            "eth1 is attached to another switch on n1",
            "switch n1/lan has it as uplink since 2026-01-31 12:01 UTC",
            "choose another, or: karctl switch set lan --unset uplink"}}},
    {"uplink-carries-vlans", "vlan storage nodes=n1 parent=eth1 tag=110",
        "switch lan nodes=n1 uplink=eth1 vlan_filtering=true\nport vm1 nodes=n1 switch=lan trunk=100-120", .says = {
        {"W parent-carries-switch", "/docs/0/spec/uplink",
            "VLAN 110 does not reach switch n1/lan on n1",
            "vlan n1/storage on the same interface takes its frames first, and port n1/vm1 uses it",
            "put the host's VLAN on the switch: karctl vlan delete storage && karctl vlan create storage --node n1 --parent lan --tag 110"}}},
    {"switches-max", "set cluster kar switches_per_node_max=2\nswitch lan nodes=n1", "switch wan nodes=n1\nswitch dmz nodes=n1", .says = {
        {"switches-max", "/docs/1",
            "n1 would have more than 2 switches",
            "switch n1/dmz would be number 3; an overlay makes one too",
            "delete one of: karctl switch list --node n1, or: karctl cluster set --switches-per-node-max 3"}}},
    {"limit-lowered", "switch lan nodes=n1\nswitch wan nodes=n1", "set cluster kar switches_per_node_max=1", .says = {
        {"W switches-max", "/docs/0/spec/switches_per_node_max",
            "n1 has 2 switches, more than 1",
            "none is removed, and none can be added there",
            "delete some of: karctl switch list --node n1"}}},
    {"switch-filtering", "switch lan nodes=n1 vlan_filtering=true\nport vm1 nodes=n1 switch=lan vlan=10", "set switch lan vlan_filtering=false", .says = {
        {"field-conflict", "/docs/0/spec/vlan_filtering",
            "switch n1/lan needs VLAN filtering on n1",
            "VLANs are set on port n1/vm1",
            "keep it on, or: karctl port set vm1 --unset vlan --unset trunk"},
        {"W in-use", "/docs/0",
            "changing switch n1/lan touches VM vm1",
            "attached to it on n1; what changes: vlan_filtering",
            "see what it does with --dry-run, accept it with --yes"}}},
    {"touches-vms", "switch lan nodes=n1\nport vm1 nodes=n1 switch=lan owner=web1\nport tap9 nodes=n1 switch=lan\nport vm3 nodes=n1 switch=lan",
        "set switch lan stp=true ageing_s=60", .says = {
        {"W in-use", "/docs/0",
            "changing switch n1/lan touches VM qemu-web9, VM web1, VM vm3",
            "attached to it on n1; what changes: stp",
            "see what it does with --dry-run, accept it with --yes"}}},
    {"isolates", "switch lan nodes=n1\nport vm1 nodes=n1 switch=lan owner=web1", "delete switch lan", .says = {
        {"W in-use", "/docs/0",
            "deleting switch n1/lan isolates VM web1",
            "they are connected through it on n1",
            "connect them elsewhere first, e.g. karctl port set vm1 --switch OTHER, or accept it with --yes"}}},
    {"isolates", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nvlan data nodes=n1 parent=eth1 tag=120\n"
                 "switch lan nodes=n1 uplink=data\noverlay blue nodes=n1 vlan=storage\n"
                 "port vm1 nodes=n1 switch=lan owner=web1\nport vm2 nodes=n1 switch=blue owner=db1",
        "delete vlan storage\ndelete vlan data", .says = {
        {"W in-use", "/docs/0",
            "deleting vlan n1/storage isolates overlay n1/blue, VM db1",
            "they are connected through it on n1",
            "connect them elsewhere first, e.g. karctl overlay delete blue, or accept it with --yes"},
        {"W in-use", "/docs/1",
            "deleting vlan n1/data isolates switch n1/lan, VM web1",
            "they are connected through it on n1",
            "connect them elsewhere first, e.g. karctl switch set lan --uplink OTHER, or accept it with --yes"}}},
    {"isolates", "vlan data nodes=n1,n2 parent=eth1 tag=120\nswitch lan nodes=n1,n2 uplink=data\nport vm1 nodes=n1 switch=lan\nport vm2 nodes=n2 switch=lan",
        "set vlan data nodes=n1", .says = {
        {"W in-use", "/docs/0",
            "moving vlan data isolates switch lan, VM vm2",
            "they are connected through it on n2",
            "connect them elsewhere first, e.g. karctl switch set lan --uplink OTHER, or accept it with --yes"}}},

    /* --- ports --- */
    {"port-switch", "vlan storage nodes=n1 parent=eth1 tag=110", "port vm1 nodes=n1 switch=storage", .says = {
        {"ref-kind", "/docs/0/spec/switch",
            "port n1/vm1 cannot be attached to storage",
            "it is vlan n1/storage; ports attach to a switch or an overlay",
            "name one of: karctl switch list --node n1"}}},
    {"port-fields", "switch lan nodes=n1", "port vm1 nodes=n1 switch=lan type=tap mtu=65535", .says = {
        {"field-range", "/docs/0/spec/mtu",
            "MTU 65535 of port n1/vm1 is too large for a TAP",
            "the kernel takes at most 65521",
            "choose at most 65521, or: --type veth"}}},
    {"port-fields", "switch lan nodes=n1", "port vm1 nodes=n1 switch=lan type=veth peer=VM1", .says = {
        {"name-taken", "/docs/0/spec/peer",
            "the far end of port n1/vm1 has the name of the port itself",
            "both are interfaces of one host until a guest takes the far end",
            "choose another, or leave it out: karctl explain port.peer"}}},
    {"port-fields", "switch lan nodes=n1", "port vm1 nodes=n1 switch=lan type=existing mac=52:54:00:00:00:01 peer=vm1p user=web multi_queue=true", .says = {
        {"field-conflict", "/docs/0/spec/mac",
            "port n1/vm1 of type existing takes no mac",
            "the interface is made by the hypervisor, which gives it its MAC",
            "leave it out: karctl explain port.mac"},
        {"field-conflict", "/docs/0/spec/peer",
            "port n1/vm1 of type existing takes no peer",
            "only a veth has a far end",
            "leave it out: karctl explain port.peer"},
        {"field-conflict", "/docs/0/spec/user",
            "port n1/vm1 of type existing takes no user",
            "only a TAP or a socket is opened by a user",
            "leave it out: karctl explain port.user"},
        {"field-conflict", "/docs/0/spec/multi_queue",
            "port n1/vm1 of type existing takes no multi_queue",
            "only a TAP has queues of ours",
            "leave it out: karctl explain port.multi_queue"}}},
    {"port-fields", "switch lan nodes=n1", "port vm1 nodes=n1 switch=lan type=veth direct=true", .says = {
        {"field-conflict", "/docs/0/spec/direct",
            "port n1/vm1 cannot be direct",
            "it is not on a vale",
            "leave it out: karctl explain port.direct"}}},
    {"port-vlans", "switch lan nodes=n1", "port vm1 nodes=n1 switch=lan vlan=10", .says = {
        {"field-conflict", "/docs/0/spec/vlan",
            "port n1/vm1 has VLANs, its switch knows none",
            "switch n1/lan does not filter VLANs",
            "karctl switch set lan --vlan-filtering"}}},
    {"port-vlans", "switch lan nodes=n1 vlan_filtering=true", "port vm1 nodes=n1 switch=lan vlan=10 trunk=5-20", .says = {
        {"field-conflict", "/docs/0/spec/trunk",
            "VLAN 10 of port n1/vm1 is both untagged and tagged",
            "vlan names it and trunk names it too",
            "take it out of one of them: karctl explain port.trunk"}}},
    {"port-vlans", "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\noverlay blue nodes=n1 vlan=storage", "port vm1 nodes=n1 switch=blue trunk=10,20", .says = {
        {"field-conflict", "/docs/0/spec/trunk",
            "port n1/vm1 has VLANs, its switch knows none",
            "the switch of overlay n1/blue does not filter VLANs",
            "karctl switch create NAME --node n1 --uplink blue --vlan-filtering, and attach the port to it"}}},
    {"port-mac", "switch lan nodes=n1\nport vm1 nodes=n1 switch=lan mac=52:54:00:00:00:01", "port vm2 nodes=n1 switch=lan mac=52:54:00:00:00:01", .says = {
        {"address-taken", "/docs/0/spec/mac",
            "MAC 52:54:00:00:00:01 is taken on switch n1/lan",
            "port n1/vm1 has it since 2026-01-31 12:01 UTC",
            "choose another MAC, or: karctl port set vm1 --unset mac"}}},

    /* --- nodes --- */
    {"roles", "set node n1 roles=uplink=eno1\nvlan storage nodes=n1 parent=uplink tag=110\nnic uplink nodes=n1 mtu=9000", "set node n1 roles=uplink=eno2", .says = {
        {"W in-use", "/docs/0/spec/roles",
            "the roles of n1 change under nic n1/uplink, vlan n1/storage",
            "the interface that they name is another one from then on",
            "see what it does with --dry-run, accept it with --yes"}}},
    {"labels", "switch lan nodes=rack=a\nport vm1 nodes=n1 switch=lan owner=web1", "set node n1 labels=rack=c", .says = {
        {"W in-use", "/docs/0/spec/labels",
            "changing the labels of n1 takes switch lan off it",
            "their nodes are selected by label; it isolates VM web1",
            "see what it does with --dry-run, accept it with --yes"}}},
};
/* clang-format on */

#endif
