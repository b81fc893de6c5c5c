/* part_hairpin.h: the set of the ports that kar has put into hairpin mode. */
#ifndef KAR_NETCFG_NFTABLES_PART_HAIRPIN_H
#define KAR_NETCFG_NFTABLES_PART_HAIRPIN_H

#include "netcfg/nftables/part.h"

enum hairpin_set { HAIRPIN_PORTS /* port . the same port */ };

#endif
