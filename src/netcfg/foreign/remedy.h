/* remedy.h: describes the objections of foreign rules, and how to lift them in the terms of the
 * program that manages the rules. Pure. */
#ifndef KAR_NETCFG_FOREIGN_REMEDY_H
#define KAR_NETCFG_FOREIGN_REMEDY_H

#include "netcfg/foreign/crossing.h"

/* "rule 3 of chain input in table inet filter drops them". */
const char *objection_cause(const struct objection *o, struct err_text *ret);
/* One shell line for the certain objections, or for all if none is certain. Its rules outlast a
 * reload of their program and a reboot, or else a comment says where to save them. It covers as
 * many as fit. false: there is no command, and `ret` has only advice. */
bool objections_remedy(const struct objections *l, struct fix *ret);

#endif
