/* presence.c: see guests/presence.h.
 *
 * During a live migration QEMU holds the port on both nodes, and the source may keep it afterwards.
 * A vhost-user port shows where the guest runs, because a stopped QEMU stops its rings. A TAP has a
 * carrier either way, but a stopped QEMU reads one more frame at most, and the kernel counts a
 * frame as sent when it is read. So while another node reports a hypervisor too, a TAP is probed.
 */
#include "agent/guests/presence.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "agent/guests/migration.h"
#include "agent/guests/vale.h"
#include "agent/guests/vale_driver.h"
#include "agent/probe/frames.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "agent/tenant/arrivals.h"
#include "agent/tenant/connections.h"
#include "base/mem.h"
#include "intent/kinds/vale.h"
#include "vale/config.h"
#include "vale/layout.h"

enum {
    PROBE_EACH_MS = 500,
    PROBE_FRAMES = 2,      /* one more than a stopped QEMU reads */
    PROBE_MISSES_MAX = 3,  /* a busy guest may miss a round */
    KEY_CHARS = 12,        /* of an object ID in the published status */
    FACT_PORTS_MAX = 4096, /* 48 KiB, less than VALUE_TEXT_MAX */
    LEGACY_FACT_PORTS_MAX = 512,
};

struct watched { /* a port of this node that spans nodes */
    object_id port;
    enum presence published;
    struct migration migration; /* has the last presence that was known */
    uint32_t probed;            /* index of the TAP that is being probed; 0: none */
    unsigned misses;            /* rounds since its hypervisor last read the probes */
    bool counted;               /* `read` is known */
    uint64_t read;              /* frames that its hypervisor had read before the last round */
};

struct presences {
    struct map ports; /* object ID → struct watched */
    size_t attached;  /* how many of them are published */
    bool all_stale, stale, has_arrival;
    time_ms probe_at, migrate_at;
    size_t transfers;
};

static const char *const texts[PRESENCES] = {"none", "unknown", "standby", "running"};

const char *presence_text(enum presence p)
{
    return texts[p];
}

enum presence presence_from_text(const char *text)
{
    for (enum presence p = 0; text && p < PRESENCES; p++)
        if (strcmp(text, texts[p]) == 0)
            return p;
    return PRESENCE_UNKNOWN;
}

bool port_spans_nodes(const struct object *o)
{
    return o->kind == KIND_PORT && !nodes_is_local(&o->nodes);
}

static void presence_init(struct agent *a)
{
    a->presences->probe_at = a->presences->migrate_at = TIME_NEVER;
}

static void watched_free(void *watched)
{
    migration_done(&((struct watched *)watched)->migration);
    free(watched);
}

static void presence_done(struct agent *a)
{
    map_done_with(&a->presences->ports, watched_free);
}

/* --- this node -------------------------------------------------------------------------------- */

/* A guest may be waiting to reconnect to a socket that is disabled or has no service. */
static enum presence presence_at_socket(const struct agent *a, const struct object *port)
{
    const struct vale_item *x = vale_layout_port(&vale_reported(a)->layout, port->name);
    if (!x || !x->outcome.made || x->role == VALE_ROLE_PERSISTENT ||
        x->outcome.state == VALE_DISABLED)
        return PRESENCE_UNKNOWN;
    if (x->outcome.state == VALE_CONNECTED)
        return PRESENCE_RUNNING;
    return x->outcome.pid ? PRESENCE_STANDBY : PRESENCE_NONE;
}

static const struct netif *link_of(const struct agent *a, const struct object *port)
{
    const struct netif *l = netstate_link(converge_last_actual(a), attached_ifname(a, port));
    bool is_its = l && (l->ours ? ID_EQ(&l->owner, &port->id) : vale_port_is(port, "existing"));
    return is_its ? l : NULL;
}

static enum presence presence_here(const struct agent *a, const struct object *port)
{
    if (!agent_is_restored(a))
        return PRESENCE_UNKNOWN;
    if (vale_named_by(port) && !vale_port_has_link(port))
        return presence_at_socket(a, port);
    const struct netif *l = link_of(a, port);
    const struct watched *w = map_get(&a->presences->ports, port->id.b, ID_BYTES);
    if (!l || !l->carrier) /* a container may have its interface down */
        return l && l->peer_netns ? PRESENCE_STANDBY : PRESENCE_NONE;
    return w && w->probed == l->index && w->misses >= PROBE_MISSES_MAX ? PRESENCE_STANDBY
                                                                       : PRESENCE_RUNNING;
}

/* --- the published status: {running, standby, more}, each list as sorted keys in one text ----- */

static int key_cmp(const void *x, const void *y)
{
    return memcmp(x, y, KEY_CHARS);
}

static enum presence presence_published(const struct cluster_member *m, const object_id *port)
{
    if (!member_is_reached(m) || !m->fact)
        return PRESENCE_UNKNOWN;
    const struct value *guests = member_published(m, "guests");
    for (enum presence p = PRESENCE_STANDBY; guests && p < PRESENCES; p++) {
        const struct value *keys = value_get(guests, texts[p]);
        if (value_is(keys, VALUE_TEXT) &&
            bsearch(ID_TEXT(port), keys->s, keys->s_n / KEY_CHARS, KEY_CHARS, key_cmp))
            return p;
    }
    return value_get(guests, "more") ? PRESENCE_UNKNOWN : PRESENCE_NONE;
}

static struct value *keys_value(const struct presences *all, enum presence p, size_t *room)
{
    struct buf b = BUF_INIT;
    struct watched *w;
    for (size_t i = 0; map_each(&all->ports, &i, NULL, NULL, (void **)&w);)
        if (w->published == p)
            buf_add(&b, ID_TEXT(&w->port), KEY_CHARS);
    size_t n = b.n / KEY_CHARS;
    if (n > 1)
        qsort(b.p, n, KEY_CHARS, key_cmp);
    n = n < *room ? n : *room;
    *room -= n;
    struct value *v = n ? value_text_n((const char *)b.p, n * KEY_CHARS) : NULL;
    buf_done(&b);
    return v;
}

static struct value *presence_fact(const struct agent *a)
{
    const struct presences *all = a->presences;
    size_t room = status_is_legacy(a) ? LEGACY_FACT_PORTS_MAX : FACT_PORTS_MAX;
    if (all->attached == 0)
        return NULL;
    struct value *v = value_map();
    if (all->attached > room)
        value_set_bool(v, "more", true);
    value_set(v, texts[PRESENCE_RUNNING], keys_value(all, PRESENCE_RUNNING, &room));
    value_set(v, texts[PRESENCE_STANDBY], keys_value(all, PRESENCE_STANDBY, &room));
    return v;
}

/* --- any node --------------------------------------------------------------------------------- */

static bool is_self(const struct agent *a, const struct cluster_member *m)
{
    return ID_EQ(&m->is.id, &a->identity.self);
}

static bool has_port(const struct agent *a, const struct cluster_member *m, const struct object *o)
{
    return !m->is.removed && intent_on_node(a->intent, o, m->name);
}

enum presence presence_on(const struct agent *a, const struct object *port, const char *node)
{
    if (strcmp(node, a->node) == 0)
        return presence_here(a, port);
    return port_spans_nodes(port) ? presence_published(members_named(a->members, node), &port->id)
                                  : PRESENCE_UNKNOWN;
}

const char *presence_guest_node(const struct agent *a, const struct object *port)
{
    const char *node = NULL;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!has_port(a, m, port) ||
            (is_self(a, m) ? presence_here(a, port) : presence_published(m, &port->id)) !=
                PRESENCE_RUNNING)
            continue;
        if (node)
            return NULL;
        node = m->name;
    }
    return node;
}

/* --- probing ---------------------------------------------------------------------------------- */

static bool may_be_attached_elsewhere(const struct agent *a, const struct object *port)
{
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!is_self(a, m) && member_is_reached(m) && member_published(m, "guests") &&
            has_port(a, m, port) && presence_published(m, &port->id) != PRESENCE_NONE)
            return true;
    }
    return false;
}

/* A hypervisor that attaches while another one has the guest is presumed to wait for it. */
static void choose_probe(struct agent *a, struct watched *w, const struct object *port)
{
    const struct netif *l = link_of(a, port);
    bool probes = l && l->kind == LINK_TAP && l->carrier && a->opt.frames &&
                  a->kernel->ops->counters && may_be_attached_elsewhere(a, port);
    if (probes && w->probed != l->index) {
        w->misses = w->published == PRESENCE_NONE ? PROBE_MISSES_MAX : 0;
        w->counted = false;
    }
    w->probed = probes ? l->index : 0;
    if (probes && a->presences->probe_at == TIME_NEVER)
        a->presences->probe_at = agent_now(a);
}

/* Addressed to the TAP itself, with the local experimental EtherType: the guest discards them. */
static void send_probes(struct agent *a, const struct netif *tap)
{
    struct frame f = {.link = tap->index, .n = FRAME_BYTES, .b = {[12] = 0x88, 0xb5}};
    memcpy(f.b, tap->attr[NA_MAC].mac.b, sizeof(struct mac));
    memcpy(f.b + sizeof(struct mac), f.b, sizeof(struct mac));
    for (int i = 0; i < PROBE_FRAMES; i++)
        a->opt.frames->send(a->opt.frames->ctx, &f);
}

static void count_reads(struct watched *w, const struct link_counters *all)
{
    const struct link_counter key = {.index = w->probed};
    const struct link_counter *c = all->n ? bsearch(
                                                &key, all->v, all->n, sizeof(key), link_counter_cmp)
                                          : NULL;
    if (c && w->counted && c->stats.tx_packets - w->read >= PROBE_FRAMES)
        w->misses = 0;
    else if (c && w->counted && w->misses < PROBE_MISSES_MAX)
        w->misses++;
    w->counted = c != NULL;
    w->read = c ? c->stats.tx_packets : 0;
}

static void probe(struct agent *a)
{
    struct presences *all = a->presences;
    struct link_counters counters = {0};
    struct watched *w;
    struct err e;
    if (a->kernel->ops->counters(a->kernel, 0, &counters, &e) < 0)
        agent_log(a, LOG_WARN, "cannot read the counters of ports: %s (%s)", e.what, e.why);
    all->probe_at = TIME_NEVER;
    for (size_t i = 0; map_each(&all->ports, &i, NULL, NULL, (void **)&w);) {
        const struct object *port = w->probed ? intent_get(a->intent, &w->port) : NULL;
        const struct netif *tap = port ? link_of(a, port) : NULL;
        if (!tap)
            continue;
        count_reads(w, &counters);
        send_probes(a, tap);
        all->probe_at = agent_now(a) + PROBE_EACH_MS;
    }
    free(counters.v);
    all->stale = true;
}

/* --- work ------------------------------------------------------------------------------------- */

static void presence_refresh(struct agent *a)
{
    a->presences->stale |= a->presences->ports.n > 0;
}

/* NULL unless the object is a port of this node that spans nodes. */
static const struct object *watched_port(const struct agent *a, const object_id *id)
{
    const struct object *o = intent_get(a->intent, id);
    return o && port_spans_nodes(o) && intent_on_node(a->intent, o, a->node) ? o : NULL;
}

static void presence_touch_object(struct agent *a, const object_id *id)
{
    struct map *ports = &a->presences->ports;
    if (!map_get(ports, id->b, ID_BYTES) && watched_port(a, id)) {
        struct watched *w = MEM_NEW(struct watched);
        *w = (struct watched){.port = *id, .published = PRESENCE_UNKNOWN};
        /* A guest that is found when kard starts has not just arrived. */
        w->migration.presence = agent_is_restored(a) ? PRESENCE_NONE : PRESENCE_RUNNING;
        map_set(ports, id->b, ID_BYTES, w);
    }
    presence_refresh(a);
}

static void look(struct agent *a)
{
    struct presences *all = a->presences;
    struct watched *w;
    bool news = false;
    all->stale = false;
    all->attached = 0;
    for (size_t i = 0; map_each(&all->ports, &i, NULL, NULL, (void **)&w);) {
        const struct object *port = watched_port(a, &w->port);
        if (port)
            choose_probe(a, w, port);
        enum presence p = port ? presence_here(a, port) : PRESENCE_NONE;
        news |= p != w->published;
        w->published = p;
        if (p >= PRESENCE_STANDBY && p > w->migration.presence)
            arrivals_note(a, port);
        all->has_arrival |= p >= PRESENCE_STANDBY && w->migration.presence == PRESENCE_NONE;
        if (port && p != PRESENCE_UNKNOWN && p != w->migration.presence)
            migration_note(a, &w->migration, port, p);
        if (!port && w->migration.releases_at)
            connections_note_departure(a, &w->port);
        all->attached += p >= PRESENCE_STANDBY;
        if (!port)
            watched_free(map_remove(&all->ports, w->port.b, ID_BYTES));
    }
    if (news)
        status_publish(a);
    all->migrate_at = 0;
}

static bool migration_is_due(const struct agent *a)
{
    const struct presences *all = a->presences;
    struct watched *w;
    for (size_t i = 0; all->transfers && map_each(&all->ports, &i, NULL, NULL, (void **)&w);)
        if (transfer_is_due(w->migration.transfer))
            return true;
    return all->migrate_at <= agent_now(a);
}

static void migrate(struct agent *a)
{
    struct presences *all = a->presences;
    struct watched *w;
    all->migrate_at = TIME_NEVER;
    all->transfers = 0;
    for (size_t i = 0; map_each(&all->ports, &i, NULL, NULL, (void **)&w);) {
        const struct object *port = watched_port(a, &w->port);
        if (port && all->has_arrival)
            migration_note_other_arrival(a, &w->migration, port);
        time_ms at = port ? migration_work(a, &w->migration, port) : TIME_NEVER;
        all->migrate_at = at < all->migrate_at ? at : all->migrate_at;
        all->transfers += port && w->migration.transfer;
    }
    all->has_arrival = false;
}

int agent_port_connections(
    void *ctx, const node_id *from, const struct value *params, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    object_id id = {0};
    (void)hex_decode(value_get_text(params, "port"), id.b, ID_BYTES);
    struct watched *w = map_get(&a->presences->ports, id.b, ID_BYTES);
    a->presences->migrate_at = 0;
    return migration_answer(
        a, w ? &w->migration : NULL, watched_port(a, &id), from, params, ret, e);
}

static bool presence_work(struct agent *a)
{
    struct presences *all = a->presences;
    const struct object *o;
    for (size_t i = 0; all->all_stale && (o = intent_each_on(a->intent, a->node, KIND_PORT, &i));)
        if (port_spans_nodes(o))
            presence_touch_object(a, &o->id);
    if (all->all_stale)
        presence_refresh(a);
    all->all_stale = false;
    if (all->stale)
        look(a);
    else if (migration_is_due(a))
        migrate(a);
    else if (all->probe_at <= agent_now(a))
        probe(a);
    else
        return false;
    return true;
}

static time_ms presence_deadline(const struct agent *a)
{
    const struct presences *all = a->presences;
    return all->probe_at < all->migrate_at ? all->probe_at : all->migrate_at;
}

static void on_change(struct agent *a, const struct delta *d)
{
    a->presences->all_stale |= d->all;
    for (size_t i = 0; i < d->objects_n; i++)
        if (d->objects[i].here)
            presence_touch_object(a, &d->objects[i].id);
    if (d->input == INPUT_PEER_STATUS ? peer_status_changed(d, "guests") : d->objects_n == 0)
        presence_refresh(a);
}

METRIC(port_guest_running, gauge, "name",
    "Whether the guest of a port on several nodes runs on this node.");

static void sample(struct agent *a, struct exposition *x)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, KIND_PORT, &i));)
        if (port_spans_nodes(o))
            exposition_add(x, M_port_guest_running, presence_on(a, o, a->node) == PRESENCE_RUNNING,
                LABELS(o->name));
}

const struct component presences_component = {
    .state_bytes = sizeof(struct presences),
    .init = presence_init,
    .done = presence_done,
    .runs = RUNS_AS_MEMBER,
    .work = presence_work,
    .deadline = presence_deadline,
    .inputs = INPUT_CONFIG | INPUT_GOSSIP | INPUT_MEMBER | INPUT_PEER_STATUS | INPUT_OBJECT_STATE |
              INPUT_BACK_END | INPUT_IDLE,
    .changed = on_change,
    .publish = {"guests", presence_fact},
    .publishes_list = true,
    .metrics = METRIC_LIST(M_port_guest_running),
    .sample = sample,
};
