/* churn.h: parses the LACP churn of a bond's members, which Linux reports only as text. */
#ifndef KAR_NETCFG_CHURN_H
#define KAR_NETCFG_CHURN_H

#include "netcfg/state/netstate.h"

/* `text` is the bond's file in /proc/net/bonding. Sets the churn of its members in `s`. */
void churn_parse(const char *text, struct netstate *s);

#endif
