/* trace.c: see trace/trace.h. Owns the rounds of queries:
 *
 *   guests   only if a name is no port's, or a switch may forward the packet: all nodes look for a
 *            running guest of that name, and for the addresses
 *   search   only if nothing else has an address: all nodes probe their guests for it
 *   checks   the nodes on the path probe their guests and verify their steps
 *   checks   again, if the guest's node uses another exit node than this node expected, or
 *            has the destination address itself
 *
 * The intent may change between rounds, so only values are kept. */
#include "agent/trace/trace.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/self.h"
#include "agent/guests/presence.h"
#include "agent/health/balancer.h"
#include "agent/overlay/learning.h"
#include "agent/peers/survey.h"
#include "agent/query/way.h"
#include "agent/query/why_causes.h"
#include "agent/requests/reply.h"
#include "agent/tenant/exits.h"
#include "agent/trace/trace_here.h"
#include "agent/trace/trace_path.h"
#include "agent/trace/trace_probes.h"
#include "api/method.h"
#include "base/mem.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router_exit.h"
#include "schema/action.h"
#include "schema/respell.h"

enum { GUEST_PORTS_MAX = 64, PLANS_MAX = 2 };

struct trace {
    struct agent *agent;
    struct value *params;     /* without `project` */
    char *project;            /* NULL: the operator asks */
    struct value *guests;     /* name → IDs of its ports; NULL: the nodes were not asked */
    struct value *exit_nodes; /* router's name → the exit node that the kernels use, or "" */
    struct value *hosts;      /* address → the node that has it */
    struct value *located;    /* see struct trace_question; NULL: the guests were not probed */
    struct value *result;     /* with the steps that are being checked; NULL: not planned yet */
    struct value *request;    /* with the checks, while this node probes its guests */
    struct trace_probes probes;
    unsigned plans;
    bool is_outdated; /* the plan assumed another exit node, or another owner of an address */
};

/* --- where guests and exits are --------------------------------------------------------------- */

static const char *guest_node(void *ctx, const struct object *port)
{
    const struct agent *a = ((struct trace *)ctx)->agent;
    const char *node, *best = NULL;
    for (size_t i = 0; (node = intent_each_node_of(a->intent, port, &i));)
        if (!best || presence_on(a, port, node) > presence_on(a, port, best))
            best = node;
    return best ? best : a->node;
}

static const char *exit_node(void *ctx, const struct object *router)
{
    struct trace *t = ctx;
    if (!value_get(t->exit_nodes, router->name)) {
        const char *expected = exit_active_node(t->agent, router);
        value_set_text(t->exit_nodes, router->name, expected ? expected : "");
    }
    const struct router_exit x = router_exit_of(router);
    int at = exit_node_index(&x, value_get_text(t->exit_nodes, router->name));
    return at >= 0 ? x.nodes[at] : NULL;
}

/* --- what a project sees of the hosts --------------------------------------------------------- */

static bool has_text(const struct value *v, const char *member, const char *text)
{
    const char *its = value_get_text(v, member);
    return its && strcmp(its, text) == 0;
}

/* Replaces a node's reason, unless it is about a guest, a limit or a change that is under way. */
static void anonymise_reason(const struct value *step, struct err *e)
{
    const char *node = value_get_text(step, "node");
    bool is_own = !has_text(step, "kind", "outside");
    if (is_own && (e->code == ERR_NOT_FOUND || e->code == ERR_STALE || e->code == ERR_LIMIT ||
                      (e->code == ERR_NIC_INACTIVE && has_text(step, "kind", "port"))))
        return;
    if (e->code == ERR_BUSY)
        err_set(e, ERR_BUSY, what("%s has not applied the configuration yet", node), NULL,
            fix("try again in a moment, and ask the operator if this lasts"));
    else
        err_set(e, ERR_UNREACHABLE, what("there is a fault in the host or network of %s", node),
            why("the cause is outside the project"), fix("ask the operator"));
}

/* Returns whether any step is the project's. */
static bool anonymise_steps(struct value *steps)
{
    bool has_own = false;
    for (size_t i = 0; i < steps->n; i++) {
        struct value *step = steps->v[i];
        if (has_text(step, "kind", "switch")) {
            value_set_text(step, "kind", "outside");
            value_set_text(step, "name", "network");
            value_set(step, "note", NULL);
            if (value_get(step, "unchecked"))
                value_set_text(step, "unchecked", "the network outside the project");
        }
        has_own |= !has_text(step, "kind", "outside");
    }
    return has_own;
}

/* --- answers of nodes, which may be faulty ---------------------------------------------------- */

static void take_guests(struct trace *t, const char *node, const struct value *guests)
{
    for (size_t i = 0; i < t->guests->n; i++) {
        const struct value *ids = value_get(guests, t->guests->keys[i]);
        struct value *known = t->guests->v[i];
        for (size_t k = 0; value_is(ids, VALUE_LIST) && k < ids->n; k++) {
            const struct object *port = value_is(ids->v[k], VALUE_TEXT)
                                            ? trace_object(t->agent->intent, ids->v[k]->s)
                                            : NULL;
            if (trace_sees(t->project, port) && known->n < GUEST_PORTS_MAX &&
                intent_on_node(t->agent->intent, port, node))
                value_add(known, value_clone(ids->v[k]));
        }
    }
}

static void take_located(struct trace *t, const char *node, const struct value *located)
{
    for (size_t i = 0; i < t->located->n; i++) {
        const char *id = value_get_text(located, t->located->keys[i]);
        if (trace_object(t->agent->intent, id))
            value_set_text(t->located->v[i], node, id);
    }
}

/* A project must not learn whose an address is. Returns whether this is news. */
static bool take_address(struct trace *t, const char *node, const char *text)
{
    char key[IP_TEXT];
    struct ip ip;
    if (t->project || !text || ip_parse(text, &ip) < 0 ||
        has_text(t->hosts, ip_format(&ip, key), node))
        return false;
    value_set_text(t->hosts, key, node);
    return true;
}

/* Frees the list. */
static void take_addresses(struct trace *t, const char *node, struct value *list)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < 2; i++)
        if (value_is(list->v[i], VALUE_TEXT))
            take_address(t, node, list->v[i]->s);
    value_free(list);
}

/* A drop by the configuration stands, unless the node may not have that configuration, or the
 * packet never reaches that rule. */
static void take_finding(struct trace *t, struct value *step, const struct value *finding)
{
    const char *unchecked = value_get_text(finding, "unchecked");
    const char *used = value_get_text(finding, "exit_node"), *name = value_get_text(step, "name");
    const struct value *reason = value_get(finding, "reason");
    bool may_pass = has_text(value_get(step, "check"), "type", "filter") ||
                    value_get_bool(finding, "diverted", false);
    bool replaces = has_text(finding, "state", "dropped") ||
                    (has_text(finding, "state", "unknown") &&
                        (may_pass || !has_text(step, "state", "dropped"))) ||
                    (has_text(finding, "state", "degraded") && has_text(step, "state", "passes"));
    if (used && strlen(used) <= NODE_NAME_MAX && value_get(t->exit_nodes, name) &&
        !has_text(t->exit_nodes, name, used)) {
        value_set_text(t->exit_nodes, name, used);
        t->is_outdated = true;
    }
    if (value_get_bool(finding, "own_address", false))
        t->is_outdated |= take_address(
            t, value_get_text(step, "node"), value_get_text(value_get(step, "check"), "address"));
    const char *prefix = value_get_text(value_get(step, "check"), "announced_prefix");
    if (prefix && value_get_bool(finding, "announced", false)) {
        value_set_text(step, "note", what("FRR announces %s", prefix));
        value_set(step, "unchecked", NULL);
    }
    if (unchecked && strlen(unchecked) <= WAY_NOTE_MAX)
        value_set_text(step, "unchecked", unchecked);
    else if (value_get(value_get(step, "check"), "flow") && !value_get(finding, "state") &&
             !value_get_bool(finding, "flow_checked", false))
        value_set_text(
            step, "unchecked", "the host's firewall, which that node's kard cannot evaluate");
    value_set(step, "check", NULL);
    if (!replaces)
        return;
    if (has_text(step, "state", "dropped"))
        value_set_text(step, "note", value_get_text(value_get(step, "reason"), "what"));
    value_set_text(step, "state", value_get_text(finding, "state"));
    if (reason) {
        struct err e;
        err_from_value(reason, &e);
        if (t->project)
            anonymise_reason(step, &e);
        value_set(step, "reason", err_to_value(&e));
    }
}

static void take(void *ctx, const char *node, const struct value *said)
{
    struct trace *t = ctx;
    const struct value *findings = value_get(said, "findings");
    const struct value *steps = value_get(t->result, "steps");
    if (!steps && t->located) {
        take_located(t, node, value_get(said, "located"));
        return;
    }
    if (!steps) {
        take_guests(t, node, value_get(said, "guests"));
        if (value_get(said, "addresses"))
            take_addresses(t, node, value_clone(value_get(said, "addresses")));
        return;
    }
    for (size_t i = 0; value_is(findings, VALUE_LIST) && i < findings->n; i++) {
        int64_t at = value_get_int(findings->v[i], "index", -1);
        struct value *step = at >= 0 && (uint64_t)at < steps->n ? steps->v[at] : NULL;
        if (has_text(step, "node", node) && value_get(step, "check"))
            take_finding(t, step, findings->v[i]);
    }
}

/* --- the rounds ------------------------------------------------------------------------------- */

static void add_nodes_with_ports(const struct trace *t, struct node_names *ret)
{
    const struct intent *in = t->agent->intent;
    const struct object *port;
    const char *node;
    for (size_t i = 0; (port = intent_each(in, KIND_PORT, &i));)
        for (size_t k = 0;
             object_is_in(port, t->project) && (node = intent_each_node_of(in, port, &k));)
            if (!node_names_have(ret, node))
                node_names_add(ret, node);
}

static void ask_for_guests(struct trace *t, struct survey *s)
{
    struct node_names all = {0};
    struct err_text name;
    t->guests = value_map();
    value_set(t->guests, trace_name_in(value_get_text(t->params, "from"), &name), value_list());
    value_set(t->guests, trace_name_in(value_get_text(t->params, "to"), &name), value_list());
    if (t->project)
        add_nodes_with_ports(t, &all);
    else
        survey_everyone(t->agent, &all);
    survey_again(s, t->params, &all);
    node_names_done(&all);
}

static struct value *request_of(const struct trace *t)
{
    const struct value *steps = value_get(t->result, "steps");
    struct value *params = value_clone(t->params);
    struct value *checks = value_set(params, "checks", value_list());
    for (size_t i = 0; i < steps->n; i++) {
        const struct value *check = value_get(steps->v[i], "check");
        const char *node = check ? value_get_text(steps->v[i], "node") : NULL;
        value_set_text(value_add(checks, node ? value_clone(check) : value_map()), "node", node);
    }
    return params;
}

static void ask_for_checks(struct trace *t, struct survey *s)
{
    const struct value *checks = value_get(t->request, "checks");
    struct node_names nodes = {0};
    if (!t->result) /* a search */
        survey_everyone(t->agent, &nodes);
    for (size_t i = 0; i < checks->n; i++) {
        const char *node = value_get_text(checks->v[i], "node");
        if (node && !node_names_have(&nodes, node))
            node_names_add(&nodes, node);
    }
    survey_again(s, t->request, &nodes);
    node_names_done(&nodes);
    value_free(t->request);
    t->request = NULL;
}

static struct value *end_value(const struct trace_end *end)
{
    struct value *v = value_map();
    char text[IP_TEXT];
    const char *leased = end->lease && end->lease->name[0] ? end->lease->name : NULL;
    value_set_text(v, "name", end->port ? end->port->name : leased);
    value_set_text(v, "node", end->node);
    value_set_text(v, "address", end->ip.family ? ip_format(&end->ip, text) : NULL);
    value_set_text(v, "router", end->router ? end->router->name : NULL);
    return v;
}

static const char *target_fault(void *ctx, const struct object *router,
    const struct router_balancer *b, const struct router_forward *target, struct err_text *ret)
{
    return balancer_target_fault(((const struct trace *)ctx)->agent, router, b, target, ret);
}

static const struct mac *address_holder(
    void *ctx, const struct object *overlay, const struct ip *ip)
{
    return learning_holder(((const struct trace *)ctx)->agent, &overlay->id, ip);
}

static void plan(struct trace *t, struct trace_question *q)
{
    const struct trace_cluster cluster = {
        t, guest_node, exit_node, target_fault, address_holder, t->agent->node};
    const struct trace_end asked = q->to;
    struct value *steps = trace_path(t->agent->intent, &cluster, q);
    if (!trace_is_guest(&asked)) /* a forward has replaced it */
        q->to = asked;
    value_free(t->result);
    t->result = value_map();
    t->plans++;
    t->is_outdated = false;
    value_set(t->result, "from", end_value(&q->from));
    value_set(t->result, "to", end_value(&q->to));
    value_set_text(
        t->result, "protocol", trace_is_ping(q) ? "icmp" : IP_PROTOCOL_TEXT(q->protocol));
    if (q->port)
        value_set_int(t->result, "port", q->port);
    value_set_int(t->result, "family", q->family);
    value_set(t->result, "steps", steps);
}

/* A stopped agent leaves its kernel forwarding, so the rules of the configuration likely hold. */
static void mark_unanswered(const struct trace *t, struct value *steps)
{
    struct node_names told = {0};
    for (size_t i = 0; i < steps->n; i++) {
        struct value *step = steps->v[i];
        const char *node = value_get_text(step, "node");
        if (!value_get(step, "check"))
            continue;
        value_set(step, "check", NULL);
        if (!node || has_text(step, "state", "dropped"))
            continue;
        value_set_text(step, "state", "unknown");
        if (node_names_have(&told, node))
            continue;
        struct value *silent = why_silent_step(t->agent, node);
        value_set(step, "reason", api_take(silent, "reason"));
        value_free(silent);
        node_names_add(&told, node);
    }
    node_names_done(&told);
}

static struct value *conclude(struct trace *t, const struct survey *s)
{
    static const char *const verdicts[] = {"dropped", "unknown"};
    struct value *result = t->result, *steps = value_get(result, "steps");
    t->result = NULL;
    mark_unanswered(t, steps);
    value_set_text(result, "verdict", "passes");
    for (size_t k = 0; k < ARRAY_LEN(verdicts); k++) {
        for (size_t i = 0; i < steps->n && !value_get(result, "broken"); i++) {
            if (!has_text(steps->v[i], "state", verdicts[k]))
                continue;
            value_set_text(result, "verdict", verdicts[k]);
            value_set_int(result, "broken", (int64_t)i);
        }
    }
    value_set(result, "silent", survey_silent(s));
    return result;
}

/* Whether a switch forwards the packet's port, and the destination may be any node's address. */
static bool may_be_forwarded(const struct trace *t, const struct trace_question *q)
{
    const struct intent *in = t->agent->intent;
    enum forward_type type = q->protocol == TRACE_TCP ? FORWARD_TCP : FORWARD_UDP;
    const struct object *o;
    struct router_forward f;
    if (t->project || !q->port || q->to.port || q->to.network || q->to.router ||
        trace_host_with(in, q, &q->to.ip, NULL))
        return false;
    for (size_t i = 0; (o = intent_each(in, KIND_SWITCH, &i));)
        if (exit_forward_of(in, o, &q->to.ip, type, q->port, &f))
            return true;
    return false;
}

static bool is_unknown(const struct trace_end *end)
{
    return end->ip.family && !end->port && !end->network && !end->router;
}

/* Without a router or a subnet, nothing lists the static addresses in a network. */
static bool is_in_plain_network(const struct trace_end *end)
{
    return end->network && !end->router && !switch_has_subnet(end->network);
}

/* Starts the search, if an endpoint may be a guest with a static address. A project must not probe
 * the guests of others. `r` is the result of reading `q`. */
static bool search_guests(struct trace *t, struct survey *s, const struct trace_question *q, int r)
{
    static const char *const members[] = {"from", "to"};
    const struct trace_end *ends[] = {&q->from, &q->to};
    if (t->project || t->located || t->result || (r < 0 && r != -ERR_NOT_FOUND))
        return false;
    for (size_t i = 0; i < ARRAY_LEN(ends); i++) {
        const char *address = value_get_text(t->params, members[i]);
        if (!is_unknown(ends[i]) || !(r < 0 ? is_unknown(ends[!i]) : is_in_plain_network(ends[!i])))
            continue;
        if (!t->located) {
            t->located = value_map();
            t->request = value_clone(t->params);
            value_set(t->request, "checks", value_list());
        }
        value_set(t->located, address, value_map());
        value_set_text(value_add(value_get(t->request, "checks"), value_map()), "search", address);
    }
    if (t->located && !trace_probes_begin(&t->probes, s, value_get(t->request, "checks")))
        ask_for_checks(t, s);
    return t->located != NULL;
}

static struct value *end(void *ctx, struct survey *s, struct err *e)
{
    struct trace *t = ctx;
    if (t->request) {
        ask_for_checks(t, s);
        return NULL;
    }
    if (t->result && (!t->is_outdated || t->plans == PLANS_MAX))
        return conclude(t, s);
    struct leased_guests leases = leased_guests_of(t->agent, NULL);
    struct trace_question q = {
        .project = t->project, .leases = &leases, .hosts = t->hosts, .located = t->located};
    int r = trace_question_read(t->agent->intent, t->params, t->guests, &q, e);
    bool asks = !t->guests && !t->located && !t->result &&
                (r == -ERR_NOT_FOUND || (r == 0 && may_be_forwarded(t, &q)));
    bool searches = !asks && search_guests(t, s, &q, r);
    if (r == 0 && !asks && !searches)
        plan(t, &q);
    free(leases.v);
    if (asks) {
        ask_for_guests(t, s);
    } else if (r == 0 && !searches) {
        if (t->project && !anonymise_steps(value_get(t->result, "steps"))) {
            err_set(e, ERR_NOT_FOUND, what("neither endpoint is in the project"),
                why("no port has either address, and no router takes packets for the destination"),
                offer(fix("name a port as one of the endpoints"), action_list(KIND_PORT, NULL)));
            return NULL;
        }
        t->request = request_of(t);
        if (!trace_probes_begin(&t->probes, s, value_get(t->request, "checks")))
            ask_for_checks(t, s);
    }
    return NULL;
}

/* For another node's trace. */
static struct value *end_here(void *ctx, struct survey *s, struct err *e)
{
    struct trace *t = ctx;
    (void)e;
    if (!t->probes.survey && trace_probes_begin(&t->probes, s, value_get(t->params, "checks")))
        return NULL;
    return trace_here(t->agent, t->params);
}

static void trace_free(void *ctx)
{
    struct trace *t = ctx;
    trace_probes_cancel(t->agent, &t->probes);
    value_free(t->request);
    value_free(t->params);
    free(t->project);
    value_free(t->guests);
    value_free(t->exit_nodes);
    value_free(t->hosts);
    value_free(t->located);
    value_free(t->result);
    free(t);
}

struct agent_task *agent_trace(
    void *ctx, const struct value *params, bool here, const struct agent_sink *sink)
{
    static const struct survey_form form = {
        .method = "trace", .here = trace_here, .take = take, .end = end, .free = trace_free};
    static const struct survey_form form_here = {.end = end_here, .free = trace_free};
    struct agent *a = ctx;
    struct err e;
    if (agent_founded(a, &e) < 0)
        return sink_fail(sink, &e);
    struct trace *t = MEM_NEW(struct trace);
    t->agent = a;
    t->params = value_clone(params);
    if (here)
        return survey_start(a, &form_here, t, params, &(struct node_names){0}, sink);
    t->exit_nodes = value_map();
    if (value_get_text(params, "project"))
        t->project = mem_strdup(value_get_text(params, "project"));
    t->hosts = value_map();
    take_addresses(t, a->node, trace_own_addresses(a, params));
    value_set(t->params, "project", NULL);
    value_set(t->params, "checks", NULL);
    return survey_start(a, &form, t, params, &(struct node_names){0}, sink); /* goes on in end() */
}
