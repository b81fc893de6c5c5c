/* host_ports.c: see health/host_ports.h. The kernel announces no new listener, so a node with such
 * forwards polls. A standby exit node counts too: it would take the port at a failover.
 *
 * A switch with forwards is treated like a router with `exit: host`.
 *
 * The router stays active: the operator may have accepted the warning, and a fault would fail every
 * later edit of the router. */
#include "agent/health/host_ports.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/health/host_rules.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/router_host_ports.h"
#include "intent/words.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/state/veth.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"
#include "schema/annotation.h"

enum { POLL_MS = 10000, REST_FACTOR = 50, REST_MS_MAX = 60000, PUBLISHED_CHECKS_MAX = 4096 };

METRIC(forward_hidden_services, gauge, "",
    "Ports on which this host listens, and that a forward takes.");

struct taken_port { /* or a range of them */
    object_id router;
    struct router_forward forward;
};

struct hidden_service {
    object_id router;
    struct ip listener;
    uint16_t port;
    bool is_udp;
};

struct host_ports {
    struct map taken;  /* ports_key → struct taken_port */
    struct map hidden; /* ports_key of one port → struct hidden_service */
    time_ms poll_at;
};

static uint64_t ports_key(const struct router_forward *f)
{
    return (uint64_t)f->port << 32 | (uint64_t)f->port_last << 16 | (uint64_t)f->type << 8 |
           f->to.family;
}

static struct router_forward one_port(uint16_t port, bool is_udp, uint8_t family)
{
    return (struct router_forward){
        is_udp ? FORWARD_UDP : FORWARD_TCP, .port = port, .port_last = port, .to.family = family};
}

static void taken_add(
    const struct intent *in, const struct object *router, const char *node, struct map *ret)
{
    struct router_forward f;
    if (!router || (router->kind == KIND_SWITCH && !router_forwards_host_ports(router)) ||
        !exit_uses_host(in, router, node))
        return;
    for (size_t k = 0; router_each_target(router, &k, &f);) {
        uint64_t key = ports_key(&f);
        /* With this exit, only inside load balancers have an address. */
        if (f.address.family || !forward_resolve(in, router, &f) ||
            !exit_forward_is_on(in, router, &f, node))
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
    for (size_t i = 0; (o = intent_each_on(in, node, KIND_SWITCH, &i));)
        taken_add(in, o, node, ret);
}

static struct taken_port *taken_each(const struct map *taken, size_t *cursor)
{
    void *p;
    return map_each(taken, cursor, NULL, NULL, &p) ? p : NULL;
}

static struct host_port_index taken_index(const struct map *taken)
{
    struct host_port_index index = {0};
    const struct taken_port *p;
    for (size_t i = 0; (p = taken_each(taken, &i));)
        host_port_index_add(&index, &p->forward, p);
    host_port_index_sort(&index);
    return index;
}

/* --- the services behind taken ports --- */

struct service_search {
    const struct netstate *actual;
    struct host_port_index taken;
    struct map *hidden;
    struct map candidates; /* ports_key of one port → its struct taken_port */
};

static const struct hidden_service *hidden_each(const struct map *hidden, size_t *cursor)
{
    void *p;
    return map_each(hidden, cursor, NULL, NULL, &p) ? p : NULL;
}

static void hidden_add(
    struct map *hidden, const struct taken_port *p, const struct ip *listener, uint16_t port)
{
    bool is_udp = p->forward.type == FORWARD_UDP;
    const struct router_forward f = one_port(port, is_udp, listener->family);
    struct hidden_service *s = MEM_NEW(struct hidden_service);
    *s = (struct hidden_service){p->router, *listener, port, is_udp};
    free(map_set(hidden, &(uint64_t){ports_key(&f)}, sizeof(uint64_t), s));
}

/* No forward applies to the DHCP and DNS sockets of a router, or of a switch's own server. */
static bool is_in_router(const struct netstate *s, uint32_t index)
{
    for (size_t i = 0; index != 0 && i < s->links.n; i++)
        if (s->links.v[i].index == index)
            return s->links.v[i].kind == LINK_VRF || netstate_in_vrf(s, s->links.v[i].name) ||
                   netif_is_service_link(&s->links.v[i]);
    return false;
}

static void on_listener(void *ctx, const struct host_listener *l)
{
    const struct service_search *s = ctx;
    const struct router_forward f = one_port(l->port, l->is_udp, l->ip.family);
    const struct taken_port *p = host_port_index_find(&s->taken, &f);
    if (p && !ip_is_loopback(&l->ip) && !is_in_router(s->actual, l->link))
        hidden_add(s->hidden, p, &l->ip, l->port);
}

static void candidate_add(struct service_search *s, struct router_forward f)
{
    const struct taken_port *p = host_port_index_find(&s->taken, &f);
    if (p)
        map_set(&s->candidates, &(uint64_t){ports_key(&f)}, sizeof(uint64_t), (void *)p);
}

static void on_nat_port(void *ctx, uint16_t port)
{
    for (uint8_t family = 4; family <= 6; family += 2) {
        candidate_add(ctx, one_port(port, false, family));
        candidate_add(ctx, one_port(port, true, family));
    }
}

/* The first port of each forward, and within ranges those that other programs' rules name. */
static void candidates_find(
    struct service_search *s, const struct map *taken, const struct flow_site *site)
{
    const struct taken_port *p;
    bool has_range = false;
    for (size_t i = 0; (p = taken_each(taken, &i));) {
        const struct router_forward *f = &p->forward;
        candidate_add(s, one_port(f->port, f->type == FORWARD_UDP, f->to.family));
        has_range |= forward_is_range(f);
    }
    if (has_range)
        flow_each_nat_port(site, on_nat_port, s);
}

/* Container runtimes can publish a port without a listener. */
static void published_find(struct service_search *s, const struct flow_site *site)
{
    size_t left = PUBLISHED_CHECKS_MAX;
    const struct taken_port *p;
    const void *at;
    uint64_t key;
    for (const struct netaddr *x = s->actual->addrs.v; x < VEC_END(&s->actual->addrs); x++) {
        const struct ip *ip = &x->prefix.ip;
        if (left == 0 || ip_is_loopback(ip) || ip_is_link_local(ip) ||
            netstate_faces_guests(s->actual, x->link))
            continue;
        for (size_t i = 0; left > 0 && map_each(&s->candidates, &i, &at, NULL, (void **)&p);
             left--) {
            memcpy(&key, at, sizeof(key));
            uint16_t port = (uint16_t)(key >> 32);
            yield();
            if (p->forward.to.family == ip->family && !map_get(s->hidden, &key, sizeof(key)) &&
                flow_is_published(
                    site, x, p->forward.type == FORWARD_UDP ? IPPROTO_UDP : IPPROTO_TCP, port))
                hidden_add(s->hidden, p, ip, port);
        }
    }
}

static void hidden_find(const struct agent *a, const struct map *taken, struct map *ret)
{
    if (taken->n == 0)
        return;
    struct service_search s = {converge_last_actual(a), taken_index(taken), ret};
    const struct flow_site site = host_rules_site(a, s.actual);
    if (a->opt.host->listeners)
        a->opt.host->listeners(a->opt.host->ctx, on_listener, &s);
    if (site.rules->hooks.n > 0) {
        candidates_find(&s, taken, &site);
        published_find(&s, &site);
    }
    free(s.taken.v);
    map_done(&s.candidates);
}

static void describe(const struct hidden_service *s, struct words *ret)
{
    words_add(ret, what("%s %s", s->is_udp ? "UDP" : "TCP",
                       ip_port_format(&s->listener, s->port, 0, (char[IP_PORT_TEXT]){0})));
}

static void explain(const char *node, struct words *services, struct value *action, struct err *e)
{
    err_set(e, ERR_IN_USE,
        what("a forward takes a port on which %s listens: %s", node, words_text(services)),
        why("new connections to that port of any address of the node reach the guest instead of "
            "the host's service"),
        offer(fix("choose another outside port, or move the host's service"), action));
}

/* false: no range has an ephemeral port of this host. */
static bool explain_ephemeral(
    const struct agent *a, const struct map *taken, const char *node, struct err *e)
{
    const struct host *host = a->opt.host;
    const struct taken_port *p;
    struct words ranges = {0};
    for (size_t i = 0; host->has_ephemeral_port && (p = taken_each(taken, &i));)
        if (forward_is_range(&p->forward) &&
            host->has_ephemeral_port(host->ctx, p->forward.port, p->forward.port_last))
            words_add(&ranges, FORWARD_TEXT(&p->forward));
    if (ranges.n > 0)
        err_set(e, ERR_IN_USE,
            what("a forward takes ephemeral ports of %s: %s", node, words_text(&ranges)),
            why("the host's outgoing connections keep working, but a service that listens on a "
                "random port, or a UDP client that waits for minutes, may lose its packets to the "
                "guest"),
            fix("choose a range outside net.ipv4.ip_local_port_range, or add it to "
                "net.ipv4.ip_local_reserved_ports on that node"));
    return ranges.n > 0;
}

/* Only an edit of the router needs consent: a guest must be able to start and move unattended. */
static void warn_of_services(const struct agent *a, const struct map *was, const struct map *is,
    const struct intent *after, const char *node, struct errs *warnings)
{
    struct host_port_index former = taken_index(was);
    struct map hidden = MAP_INIT;
    struct words services = {0};
    const struct hidden_service *s;
    bool asks = false;
    hidden_find(a, is, &hidden);
    for (size_t i = 0; (s = hidden_each(&hidden, &i));) {
        const struct object *old = intent_get(intent_in_effect(a), &s->router);
        const struct router_forward f = one_port(s->port, s->is_udp, s->listener.family);
        if (host_port_index_find(&former, &f))
            continue;
        describe(s, &services);
        asks |= !old || !settings_equal(schema_kinds[old->kind].fields, old->spec,
                            intent_get(after, &s->router)->spec);
    }
    if (services.n > 0) {
        struct err *w = errs_add(warnings);
        explain(node, &services, asks ? action_repeat("yes") : NULL, w);
        if (!asks)
            err_detail(w, DETAIL_ADVISORY);
    }
    free(former.v);
    map_done_with(&hidden, free);
}

void host_ports_warn(const struct agent *a, const struct intent *before, const struct intent *after,
    const char *node, struct errs *warnings)
{
    struct map was = MAP_INIT, is = MAP_INIT;
    struct err ephemeral = {0};
    const void *key;
    taken_find(before, a->node, &was);
    taken_find(after, node, &is);
    for (size_t i = 0; map_each(&was, &i, &key, NULL, NULL);)
        free(map_remove(&is, key, sizeof(uint64_t)));
    warn_of_services(a, &was, &is, after, node, warnings);
    if (explain_ephemeral(a, &is, node, &ephemeral)) {
        err_detail(&ephemeral, DETAIL_ADVISORY);
        *errs_add(warnings) = ephemeral;
    }
    map_done_with(&was, free);
    map_done_with(&is, free);
}

/* --- the health check --- */

static void forget(struct agent *a)
{
    map_done_with(&a->host_ports->taken, free);
    map_done_with(&a->host_ports->hidden, free);
}

static time_ms deadline(const struct agent *a)
{
    return a->host_ports->taken.n > 0 ? a->host_ports->poll_at : TIME_NEVER;
}

static void explain_one(const struct agent *a, const struct hidden_service *s, struct err *e)
{
    const struct object *router = intent_get(intent_in_effect(a), &s->router);
    struct words service = {0};
    describe(s, &service);
    explain(a->node, &service, router ? action_show(router) : NULL, e);
}

static bool poll_listeners(struct agent *a)
{
    struct host_ports *h = a->host_ports;
    struct map hidden = MAP_INIT;
    const struct hidden_service *s;
    const void *key;
    struct err e;
    time_ms began = agent_now(a);
    if (deadline(a) > began)
        return false;
    hidden_find(a, &h->taken, &hidden);
    time_ms rest = (agent_now(a) - began) * REST_FACTOR; /* for large rulesets */
    h->poll_at = began + (rest < POLL_MS ? POLL_MS : rest < REST_MS_MAX ? rest : REST_MS_MAX);
    for (size_t i = 0; map_each(&hidden, &i, &key, NULL, (void **)&s);) {
        if (map_get(&h->hidden, key, sizeof(uint64_t)))
            continue;
        explain_one(a, s, &e);
        agent_log(a, LOG_WARN, "%s", e.what);
    }
    map_done_with(&h->hidden, free);
    h->hidden = hidden;
    return true;
}

/* Replaces the ports of one router, or of all if it is NULL. Frees `taken`. */
static void taken_replace(struct agent *a, const object_id *router, struct map *taken)
{
    struct host_ports *h = a->host_ports;
    struct taken_port *p;
    const void *key;
    bool has_changed = false;
    for (size_t i = 0; map_each(&h->taken, &i, &key, NULL, (void **)&p);) {
        if ((router && !ID_EQ(&p->router, router)) || map_get(taken, key, sizeof(uint64_t)))
            continue;
        free(map_remove(&h->taken, key, sizeof(uint64_t)));
        has_changed = true;
    }
    for (size_t i = 0; map_each(taken, &i, &key, NULL, (void **)&p);) {
        struct taken_port *was = map_set(&h->taken, key, sizeof(uint64_t), p);
        has_changed |= !was;
        free(was);
    }
    if (has_changed)
        h->poll_at = agent_now(a);
    if (h->taken.n == 0)
        map_done_with(&h->hidden, free);
    map_done(taken);
}

static void on_render(struct agent *a, const struct delta *d)
{
    if (d->all) {
        struct map taken = MAP_INIT;
        taken_find(intent_in_effect(a), a->node, &taken);
        taken_replace(a, NULL, &taken);
    }
    for (const struct changed_object *x = d->objects; x < ARRAY_END(d->objects, d->objects_n);
         x++) {
        struct map taken = MAP_INIT;
        if (x->kind != KIND_ROUTER && x->kind != KIND_SWITCH)
            continue;
        taken_add(intent_in_effect(a), intent_get(intent_in_effect(a), &x->id), a->node, &taken);
        taken_replace(a, &x->id, &taken);
    }
}

static void check(const struct agent *a, struct checks *l)
{
    const struct hidden_service *s;
    struct err e = {0};
    for (size_t i = 0; (s = hidden_each(&a->host_ports->hidden, &i));) {
        explain_one(a, s, &e);
        checks_add_err(l, "forwarded ports", CHECK_WARN, &e);
    }
    if (explain_ephemeral(a, &a->host_ports->taken, a->node, &e))
        checks_add_err(l, "forwarded ports", CHECK_WARN, &e);
}

static void sample(struct agent *a, struct exposition *x)
{
    exposition_add(x, M_forward_hidden_services, a->host_ports->hidden.n, NULL);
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
