/* part_foreign_nat.h: the set whose elements install the exemptions from other programs' NAT. */
#ifndef KAR_NETCFG_NFTABLES_PART_FOREIGN_NAT_H
#define KAR_NETCFG_NFTABLES_PART_FOREIGN_NAT_H

#include "netcfg/nftables/part.h"

enum foreign_nat_set { FOREIGN_NAT_FAMILIES };

#endif
