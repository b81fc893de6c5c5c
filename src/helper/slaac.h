/* slaac.h: whether a link that is taken over accepts router advertisements.
 *
 * systemd-networkd and NetworkManager process them themselves and switch the kernel's processing
 * off; ifupdown sets accept_ra from its stanza. Without them the kernel has to do the same. */
#ifndef KAR_HELPER_SLAAC_H
#define KAR_HELPER_SLAAC_H

#include "helper/manager.h"

/* Warns of dynamic IPv6 addresses that the kernel would not choose again. */
void slaac_inspect(const struct strings *links, struct findings *ret);
/* Keeps accept_ra of exactly these links in a file of sysctl.d. A new one gets the value that it
 * needs now. */
int slaac_keep(const struct strings *links, struct err *e);
/* Applies that file to the running kernel. */
int slaac_apply(const struct strings *links, struct err *e);

#endif
