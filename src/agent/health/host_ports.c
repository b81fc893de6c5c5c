/* host_ports.c: see health/host_ports.h. The kernel announces no new listener, so a node with such
 * forwards polls. A standby exit node counts too: it would take the port at a failover.
 *
 * The router stays active: the operator may have accepted the warning, and a fault would fail every
 * later edit of the router. */
#include "agent/health/host_ports.h"

#include <netinet/in.h>
#include <stdlib.h>

#include "agent/converge/converge.h"
#include "agent/health/host_rules.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/router_exit.h"
#include "intent/words.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"
#include "schema/annotation.h"

enum { POLL_MS = 10000, REST_FACTOR = 50, REST_MS_MAX = 60000, PUBLISHED_CHECKS_MAX = 4096 };

METRIC(forward_hidden_services, gauge, "", "Forwards that take a port on which this host listens.");

struct taken_port {
    object_id router;
    struct router_forward forward;
    struct ip listener; /* family 0: none */
    bool is_logged;
};

struct host_ports {
    struct map taken; /* port_key → struct taken_port */
    time_ms poll_at;
};

static uint32_t port_key(uint16_t port, bool is_udp, uint8_t family)
{
    return (uint32_t)port << 16 | (uint32_t)is_udp << 8 | family;
}

static void taken_add(
    const struct intent *in, const struct object *router, const char *node, struct map *ret)
{
    struct router_forward f;
    if (!router || !exit_uses_host(in, router, node))
        return;
    for (size_t k = 0; router_each_open_forward(in, router, &k, &f);) {
        uint32_t key = port_key(f.port, f.type == FORWARD_UDP, f.to.family);
        if (!exit_forward_is_on(in, router, &f, node))
            continue;
        struct taken_port *p = MEM_NEW(struct taken_port);
        *p = (struct taken_port){.router = router->id, .forward = f};
        free(map_set(ret, &key, sizeof(key), p));
    }
}

static void taken_find(const struct intent *in, const char *node, struct map *ret)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(in, node, KIND_ROUTER, &i));)
        taken_add(in, o, node, ret);
}

static struct taken_port *taken_each(const struct map *taken, size_t *cursor)
{
    void *p;
    return map_each(taken, cursor, NULL, NULL, &p) ? p : NULL;
}

struct listener_search {
    const struct netstate *actual;
    struct map *taken;
};

/* No forward applies to the DHCP and DNS sockets of a gateway. */
static bool is_in_router(const struct netstate *s, uint32_t index)
{
    for (size_t i = 0; index != 0 && i < s->links.n; i++)
        if (s->links.v[i].index == index)
            return s->links.v[i].kind == LINK_VRF || netstate_in_vrf(s, s->links.v[i].name);
    return false;
}

static void on_listener(void *ctx, const struct host_listener *l)
{
    const struct listener_search *s = ctx;
    uint32_t key = port_key(l->port, l->is_udp, l->ip.family);
    struct taken_port *p = map_get(s->taken, &key, sizeof(key));
    if (p && !ip_is_loopback(&l->ip) && !is_in_router(s->actual, l->link))
        p->listener = l->ip;
}

static void listeners_find(const struct agent *a, struct map *taken)
{
    if (taken->n > 0 && a->opt.host->listeners)
        a->opt.host->listeners(a->opt.host->ctx, on_listener,
            &(struct listener_search){converge_last_actual(a), taken});
}

/* Container runtimes can publish a port without a listener. */
static void published_find(const struct agent *a, struct map *taken)
{
    const struct netstate *s = converge_last_actual(a);
    const struct flow_site site = host_rules_site(a, s);
    size_t left = taken->n > 0 && site.rules->hooks.n > 0 ? PUBLISHED_CHECKS_MAX : 0;
    struct taken_port *p;
    for (const struct netaddr *x = s->addrs.v; left > 0 && x < VEC_END(&s->addrs); x++) {
        const struct ip *ip = &x->prefix.ip;
        if (ip_is_loopback(ip) || ip_is_link_local(ip) || netstate_in_vrf(s, x->link))
            continue;
        for (size_t i = 0; left > 0 && (p = taken_each(taken, &i)); left--) {
            const struct router_forward *f = &p->forward;
            yield();
            if (!p->listener.family && f->to.family == ip->family &&
                flow_is_published(
                    &site, x, f->type == FORWARD_UDP ? IPPROTO_UDP : IPPROTO_TCP, f->port))
                p->listener = *ip;
        }
    }
}

static void describe(const struct taken_port *p, struct words *ret)
{
    words_add(ret, what("%s %s", p->forward.type == FORWARD_UDP ? "UDP" : "TCP",
                       ip_port_format(&p->listener, p->forward.port, 0, (char[IP_PORT_TEXT]){0})));
}

static void explain(const char *node, struct words *services, struct value *action, struct err *e)
{
    err_set(e, ERR_IN_USE,
        what("a forward takes a port on which %s listens: %s", node, words_text(services)),
        why("with the exit host, new connections to that port of any address of the node reach the "
            "guest instead of the host's service"),
        offer(fix("choose another outside port, or move the host's service"), action));
}

/* Only an edit of the router needs consent: a guest must be able to start and move unattended. */
void host_ports_warn(const struct agent *a, const struct intent *before, const struct intent *after,
    const char *node, struct errs *warnings)
{
    struct map was = MAP_INIT, is = MAP_INIT;
    struct words services = {0};
    const struct taken_port *p;
    const void *key;
    bool asks = false;
    taken_find(before, a->node, &was);
    taken_find(after, node, &is);
    for (size_t i = 0; map_each(&was, &i, &key, NULL, NULL);)
        free(map_remove(&is, key, sizeof(uint32_t)));
    listeners_find(a, &is);
    published_find(a, &is);
    for (size_t i = 0; (p = taken_each(&is, &i));) {
        const struct object *old = intent_get(intent_in_effect(a), &p->router);
        if (!p->listener.family)
            continue;
        describe(p, &services);
        asks |= !old || !settings_equal(schema_kinds[old->kind].fields, old->spec,
                            intent_get(after, &p->router)->spec);
    }
    if (services.n > 0) {
        struct err *w = errs_add(warnings);
        explain(node, &services, asks ? action_repeat("yes") : NULL, w);
        if (!asks)
            err_detail(w, DETAIL_ADVISORY);
    }
    map_done_with(&was, free);
    map_done_with(&is, free);
}

/* --- the health check --- */

static void forget(struct agent *a)
{
    map_done_with(&a->host_ports->taken, free);
}

static time_ms deadline(const struct agent *a)
{
    return a->host_ports->taken.n > 0 ? a->host_ports->poll_at : TIME_NEVER;
}

static size_t count_hidden(const struct agent *a)
{
    const struct taken_port *p;
    size_t n = 0;
    for (size_t i = 0; (p = taken_each(&a->host_ports->taken, &i));)
        n += p->listener.family != 0;
    return n;
}

static void explain_one(const struct agent *a, const struct taken_port *p, struct err *e)
{
    const struct object *router = intent_get(intent_in_effect(a), &p->router);
    struct words service = {0};
    describe(p, &service);
    explain(a->node, &service, router ? action_show(router) : NULL, e);
}

static bool poll_listeners(struct agent *a)
{
    struct host_ports *h = a->host_ports;
    struct taken_port *p;
    struct err e;
    time_ms began = agent_now(a);
    if (deadline(a) > began)
        return false;
    for (size_t i = 0; (p = taken_each(&h->taken, &i));)
        p->listener = (struct ip){0};
    listeners_find(a, &h->taken);
    published_find(a, &h->taken);
    time_ms rest = (agent_now(a) - began) * REST_FACTOR; /* for large rulesets */
    h->poll_at = began + (rest < POLL_MS ? POLL_MS : rest < REST_MS_MAX ? rest : REST_MS_MAX);
    for (size_t i = 0; (p = taken_each(&h->taken, &i));) {
        if (p->listener.family && !p->is_logged) {
            explain_one(a, p, &e);
            agent_log(a, LOG_WARN, "%s", e.what);
        }
        p->is_logged = p->listener.family != 0;
    }
    return true;
}

/* Replaces the ports of one router, or of all if it is NULL. Frees `taken`. */
static void taken_replace(struct agent *a, const object_id *router, struct map *taken)
{
    struct map *all = &a->host_ports->taken;
    struct taken_port *p;
    const void *key;
    for (size_t i = 0; map_each(all, &i, &key, NULL, (void **)&p);)
        if ((!router || ID_EQ(&p->router, router)) && !map_get(taken, key, sizeof(uint32_t)))
            free(map_remove(all, key, sizeof(uint32_t)));
    for (size_t i = 0; map_each(taken, &i, &key, NULL, (void **)&p);) {
        struct taken_port *was = map_set(all, key, sizeof(uint32_t), p);
        if (was) {
            p->listener = was->listener;
            p->is_logged = was->is_logged;
        } else {
            a->host_ports->poll_at = agent_now(a);
        }
        free(was);
    }
    map_done(taken);
}

static void on_render(struct agent *a, const struct delta *d)
{
    if (d->all) {
        struct map taken = MAP_INIT;
        taken_find(intent_in_effect(a), a->node, &taken);
        taken_replace(a, NULL, &taken);
    }
    for (const struct changed_object *x = d->objects; x < d->objects + d->objects_n; x++) {
        struct map taken = MAP_INIT;
        if (x->kind != KIND_ROUTER)
            continue;
        taken_add(intent_in_effect(a), intent_get(intent_in_effect(a), &x->id), a->node, &taken);
        taken_replace(a, &x->id, &taken);
    }
}

static void check(const struct agent *a, struct checks *l)
{
    const struct taken_port *p;
    struct err e;
    for (size_t i = 0; (p = taken_each(&a->host_ports->taken, &i));) {
        if (!p->listener.family)
            continue;
        explain_one(a, p, &e);
        checks_add_err(l, "forwarded ports", CHECK_WARN, &e);
    }
}

static void sample(struct agent *a, struct exposition *x)
{
    exposition_add(x, M_forward_hidden_services, count_hidden(a), NULL);
}

const struct component host_ports_component = {
    .state_bytes = sizeof(struct host_ports),
    .done = forget,
    .runs = RUNS_AS_MEMBER,
    .work = poll_listeners,
    .deadline = deadline,
    .inputs = INPUT_RENDERED,
    .changed = on_render,
    .doctor = check,
    .metrics = METRIC_LIST(M_forward_hidden_services),
    .sample = sample,
};
