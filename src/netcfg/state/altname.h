/* altname.h: the alternative names of interfaces (`ip link property add`, and every card's by
 * udev).
 *
 * The kernel has one space of names and alternative names: none of them can be given again, and
 * each leads to its interface. Only those are kept that an object could have as its name: others
 * are longer, like our own marks. */
#ifndef KAR_NETCFG_ALTNAME_H
#define KAR_NETCFG_ALTNAME_H

#include "netcfg/state/netstate.h"

/* Whether the interface answers to this name. */
bool netlink_is_named(const struct netlink *l, const char *name);
/* Notes one more alternative name; one that is too long for an object, or too many, is left out. */
void netlink_add_altname(struct netlink *l, const char *altname);
/* The interface that answers to this name; NULL: there is none. */
const struct netlink *netstate_named(const struct netstate *s, const char *name);

#endif
