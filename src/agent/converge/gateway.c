/* gateway.c: pings the gateways that this node's routes lead through, in turn.
 *
 * One that never answered may drop pings: only one that did, or of which the kernel says that it is
 * not on its link, is called silent. Where the cluster has external targets that the route leads
 * to, they decide instead whenever the gateway does not answer. */
#include "agent/converge/gateway.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/health.h"
#include "agent/converge/reachability.h"
#include "agent/state.h"
#include "base/mem.h"
#include "schema/hop.h"

struct gateways {
    struct gateway **v;
    size_t n, cap;
    time_ms at; /* of the next ping */
    bool news;  /* one answers that did not, or the other way round */
};

void gateways_make(struct agent *a)
{
    a->gateways = PART_NEW(a, struct gateways);
}

struct target {
    struct gateway *gateway;
    struct ip ip;
    uint64_t ping; /* under way; 0: none */
    bool known;    /* `last` is there */
    struct echo_answer last;
};

struct gateway {
    struct agent *agent;
    object_id object;
    struct echo_ask ask;
    uint64_t ping; /* under way; 0: none */
    time_ms at;    /* of the next one */
    bool ever_answered, silent;
    bool shares;               /* the packets with others: the route goes on without it */
    struct prefix dst, subnet; /* of its route; of our address beside it */
    struct echo_answer last;
    time_ms since;      /* wall: it answers, or does not */
    int64_t sent, lost; /* checks */
    struct target targets[GATEWAY_TARGETS_MAX];
    size_t targets_n;
};

static void targets_forget(struct gateway *g)
{
    for (size_t i = 0; i < g->targets_n; i++)
        echo_forget(g->agent, g->targets[i].ping);
    g->targets_n = 0;
}

static void gateway_free(struct gateway *g)
{
    targets_forget(g);
    echo_forget(g->agent, g->ping);
    free(g);
}

/* --- which there are -------------------------------------------------------------------------- */

/* Our address in the gateway's subnet; for an on-link gateway outside it, any of its family. */
static struct prefix address_beside(const struct netstate *s, const struct nethop *h)
{
    struct prefix other = {0};
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct prefix *p = &s->addrs.v[i].prefix;
        if (strcmp(s->addrs.v[i].link, h->link) != 0)
            continue;
        if (prefix_contains(p, &h->via))
            return *p;
        if (h->onlink && p->ip.family == h->via.family && !ip_is_link_local(&p->ip))
            other = *p;
    }
    return other;
}

static struct gateway *gateway_known(struct gateways *was, const struct gateway *g)
{
    for (size_t i = 0; i < was->n; i++) {
        struct gateway *x = was->v[i];
        if (!x || !ID_EQ(&x->object, &g->object) || strcmp(x->ask.link, g->ask.link) != 0 ||
            ip_cmp(&x->ask.to, &g->ask.to) != 0 || ip_cmp(&x->ask.from, &g->ask.from) != 0)
            continue;
        was->v[i] = NULL;
        return x;
    }
    return NULL;
}

static void gateway_add(
    struct agent *a, const struct netroute *r, const struct nethop *h, struct gateways *was)
{
    struct gateways *l = a->gateways;
    const struct netstate *actual = reconcile_actual(a->converge->reconcile);
    struct gateway g = {
        .agent = a, .object = r->owner, .ask = {.to = h->via}, .shares = r->more_n > 0};
    memcpy(g.ask.link, h->link, sizeof(g.ask.link));
    g.subnet = address_beside(actual, h);
    g.ask.from = g.subnet.ip;
    if (ID_IS_ZERO(&r->owner) || h->via.family == 0 || g.ask.from.family == 0 ||
        reconcile_status(a->converge->reconcile, &r->owner, NULL, NULL) != OBJ_ACTIVE)
        return;
    struct gateway *x = gateway_known(was, &g);
    if (!x) {
        x = mem_dup(&g, sizeof(g));
        x->at = agent_now(a) + (time_ms)(l->n % 16) * GATEWAY_EACH_MS / 16;
    }
    x->shares = g.shares;
    x->subnet = g.subnet;
    x->dst = r->table == TABLE_MAIN ? r->dst : (struct prefix){0}; /* pings take no other table */
    VEC_PUSH(l, x);
}

void gateways_refresh(struct agent *a)
{
    struct gateways *l = a->gateways, was = *l;
    const struct netstate *desired = reconcile_desired(a->converge->reconcile);
    *l = (struct gateways){.at = TIME_NEVER, .news = was.news};
    for (size_t i = 0; a->opt.echo && i < desired->routes.n; i++) {
        const struct netroute *r = &desired->routes.v[i];
        for (size_t k = 0; k <= r->more_n; k++) {
            struct nethop h = netroute_hop(r, k);
            gateway_add(a, r, &h, &was);
        }
    }
    for (size_t i = 0; i < was.n; i++)
        if (was.v[i])
            gateway_free(was.v[i]);
    free(was.v);
    for (size_t i = 0; i < l->n; i++)
        l->at = l->v[i]->at < l->at ? l->v[i]->at : l->at;
}

/* --- pings ------------------------------------------------------------------------------------ */

static void set_silent(struct gateway *g, bool silent)
{
    g->agent->gateways->news |= silent != g->silent;
    g->silent = silent;
}

static void target_answered(void *ctx, const struct echo_answer *answer)
{
    struct target *t = ctx;
    struct gateway *g = t->gateway;
    bool silent = true;
    t->ping = 0;
    t->known = true;
    t->last = *answer;
    for (size_t i = 0; i < g->targets_n; i++) {
        if (g->targets[i].ping)
            return;
        silent &= !g->targets[i].last.heard;
    }
    set_silent(g, silent);
}

/* An answer from our own subnet, or through another router of the route, would prove nothing. */
static bool leads_to(const struct gateway *g, const struct ip *ip)
{
    return !g->shares && prefix_contains(&g->dst, ip) && !prefix_contains(&g->subnet, ip);
}

static void targets_ping(struct gateway *g)
{
    size_t cursor = 0, before = g->targets_n;
    const struct object *cluster = intent_each(g->agent->intent, KIND_CLUSTER, &cursor);
    const struct value *all = cluster ? object_value(cluster, "probe_targets", NULL) : NULL;
    struct echo_ask ask = g->ask;
    targets_forget(g);
    for (size_t i = 0; all && i < all->n && g->targets_n < GATEWAY_TARGETS_MAX; i++) {
        struct target *t = &g->targets[g->targets_n];
        if (ip_parse(all->v[i]->s, &ask.to) < 0 || !leads_to(g, &ask.to))
            continue;
        if (g->targets_n++ >= before || ip_cmp(&t->ip, &ask.to) != 0)
            *t = (struct target){.gateway = g, .ip = ask.to};
        t->ping = echo_begin(g->agent, &ask, target_answered, t);
    }
}

static void ping_answered(void *ctx, const struct echo_answer *answer)
{
    struct gateway *g = ctx;
    bool gone = g->ever_answered || answer->error == EHOSTUNREACH;
    bool lost = !answer->heard && (answer->error == 0 || answer->error == EHOSTUNREACH);
    g->ping = 0;
    g->ever_answered |= answer->heard;
    if (answer->heard || lost) { /* else nothing could be sent */
        if (g->sent++ == 0 || g->last.heard != answer->heard)
            g->since = agent_wall(g->agent);
        g->lost += lost;
        g->last = *answer;
    }
    if (lost)
        targets_ping(g);
    else
        targets_forget(g);
    if (g->targets_n == 0)
        set_silent(g, lost && gone);
}

time_ms gateways_deadline(const struct agent *a)
{
    return a->gateways->n ? a->gateways->at : TIME_NEVER;
}

bool gateways_look(struct agent *a)
{
    struct gateways *l = a->gateways;
    time_ms now = agent_now(a), next = TIME_NEVER;
    bool news = l->news;
    l->news = false;
    if (l->n == 0 || l->at > now)
        return news;
    for (size_t i = 0; i < l->n; i++) {
        struct gateway *g = l->v[i];
        if (g->at <= now) {
            g->at = now + GATEWAY_EACH_MS;
            if (!g->ping)
                g->ping = echo_begin(a, &g->ask, ping_answered, g);
        }
        next = g->at < next ? g->at : next;
    }
    l->at = next;
    return news;
}

void gateways_judge(struct agent *a)
{
    char via[IP_TEXT];
    struct err e;
    for (size_t i = 0; i < a->gateways->n; i++) {
        const struct gateway *g = a->gateways->v[i];
        if (!g->silent)
            continue;
        err_set(&e, ERR_UNREACHABLE,
            what("its gateway %s does not answer through %s", ip_format(&g->ask.to, via),
                g->ask.link),
            g->shares ? why("packets that are its share get lost")
                      : why("nothing beyond its own subnet is reached this way"),
            fix("see whether the gateway runs and has this address; check cable and VLAN tag of %s",
                g->ask.link));
        health_note(a, &g->object, g->shares ? OBJ_DEGRADED : OBJ_NO_CONNECTIVITY, &e);
    }
}

static struct value *result_value(const struct ip *ip, bool known, const struct echo_answer *last)
{
    char text[IP_TEXT];
    struct value *v = value_map();
    value_set_text(v, "address", ip_format(ip, text));
    value_set_text(v, "state", !known ? "unknown" : last->heard ? "answers" : "silent");
    if (last->heard)
        value_set_int(v, "rtt_us", last->rtt_us);
    return v;
}

struct value *gateways_value(const struct agent *a, const object_id *object)
{
    struct value *list = NULL;
    for (size_t i = 0; i < a->gateways->n; i++) {
        const struct gateway *g = a->gateways->v[i];
        if (!ID_EQ(&g->object, object))
            continue;
        list = list ? list : value_list();
        struct value *v = value_add(list, result_value(&g->ask.to, g->sent > 0, &g->last));
        value_set_text(v, "interface", g->ask.link);
        value_set(v, "since", g->sent ? time_value(g->since) : NULL);
        value_set_int(v, "sent", g->sent);
        value_set_int(v, "lost", g->lost);
        value_set_text(v, "class", object_state_text(g->silent ? OBJ_NO_CONNECTIVITY : OBJ_ACTIVE));
        struct value *targets = g->targets_n ? value_set(v, "targets", value_list()) : NULL;
        for (const struct target *t = g->targets; t < g->targets + g->targets_n; t++)
            value_add(targets, result_value(&t->ip, t->known, &t->last));
    }
    return list;
}

void gateways_done(struct agent *a)
{
    struct gateways *l = a->gateways;
    for (size_t i = 0; i < l->n; i++)
        gateway_free(l->v[i]);
    free(l->v);
    *l = (struct gateways){0};
}
