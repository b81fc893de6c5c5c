/* plans_run.c: the plans that one node receives for an overlay on all nodes grow linearly, and
 * their summaries keep all that a user decides by.
 *
 *   plans_run          the test
 *   plans_run NODES    prints the bytes of a VXLAN overlay's plans, summarized and in full */
#include <stdio.h>

#include "agent/changes/plan_summary.h"
#include "agent/cluster/members.h"
#include "ledger.h"

enum { FEW = PLAN_FULL_NODES_MAX + 1, MANY = FEW + 2, MORE = 28, WAIT_MS = 60000 };

#define OVERLAY(spec) \
    "'docs':[{'kind':'overlay','name':'blue','nodes':'all','spec':{'underlay':'eth2'" spec "}}]"
#define VXLAN OVERLAY("")
#define GENEVE OVERLAY(",'encapsulation':'geneve'")
#define ENCRYPTED OVERLAY(",'encrypt':true")
#define IN_FULL "'details':['all'],"

static struct cluster cluster;
static size_t plan_bytes;            /* of the answers to change.check */
static const struct cnode *old_node; /* it refuses `summary`, as version 0.4 does */

static bool contains(const struct buf *b, const char *text)
{
    return b && b->n && memmem(b->p, b->n, text, strlen(text));
}

void __real_agent_call_answered(struct agent *a, uint64_t number, int code, const struct buf *b);
void __wrap_agent_call_answered(struct agent *a, uint64_t number, int code, const struct buf *b);
void __real_agent_call_serve(struct agent *a, const node_id *from, uint64_t n, const struct buf *b);
void __wrap_agent_call_serve(struct agent *a, const node_id *from, uint64_t n, const struct buf *b);

void __wrap_agent_call_answered(struct agent *a, uint64_t number, int code, const struct buf *b)
{
    plan_bytes += contains(b, "\"steps\"") ? b->n : 0;
    __real_agent_call_answered(a, number, code, b);
}

void __wrap_agent_call_serve(struct agent *a, const node_id *from, uint64_t n, const struct buf *b)
{
    EXPECT(&cluster, !old_node || a != old_node->t.agent || !contains(b, "\"summary\""));
    __real_agent_call_serve(a, from, n, b);
}

/* --- steps ------------------------------------------------------------------------------------ */

static void grow(struct cluster *c, unsigned n)
{
    for (unsigned i = 0; i < n; i++)
        if (!c->node[i].member)
            EXPECT(c, i ? life_join(&c->node[i], c->node, WAIT_MS) : life_found(c->node));
    cluster_run_ms(c, 5000);
    life_reap(c, true);
}

/* The first node's result, the caller's. Sets plan_bytes. */
static struct value *call(struct cluster *c, const char *method, const char *members)
{
    struct ccall k;
    plan_bytes = 0;
    ccall_begin(&k, c->node, method, "{%s}", members);
    struct value *result = value_clone(ccall_wait(&k, WAIT_MS));
    if (!result)
        cluster_fail(c, "%s {%.200s} fails: %s", method, members, ccall_code(&k));
    ccall_end(&k);
    return result ? result : value_map();
}

static size_t bytes_of(struct cluster *c, const char *method, const char *members)
{
    value_free(call(c, method, members));
    return plan_bytes;
}

static const struct value *node_of(const struct value *plan, const struct cnode *n)
{
    const struct value *nodes = value_get(plan, "nodes");
    for (size_t i = 0; nodes && i < nodes->n; i++)
        if (strcmp(value_get_text(nodes->v[i], "node"), n->name) == 0)
            return nodes->v[i];
    return NULL;
}

static size_t count_summaries(const struct value *plan)
{
    const struct value *nodes = value_get(plan, "nodes");
    size_t n = 0;
    for (size_t i = 0; nodes && i < nodes->n; i++)
        n += value_get(nodes->v[i], "omitted") != NULL;
    return n;
}

static size_t summaries_of(struct cluster *c, const char *method, const char *members)
{
    struct value *plan = call(c, method, members);
    size_t n = count_summaries(plan);
    value_free(plan);
    return n;
}

static bool is_disruptive(const struct value *list)
{
    for (size_t i = 0; i < list->n; i++)
        if (value_get_bool(list->v[i], "disruptive", false))
            return true;
    return false;
}

/* Replaces a list by its full length, and whether it interrupts traffic. */
static void reduce(struct value *node, const char *member)
{
    const struct value *list = value_get(node, member);
    size_t n = list->n + (size_t)value_get_int(value_get(node, "omitted"), member, 0);
    value_set(node, member, value_printf("%zu %d", n, is_disruptive(list)));
}

static struct value *essentials(struct value *plan)
{
    struct value *nodes = value_get(plan, "nodes");
    for (size_t i = 0; nodes && i < nodes->n; i++) {
        reduce(nodes->v[i], "operations");
        reduce(nodes->v[i], "steps");
        value_set(nodes->v[i], "omitted", NULL);
    }
    return plan;
}

/* --- what must hold --------------------------------------------------------------------------- */

static void plans_grow_linearly(struct cluster *c)
{
    static const char *const overlays[] = {VXLAN, GENEVE, ENCRYPTED};
    size_t each[ARRAY_LEN(overlays)];
    grow(c, FEW);
    EXPECT(c, summaries_of(c, "change.plan", VXLAN) == 0);
    grow(c, MANY);
    for (size_t i = 0; i < ARRAY_LEN(overlays); i++)
        each[i] = bytes_of(c, "change.plan", overlays[i]) / (MANY - 1);
    grow(c, MORE);
    for (size_t i = 0; i < ARRAY_LEN(overlays); i++) {
        size_t now = bytes_of(c, "change.plan", overlays[i]) / (MORE - 1);
        printf("bytes per node among %d and %d: %zu, %zu\n", MANY, MORE, each[i], now);
        EXPECT(c, now > 0 && now * 100 <= each[i] * 105);
    }
}

static void details_come_on_request(struct cluster *c)
{
    struct value *one = call(c, "change.plan", what("'details':['%s']," VXLAN, c->node[5].name));
    EXPECT(c, count_summaries(one) == MORE - 2);
    EXPECT(c, node_of(one, &c->node[5]) && !value_get(node_of(one, &c->node[5]), "omitted"));
    EXPECT(c, summaries_of(c, "change.plan", IN_FULL VXLAN) == 0);
    EXPECT(c, summaries_of(c, "change.plan", "'details':null," VXLAN) == MORE - 1);
    value_free(one);
    static const char *const bad[][2] = {{"['nobody']", "node-unknown"}, {"[7]", "field-type"}};
    for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
        struct ccall k;
        ccall_begin(&k, c->node, "change.plan", "{'details':%s," VXLAN "}", bad[i][0]);
        EXPECT(c, !ccall_wait(&k, WAIT_MS) && strcmp(ccall_code(&k), bad[i][1]) == 0);
        ccall_end(&k);
    }
}

static void an_older_node_sends_its_full_plan(struct cluster *c)
{
    const struct cnode *n = &c->node[3];
    struct cluster_member *m = members_find(c->node->t.agent->members, &n->t.agent->identity.self);
    struct value *expected = call(c, "change.plan", VXLAN);
    size_t bytes = plan_bytes;
    m->level = LEVEL_0_4;
    old_node = n;
    struct value *plan = call(c, "change.plan", VXLAN);
    EXPECT(c, plan_bytes > bytes && value_equal(node_of(plan, n), node_of(expected, n)));
    m->level = LEVEL_CURRENT;
    old_node = NULL;
    value_free(plan);
    value_free(expected);
}

static void a_change_and_its_rollback_use_summaries(struct cluster *c)
{
    size_t planned = bytes_of(c, "change.plan", GENEVE);
    struct value *full = call(c, "change.plan", IN_FULL GENEVE);
    struct value *result = call(c, "change.apply", "'yes':true,'confirm_s':600," GENEVE);
    EXPECT(c, plan_bytes < planned * 3 / 2);
    EXPECT(c, value_get_int(node_of(result, &c->node[5]), "operations", 0) ==
                  (int64_t)plan_operations(node_of(full, &c->node[5])));
    EXPECT(c, summaries_of(c, "change.confirm", "'action':'put-back','dry_run':true") == MORE - 1);
    EXPECT(c, summaries_of(c, "change.confirm", IN_FULL "'action':'put-back','dry_run':true") == 0);
    value_free(call(c, "change.confirm", ""));
    value_free(result);
    value_free(full);
}

/* A new UDP port recreates every tunnel under a guest. */
static void summaries_keep_warnings_and_guests(struct cluster *c)
{
#define NEW_PORT OVERLAY(",'encapsulation':'geneve','port':7000")
    value_free(call(c, "change.apply",
        what("'docs':[{'kind':'port','name':'tap0','nodes':'%s','spec':{'switch':'blue'}}]",
            c->node[5].name)));
    netstate_link(kernel_fake_state(c->node[5].t.kernel), "tap0")->carrier = true;
    struct value *summary = call(c, "change.plan", NEW_PORT);
    struct value *full = call(c, "change.plan", IN_FULL NEW_PORT);
    const struct value *warnings = value_get(summary, "warnings");
    EXPECT(c, count_summaries(summary) == MORE - 1 && warnings && warnings->n > 0);
    EXPECT(c, value_get_bool(node_of(summary, &c->node[5]), "disruptive", false));
    EXPECT(c, value_equal(essentials(summary), essentials(full)));
    value_free(summary);
    value_free(full);
}

int main(int argc, char **argv)
{
    struct cluster *c = &cluster;
    unsigned nodes = argc > 1 ? (unsigned)strtoul(argv[1], NULL, 10) : MORE;
    if (argc > 2 || nodes < 2) {
        fprintf(stderr, "usage: %s [NODES]\n", argv[0]);
        return 2;
    }
    crypto_init();
    cluster_open(c, nodes, 1);
    if (argc > 1) {
        grow(c, nodes);
        size_t summarized = bytes_of(c, "change.plan", VXLAN);
        printf("%zu %zu\n", summarized, bytes_of(c, "change.plan", IN_FULL VXLAN));
    } else {
        plans_grow_linearly(c);
        details_come_on_request(c);
        an_older_node_sends_its_full_plan(c);
        a_change_and_its_rollback_use_summaries(c);
        summaries_keep_warnings_and_guests(c);
    }
    bool failed = c->failure[0] != '\0';
    if (failed)
        printf("%s\n", c->failure);
    cluster_close(c);
    return failed;
}
