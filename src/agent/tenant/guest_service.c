/* guest_service.c: the connection to kard-guest.
 *
 *     DISCONNECTED ──► CONNECTED ──begin──► BEGUN ──table, commit──► COMMITTED: changes and polls
 *          ▲                                                             │
 *          └──── an error, or kard-guest has confirmed an empty table ───┘
 *
 * kard-guest parses what guests send, so nothing waits for it and its answers are checked. It asks
 * for the sockets that it lacks; those that it has outlive a restart of kard. */
#include "agent/tenant/guest_service_inner.h"

#include <errno.h>
#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/rollback/recovery.h"
#include "agent/status/health.h"
#include "agent/tenant/leases.h"
#include "base/mem.h"

enum {
    POLL_MS = 5000,
    ANSWER_MS = 20000,
    RECONNECT_MS = 1000,
    FULL_MS = 10,        /* until a full socket is tried again */
    PORTS_AT_ONCE = 256, /* each has less than 300 bytes, */
    BOOTS_AT_ONCE = 16,  /* and less than 2200 more with boot settings */
};

static void guest_service_done(struct agent *a)
{
    guest_table_done(a->guest_service);
}

/* --- connecting ------------------------------------------------------------------------------- */

/* why_ NULL: kard-guest responds. */
static void set_down(struct agent *a, const char *why_, const struct fix *fix_)
{
    struct guest_service *g = a->guest_service;
    health_changed_if(a, strcmp(g->down.why, why_ ? why_ : "") != 0);
    g->down = (struct err){0};
    if (why_)
        err_set(&g->down, ERR_UNREACHABLE,
            what("guests on %s get no DHCP, router advertisements or DNS", a->node), why_, fix_);
}

static void disconnect(struct agent *a, bool unused)
{
    struct guest_service *g = a->guest_service;
    a->opt.guest_service->disconnect(a->opt.guest_service->ctx, unused);
    g->phase = GUEST_DISCONNECTED;
    g->was_used = !unused;
    g->polling = g->answered = false;
    map_done(&g->unsent_segments);
    map_done(&g->unsent_ports);
    g->unsent_segments = g->unsent_ports = MAP_INIT;
    if (unused)
        set_down(a, NULL, NULL);
}

static void expect_answer(struct agent *a)
{
    if (a->guest_service->answer_by == TIME_NEVER)
        a->guest_service->answer_by = agent_now(a) + ANSWER_MS;
}

/* If kard-guest has answered on this connection, it is probably being restarted. */
static void failed(struct agent *a, int error)
{
    struct guest_service *g = a->guest_service;
    if (error == -EAGAIN && g->phase != GUEST_DISCONNECTED) {
        g->retry_at = agent_now(a) + (g->down.code ? RECONNECT_MS : FULL_MS);
        expect_answer(a);
        return;
    }
    if (!g->answered)
        set_down(a, why("the service kard-guest does not run: %s", strerror(-error)),
            fix("systemctl start kard-guest.socket; if it fails: journalctl -u kard-guest"));
    g->retry_at = (g->answered ? g->connected_at : agent_now(a)) + RECONNECT_MS;
    disconnect(a, !g->answered && g->segments.n == 0);
}

static void mark_unsent(const struct map *all, struct map *unsent)
{
    const void *id;
    void *p;
    for (size_t i = 0; map_each(all, &i, &id, NULL, &p);)
        map_set(unsent, id, sizeof(object_id), unsent);
}

static int connect_to_service(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    int r = a->opt.guest_service->connect(a->opt.guest_service->ctx);
    if (r < 0)
        return r;
    g->phase = GUEST_CONNECTED;
    g->was_used = true;
    g->connected_at = agent_now(a);
    g->poll_at = 0;
    g->answer_by = agent_now(a) + ANSWER_MS;
    mark_unsent(&g->segments, &g->unsent_segments);
    mark_unsent(&g->ports, &g->unsent_ports);
    return 0;
}

/* --- sending ---------------------------------------------------------------------------------- */

/* Takes ownership of the message. */
static int send_message(struct agent *a, const char *op, struct value *message)
{
    value_set_text(message, "op", op);
    int r = a->opt.guest_service->send(a->opt.guest_service->ctx, message);
    value_free(message);
    return r;
}

/* Removes the first n. An empty map is freed, so that later changes do not walk its holes. */
static void mark_sent(struct map *unsent, size_t n)
{
    const void *key;
    for (size_t i = 0; n-- > 0 && map_each(unsent, &i, &key, NULL, NULL);) {
        const object_id id = *(const object_id *)key;
        map_remove(unsent, &id, sizeof(id));
    }
    if (unsent->n == 0) {
        map_done(unsent);
        *unsent = MAP_INIT;
    }
}

/* The kard-guest of 0.5 would keep its sockets on the standard ports. It closes them for a segment
 * without a link, and then asks for new ones. */
static int send_segment(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    const void *id = NULL;
    map_each(&g->unsent_segments, &(size_t){0}, &id, NULL, NULL);
    struct served_segment *s = map_get(&g->segments, id, sizeof(object_id));
    struct value *message = guest_table_segment_value(g, id);
    bool closes = s && !s->was_closed && g->answered && g->revision < GUEST_REVISION_STEERING;
    if (closes)
        value_set_int(message, "link", 0);
    int r = send_message(a, "segment", message);
    if (s && r == 0)
        s->was_closed = closes;
    mark_sent(&g->unsent_segments, r == 0 && !closes);
    g->poll_at = 0;
    return r;
}

static int send_ports(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    struct value *message = value_map(), *list = value_set(message, "ports", value_list());
    const void *id;
    size_t boots = 0;
    for (size_t i = 0; list->n < PORTS_AT_ONCE && boots < BOOTS_AT_ONCE &&
                       map_each(&g->unsent_ports, &i, &id, NULL, NULL);) {
        struct value *port = guest_table_port_value(g, id);
        boots += value_get(port, "boot") != NULL;
        value_add(list, port);
    }
    size_t n = list->n;
    int r = send_message(a, "ports", message);
    mark_sent(&g->unsent_ports, r == 0 ? n : 0);
    return r;
}

static int send_step(struct agent *a, const char *op, enum guest_phase next)
{
    struct value *message = value_map();
    value_set_int(message, "protocol", GUEST_PROTOCOL);
    value_set_int(message, "revision", GUEST_REVISION);
    int r = send_message(a, op, message);
    if (r == 0)
        a->guest_service->phase = next;
    return r;
}

static int send_poll(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    expect_answer(a);
    int r = send_message(a, "poll", value_map());
    g->polling = r == 0;
    if (r == 0)
        g->poll_at = agent_now(a) + POLL_MS;
    return r;
}

/* When the next message is due. */
static time_ms send_at(const struct guest_service *g)
{
    if (g->phase == GUEST_DISCONNECTED && !g->was_used && g->segments.n == 0)
        return TIME_NEVER;
    if (g->phase != GUEST_COMMITTED || g->unsent_segments.n || g->unsent_ports.n)
        return g->retry_at;
    return g->polling ? TIME_NEVER : g->poll_at > g->retry_at ? g->poll_at : g->retry_at;
}

/* One message; false: none was due. */
static bool send_next(struct agent *a)
{
    const struct guest_service *g = a->guest_service;
    if (send_at(g) > agent_now(a))
        return false;
    int r = g->phase == GUEST_DISCONNECTED ? connect_to_service(a)
            : g->phase == GUEST_CONNECTED  ? send_step(a, "begin", GUEST_BEGUN)
            : g->unsent_segments.n         ? send_segment(a)
            : g->unsent_ports.n            ? send_ports(a)
            : g->phase == GUEST_BEGUN      ? send_step(a, "commit", GUEST_COMMITTED)
                                           : send_poll(a);
    if (r < 0)
        failed(a, r);
    return true;
}

/* --- answers ---------------------------------------------------------------------------------- */

static void *find_by_text(const struct map *m, const char *id_text)
{
    object_id id;
    return guest_id_from_text(id_text, &id) ? map_get(m, &id, sizeof(id)) : NULL;
}

static int send_sockets(struct agent *a, struct served_segment *s, const struct value *held)
{
    struct err e = {0};
    int r = a->opt.guest_service->send_sockets(a->opt.guest_service->ctx, &s->is,
        value_is(held, VALUE_INT) ? (unsigned)held->i : 0, s->name, &e);
    health_changed_if(a, strcmp(s->error ? s->error->why : "", e.why) != 0);
    free(s->error);
    s->error = e.code ? mem_dup(&e, sizeof(e)) : NULL;
    return r;
}

/* A kard-guest that starts opens its sockets itself. */
static void clear_socket_errors(struct agent *a)
{
    struct served_segment *s;
    for (size_t i = 0; map_each(&a->guest_service->segments, &i, NULL, NULL, (void **)&s);) {
        health_changed_if(a, s->error != NULL);
        free(s->error);
        s->error = NULL;
    }
}

static int meet_needs(struct agent *a, const struct value *answer)
{
    struct guest_service *g = a->guest_service;
    const struct value *needs = value_get(answer, "needs"), *held = value_get(answer, "held");
    int r = 0;
    for (size_t i = 0; r == 0 && value_is(needs, VALUE_LIST) && i < needs->n && i < GUEST_NEEDS_MAX;
         i++) {
        struct served_segment *s = value_is(needs->v[i], VALUE_TEXT)
                                       ? find_by_text(&g->segments, needs->v[i]->s)
                                       : NULL;
        if (s && s->is.link != 0 && !map_get(&g->unsent_segments, &s->is.id, sizeof(s->is.id)))
            r = send_sockets(a, s, value_is(held, VALUE_LIST) && i < held->n ? held->v[i] : NULL);
    }
    if (r < 0)
        g->poll_at = 0;
    if (value_is(needs, VALUE_LIST) && needs->n == 0)
        clear_socket_errors(a);
    return r;
}

static void read_counters(struct guest_service *g, const struct value *all)
{
    for (size_t i = 0; value_is(all, VALUE_MAP) && i < all->n; i++) {
        struct served_router *r = find_by_text(&g->routers, all->keys[i]);
        const struct value *l = all->v[i];
        if (!r)
            continue;
        uint64_t relayed = r->counters[GUEST_DNS_RELAYED];
        for (size_t k = 0; value_is(l, VALUE_LIST) && k < l->n && k < GUEST_COUNTER_COUNT; k++)
            if (value_is(l->v[k], VALUE_INT) && l->v[k]->i >= 0)
                r->counters[k] = (uint64_t)l->v[k]->i;
        if (relayed != r->counters[GUEST_DNS_RELAYED])
            r->failed_before = r->counters[GUEST_DNS_FAILED];
    }
}

static void read_dead_upstreams(struct agent *a, const struct value *ids)
{
    struct served_router *r;
    struct map dead = MAP_INIT;
    for (size_t i = 0; value_is(ids, VALUE_LIST) && i < ids->n && i < GUEST_DEAD_MAX; i++)
        if (value_is(ids->v[i], VALUE_TEXT) &&
            (r = find_by_text(&a->guest_service->routers, ids->v[i]->s)))
            map_set(&dead, &r->id, sizeof(r->id), r);
    for (size_t i = 0; map_each(&a->guest_service->routers, &i, NULL, NULL, (void **)&r);)
        if (health_changed_if(a, r->has_dead_upstream == !map_get(&dead, &r->id, sizeof(r->id))))
            r->has_dead_upstream = !r->has_dead_upstream;
    map_done(&dead);
}

/* What changes without a notification is checked with each poll. */
static void recheck(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    const struct resolv_conf c = a->opt.guest_service->host_resolver(a->opt.guest_service->ctx);
    g->segments_stale |= memcmp(&c, &g->host_resolver, sizeof(c)) != 0 ||
                         g->has_older_nodes == members_have_level(a->members, LEVEL_0_4) ||
                         guest_table_steering_differs(a);
    g->host_resolver = c;
    saved_retry(a);
}

static int read_answer(struct agent *a, const struct value *answer)
{
    struct guest_service *g = a->guest_service;
    if (!g->polling)
        return -EPROTO;
    if (!g->answered && value_get_int(answer, "revision", 0) < GUEST_REVISION_STEERING)
        mark_unsent(&g->segments, &g->unsent_segments);
    g->polling = false;
    g->answered = true;
    g->answer_by = TIME_NEVER;
    recheck(a);
    if (g->segments.n == 0 && g->unsent_segments.n == 0 && g->poll_at != 0) {
        disconnect(a, true);
        return 0;
    }
    if (value_get_int(answer, "protocol", 0) != GUEST_PROTOCOL) {
        set_down(a, why("the running kard-guest has another version than kard"),
            fix("systemctl restart kard kard-guest"));
        return 0;
    }
    set_down(a, NULL, NULL);
    health_changed_if(a, g->revision != value_get_int(answer, "revision", 0));
    g->revision = value_get_int(answer, "revision", 0);
    read_counters(g, value_get(answer, "counters"));
    read_dead_upstreams(a, value_get(answer, "dead_upstreams"));
    return meet_needs(a, answer);
}

static int read_message(struct agent *a, const struct value *message)
{
    const struct value *events = value_get(message, "events");
    struct guest_lease_event x;
    if (!value_is(events, VALUE_LIST))
        return read_answer(a, message);
    for (size_t i = 0; i < events->n && i < GUEST_EVENTS_MAX; i++)
        if (guest_lease_event_from_value(events->v[i], &x))
            leases_note_event(a, &x);
    return 0;
}

/* false: nothing has arrived. */
static bool receive(struct agent *a)
{
    struct value *answer = NULL;
    int got = a->opt.guest_service->receive(a->opt.guest_service->ctx, &answer);
    int r = got == 1 ? read_message(a, answer) : got;
    if (r < 0)
        failed(a, r);
    value_free(answer);
    return got != 0;
}

/* --- work ------------------------------------------------------------------------------------- */

/* kard-guest keeps its table, so the guests of a removed node keep their service. */
static void guest_service_stop(struct agent *a)
{
    if (a->opt.guest_service && a->guest_service->scanned)
        saved_flush(a);
    if (a->guest_service->phase != GUEST_DISCONNECTED)
        disconnect(a, false);
}

/* A paused member still needs a table after a restart of kard. A node that has left is paused while
 * its former guests run, and must not replace their table with an empty one. Nor must a node whose
 * database lacks its guests. */
static bool may_refresh(const struct agent *a)
{
    bool needs_first = a->founded && !a->guest_service->scanned && !recovery_is_waiting(a);
    return converge_at_rest(a) && (!agent_paused(a) || needs_first);
}

/* The overlays of a changed router are not changed themselves. A full render may have replaced the
 * scope that would have listed them. */
static void note_rendered(struct guest_service *g, const struct delta *d)
{
    g->segments_stale |= d->all;
    for (size_t i = 0; i < d->objects_n; i++)
        if (d->objects[i].kind == KIND_OVERLAY || d->objects[i].kind == KIND_ROUTER)
            changed_objects_add(&g->changed, d->objects[i]);
}

static void on_change(struct agent *a, const struct delta *d)
{
    struct guest_service *g = a->guest_service;
    g->segments_stale |= d->input == INPUT_KERNEL && d->all;
    if (d->input == INPUT_CONFIG)
        changed_objects_merge(&g->changed, d);
    if (d->input == INPUT_RENDERED) {
        note_rendered(g, d);
        return;
    }
    if (!a->opt.guest_service || !component_runs(a, &guest_service_component)) {
        guest_service_stop(a);
        return;
    }
    if (d->input == INPUT_OBJECT_STATE && d->object->kind == KIND_PORT && !agent_paused(a))
        guest_table_refresh_port(a, &d->object->id); /* its verdict may have changed */
    if (d->input == INPUT_GUEST_ADDRESS)
        guest_table_refresh_address(a, &d->object->id);
    if (d->input != INPUT_IDLE || !may_refresh(a))
        return;
    if (!g->scanned)
        g->was_used = a->opt.guest_service->was_used(a->opt.guest_service->ctx);
    guest_table_refresh(a);
    send_next(a); /* a new port is sent before its change is answered */
}

static bool guest_service_work(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    if (a->opt.guest_service)
        saved_flush(a);
    if (!g->scanned)
        return false;
    if (g->phase != GUEST_DISCONNECTED && receive(a))
        return true;
    if (g->segments_stale && may_refresh(a))
        guest_table_refresh(a);
    if (g->phase == GUEST_DISCONNECTED || g->answer_by > agent_now(a))
        return send_next(a);
    g->answer_by = TIME_NEVER;
    set_down(a, why("the service kard-guest has not answered for %d s", ANSWER_MS / 1000),
        fix("systemctl restart kard-guest; if it fails: journalctl -u kard-guest"));
    return true;
}

static time_ms guest_service_deadline(const struct agent *a)
{
    const struct guest_service *g = a->guest_service;
    if (!g->scanned)
        return TIME_NEVER;
    if (g->saved.changes.n > 0)
        return agent_now(a);
    return g->phase != GUEST_DISCONNECTED && g->answer_by < send_at(g) ? g->answer_by : send_at(g);
}

const struct component guest_service_component = {
    .state_bytes = sizeof(struct guest_service),
    .stop = guest_service_stop,
    .done = guest_service_done,
    .runs = RUNS_PAUSED | RUNS_WITHOUT_CLUSTER,
    .work = guest_service_work,
    .deadline = guest_service_deadline,
    .inputs = INPUT_CONFIG | INPUT_KERNEL | INPUT_RENDERED | INPUT_OBJECT_STATE | INPUT_IDLE |
              INPUT_GUEST_ADDRESS,
    .changed = on_change,
    .faults = guest_service_judge,
    .fault_rank = RANK_SERVICE,
    .doctor = guest_service_checks,
    .metrics = guest_service_metrics,
    .sample = guest_service_sample,
};
