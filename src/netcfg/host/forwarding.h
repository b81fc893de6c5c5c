/* forwarding.h: IP forwarding on the host's own interfaces (docs/reference/sharing.md). Pure.
 *
 * Linux forwards by the setting of the interface on which a packet arrives. Where the host has left
 * that off and guests need it, kar *borrows* it: it writes a tagged value, and a fence drops all
 * that is not for guests (nftables/part_fence.c). The tag is the only record, so a value that
 * another program writes is that program's from then on.
 *
 * Before Linux 6.17, IPv6 has only the setting of the whole host, which kar borrows likewise. */
#ifndef KAR_NETCFG_FORWARDING_H
#define KAR_NETCFG_FORWARDING_H

#include "netcfg/host/borrow.h"

/* `interface` is "" unless the role is FORWARDING_LINK. */
struct netforwarding forwarding_row(
    enum forwarding_role role, uint8_t family, const char *interface);
/* NULL: the state has no such row. The state need not be sorted unless the role is FORWARDING_LINK.
 */
const struct netforwarding *forwarding_find(
    const struct netstate *s, enum forwarding_role role, uint8_t family, const char *interface);

/* --- forwarding_upgrade.c: version 0.5 turned forwarding on for the whole host --- */

enum old_forwarding {
    OLD_FORWARDING_NONE,
    OLD_FORWARDING_ENDS, /* only kar needs it */
    OLD_FORWARDING_KEPT, /* others may rely on it, so it stays with its fence until a reboot */
};

/* A saved value for this name, which no interface can have, records OLD_FORWARDING_KEPT. */
#define OLD_FORWARDING_KEPT_LINK "default"

/* Whether the host has an interface for which 0.5 let others forward. */
bool old_forwarding_may_be_used(const struct netstate *actual);
/* `loans` may be NULL. */
enum old_forwarding old_forwarding_of(
    const struct netstate *actual, const struct borrowed *loans, uint8_t family);
/* Whether 0.5 let the host route from and to this interface despite its address. */
bool old_forwarding_exempts(const struct netstate *actual, const struct netif *l);
/* Whether a saved value of 0.5 is of no further use. */
bool old_forwarding_is_settled(const struct netstate *actual, const struct loan *l);

#endif
