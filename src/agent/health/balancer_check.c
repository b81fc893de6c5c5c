/* balancer_check.c: runs the health checks of the targets on this node.
 *
 * The published status has `checks`: {router: text}. A router is named by the first digits of its
 * ID. The text is a sorted list of records: a check's key, and three digits of its result. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/guests/presence.h"
#include "agent/health/balancer_inner.h"
#include "agent/probe/reachability.h"
#include "agent/status/published_state.h"
#include "base/mem.h"

enum {
    INTERVAL_MS = 1000,
    UDP_REFUSED_MS = 5000, /* Linux sends one ICMP error a second, and silence would pass */
    SEARCH_MS = 100,       /* for each member, while all nodes look for an address */
    STREAK = 2,            /* results in a row that change the state */
    TICK_MS = 100,
    STARTS_PER_TICK = 100,
    ROUTER_IN_FLIGHT_MAX = 64,
    RECORD_CHARS = CHECK_KEY_CHARS + 3,
};

struct target_check {
    struct agent *agent;
    struct balanced_router *router;
    struct service_check request;
    char *path;
    object_id port;  /* zero: none */
    uint64_t number; /* of the request in flight; 0: none */
    bool is_pinging; /* a UDP check pings first, because a dead guest refuses nothing */
    unsigned result, streak;
    bool has_passed; /* its last request */
    time_ms at;
};

static void schedule(struct target_check *c, time_ms at)
{
    struct balancers *all = c->agent->balancers;
    time_ms tick = (at / TICK_MS + 1) * TICK_MS;
    c->at = at;
    all->check_at = tick < all->check_at ? tick : all->check_at;
}

static void check_free(void *p)
{
    struct target_check *c = p;
    echo_forget(c->agent, c->number);
    c->router->in_flight -= c->number != 0;
    c->agent->balancers->checks--;
    free(c->path);
    free(c);
}

void checks_free(struct map *checks)
{
    map_done_with(checks, check_free);
}

void checks_keep(
    struct agent *a, struct balanced_router *r, const struct target_site *s, struct map *before)
{
    if (s->check.type == CHECK_NONE || map_get_str(&r->checks, s->key) ||
        (s->port && !intent_on_node(intent_in_effect(a), s->port, a->node)))
        return;
    struct target_check *c = map_get_str(before, s->key);
    if (r->checks.n >= ROUTER_CHECKS_MAX || (!c && a->balancers->checks >= NODE_CHECKS_MAX)) {
        r->unchecked++;
        return;
    }
    map_remove_str(before, s->key);
    if (!c) {
        c = MEM_NEW(struct target_check);
        *c = (struct target_check){a, r, .path = mem_printf("%s", s->check.path)};
        a->balancers->checks++;
        schedule(c, agent_now(a));
    }
    c->request = s->check;
    c->request.path = c->path;
    c->port = s->port ? s->port->id : (object_id){0};
    map_set_str(&r->checks, s->key, c);
}

/* --- one check -------------------------------------------------------------------------------- */

static time_ms pause_after(const struct target_check *c)
{
    time_ms search = SEARCH_MS * (time_ms)c->agent->members->n;
    if (c->result == RESULT_UP || c->result == RESULT_UNKNOWN)
        return c->streak > 0 ? 0 : INTERVAL_MS;
    if (c->request.type == CHECK_UDP && c->result == RESULT_REFUSED)
        return UDP_REFUSED_MS;
    bool is_elsewhere = ID_IS_ZERO(&c->port) && c->result < RESULT_REFUSED && c->streak == 0;
    return is_elsewhere && search > INTERVAL_MS ? search : INTERVAL_MS;
}

/* A new or migrated guest is up with its first success. A target that stays down keeps a cause of
 * the same class, so that a guest cannot cause a new status with each answer. */
static void record(struct target_check *c, unsigned result)
{
    bool is_first_success = result == RESULT_UP && c->result <= RESULT_NO_GUEST;
    bool is_same = result == c->result || (result >= 100 && result / 100 == c->result / 100);
    bool turns = c->result != RESULT_UP && (result == RESULT_UP) != c->has_passed;
    c->streak = is_same ? 0 : turns ? 1 : c->streak + 1;
    c->has_passed = result == RESULT_UP;
    if (c->streak >= STREAK || is_first_success) {
        c->result = result;
        c->streak = 0;
        status_publish(c->agent);
        balancer_results_changed(c->agent, c->router);
    }
    schedule(c, agent_now(c->agent) + pause_after(c));
}

static unsigned result_of(const struct target_check *c, const struct echo_answer *answer)
{
    unsigned status = answer->http_status;
    if (answer->heard && c->request.type == CHECK_HTTP)
        return status == 0 ? RESULT_NOT_HTTP : status >= 200 && status < 400 ? RESULT_UP : status;
    if (answer->heard)
        return RESULT_UP;
    if (answer->error == ECONNREFUSED || answer->error == EACCES)
        return RESULT_REFUSED;
    if (answer->error != 0 && answer->error != EHOSTUNREACH)
        return RESULT_UNSENT;
    return c->is_pinging ? RESULT_NO_PING : RESULT_NO_ANSWER;
}

static void send_request(struct target_check *c, enum check_type type);

static void on_answer(void *ctx, const struct echo_answer *answer)
{
    struct target_check *c = ctx;
    c->number = 0;
    c->router->in_flight--;
    if (c->is_pinging && answer->heard && c->request.type == CHECK_UDP)
        send_request(c, CHECK_UDP);
    else
        record(c, result_of(c, answer));
}

static void send_request(struct target_check *c, enum check_type type)
{
    struct service_check request = c->request;
    request.type = type;
    c->is_pinging = type == CHECK_PING;
    c->number = service_check_begin(c->agent, &request, on_answer, c);
    c->router->in_flight += c->number != 0;
    if (c->number == 0)
        schedule(c, agent_now(c->agent) + INTERVAL_MS);
}

static void start(struct target_check *c)
{
    struct agent *a = c->agent;
    const struct object *port = intent_get(intent_in_effect(a), &c->port);
    enum presence p = port ? presence_on(a, port, a->node) : PRESENCE_UNKNOWN;
    if (p == PRESENCE_NONE || p == PRESENCE_STANDBY)
        record(c, RESULT_NO_GUEST);
    else
        send_request(c, c->request.type == CHECK_UDP ? CHECK_PING : c->request.type);
}

/* --- scheduling ------------------------------------------------------------------------------- */

/* The map is not empty. */
static void *next_in_rotation(const struct map *m, size_t *cursor)
{
    void *value = NULL;
    while (!map_each(m, cursor, NULL, NULL, &value))
        *cursor = 0;
    return value;
}

/* A router takes no more than it leaves free, so silent targets do not delay other routers' checks.
 */
static bool has_room(const struct agent *a, const struct balanced_router *r)
{
    return r->in_flight < ROUTER_IN_FLIGHT_MAX && r->in_flight < service_checks_available(a);
}

/* Returns how many it has started. The next call begins after the last of them. */
static size_t run_router(struct agent *a, struct balanced_router *r, size_t most)
{
    size_t started = 0, cursor = r->cursor;
    time_ms now = agent_now(a);
    for (size_t i = 0; i < r->checks.n; i++) {
        struct target_check *c = next_in_rotation(&r->checks, &cursor);
        if (c->number != 0)
            continue;
        if (c->at > now || started == most || !has_room(a, r)) {
            schedule(c, c->at > now ? c->at : now);
            continue;
        }
        start(c);
        started++;
        r->cursor = cursor;
    }
    return started;
}

void checks_run(struct agent *a)
{
    struct balancers *all = a->balancers;
    size_t left = STARTS_PER_TICK, cursor = all->cursor;
    all->check_at = TIME_NEVER;
    for (size_t i = 0; i < all->routers.n; i++) {
        size_t started = run_router(a, next_in_rotation(&all->routers, &cursor), left);
        all->cursor = started > 0 ? cursor : all->cursor;
        left -= started;
    }
}

/* --- the published status --------------------------------------------------------------------- */

static int key_cmp(const void *x, const void *y)
{
    return memcmp(x, y, CHECK_KEY_CHARS);
}

static const char *router_key(const object_id *router, char ret[CHECK_KEY_CHARS + 1])
{
    snprintf(ret, CHECK_KEY_CHARS + 1, "%.12s", ID_TEXT(router));
    return ret;
}

static struct value *records_of(const struct balanced_router *r)
{
    struct buf b = BUF_INIT;
    const struct target_check *c;
    const void *key;
    for (size_t i = 0; map_each(&r->checks, &i, &key, NULL, (void **)&c);) {
        buf_add(&b, key, CHECK_KEY_CHARS);
        buf_printf(&b, "%03u", c->result);
    }
    if (b.n > 0)
        qsort(b.p, b.n / RECORD_CHARS, RECORD_CHARS, key_cmp);
    struct value *v = b.n > 0 ? value_text_n((const char *)b.p, b.n) : NULL;
    buf_done(&b);
    return v;
}

/* A status for members before 0.4 has no room, and such a cluster accepts no load balancer. */
struct value *checks_published(const struct agent *a)
{
    struct value *v = a->balancers->checks > 0 && !status_is_legacy(a) ? value_map() : NULL;
    const struct balanced_router *r;
    for (size_t i = 0; v && map_each(&a->balancers->routers, &i, NULL, NULL, (void **)&r);)
        value_set(v, router_key(&r->id, (char[CHECK_KEY_CHARS + 1]){0}), records_of(r));
    return v;
}

const struct value *checks_of_router(const struct value *published, const object_id *router)
{
    return value_get(published, router_key(router, (char[CHECK_KEY_CHARS + 1]){0}));
}

static unsigned result_in(const struct value *records, const char *key)
{
    const char *found = value_is(records, VALUE_TEXT)
                            ? bsearch(key, records->s, records->s_n / RECORD_CHARS, RECORD_CHARS,
                                  key_cmp)
                            : NULL;
    unsigned result = 0;
    for (size_t i = CHECK_KEY_CHARS; found && i < RECORD_CHARS; i++) {
        if (found[i] < '0' || found[i] > '9')
            return RESULT_UNKNOWN;
        result = result * 10 + (unsigned)(found[i] - '0');
    }
    return result;
}

unsigned check_result_on(
    const struct agent *a, const struct cluster_member *m, const struct target_site *s)
{
    if (!ID_EQ(&m->is.id, &a->identity.self))
        return result_in(checks_of_router(member_published(m, "checks"), &s->router->id), s->key);
    const struct balanced_router *r = map_get(&a->balancers->routers, s->router->id.b, ID_BYTES);
    const struct target_check *c = r ? map_get_str(&r->checks, s->key) : NULL;
    return c ? c->result : RESULT_UNKNOWN;
}
