/* translated_connections.c: keeps connection tracking in the bridges after a node's last router or
 * firewall, while translated connections to guests behind firewall bridges depend on their zone
 * (nftables/part_zones.c). Without it Linux would give them another port, which resets them. */
#include <stdlib.h>

#include "agent/converge/converge.h"
#include "netcfg/nftables/part_zones.h"

enum { POLL_MS = 3 * 3600 * 1000 }; /* as long as an open connection stays noted */

struct translated_connections {
    time_ms poll_at; /* 0: the tracking is not being kept */
};

static bool has_translated_connections(void *ctx)
{
    struct agent *a = ctx;
    struct translated_connections *t = a->translated_connections;
    struct element_counts seen = {0};
    if (t->poll_at)
        return true;
    const int r = a->kernel->ops->elements(
        a->kernel, PART_ZONES, ZONES_TRANSLATED, NULL, &seen, NULL);
    if (r < 0 || seen.n > 0)
        t->poll_at = agent_now(a) + POLL_MS;
    free(seen.v);
    return t->poll_at != 0;
}

static time_ms deadline(const struct agent *a)
{
    return a->translated_connections->poll_at ? a->translated_connections->poll_at : TIME_NEVER;
}

static bool work(struct agent *a)
{
    if (deadline(a) > agent_now(a))
        return false;
    a->translated_connections->poll_at = 0;
    converge_invalidate(a, FULL_HOST);
    return true;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->has_translated_connections = a->kernel->ops->elements ? has_translated_connections : NULL;
    host->translated_ctx = a;
}

const struct component translated_connections_component = {
    .state_bytes = sizeof(struct translated_connections),
    .survives_leave = true,
    .runs = RUNS_UNTIL_STOP,
    .work = work,
    .deadline = deadline,
    .render_inputs = add_render_inputs,
};
