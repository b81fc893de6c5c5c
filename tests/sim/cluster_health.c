/* cluster_health.c: whole agents with their health checks, published status and alert hooks, and
 * overlays on all of them. `status` and the alerts must report the injected faults, and no others.
 *
 *   cluster_health [--nodes N] [--overlays N] [--seed N] [--quiet SECONDS] [--faults NAME,…]
 *                  [--verbose]
 *
 * The cluster first runs without faults. Then 5 % of the hosts die, and the faults of
 * cluster_faults.c begin. They are repaired in three stages. In each stage one node after the other
 * is asked, one per second, until the answers have been exact for a while; then all are asked. */
#include <sys/resource.h>

#include "agent/monitor/alert_hook.h"
#include "agent/status/health.h"
#include "base/crypto.h"
#include "base/log.h"
#include "cluster_faults.h"
#include "cluster_underlay.h"

enum {
    NODES_MIN = FAULT_TYPES + 4, /* one for each fault, two peers, a dead one and a healthy one */
    OVERLAYS_MIN = 3,
    OVERLAYS_PER_CHANGE = 10,
    DEAD_ONE_IN = 20,
    ALERT_DELAY_MS = 30000,
    STABLE_S = ALERT_DELAY_MS / 1000 + 15, /* so that the alerts follow */
    ALERTS_MAX_S = 60,
    STAGE_MAX_S = 600,
    SECOND_MS = 1000,
};

struct options {
    unsigned nodes, overlays, seed, quiet_s;
    const char *faults; /* NULL: all */
    bool verbose;
};

struct injected {
    struct fault fault;
    char title[64];
    double changed_s; /* when it began, or was repaired */
    bool seen;        /* `status` has shown that */
    unsigned alerts;  /* open ones */
};

struct run {
    struct options opt;
    struct cluster c;
    struct {
        struct injected *v;
        size_t n, cap;
    } faults;
    struct map alerts; /* key of an open alert → struct injected */
    unsigned asked;    /* the node that was asked last */
    int64_t status_ns; /* spent on answers */
};

static bool has_failed(const struct run *r)
{
    return r->c.failure[0] != '\0';
}

static const char *text_of(const struct value *v, const char *member)
{
    const char *text = value_get_text(v, member);
    return text ? text : "";
}

/* --- alerts ----------------------------------------------------------------------------------- */

static void alert_fired(struct run *r, const struct value *alert)
{
    const struct report report = {text_of(alert, "kind"), text_of(alert, "name"),
        text_of(alert, "code"), text_of(alert, "text"), NULL, value_get(alert, "nodes")};
    for (struct injected *x = r->faults.v; x < VEC_END(&r->faults); x++) {
        if (!x->fault.active || !fault_is_reported_by(&x->fault, &report))
            continue;
        x->alerts += map_set_str(&r->alerts, text_of(alert, "key"), x) == NULL;
        return;
    }
    cluster_fail(&r->c, "a false alert: %s", report.text);
}

static void alert_resolved(struct run *r, const struct value *alert)
{
    const char *key = text_of(alert, "key");
    struct injected *x = map_remove(&r->alerts, key, strlen(key));
    if (!x)
        cluster_fail(&r->c, "%s is resolved, but was not open", key);
    else if (x->fault.active)
        cluster_fail(&r->c, "%s is resolved while the fault %s lasts", key, x->title);
    else
        x->alerts--;
}

/* Plays the hook of each node. */
static void alerts_deliver(struct run *r)
{
    for (struct cnode *n = r->c.node; n < r->c.node + r->c.net.n; n++) {
        const char *body;
        struct value *alert;
        cnode_enter(n);
        while (!n->dead && (body = alert_hook_next(n->t.agent))) {
            if (value_from_json(body, strlen(body), &alert, NULL) < 0)
                WORLD_FAIL("an alert is not JSON: %s", body);
            if (r->opt.verbose)
                printf("%7.0f s  alert of %s: %s\n", cluster_s(&r->c), n->name,
                    text_of(alert, "text"));
            if (strcmp(text_of(alert, "event"), "firing") == 0)
                alert_fired(r, alert);
            else
                alert_resolved(r, alert);
            value_free(alert);
            alert_hook_result(n->t.agent, NULL);
            net_wake(&r->c.net, n->i);
        }
    }
}

static void second_passes(struct run *r)
{
    cluster_run_ms(&r->c, SECOND_MS);
    alerts_deliver(r);
}

/* --- status ----------------------------------------------------------------------------------- */

static struct report report_of(const struct value *cause)
{
    const struct value *reason = value_get(cause, "reason");
    return (struct report){text_of(cause, "kind"), text_of(cause, "name"), text_of(reason, "code"),
        text_of(reason, "what"), value_get_text(reason, "peer"), value_get(cause, "nodes")};
}

static void describe(const struct report *x, const char *verdict, struct buf *ret)
{
    enum { LISTED_MAX = 4 };
    buf_printf(ret, "  %s: %s %s on", verdict, x->kind, x->name);
    for (size_t i = 0; i < x->nodes->n && i < LISTED_MAX; i++)
        buf_printf(ret, " %s", x->nodes->v[i]->s);
    buf_printf(ret, " (%zu in all), %s: %s\n", x->nodes->n, x->code, x->text);
}

/* A cause reports one fault; only the dead hosts share one. */
static void check_cause(const struct run *r, const struct value *cause, struct buf *ret_wrong)
{
    const struct report report = report_of(cause);
    size_t faults = 0;
    for (const struct injected *x = r->faults.v; x < VEC_END(&r->faults); x++)
        faults += x->fault.active && fault_is_reported_by(&x->fault, &report);
    if (faults != (strcmp(report.kind, fault_dead_host.kind) == 0 ? report.nodes->n : 1))
        describe(&report, faults > 1 ? "several faults as one" : "false", ret_wrong);
}

static void check_fault(
    struct run *r, struct injected *x, const struct value *causes, struct buf *ret_wrong)
{
    size_t reports = 0;
    for (size_t i = 0; i < causes->n; i++) {
        const struct report report = report_of(causes->v[i]);
        if (fault_is_reported_by(&x->fault, &report) && ++reports > 1)
            describe(&report, "a second cause of one fault", ret_wrong);
    }
    if (x->fault.active && reports == 0)
        buf_printf(ret_wrong, "  missing: %s\n", x->title);
    if (x->seen || x->fault.active != (reports > 0))
        return;
    x->seen = true;
    printf("  %-28s %s after %.0f s\n", x->title, reports ? "reported" : "cleared",
        cluster_s(&r->c) - x->changed_s);
}

static bool is_faulty(const struct run *r, const char *node) /* NULL: any */
{
    for (const struct injected *x = r->faults.v; x < VEC_END(&r->faults); x++) {
        const struct fault *f = &x->fault;
        if (f->active && (!node || strcmp(f->node->name, node) == 0 ||
                             (f->peer && strcmp(f->peer->name, node) == 0)))
            return true;
    }
    return false;
}

static void check_blame(const struct run *r, const struct value *nodes, struct buf *ret_wrong)
{
    size_t blamed = 0;
    const char *first = NULL;
    for (size_t i = 0; i < nodes->n; i++) {
        const char *name = text_of(nodes->v[i], "name");
        if (value_get_bool(nodes->v[i], "at_fault", false) && !is_faulty(r, name) && blamed++ == 0)
            first = name;
    }
    if (blamed)
        buf_printf(ret_wrong, "  %zu healthy nodes are marked at fault, first %s\n", blamed, first);
}

/* Whether the node's status has exactly the active faults; otherwise ret_wrong says why not. */
static bool is_exact(struct run *r, struct cnode *n, struct buf *ret_wrong)
{
    struct agent_api *api = agent_api(n->t.agent);
    struct value *status;
    struct err e;
    int64_t began_ns = clock_monotonic_ns();
    cnode_enter(n);
    if (api->status(api->ctx, &status, &e) < 0)
        WORLD_FAIL("%s has no status: %s", n->name, e.what);
    const struct value *causes = value_get(status, "causes");
    buf_clear(ret_wrong);
    for (size_t i = 0; i < causes->n; i++)
        check_cause(r, causes->v[i], ret_wrong);
    for (struct injected *x = r->faults.v; x < VEC_END(&r->faults); x++)
        check_fault(r, x, causes, ret_wrong);
    check_blame(r, value_get(status, "nodes"), ret_wrong);
    if (value_get_bool(status, "converged", false) == is_faulty(r, NULL))
        buf_printf(ret_wrong, "  it is%s converged\n", is_faulty(r, NULL) ? "" : " not");
    value_free(status);
    r->status_ns += clock_monotonic_ns() - began_ns;
    return ret_wrong->n == 0;
}

static struct cnode *next_node(struct run *r)
{
    do
        r->asked = (r->asked + 1) % r->c.net.n;
    while (r->c.node[r->asked].dead);
    return &r->c.node[r->asked];
}

static void expect_exact(struct run *r, struct cnode *n)
{
    struct buf wrong = BUF_INIT;
    if (!has_failed(r) && !n->dead && !is_exact(r, n, &wrong)) {
        printf("the status of %s:\n%s", n->name, buf_cstr(&wrong));
        cluster_fail(&r->c, "the status of %s is wrong", n->name);
    }
    buf_done(&wrong);
}

/* Returns the seconds after which the answers were exact, and stayed so for `stable_s`. */
static unsigned await_exact(struct run *r, unsigned stable_s)
{
    struct buf wrong = BUF_INIT, last = BUF_INIT;
    unsigned s = 0, exact_s = 0;
    for (; exact_s < stable_s && s - exact_s < STAGE_MAX_S && !has_failed(r); s++) {
        second_passes(r);
        struct cnode *n = next_node(r);
        exact_s = is_exact(r, n, &wrong) ? exact_s + 1 : 0;
        if (wrong.n == 0 || strcmp(buf_cstr(&wrong), buf_cstr(&last)) == 0)
            continue;
        buf_clear(&last);
        buf_add(&last, wrong.p, wrong.n);
        if (r->opt.verbose)
            printf("%7.0f s  the status of %s:\n%s", cluster_s(&r->c), n->name, buf_cstr(&last));
    }
    if (exact_s < stable_s) {
        printf("the last wrong status:\n%s", buf_cstr(&last));
        cluster_fail(&r->c, "status is not exact after %u s", s);
    }
    for (unsigned i = 0; i < r->c.net.n; i++)
        expect_exact(r, &r->c.node[i]);
    buf_done(&wrong);
    buf_done(&last);
    return s - exact_s + 1;
}

/* --- figures ---------------------------------------------------------------------------------- */

struct counters {
    double virtual_s, processor_s, status_s;
    uint64_t datagrams, protocol_bytes;
    struct underlay_traffic underlay;
    long peak_kib;
};

static struct counters counters_of(const struct run *r)
{
    struct rusage u;
    getrusage(RUSAGE_SELF, &u);
    return (struct counters){.virtual_s = cluster_s(&r->c),
        .processor_s = (double)(u.ru_utime.tv_sec + u.ru_stime.tv_sec) +
                       (double)(u.ru_utime.tv_usec + u.ru_stime.tv_usec) / 1e6,
        .status_s = (double)r->status_ns / 1e9,
        .datagrams = r->c.net.datagrams,
        .protocol_bytes = r->c.net.datagram_bytes + r->c.net.stream_bytes,
        .underlay = underlay_traffic(&r->c),
        .peak_kib = u.ru_maxrss};
}

static void figures_print(const struct run *r, const struct counters *from)
{
    struct counters to = counters_of(r);
    double node_s = (to.virtual_s - from->virtual_s) * r->c.net.n;
    printf("  per node and second: protocol %.1f datagrams, %.0f bytes; keepalives %.1f packets, "
           "%.0f bytes; pings %.1f packets, %.0f bytes\n",
        (double)(to.datagrams - from->datagrams) / node_s,
        (double)(to.protocol_bytes - from->protocol_bytes) / node_s,
        (double)(to.underlay.frames - from->underlay.frames) / node_s,
        (double)(to.underlay.frame_bytes - from->underlay.frame_bytes) / node_s,
        (double)(to.underlay.pings - from->underlay.pings) / node_s,
        (double)(to.underlay.ping_bytes - from->underlay.ping_bytes) / node_s);
    printf("  %.0f virtual seconds took %.1f s of processor time (status: %.1f s elapsed); peak "
           "memory %ld MiB\n",
        to.virtual_s - from->virtual_s, to.processor_s - from->processor_s,
        to.status_s - from->status_s, to.peak_kib / 1024);
}

/* --- the stages ------------------------------------------------------------------------------- */

static void fault_add(
    struct run *r, const struct fault_type *t, struct cnode *node, struct cnode *peer)
{
    struct injected x = {.fault = {t, node, peer, false}, .seen = true};
    snprintf(x.title, sizeof(x.title), "%s on %s%s%s", t->name, node->name, peer ? " and " : "",
        peer ? peer->name : "");
    if (!r->opt.faults || strstr(r->opt.faults, t->name))
        VEC_PUSH(&r->faults, x);
}

/* The first node is among the dead ones: it votes, and it has admitted all others. */
static void faults_place(struct run *r)
{
    unsigned order[NET_NODES_MAX] = {0}, used = 0, n = r->c.net.n;
    for (unsigned i = 1; i < n; i++) {
        unsigned k = (unsigned)rng_between(&r->c.rng, 1, i);
        order[i] = order[k];
        order[k] = i;
    }
    for (; used < (n + DEAD_ONE_IN - 1) / DEAD_ONE_IN; used++)
        fault_add(r, &fault_dead_host, &r->c.node[order[used]], NULL);
    for (const struct fault_type *t = fault_types; t < fault_types + FAULT_TYPES; t++) {
        struct cnode *node = &r->c.node[order[used++]];
        fault_add(r, t, node, t->has_peer ? &r->c.node[order[used++]] : NULL);
    }
}

static void overlays_create(struct run *r)
{
    struct buf docs = BUF_INIT;
    for (unsigned i = 1; i <= r->opt.overlays; i++) {
        buf_printf(&docs,
            "%s{'kind':'overlay','name':'o%u','nodes':'all','spec':{'underlay':'eth2'}}",
            docs.n ? "," : "", i);
        if (i % OVERLAYS_PER_CHANGE != 0 && i != r->opt.overlays)
            continue;
        life_apply(&r->c.node[0], "%s", buf_cstr(&docs));
        buf_clear(&docs);
    }
    buf_done(&docs);
}

static void changes_await(struct run *r)
{
    for (unsigned s = 0; r->c.calls.n > 0 && s < STAGE_MAX_S; s++) {
        second_passes(r);
        life_reap(&r->c, false);
    }
}

static void expect_overlays(struct run *r)
{
    for (struct cnode *n = r->c.node; n < r->c.node + r->c.net.n; n++) {
        unsigned overlays = 0;
        for (size_t i = 0; intent_each_on(n->t.agent->intent, n->name, KIND_OVERLAY, &i);)
            overlays++;
        if (overlays != r->opt.overlays)
            cluster_fail(&r->c, "%s has %u overlays", n->name, overlays);
    }
}

static void stage_grow(struct run *r)
{
    struct cluster *c = &r->c;
    printf("%u nodes with %u overlays, seed %u\n", r->opt.nodes, r->opt.overlays, r->opt.seed);
    c->monitored = true;
    cluster_open(c, r->opt.nodes, r->opt.seed);
    struct counters from = counters_of(r);
    life_found(&c->node[0]);
    for (unsigned i = 1; i < c->net.n && !has_failed(r); i++)
        if (!life_join(&c->node[i], &c->node[0], 10 * SECOND_MS))
            cluster_fail(c, "%s does not join", c->node[i].name);
    changes_await(r);
    faults_place(r);
    for (const struct injected *x = r->faults.v; x < VEC_END(&r->faults); x++)
        if (x->fault.type->configure)
            x->fault.type->configure(x->fault.node);
    life_apply(
        &c->node[0], "{'kind':'cluster','name':'lab','spec':{'switches_per_node_max':4096}}");
    changes_await(r);
    overlays_create(r);
    changes_await(r);
    for (unsigned i = 0; i < c->net.n; i++) {
        alert_hook_attach(c->node[i].t.agent, "command", ALERT_DELAY_MS);
        net_wake(&c->net, i);
    }
    await_exact(r, 10);
    expect_overlays(r);
    figures_print(r, &from);
}

/* Agents log each fault, also one that ends between two questions. */
static void expect_no_warning(struct run *r, struct cnode *n)
{
    for (const char *line = buf_cstr(&n->t.log); *line; line = strchr(line, '\n') + 1)
        if (line[0] == '0' + LOG_WARN || line[0] == '0' + LOG_ERROR)
            cluster_fail(&r->c, "%s logs: %.*s", n->name, (int)strcspn(line, "\n"), line);
}

static void stage_quiet(struct run *r)
{
    struct counters from = counters_of(r);
    printf("%u s without faults\n", r->opt.quiet_s);
    for (unsigned i = 0; i < r->c.net.n; i++)
        buf_clear(&r->c.node[i].t.log);
    for (unsigned s = 0; s < r->opt.quiet_s && !has_failed(r); s++) {
        second_passes(r);
        expect_exact(r, next_node(r));
    }
    for (unsigned i = 0; i < r->c.net.n; i++)
        expect_no_warning(r, &r->c.node[i]);
    if (underlay_traffic(&r->c).overflows > from.underlay.overflows)
        cluster_fail(&r->c, "keepalives overflow the sockets");
    figures_print(r, &from);
}

/* Each node of a fault may have its own alert. That of a repaired fault may stay open while its
 * object has another one. */
static const struct injected *with_wrong_alerts(const struct run *r)
{
    for (const struct injected *x = r->faults.v; x < VEC_END(&r->faults); x++)
        if (x->fault.active ? x->alerts == 0 || x->alerts > (x->fault.peer ? 2U : 1U)
                            : x->alerts > 0 && !is_faulty(r, NULL))
            return x;
    return NULL;
}

/* A node that has just started proves no recovery until it has probed its tunnels. */
static void alerts_await(struct run *r)
{
    time_ms most_s = ALERTS_MAX_S + health_probing_ms(next_node(r)->t.agent) / SECOND_MS;
    for (time_ms s = 0; with_wrong_alerts(r) && s < most_s && !has_failed(r); s++)
        second_passes(r);
    const struct injected *x = with_wrong_alerts(r);
    if (x)
        cluster_fail(&r->c, "the %s fault %s has %u open alerts",
            x->fault.active ? "lasting" : "repaired", x->title, x->alerts);
}

static bool is_any(const struct fault_type *t)
{
    return t != NULL;
}

static bool is_host(const struct fault_type *t)
{
    return t == &fault_dead_host;
}

static bool is_every_second(const struct fault_type *t)
{
    return !is_host(t) && (t - fault_types) % 2 == 1;
}

static void stage_change(
    struct run *r, const char *title, bool (*selects)(const struct fault_type *), bool active)
{
    struct counters from = counters_of(r);
    bool changed = false;
    for (struct injected *x = r->faults.v; x < VEC_END(&r->faults) && !has_failed(r); x++) {
        if (!selects(x->fault.type) || x->fault.active == active)
            continue;
        x->fault.active = active;
        x->changed_s = cluster_s(&r->c);
        x->seen = false;
        x->fault.type->set(&x->fault);
        if (is_host(x->fault.type) && !x->fault.node->dead)
            alert_hook_attach(x->fault.node->t.agent, "command", ALERT_DELAY_MS);
        changed = true;
    }
    if (!changed)
        return;
    printf("%s\n", title);
    unsigned took_s = await_exact(r, STABLE_S);
    alerts_await(r);
    if (!has_failed(r))
        printf("  exact after %u s, with %zu open alerts\n", took_s, r->alerts.n);
    figures_print(r, &from);
}

static bool options_parse(int argc, char **argv, struct options *ret)
{
    const struct {
        const char *name;
        unsigned *value;
    } numbers[] = {{"--nodes", &ret->nodes}, {"--overlays", &ret->overlays}, {"--seed", &ret->seed},
        {"--quiet", &ret->quiet_s}};
    for (int i = 1; i < argc; i++) {
        size_t k = 0;
        while (k < ARRAY_LEN(numbers) && strcmp(argv[i], numbers[k].name) != 0)
            k++;
        if (strcmp(argv[i], "--verbose") == 0)
            ret->verbose = true;
        else if (i + 1 < argc && strcmp(argv[i], "--faults") == 0)
            ret->faults = argv[++i];
        else if (i + 1 < argc && k < ARRAY_LEN(numbers))
            *numbers[k].value = (unsigned)strtoul(argv[++i], NULL, 10);
        else
            return false;
    }
    return ret->nodes >= NODES_MIN && ret->nodes <= NET_NODES_MAX &&
           ret->overlays >= OVERLAYS_MIN && ret->quiet_s > 0;
}

int main(int argc, char **argv)
{
    static struct run r = {.opt = {.nodes = 200, .overlays = 100, .seed = 1, .quiet_s = 300}};
    if (!options_parse(argc, argv, &r.opt)) {
        fprintf(stderr,
            "usage: cluster_health [--nodes %d..%d] [--overlays %d..] [--seed N] [--quiet SECONDS] "
            "[--faults NAME,…] [--verbose]\n",
            NODES_MIN, NET_NODES_MAX, OVERLAYS_MIN);
        return 2;
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    crypto_init();
    stage_grow(&r);
    if (!has_failed(&r))
        stage_quiet(&r);
    stage_change(&r, "the faults begin", is_any, true);
    if (r.faults.n == 0)
        cluster_fail(&r.c, "--faults names no fault");
    stage_change(&r, "half of the faults are repaired", is_every_second, false);
    stage_change(&r, "the dead hosts boot", is_host, false);
    stage_change(&r, "the other faults are repaired", is_any, false);
    bool failed = has_failed(&r);
    if (failed)
        printf("FAILED: %s\n", r.c.failure);
    cluster_close(&r.c);
    map_done(&r.alerts);
    free(r.faults.v);
    return failed;
}
