/* fields.h: what the field tables (fields_*.c) share. Only for src/schema.
 *
 * A row says only what holds for the field alone. What needs a second field, another object or the
 * kernel is checked in rules and netcfg/validate. */
#ifndef KAR_SCHEMA_FIELDS_H
#define KAR_SCHEMA_FIELDS_H

#include "schema/annotation.h"
#include "schema/schema.h"

extern const struct field cluster_fields[], node_fields[], nic_fields[], bond_fields[],
    vlan_fields[], loopback_fields[], route_fields[], rule_fields[], switch_fields[], vale_fields[],
    port_fields[], overlay_fields[], router_fields[], firewall_fields[], project_fields[];
extern const struct field static_lease_fields[];
extern const char *const schema_ip_families[], *const schema_on_off[];
extern const struct value schema_automatic_subnet;

/* The default of an overlay's field: that of `port` depends on the encapsulation, and those of
 * `learning` and `subnet` on the router. */
const struct value *overlay_field_default(const struct field *f, const struct value *spec);
/* The same for a switch, whose `subnet` depends on `nat`. */
const struct value *switch_field_default(const struct field *f, const struct value *spec);
/* The same for a bond. `hash_policy` has no default in its row, because clients omit a value that
 * equals it, and a new bond would then get another one (agent/draft/document_spec.c). */
const struct value *bond_field_default(const struct field *f);

/* The default of a row, as it is typed and as it is stored, from one token. */
#define DEFAULT_INT(x)                                        \
    .otherwise = #x, .otherwise_value = &(const struct value) \
    {                                                         \
        .type = VALUE_INT, .i = (x)                           \
    }
#define DEFAULT_BOOL(x)                                       \
    .otherwise = #x, .otherwise_value = &(const struct value) \
    {                                                         \
        .type = VALUE_BOOL, .b = (x)                          \
    }
#define DEFAULT_TEXT(x)                                            \
    .otherwise = (x), .otherwise_value = &(const struct value)     \
    {                                                              \
        .type = VALUE_TEXT, .s = (char *)(x), .s_n = sizeof(x) - 1 \
    }
#define END_OF_FIELDS \
    {                 \
        .name = NULL  \
    }

enum {
    REQUIRED = FIELD_REQUIRED,
    IMMUTABLE = FIELD_IMMUTABLE,
    PER_NODE = FIELD_PER_NODE,
    LIST = FIELD_LIST,
    MAP = FIELD_MAP,
    READ_ONLY = FIELD_READ_ONLY,
    RECREATES = FIELD_RECREATES,
    SCOPED = FIELD_SCOPED,
    BARE_SINGLE = FIELD_BARE_SINGLE,
    PROJECT_SETS = FIELD_PROJECT_SETS,
    PROJECT_SEES = FIELD_PROJECT_SEES,

    VNI_MAX = (1 << 24) - 1, /* 24 bits; 0 is refused: RFC 7348 leaves it to no segment of ours */
    VLAN_MAX = 4094,         /* 0 is priority only, 4095 reserved (IEEE 802.1Q) */
    MTU_MIN = 68,            /* RFC 791; the kernel's ETH_MIN_MTU */
    MTU_MAX = 65535,
    MIIMON_MAX = 10000, /* a member that is silent for longer is of no use */
    GATEWAY_METRIC_MAX = INT32_MAX,
    MIN_LINKS_MAX = 255,
    BOND_DELAY_MAX = 600000, /* milliseconds */
    BOOT_FILE_MAX = 254,     /* a DHCP option, less the terminating zero */
    TABLE_MAX = 1000000,     /* entries of a forwarding table, and seconds of ageing */
};

/* Headings in forms. */
#define GROUP_ADVANCED "Advanced"
#define GROUP_ROUTING "Routing and DNS"
#define GROUP_MONITORING "Link monitoring and failover"
#define GROUP_BALANCING "Load balancing and LACP"
#define GROUP_SPANNING_TREE "Spanning tree (STP)"
#define GROUP_VLANS "VLANs"
#define GROUP_GUEST "Guest addresses"
#define GROUP_SECURITY "Security and limits"
#define GROUP_EXIT "Exit settings"
#define GROUP_DHCP "NTP and network boot"
#define GROUP_NAT "NAT and port forwards"
#define GROUP_LEASES "DHCP server"
#define GROUP_BOOT "Network boot"
#define GROUP_TUNING "Performance"
/* field_is_annotation compares their addresses. */
extern const char GROUP_ANNOTATIONS[], LABEL_COMMENT[];

/* clang-format off */
/* The release that introduced a row, by the nodes that need it (level.h). */
#define SINCE(release) .since = {LEVEL_##release, SCOPE_ALL_NODES}
#define SINCE_ON_NODE(release) .since = {LEVEL_##release, SCOPE_ITS_NODES}
#define SINCE_OPTIONAL(release) .since = {LEVEL_##release, SCOPE_NO_NODES}

/* All nodes need the release: an older one refuses to edit an object with a field that it does not
 * know, and takes a firewall rule with such a member to allow nothing. */
#define DESCRIPTION_FIELD \
    {"description", F_TEXT, SCOPED | PROJECT_SETS, {0, ANNOTATION_TEXT_MAX}, \
     SINCE(0_4), .label = "description", .group = GROUP_ANNOTATIONS, \
     .help = "one line of free text, shown in lists"}
#define ANNOTATION_FIELDS \
    DESCRIPTION_FIELD, \
    {"labels", F_TEXT, MAP | SCOPED | PROJECT_SETS, {0, 63}, \
     SINCE(0_4), .label = "labels", .group = GROUP_ANNOTATIONS, \
     .help = "labels by which lists select objects, such as env=prod"}
#define PROJECT_FIELD \
    {"project", F_PROJECT, SCOPED | PROJECT_SEES, .refs = K(PROJECT), \
     SINCE(0_4), .label = "project", .group = GROUP_ADVANCED, \
     .help = "project whose tokens may see and change the object; unset: that of its router or overlay, or none"}
#define COMMENT_FIELD \
    {"comment", F_TEXT, PROJECT_SETS, {0, ANNOTATION_TEXT_MAX}, \
     SINCE(0_4), .label = LABEL_COMMENT, \
     .help = "one line of free text; entries that differ only in it count as the same"}

/* The same in all kinds that have a gateway. */
#define PEER_FIELD(flags) \
    {"peer", F_IP, LIST | (flags), .acts = "RTM_NEWADDR, IFA_ADDRESS", \
     SINCE_ON_NODE(0_3), .label = "point-to-point peers", .group = GROUP_ROUTING, \
     .help = "other end of a point-to-point address; the nth peer of an IP family belongs to the nth address " \
             "of that family, whose prefix length then applies to the peer"}
#define ASSIGNED_FIELD(flags) \
    {"assigned", F_PREFIX, READ_ONLY | LIST | PER_NODE | (flags), .acts = "RTM_NEWADDR, IFA_LOCAL", \
     SINCE_OPTIONAL(0_3), .label = "assigned addresses", \
     .help = "addresses that kar has assigned to each node; those in a document are used for nodes that have " \
             "none yet, if they are free"}
#define POOL_FIELDS \
    {"address_pool", F_POOL, LIST, .acts = "RTM_NEWADDR, IFA_LOCAL", \
     SINCE(0_3), .label = "address pools", \
     .help = "subnet, or range FIRST-LAST/LENGTH, from which every node without an address gets its own; " \
             "one address from each pool"}, \
    ASSIGNED_FIELD(0)
#define FORWARDING_FIELD(flags) \
    {"forwarding", F_ENUM, LIST | (flags), .of = schema_ip_families, .acts = "net.ipv4.conf.all.forwarding, net.ipv6.conf.all.forwarding", \
     SINCE_ON_NODE(0_3), .label = "IP forwarding", .group = GROUP_ROUTING, \
     .help = "turn on IP forwarding for the whole host and keep it on; unset: it is left as it is"}
#define GATEWAY6_FIELD(flags) \
    {"gateway6", F_IP, flags, .acts = "RTM_NEWROUTE, RTA_GATEWAY", \
     SINCE_ON_NODE(0_3), .label = "IPv6 gateway", .group = GROUP_ROUTING, \
     .help = "next hop of an IPv6 default route, in addition to an IPv4 gateway and with the same metric"}
#define GATEWAY_METRIC_FIELD(flags) \
    {"gateway_metric", F_UINT, flags, {1, GATEWAY_METRIC_MAX}, .acts = "RTA_PRIORITY", \
     SINCE_ON_NODE(0_4), .label = "gateway metric", .group = GROUP_ROUTING, \
     .help = "metric of the default routes and of routes from DHCP; the lowest wins; unset: 1024, plus the tag of a VLAN"}
#define ONLINK_FIELD(flags) \
    {"onlink", F_BOOL, flags, DEFAULT_BOOL(false), .acts = "RTNH_F_ONLINK", \
     SINCE_ON_NODE(0_3), .label = "on-link gateway", .group = GROUP_ROUTING, \
     .help = "the gateway is on this link although it is outside the subnet; implied by a /32 or /128 address"}

#define DNS_FIELDS(flags) \
    {"dns", F_IP, LIST | (flags), .acts = "systemd-resolved, resolvconf or /etc/resolv.conf", \
     SINCE_ON_NODE(0_3), .label = "DNS servers", .group = GROUP_ROUTING, \
     .help = "name servers, of which the first 8 are used; they replace those of a DHCP lease, an uplink or bond members"}, \
    {"dns_search", F_DOMAIN, LIST | (flags), .acts = "systemd-resolved, resolvconf or /etc/resolv.conf", \
     SINCE_ON_NODE(0_3), .label = "DNS search domains", .group = GROUP_ROUTING, \
     .help = "search domains, of which the first 8 are used; ~DOMAIN is a routing domain of systemd-resolved"}

#define LEASE_FIELDS \
    {"lease_s", F_UINT, 0, {20, 2592000}, DEFAULT_INT(3600), .unit = "s", \
     SINCE(0_5), .label = "lease time", .group = GROUP_LEASES, \
     .help = "how long a DHCP lease lasts unless its guest renews it"}, \
    {"leases_per_port", F_UINT, 0, {1, 8192}, .unit = "leases", \
     SINCE(0_5), .label = "leases per port", .group = GROUP_LEASES, \
     .help = "DHCP leases that the MAC addresses behind one guest interface may have; unset: 16, and at most a " \
             "quarter of the range"}, \
    {"static_leases", F_STRUCT, LIST, .fields = static_lease_fields, \
     SINCE(0_5), .label = "static leases", .group = GROUP_LEASES, \
     .help = "guests that always get the same address, inside or outside the range"}

#define BOOT_FIELDS(heading, server_note) \
    {"boot_server", F_IP, SCOPED | PROJECT_SETS, \
     SINCE_ON_NODE(0_4), .label = "boot server", .group = (heading), \
     .help = "IPv4 address of the TFTP server for network boot (DHCP next server and option 66)" server_note}, \
    {"boot_file", F_TEXT, SCOPED | PROJECT_SETS, {0, BOOT_FILE_MAX}, \
     SINCE_ON_NODE(0_4), .label = "boot file", .group = (heading), \
     .help = "file on the boot server, or URL, for BIOS and for PXE clients without a file of their own (DHCP option 67)"}, \
    {"boot_file_uefi", F_TEXT, SCOPED | PROJECT_SETS, {0, BOOT_FILE_MAX}, \
     SINCE_ON_NODE(0_4), .label = "UEFI boot file", .group = (heading), \
     .help = "file on the boot server for UEFI firmware that boots by PXE; unset: boot_file"}, \
    {"boot_file_http", F_TEXT, SCOPED | PROJECT_SETS, {0, BOOT_FILE_MAX}, \
     SINCE_ON_NODE(0_4), .label = "UEFI HTTP boot URL", .group = (heading), \
     .help = "URL of the program or ISO image for UEFI firmware that boots by HTTP"}, \
    {"boot_file_ipxe", F_TEXT, SCOPED | PROJECT_SETS, {0, BOOT_FILE_MAX}, \
     SINCE_ON_NODE(0_4), .label = "script for iPXE", .group = (heading), \
     .help = "URL or file on the boot server for iPXE, which QEMU's network cards run; unset: the file for its firmware"}
/* clang-format on */

#endif
