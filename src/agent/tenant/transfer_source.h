/* transfer_source.h: serves the tracked connections of an exit or a guest to the node that takes it
 * over (tenant/transfer.h).
 *
 * Each round lists the table, and sends what the receiver lacks, a page for each request. Once this
 * node has stopped serving the connections, the rounds use the list of that moment. */
#ifndef KAR_AGENT_TENANT_TRANSFER_SOURCE_H
#define KAR_AGENT_TENANT_TRANSFER_SOURCE_H

#include "agent/state.h"
#include "netcfg/conntrack/transfer.h"

enum {
    TRANSFER_PAGE = 2048,     /* connections in one response */
    TRANSFER_MAX = 1 << 19,   /* connections in one transfer */
    TRANSFER_KEEP_MS = 30000, /* an unused source is forgotten */
};

struct transfer_source { /* starts as {0} */
    node_id to;
    int64_t number;
    struct map sent; /* the key of a connection → its TCP state */
    struct connections_list round, final;
    size_t at;      /* in `round` */
    size_t omitted; /* beyond TRANSFER_MAX */
    bool is_final;
    time_ms expires; /* 0: it is empty */
};

void transfer_source_done(struct transfer_source *s);
/* Frees what has been unused for too long. Returns when to call it again. */
time_ms transfer_source_expire(const struct agent *a, struct transfer_source *s);
/* The result of connections.fetch. `is_active`: this node still serves the connections.
 * Errors: ERR_KERNEL. */
int transfer_source_answer(struct agent *a, struct transfer_source *s, const struct object *subject,
    const node_id *to, const struct value *params, bool is_active, struct value **ret,
    struct err *e);
/* This node no longer translates the connections: moves them from its table to the source. Its own
 * guests keep their admission by firewalls. */
void transfer_source_finish(
    struct agent *a, struct transfer_source *s, const struct object *subject);

#endif
