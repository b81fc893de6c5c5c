/* limit_watch.c: see health/limit_watch.h. The kernel has counters only for the interfaces that
 * have reached a limit, so a poll costs the same among any number of ports. */
#include "agent/health/limit_watch.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "intent/kinds/router.h"
#include "intent/project/project.h"
#include "netcfg/kinds/guest_limits.h"
#include "netcfg/nftables/part_limits.h"
#include "schema/action.h"

/* A single burst ends before the default `alert_delay_s`. */
enum { POLL_MS = 5000, FAULT_MS = 20000 };

enum limit { CONNECTIONS, RESOLVE, ADDRESSES, MACS, PROJECTS, LIMITS };

static const struct {
    const char *name, *field, *what, *why;
} limits[LIMITS] = {
    [CONNECTIONS] = {"connections", "connections_max", "has too many connections",
        "new connections are dropped, because all guests and the host share the conntrack table"},
    [RESOLVE] = {"resolve", "resolve_pps", "sends to too many addresses that do not answer",
        "packets to further unknown addresses are dropped, because all guests and the host share "
        "the neighbour table"},
    [ADDRESSES] = {"addresses", "addresses_max", "uses too many source addresses",
        "packets from further addresses are dropped, because all guests and the host share the "
        "neighbour table"},
    [MACS] = {"macs", "macs_max", "uses too many MAC addresses",
        "frames from further addresses are dropped, because each address takes memory of the host"},
    [PROJECTS] = {"projects", NULL,
        "loses connections, because all projects together have too many",
        "new connections are dropped, to keep a part of the conntrack table for the host"},
};

static const struct source {
    enum nft_part_id part;
    unsigned set;
    enum limit limit;
} sources[] = {
    {PART_LIMITS, LIMIT_CONNECTION_DROPS, CONNECTIONS},
    {PART_LIMITS, LIMIT_RESOLVE_DROPS, RESOLVE},
    {PART_LIMITS, LIMIT_ADDRESS_DROPS, ADDRESSES},
    {PART_EXIT_LIMITS, LIMIT_CONNECTION_DROPS, CONNECTIONS},
    {PART_EXIT_LIMITS, LIMIT_RESOLVE_DROPS, RESOLVE},
    {PART_LIMITS, LIMIT_POOL_DROPS, PROJECTS},
    {PART_EXIT_LIMITS, LIMIT_POOL_DROPS, PROJECTS},
    {PART_MAC_LIMITS, LIMIT_MAC_DROPS, MACS},
};

struct drops {
    object_id object;
    uint64_t packets[LIMITS];
    time_ms fault_until[LIMITS]; /* 0: no fault */
};

struct limit_watch {
    /* The kernel's counters go by name, so an object gets only their increases. */
    struct map counters[ARRAY_LEN(sources)]; /* interface → uint64_t */
    struct map objects;                      /* id → struct drops */
    uint32_t table;                          /* nf_conntrack_max; 0: unknown */
    time_ms due;                             /* 0: before the first poll */
};

METRIC(limit_drops, counter, "kind name limit",
    "Packets that a limit on the host's shared tables dropped.");

static bool has_part(const struct agent *a, enum nft_part_id part)
{
    const struct netstate *s = converge_desired(a);
    return s->rulesets.n > 0 && s->rulesets.v[0].parts & 1U << part;
}

/* --- the size of the table -------------------------------------------------------------------- */

static uint32_t read_table_size(const struct agent *a)
{
    const struct host *h = a->opt.host;
    uint64_t entries, max;
    if (!h->conntrack || !h->conntrack(h->ctx, &entries, &max))
        return a->limit_watch->table;
    return max == 0 || max > UINT32_MAX ? UINT32_MAX : (uint32_t)max;
}

/* The sysctl exists only after the render has probed for conntrack, which loads its module. */
static uint32_t table_size(void *agent)
{
    struct agent *a = agent;
    if (a->limit_watch->table == 0)
        a->limit_watch->table = read_table_size(a);
    return a->limit_watch->table;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->conntrack_max = table_size;
    host->conntrack_ctx = a;
}

static void follow_table_size(struct agent *a)
{
    uint32_t size = read_table_size(a);
    if (size == a->limit_watch->table)
        return;
    a->limit_watch->table = size;
    converge_invalidate(a, FULL_HOST);
}

/* --- counters --------------------------------------------------------------------------------- */

/* An interface without a port object counts for its switch. NULL: it is gone. */
static const struct object *object_of(const struct agent *a, const char *link, enum limit limit)
{
    const struct intent *in = intent_in_effect(a);
    const struct netif *l = netstate_link(converge_desired(a), link);
    if (!l && (l = netstate_link(converge_last_actual(a), link)))
        l = netstate_link(converge_desired(a), netif_name(l, NA_MASTER));
    const struct object *o = l ? intent_get(in, &l->owner) : NULL;
    return overlay_is_routed(o) && limit != ADDRESSES ? overlay_router(in, o) : o;
}

static void count(struct agent *a, const char *link, enum limit limit, uint64_t packets)
{
    struct limit_watch *w = a->limit_watch;
    const struct object *o = object_of(a, link, limit);
    if (!o || packets == 0)
        return;
    struct drops *d = map_get(&w->objects, o->id.b, ID_BYTES);
    if (!d) {
        d = MEM_NEW(struct drops);
        d->object = o->id;
        map_set(&w->objects, o->id.b, ID_BYTES, d);
    }
    d->packets[limit] += packets;
    if (w->due == 0) /* they were dropped before kard started */
        return;
    health_changed_if(a, d->fault_until[limit] == 0);
    d->fault_until[limit] = agent_now(a) + FAULT_MS;
}

static void read_source(struct agent *a, const struct source *s, struct map *counters)
{
    struct element_counts counts = {0};
    struct map now = MAP_INIT;
    if (has_part(a, s->part) &&
        a->kernel->ops->elements(a->kernel, s->part, s->set, NULL, &counts, NULL) < 0)
        return;
    for (size_t i = 0; i < counts.n; i++) {
        const struct datum link = element_field(&counts.v[i].element, 0);
        const uint64_t *was = map_get_str(counters, link.text);
        uint64_t *is = MEM_NEW(uint64_t);
        *is = counts.v[i].packets;
        count(a, link.text, s->limit, was && *was <= *is ? *is - *was : *is);
        free(map_set_str(&now, link.text, is));
    }
    map_done_with(counters, free);
    *counters = now;
    free(counts.v);
}

static void end_faults(struct agent *a, struct drops *d, time_ms until)
{
    for (enum limit k = 0; k < LIMITS; k++)
        if (health_changed_if(a, d->fault_until[k] != 0 && d->fault_until[k] <= until))
            d->fault_until[k] = 0;
}

static time_ms watch_deadline(const struct agent *a)
{
    bool any = has_part(a, PART_LIMITS) || has_part(a, PART_MAC_LIMITS) ||
               a->limit_watch->objects.n > 0;
    return any && a->kernel->ops->elements ? a->limit_watch->due : TIME_NEVER;
}

static bool watch_poll(struct agent *a)
{
    struct limit_watch *w = a->limit_watch;
    void *p;
    if (watch_deadline(a) > agent_now(a))
        return false;
    for (size_t i = 0; i < ARRAY_LEN(sources); i++)
        read_source(a, &sources[i], &w->counters[i]);
    for (size_t i = 0; map_each(&w->objects, &i, NULL, NULL, &p);) {
        struct drops *d = p;
        end_faults(a, d, agent_now(a));
        if (!intent_get(intent_in_effect(a), &d->object))
            free(map_remove(&w->objects, d->object.b, ID_BYTES));
    }
    if (has_part(a, PART_LIMITS))
        follow_table_size(a);
    w->due = agent_now(a) + POLL_MS;
    return true;
}

/* --- reports ---------------------------------------------------------------------------------- */

static const char *cure_of(
    const struct agent *a, const struct object *o, enum limit k, struct err_text *ret)
{
    const char *ask = object_project(o) ? "ask the operator to " : "";
    if (k == CONNECTIONS && router_shared_connection_limit(o, a->limit_watch->table))
        return err_text_format(ret, "%sraise the project's connections_max", ask);
    if (k == RESOLVE)
        return err_text_format(ret, "%sraise the router's %s", ask, limits[k].field);
    if (k != PROJECTS && (o->kind == KIND_PORT || o->kind == KIND_ROUTER))
        return err_text_format(ret, "%sraise %s of %s", ask, limits[k].field, TITLE_OF(o));
    if (k == PROJECTS || k == CONNECTIONS)
        return err_text_format(ret, "%sraise the sysctl net.netfilter.nf_conntrack_max", ask);
    return "create a port for its interface, with higher limits";
}

static void note_fault(struct agent *a, const struct object *o, enum limit k)
{
    const char *cure = cure_of(a, o, k, &(struct err_text){0});
    struct err e;
    err_set(&e, ERR_LIMIT, what("%s %s", TITLE_OF(o), limits[k].what), why("%s", limits[k].why),
        offer(fix("reduce the guest's load, or %s", cure), action_show(o)));
    health_note(a, &o->id, OBJ_DEGRADED, &e);
}

static void note_faults(struct agent *a)
{
    void *p;
    for (size_t i = 0; map_each(&a->limit_watch->objects, &i, NULL, NULL, &p);) {
        const struct drops *d = p;
        const struct object *o = intent_get(intent_in_effect(a), &d->object);
        for (enum limit k = 0; o && k < LIMITS; k++)
            /* A drop for all projects counts as one of connections, too. */
            if (d->fault_until[k] != 0 && (k != CONNECTIONS || d->fault_until[PROJECTS] == 0))
                note_fault(a, o, k);
    }
}

static void sample(struct agent *a, struct exposition *x)
{
    void *p;
    for (size_t i = 0; map_each(&a->limit_watch->objects, &i, NULL, NULL, &p);) {
        const struct drops *d = p;
        const struct object *o = intent_get(intent_in_effect(a), &d->object);
        for (enum limit k = 0; o && k < LIMITS; k++)
            if (d->packets[k] > 0)
                exposition_add(x, M_limit_drops, d->packets[k],
                    LABELS(schema_kinds[o->kind].name, o->name, limits[k].name));
    }
}

void limit_watch_show(
    const struct agent *a, const struct object *o, const char *link, struct value *live)
{
    const struct drops *d = map_get(&a->limit_watch->objects, o->id.b, ID_BYTES);
    struct value *drops = d ? value_set(live, "limit_drops", value_map()) : NULL;
    uint32_t max = netstate_connection_limit(converge_last_actual(a), link);
    if (max == 0 && a->limit_watch->table != 0 && has_part(a, PART_LIMITS))
        max = router_shared_connection_limit(o, a->limit_watch->table);
    if (max != 0)
        value_set_int(live, "connections_max", max);
    for (enum limit k = 0; d && k < LIMITS; k++)
        if (d->packets[k] > 0)
            value_set_int(drops, limits[k].name, (int64_t)d->packets[k]);
}

static void check_kernel(const struct agent *a, struct checks *l)
{
    if (has_part(a, PART_ZONES) && !has_part(a, PART_LIMITS))
        checks_add(l, "guest limits", CHECK_WARN,
            what("one guest can fill the conntrack and neighbour tables of this node"),
            why("the kernel lacks %s", kernel_feature_text(KF_NFT_CONNLIMIT)),
            fix("install a kernel that has it, such as Debian's"));
}

static void watch_done(struct agent *a)
{
    for (size_t i = 0; i < ARRAY_LEN(sources); i++)
        map_done_with(&a->limit_watch->counters[i], free);
    map_done_with(&a->limit_watch->objects, free);
}

const struct component limit_watch_component = {
    .state_bytes = sizeof(struct limit_watch),
    .done = watch_done,
    .runs = RUNS_AS_MEMBER,
    .work = watch_poll,
    .deadline = watch_deadline,
    .render_inputs = add_render_inputs,
    .faults = note_faults,
    .fault_rank = RANK_SERVICE,
    .doctor = check_kernel,
    .metrics = METRIC_LIST(M_limit_drops),
    .sample = sample,
};
