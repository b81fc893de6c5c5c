/* guest_service_report.c: the state of kard-guest, for routers' states, doctor and metrics. */
#include "agent/tenant/guest_service_inner.h"

#include "agent/status/health.h"
#include "schema/action.h"

static void note_refused(struct agent *a, const struct object *o, const struct ip *server)
{
    char text[IP_TEXT];
    struct err e;
    err_set(&e, ERR_DENIED,
        what("DNS queries of router %s are not relayed to %s", o->name, ip_format(server, text)),
        why("that address is local, a node's or on the underlay, which guests must not reach"),
        offer(fix("choose another server, or unset dns to use those of the host"), action_show(o)));
    health_note(a, &o->id, OBJ_DEGRADED, &e);
}

void guest_service_judge(struct agent *a)
{
    const struct guest_service *g = a->guest_service;
    const struct served_segment *s;
    const struct served_router *r;
    for (size_t i = 0; map_each(&g->segments, &i, NULL, NULL, (void **)&s);)
        if (g->down.code || s->error)
            health_note(a, &s->is.router, OBJ_DEGRADED, g->down.code ? &g->down : s->error);
    for (size_t i = 0; map_each(&g->routers, &i, NULL, NULL, (void **)&r);)
        if (r->refused.family && intent_get(intent_in_effect(a), &r->id))
            note_refused(a, intent_get(intent_in_effect(a), &r->id), &r->refused);
}

static const char CHECK_NAME[] = "guest-service";

/* Only a warning: a guest can ask for names that no server resolves. */
static void check_upstream(
    const struct served_router *r, const struct object *o, struct checks *ret)
{
    enum { FAILURES_MIN = 3 };
    if (r->upstream_is_hosts && !r->upstream.n && !r->announced.n)
        checks_add(ret, CHECK_NAME, CHECK_WARN,
            what("guests of router %s cannot resolve outside names", o->name),
            why("/etc/resolv.conf names no server except on this host, whose local names "
                "guests must not see"),
            offer(fix("set the router's dns to a server outside the cluster"), action_show(o)));
    else if (r->upstream.n && r->counters[GUEST_DNS_FAILED] >= r->failed_before + FAILURES_MIN)
        checks_add(ret, CHECK_NAME, CHECK_WARN,
            what("the latest DNS queries of router %s have failed", o->name),
            why("no upstream server has answered them; the first is %s",
                ip_format(&r->upstream.v[0], (char[IP_TEXT]){0})),
            offer(fix("check that server, and this node's route and firewall rules for it"),
                action_show(o)));
}

static bool has_dhcp_options(const struct guest_service *g)
{
    const struct served_segment *s;
    const struct served_port *p;
    for (size_t i = 0; map_each(&g->segments, &i, NULL, NULL, (void **)&s);)
        if (s->is.ntp.n || !hex_is_zero((const uint8_t *)&s->is.boot, sizeof(s->is.boot)))
            return true;
    for (size_t i = 0; map_each(&g->ports, &i, NULL, NULL, (void **)&p);)
        if (p->boot)
            return true;
    return false;
}

void guest_service_checks(const struct agent *a, struct checks *ret)
{
    const struct guest_service *g = a->guest_service;
    const struct served_router *r;
    const struct object *o;
    if (g->segments.n == 0)
        return;
    if (g->down.code)
        checks_add_err(ret, CHECK_NAME, CHECK_FAIL, &g->down);
    else
        checks_add(ret, CHECK_NAME, CHECK_OK,
            g->answered ? what("kard-guest is running") : what("kard-guest is starting"), NULL,
            NULL);
    if (g->answered && g->is_outdated && has_dhcp_options(g))
        checks_add(ret, CHECK_NAME, CHECK_WARN,
            what("guests on %s get no NTP servers or boot files", a->node),
            why("the running kard-guest is older than kard"), fix("systemctl restart kard-guest"));
    if (g->saved.error.code)
        checks_add_err(ret, CHECK_NAME, CHECK_WARN, &g->saved.error);
    for (size_t i = 0; map_each(&g->routers, &i, NULL, NULL, (void **)&r);)
        if ((o = intent_get(intent_in_effect(a), &r->id)))
            check_upstream(r, o, ret);
}

/* false: this node does not need kard-guest. */
static bool guest_service_state(const struct agent *a, bool *ret_answers)
{
    *ret_answers = a->guest_service->down.code == ERR_OK;
    return a->guest_service->segments.n > 0;
}

/* By enum guest_counter, as last reported; NULL: the router has no overlay here. */
static const uint64_t *guest_service_counters(const struct agent *a, const object_id *router)
{
    const struct served_router *r = map_get(&a->guest_service->routers, router, sizeof(*router));
    return r ? r->counters : NULL;
}

METRIC(guest_service_up, gauge, "",
    "Whether kard-guest answers, on a node that has a routed overlay.");
METRIC(guest_requests, counter, "router protocol result",
    "DHCP requests, router solicitations and DNS queries of a router's guests on this node.");
const struct metric *const guest_service_metrics[] = {M_guest_service_up, M_guest_requests, NULL};

static const struct {
    const char *protocol, *result;
} labels[] = {
#define X(name, protocol, result) {protocol, result},
    GUEST_COUNTERS(X)
#undef X
};

void guest_service_sample(struct agent *a, struct exposition *x)
{
    const struct object *o;
    bool answers;
    if (!guest_service_state(a, &answers))
        return;
    exposition_add(x, M_guest_service_up, answers, NULL);
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));) {
        if (intent_find(intent_in_effect(a), KIND_ROUTER, o->name, a->node, NULL) != o)
            continue; /* another router has its name */
        const uint64_t *counters = guest_service_counters(a, &o->id);
        for (size_t k = 0; counters && k < GUEST_COUNTER_COUNT; k++)
            exposition_add(x, M_guest_requests, counters[k],
                LABELS(o->name, labels[k].protocol, labels[k].result));
    }
}
