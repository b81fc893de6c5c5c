/* balancer.c: keeps the health of targets as it is rendered, and reports it.
 *
 * A target keeps its state while there is no current result: after a restart of either agent, or a
 * change of its check. A new target is down until its first check has passed. */
#include "agent/health/balancer.h"

#include <netinet/in.h>
#include <stdlib.h>

#include "agent/converge/converge.h"
#include "agent/health/balancer_inner.h"
#include "agent/status/health.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "base/mem.h"
#include "intent/kinds/router_forward.h"
#include "intent/words.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/nftables/part_balancer.h"
#include "schema/action.h"
#include "schema/err_value.h"

enum { EVALUATE_GAP_MS = 100 };

struct target_key { /* has no padding */
    uint32_t service;
    uint16_t port;
    struct ip address, target;
};

struct target_state {
    bool is_up, is_known;
    bool is_node_drained;
};

static struct target_key key_of(const struct router_forward *to)
{
    uint8_t protocol = to->type == FORWARD_TCP ? IPPROTO_TCP : IPPROTO_UDP;
    return (struct target_key){
        balancer_service(protocol, to->port), to->to_port, to->address, to->to};
}

static struct balanced_router *router_of(const struct agent *a, const object_id *id)
{
    return map_get(&a->balancers->routers, id->b, ID_BYTES);
}

/* `r` may be NULL. */
static struct target_state *state_of(
    const struct balanced_router *r, const struct router_forward *to)
{
    const struct target_key key = key_of(to);
    return r ? map_get(&r->targets, &key, sizeof(key)) : NULL;
}

static unsigned health_flags(const struct router_balancer *b, const struct target_state *t)
{
    if (b->check != CHECK_NONE && !(t && t->is_up))
        return 0;
    return t && t->is_node_drained ? TARGET_UP | TARGET_NODE_DRAINED : TARGET_UP;
}

static unsigned health_of_target(void *agent, const struct object *router,
    const struct router_balancer *b, const struct router_forward *to)
{
    return health_flags(b, state_of(router_of(agent, &router->id), to));
}

/* "10.1.0.50:80/tcp", or "80/tcp" for a port of the host. */
static const char *listener_text(const struct router_balancer *b, struct err_text *ret)
{
    const char *protocol = b->type == FORWARD_TCP ? "tcp" : "udp";
    if (b->address.family == 0)
        return err_text_format(ret, "%u/%s%s", b->port, protocol, b->family == 6 ? "6" : "");
    return err_text_format(
        ret, "%s/%s", ip_port_format(&b->address, b->port, 0, (char[IP_PORT_TEXT]){0}), protocol);
}

/* --- following the configuration and the results -----------------------------------------------
 */

void balancer_results_changed(struct agent *a, struct balanced_router *r)
{
    r->is_stale = true;
    a->balancers->evaluate_at = a->balancers->evaluated + EVALUATE_GAP_MS;
}

static void router_free(void *p)
{
    struct balanced_router *r = p;
    checks_free(&r->checks);
    map_done_with(&r->targets, free);
    free(r);
}

/* true: the buckets change. */
static bool target_update(struct agent *a, const struct router_balancer *b,
    const struct target_site *s, struct target_state *t)
{
    const struct target_health h = target_health_of(a, s);
    const struct target_state was = *t;
    t->is_node_drained = target_node_is_drained(a, s, &h);
    if (h.result != RESULT_UNKNOWN && !(h.is_stale && t->is_known))
        *t = (struct target_state){h.result == RESULT_UP, true, t->is_node_drained};
    if (was.is_known && was.is_up != t->is_up && b->check != CHECK_NONE)
        agent_log(a, LOG_INFO, "target %s of load balancer %s of router %s is %s%s",
            TARGET_TEXT(&s->to), listener_text(b, &(struct err_text){0}), s->router->name,
            t->is_up ? "up" : "down: ",
            t->is_up ? "" : target_health_text(&h, &(struct err_text){0}));
    return health_flags(b, &was) != health_flags(b, t);
}

static void evaluate(struct agent *a, struct balanced_router *r, const struct object *router)
{
    struct balanced_router before = *r;
    struct router_balancer b;
    struct router_forward to;
    struct target_site s;
    bool changed = false;
    r->targets = r->checks = MAP_INIT;
    r->unchecked = 0;
    r->is_stale = false;
    for (size_t i = 0; router_each_balancer(router, &i, &b);)
        for (size_t k = 0; balancer_each_target(&b, &k, &to);) {
            if (!target_locate(intent_in_effect(a), router, &b, &to, &s) || state_of(r, &s.to))
                continue;
            const struct target_key key = key_of(&s.to);
            struct target_state *t = map_remove(&before.targets, &key, sizeof(key));
            map_set(&r->targets, &key, sizeof(key), t = t ? t : MEM_NEW(struct target_state));
            checks_keep(a, r, &s, &before.checks);
            changed |= target_update(a, &b, &s, t);
        }
    if (before.checks.n > 0)
        status_publish(a);
    checks_free(&before.checks);
    map_done_with(&before.targets, free);
    health_changed_if(a, r->unchecked != before.unchecked);
    if (changed)
        converge_refresh(a, &r->id, FULL_TARGET_HEALTH);
}

/* NULL: it is no router with load balancers on this node. */
static const struct object *balancing_router(const struct agent *a, const object_id *id)
{
    const struct object *o = intent_get(intent_in_effect(a), id);
    return o && router_has_balancers(o) && intent_on_node(intent_in_effect(a), o, a->node) ? o
                                                                                           : NULL;
}

static void evaluate_stale(struct agent *a)
{
    struct balancers *all = a->balancers;
    struct balanced_router *r;
    size_t checks = all->checks;
    all->evaluate_at = TIME_NEVER;
    for (size_t i = 0; map_each(&all->routers, &i, NULL, NULL, (void **)&r);) {
        const struct object *router = r->is_stale ? balancing_router(a, &r->id) : NULL;
        if (router) {
            evaluate(a, r, router);
        } else if (r->is_stale) {
            health_changed_if(a, r->unchecked > 0);
            status_publish(a);
            router_free(map_remove(&all->routers, r->id.b, ID_BYTES));
        }
    }
    all->evaluated = agent_now(a);
    for (size_t i = 0;
         all->checks < checks && map_each(&all->routers, &i, NULL, NULL, (void **)&r);)
        if (r->unchecked > 0)
            balancer_results_changed(a, r);
}

static struct balanced_router *router_touch(struct agent *a, const object_id *id)
{
    struct balanced_router *r = router_of(a, id);
    if (!r && balancing_router(a, id)) {
        r = MEM_NEW(struct balanced_router);
        r->id = *id;
        map_set(&a->balancers->routers, id->b, ID_BYTES, r);
    }
    if (r)
        balancer_results_changed(a, r);
    return r;
}

static bool concerns(const struct delta *d, const struct balanced_router *r)
{
    if (d->input != INPUT_PEER_STATUS)
        return true;
    const struct value *was = checks_of_router(value_get(d->lists_before, "checks"), &r->id);
    const struct value *is = checks_of_router(member_published(d->member, "checks"), &r->id);
    return was != is && !value_equal(was, is);
}

/* A node may have been drained. */
static void on_config(struct agent *a, const struct delta *d)
{
    struct balanced_router *r;
    bool edits_node = false;
    for (size_t i = 0; i < d->objects_n; i++)
        edits_node |= d->objects[i].kind == KIND_NODE;
    for (size_t i = 0; edits_node && map_each(&a->balancers->routers, &i, NULL, NULL, (void **)&r);)
        balancer_results_changed(a, r);
}

static void on_change(struct agent *a, const struct delta *d)
{
    const struct object *o;
    struct balanced_router *r;
    if (d->input == INPUT_CONFIG) {
        on_config(a, d);
        return;
    }
    for (size_t i = 0; i < d->objects_n; i++)
        if (d->objects[i].kind == KIND_ROUTER)
            router_touch(a, &d->objects[i].id);
    for (size_t i = 0;
         d->all && (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));)
        router_touch(a, &o->id);
    if ((d->input == INPUT_RENDERED && !d->all) ||
        (d->input == INPUT_PEER_STATUS && !peer_status_changed(d, "checks")))
        return;
    for (size_t i = 0; map_each(&a->balancers->routers, &i, NULL, NULL, (void **)&r);)
        if (concerns(d, r))
            balancer_results_changed(a, r);
}

static void restore_target(struct balanced_router *r, const struct netelement *e)
{
    struct target_key key = {element_field(e, 2).number, (uint16_t)element_field(e, 4).number,
        element_field(e, 1).ip, element_field(e, 3).ip};
    struct target_state *t = MEM_NEW(struct target_state);
    const unsigned flags = element_data(e, 0).number;
    *t = (struct target_state){(flags & TARGET_UP) != 0, true, (flags & TARGET_NODE_DRAINED) != 0};
    if (exit_is_address_on_host(&key.address))
        key.address = (struct ip){0};
    free(map_set(&r->targets, &key, sizeof(key), t));
}

/* The kernel has the states of the last run. */
static void restore(struct agent *a, struct startup *s)
{
    struct map zones = MAP_INIT;
    struct balanced_router *r;
    const struct object *o;
    struct router_ids ids;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));)
        if ((r = router_touch(a, &o->id)) && netstate_router_ids(s->actual, o, &ids))
            map_set(&zones, &ids.zone, sizeof(ids.zone), r);
    for (size_t i = 0; zones.n > 0 && i < s->actual->elements.n; i++) {
        const struct netelement *e = &s->actual->elements.v[i];
        if (e->part != PART_BALANCER ||
            (e->set != BALANCER_TARGETS && e->set != BALANCER_TARGETS + 1))
            continue;
        const uint16_t zone = (uint16_t)element_field(e, 0).number;
        if ((r = map_get(&zones, &zone, sizeof(zone))))
            restore_target(r, e);
    }
    map_done(&zones);
}

/* --- reports ---------------------------------------------------------------------------------- */

struct target_report {
    const char *state;
    struct target_health health;
    struct router_forward to;
    bool is_up;
    bool is_node_drained;
};

/* A node without the router has no state of its own, and goes by the published results. */
static struct target_report report_of(const struct agent *a, const struct object *router,
    const struct router_balancer *b, const struct router_forward *to)
{
    struct target_site s;
    if (!target_locate(intent_in_effect(a), router, b, to, &s))
        return (struct target_report){"missing", {RESULT_MISSING}, *to};
    const struct target_state *t = state_of(router_of(a, &router->id), &s.to);
    const struct target_health h = target_health_of(a, &s);
    bool is_kept = t && t->is_known && (h.result == RESULT_UNKNOWN || h.is_stale);
    bool up = is_kept ? t->is_up : h.result == RESULT_UP;
    return (struct target_report){up                                      ? "up"
                                  : is_kept || h.result != RESULT_UNKNOWN ? "down"
                                                                          : "pending",
        h, s.to, up, target_node_is_drained(a, &s, &h)};
}

const char *balancer_target_fault(const struct agent *a, const struct object *router,
    const struct router_balancer *b, const struct router_forward *target, struct err_text *ret)
{
    const struct target_report x = report_of(a, router, b, target);
    return x.is_up ? NULL : target_health_text(&x.health, ret);
}

struct value *balancer_targets_value(const struct agent *a, const struct object *o)
{
    struct value *list = NULL;
    struct router_balancer b;
    struct router_forward to;
    for (size_t i = 0; o->kind == KIND_ROUTER && router_each_balancer(o, &i, &b);)
        for (size_t k = 0; balancer_each_target(&b, &k, &to);) {
            const struct target_report x = report_of(a, o, &b, &to);
            struct value *v = value_add(list = list ? list : value_list(), value_map());
            value_set_int(v, "forward", (int64_t)b.index);
            value_set_int(v, "index", (int64_t)k - 1);
            value_set_text(v, "listener", listener_text(&b, &(struct err_text){0}));
            value_set_text(v, "name", to.to_name[0] ? to.to_name : NULL);
            if (!to.to_name[0] || x.health.result != RESULT_MISSING)
                value_set_text(
                    v, "address", ip_port_format(&x.to.to, to.to_port, 0, (char[IP_PORT_TEXT]){0}));
            value_set_text(v, "node", x.health.node);
            const bool drains = x.health.result != RESULT_MISSING && balancer_drains(&b, &to);
            const char *reason = target_health_text(&x.health, &(struct err_text){0});
            if (x.is_up && x.is_node_drained && !drains)
                reason = "its node is drained, so the other targets that are up are preferred";
            value_set_text(v, "state", drains ? "draining" : x.state);
            value_set_text(v, "reason", reason);
        }
    return list;
}

/* --- load balancers without a target --- */

static bool is_pending(const struct target_report *x)
{
    return strcmp(x->state, "pending") == 0;
}

/* Why none of its targets takes connections; NULL: one does, or may. */
static const char *outage_of(const struct agent *a, const struct object *router,
    const struct router_balancer *b, struct err_text *ret)
{
    const char *reason = NULL;
    struct router_forward to;
    for (size_t i = 0; balancer_each_target(b, &i, &to);) {
        if (balancer_drains(b, &to))
            continue;
        const struct target_report x = report_of(a, router, b, &to);
        if (x.is_up || is_pending(&x))
            return NULL;
        const char *fault = target_health_text(&x.health, &(struct err_text){0});
        if (!reason)
            reason = err_text_format(
                ret, "target %s is down: %s", TARGET_TEXT(&to), fault ? fault : "its check failed");
    }
    return reason ? reason : "all targets are draining";
}

/* NULL: each of its load balancers has a target. */
static struct value *outage_value(const struct agent *a, const struct object *router)
{
    struct words listeners = {0};
    struct router_balancer b;
    struct err_text first = {0};
    struct err e;
    for (size_t i = 0; router_each_balancer(router, &i, &b);) {
        const char *reason = outage_of(a, router, &b, &(struct err_text){0});
        if (reason && listeners.n == 0)
            err_text_format(&first, "%s", reason);
        if (reason)
            words_add(&listeners, listener_text(&b, &(struct err_text){0}));
    }
    if (listeners.n == 0)
        return NULL;
    err_set(&e, ERR_UNREACHABLE,
        what("no target is up for load balancer%s %s of %s", listeners.n > 1 ? "s" : "",
            words_text(&listeners), TITLE_OF(router)),
        why("%s", first.s),
        offer(fix("repair the service in a guest, correct the health check, or undrain a target"),
            action_show(router)));
    struct value *v = value_map();
    value_set_text(v, "id", ID_TEXT(&router->id));
    value_set_text(v, "router", router->name);
    value_set(v, "reason", err_to_value(&e));
    return v;
}

/* A fault of guests, which a project can cause at will, so it changes no object's state. */
static struct value *outages_value(const struct agent *a)
{
    struct value *list = NULL, *v;
    const struct object *o;
    for (size_t i = 0; a->founded && (o = intent_each(intent_in_effect(a), KIND_ROUTER, &i));)
        if ((v = outage_value(a, o)))
            value_add(list = list ? list : value_list(), v);
    return list;
}

static void note_faults(struct agent *a)
{
    const struct balanced_router *r;
    struct err e;
    for (size_t i = 0; map_each(&a->balancers->routers, &i, NULL, NULL, (void **)&r);) {
        const struct object *router = r->unchecked ? intent_get(intent_in_effect(a), &r->id) : NULL;
        if (!router)
            continue;
        err_set(&e, ERR_LIMIT, what("some targets of %s are not checked", TITLE_OF(router)),
            why("a node runs at most %d different health checks for one router, and %d in all",
                ROUTER_CHECKS_MAX, NODE_CHECKS_MAX),
            offer(fix("give load balancers with the same targets one check_port, or move guests to "
                      "other nodes"),
                action_show(router)));
        health_note(a, &r->id, OBJ_DEGRADED, &e);
    }
}

METRIC(balancer_targets, gauge, "name listener state",
    "Targets of a load balancer that this node has as up, down or draining.");

/* Concurrent edits can give two entries one listener. */
static void sample_router(struct agent *a, struct exposition *x, const struct object *router)
{
    struct map seen = MAP_INIT;
    struct router_balancer b;
    struct router_forward to;
    struct err_text listener;
    for (size_t i = 0; router_each_balancer(router, &i, &b);) {
        uint64_t up = 0, down = 0, draining = 0;
        if (map_set_str(&seen, listener_text(&b, &listener), a))
            continue;
        for (size_t k = 0; balancer_each_target(&b, &k, &to);) {
            if (balancer_drains(&b, &to))
                draining++;
            else if (forward_resolve(intent_in_effect(a), router, &to) &&
                     health_of_target(a, router, &b, &to))
                up++;
            else
                down++;
        }
        exposition_add(x, M_balancer_targets, up, LABELS(router->name, listener.s, "up"));
        exposition_add(x, M_balancer_targets, down, LABELS(router->name, listener.s, "down"));
        exposition_add(
            x, M_balancer_targets, draining, LABELS(router->name, listener.s, "draining"));
    }
    map_done(&seen);
}

static void sample(struct agent *a, struct exposition *x)
{
    const struct object *router;
    const void *id;
    for (size_t i = 0; map_each(&a->balancers->routers, &i, &id, NULL, NULL);)
        if ((router = balancing_router(a, id)))
            sample_router(a, x, router);
}

/* --- the component ---------------------------------------------------------------------------- */

static void init(struct agent *a)
{
    a->balancers->check_at = a->balancers->evaluate_at = TIME_NEVER;
}

static void done(struct agent *a)
{
    map_done_with(&a->balancers->routers, router_free);
}

static time_ms deadline(const struct agent *a)
{
    const struct balancers *all = a->balancers;
    time_ms at = all->check_at < all->evaluate_at ? all->check_at : all->evaluate_at;
    return agent_is_restored(a) ? at : TIME_NEVER;
}

static bool work(struct agent *a)
{
    if (deadline(a) > agent_now(a))
        return false;
    if (a->balancers->evaluate_at <= agent_now(a))
        evaluate_stale(a);
    else
        checks_run(a);
    return true;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->target_health = health_of_target;
    host->target_ctx = a;
}

const struct component balancers_component = {
    .state_bytes = sizeof(struct balancers),
    .init = init,
    .start = restore,
    .done = done,
    .runs = RUNS_AS_MEMBER,
    .work = work,
    .deadline = deadline,
    .inputs = INPUT_CONFIG | INPUT_RENDERED | INPUT_MEMBER | INPUT_PEER_STATUS | INPUT_TUNNEL_PATH,
    .changed = on_change,
    .render_inputs = add_render_inputs,
    .faults = note_faults,
    .fault_rank = RANK_SERVICE,
    .publish = {"checks", checks_published},
    .publishes_list = true,
    .status = {"balancers_down", outages_value},
    .metrics = METRIC_LIST(M_balancer_targets),
    .sample = sample,
};
