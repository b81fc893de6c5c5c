/* exit_handover.c: moves an exit switch between two running nodes, with its tracked connections
 * (docs/adr/0061).
 *
 *     successor                                  holder
 *     copies the connections       ── fetch ──►
 *     takes the role, and renders
 *     announces and publishes it   ── term ───►  removes the addresses
 *     adds the last connections    ◄─ released ─ deletes its translations
 *
 * A holder that is no exit node any more, or has lost a link, gives the role up first. Its
 * successor then takes it as soon as it has the connections. After a long vacancy it probes as
 * well, because another host may have taken the address. */
#include "agent/cluster/maintenance.h"
#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/status/published_state.h"
#include "agent/tenant/connections.h"
#include "agent/tenant/exit_inner.h"
#include "agent/tenant/exits.h"
#include "intent/words.h"
#include "netcfg/kinds/router_exit.h"

enum {
    STALL_MS = 10000, /* without progress */
    RETRY_MS = 2000,
    POLL_MS = 10,       /* for the holder's release */
    COPY_ROUNDS_MAX = 4 /* until one is so short that few connections begin meanwhile */
};

/* --- the successor ---------------------------------------------------------------------------- */

/* On a standby, a sweep would delete the copies. */
static void hold_sweeps(struct exit *x, bool held)
{
    if (held != x->handover.holds_sweeps)
        connections_hold(x->agent, held);
    x->handover.holds_sweeps = held;
}

static void begin(struct exit *x, const struct object *router, const struct object *from)
{
    struct agent *a = x->agent;
    struct exit_handover *h = &x->handover;
    const struct cluster_member *m = from ? exit_member(a, from->name) : NULL;
    h->former_until = 0;
    if (!m || m->is.removed || m->state != MEMBER_ALIVE || member_lacks_level(m, LEVEL_0_5) ||
        ID_EQ(&m->is.id, &a->identity.self))
        return;
    h->transfer = transfer_new(a, router, from->name);
    h->from = from->id;
    h->lost = 0;
    h->ends = agent_now(a) + STALL_MS;
    h->ask_at = 0;
    a->exits->transfers++;
    hold_sweeps(x, true);
}

static void transfer_close(struct exit *x)
{
    struct exit_handover *h = &x->handover;
    x->agent->exits->transfers -= h->transfer != NULL;
    transfer_free(h->transfer);
    h->transfer = NULL;
    h->is_activating = false;
    hold_sweeps(x, false);
}

static void end(struct exit *x, const struct object *router, const struct transfer_progress *p)
{
    struct agent *a = x->agent;
    struct exit_handover *h = &x->handover;
    h->lost = p->lost + (p->state != TRANSFER_RELEASED);
    h->all_received += p->received;
    h->all_lost += p->lost;
    h->retry_at = x->election.holds ? 0 : agent_now(a) + RETRY_MS;
    if (p->failure.code != 0)
        agent_log(a, LOG_WARN, "not all connections of %s were transferred: %s (%s)",
            TITLE_OF(router), p->failure.what, p->failure.why);
    else if (x->election.holds && h->lost > 0)
        agent_log(a, LOG_WARN, "the former exit node of %s has not sent its last connections",
            TITLE_OF(router));
    if (!x->election.holds && p->received > 0) /* they would divert a guest that migrates here */
        transfer_discard(a, router);
    transfer_close(x);
    a->exits->stale = true; /* the next router's turn */
}

static void take(struct exit *x)
{
    transfer_replace(x->handover.transfer);
    exit_election_take(&x->election, &x->situation);
}

static void await_release(struct exit *x)
{
    struct exit_handover *h = &x->handover;
    if (h->ask_at <= agent_now(x->agent)) {
        h->ask_at = agent_now(x->agent) + POLL_MS;
        transfer_again(h->transfer, true, x->election.holds ? x->election.view.term : 0);
    } else {
        exits_wake_at(x->agent, h->ask_at);
    }
}

/* This node's guests are cut off from `take` until its kernel is active, so that must not wait for
 * another change. */
static void after_copy(struct exit *x, const struct transfer_progress *p)
{
    struct exit_handover *h = &x->handover;
    bool is_at_rest = converge_at_rest(x->agent);
    h->is_activating &= !(is_at_rest && h->serves);
    if (h->is_activating)
        return;
    if (!exit_election_relieves(&x->election, &x->situation)) {
        await_release(x);
    } else if (p->pages > 1 && p->rounds < COPY_ROUNDS_MAX) {
        transfer_again(h->transfer, false, 0);
    } else if (is_at_rest && x->gateway.has_answered) {
        h->term_before = x->election.view.term;
        h->is_activating = true;
        take(x);
    }
}

static bool is_successor(const struct exit *x)
{
    return x->election.holds || exit_election_relieves(&x->election, &x->situation) ||
           (x->election.view.holder == EXIT_NOBODY && exit_election_is_next(&x->situation));
}

static void receive(struct exit *x, const struct object *router)
{
    struct exit_handover *h = &x->handover;
    size_t before = transfer_progress(h->transfer)->received;
    const struct transfer_progress *p = transfer_work(h->transfer);
    if (p->received > before)
        h->ends = agent_now(x->agent) + STALL_MS;
    bool goes_on = is_successor(x) && agent_now(x->agent) < h->ends;
    if (x->election.holds)
        transfer_replace(h->transfer);
    else if (goes_on && p->state == TRANSFER_RELEASED && !x->faulty)
        take(x);
    bool awaits_probes = p->state == TRANSFER_RELEASED && !x->election.holds;
    if (goes_on && p->state == TRANSFER_COPIED)
        after_copy(x, p);
    else if (goes_on &&
             p->state == TRANSFER_REFUSED) /* it may lack the change that added this node */
        await_release(x);
    else if (!goes_on || (p->state != TRANSFER_ASKING && !awaits_probes))
        end(x, router, p);
}

/* Planned handovers take turns, so that each activation is a small change. */
static void look_for_source(struct exit *x, const struct object *router)
{
    struct agent *a = x->agent;
    const struct exit_handover *h = &x->handover;
    const struct intent *in = intent_in_effect(a);
    if (!exit_election_relieves(&x->election, &x->situation)) {
        if (agent_now(a) < h->former_until && is_successor(x))
            begin(x, router, intent_get(in, &h->former));
    } else if (agent_now(a) >= h->retry_at && a->exits->transfers == 0) {
        begin(x, router, intent_node(in, router_exit_of(router).nodes[x->election.view.holder]));
    }
}

/* The next drain of that node must not report this handover. */
static void forget_ended_drain(struct exit *x, const struct router_exit *spec)
{
    struct exit_handover *h = &x->handover;
    const struct object *from = intent_get(intent_in_effect(x->agent), &h->from);
    const int at = from ? exit_node_index(spec, from->name) : EXIT_NOBODY;
    if (!from || node_is_drained(from) ||
        (at >= 0 && x->situation.nodes[at].handicap & HANDICAP_DRAINED))
        return;
    h->from = (object_id){0};
    h->lost = 0;
    status_publish(x->agent);
}

/* --- the holder ------------------------------------------------------------------------------- */

/* This comes before the sweep, which would delete the connections. */
static void watch_kernel(struct exit *x, const struct object *router)
{
    struct agent *a = x->agent;
    struct exit_handover *h = &x->handover;
    bool served = h->serves;
    if (converge_at_rest(a))
        h->serves = netstate_exit_is_active(converge_last_actual(a), &x->router);
    if (served && !h->serves)
        transfer_source_finish(a, &h->source, router);
    exits_wake_at(a, transfer_source_expire(a, &h->source));
}

int agent_exit_connections(
    void *ctx, const node_id *from, const struct value *params, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    const char *text = value_get_text(params, "router"), *node = members_name(a->members, from);
    object_id id;
    struct exit *x = text && hex_decode(text, id.b, ID_BYTES) == 0 ? exit_find(a, &id) : NULL;
    const struct object *router = x ? intent_get(intent_in_effect(a), &id) : NULL;
    const struct router_exit spec = router ? router_exit_of(router) : (struct router_exit){0};
    if (spec.type != EXIT_SWITCH || exit_node_index(&spec, node) < 0)
        return err_set(e, ERR_STALE, what("%s is no exit node of that router", node),
            why("only an exit node gets the connections through an exit switch"), NULL);
    if (value_get(params, "term")) {
        x->handover.claimant = *from;
        x->handover.claim_term = (uint64_t)value_get_int(params, "term", 0);
    }
    a->exits->stale = true;
    return transfer_source_answer(
        a, &x->handover.source, router, from, params, x->handover.serves, ret, e);
}

/* --- both ------------------------------------------------------------------------------------- */

void exit_handover_step(struct exit *x, const struct object *router, const struct router_exit *spec)
{
    struct agent *a = x->agent;
    struct exit_handover *h = &x->handover;
    if (spec->type != EXIT_SWITCH) {
        transfer_close(x);
        return;
    }
    if (x->election.view.holder == EXIT_NOBODY && exit_holder(x)) {
        h->former = x->holder;
        h->former_until = agent_now(a) + STALL_MS;
    }
    watch_kernel(x, router);
    if (h->transfer)
        receive(x, router);
    else
        look_for_source(x, router);
    if (!h->transfer)
        forget_ended_drain(x, spec);
    if (x->election.holds)
        hold_sweeps(x, false);
    const struct object *from = h->transfer ? intent_get(intent_in_effect(a), &h->from) : NULL;
    x->situation.awaits_connections = from && exit_node_index(spec, from->name) < 0 &&
                                      transfer_progress(h->transfer)->state != TRANSFER_RELEASED;
    exits_wake_at(a, h->transfer ? h->ends : h->retry_at);
}

void exit_handover_done(struct exit *x)
{
    transfer_close(x);
    transfer_source_done(&x->handover.source);
}
