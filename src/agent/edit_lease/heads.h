/* heads.h: the last change of each stream, which the holder of a lease must have before it drafts.
 */
#ifndef KAR_AGENT_EDIT_LEASE_HEADS_H
#define KAR_AGENT_EDIT_LEASE_HEADS_H

#include "agent/state.h"
#include "intent/ledger/ledger.h"

struct stream_head {
    struct change_place at;
    uint64_t slot; /* the last ledger entry that the origin had; 0: not known */
};

/* Reads [origin, stream, seq, slot]. false: it is malformed. */
bool stream_head_read(const struct value *v, struct stream_head *ret);
/* Whether this node has applied it, or has no reason to wait for it. */
bool stream_head_is_applied(const struct agent *a, const struct stream_head *h);
/* A list with this node's current stream, or with all of its streams. */
struct value *stream_heads_own(const struct agent *a, bool all);

/* The grantor's table. Each update has a version, so that a grant lists only what is new. */
struct head_table {
    struct map by_stream;
    int64_t version;
};
/* Takes the entries of `list` that are about the streams of `origin`. */
void head_table_report(struct head_table *t, const node_id *origin, const struct value *list);
/* Takes all streams that this node has: they include changes that were made without a lease. */
void head_table_add_applied(struct head_table *t, const struct agent *a);
struct value *head_table_since(const struct head_table *t, int64_t version);
void head_table_done(struct head_table *t);

#endif
