/* fields_tenant.c: the fields of routers, firewalls and projects. */
#include "schema/fields.h"

static const char *const exits[] = {"none", "host", NULL};
static const char *const accesses[] = {"allow", "block", NULL};
static const char *const peers[] = {"any", "none", NULL};
static const char *const scopes[] = {"inside", "outside", NULL};
static const char *const checks[] = {"tcp", "udp", "http", "ping", "none", NULL};
static const char *const affinities[] = {"none", "client", NULL};

/* clang-format off */
static const struct field forward_fields[] = {
    {"address", F_IP, PROJECT_SETS,
     .label = "outside address",
     .help = "outside address on the exit switch; without tcp and udp it is a floating address, which is translated "
             "in both directions; a load balancer may have an inside address; unset: the router's address, or the host's"},
    {"tcp", F_RANGE, PROJECT_SETS, {1, 65535},
     .label = "TCP port",
     .help = "outside TCP port, or a range whose ports lead to the same ports of the guest"},
    {"udp", F_RANGE, PROJECT_SETS, {1, 65535},
     .label = "UDP port",
     .help = "outside UDP port, or a range whose ports lead to the same ports of the guest"},
    {"to", F_TARGET, PROJECT_SETS,
     .label = "target",
     .help = "the guest, by the name of its port or by its address; then its TCP or UDP port, if that differs from "
             "a single outside port"},
    {"family", F_ENUM, PROJECT_SETS, .of = schema_ip_families,
     SINCE(0_4), .label = "IP family",
     .help = "which address of a named port is the target; unset: the family of the outside address, or else ipv4"},
    {"targets", F_TARGET, LIST | PROJECT_SETS,
     SINCE(0_4), .label = "balanced targets",
     .help = "instead of `to`: the guests among which a load balancer spreads new connections"},
    {"draining", F_TARGET, LIST | PROJECT_SETS,
     SINCE(0_5), .label = "draining targets",
     .help = "those of the targets that get no new connections; their open ones continue"},
    {"scope", F_ENUM, PROJECT_SETS, .of = scopes,
     SINCE(0_4), .label = "scope",
     .help = "inside: only guests reach the load balancer; outside: the exit has its address, too; unset: outside if "
             "the address is unset or in the subnet of the router's outside address"},
    {"check", F_ENUM, PROJECT_SETS, .of = checks,
     SINCE(0_4), .label = "health check",
     .help = "how a load balancer checks its targets; unset: http with check_path, udp if it has only a UDP port, "
             "or else tcp"},
    {"check_port", F_UINT, PROJECT_SETS, {1, 65535},
     SINCE(0_4), .label = "health check port",
     .help = "port of the health check; unset: that of each target"},
    {"check_path", F_TEXT, PROJECT_SETS, {1, 255},
     SINCE(0_4), .label = "health check path",
     .help = "path that an HTTP check requests; a status of 200 to 399 passes; unset: /"},
    {"affinity", F_ENUM, PROJECT_SETS, .of = affinities,
     SINCE(0_4), .label = "affinity",
     .help = "client: a load balancer sends all connections of a client address to one target; unset: none"},
    COMMENT_FIELD,
    END_OF_FIELDS,
};

static const struct field peer_prefix_fields[] = {
    {"peer", F_REF, REQUIRED | PROJECT_SETS | FIELD_CONSENT, .refs = K(ROUTER),
     .label = "peer",
     .help = "a router that is listed in `peers`"},
    {"prefixes", F_NET, REQUIRED | LIST | PROJECT_SETS,
     .label = "accepted prefixes",
     .help = "only those parts of the peer's subnets are routed that lie within these prefixes"},
    END_OF_FIELDS,
};

static const struct field assigned_peer_fields[] = {
    {"peer", F_REF, REQUIRED | FIELD_CONSENT, .refs = K(ROUTER),
     .label = "peer",
     .help = "a router that is listed in `peers`"},
    {"id", F_TEXT, REQUIRED, {1, 64},
     .label = "ID",
     .help = "the ID of the router to which the consent was given"},
    END_OF_FIELDS,
};

const struct field router_fields[] = {
    {"exit", F_REF, SCOPED | PROJECT_SETS, .of = exits, .refs = K(SWITCH), DEFAULT_TEXT("none"), .acts = "a veth pair",
     .label = "exit",
     .help = "how guests reach the outside: none, host (by the host's routes and addresses), or the name of a switch"},
    {"host_networks", F_ENUM, SCOPED | PROJECT_SEES, .of = accesses, .acts = "nftables table inet kar",
     SINCE(0_4), .label = "access to host networks",
     .help = "whether guests may connect to the subnets in which any node has an address, such as the management "
             "network; a new router gets block, and a document without the field keeps the value; unset: allow"},
    {"exit_nodes", F_NODE, LIST | SCOPED | PROJECT_SEES, .acts = "the default route of the VRF",
     .label = "exit nodes", .group = GROUP_EXIT,
     .help = "nodes that can be the exit, in order of preference; one is active at a time; unset with `exit: host`: "
             "each node is the exit of its own guests"},
    {"address", F_PREFIX, LIST | SCOPED | PROJECT_SETS, .acts = "RTM_NEWADDR on the active exit node",
     .label = "outside addresses", .group = GROUP_EXIT,
     .help = "the router's IPv4 address, IPv6 address, or both, on the exit switch"},
    {"gateway", F_IP, LIST | SCOPED | PROJECT_SEES, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     .label = "outside gateways", .group = GROUP_EXIT,
     .help = "next hop on the exit switch, one for each IP family"},
    {"nat", F_BOOL, SCOPED | PROJECT_SEES, DEFAULT_BOOL(true), .acts = "nftables table inet kar",
     .label = "source NAT", .group = GROUP_EXIT,
     .help = "translate the guests' addresses at the exit; false needs an exit switch, and routes to the subnets on "
             "the outside"},
    {"announce", F_BOOL, SCOPED | PROJECT_SEES, DEFAULT_BOOL(false), .acts = "RTM_NEWROUTE with metric 8600",
     SINCE(0_4), .label = "announce by BGP", .group = GROUP_EXIT,
     .help = "offer the outside addresses, and without NAT the subnets, to FRR on the exit nodes; needs an exit switch"},
    {"forwards", F_STRUCT, LIST | SCOPED | PROJECT_SETS, .fields = forward_fields, .acts = "nftables table inet kar",
     .label = "port forwards and floating addresses", .group = GROUP_EXIT,
     .help = "outside ports or whole addresses that lead to guests; with `exit: host` only ports, which are opened on "
             "the guest's node; an entry with `targets` is a load balancer"},
    {"peers", F_REF, LIST | SCOPED | PROJECT_SETS | FIELD_CONSENT, .refs = K(ROUTER), .acts = "a veth pair",
     SINCE(0_4), .label = "peers", .group = GROUP_ADVANCED,
     .help = "routers whose subnets the guests reach, and are reached from, if these list this router too; that of "
             "another project is written as PROJECT.NAME"},
    {"peer_prefixes", F_STRUCT, LIST | SCOPED | PROJECT_SETS, .fields = peer_prefix_fields, .acts = "the routes of the VRF",
     SINCE(0_5), .label = "prefixes accepted from peers", .group = GROUP_ADVANCED,
     .help = "limits what is routed to a peer; from a peer without an entry, all present and later subnets are accepted"},
    {"assigned_peers", F_STRUCT, LIST | READ_ONLY | SCOPED, .fields = assigned_peer_fields, .acts = "a veth pair",
     SINCE(0_5), .label = "identities of peers", .group = GROUP_ADVANCED,
     .help = "which routers of other projects the names in `peers` mean; a later router of such a name is no peer"},
    {"dns", F_IP, LIST | SCOPED,
     .label = "upstream DNS servers", .group = GROUP_ADVANCED,
     .help = "name servers for names outside the tenant; unset: those of the host, or none with `exit: none`"},
    {"connections_max", F_UINT, SCOPED | PROJECT_SEES, {0, 4194304}, .acts = "nftables tables bridge kar and inet kar",
     SINCE_ON_NODE(0_4), .label = "connection limit", .group = GROUP_ADVANCED,
     .help = "tracked connections of all guests on each node, rounded up to a power of two of at least 128; 0: no "
             "limit; unset: a quarter of the node's conntrack table, or an eighth for all routers of a project"},
    {"resolve_pps", F_UINT, SCOPED | PROJECT_SEES, {16, 1000000}, .unit = "pps", .acts = "nftables tables bridge kar and inet kar",
     SINCE_ON_NODE(0_4), .label = "address resolution limit", .group = GROUP_ADVANCED,
     .help = "unknown addresses per second that each node resolves for the guests by ARP or neighbour discovery; "
             "unset: 64"},
    {"vni", F_VNI, IMMUTABLE | RECREATES | SCOPED | PROJECT_SEES, {1, VNI_MAX}, DEFAULT_TEXT("auto"), .acts = "IFLA_VXLAN_ID",
     .label = "VNI", .group = GROUP_ADVANCED,
     .help = "VNI of the traffic to and from exit nodes, unique in the cluster: auto, the name of a VNI pool, or a number"},
    PROJECT_FIELD,
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

#define PROTOCOL_FIELDS \
    {"tcp", F_PORTS, PROJECT_SETS, {1, 65535}, \
     .label = "TCP ports", \
     .help = "TCP destination ports; a rule without tcp, udp, icmp and protocol allows all protocols"}, \
    {"udp", F_PORTS, PROJECT_SETS, {1, 65535}, \
     .label = "UDP ports", \
     .help = "UDP destination ports"}, \
    {"icmp", F_BOOL, PROJECT_SETS, \
     .label = "ICMP", \
     .help = "allow ICMP and ICMPv6, such as ping"}, \
    {"protocol", F_UINT, LIST | PROJECT_SETS, {1, 255}, \
     SINCE(0_4), .label = "other protocols", \
     .help = "other IP protocols, by number or by a name such as esp, ah, gre, ipip, ospf, sctp or vrrp"}
#define EXCEPT_FIELD \
    {"except", F_PEER, LIST | PROJECT_SETS, \
     SINCE(0_4), .label = "exceptions", \
     .help = "addresses and subnets that this rule leaves out; another rule can still allow them"}

static const struct field in_fields[] = {
    PROTOCOL_FIELDS,
    {"from", F_PEER, LIST | PROJECT_SETS, .of = peers, .refs = K(OVERLAY) | K(FIREWALL),
     .label = "sources",
     .help = "addresses, subnets, overlays (their subnets) or firewalls (the addresses of their ports); unset: any"},
    EXCEPT_FIELD,
    COMMENT_FIELD,
    END_OF_FIELDS,
};

static const struct field out_fields[] = {
    PROTOCOL_FIELDS,
    {"to", F_PEER, LIST | PROJECT_SETS, .of = peers, .refs = K(OVERLAY) | K(FIREWALL),
     .label = "destinations",
     .help = "addresses, subnets, overlays (their subnets) or firewalls (the addresses of their ports); unset: any"},
    EXCEPT_FIELD,
    COMMENT_FIELD,
    END_OF_FIELDS,
};

const struct field firewall_fields[] = {
    {"in", F_STRUCT, LIST | SCOPED | PROJECT_SETS, .fields = in_fields, .acts = "nftables table bridge kar",
     .label = "inbound rules",
     .help = "connections that may be opened to the guest; unset: none"},
    {"out", F_STRUCT, LIST | SCOPED | PROJECT_SETS, .fields = out_fields, .acts = "nftables table bridge kar",
     .label = "outbound rules",
     .help = "connections that the guest may open; all, if none of its firewalls has such rules; the rule `to: none` "
             "allows nothing"},
    PROJECT_FIELD,
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};

const struct field project_fields[] = {
    {"vlan", F_REF, SCOPED, .refs = K(VLAN),
     .label = "underlay VLAN",
     .help = "VLAN that carries the tunnels of new overlays"},
    {"underlay", F_REF, SCOPED, .refs = K_UNDERLAYS,
     .label = "underlay interface",
     .help = "underlay interface of new overlays, instead of a VLAN"},
    {"encrypt", F_BOOL, SCOPED | PROJECT_SEES, DEFAULT_BOOL(false),
     .label = "encrypt with WireGuard",
     .help = "encrypt the tunnels of the project's overlays"},
    {"exit", F_REF, SCOPED | PROJECT_SEES, .of = exits, .refs = K(SWITCH), DEFAULT_TEXT("none"),
     .label = "exit",
     .help = "the exit that the project's routers may use, and that new ones get: none, host, or the name of a switch"},
    {"exit_nodes", F_NODE, LIST | SCOPED | PROJECT_SEES,
     .label = "exit nodes", .group = GROUP_EXIT,
     .help = "exit nodes of the project's routers, in order of preference"},
    {"addresses", F_NET, LIST | SCOPED | PROJECT_SEES,
     .label = "outside addresses", .group = GROUP_EXIT,
     .help = "prefixes from which the project takes the addresses of its routers, its floating addresses, and its "
             "subnets without NAT; several projects can share one"},
    {"gateway", F_PREFIX, LIST | SCOPED | PROJECT_SEES,
     .label = "outside gateways", .group = GROUP_EXIT,
     .help = "next hop on the exit switch with the prefix length of its subnet, one for each IP family; unset: the "
             "routers have no gateway, and the subnet is the first of the outside addresses"},
    {"host_ports", F_PORTS, SCOPED | PROJECT_SEES, {1, 65535},
     .label = "ports of the hosts", .group = GROUP_EXIT,
     .help = "TCP and UDP ports of the hosts that routers with `exit: host` may forward; unset: none"},
    {"quota", F_UINT, MAP | SCOPED | PROJECT_SEES, {0, 1000000},
     .label = "quotas",
     .help = "the most that the project's tokens may create; unset: routers=4, overlays=16, ports=256, firewalls=32, "
             "rules=1024, matches=8192, forwards=256, routes=256, addresses=16"},
    {"changes_per_minute", F_UINT, SCOPED | PROJECT_SEES, {1, 1000000}, DEFAULT_INT(120),
     .label = "changes per minute", .group = GROUP_SECURITY,
     .help = "changes per minute that each node accepts from the project"},
    {"rate_mbit", F_UINT, SCOPED | PROJECT_SEES, {1, 400000}, .unit = "Mbit/s",
     .label = "rate limit of each port", .group = GROUP_SECURITY,
     .help = "bandwidth limit of the project's ports; unset: no limit"},
    {"connections_max", F_UINT, SCOPED | PROJECT_SEES, {0, 4194304},
     .label = "connection limit of each router", .group = GROUP_SECURITY,
     .help = "tracked connections of each of the project's routers on each node; unset: they share an eighth of the "
             "node's conntrack table"},
    ANNOTATION_FIELDS,
    END_OF_FIELDS,
};
/* clang-format on */
