/* policy.h: policy rules and discarding routes, in the words of ip(8). */
#ifndef KAR_NETCFG_ROWS_POLICY_H
#define KAR_NETCFG_ROWS_POLICY_H

#include "netcfg/plan/plan.h"

/* "blackhole", "unreachable", "prohibit" or "throw" for an RTN_… type, or for the FR_ACT_… action
 * of the same number; NULL for any other. */
const char *discard_type_text(unsigned type);
/* The reverse; 0: the word is none of them. */
uint8_t discard_type_of(const char *text);

/* Whether only the order of their creation decides between two rules: they have the same priority
 * and different results, and a packet may match both. */
bool netrules_compete(const struct netrule *a, const struct netrule *b);

/* Each appends to the text, and returns it. */
char *netdiscard_format(const struct netdiscard *x, char text[KOP_TEXT]);
char *netrule_format(const struct netrule *x, char text[KOP_TEXT]);

#endif
