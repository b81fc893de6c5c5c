/* fields_nic.c: the fields of NICs. */
#include "schema/fields.h"

/* clang-format off */
const struct field nic_fields[] = {
    {"mtu", F_UINT, PER_NODE, {MTU_MIN, MTU_MAX}, .unit = "bytes", .acts = "IFLA_MTU",
     .label = "MTU",
     .help = "MTU, at least 1280 for IPv6; the original value is restored when the object is deleted"},
    {"address", F_PREFIX, LIST | PER_NODE, .acts = "RTM_NEWADDR, IFA_LOCAL",
     .label = "IP addresses",
     .help = "static addresses with prefix length, in addition to the interface's existing ones"},
    POOL_FIELDS,
    PEER_FIELD(PER_NODE),
    {"dhcp", F_BOOL, PER_NODE, DEFAULT_BOOL(false), .acts = "RTM_NEWADDR, by udhcpc(8)",
     .label = "DHCP",
     .help = "get the address and gateway by DHCP instead of setting a static address"},
    {"gateway", F_IP, PER_NODE, .acts = "RTM_NEWROUTE, RTA_GATEWAY",
     .label = "gateway",
     .help = "next hop of a default route through this interface, metric 1024"},
    GATEWAY6_FIELD(PER_NODE),
    ONLINK_FIELD(PER_NODE),
    FORWARDING_FIELD(PER_NODE),
    DNS_FIELDS(PER_NODE),
    END_OF_FIELDS,
};
/* clang-format on */
