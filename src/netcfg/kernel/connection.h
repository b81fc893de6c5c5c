/* connection.h: which tracked connections no longer fit a router's exit. Pure.
 *
 * Linux translates a connection as it did its first packet, and every packet keeps the entry alive.
 * After a failover, a flow that never pauses would therefore never recover. */
#ifndef KAR_NETCFG_CONNECTION_H
#define KAR_NETCFG_CONNECTION_H

#include "base/addr.h"

struct connection {
    uint16_t zone;
    struct ip source, destination; /* of its first packet */
    struct ip reply_destination;
    bool snat, dnat;
};

struct prefix_list {
    struct prefix *v;
    size_t n, cap;
};

struct exit_zone {
    uint16_t zone;
    bool nat;                     /* this node translates the sources of the router's guests */
    struct prefix_list subnets;   /* of the guests */
    struct prefix_list addresses; /* that the exit has on this node */
};

struct stale_filter {
    struct exit_zone *v;
    size_t n, cap;
};

bool connection_is_stale(const struct stale_filter *f, const struct connection *c);

#endif
