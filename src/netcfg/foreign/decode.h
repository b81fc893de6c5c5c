/* decode.h: decodes the kernel's listings of foreign rules. All input is treated as hostile, and
 * anything that is not understood becomes opaque. */
#ifndef KAR_NETCFG_FOREIGN_DECODE_H
#define KAR_NETCFG_FOREIGN_DECODE_H

#include "netcfg/foreign/rules.h"

struct nlmsghdr;

/* --- decode_nl.c --- */

/* Takes a listed table, chain, rule, set or element into a struct foreign_rules. A table precedes
 * its contents, and a set its elements. kar's own tables and dormant ones are skipped. */
void foreign_take(void *rules, struct nlmsghdr *h);
/* After the set's last element. */
void foreign_set_finish(struct foreign_set *s);

/* --- legacy.c --- */

enum { LEGACY_HOOKS = 5 };

struct legacy_table { /* as getsockopt returns it */
    uint8_t family;   /* NFPROTO_… */
    const char *name;
    unsigned valid_hooks, entry[LEGACY_HOOKS], underflow[LEGACY_HOOKS];
    const uint8_t *entries;
    size_t bytes;
};

void foreign_take_legacy(struct foreign_rules *r, const struct legacy_table *t);

#endif
