/* catch_up.c: replication's backlog, as `status` and `join` report it. Keeps no state. */
#include "agent/catch_up.h"

#include "agent/state.h"
#include "gossip/step.h"

enum { FAR_RECORDS = 32, FAR_BYTES = 256 * 1024 };

struct catch_up catch_up_of(const struct agent *a)
{
    struct gossip_backlog b = {0};
    if (a->gossip)
        gossip_backlog(a->gossip, &b);
    return (struct catch_up){.behind = b.missing > 0 || b.compares,
        .far = b.missing >= FAR_RECORDS || b.bytes >= FAR_BYTES,
        .unit = "changes",
        .done = b.stored,
        .total = b.stored + b.missing};
}

struct value *catch_up_value(const struct agent *a)
{
    struct catch_up c = catch_up_of(a);
    if (!c.far && !a->join.waiter)
        return NULL;
    struct value *v = value_map();
    value_set_text(v, "unit", c.unit);
    value_set_int(v, "done", (int64_t)c.done);
    value_set_int(v, "total", (int64_t)c.total);
    value_set_int(v, "objects", (int64_t)intent_count(a->intent));
    return v;
}
