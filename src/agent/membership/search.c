/* search.c: see membership/search.h.
 *
 * A handshake is encrypted to one member's key, and it is unknown which member has which address.
 * So each round tries every unreachable member at every address that no live member uses. */
#include "agent/membership/search.h"

#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/cluster/self.h"
#include "agent/converge/address.h"
#include "agent/peers/protocol.h"
#include "agent/requests/reply.h"
#include "api/method.h"
#include "base/mem.h"
#include "gossip/bytes.h"
#include "gossip/session/token.h"
#include "intent/words.h"

enum {
    SEARCHES_MAX = 8,
    ROUNDS = 6,
    ROUND_GAP_MS = 1000,
    BURST_PACKETS = 100,
    PACKETS_PER_MS = 2, /* about 3 Mbit/s */
    JOIN_TIMEOUT_MS = 8000,
};

struct search {
    struct deferred_reply *reply;
    struct value *result;
    struct endpoint *addresses; /* those that no live member uses */
    size_t addresses_n;
    struct map sought; /* the ids of the members that were unreachable */
    size_t next_member;
    unsigned round;
    time_ms began, due, until;
};

struct searches {
    struct search v[SEARCHES_MAX];
    size_t n;
};

/* false: it is this node, or was removed. */
static bool peer_life(
    const struct agent *a, const struct cluster_member *m, struct member_life *ret)
{
    *ret = (struct member_life){.state = MEMBER_UNKNOWN, .heard = TIME_NEVER};
    if (a->gossip)
        gossip_member(a->gossip, &m->is.id, ret);
    return !m->is.removed && !ID_EQ(&m->is.id, &a->identity.self);
}

static bool was_sought(const struct search *s, const struct cluster_member *m)
{
    return map_get(&s->sought, &m->is.id, sizeof(m->is.id)) != NULL;
}

static bool has_answered(const struct search *s, const struct member_life *life)
{
    return life->heard != TIME_NEVER && life->heard > s->began;
}

/* Only the addresses in node objects are known after a restart. */
static bool advertises(const struct cluster_member *m, const struct endpoint *at)
{
    for (size_t i = 0; i < m->is.at_n; i++)
        if (endpoint_eq(&m->is.at[i], at))
            return true;
    return false;
}

static void drop_address(struct search *s, const struct endpoint *at)
{
    for (size_t i = s->addresses_n; i-- > 0;)
        if (endpoint_eq(&s->addresses[i], at))
            s->addresses[i] = s->addresses[--s->addresses_n];
}

/* Takes note of the members' states. Returns whether the search is complete. A member that was
 * renumbered a moment ago still counts as alive, so that state alone is not enough. */
static bool review(const struct agent *a, struct search *s)
{
    bool all_found = true, all_heard = true;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        struct member_life life;
        if (!peer_life(a, m, &life))
            continue;
        bool alive = life.state == MEMBER_ALIVE;
        bool heard = has_answered(s, &life);
        if (!alive)
            map_set(&s->sought, &m->is.id, sizeof(m->is.id), (void *)m);
        else if (heard)
            drop_address(s, &life.at);
        all_found &= alive && (!was_sought(s, m) || advertises(m, &life.at));
        all_heard &= heard;
    }
    return all_found && (all_heard || s->addresses_n == 0);
}

static void send_burst(struct agent *a, struct search *s)
{
    size_t sent = 0;
    while (s->next_member < a->members->n && sent < BURST_PACKETS) {
        const struct cluster_member *m = a->members->v[s->next_member++];
        struct gossip_event ev = {.type = GE_FIND, .node = m->is.id};
        struct member_life life;
        if (!peer_life(a, m, &life) || life.state == MEMBER_ALIVE)
            continue;
        for (size_t i = 0; i < s->addresses_n; i++, sent++) {
            ev.from = s->addresses[i];
            agent_gossip_event(a, &ev);
        }
    }
    s->due = agent_now(a) + (time_ms)(sent / PACKETS_PER_MS);
    if (s->next_member < a->members->n)
        return;
    s->next_member = 0;
    s->round++;
    s->due += ROUND_GAP_MS;
}

/* --- the result ------------------------------------------------------------------------------- */

static struct value *unreachable_warning(
    const struct agent *a, const struct search *s, struct words *names)
{
    struct err e;
    if (agent_listen_check(a, &e) < 0)
        return err_to_value(&e);
    if (s->round == 0)
        err_set(&e, ERR_TIMEOUT, what("the search for %s is incomplete", words_text(names)),
            why("it timed out before every address was tried"),
            fix("repeat it with a longer timeout"));
    else
        err_set(&e, ERR_UNREACHABLE, what("no answer from %s", words_text(names)),
            why("the node is down, has another address, or a firewall blocks kard's UDP and TCP "
                "port"),
            fix("check the status on that host, and listen in its kard.yaml"));
    return err_to_value(&e);
}

static struct value *unadvertised_warning(struct words *names)
{
    struct err e;
    err_set(&e, ERR_STALE,
        what("the addresses at which these nodes answered are not stored yet: %s",
            words_text(names)),
        why("after a restart, kard tries only the addresses that a node advertises"),
        fix("if the node list keeps the old addresses, correct addresses in kard.yaml on those "
            "nodes, and restart kard there"));
    return err_to_value(&e);
}

static void answer(const struct agent *a, struct search *s)
{
    struct value *found = value_set(s->result, "found", value_list());
    struct value *unreachable = value_set(s->result, "unreachable", value_list());
    struct value *warnings = value_set(s->result, "warnings", value_list());
    struct words missing = {0}, unadvertised = {0};
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        struct member_life life;
        char at[IP_PORT_TEXT];
        if (!peer_life(a, m, &life) || !was_sought(s, m))
            continue;
        /* Nodes that still use its old address may suspect a member that has answered. */
        if ((life.state != MEMBER_ALIVE && !has_answered(s, &life)) || !life.at.ip.family) {
            value_add(unreachable, value_text(m->name));
            words_add(&missing, m->name);
            continue;
        }
        struct value *row = value_add(found, value_map());
        value_set_text(row, "name", m->name);
        value_set_text(row, "at", ip_port_format(&life.at.ip, life.at.port, GOSSIP_PORT, at));
        if (!advertises(m, &life.at))
            words_add(&unadvertised, m->name);
    }
    if (missing.n)
        value_add(warnings, unreachable_warning(a, s, &missing));
    if (unadvertised.n)
        value_add(warnings, unadvertised_warning(&unadvertised));
    deferred_reply_done(s->reply, s->result);
    s->result = NULL;
}

/* --- requests --------------------------------------------------------------------------------- */

static void search_done(struct search *s)
{
    value_free(s->result);
    free(s->addresses);
    map_done(&s->sought);
}

static int may_search(struct agent *a, struct err *e)
{
    /* A node that was restored or has just joined refuses changes, but must find the others. */
    int r = a->removed ? agent_is_member(a, e) : agent_founded(a, e);
    if (r < 0)
        return r;
    if (!a->opt.network)
        return err_set(e, ERR_UNREACHABLE, what("this node cannot contact other nodes"),
            why("kard.yaml has listen: none"),
            fix("remove that setting from kard.yaml, and restart kard"));
    if (a->searches->n == SEARCHES_MAX)
        return err_set(e, ERR_BUSY, what("too many searches for nodes are running"),
            why("the limit is %d", SEARCHES_MAX), fix("try again when one has finished"));
    return 0;
}

/* Takes ownership of `result`. */
static struct agent_task *search_begin(struct agent *a, const struct endpoint *addresses, size_t n,
    time_ms timeout_ms, struct value *result, const struct agent_sink *sink)
{
    struct search *s = &a->searches->v[a->searches->n++];
    *s = (struct search){
        .reply = deferred_reply_new(a, sink),
        .result = result,
        .addresses = mem_dup(addresses, n * sizeof(*addresses)),
        .addresses_n = n,
        .began = agent_now(a),
        .due = agent_now(a),
        .until = agent_now(a) + timeout_ms,
    };
    return deferred_reply_task(s->reply);
}

static int address_parse(const struct value *v, struct endpoint *ret, struct err *e)
{
    const char *text = value_is(v, VALUE_TEXT) ? v->s : "this value";
    if (ip_port_parse(text, GOSSIP_PORT, &ret->ip, &ret->port) == 0 && !ip_is_multicast(&ret->ip) &&
        !hex_is_zero(ret->ip.b, sizeof(ret->ip.b)))
        return 0;
    return err_set(e, ERR_SYNTAX, what("%.64s is not the address of a host", text),
        why("host names, subnets and multicast addresses are not supported"),
        fix("use ADDRESS, ADDRESS:PORT or [IPv6]:PORT"));
}

struct agent_task *agent_node_find(
    void *ctx, const struct value *addresses, time_ms timeout_ms, const struct agent_sink *sink)
{
    struct endpoint *at = mem_alloc(addresses->n * sizeof(*at));
    struct err e = {0};
    int r = may_search(ctx, &e);
    for (size_t i = 0; r == 0 && i < addresses->n; i++)
        if ((r = address_parse(addresses->v[i], &at[i], &e)) < 0)
            err_at(&e, "/addresses/%zu", i);
    struct agent_task *task = r < 0 ? sink_fail(sink, &e)
                                    : search_begin(
                                          ctx, at, addresses->n, timeout_ms, value_map(), sink);
    free(at);
    return task;
}

struct agent_task *search_by_token(
    struct agent *a, const char *token, struct value *result, const struct agent_sink *sink)
{
    struct token t = {0};
    struct member_life life;
    const struct cluster_member *creator = NULL;
    if (token_parse(token, &t, NULL) == 0)
        creator = members_find(a->members, &t.creator);
    crypto_wipe(t.secret, sizeof(t.secret));
    if (creator && peer_life(a, creator, &life) && life.state != MEMBER_ALIVE &&
        may_search(a, NULL) == 0)
        return search_begin(a, t.seeds, t.seeds_n, JOIN_TIMEOUT_MS, result, sink);
    sink->done(sink->ctx, result);
    return NULL;
}

/* --- the component ---------------------------------------------------------------------------- */

static bool searches_work(struct agent *a)
{
    struct searches *l = a->searches;
    for (struct search *s = l->v; s < l->v + l->n; s++) {
        if (s->due > agent_now(a))
            continue;
        if (!review(a, s) && s->round < ROUNDS && agent_now(a) < s->until) {
            send_burst(a, s);
            return true;
        }
        struct search ended = *s;
        *s = l->v[--l->n];
        answer(a, &ended);
        search_done(&ended);
        return true;
    }
    return false;
}

static time_ms searches_deadline(const struct agent *a)
{
    time_ms at = TIME_NEVER;
    for (size_t i = 0; i < a->searches->n; i++)
        at = a->searches->v[i].due < at ? a->searches->v[i].due : at;
    return at;
}

/* The component deferred_replies answers their clients. */
static void searches_stop(struct agent *a)
{
    while (a->searches->n > 0)
        search_done(&a->searches->v[--a->searches->n]);
}

const struct component searches_component = {
    .state_bytes = sizeof(struct searches),
    .stop = searches_stop,
    .done = searches_stop,
    .runs = RUNS_UNTIL_STOP,
    .work = searches_work,
    .deadline = searches_deadline,
};
