/* exit_report.c: the faults of exits, and what becomes of those of a node in maintenance. */
#include <string.h>

#include "agent/cluster/maintenance.h"
#include "agent/cluster/members.h"
#include "agent/converge/pause.h"
#include "agent/status/health.h"
#include "agent/tenant/exit_inner.h"
#include "agent/tenant/exits.h"
#include "intent/kinds/router_exit.h"
#include "intent/words.h"
#include "schema/action.h"
#include "schema/err_value.h"

struct value *exits_value(const struct agent *a)
{
    struct value *list = NULL;
    const struct object *o;
    for (size_t i = 0;
         a->exits->routers.n && (o = intent_each(intent_in_effect(a), KIND_ROUTER, &i));) {
        if (!exit_find(a, &o->id))
            continue;
        list = list ? list : value_list();
        struct value *v = value_add(list, value_map());
        value_set_text(v, "router", o->name);
        value_set_text(v, "node", exit_active_node(a, o));
    }
    return list;
}

static void vacancy_explain(const struct exit *x, const struct object *router, struct err *ret)
{
    const struct router_exit spec = router_exit_of(router);
    const char *problem = what("%s has no working exit node", TITLE_OF(router));
    char ip[IP_TEXT], mac[MAC_TEXT];
    if (mac_is_unicast(&x->rival))
        err_set(ret, ERR_ADDRESS_TAKEN, problem,
            why("another host (%s) has the address %s", mac_format(&x->rival, mac),
                ip_format(&spec.address4.ip, ip)),
            offer(fix("give the router or that host another address"), action_show(router)));
    else
        err_set(ret, ERR_UNREACHABLE, problem,
            exit_holder(x) ? why("%s does not respond, and no other exit node can take over",
                                 exit_holder_name(x))
                           : why("each exit node is unreachable, paused, or has lost a link"),
            offer(fix("repair an exit node, or add one to exit_nodes"),
                action_list(KIND_NODE, NULL)));
}

void exits_judge(struct agent *a)
{
    struct exit *x;
    struct err e;
    for (size_t i = 0; map_each(&a->exits->routers, &i, NULL, NULL, (void **)&x);) {
        exit_bgp_judge(x);
        const struct object *router = x->faulty ? intent_get(intent_in_effect(a), &x->router)
                                                : NULL;
        if (!router || !intent_on_node(intent_in_effect(a), router, a->node))
            continue;
        vacancy_explain(x, router, &e);
        health_note(a, &x->router, OBJ_NO_CONNECTIVITY, &e);
    }
}

/* --- maintenance ------------------------------------------------------------------------------ */

/* An exit node that has just been added has published no view yet. */
static bool has_successor(const struct exit *x, const struct router_exit *spec, int holder)
{
    const struct exit_situation *s = &x->situation;
    for (int i = 0; i < (int)s->n && i < (int)spec->nodes_n; i++) {
        const struct cluster_member *m = exit_member(x->agent, spec->nodes[i]);
        const struct exit_candidate *c = &s->nodes[i];
        if (i == holder || !m || member_is_drained(x->agent, &m->is.id))
            continue;
        if (c->state == CANDIDATE_HEARD
                ? c->fit && c->handicap < (s->nodes[holder].handicap | HANDICAP_DRAINED)
                : m->state == MEMBER_ALIVE)
            return true;
    }
    return false;
}

static bool has_old_node(const struct exit_situation *s)
{
    for (size_t i = 0; i < s->n; i++)
        if (s->nodes[i].state == CANDIDATE_HEARD && s->nodes[i].is_old)
            return true;
    return false;
}

static int standby_without_gateway(const struct exit_situation *s, int holder)
{
    for (int i = 0; i < (int)s->n; i++)
        if (i != holder && s->nodes[i].handicap & HANDICAP_NO_GATEWAY)
            return i;
    return EXIT_NOBODY;
}

static void explain_no_successor(
    const struct exit *x, const struct object *router, const char *problem, struct err *ret)
{
    const struct router_exit spec = router_exit_of(router);
    const int at = standby_without_gateway(&x->situation, x->election.view.holder);
    if (at != EXIT_NOBODY)
        err_set(ret, ERR_UNREACHABLE, problem,
            why("gateway %s does not answer the ARP probes of %s",
                ip_format(&spec.gateway4, (char[IP_TEXT]){0}), spec.nodes[at]),
            offer(fix("check that the uplink of switch %s on %s is in the gateway's network",
                      spec.switch_name, spec.nodes[at]),
                action_show(router)));
    else
        err_set(ret, ERR_UNREACHABLE, problem,
            why("each other exit node is unreachable, drained or paused, or has lost a link or "
                "BGP"),
            offer(fix("repair another exit node, or add one to exit_nodes"), action_show(router)));
}

/* Whether the active exit node keeps the role although it is drained. */
static bool stays(const struct exit *x, const struct object *router, struct err *ret)
{
    const struct router_exit spec = router_exit_of(router);
    const char *node = exit_holder_name(x);
    const char *problem = what("the exit of %s cannot move", TITLE_OF(router));
    const int at = exit_node_index(&spec, node);
    if (at < 0 || spec.nodes_n != x->situation.n) /* the election has yet to see a change */
        return false;
    if (spec.nodes_n == 1)
        err_set(ret, ERR_IN_USE, problem, why("%s is its only exit node", node),
            offer(fix("add another node to its exit_nodes"), action_show(router)));
    else if (spec.type == EXIT_HOST)
        err_set(ret, ERR_IN_USE, problem,
            why("with exit: host, its connections have the address of %s", node),
            offer(
                fix("remove %s from its exit_nodes, which ends them", node), action_show(router)));
    else if (x->situation.nodes[at].state == CANDIDATE_SILENT)
        err_set(ret, ERR_UNREACHABLE, problem, why("the kard of %s does not respond", node),
            fix("start it, or stop the host, which ends the connections"));
    else if (has_old_node(&x->situation))
        err_set(ret, ERR_IN_USE, problem, why("a node runs a version of kar without handovers"),
            fix("upgrade it, or remove %s from the exit_nodes, which ends the connections", node));
    else if (x->situation.nodes[at].is_paused)
        err_set(ret, ERR_IN_USE, problem, why("%s is paused", node), fix("resume %s", node));
    else if (!has_successor(x, &spec, at))
        explain_no_successor(x, router, problem, ret);
    else
        return false;
    return true;
}

static bool is_valid(const struct value *row)
{
    return value_is(row, VALUE_LIST) && row->n >= EXIT_ROW_FIELDS &&
           value_is(row->v[EXIT_ROW_TERM], VALUE_INT) &&
           value_is(row->v[EXIT_ROW_FLAGS], VALUE_INT) &&
           value_is(row->v[EXIT_ROW_FROM], VALUE_TEXT) &&
           value_is(row->v[EXIT_ROW_LOST], VALUE_INT);
}

/* Whether a node that cannot follow the move may still send its guests' packets to the former exit
 * node. That passes them on only while it runs. */
static bool is_still_used(const struct agent *a, const struct object *router,
    const struct object *former, struct err *ret)
{
    const struct intent *in = intent_in_effect(a);
    const char *name;
    for (size_t i = 0; (name = intent_each_node_of(in, router, &i));) {
        const struct cluster_member *m = exit_member(a, name);
        const bool is_paused = pause_is(a, in, name, NULL);
        if (!m || node_is_drained(intent_node(in, name)) ||
            (!is_paused && (m->state == MEMBER_ALIVE || strcmp(name, a->node) == 0)))
            continue;
        err_set(ret, ERR_IN_USE,
            what("the guests of %s on %s may still use the exit on %s", TITLE_OF(router), name,
                former->name),
            is_paused ? why("%s is paused, so it does not follow the move", name)
                      : why("the kard of %s does not respond", name),
            is_paused ? fix("resume %s", name)
                      : fix("start it, or drain %s too if it has no guests", name));
        return true;
    }
    return false;
}

static void warn_of_unchecked_gateway(const struct exit *x, const struct object *router,
    const struct object *former, struct value *to)
{
    const struct router_exit spec = router_exit_of(router);
    struct err e;
    if (spec.gateway4.family != 0 || spec.gateway6.family == 0)
        return;
    err_set(&e, ERR_UNREACHABLE,
        what("%s may not reach the gateway of %s", exit_holder_name(x), TITLE_OF(router)),
        why("only an IPv4 gateway is checked before a handover"),
        offer(fix("check that the guests reach the outside before you stop %s", former->name),
            action_show(router)));
    value_set(to, "reason", err_to_value(&e));
}

/* By the row of the active exit node. The former one learns of the takeover before it has that. */
static const char *state_after_move(
    const struct exit *x, const struct object *router, const struct object *node, struct value *to)
{
    struct value *row = exit_row(x, router, exit_holder_name(x));
    const char *state = NULL;
    char key[EXIT_KEY_BYTES];
    if (is_valid(row) && x->handover.claim_term > (uint64_t)row->v[EXIT_ROW_TERM]->i &&
        x->handover.claim_term == x->election.view.term) {
        state = "moving";
    } else if (is_valid(row) && strcmp(row->v[EXIT_ROW_FROM]->s, exit_key_of(node, key)) == 0) {
        state = row->v[EXIT_ROW_FLAGS]->i & EXIT_IS_RECEIVING ? "moving" : "moved";
        value_set_text(to, "node", exit_holder_name(x));
        warn_of_unchecked_gateway(x, router, node, to);
        if (row->v[EXIT_ROW_LOST]->i > 0)
            value_set_int(to, "lost_connections", row->v[EXIT_ROW_LOST]->i);
    }
    value_free(row);
    return state;
}

/* NULL: the node does not serve this router. */
static const char *state_of(
    const struct agent *a, const struct object *router, const struct object *node, struct value *to)
{
    const struct router_exit spec = router_exit_of(router);
    const struct exit *x = exit_find(a, &router->id);
    struct err reason;
    if (spec.nodes_n == 0)
        return exit_uses_host(intent_in_effect(a), router, node->name) ? "local" : NULL;
    if (!x || !exit_holder(x)) /* an election may be running */
        return exit_node_index(&spec, node->name) >= 0 && !(x && x->faulty) ? "moving" : NULL;
    if (exit_holder(x) != node) {
        const char *state = state_after_move(x, router, node, to);
        if (!state || strcmp(state, "moved") != 0 || !is_still_used(a, router, node, &reason))
            return state;
    } else if (!stays(x, router, &reason)) {
        return "moving";
    }
    value_set(to, "reason", err_to_value(&reason));
    return "stays";
}

struct value *exits_of_drained(const struct agent *a, const char *name)
{
    const struct object *node = intent_node(intent_in_effect(a), name), *o;
    struct value *list = value_list();
    for (size_t i = 0; node && (o = intent_each(intent_in_effect(a), KIND_ROUTER, &i));) {
        struct value *v = value_map();
        const char *state = state_of(a, o, node, v);
        value_set_text(v, "router", o->name);
        value_set_text(v, "state", state);
        if (state)
            value_add(list, v);
        else
            value_free(v);
    }
    return list;
}

bool exits_retire(struct agent *a)
{
    enum { RETIRE_MS = 10000 };
    const struct object *self = intent_node(intent_in_effect(a), a->node), *o;
    struct value *unused = value_map();
    bool is_moving = false;
    a->exits->retires_until = agent_now(a) + RETIRE_MS;
    a->exits->stale = true;
    for (size_t i = 0; self && (o = intent_each(intent_in_effect(a), KIND_ROUTER, &i));) {
        const char *state = exit_active_node(a, o) ? state_of(a, o, self, unused) : NULL;
        is_moving |= state && strcmp(state, "moving") == 0;
    }
    value_free(unused);
    return is_moving;
}

void exits_warn_of_removal(const struct agent *a, const char *node, struct errs *warnings)
{
    const struct cluster_member *m = exit_member(a, node);
    struct words routers = {0};
    bool has_addresses = false;
    const struct object *o;
    for (size_t i = 0; (o = intent_each(intent_in_effect(a), KIND_ROUTER, &i));) {
        const char *active = exit_active_node(a, o);
        if (!active || strcmp(active, node) != 0)
            continue;
        words_add(&routers, TITLE_OF(o));
        has_addresses |= router_exit_of(o).type == EXIT_SWITCH;
    }
    if (routers.n == 0)
        return;
    const char *problem = what("%s is the active exit node of %s", node, words_text(&routers));
    struct err *w = errs_add(warnings);
    if (!has_addresses)
        err_set(w, ERR_IN_USE, problem,
            why("with exit: host, their connections have the address of %s, and end", node),
            fix("check that they have another exit node"));
    else if (strcmp(node, a->node) == 0 ||
             (m && m->state == MEMBER_ALIVE && !member_lacks_level(m, LEVEL_0_5)))
        err_set(w, ERR_IN_USE, problem,
            why("it gives their outside addresses up, and their connections may end"),
            fix("drain %s first", node));
    else
        err_set(w, ERR_ADDRESS_TAKEN, problem,
            why("it may keep their outside addresses until it reboots, so that no other node can "
                "take over"),
            fix("remove %s from their exit_nodes first, or reboot it afterwards", node));
    err_detail(w, "active-exit");
}
