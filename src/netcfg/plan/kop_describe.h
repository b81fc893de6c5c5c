/* kop_describe.h: one operation for users, in drift reports and errors. Pure. */
#ifndef KAR_NETCFG_PLAN_KOP_DESCRIBE_H
#define KAR_NETCFG_PLAN_KOP_DESCRIBE_H

#include "netcfg/plan/plan.h"

/* The line of kop_format, with titles in place of the names of links (state/link_title.h), and
 * without the names and keys of nftables sets. `s` has the links. */
const char *kop_describe(const struct kop *op, const struct netstate *s, struct err_text *ret);
#define KOP_DESCRIBE(op, s) kop_describe(op, s, &(struct err_text){{0}})

#endif
