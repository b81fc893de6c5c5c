/* port_move.c: see changes/port_move.h.
 *
 *     ask the port's nodes ──► the old nodes can do without it ──► nodes: [to] ──► reply
 *        ▲        ├──► the new node lacks it ──► nodes: [old…, to] ─┐
 *        │        └──► wait ─┐                                      │
 *        └───────────────────┴──────────────────────────────────────┘
 *
 * The port's `nodes` are the only lasting state, so a move may end at any point and be repeated on
 * any node. The nodes are asked directly, because their published status may be out of date. */
#include "agent/changes/port_move.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/changes/job.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/self.h"
#include "agent/guests/presence.h"
#include "agent/peers/survey.h"
#include "agent/requests/named.h"
#include "agent/requests/reply.h"
#include "api/method.h"
#include "base/mem.h"
#include "intent/words.h"
#include "schema/action.h"

enum {
    MOVES_MAX = 256,
    ASK_EACH_MS = 500,
    SETTLE_MS = 5000, /* longer than a hypervisor takes to reconnect, or to resume its guest */
    CHANGE_WAIT_MS = 30000,
};

enum move_state { MOVE_ASK, MOVE_DECIDE, MOVE_FINISH, MOVE_OVER };

struct port_move {
    struct agent_task task; /* first */
    struct agent *agent;
    struct port_move *next;
    struct agent_move_ask ask; /* with its own copies of `to`, `author` and `message` */
    object_id port;
    enum move_state state;
    time_ms started, due;       /* due TIME_NEVER: a survey or a change is under way */
    struct agent_task *pending; /* that survey or change */
    struct value *result;

    rev_id rev;                       /* of the port, when its nodes were asked */
    enum presence at_new, at_old;     /* their answers; of the old nodes the most restrictive */
    char old_node[NODE_NAME_MAX + 1]; /* that gave that answer */
    struct err unready;     /* why the port is not active on the new node; code 0: it is */
    bool had_guest;         /* an old node had one at some time during this move */
    bool added, drops;      /* the new node was added; the last change is under way */
    bool ends_mirror;       /* the result has that warning */
    time_ms settling_since; /* TIME_NEVER: the guest has not left the old nodes */
    struct err waiting;     /* the reason last reported to the caller */
};

/* --- completion ------------------------------------------------------------------------------- */

void port_move_forget(struct port_move *m)
{
    struct port_move **link = &m->agent->port_moves;
    if (m->pending && m->pending->type == TASK_SURVEY)
        survey_forget((struct survey *)m->pending);
    else if (m->pending)
        job_forget(m->agent, (struct job *)m->pending);
    while (*link != m)
        link = &(*link)->next;
    *link = m->next;
    value_free(m->result);
    free((char *)m->ask.to);
    free((char *)m->ask.author);
    free((char *)m->ask.message);
    free(m);
}

static void enter(struct port_move *m, enum move_state state, time_ms delay_ms)
{
    m->pending = NULL;
    m->state = state;
    m->due = agent_now(m->agent) + delay_ms;
}

static void fail(struct port_move *m, const struct err *e)
{
    sink_fail(&m->task.sink, e);
    enter(m, MOVE_OVER, 0);
}

static void finish(struct port_move *m)
{
    struct value *result = m->result;
    m->result = NULL;
    value_set_bool(result, "moved", m->drops && !m->ask.dry);
    if (!m->drops && m->waiting.code)
        value_set(result, "waiting", err_to_value(&m->waiting));
    m->task.sink.done(m->task.sink.ctx, result);
    enter(m, MOVE_OVER, 0);
}

static void tell(struct port_move *m, const char *step, const char *text)
{
    if (!m->ask.progress || m->ask.dry)
        return;
    struct value *v = value_map();
    value_set_text(v, "step", step);
    value_set_text(v, "text", text);
    value_set_int(v, "elapsed_ms", agent_now(m->agent) - m->started);
    m->task.sink.event(m->task.sink.ctx, v);
}

/* --- asking the nodes ------------------------------------------------------------------------- */

static void note_presence(struct port_move *m, const char *node, enum presence p)
{
    static const int binding[PRESENCES] = {
        [PRESENCE_STANDBY] = 1, [PRESENCE_UNKNOWN] = 2, [PRESENCE_RUNNING] = 3};
    if (strcmp(node, m->ask.to) == 0) {
        m->at_new = p;
        return;
    }
    m->had_guest |= p >= PRESENCE_STANDBY;
    if (m->old_node[0] && binding[p] <= binding[m->at_old])
        return;
    m->at_old = p;
    snprintf(m->old_node, sizeof(m->old_node), "%s", node);
}

static struct value *show_here(struct agent *a, const struct value *params)
{
    struct value *shown = NULL;
    struct err e;
    int r = a->api.object_show(
        a, &schema_kinds[KIND_PORT], value_get_text(params, "name"), NULL, true, &shown, &e);
    return r < 0 ? NULL : shown;
}

/* `live` is read from the kernel for this answer, so it may show a guest a moment earlier. */
static void take_answer(void *ctx, const char *node, const struct value *said)
{
    const struct value *status = value_get(value_get(said, "status"), node);
    enum presence p = presence_from_text(value_get_text(status, "presence"));
    bool connected = value_get_bool(value_get(value_get(said, "live"), node), "connected", false);
    struct port_move *m = ctx;
    if (strcmp(node, m->ask.to) == 0 && value_get(status, "reason"))
        err_from_value(value_get(status, "reason"), &m->unready);
    note_presence(m, node, p == PRESENCE_NONE && connected ? PRESENCE_UNKNOWN : p);
}

static struct value *end_answers(void *ctx, struct survey *s, struct err *e)
{
    struct port_move *m = ctx;
    struct value *silent = survey_silent(s);
    (void)e;
    for (size_t i = 0; silent && i < silent->n; i++) {
        const char *node = value_get_text(silent->v[i], "node");
        note_presence(m, node, PRESENCE_UNKNOWN);
        if (strcmp(node, m->ask.to) == 0)
            err_from_value(value_get(silent->v[i], "reason"), &m->unready);
    }
    value_free(silent);
    return value_null();
}

static void keep_move(void *ctx)
{
    (void)ctx;
}

static void on_answers(void *ctx, struct value *result)
{
    value_free(result);
    enter(ctx, MOVE_DECIDE, 0);
}

static void on_failure(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct port_move *m = ctx;
    if (strcmp(errs->v[0].detail, "concurrent-edit") == 0) {
        m->added = m->added && m->drops;
        m->drops = false;
        enter(m, MOVE_ASK, ASK_EACH_MS);
        return;
    }
    m->task.sink.fail(m->task.sink.ctx, errs, warnings);
    enter(m, MOVE_OVER, 0);
}

/* `task` may have ended before it was returned. */
static void await(struct port_move *m, struct agent_task *task)
{
    m->pending = m->due == TIME_NEVER ? task : NULL;
}

/* A node that has been removed runs no guest for this cluster, and is not asked. */
static void ask_nodes(struct port_move *m, const struct object *port)
{
    static const struct survey_form form = {.method = "object.show",
        .here = show_here,
        .take = take_answer,
        .end = end_answers,
        .free = keep_move};
    const struct agent_sink sink = {m, sink_skips, on_answers, on_failure};
    struct value *params = value_map();
    struct node_names nodes = {0};
    value_set_text(params, "kind", schema_kinds[KIND_PORT].name);
    value_set_text(params, "name", ID_TEXT(&port->id));
    for (size_t i = 0; !m->ask.force && i < port->nodes.n; i++)
        if (intent_node(m->agent->intent, port->nodes.names[i]))
            node_names_add(&nodes, port->nodes.names[i]);
    m->rev = intent_entry(m->agent->intent, &port->id)->revs[0]->rev;
    m->at_new = m->at_old = PRESENCE_NONE;
    m->old_node[0] = '\0';
    m->unready.code = 0;
    m->due = TIME_NEVER;
    await(m, survey_start(m->agent, &form, m, params, &nodes, &sink));
    node_names_done(&nodes);
    value_free(params);
}

/* --- changing the port ------------------------------------------------------------------------ */

static void on_changed(void *ctx, struct value *outcome)
{
    struct port_move *m = ctx;
    const struct value *warnings = value_get(outcome, "warnings");
    if (m->ask.dry) {
        value_set(m->result, "plan", outcome);
        enter(m, MOVE_FINISH, 0);
        return;
    }
    if (value_get_text(outcome, "change"))
        value_add(value_get(m->result, "changes"), value_clone(value_get(outcome, "change")));
    for (size_t i = 0; i < warnings->n; i++)
        value_add(value_get(m->result, "warnings"), value_clone(warnings->v[i]));
    value_set(m->result, "nodes", value_clone(value_get(outcome, "nodes")));
    if (m->drops)
        value_set_bool(m->result, "timed_out", value_get_bool(outcome, "timed_out", false));
    value_free(outcome);
    enter(m, m->drops ? MOVE_FINISH : MOVE_ASK, 0);
}

/* Else the last change would be refused, after the guest has migrated. */
static void end_mirror(struct port_move *m, const struct object *port, struct value *doc)
{
    const char *to = value_get_text(port->spec, "mirror");
    if (!to || intent_find(m->agent->intent, KIND_PORT, to, m->ask.to, NULL))
        return;
    value_set(value_set(doc, "spec", value_map()), "mirror", value_null());
    if (m->ends_mirror)
        return;
    m->ends_mirror = true;
    struct err e;
    err_set(&e, ERR_REF_UNKNOWN, what("the move ends the mirror of port %s", port->name),
        why("there is no port %s on %s", to, m->ask.to), fix("set mirror to a port of that node"));
    value_add(value_get(m->result, "warnings"), err_to_value(&e));
}

/* Takes ownership of `nodes`. `rev` makes the change fail if the port was edited since the
 * survey. */
static void set_nodes(struct port_move *m, const struct object *port, struct value *nodes)
{
    const struct agent_sink sink = {m, sink_skips, on_changed, on_failure};
    struct value *docs = value_list(), *doc = value_add(docs, value_map());
    value_set_text(doc, "op", "set");
    value_set_text(doc, "kind", schema_kinds[KIND_PORT].name);
    value_set_text(doc, "name", ID_TEXT(&port->id));
    value_set_text(doc, "rev", ID_TEXT(&m->rev));
    value_set(doc, "nodes", nodes);
    if (m->drops)
        end_mirror(m, port, doc);
    const struct agent_change_ask change = {.docs = docs,
        .dry = m->ask.dry,
        .message = m->ask.message ? m->ask.message
                                  : what("move port %s to %s", port->name, m->ask.to),
        .author = m->ask.author,
        .force = m->ask.force,
        .yes = m->ask.yes,
        .provisional = m->ask.provisional,
        .wait = true,
        .timeout_ms = CHANGE_WAIT_MS};
    m->due = TIME_NEVER;
    await(m, agent_change(m->agent, &change, &sink));
}

static void add_new_node(struct port_move *m, const struct object *port)
{
    struct value *nodes = value_list();
    for (size_t i = 0; i < port->nodes.n; i++)
        if (intent_node(m->agent->intent, port->nodes.names[i]))
            value_add(nodes, value_text(port->nodes.names[i]));
    value_add(nodes, value_text(m->ask.to));
    m->added = true;
    tell(m, "adding", what("adding port %s to %s", port->name, m->ask.to));
    set_nodes(m, port, nodes);
}

static void drop_old_nodes(struct port_move *m, const struct object *port)
{
    m->drops = true;
    if (!nodes_is_local(&port->nodes) || strcmp(port->nodes.names[0], m->ask.to) != 0)
        tell(m, "dropping",
            m->had_guest   ? what("the guest is on %s; removing the port elsewhere", m->ask.to)
            : m->ask.force ? what("moving port %s without waiting for a guest", port->name)
                           : what("no guest has to migrate; moving port %s now", port->name));
    set_nodes(m, port, value_text(m->ask.to));
}

/* --- deciding --------------------------------------------------------------------------------- */

/* A guest that vanishes without arriving may be restarting, or about to reconnect. */
static bool may_drop(struct port_move *m)
{
    time_ms now = agent_now(m->agent);
    bool arrived = m->at_new == PRESENCE_RUNNING;
    if (m->at_old == PRESENCE_NONE && (arrived || !m->had_guest))
        return true;
    bool left = m->at_old == PRESENCE_NONE ? m->at_new == PRESENCE_STANDBY
                                           : m->at_old == PRESENCE_STANDBY && arrived;
    if (!left || m->settling_since == TIME_NEVER)
        m->settling_since = left ? now : TIME_NEVER;
    return left && now - m->settling_since >= SETTLE_MS;
}

static bool has_pending_edit(const struct port_move *m)
{
    const struct entry *e = intent_entry(m->agent->intent, &m->port);
    for (size_t i = 0; i < e->revs_n; i++)
        if (e->revs[i]->standing == CHANGE_PENDING)
            return true;
    return false;
}

static void explain_wait(const struct port_move *m, struct err *ret)
{
    const char *old = m->old_node, *to = m->ask.to;
    if (m->at_old == PRESENCE_UNKNOWN)
        err_set(ret, ERR_UNREACHABLE, what("%s cannot tell whether it has the guest", old),
            why("the node or its fast switch does not respond, or the port is a netmap port"),
            fix("repeat the move when %s responds, or force it if the guest is not there", old));
    else if (m->settling_since != TIME_NEVER)
        err_set(ret, ERR_IN_USE,
            what("the guest has left %s; checking that it stays on %s", old, to),
            why("a migration that fails resumes the guest on its old node"),
            fix("repeat the move, and let it wait for a few seconds"));
    else if (m->unready.code && m->at_new < PRESENCE_STANDBY)
        err_set(ret, m->unready.code, what("the port is not ready on %s: %s", to, m->unready.what),
            m->unready.why, &m->unready.fix);
    else if (m->at_old == PRESENCE_NONE)
        err_set(ret, ERR_NOT_FOUND, what("the guest has left %s; waiting for it on %s", old, to),
            why("the guest was stopped, or is about to reconnect"),
            fix("start the guest on %s, or repeat the move to finish it without the guest", to));
    else if (m->at_new == PRESENCE_RUNNING)
        err_set(ret, ERR_IN_USE, what("guests are running on both %s and %s", old, to),
            why("removing the port from %s would disconnect the guest there", old),
            fix("stop the guest on %s, then repeat the move", old));
    else
        err_set(ret, ERR_IN_USE, what("waiting for the guest to migrate from %s to %s", old, to),
            why("the guest is still on %s; the port stays on both nodes", old),
            fix("migrate the guest and repeat the move, or move the port back to %s", old));
}

static void wait_for(struct port_move *m, const struct err *reason)
{
    bool waits = m->ask.wait && !m->ask.dry;
    if (waits && strcmp(reason->what, m->waiting.what) != 0)
        tell(m, "waiting", reason->what);
    m->waiting = *reason;
    if (waits && agent_now(m->agent) < m->started + m->ask.timeout_ms) {
        enter(m, MOVE_ASK, ASK_EACH_MS);
        return;
    }
    value_set_bool(m->result, "timed_out", waits);
    finish(m);
}

static void decide(struct port_move *m, const struct object *port)
{
    bool is_on_new = intent_on_node(m->agent->intent, port, m->ask.to);
    struct err e;
    if (!ID_EQ(&m->rev, &intent_entry(m->agent->intent, &m->port)->revs[0]->rev)) {
        enter(m, MOVE_ASK, 0);
    } else if (may_drop(m)) {
        drop_old_nodes(m, port);
    } else if (is_on_new) {
        m->added = true;
        explain_wait(m, &e);
        wait_for(m, &e);
    } else if (!m->added) {
        if (m->ask.dry)
            explain_wait(m, &m->waiting);
        add_new_node(m, port);
    } else if (has_pending_edit(m)) {
        quorum_explain(m->agent, &e);
        wait_for(m, &e);
    } else {
        err_set(&e, ERR_STALE, what("%s is not configured on %s", TITLE_OF(port), m->ask.to),
            why("another change removed that node from the port, or the quorum refused its name"),
            offer(fix("review the recent changes, then repeat the move"),
                action_call(NULL, "history.list", NULL, NULL)));
        fail(m, &e);
    }
}

/* --- work ------------------------------------------------------------------------------------- */

static int check_movable(
    const struct agent *a, const struct object *port, const char *to, struct err *e)
{
    if (!port)
        return err_set(e, ERR_NOT_FOUND, what("the port was deleted during its move"), NULL,
            offer(fix("review the recent changes"), action_call(NULL, "history.list", NULL, NULL)));
    if (port->nodes.type != NODES_LIST)
        return err_set(e, ERR_FIELD_CONFLICT, what("%s cannot be moved", TITLE_OF(port)),
            why("the port is configured on %s, and its guest can run on any of them",
                port->nodes.selector ? "nodes that are selected by label" : "all nodes"),
            offer(fix("migrate the guest without moving the port, or give it a list of nodes"),
                action_show(port)));
    int r = agent_node_known(a, to, e);
    if (r < 0)
        err_at(e, "/to");
    return r;
}

static void step(struct port_move *m)
{
    const struct object *port = intent_get(m->agent->intent, &m->port);
    struct err e;
    if (m->state == MOVE_OVER)
        port_move_forget(m);
    else if (m->state == MOVE_FINISH)
        finish(m);
    else if (check_movable(m->agent, port, m->ask.to, &e) < 0)
        fail(m, &e);
    else if (m->state == MOVE_ASK)
        ask_nodes(m, port);
    else
        decide(m, port);
}

static bool port_moves_work(struct agent *a)
{
    for (struct port_move *m = a->port_moves; m; m = m->next) {
        if (m->due <= agent_now(a)) {
            step(m);
            return true;
        }
    }
    return false;
}

static time_ms port_moves_deadline(const struct agent *a)
{
    time_ms at = TIME_NEVER;
    for (const struct port_move *m = a->port_moves; m; m = m->next)
        at = m->due < at ? m->due : at;
    return at;
}

static void port_moves_stop(struct agent *a)
{
    struct err cause, e;
    agent_interrupted(a, &cause);
    err_set(&e, cause.code, cause.what,
        why("the move is not finished, and the port may be on both nodes"),
        fix("repeat the move, on this node or another one"));
    while (a->port_moves) {
        if (a->port_moves->state != MOVE_OVER)
            sink_fail(&a->port_moves->task.sink, &e);
        port_move_forget(a->port_moves);
    }
}

/* --- the request ------------------------------------------------------------------------------ */

/* A move that named the port's old node can be repeated after it has finished. */
static int find_port(const struct agent *a, const struct agent_move_ask *ask,
    const struct object **ret, struct err *e)
{
    const struct kind_info *kind = &schema_kinds[KIND_PORT];
    if (!ask->node)
        return named_find(a, kind, ask->name, NULL, "move", ret, e);
    int r = named_find(a, kind, ask->name, ask->node, "show", ret, e);
    return r < 0 && named_find(a, kind, ask->name, ask->to, "show", ret, &(struct err){0}) == 0 ? 0
                                                                                                : r;
}

static int check_room(const struct agent *a, struct err *e)
{
    size_t n = 0;
    for (const struct port_move *m = a->port_moves; m; m = m->next)
        n++;
    return n < MOVES_MAX ? 0
                         : err_set(e, ERR_BUSY, what("%d moves are already in progress", MOVES_MAX),
                               NULL, fix("try again when one has finished, or use another node"));
}

static struct value *result_start(const struct object *port, const char *to)
{
    struct value *v = value_map(), *from = value_list();
    for (size_t i = 0; i < port->nodes.n; i++)
        if (strcmp(port->nodes.names[i], to) != 0)
            value_add(from, value_text(port->nodes.names[i]));
    value_set_text(v, "port", port->name);
    value_set(v, "from", from);
    value_set_text(v, "to", to);
    value_set(v, "changes", value_list());
    value_set(v, "nodes", value_list());
    value_set(v, "warnings", value_list());
    value_set_bool(v, "timed_out", false);
    return v;
}

struct agent_task *agent_port_move(
    void *ctx, const struct agent_move_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    const struct object *port = NULL;
    struct err e = {0};
    if (agent_is_member(a, &e) < 0 || check_room(a, &e) < 0 || find_port(a, ask, &port, &e) < 0 ||
        check_movable(a, port, ask->to, &e) < 0)
        return sink_fail(sink, &e);
    struct port_move *m = MEM_NEW(struct port_move);
    *m = (struct port_move){.task = {.type = TASK_MOVE, .sink = *sink, .heard = true},
        .agent = a,
        .next = a->port_moves,
        .ask = *ask,
        .port = port->id,
        .started = agent_now(a),
        .settling_since = TIME_NEVER};
    m->ask.name = m->ask.node = NULL;
    m->ask.to = mem_strdup(intent_node(a->intent, ask->to)->name);
    m->ask.author = mem_strdup(ask->author);
    m->ask.message = ask->message ? mem_strdup(ask->message) : NULL;
    m->result = result_start(port, m->ask.to);
    a->port_moves = m;
    enter(m, MOVE_ASK, 0);
    return &m->task;
}

const struct component port_moves_component = {
    .stop = port_moves_stop,
    .runs = RUNS_ALWAYS,
    .work = port_moves_work,
    .deadline = port_moves_deadline,
};
