/* fields_cluster.c: the fields of the cluster and its nodes. */
#include "schema/fields.h"

static const char *const tag_scopes[] = {"node", "parent", NULL};

/* clang-format off */
const struct field cluster_fields[] = {
    {"vni_range", F_RANGE, 0, {1, VNI_MAX}, DEFAULT_TEXT("4096-16777215"),
     .label = "automatic VNI range",
     .help = "range from which automatic VNIs are allocated"},
    {"vni_pools", F_RANGE, MAP, {1, VNI_MAX},
     .label = "VNI pools",
     .help = "named VNI ranges; an overlay whose vni names a pool gets a VNI from that pool"},
    {"subnet_pool", F_NET, LIST,
     SINCE(0_3), .label = "subnet pools",
     .help = "networks from which overlays with `subnet: auto` get a /24 and a /64; unset: 10.208.0.0/12, and a unique "
             "local /48 that is derived from the cluster"},
    {"switches_per_node_max", F_UINT, 0, {1, 4096}, DEFAULT_INT(100),
     .label = "maximum switches per node",
     .help = "maximum number of virtual switches on a node, including those of overlays without a router"},
    {"routed_overlays_per_node_max", F_UINT, 0, {1, 16384}, DEFAULT_INT(4096),
     SINCE_OPTIONAL(0_4), .label = "maximum routed overlays per node",
     .help = "maximum number of overlays with a router on a node"},
    {"vlan_tags_unique", F_ENUM, 0, .of = tag_scopes, DEFAULT_TEXT("node"),
     .label = "scope of VLAN tags",
     .help = "scope in which a VLAN tag must be unique: the node, or the parent interface"},
    {"probe_targets", F_IP, LIST,
     SINCE_OPTIONAL(0_2), .label = "probe targets",
     .help = "addresses to ping through a gateway that does not answer pings (the first four that are routed through "
             "it); the interface is active if one replies"},
    {"history_days", F_UINT, 0, {1, HISTORY_DAYS_MAX}, DEFAULT_INT(90),
     SINCE_OPTIONAL(0_2), .label = "days of history",
     .help = "days for which changes remain in the history and can be undone; older changes may be compacted"},
    {"history_mib", F_UINT, 0, {1, HISTORY_MIB_MAX}, DEFAULT_INT(8),
     SINCE_OPTIONAL(0_4), .label = "size of history",
     .help = "MiB of the newest changes that remain in the history; changes beyond that may be compacted before "
             "history_days have passed"},
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

const struct field node_fields[] = {
    {"key", F_KEY, READ_ONLY,
     .label = "identity key",
     .help = "Ed25519 public key that identifies the node"},
    {"session", F_TEXT, READ_ONLY, {0, SESSION_TEXT_MAX},
     .label = "session key",
     .help = "X25519 public session key and its signature by the identity key, in hexadecimal"},
    {"wireguard", F_TEXT, READ_ONLY, {0, 255},
     SINCE_OPTIONAL(0_3), .label = "WireGuard key",
     .help = "WireGuard public key and its signature by the identity key, in Base64; published when the node gets its "
             "first encrypted overlay"},
    {"addresses", F_TEXT, READ_ONLY | LIST, {0, ENDPOINT_TEXT_MAX},
     .label = "cluster addresses",
     .help = "addresses at which other nodes reach this node, with the port if it is not 8747"},
    {"host_addresses", F_TEXT, READ_ONLY | LIST, {0, 50},
     SINCE(0_3), .label = "host addresses",
     .help = "the host's addresses and underlay subnets, which no guest may reach through an exit; published while "
             "a router exists"},
    {"host_subnets", F_TEXT, READ_ONLY | LIST, {0, 50},
     SINCE_OPTIONAL(0_4), .label = "host subnets",
     .help = "the host's connected subnets, for routers with `host_networks: block`; published while a router exists"},
    {"underlays", F_TEXT, READ_ONLY | LIST, {0, 64},
     SINCE_OPTIONAL(0_4), .label = "underlay addresses",
     .help = "the host's own static address of each underlay interface that has none in kar, as INTERFACE=ADDRESS"},
    {"labels", F_TEXT, MAP, {0, 63},
     .label = "labels",
     .help = "labels by which objects select nodes, such as rack=a"},
    {"roles", F_IFNAME, MAP,
     .label = "interface roles",
     .help = "aliases for interfaces whose names differ between hosts (uplink=eno1); objects can refer to the alias. "
             "A NIC can also be given by its MAC address or PCI address (uplink=0000:03:00.0)"},
    {"devices", F_TEXT, READ_ONLY | LIST, {0, 40},
     SINCE(0_3), .label = "devices of roles",
     .help = "the current interface name for each MAC or PCI address in roles, as ADDRESS=NAME"},
    {"management", F_IFNAME, 0,
     .label = "management interface",
     .help = "preferred management interface, detected when unset; while it has no address, the interface "
             "with the node's address is used instead"},
    {"paused_until", F_TEXT, READ_ONLY, {0, PAUSED_UNTIL_MAX},
     SINCE_OPTIONAL(0_2), .label = "paused until",
     .help = "end of the node's pause"},
    {"paused_by", F_TEXT, READ_ONLY, {0, PAUSED_BY_MAX},
     SINCE_OPTIONAL(0_2), .label = "paused by",
     .help = "user who paused the node"},
    {"drained_at", F_TEXT, READ_ONLY, {0, PAUSED_UNTIL_MAX},
     SINCE(0_3), .label = "drained at",
     .help = "start of the node's maintenance"},
    {"drained_by", F_TEXT, READ_ONLY, {0, PAUSED_BY_MAX},
     SINCE(0_3), .label = "drained by",
     .help = "user who drained the node"},
    DESCRIPTION_FIELD,
    END_OF_FIELDS,
};
/* clang-format on */
