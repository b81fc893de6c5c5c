/* validate_cases.h: the cases of validate_test.c. */

#ifndef KAR_TESTS_VALIDATE_CASES_H
#define KAR_TESTS_VALIDATE_CASES_H

#include "netcfg/kernel/kernel.h"
#include "says.h"

struct validate_case {
    const char *given, *change; /* lines of world.h */
    const char *state;          /* lines of state_text.h; NULL: HOST */
    const char *no_link;        /* this interface has none */
    const char *no_mac;         /* this one is not Ethernet */
    bool has_lack;
    enum kernel_feature lacks;
    struct says says[SAYS_MAX];
};

/* clang-format off */
#define HOST "link lo nic up=1 mtu=65536\nlink eth0 nic up=1 mtu=1500\nlink eth1 nic up=1 mtu=1500\n" \
    "addr eth0 192.0.2.1/24\naddr lo 127.0.0.1/8\n"

static const struct validate_case validate_cases[] = {
    /* --- fast switches --- */
    {.given = "vlan v nodes=n1 parent=eth1 tag=110", .change = "vale fast nodes=n1 vlan=v",
        .state = "link eth1 nic up=1\nlink v vlan ours=A up=1\naddr v 10.0.110.1/24\n", .says = {
        {"management", "/docs/0/spec/vlan",
            "v cannot be the parent of vale n1/fast on n1",
            "v has the node's only address, which is required for management",
            "choose another VLAN, or first give another interface an address; see: karctl nic list --node n1"}}},
    {.given = "vale fast nodes=n1", .change = "port eth1 nodes=n1 vale=fast type=existing", .says = {
        {"ref-kind", "/docs/0/name",
            "eth1 cannot be attached to fast switch fast",
            "a fast switch accepts only a guest's TAP or veth without an address; a NIC would lose its address",
            "to connect fast switch fast to the network, give it a parent VLAN or overlay"}}},
    /* --- tuning --- */
    {.change = "nic eth1 nodes=n1 lro=on", .state = "link br0 bridge up=1\nlink eth1 nic up=1 master=br0\nsetting eth1 rx-lro=0\n", .says = {
        {"field-conflict", "/docs/0/spec/lro",
            "lro cannot be set on eth1 of n1",
            "LRO corrupts forwarded packets, and the interface is in a bridge or the host routes",
            "use gro instead; see: karctl nic show eth1 --node n1"}}},
    {.change = "nic eth1 nodes=n1 sriov_vfs=4", .state = HOST "setting eth1 sriov_vfs=2 max=8\n", .says = {
        {"W in-use", "/docs/0/spec/sriov_vfs",
            "this removes the 2 virtual functions of eth1 on n1",
            "the kernel changes their number only from 0, so guests lose their VFs",
            "stop the guests that use them, then continue; repeat with --yes"}}},
    /* --- features --- */
    {.change = "vlan storage nodes=n1 parent=eth1 tag=110", .has_lack = true, .lacks = KF_VLAN, .says = {
        {"kernel-lacks", "/docs/0",
            "this kernel lacks 802.1Q (8021q)",
            "vlan n1/storage requires this feature, and n1 runs kernel 6.1.0",
            "load the kernel module, or boot a kernel with this feature; see: karctl doctor --node n1"}}},
    {.change = "switch lan nodes=n1 vlan_filtering=true", .has_lack = true, .lacks = KF_BR_VLAN_FILTERING, .says = {
        {"kernel-lacks", "/docs/0/spec/vlan_filtering",
            "this kernel lacks VLAN filtering on bridges",
            "switch n1/lan requires this feature, and n1 runs kernel 6.1.0",
            "boot a kernel that has this feature enabled; see: karctl doctor --node n1"}}},
    {.change = "switch lan nodes=n1 mac_table_max=100", .has_lack = true, .lacks = KF_BR_FDB_MAX, .says = {
        {"kernel-lacks", "/docs/0/spec/mac_table_max",
            "this kernel lacks a limit for a bridge's MAC table (6.7)",
            "switch n1/lan requires this feature, and n1 runs kernel 6.1.0",
            "boot a kernel of that version or a later one; see: karctl doctor --node n1"}}},
    {.change = "switch lan nodes=n1", .has_lack = true, .lacks = KF_BRIDGE, .says = {
        {"kernel-lacks", "/docs/0",
            "this kernel lacks bridges (bridge)",
            "switch n1/lan requires this feature, and n1 runs kernel 6.1.0",
            "load the kernel module, or boot a kernel with this feature; see: karctl doctor --node n1"}}},
    {.change = "switch lan nodes=n1 address=2001:db8::1/64", .has_lack = true, .lacks = KF_IPV6, .says = {
        {"kernel-lacks", "/docs/0/spec/address",
            "this kernel lacks IPv6",
            "switch n1/lan requires this feature, and n1 runs kernel 6.1.0",
            "boot a kernel that has this feature enabled; see: karctl doctor --node n1"}}},
    {.change = "nic eth1 nodes=n1 address=10.0.0.1/24", .has_lack = true, .lacks = KF_ADDR_PROTO, .says = {
        {"kernel-lacks", "/docs/0/spec/address",
            "this kernel lacks address protocols (5.18)",
            "nic n1/eth1 requires this feature, and n1 runs kernel 6.1.0",
            "boot a kernel of that version or a later one; see: karctl doctor --node n1"}}},
    {.given = "switch lan nodes=n1", .change = "port vm1 nodes=n1 switch=lan", .has_lack = true, .lacks = KF_TAP, .says = {
        {"kernel-lacks", "/docs/0/spec/type",
            "this kernel lacks TAP interfaces (/dev/net/tun)",
            "port n1/vm1 requires this feature, and n1 runs kernel 6.1.0",
            "load the kernel module, or boot a kernel with this feature; see: karctl doctor --node n1"}}},
    {.given = "switch lan nodes=n1", .change = "port vm1 nodes=n1 switch=lan type=veth", .has_lack = true, .lacks = KF_VETH, .says = {
        {"kernel-lacks", "/docs/0/spec/type",
            "this kernel lacks veth pairs (veth)",
            "port n1/vm1 requires this feature, and n1 runs kernel 6.1.0",
            "load the kernel module, or boot a kernel with this feature; see: karctl doctor --node n1"}}},
    {.given = "nic eth1 nodes=n1 address=10.0.0.1/24", .change = "overlay blue nodes=n1 underlay=eth1", .has_lack = true, .lacks = KF_VXLAN, .says = {
        {"kernel-lacks", "/docs/0",
            "this kernel lacks VXLAN (vxlan)",
            "overlay n1/blue requires this feature, and n1 runs kernel 6.1.0",
            "load the kernel module, or boot a kernel with this feature; see: karctl doctor --node n1"}}},

    {.given = "nic eth1 nodes=n1 address=10.0.0.1/24", .change = "overlay blue nodes=n1 underlay=eth1 encapsulation=gretap", .has_lack = true, .lacks = KF_GRETAP, .says = {
        {"kernel-lacks", "/docs/0",
            "this kernel lacks GRE (ip_gre)",
            "overlay n1/blue requires this feature, and n1 runs kernel 6.1.0",
            "load the kernel module, or boot a kernel with this feature; see: karctl doctor --node n1"}}},
    {.change = "loopback ends nodes=n1 address=10.255.0.1/32", .has_lack = true, .lacks = KF_DUMMY, .says = {
        {"kernel-lacks", "/docs/0",
            "this kernel lacks dummy interfaces (dummy)",
            "loopback n1/ends requires this feature, and n1 runs kernel 6.1.0",
            "load the kernel module, or boot a kernel with this feature; see: karctl doctor --node n1"}}},
    {.change = "bond up0 nodes=n1 members=eth1", .has_lack = true, .lacks = KF_BOND, .says = {
        {"kernel-lacks", "/docs/0",
            "this kernel lacks bonds (bonding)",
            "bond n1/up0 requires this feature, and n1 runs kernel 6.1.0",
            "load the kernel module, or boot a kernel with this feature; see: karctl doctor --node n1"}}},

    /* --- members of bonds --- */
    {.change = "bond up0 nodes=n1 members=eth1,eth7", .says = {
        {"ref-unknown", "/docs/0/spec/members",
            "there is no interface eth7 on n1",
            "eth7 is required to be a member of bond n1/up0",
            "choose another interface; see: karctl nic list --node n1"}}},
    {.given = "set node n1 management=eth0", .change = "bond up0 nodes=n1 members=eth0 mode=balance-rr", .says = {
        {"W management", "/docs/0/spec/members",
            "eth0 is the management interface of n1",
            "the interface joins a bond that requires a static LAG on the physical switch; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},
    {.given = "bond up0 nodes=n1 members=eth1,eth2 mac=52:54:00:00:00:00", .change = "set bond up0 members=eth2",
        .state = "link eth1 nic up=1 master=up0\nlink eth2 nic up=1 master=up0\nlink up0 bond ours=A up=1", .says = {
        {"field-conflict", "/docs/0/spec/mac",
            "bond n1/up0 would share its MAC address with eth1",
            "eth1 leaves the bond, and 52:54:00:00:00:00 is its permanent MAC address",
            "reset the bond's MAC address in the same change, or choose another address"}}},
    {.change = "bond up0 nodes=n1 members=br9", .state = HOST "link br9 bridge up=1", .says = {
        {"ref-kind", "/docs/0/spec/members",
            "br9 cannot be a member of bond n1/up0",
            "br9 is a bridge",
            "choose a NIC; see: karctl nic list --node n1"}}},

    /* --- names and addresses of others --- */
    {.change = "switch docker0 nodes=n1", .state = HOST "link docker0 bridge up=1", .says = {
        {"name-taken", "/docs/0/name",
            "the name docker0 is taken on n1",
            "an interface that kar does not manage has this name",
            "choose another name; see: karctl nic list --node n1"}}},
    {.given = "switch lan nodes=n1", .change = "port vm1 nodes=n1 switch=lan type=veth peer=Eth0", .says = {
        {"name-taken", "/docs/0/spec/peer",
            "the name eth0 is taken on n1",
            "an interface that kar does not manage has this name",
            "choose another name; see: karctl nic list --node n1"}}},
    {.change = "vlan storage nodes=n1 parent=eth1 tag=110 address=192.0.2.1/25", .says = {
        {"address-taken", "/docs/0/spec/address",
            "address 192.0.2.1 is taken on n1",
            "interface eth0, which kar does not manage, has this address",
            "choose another address; see: karctl nic list --node n1"}}},

    /* --- parents --- */
    {.change = "vlan storage nodes=n1 parent=eth7 tag=110", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "there is no interface eth7 on n1",
            "eth7 is required to carry vlan n1/storage",
            "choose another interface; see: karctl nic list --node n1"}}},
    {.given = "set node n1 roles=uplink=eno1", .change = "vlan storage nodes=n1 parent=uplink tag=110", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "there is no interface eno1 on n1",
            "eno1 is required to carry vlan n1/storage",
            "choose another interface; see: karctl nic list --node n1"}}},
    {.change = "vlan storage nodes=n1 parent=lo tag=110", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "lo cannot carry vlan n1/storage",
            "lo is the loopback interface of n1",
            "choose another interface; see: karctl nic list --node n1"}}},
    {.change = "vlan storage nodes=n1 parent=tun0 tag=110", .state = HOST "link tun0 nic up=1", .no_mac = "tun0", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "tun0 cannot carry vlan n1/storage",
            "tun0 is not an Ethernet interface",
            "choose another interface; see: karctl nic list --node n1"}}},
    {.change = "vlan storage nodes=n1 parent=eth2 tag=110", .state = HOST "link virbr0 bridge up=1\nlink eth2 nic up=1 master=virbr0", .says = {
        {"vlan-parent", "/docs/0/spec/parent",
            "eth2 cannot carry vlan n1/storage",
            "eth2 is a port of virbr0, which kar does not manage",
            "remove eth2 from virbr0, or choose another interface; see: karctl nic list --node n1"}}},
    {.change = "vlan storage nodes=n1 parent=eth2 tag=110", .state = HOST "link eth2 nic up=0", .says = {
        {"W vlan-parent", "/docs/0/spec/parent",
            "eth2 is inactive on n1",
            "eth2 is down; kar brings it up, and it will carry vlan n1/storage when it has a link",
            "check the cable and switch port of eth2; see: karctl nic show eth2 --node n1"}}},
    {.change = "vlan storage nodes=n1 parent=eth1 tag=110", .no_link = "eth1", .says = {
        {"W vlan-parent", "/docs/0/spec/parent",
            "eth1 is inactive on n1",
            "eth1 has no link; it will carry vlan n1/storage when the link comes up",
            "check the cable and switch port of eth1; see: karctl nic show eth1 --node n1"}}},
    {.change = "vlan storage nodes=n1 parent=eth1 tag=110", .state = HOST "link eth0.110 vlan parent=eth0 vlan.id=110 up=1", .says = {
        {"vlan-tag-taken", "/docs/0/spec/tag",
            "VLAN tag 110 is taken on n1",
            "interface eth0.110 on eth0, which kar does not manage, uses this tag",
            "choose another tag, or adopt that interface; see: karctl nic show eth0.110 --node n1"}}},
    {.change = "switch lan nodes=n1\nvlan storage nodes=n1 parent=lan tag=110", .state = HOST "link eth0.110 vlan parent=eth0 vlan.id=110 up=1", .says = {
        {"vlan-tag-taken", "/docs/1/spec/tag",
            "VLAN tag 110 is taken on n1",
            "interface eth0.110 on eth0, which kar does not manage, uses this tag",
            "choose another tag, or adopt that interface; see: karctl nic show eth0.110 --node n1"}}},
    {.change = "vlan storage nodes=n1 parent=eth1 tag=110 mtu=9000", .says = {
        {"field-range", "/docs/0/spec/mtu",
            "MTU 9000 of vlan n1/storage is above that of its parent on n1",
            "eth1 has MTU 1500",
            "choose an MTU of at most 1500, or raise that of eth1; run: karctl nic set n1/eth1 --mtu 9000"}}},

    /* --- alternative names --- */
    {.change = "switch web nodes=n1", .state = HOST "link eth2 nic up=1 altname=web", .says = {
        {"name-taken", "/docs/0/name",
            "the name web is taken on n1",
            "web is an alternative name of eth2",
            "choose another name; see: karctl nic list --node n1"}}},
    {.change = "switch lan nodes=n1 uplink=enp3s0\nvlan storage nodes=n1 parent=enp4s0 tag=110\nnic enp4s0 nodes=n1 mtu=1500",
        .state = HOST "link eth2 nic up=1 altname=enp3s0\nlink eth3 nic up=1 altname=enp4s0"},
    {.given = "switch lan nodes=n1 uplink=eth2", .change = "switch wan nodes=n1 uplink=enp3s0",
        .state = HOST "link eth2 nic up=1 altname=enp3s0", .says = {
        {"uplink-taken", "/docs/0/spec/uplink",
            "eth2 is attached to another switch on n1",
            "switch n1/lan has this interface as its uplink, under an alternative name",
            "choose another uplink, or remove it from switch n1/lan; run: karctl switch set n1/lan --unset uplink"}}},

    /* --- uplinks --- */
    {.change = "switch lan nodes=n1 uplink=eth7", .says = {
        {"ref-unknown", "/docs/0/spec/uplink",
            "there is no interface eth7 on n1",
            "eth7 is required to be the uplink of switch n1/lan",
            "choose another interface; see: karctl nic list --node n1"}}},
    {.change = "switch lan nodes=n1 uplink=lo", .says = {
        {"ref-kind", "/docs/0/spec/uplink",
            "lo cannot be the uplink of switch n1/lan",
            "lo is the loopback interface of n1",
            "choose another interface; see: karctl nic list --node n1"}}},
    {.change = "switch lan nodes=n1 uplink=virbr0", .state = HOST "link virbr0 bridge up=1", .says = {
        {"ref-kind", "/docs/0/spec/uplink",
            "virbr0 cannot be the uplink of switch n1/lan",
            "virbr0 is itself a bridge",
            "choose a NIC, bond, VLAN or overlay; see: karctl nic list --node n1"}}},
    {.change = "switch lan nodes=n1 uplink=eth2", .state = HOST "link virbr0 bridge up=1\nlink eth2 nic up=1 master=virbr0", .says = {
        {"uplink-taken", "/docs/0/spec/uplink",
            "eth2 cannot be the uplink of switch n1/lan",
            "eth2 is a port of virbr0, which kar does not manage",
            "remove eth2 from virbr0, or choose another interface; see: karctl nic list --node n1"}}},
    {.change = "switch lan nodes=n1 uplink=eth2", .state = HOST "link eth2 nic up=0", .says = {
        {"W nic-inactive", "/docs/0/spec/uplink",
            "eth2 is inactive on n1",
            "eth2 is down; kar brings it up, and it will be the uplink of switch n1/lan when it has a link",
            "check the cable and switch port of eth2; see: karctl nic show eth2 --node n1"}}},

    /* --- bridges of other programs --- */
    {.given = "switch lan nodes=n2", .change = "port vm1 nodes=n1 switch=lan", .says = {
        {"ref-unknown", "/docs/0/spec/switch",
            "there is no switch lan on n1",
            "port n1/vm1 refers to this switch",
            "create the switch, or choose another one; run: karctl switch create lan --node n1; see: karctl switch list --node n1"}}},
    {.change = "port vm1 nodes=n1 switch=eth1", .says = {
        {"ref-kind", "/docs/0/spec/switch",
            "port n1/vm1 cannot be attached to eth1",
            "eth1 is not a bridge",
            "choose a switch; see: karctl switch list --node n1"}}},
    {.change = "port vm1 nodes=n1 switch=br0 vlan=20", .state = "link br0 bridge up=1", .says = {
        {"field-conflict", "/docs/0/spec/vlan",
            "port n1/vm1 has VLANs, but its bridge has VLAN filtering off",
            "br0 on n1 does not filter VLANs, and kar does not manage it",
            "remove the port's VLANs, or enable filtering: ip link set br0 type bridge vlan_filtering 1"}}},

    /* --- management --- */
    /* The host's address is on a switch above, and changes below it cut it off, too. */
    {.given = "switch lan nodes=n1 uplink=eth0\nset node n1 management=eth0", .change = "nic eth0 nodes=n1 mtu=1400",
        .state = "link eth0 nic up=1 master=lan\nlink lan bridge ours=A up=1", .says = {
        {"W management", "/docs/0",
            "eth0 carries lan, the management interface of n1",
            "this change modifies the interface's settings; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},
    {.given = "set node n1 management=eth0", .change = "nic eth0 nodes=n1 mtu=1400", .says = {
        {"W management", "/docs/0",
            "eth0 is the management interface of n1",
            "this change modifies the interface's settings; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},
    {.given = "set node n1 management=eth0\nnic eth0 nodes=n1 mtu=1400", .change = "delete nic eth0", .says = {
        {"W management", "/docs/0",
            "eth0 is the management interface of n1",
            "this change restores the interface's original settings; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},
    {.given = "switch lan nodes=n1\nset node n1 management=eth0", .change = "port eth0 nodes=n1 switch=lan type=existing", .says = {
        {"W management", "/docs/0/name",
            "eth0 is the management interface of n1",
            "as a port of switch lan, the interface no longer delivers packets to the host; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},
    {.given = "vlan mgmt nodes=n1 parent=eth1 tag=10\nset node n1 management=mgmt", .change = "delete vlan mgmt",
        .state = HOST "link mgmt vlan ours=A parent=eth1 vlan.id=10 up=1\naddr mgmt 10.0.10.1/24", .says = {
        {"W management", "/docs/0",
            "mgmt is the management interface of n1",
            "this change deletes the interface; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},
    {.given = "vlan mgmt nodes=n1 parent=eth1 tag=10\nset node n1 management=mgmt", .change = "set vlan mgmt mtu=1400",
        .state = HOST "link mgmt vlan ours=A parent=eth1 vlan.id=10 up=1\naddr mgmt 10.0.10.1/24", .says = {
        {"W management", "/docs/0",
            "mgmt is the management interface of n1",
            "this change modifies the interface; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},

    /* --- NICs --- */
    {.change = "nic eth7 nodes=n1 mtu=9000", .says = {
        {"ref-unknown", "/docs/0/name",
            "there is no interface eth7 on n1",
            "a nic object configures an existing interface of the host",
            "choose a NIC of the host; see: karctl nic list --node n1"}}},
    {.change = "nic virbr0 nodes=n1 mtu=9000", .state = HOST "link virbr0 bridge up=1", .says = {
        {"ref-kind", "/docs/0/name",
            "virbr0 on n1 cannot be configured as a NIC",
            "this is a virtual interface that another program created",
            "choose a NIC of the host; see: karctl nic list --node n1"}}},
    {.change = "nic eth1 nodes=n1 mtu=9001", .says = {
        {"field-range", "/docs/0/spec/mtu",
            "MTU 9001 does not fit eth1",
            "the driver of eth1 supports MTUs from 68 to 9000",
            "choose an MTU in this range; see: karctl nic show eth1 --node n1"}}},
    {.change = "nic eth0 nodes=n1 gateway=192.0.2.255", .says = {
        {"field-conflict", "/docs/0/spec/gateway",
            "gateway 192.0.2.255 of nic n1/eth0 cannot be reached",
            "the gateway is the network or broadcast address of the subnet",
            "use the address of the router"}}},
    {.change = "nic eth0 nodes=n1 gateway=192.0.2.1", .says = {
        {"field-conflict", "/docs/0/spec/gateway",
            "gateway 192.0.2.1 of nic n1/eth0 cannot be reached",
            "eth0 on n1 has the gateway's address",
            "use the address of the router"}}},
    {.change = "nic eth0 nodes=n1 gateway=198.51.100.1", .says = {
        {"field-conflict", "/docs/0/spec/gateway",
            "gateway 198.51.100.1 of nic n1/eth0 cannot be reached",
            "eth0 has no address in the gateway's subnet",
            "give eth0 an address in the gateway's subnet, or set onlink if the gateway is on the same link"}}},

    /* --- ports --- */
    {.given = "switch lan nodes=n1 vlan_filtering=true", .change = "port tap100i0 nodes=n1 switch=lan type=existing vlan=20", .says = {
        {"W field-conflict", "/docs/0/spec/vlan",
            "port n1/tap100i0 replaces the VLANs that Proxmox VE sets",
            "that includes its trunks, and applies to a later untagged guest with the same ID",
            "set the VLANs in Proxmox VE instead, or delete the port with its guest"}}},
    {.given = "switch lan nodes=n1\nfirewall web", .change = "port vnet0 nodes=n1 switch=lan type=existing firewall=web",
        .state = HOST "link vnet0 tap up=1", .says = {
        {"W field-missing", "/docs/0/spec/guest_mac",
            "port n1/vnet0 cannot follow its guest",
            "libvirt gives a restarted guest another interface, which then has no firewall",
            "set the port's guest MAC address"}}},
    {.given = "switch lan nodes=n1", .change = "port lo nodes=n1 switch=lan type=existing", .says = {
        {"ref-kind", "/docs/0/name",
            "lo cannot be attached to switch lan",
            "lo is the loopback interface of n1",
            "choose the interface of a VM or container; see: karctl nic list --node n1"}}},
    {.given = "switch lan nodes=n1", .change = "port virbr0 nodes=n1 switch=lan type=existing", .state = HOST "link virbr0 bridge up=1", .says = {
        {"ref-kind", "/docs/0/name",
            "virbr0 cannot be attached to switch lan",
            "virbr0 is itself a bridge",
            "choose the interface of a VM or container; see: karctl nic list --node n1"}}},
    {.given = "switch lan nodes=n1", .change = "port vnet0 nodes=n1 switch=lan type=existing",
        .state = HOST "link virbr0 bridge up=1\nlink vnet0 tap up=1 master=virbr0", .says = {
        {"uplink-taken", "/docs/0/name",
            "vnet0 is attached elsewhere on n1",
            "vnet0 is a port of virbr0, which kar does not manage",
            "remove vnet0 from virbr0 first: ip link set vnet0 nomaster"}}},

    {.given = "switch lan nodes=n1", .change = "port vnet0 nodes=n1 switch=lan type=existing mtu=9001", .state = HOST "link vnet0 tap up=1", .says = {
        {"field-range", "/docs/0/spec/mtu",
            "MTU 9001 does not fit vnet0",
            "the driver of vnet0 supports MTUs from 68 to 9000",
            "choose an MTU in this range; see: karctl nic show vnet0 --node n1"}}},
    {.change = "switch lan nodes=n1 uplink=eth1,eth2 adopt=true",
        .state = HOST "link eth2 nic up=1 master=lan\nlink lan bridge up=1", .says = {
        {"W confirm-needed", "/docs/0/spec/uplink",
            "switch n1/lan can form a loop on n1",
            "STP is off; if the uplinks reach the same network, broadcasts circulate and overload it",
            "enable stp, use a bond for redundant links, or accept this if the networks are separate; repeat with --yes"}}},
    {.change = "switch lan nodes=n1 uplink=eth2,eth3 adopt=true",
        .state = HOST "link eth2 nic up=1 master=lan\nlink eth3 nic up=1 master=lan\nlink lan bridge up=1"},
    {.change = "switch lan nodes=n1 uplink=eth2 vlan_filtering=true native_vlan=20",
        .state = HOST "link eth2 nic up=1\naddr eth2 10.1.0.1/24", .says = {
        {"W confirm-needed", "/docs/0/spec/native_vlan",
            "the addresses of eth2 leave the untagged network on n1",
            "the host's addresses on a switch are in VLAN 1, which is no longer the native VLAN",
            "in the same change, move them to a VLAN with the parent lan and the tag 20; repeat with --yes"}}},
    {.change = "switch lan nodes=n1 uplink=eth1 vlan_filtering=true native_vlan=20"},
    {.change = "switch guests nodes=n1 subnet=192.0.2.128/25 nat=true nat_interfaces=eht1", .says = {
        {"address-taken", "/docs/0/spec/subnet",
            "subnet 192.0.2.128/25 of switch n1/guests overlaps a network of n1",
            "eth0 has 192.0.2.1/24, and the host reaches an address through only one of the two",
            "give the switch another subnet, or remove that address"},
        {"W ref-unknown", "/docs/0/spec/nat_interfaces",
            "n1 has no outside interface eht1", "guests can use it only once it exists", "check its name"}}},
    {.change = "switch lan nodes=n1 uplink=eth1 dhcp_range=192.0.2.100-192.0.2.199/24 "
               "static_leases=mac=02:00:00:00:00:01,address=192.0.2.1", .says = {
        {"address-taken", "/docs/0/spec/static_leases/0",
            "static lease 192.0.2.1 is an address of n1", "the guest would cut the host off",
            "give the lease another address"}}},
    {.given = "switch lan nodes=n1 uplink=eth1 adopt=true", .change = "port web nodes=n1 switch=lan mtu=1300",
        .state = "link eth1 nic up=1 master=lan\nlink lan bridge ours=A up=1 mtu=1500\naddr lan 192.0.2.1/24", .says = {
        {"W field-range", "/docs/0/spec/mtu",
            "port n1/web lowers the MTU of switch n1/lan from 1500 to 1300",
            "the host's own traffic uses this switch, as do the overlays on it, whose guests then lose their large packets",
            "set the MTU of the switch, so that it no longer follows its smallest port; run: karctl switch set n1/lan --mtu 1500"}}},
    {.given = "switch lan nodes=n1 uplink=eth1 adopt=true mtu=1500", .change = "port web nodes=n1 switch=lan mtu=1300",
        .state = "link eth1 nic up=1 master=lan\nlink lan bridge ours=A up=1 mtu=1500\naddr lan 192.0.2.1/24"},

    /* --- overlays --- */
    {.given = "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", .change = "overlay blue nodes=n1 vlan=storage", .says = {
        {"overlay-underlay", "/docs/0/spec/vlan",
            "vlan n1/storage is not active on n1",
            "interface storage does not exist",
            "repair the VLAN first; see: karctl vlan show n1/storage"}}},
    {.given = "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24", .change = "overlay blue endpoints=node=n1,vlan=storage;address=10.0.110.9",
        .state = HOST "link storage vlan ours=A parent=eth1 vlan.id=110 up=1", .no_link = "storage", .says = {
        {"overlay-underlay", "/docs/0/spec/endpoints/0/vlan",
            "vlan n1/storage is not active on n1",
            "the parent of storage has no link",
            "repair the VLAN first; see: karctl vlan show n1/storage"}}},
    {.change = "overlay blue nodes=n1 underlay=eth7", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "there is no interface eth7 on n1",
            "overlay n1/blue has this interface as its underlay",
            "choose another underlay interface; see: karctl nic list --node n1"}}},
    {.change = "overlay blue nodes=n1 underlay=eth1", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "eth1 has no static address on n1",
            "overlay n1/blue requires a static address for its endpoint",
            "give eth1 a static address; run: karctl nic set n1/eth1 --address ADDRESS/LENGTH"}}},
    {.change = "overlay blue nodes=n1 underlay=lo", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "lo has no static address on n1",
            "overlay n1/blue requires a static address for its endpoint",
            "add an address: ip address add ADDRESS/32 dev lo"}}},
    {.change = "overlay blue nodes=n1 underlay=dhcp0", .state = HOST "link dhcp0 nic up=1\naddr dhcp0 198.51.100.7/24", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "dhcp0 has no static address on n1",
            "the addresses of dhcp0 come from DHCP or router advertisements, and may change",
            "give dhcp0 a static address; run: karctl nic set n1/dhcp0 --address ADDRESS/LENGTH"}}},
    {.change = "overlay blue nodes=n1 underlay=eth2", .state = HOST "link eth2 nic up=0\naddr eth2 198.51.100.7/24", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "eth2 is inactive on n1",
            "eth2 is down",
            "bring the interface up (ip link set eth2 up), or choose another one; see: karctl nic list --node n1"}}},
    {.change = "overlay blue underlay=eth0 endpoints=node=n1,address=192.0.2.77;address=192.0.2.9", .says = {
        {"overlay-underlay", "/docs/0/spec/underlay",
            "192.0.2.77 is not an address of eth0 on n1",
            "overlay n1/blue uses this address for its endpoint",
            "omit the address, or choose one that eth0 has; see: karctl nic show eth0 --node n1"}}},
    {.change = "overlay blue nodes=n1 underlay=eth0 mtu=1451", .says = {
        {"overlay-underlay", "/docs/0/spec/mtu",
            "MTU 1451 of overlay n1/blue does not fit its underlay on n1",
            "eth0 has MTU 1500, and the tunnel adds 50 bytes",
            "set the overlay's MTU to auto, or raise that of eth0 to 1501; run: karctl nic set n1/eth0 --mtu 1501"}}},
    {.change = "overlay blue nodes=n1 underlay=eth0 vni=5000",
        .state = HOST "link vx-other vxlan up=1 vxlan.id=5000 vxlan.port=4789", .says = {
        {"vni-taken", "/docs/0/spec/vni",
            "VNI 5000 is taken on n1",
            "vx-other, which kar does not manage, uses this VNI on UDP port 4789",
            "choose another VNI or auto, or give overlay n1/blue another UDP port, such as 4790"}}},
    {.change = "overlay blue nodes=n1 underlay=eth0 vni=5000",
        .state = HOST "link vxlan_sys vxlan up=1 vxlan.id=0 vxlan.port=4789", .says = {
        {"in-use", "/docs/0/spec/port",
            "UDP port 4789 is taken on n1",
            "vxlan_sys, which kar does not manage, receives every VNI on this port (external mode)",
            "give overlay n1/blue another UDP port, such as 4790"}}},
    {.given = "nic eth1 nodes=n1 address=10.0.0.1/24", .change = "overlay blue nodes=n1 underlay=eth1 encapsulation=geneve",
        .state = HOST "link other vxlan up=1 vxlan.id=7 vxlan.port=6081", .says = {
        {"in-use", "/docs/0/spec/port",
            "UDP port 6081 is taken on n1",
            "other receives vxlan packets on this port",
            "give overlay n1/blue another UDP port, such as 6082"}}},
    {.given = "nic eth1 nodes=n1 address=10.0.0.1/24", .change = "overlay blue nodes=n1 underlay=eth1 encapsulation=gretap vni=7",
        .state = HOST "link gretap0 gretap up=0 vxlan.id=0\nlink other gretap up=1 vxlan.id=7", .says = {
        {"vni-taken", "/docs/0/spec/vni",
            "VNI 7 is taken on n1",
            "other, which kar does not manage, uses this GRE key",
            "choose another VNI or auto"}}},

    /* --- routes --- */
    {.change = "route all nodes=n1 to=0.0.0.0/0 via=192.0.2.254 metric=50",
        .state = HOST "route eth0 192.0.2.253 metric=50 proto=4\n", .says = {
        {"in-use", "/docs/0/spec/metric",
            "n1 already has a route to 0.0.0.0/0 with metric 50",
            "the existing route uses eth0, and kar does not manage it",
            "choose another metric, or delete the existing route: ip route delete 0.0.0.0/0 metric 50"}}},
    {.given = "set node n1 management=eth0", .change = "route all nodes=n1 to=0.0.0.0/0 via=10.0.1.1%eth1 metric=50",
        .state = HOST "route eth0 192.0.2.254 metric=100 proto=4\n", .says = {
        {"W management", "/docs/0/spec/metric",
            "eth0 is the management interface of n1",
            "the new route takes precedence over the route through this interface; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},
    {.change = "route lab nodes=n1 to=10.20.0.0/16 via=192.0.2.1", .says = {
        {"field-conflict", "/docs/0/spec/via",
            "next hop 192.0.2.1 of route n1/lab is n1 itself",
            "eth0 has that address",
            "use the address of the router"}}},
    {.given = "set node n1 management=eth0", .change = "route part nodes=n1 to=192.0.2.128/25 via=10.0.1.1%eth1", .says = {
        {"W management", "/docs/0/spec/to",
            "eth0 is the management interface of n1",
            "the new route redirects part of this interface's subnet; this may cut the node off",
            "choose another interface, or accept the risk; see: karctl nic list --node n1; repeat with --yes"}}},
};

static const struct validate_case validate_silent_cases[] = {
    {.change = "vlan storage nodes=n1 parent=eth1 tag=110 address=10.0.110.1/24\nswitch lan nodes=n1 uplink=storage\n"
               "overlay blue nodes=n1 vlan=storage\nport vm1 nodes=n1 switch=lan\nport later0 nodes=n1 switch=lan type=existing"},
    {.change = "port vm1 nodes=n1 switch=br0", .state = "link br0 bridge up=1"},
    {.change = "port vm1 nodes=n1 switch=br0 vlan=20", .state = "link br0 bridge up=1 bridge.vlan_filtering=1"},
    /* On another node nothing here is asked. */
    {.change = "vlan storage nodes=n2 parent=eth7 tag=110"},
    {.given = "set node n1 management=eth0", .change = "vlan storage nodes=n1 parent=eth0 tag=110"},
    {.given = "set node n1 management=eth0", .change = "switch lan nodes=n1 uplink=eth1"},
    /* What stands already is not judged for what it stands on. */
    {.given = "vlan storage nodes=n1 parent=eth1 tag=110", .change = "set vlan storage address=10.0.110.1/24",
        .state = HOST "link storage vlan ours=A parent=eth1 vlan.id=110 up=1", .no_link = "eth1"},
    {.given = "switch lan nodes=n1 uplink=eth1\nset node n1 management=eth1", .change = "set switch lan stp=true",
        .state = "link eth1 nic up=1 master=lan\nlink lan bridge ours=A up=1", .no_link = "eth1"},
    /* The far end of a port's own pair carries no mark, and is no reason against changing the port. */
    {.given = "switch lan nodes=n1\nport web nodes=n1 switch=lan type=veth", .change = "set port web mtu=1400",
        .state = HOST "link lan bridge ours=A up=1\nlink web veth ours=A up=1 master=lan veth.peer=web-gst\nlink web-gst veth veth.peer=web"},
    {.given = "switch lan nodes=n1", .change = "port vnet0 nodes=n1 switch=lan type=existing owner=web1",
        .state = "link vnet0 tap up=1 master=lan\nlink lan bridge ours=A up=1"},
    {.given = "set cluster kar vlan_tags_unique=parent", .change = "vlan storage nodes=n1 parent=eth1 tag=110",
        .state = HOST "link eth0.110 vlan parent=eth0 vlan.id=110 up=1"},
    {.change = "nic eth0 nodes=n1 address=192.0.2.1/24 gateway=192.0.2.254 mtu=9000"},
    {.change = "nic eth0 nodes=n1 gateway=192.0.2.254"},
    {.change = "nic eth1 nodes=n1 mtu=9000\nvlan storage nodes=n1 parent=eth1 tag=110 mtu=9000"},
    {.change = "overlay blue nodes=n1 underlay=eth0 mtu=1450"},
    {.change = "overlay blue nodes=n1 underlay=lo", .state = HOST "addr lo 203.0.113.1/32"},
    {.change = "nic eth1 nodes=n1 address=10.0.0.1/24\noverlay blue nodes=n1 underlay=eth1"},

    /* --- routes --- */
    {.given = "set node n1 management=eth0", .change = "route all nodes=n1 to=0.0.0.0/0 via=10.0.1.1%eth1 metric=200",
        .state = HOST "route eth0 192.0.2.254 metric=100 proto=4\n"},
    {.given = "set node n1 management=eth0", .change = "route all nodes=n1 to=0.0.0.0/0 via=192.0.2.253 metric=50",
        .state = HOST "route eth0 192.0.2.254 metric=100 proto=4\n"},
};
/* clang-format on */

#endif
