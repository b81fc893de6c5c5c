/* node_report.c: see status/node_report.h. */
#include "agent/status/node_report.h"

#include <stdio.h>

#include "agent/cluster/clock.h"
#include "agent/cluster/maintenance.h"
#include "agent/cluster/store_watch.h"
#include "agent/converge/address.h"
#include "agent/host.h"
#include "agent/status/blocked_ports.h"
#include "agent/status/node_diagnosis.h"
#include "agent/status/older_nodes.h"
#include "intent/words.h"
#include "schema/err_value.h"

enum { LISTED_MAX = 500 };

/* --- reasons ---------------------------------------------------------------------------------- */

static void explain_store(const struct agent *a, const struct node_fault *f, struct err *ret)
{
    const char *node = f->node->name;
    const char *what_ = what("%s cannot write to its database", node);
    struct err cause;
    if (f->which == CASE_HANGS) {
        err_set(ret, ERR_STORE_IO, what_,
            why("a write has not completed for %d s, so the node stores no changes",
                STORE_HUNG_MS / 1000),
            fix("check the disk of /var/lib/kard on %s, and the kernel's log there; kard resumes "
                "automatically",
                node));
        return;
    }
    diagnosis_store_error(a, f->node, &cause);
    err_set(ret, cause.code == ERR_STORE_FULL ? ERR_STORE_FULL : ERR_STORE_IO, what_,
        cause.why[0] ? why("%s (%s)", cause.what, cause.why) : cause.what,
        cause.fix.text[0] ? fix("on %s: %s", node, cause.fix.text)
                          : fix("check the disk of /var/lib/kard on %s", node));
}

static void explain_isolation(const struct agent *a, struct err *ret)
{
    const char *what_ = what("%s reaches none of the other nodes", a->node);
    struct err own;
    if (agent_listen_check(a, &own) < 0)
        err_set(ret, ERR_UNREACHABLE, what_, own.what, &own.fix);
    else
        err_set(ret, ERR_UNREACHABLE, what_,
            why("%s is probably cut off, and its view of the cluster may be outdated; otherwise "
                "all other nodes are down",
                a->node),
            fix("see the status on another node; check the management network of %s, and that "
                "its firewall admits UDP and TCP port %d",
                a->node, GOSSIP_PORT));
}

static void explain_instability(const struct node_fault *f, struct err *ret)
{
    const char *node = f->node->name;
    if (f->which == CASE_STALLS)
        err_set(ret, ERR_BUSY, what("kard on %s keeps stalling", node),
            why("the agent does not run for seconds at a time, so other nodes wait for it"),
            fix("check the processor load, memory and swap of %s, and the limits of kard.service",
                node));
    else
        err_set(ret, ERR_BUSY, what("kard on %s keeps restarting", node),
            why("the agent has crashed or been killed %d times within %d s", CRASHES,
                CRASHES_MS / 1000),
            fix("look for the cause on %s: journalctl -u kard", node));
}

static void explain_version(const struct agent *a, const struct node_fault *f, struct err *ret)
{
    if (!older_node_lacks_setting(a, f->node, ret))
        err_set(ret, ERR_FIELD_UNKNOWN, what("kard on %s was too old a moment ago", f->node->name),
            NULL, NULL);
}

static void explain_paths(const struct node_fault *f, struct err *ret)
{
    const char *node = f->node->name;
    struct words names = {0};
    for (size_t i = 0; i < f->peers_n; i++)
        words_add(&names, f->peers[i]->name);
    const char *peers = words_text(&names);
    const char *where = f->of_pair ? what("at both ends") : what("of %s", node);
    if (f->code == FAULT_INDIRECT)
        err_set(ret, ERR_UNREACHABLE, what("%s has no direct path to %s", node, peers),
            why("only probes and changes are relayed by other nodes; requests between these nodes "
                "fail, and their edits of one object can conflict"),
            fix("check the routes and the firewall %s for UDP and TCP port %d", where,
                GOSSIP_PORT));
    else if (f->code == FAULT_LOSS)
        err_set(ret, ERR_UNREACHABLE, what("%s loses packets on its path to %s", node, peers),
            why("changes are delayed, and a node may be reported as unreachable"),
            fix("check the cable, NIC counters and load of the management network %s", where));
    else if (f->which == CASE_LARGE)
        err_set(ret, ERR_UNREACHABLE, what("%s exchanges only small packets with %s", node, peers),
            why("datagrams of %d bytes are lost, so most changes are not replicated on that path",
                GOSSIP_DATAGRAM_MAX),
            fix("check the MTU of the management network %s; kar needs at least 1280", where));
    else
        err_set(ret, ERR_UNREACHABLE, what("%s has no TCP connection with %s", node, peers),
            why("UDP passes, but large changes and requests need TCP"),
            fix("check that the firewall %s admits TCP port %d", where, GOSSIP_PORT));
}

/* The fault keeps its symptom, and gets the cause that one of its nodes has found. */
static void blame_firewall(const struct agent *a, const struct node_fault *f, struct err *ret)
{
    struct err found;
    bool is_blocked = node_blocks_cluster(a, &f->node->is.id, &found);
    for (size_t i = 0; !is_blocked && i < f->peers_n; i++)
        is_blocked = node_blocks_cluster(a, &f->peers[i]->is.id, &found);
    if (is_blocked)
        err_set(ret, ret->code, what("%s: %s", ret->what, found.what), found.why, &found.fix);
}

void node_fault_explain(const struct agent *a, const struct node_fault *f, struct err *ret)
{
    const char *node = f->node->name;
    if (f->code == FAULT_STORE)
        explain_store(a, f, ret);
    else if (f->code == FAULT_ISOLATED)
        explain_isolation(a, ret);
    else if (f->code == FAULT_UNSTABLE)
        explain_instability(f, ret);
    else if (f->code == FAULT_BEHIND)
        err_set(ret, ERR_STALE, what("%s is out of sync and makes no progress", node),
            why("its configuration has differed from that of the other nodes for over %d s",
                NO_PROGRESS_MS / 1000),
            fix("look for the cause in the log of %s: journalctl -u kard", node));
    else if (f->code == FAULT_VERSION)
        explain_version(a, f, ret);
    else if (f->code == FAULT_SLOW_DISK)
        err_set(ret, ERR_TIMEOUT, what("the disk of %s is slow", node),
            why("writes to its database take over %d ms, which delays changes", STORE_SLOW_MS),
            fix("check the load and health of the disk of /var/lib/kard on %s", node));
    else if (f->code != FAULT_CLOCK)
        explain_paths(f, ret);
    else if (!clock_is_wrong(a, &f->node->is.id, ret))
        err_set(ret, ERR_CLOCK, what("the clock of %s was wrong a moment ago", node), NULL, NULL);
    if (f->code == FAULT_ISOLATED || f->code == FAULT_INDIRECT || f->code == FAULT_BEHIND ||
        (f->code == FAULT_TRANSPORT && f->which != CASE_LARGE))
        blame_firewall(a, f, ret);
    err_detail(ret, node_fault_text(f->code));
}

/* --- status ----------------------------------------------------------------------------------- */

static bool is_error(const struct node_fault *f)
{
    return f->code < FAULT_ERRORS;
}

static const char *severity_of(enum node_fault_code code)
{
    return code < FAULT_ERRORS ? "error" : "warning";
}

/* A node in maintenance may be rebooted or recabled. NULL: there are no more. */
static const struct node_fault *faults_each(const struct agent *a, size_t *cursor)
{
    while (!a->removed && *cursor < a->node_health->n) {
        const struct node_fault *f = &a->node_health->v[(*cursor)++];
        bool excused = member_is_drained(a, &f->node->is.id) ||
                       (f->of_pair && f->peers_n == 1 && member_is_drained(a, &f->peers[0]->is.id));
        if (!excused)
            return f;
    }
    return NULL;
}

static struct value *fault_value(const struct agent *a, const struct node_fault *f)
{
    struct value *v = value_map();
    struct err e;
    node_fault_explain(a, f, &e);
    value_set_text(v, "node", f->node->name);
    value_set(v, "reason", err_to_value(&e));
    value_set(v, "since", time_value(agent_wall(a) - (agent_now(a) - f->since)));
    return v;
}

void node_faults_add_errors(const struct agent *a, struct value *rows)
{
    const struct node_fault *f;
    for (size_t i = 0; (f = faults_each(a, &i)) && is_error(f) && i <= LISTED_MAX;) {
        struct value *v = value_add(rows, fault_value(a, f));
        value_set_text(v, "kind", schema_kinds[KIND_NODE].name);
        value_set_text(v, "name", f->node->name);
        value_set_text(v, "state", "unhealthy");
        value_set_text(v, "fault", node_fault_text(f->code));
        if (f->of_pair)
            value_set_bool(v, "of_pair", true);
    }
}

static struct value *faults_value(const struct agent *a)
{
    struct value *list = value_list();
    const struct node_fault *f;
    for (size_t i = 0; list->n < LISTED_MAX && (f = faults_each(a, &i));) {
        struct value *v = value_add(list, fault_value(a, f));
        value_set_text(v, "code", node_fault_text(f->code));
        value_set_text(v, "severity", severity_of(f->code));
        struct value *peers = f->peers_n ? value_set(v, "peers", value_list()) : NULL;
        for (size_t k = 0; k < f->peers_n; k++)
            value_add(peers, value_text(f->peers[k]->name));
    }
    return list;
}

/* --- doctor and metrics ----------------------------------------------------------------------- */

static bool is_own(const struct agent *a, const struct node_fault *f)
{
    return ID_EQ(&f->node->is.id, &a->identity.self);
}

/* Doctor examines this node, so only its own errors fail, also while it is drained. Clocks have
 * checks of their own. */
static void doctor(const struct agent *a, struct checks *l)
{
    struct err e;
    for (size_t i = 0; !a->removed && i < a->node_health->n && i < LISTED_MAX; i++) {
        const struct node_fault *f = &a->node_health->v[i];
        if (f->code == FAULT_CLOCK || (!is_own(a, f) && member_is_drained(a, &f->node->is.id)))
            continue;
        node_fault_explain(a, f, &e);
        checks_add_err(
            l, "cluster: health", is_own(a, f) && is_error(f) ? CHECK_FAIL : CHECK_WARN, &e);
    }
}

METRIC(agent_healthy, gauge, "",
    "Whether this node is a member without a fault of the severity error.");
METRIC(node_fault, gauge, "peer code severity",
    "A fault of a node that is not drained, as this node sees it; always 1.");

static void sample(struct agent *a, struct exposition *x)
{
    const struct node_fault *f, *last = NULL;
    exposition_add(x, M_agent_healthy, !a->removed && node_is_healthy(a, &a->identity.self), NULL);
    for (size_t i = 0; (f = faults_each(a, &i)); last = f)
        if (members_named(a->members, f->node->name) == f->node &&
            !(last && last->node == f->node && last->code == f->code))
            exposition_add(x, M_node_fault, 1,
                LABELS(f->node->name, node_fault_text(f->code), severity_of(f->code)));
}

const struct component node_report_component = {
    .status = {"node_faults", faults_value},
    .doctor = doctor,
    .metrics = METRIC_LIST(M_agent_healthy, M_node_fault),
    .sample = sample,
};
