/* read.h: reads the foreign rules of the calling thread's network namespace. It blocks. */
#ifndef KAR_NETCFG_FOREIGN_READ_H
#define KAR_NETCFG_FOREIGN_READ_H

#include "netcfg/kernel/kernel.h"

/* The operation `foreign_rules` of kernel.h. */
int foreign_rules_read(struct kernel *k, uint64_t known, struct foreign_rules **ret, struct err *e);
/* The operation `foreign_program` of kernel.h. */
int foreign_program_read(struct kernel *k, uint32_t index, struct err *e);
/* Whether br_netfilter sends the bridged packets of an IP family (4 or 6) through its hooks. */
bool bridge_netfilter_is_on(uint8_t family);

#endif
