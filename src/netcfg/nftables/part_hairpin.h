/* part_hairpin.h: the sets for translated connections within one switch, under br_netfilter. */
#ifndef KAR_NETCFG_NFTABLES_PART_HAIRPIN_H
#define KAR_NETCFG_NFTABLES_PART_HAIRPIN_H

#include "netcfg/nftables/part.h"

enum hairpin_set {
    HAIRPIN_SWITCHES, /* a switch that has a target . its gateway's MAC address */
    HAIRPIN_TARGETS4, /* switch . the target of a forward . the same target */
    HAIRPIN_TARGETS6,
};

#endif
