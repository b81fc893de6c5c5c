/* witness.c: checks whether another node's agent is running. A stopped agent sends no hellos
 * although its host still forwards, so their absence proves nothing.
 *
 * Recent gossip from the node suffices; otherwise it is sent a minimal RPC request. */
#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/health/tunnel_end.h"
#include "agent/peers/call.h"
#include "agent/requests/reply.h"
#include "base/mem.h"

enum { WITNESS_EACH_MS = 3000 }; /* minimum interval between requests to one node */

struct witness {
    struct agent *agent;
    struct agent_task *task; /* the request in flight */
    time_ms asked, answered;
};

static void on_done(void *ctx, struct value *result)
{
    struct witness *w = ctx;
    w->task = NULL;
    w->answered = agent_now(w->agent);
    value_free(result);
}

static void on_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct witness *w = ctx;
    (void)warnings;
    w->task = NULL;
    if (errs->v[0].code != ERR_UNREACHABLE && errs->v[0].code != ERR_TIMEOUT)
        w->answered = agent_now(w->agent); /* a refusal is an answer */
}

static void ask(struct witness *w, const node_id *node)
{
    struct value *params = value_map();
    value_set(params, "objects", value_list());
    w->asked = agent_now(w->agent);
    w->task = agent_ask(w->agent, members_name(w->agent->members, node), "overlay.hold", params,
        &(struct agent_sink){.ctx = w, .event = sink_skips, .done = on_done, .fail = on_fail});
    value_free(params);
}

bool witness_saw(struct agent *a, const node_id *node, time_ms since)
{
    struct map *all = &a->tunnels->agents;
    struct witness *w = map_get(all, node->b, sizeof(node->b));
    struct member_life life;
    if (a->gossip && gossip_member(a->gossip, node, &life) && life.heard != TIME_NEVER &&
        life.heard >= since)
        return true;
    if (!w) {
        w = MEM_NEW(struct witness);
        w->agent = a;
        w->asked = w->answered = -WITNESS_EACH_MS; /* long ago */
        map_set(all, node->b, sizeof(node->b), w);
    }
    if (w->answered < since && !w->task && agent_now(a) - w->asked >= WITNESS_EACH_MS)
        ask(w, node);
    return w->answered >= since;
}

static void witness_free(void *p)
{
    struct witness *w = p;
    if (w->task)
        deferred_reply_forget((struct deferred_reply *)w->task);
    free(w);
}

void witnesses_done(struct agent *a)
{
    map_done_with(&a->tunnels->agents, witness_free);
}
