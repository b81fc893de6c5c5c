/* share.h: the per-node storage quota: how much of every store one member's changes may use.
 *
 * All nodes count in the same way (history_bytes), so a member can tell locally when the others
 * will reject its changes. */
#ifndef KAR_AGENT_CLUSTER_SHARE_H
#define KAR_AGENT_CLUSTER_SHARE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"

struct agent;
struct checks;
struct cluster_member;
struct value;

enum { SHARE_WARN_PERCENT = 90 };

/* A part of what the store may hold (STORE_SHARES); UINT64_MAX: it has no limit. */
uint64_t agent_share(const struct agent *a);
/* Whether the others would take one more change of this node. Errors: ERR_LIMIT. */
int agent_share_left(const struct agent *a, struct err *e);
/* {bytes, fix}; NULL: this member has not used up its share. */
struct value *agent_share_value(const struct agent *a, const struct cluster_member *m);
/* Who made the most changes, and how long they are; before a cluster is founded nobody, "?". */
const char *agent_share_most(const struct agent *a, uint64_t *ret_bytes);
/* The doctor's: who has, or nearly so. */
void agent_share_checks(const struct agent *a, struct checks *l);

#endif
