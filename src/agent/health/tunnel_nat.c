/* tunnel_nat.c: asks the nodes of failed paths whether there is NAT between them and this one. */
#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/health/tunnel_inner.h"
#include "agent/requests/reply.h"
#include "agent/status/health.h"
#include "base/mem.h"

enum {
    NAT_ASK_EACH_MS = 10000,      /* minimum interval between requests to one node, … */
    NAT_ASK_EACH_MEMBER_MS = 100, /* … or this for each member: all of them may ask the same node */
    NAT_REQUESTS_MAX = 8,         /* concurrent ones */
};

struct nat_peer {
    struct agent *agent;
    struct agent_task *task;
    bool is_asked; /* a request is in flight */
    time_ms ask_at;
    struct nat_evidence seen;
};

static void request_end(struct nat_peer *n)
{
    n->agent->tunnels->nat_requests -= n->is_asked;
    n->is_asked = false;
}

static void on_done(void *ctx, struct value *result)
{
    struct nat_peer *n = ctx;
    struct nat_evidence seen = nat_read(n->agent, result);
    health_changed_if(
        n->agent, ip_cmp(&seen.own, &n->seen.own) != 0 || ip_cmp(&seen.far, &n->seen.far) != 0);
    n->seen = seen;
    request_end(n);
    value_free(result);
}

static void on_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    (void)errs, (void)warnings;
    request_end(ctx);
}

/* The nodes may gossip over another network, so NAT does not explain a path that has worked. */
static bool may_cross_nat(const struct tunnel_path *p)
{
    bool has_worked = p->ever_heard && p->host->ever_answered &&
                      ip_cmp(&p->host->ask.from, &p->host->ask.to) != 0;
    return p->is_member && (p->crosses_nat || !has_worked);
}

bool path_look_for_nat(struct agent *a, const struct tunnel_path *p, time_ms now)
{
    struct tunnels *l = a->tunnels;
    if (!p->reached || !may_cross_nat(p) || l->nat_requests >= NAT_REQUESTS_MAX)
        return false;
    struct nat_peer *n = map_get(&l->nat_peers, p->key.node.b, ID_BYTES);
    if (!n) {
        n = MEM_NEW(struct nat_peer);
        n->agent = a;
        map_set(&l->nat_peers, p->key.node.b, ID_BYTES, n);
    }
    if (n->is_asked || n->ask_at > now)
        return n->is_asked;
    n->ask_at = now + longer(NAT_ASK_EACH_MS, (time_ms)a->members->n * NAT_ASK_EACH_MEMBER_MS);
    n->is_asked = true;
    l->nat_requests++;
    n->task = nat_ask(a, members_name(a->members, &p->key.node),
        &(struct agent_sink){.ctx = n, .event = sink_skips, .done = on_done, .fail = on_fail});
    if (!n->task)
        request_end(n);
    return n->is_asked;
}

const struct nat_evidence *path_nat_evidence(const struct agent *a, const struct tunnel_path *p)
{
    const struct nat_peer *n = map_get(&a->tunnels->nat_peers, p->key.node.b, ID_BYTES);
    return n && p->reached && may_cross_nat(p) ? &n->seen : NULL;
}

static void nat_peer_free(void *p)
{
    struct nat_peer *n = p;
    if (n->is_asked)
        deferred_reply_forget((struct deferred_reply *)n->task);
    free(n);
}

void nat_peers_done(struct agent *a)
{
    map_done_with(&a->tunnels->nat_peers, nat_peer_free);
}
