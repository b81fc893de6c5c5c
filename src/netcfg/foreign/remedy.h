/* remedy.h: describes the objections of foreign rules, and how to lift them in the terms of the
 * program that manages the rules. Pure. */
#ifndef KAR_NETCFG_FOREIGN_REMEDY_H
#define KAR_NETCFG_FOREIGN_REMEDY_H

#include "netcfg/foreign/crossing.h"

/* "rule 3 of chain input in table inet filter drops them". */
const char *objection_cause(const struct objection *o, struct err_text *ret);
/* A shell command for the certain objections, or for all if none is certain. Advice may follow it
 * as a comment. It covers as many as fit. false: there is no command, and `ret` has only advice. */
bool objections_remedy(const struct objections *l, struct err_text *ret);

#endif
