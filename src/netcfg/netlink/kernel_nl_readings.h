/* kernel_nl_readings.h: the statistics that a link's netlink message lacks: the size of a MAC table
 * before Linux 6.7, and LACP churn. */
#ifndef KAR_NETCFG_KERNEL_NL_READINGS_H
#define KAR_NETCFG_KERNEL_NL_READINGS_H

#include "base/map.h"
#include "base/time.h"
#include "netcfg/kernel/kernel.h"

struct mac_counts {
    struct map by_bridge; /* name → count, in the pointer */
    time_ms until;        /* they are not read again before */
};

/* Adds them to a dump. What cannot be read stays unknown. */
void readings_add(struct kernel *k, struct mac_counts *counts, struct netstate *s);

#endif
