/* opening.h: the packets that a new rule must accept to lift an objection. Pure, and private to
 * foreign/.
 *
 * An opening covers a whole interface only if it is a tenant's, where kar's own rules protect the
 * host. Where the host is the gateway of a switch, it covers forwarding, and only single services
 * of the host. */
#ifndef KAR_NETCFG_FOREIGN_OPENING_H
#define KAR_NETCFG_FOREIGN_OPENING_H

#include "netcfg/foreign/crossing.h"

struct opening {
    char in[IFNAME_BYTES], out[IFNAME_BYTES]; /* "": any; a final '+' is a wildcard */
    char src[PREFIX_TEXT], dst[PREFIX_TEXT];  /* "": any */
    uint8_t protocol;                         /* 0: any */
    uint16_t port;                            /* 0: any */
    bool is_source_port;
};

/* Both return false if no rule would be safe. */
bool opening_of(const struct objection *o, struct opening *ret);
/* With addresses in place of interfaces, for a firewall that cannot name those. */
bool opening_by_address(const struct objection *o, struct opening *ret);

#endif
