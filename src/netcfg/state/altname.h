/* altname.h: the alternative names of interfaces, from `ip link property add` or udev.
 *
 * Names and alternative names share one namespace in the kernel: each is unique and identifies
 * its interface. Only those short enough to be an object's name are kept, which excludes kar's
 * ownership tags. A NIC also answers to its MAC and PCI address, as a role gives them. */
#ifndef KAR_NETCFG_ALTNAME_H
#define KAR_NETCFG_ALTNAME_H

#include "netcfg/state/netstate.h"

/* Whether the interface answers to this name. */
bool netif_is_named(const struct netif *l, const char *name);
/* Notes one more alternative name; one that is too long for an object, or too many, is left out. */
void netif_add_altname(struct netif *l, const char *altname);
/* The interface that answers to this name; NULL: there is none. */
const struct netif *netstate_named(const struct netstate *s, const char *name);

#endif
