/* witness.c: checks whether another node's agent is running. A stopped agent sends no hellos
 * although its host still forwards, so their absence proves nothing.
 *
 * Recent gossip from the node suffices; otherwise it is sent a minimal RPC request. */
#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/health/tunnel_inner.h"
#include "agent/peers/call.h"
#include "agent/requests/reply.h"
#include "base/mem.h"

enum {
    WITNESS_EACH_MS = 3000,      /* minimum interval between requests to one node, … */
    WITNESS_EACH_MEMBER_MS = 30, /* … or this for each member: all of them ask the same node */
    WITNESS_REQUESTS_MAX = 32,   /* concurrent ones: each may need a handshake */
};

struct witness {
    struct agent *agent;
    struct agent_task *task; /* the request in flight */
    time_ms ask_at, answered;
};

static void on_done(void *ctx, struct value *result)
{
    struct witness *w = ctx;
    w->task = NULL;
    w->agent->tunnels->witnesses--;
    w->answered = agent_now(w->agent);
    value_free(result);
}

static void on_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct witness *w = ctx;
    (void)warnings;
    w->task = NULL;
    w->agent->tunnels->witnesses--;
    if (errs->v[0].code != ERR_UNREACHABLE && errs->v[0].code != ERR_TIMEOUT)
        w->answered = agent_now(w->agent); /* a refusal is an answer */
}

static void ask(struct witness *w, const node_id *node)
{
    struct value *params = value_map();
    value_set(params, "objects", value_list());
    w->ask_at = agent_now(w->agent) +
                longer(WITNESS_EACH_MS, (time_ms)w->agent->members->n * WITNESS_EACH_MEMBER_MS);
    w->agent->tunnels->witnesses++;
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
        w->answered = -WITNESS_EACH_MS; /* long ago */
        map_set(all, node->b, sizeof(node->b), w);
    }
    if (w->answered < since && !w->task && w->ask_at <= agent_now(a) &&
        a->tunnels->witnesses < WITNESS_REQUESTS_MAX)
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
