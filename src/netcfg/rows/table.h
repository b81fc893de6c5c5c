/* table.h: the row types: all kernel state that kar manages, except links.
 *
 * A line here generates the type's struct, its list in struct netstate and its two operations. The
 * rest of a type is in row_NAME.c (row.h) and in its driver (docs/internals/new-kind.md). */
#ifndef KAR_NETCFG_ROWS_TABLE_H
#define KAR_NETCFG_ROWS_TABLE_H

#include "base/addr.h"
#include "base/id.h"
#include "netcfg/rows/qdisc.h"

/* One of several routers that share the packets of a route. */
struct nethop {
    struct ip via;
    char link[IFNAME_BYTES];
    uint16_t weight; /* 0 stands for 1 */
    bool onlink;
    char home[IFNAME_BYTES]; /* as `home` of the route, for this hop */
};
enum { MORE_HOPS_MAX = 7 }; /* of a route, beside the first */

/* Of addresses and routes that are ours; registered nowhere, shown by ip as a number. */
enum { NET_PROTO = 86 };
/* Of a route that stands in for an advertised one until the next router advertisement. */
enum { NET_PROTO_INTERIM = 87 };
/* Of an address that kar added to an adopted interface, and that stays when that is released. */
enum { NET_PROTO_ADOPTED = 88 };

/* The kernel's own message about a row that another program made, without the netlink header. The
 * driver sends it again with only the interface replaced. n == 0: the row's members say it all. */
enum { NETMESSAGE_BYTES = 252 };
struct netmessage {
    uint32_t n;
    uint32_t read_s; /* monotonic clock: lifetimes count from here */
    uint8_t b[NETMESSAGE_BYTES];
};

/* Their numbers are the journal's, and the order in which they are added. */
enum entry_type { ENTRY_NEXTHOP, ENTRY_NEXTHOP_GROUP, ENTRY_NEIGHBOUR, ENTRY_RULE, ENTRY_TYPES };
enum { ENTRY_TEXT = 72 };

/* IFA_PROTO of the IPv6 addresses that the kernel configures (IFAPROT_KERNEL_…, since 5.18). */
enum { ADDR_PROTO_ADVERTISED = 2, ADDR_PROTO_LINK_LOCAL = 3 };

/* Their numbers are the journal's. Endpoints sort first, so that they are accepted before their VNI
 * is restricted even where a transaction has to be split. */
enum filter_role {
    FILTER_ENDPOINT, /* a tunnel may exchange packets with `peer`, over `underlay` */
    FILTER_VNI,      /* and with no other; `peer` has only its family */
    FILTER_ISOLATE,  /* the host neither receives from this switch nor routes for it */
    FILTER_ROLES
};

enum { ELEMENT_KEY_BYTES = 64, ELEMENT_DATA_BYTES = 32 };

/* Their numbers are the journal's. */
enum traffic_role {
    TRAFFIC_LIMIT,      /* the link sends at most `rate` */
    TRAFFIC_MIRROR_IN,  /* `target` sends a copy of what the link receives */
    TRAFFIC_MIRROR_OUT, /* and of what it sends */
    TRAFFIC_REDIRECT,   /* what the link receives passes the queue of `target`, an IFB device */
    TRAFFIC_GATE,       /* the link sends IP packets only if they have `mark` */
    TRAFFIC_QDISC,      /* the root qdisc of a link without a limit is `qdisc` */
    /* Only actual: qdiscs of other programs, which kar leaves alone. */
    TRAFFIC_FOREIGN_ROOT, /* of a kind that may limit the rate */
    TRAFFIC_FOREIGN_INGRESS,
    TRAFFIC_ROLES
};
enum { TRAFFIC_FOREIGN_ROLES = 1U << TRAFFIC_FOREIGN_ROOT | 1U << TRAFFIC_FOREIGN_INGRESS };
enum { TRAFFIC_FIRST_PRIORITY = 8600 }; /* of kar's tc filters, plus the role */

enum forwarding_role {
    FORWARDING_HOST, /* the setting of the whole host */
    FORWARDING_LINK, /* that of one of its interfaces */
    /* Only desired: the needs from which those follow, the narrowest first. */
    FORWARDING_WITHIN,   /* between kar's own links */
    FORWARDING_OUTSIDE,  /* from the interfaces with a default route */
    FORWARDING_ANYWHERE, /* from all with an address */
};

/* A setting of a NIC: a number in w[0], a MAC address in the first bytes, or a mask of CPUs. */
enum { SETTING_CPUS_MAX = 864 }; /* the mask's text is one argument of a request to kard-helper */
struct setting_value {
    uint32_t w[SETTING_CPUS_MAX / 32];
};

/* The kernel interfaces through which rows are read and written. */
enum row_driver { ROW_DRIVER_RTNL, ROW_DRIVER_NFT, ROW_DRIVER_WG, ROW_DRIVER_DEVICE, ROW_DRIVERS };

/* clang-format off */
/* NAME, name, list in struct netstate, driver, members of struct netNAME after those of row_head.
 * A plan adds rows in the order of the table and deletes them in reverse. */
#define ROW_TABLE(X) \
    /* kar's nftables tables, at most one row. Not intact: incomplete, edited or of another version. */ \
    X(RULESET, ruleset, rulesets, NFT, bool intact; uint32_t parts; /* nftables/part.h */) \
    /* An entry of the packet filter for a tunnel or a switch. Key: link and all members. */ \
    X(FILTER, filter, filters, NFT, \
        enum filter_role role; \
        uint16_t port; \
        uint32_t vni; \
        struct ip peer; \
        char underlay[IFNAME_BYTES]; /* empty: any interface, as routes decide */) \
    /* An element of a set or map of a part (nftables/element.h). Key: all but the timeout. */ \
    X(ELEMENT, element, elements, NFT, \
        uint8_t part, set; \
        uint8_t key[ELEMENT_KEY_BYTES], last[ELEMENT_KEY_BYTES]; /* last: of a range, else zero */ \
        uint8_t data[ELEMENT_DATA_BYTES]; \
        uint32_t limit;     /* packets per second; 0: none */ \
        uint32_t timeout_s; /* 0: none. Never compared */) \
    /* Traffic control on a link. Key: link, role. */ \
    X(TRAFFIC, traffic, traffics, RTNL, \
        enum traffic_role role; \
        uint64_t rate;             /* TRAFFIC_LIMIT: bytes per second */ \
        uint32_t mark; \
        enum qdisc qdisc; \
        char target[IFNAME_BYTES]; /* of a mirror or redirect; actual: empty if that link is gone */) \
    /* Forwarding of an IP family is on (host/forwarding.h). Key: family, role, interface. */ \
    X(FORWARDING, forwarding, forwardings, RTNL, \
        uint8_t family; \
        enum forwarding_role role; \
        char interface[IFNAME_BYTES]; \
        bool borrowed; /* kar has turned it on for guests only, and turns it off again */) \
    /* The policy rule that looks up a VRF's table before the host's own addresses. Key: family. */ \
    X(VRF_RULE, vrf_rule, vrf_rules, RTNL, uint8_t family; bool misplaced; /* actual */) \
    /* The unreachable default route that ends the lookup in a VRF's table. Key: link (which \
     * netunreachable_of derives from the table) and family. */ \
    X(UNREACHABLE, unreachable, unreachables, RTNL, uint8_t family; uint32_t table;) \
    /* A route that discards packets, ours or the administrator's. Key: dst, table, metric. */ \
    X(DISCARD, discard, discards, RTNL, \
        struct prefix dst; \
        uint32_t table, metric; \
        uint8_t type; /* RTN_BLACKHOLE to RTN_THROW */ \
        uint8_t proto; \
        bool supersedes; /* desired: as of a route */ \
        bool replaces;   /* of an operation: in place of the row with this key */) \
    /* A policy rule, except the kernel's own and those of VRFs. Key: all but the last two. */ \
    X(RULE, rule, rules, RTNL, \
        uint8_t family; \
        uint32_t priority; \
        struct prefix from, to; /* zero: any */ \
        char iif[IFNAME_BYTES], oif[IFNAME_BYTES]; \
        uint32_t mark, mask; \
        bool invert; \
        uint8_t action;   /* FR_ACT_… */ \
        uint32_t table; \
        uint8_t suppress; /* 1 + the longest prefix that is ignored; 0: none */ \
        bool has_more;    /* actual: has selectors or options beyond these */ \
        uint8_t proto; \
        bool supersedes;  /* desired: as of a route */ \
        uint32_t order;   /* actual: its position in the kernel's list. Never compared */) \
    /* A VLAN of a bridge port, or of the bridge itself. Key: link, vid. */ \
    X(VLAN, vlan, vlans, RTNL, uint16_t vid; bool pvid, untagged, self;) \
    /* Only in operations: an addition copies the sysctls of `from`; a deletion saves those of a \
     * link that is about to be recreated, for an addition whose `from` is the link itself. */ \
    X(SYSCTL, sysctl, sysctls, RTNL, \
        char from[IFNAME_BYTES]; \
        bool advertised; /* the link must accept router advertisements */ \
        uint32_t metric; /* of its advertised default route; 0: none */ \
        struct ip token; /* interface identifier for SLAAC; family 0: from the MAC address */) \
    /* A sysctl of an interface that serves guests (rows/tunables.h). Key: link, id. */ \
    X(TUNABLE, tunable, tunables, RTNL, \
        uint8_t id, value; \
        uint8_t initial; /* actual: what a new interface has */) \
    /* The settings of kar's WireGuard interface, or one of its peers. Key: link, a peer's key. */ \
    X(WIREGUARD, wireguard, wireguards, WG, \
        bool is_peer; \
        uint8_t key[32];      /* public */ \
        uint16_t port;        /* on which the interface or the peer listens */ \
        uint16_t keepalive_s; /* to a peer across NAT; else 0 */ \
        struct ip endpoint;   /* the peer's address on the underlay, or its public one */ \
        struct ip allowed;    /* and inside WireGuard */ \
        bool altered;         /* actual: has a setting that kar does not make */ \
        uint32_t handshake_s; /* actual: wall clock of the last one; 0: none. Never compared */ \
        uint32_t received;    /* actual: bytes, modulo 2^32. Never compared */ \
        struct ip roamed;     /* actual: where it has moved, if only to another port. Never compared */) \
    /* A setting of a NIC's driver or queues (device/settings.h). Key: link, id, index. */ \
    X(SETTING, setting, settings, DEVICE, \
        uint16_t id, index;         /* enum setting_id; the queue, interrupt or virtual function */ \
        struct setting_value value; /* of a feature: whether it is requested */ \
        uint32_t max;               /* actual; 0: not known */ \
        bool fixed, active;         /* actual, of a feature */ \
        bool rounded;               /* actual: `value` is what the driver made of `asked` */ \
        bool restores;              /* of a deletion: `value` is the original one */ \
        struct setting_value asked;) \
    /* An address. Key: link, prefix, peer. */ \
    X(ADDR, addr, addrs, RTNL, \
        struct prefix prefix; \
        struct ip peer;                /* point-to-point: prefix.len is the peer's; family 0: none */ \
        uint8_t proto;                 /* IFA_PROTO: NET_PROTO where it is ours */ \
        bool claimed;                  /* actual: ours although its protocol differs */ \
        bool replaces;                 /* of an operation: updates the existing address */ \
        bool no_prefix_route;          /* actual: the kernel adds no route to its subnet */ \
        bool dynamic;                  /* has a lifetime (DHCP, SLAAC) */ \
        bool secondary;                /* actual: goes with the first IPv4 address of its subnet */ \
        uint32_t valid_s, preferred_s; /* the lifetime that is left; 0: no end. Never compared */ \
        char home[IFNAME_BYTES];       /* desired: the host's own, of this interface (hostrows.h) */ \
        bool leased;                   /* of such a one: an IPv4 lease, renewed on the switch */ \
        bool joined_later;             /* desired: `home` joined a bond that had other members */ \
        bool temporary;                /* an IPv6 privacy address */ \
        uint8_t label_name_bytes;      /* its label begins with the link's name, of this length */ \
        uint32_t order;                /* adding a link's addresses in this order keeps their rank */ \
        struct netmessage message;) \
    /* A forwarding entry of a VXLAN device. Key: all members. */ \
    X(FDB, fdb, fdb, RTNL, \
        struct mac mac; /* zero: head-end replication */ \
        struct ip dst; \
        uint16_t port;  /* 0: the device's */ \
        uint32_t via;   /* actual, encrypted: nonzero if it is not bound to the device's parent */ \
        uint32_t vni;   /* 0: the device's */) \
    X(NEIGH, neigh, neighs, RTNL, struct ip ip; struct mac mac;) /* Key: link, ip. */ \
    /* A nexthop object, static or proxy neighbour or policy rule of another program. A nexthop \
     * group has a row for each link of its members. Key: link, type, other, message. */ \
    X(ENTRY, entry, entries, RTNL, \
        enum entry_type type; \
        char other[IFNAME_BYTES]; /* the second interface of a rule that names two */ \
        char home[IFNAME_BYTES], other_home[IFNAME_BYTES]; /* desired: as of an address */ \
        char text[ENTRY_TEXT];    /* "nexthop 7", for messages */ \
        uint32_t order;           /* of a rule: its position in the kernel's list. Never compared */ \
        struct netmessage message;) \
    /* A route: ours (NET_PROTO), or one that the host's administrator, its DHCP client or a \
     * router advertisement set. Those of routing daemons are not read. \
     * Key: dst, table, metric, link; among those of other programs also selectors and next hops. */ \
    X(ROUTE, route, routes, RTNL, \
        struct prefix dst;       /* len 0: default */ \
        struct ip via;           /* family 0: the destination is on the link */ \
        struct ip src;           /* preferred source address; family 0: none */ \
        uint32_t table, metric; \
        uint8_t proto; \
        bool onlink;             /* the next hop is reached without an address of its subnet */ \
        uint16_t weight;         /* of the first hop */ \
        uint8_t more_n;          /* sorted (netroute_sort_hops), or as in the message */ \
        struct nethop more[MORE_HOPS_MAX]; \
        bool supersedes;         /* desired: other programs' copies are removed */ \
        bool leased;             /* desired: from kar's DHCP lease */ \
        bool fails_over;         /* desired: repeats another route (render/router_failover.h) */ \
        bool replaces;           /* of an operation: in place of ours to this dst, table and metric */ \
        char home[IFNAME_BYTES]; /* desired: the host's own, of this interface (hostrows.h) */ \
        struct prefix from;      /* of a source-specific route; len 0: none */ \
        uint8_t tos; \
        uint8_t type;            /* RTN_…, unless it is unicast: then 0 */ \
        int8_t preference;       /* actual: of an IPv6 router, from -1 (low) to 1 (high) */ \
        bool immovable;          /* too large to carry, or a next hop is down */ \
        uint32_t nexthop;        /* id of its nexthop object; 0: none */ \
        uint32_t expires_s;      /* 0: never. Never compared */ \
        int32_t order;           /* among routes in one place: added in this order, up to 0 in front */ \
        struct netmessage message;)

/* Every row begins with these. */
#define ROW_HEAD \
    char link[IFNAME_BYTES]; /* empty in a host-wide row */ \
    object_id owner;         /* desired: the object that wants it */
struct row_head { ROW_HEAD };

#define ROW_STRUCT(NAME, name, list, driver, ...) struct net##name { ROW_HEAD __VA_ARGS__ };
ROW_TABLE(ROW_STRUCT)

#define ROW_NUMBER(NAME, ...) ROW_##NAME,
enum row_kind {
    ROW_TABLE(ROW_NUMBER)
    ROW_KINDS
};
/* clang-format on */

struct row_list { /* rows of one type, whichever it is */
    void *v;
    size_t n, cap;
};

#endif
