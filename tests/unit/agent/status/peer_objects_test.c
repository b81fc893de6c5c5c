/* peer_objects_test.c: every node knows the state of every object, and an everyday change costs the
 * other nodes the same however many objects and faults there are. */
#include "agent/query/objects.h"
#include "agent/status/frontier.h"
#include "agent/status/object_state.h"
#include "agent/status/peer_objects.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "agent_faults.h"

enum { N1, N2, N3, MANY = 600, SPREAD_MS = 2500 };

static size_t looks[NODES]; /* at the state of an object */
static size_t heard[NODES]; /* statuses of any node */

static unsigned number_of(const struct agent *a)
{
    return a->node[0] ? (unsigned)(a->node[1] - '1') : N1;
}

void __real_object_status(struct agent *a, const struct object *o, struct object_status *ret);
void __wrap_object_status(struct agent *a, const struct object *o, struct object_status *ret);
void __wrap_object_status(struct agent *a, const struct object *o, struct object_status *ret)
{
    looks[number_of(a) % NODES]++;
    __real_object_status(a, o, ret);
}

void __real_agent_fact_heard(struct agent *a, const struct gossip_action *fact);
void __wrap_agent_fact_heard(struct agent *a, const struct gossip_action *fact);
void __wrap_agent_fact_heard(struct agent *a, const struct gossip_action *fact)
{
    heard[number_of(a) % NODES]++;
    __real_agent_fact_heard(a, fact);
}

static struct agent *agent(unsigned node)
{
    return c.node[node].t.agent;
}

static struct cluster_member *member(unsigned at, unsigned of)
{
    return members_find(agent(at)->members, &agent(of)->identity.self);
}

/* How many objects of the kind have this state on the node, by the list on `by`. */
static size_t listed(unsigned by, const char *kind, const char *node, const char *state)
{
    const struct value *l = at(does(by, "object.list", what("{'kind':'%s'}", kind)), "objects");
    size_t n = 0;
    for (size_t i = 0; i < l->n; i++)
        n += strcmp(text_at(l->v[i], what("status/%s/state", node)), state) == 0;
    return n;
}

static void faults_make(unsigned node, const char *prefix, unsigned n)
{
    bridge_add(node, "gone");
    ports_create(node, prefix, n, "gone");
    bridge_remove(node, "gone");
    pass(SPREAD_MS);
}

static uint64_t bytes_in(unsigned node)
{
    struct gossip_stats s;
    gossip_stats(agent(node)->gossip, &s);
    return s.bytes_in;
}

/* What n3 receives from the commit of a port on n1 until its state is published. */
static uint64_t port_cost(const char *prefix)
{
    pass(SPREAD_MS);
    uint64_t before = bytes_in(N3);
    const struct heard_objects *objects = member(N3, N1)->objects;
    ports_create(N1, prefix, 1, "lan");
    heard[N1] = 0;
    pass(2 * FACT_COALESCE_MS);
    const struct object *o = intent_find(
        agent(N3)->intent, KIND_PORT, what("%s0", prefix), "n1", 0);
    assert_int_equal(peer_object_of(agent(N3), member(N3, N1), o).state, OBJ_ACTIVE);
    assert_ptr_equal(member(N3, N1)->objects, objects); /* they were not read again */
    assert_int_equal(heard[N1], 0);                     /* no other node had news */
    return bytes_in(N3) - before;
}

static void a_port_costs_the_same_at_any_size(void **state)
{
    (void)state;
    does(N1, "change.apply", "{'docs':[{'kind':'switch','name':'lan'}]}");
    assert_in_range(port_cost("a"), 1, 2000);
    ports_create(N1, "p", MANY, "lan");
    faults_make(N1, "f", MANY);
    assert_in_range(port_cost("b"), 1, 2000);
    assert_int_equal(listed(N3, "port", "n1", "active"), MANY + 2);
    assert_int_equal(listed(N3, "port", "n1", "blocked"), MANY);
    const struct value *status = does(N3, "status", NULL);
    assert_int_equal(count_at(status, "not_active"), MANY);
    assert_int_equal(count_at(status, "causes"), 1);
    assert_null(heard_objects_cause(member(N3, N1)->objects, 1));
    struct value *own = value_clone(
        at(does(N1, "object.show", "{'kind':'port','name':'f7'}"), "status/n1/reason"));
    struct value *heard_of = peer_object_value(
        agent(N3), member(N3, N1), intent_find(agent(N3)->intent, KIND_PORT, "f7", "n1", NULL));
    assert_true(own && value_equal(own, value_get(heard_of, "reason")));
    value_free(own);
    value_free(heard_of);
}

static void exceptions_are_not_visited_for_a_foreign_port(void **state)
{
    (void)state;
    does(N1, "change.apply", "{'docs':[{'kind':'switch','name':'lan'}]}");
    does(N3, "change.apply",
        "{'yes':true,'force':true,'docs':[{'kind':'switch','name':'far'},"
        "{'kind':'port','name':'q','spec':{'switch':'far','type':'existing'}}]}");
    pass(SPREAD_MS);
    assert_int_equal(listed(N1, "port", "n3", "waiting"), 1);
    looks[N3] = 0;
    port_cost("a");
    assert_int_equal(looks[N3], 0);
}

/* The status that n2 had published before is put back, as if the new one were still on its way. */
static void an_object_is_pending_until_its_node_reports(void **state)
{
    (void)state;
    static const char *const nodes[] = {"['n2']", "['n1','n2']", "'all'"};
    struct test_call watch = {0};
    test_begin(&c.node[N1].t, &watch, "watch", "{'types':['object']}");
    for (size_t i = 0; i < ARRAY_LEN(nodes); i++) {
        const struct cluster_member *n2 = member(N1, N2);
        struct value *before = value_clone(n2->fact);
        does(N1, "change.apply",
            what("{'yes':true,'docs':[{'kind':'switch','name':'s%zu','nodes':%s}]}", i, nodes[i]));
        pass(SPREAD_MS);
        assert_int_equal(listed(N1, "switch", "n2", "active"), i + 1);
        size_t events = 0;
        for (size_t k = 0; k < watch.events->n; k++)
            events += strcmp(text_at(watch.events->v[k], "node"), "n2") == 0 &&
                      strcmp(text_at(watch.events->v[k], "state"), "active") == 0;
        assert_int_equal(events, i + 1);
        struct value *after = n2->fact;
        member(N1, N2)->fact = before;
        assert_int_equal(listed(N1, "switch", "n2", "pending"), 1);
        assert_int_equal(listed(N1, "switch", "n2", "active"), i);
        member(N1, N2)->fact = after;
        value_free(before);
    }
    test_end(&watch);
}

/* The changes of two nodes arrive in any order, and so do the labels that select a node. */
static void the_frontier_follows_each_origin_and_the_labels(void **state)
{
    (void)state;
    does(N3, "change.apply", "{'yes':true,'docs':[{'kind':'switch','name':'a','nodes':['n2']}]}");
    does(N1, "change.apply", "{'yes':true,'docs':[{'kind':'switch','name':'b','nodes':['n2']}]}");
    does(N1, "change.apply",
        "{'yes':true,'force':true,'docs':[{'kind':'switch','name':'c','nodes':'rack=a'}]}");
    does(N1, "change.apply", "{'yes':true,'docs':[{'kind':'switch','name':'d','nodes':['n2']}]}");
    pass(SPREAD_MS);
    struct cluster_member *n2 = member(N1, N2);
    const struct value *frontier = value_get(n2->fact, "frontier");
    assert_true(frontier_has_change(frontier, &agent(N1)->identity.self, agent(N1)->hlc));
    assert_false(frontier_has_change(frontier, &agent(N3)->identity.self, agent(N1)->hlc));
    struct value *before = value_clone(n2->fact);
    does(N1, "change.apply",
        "{'yes':true,'docs':[{'op':'set','kind':'node','name':'n2','spec':{'labels':{'rack':'a'}}}]"
        "}");
    pass(SPREAD_MS);
    assert_int_equal(listed(N1, "switch", "n2", "active"), 4);
    value_free(n2->fact);
    n2->fact = before;
    assert_int_equal(listed(N1, "switch", "n2", "pending"), 1);
}

static void an_edit_on_all_nodes_is_published_by_none(void **state)
{
    (void)state;
    does(N1, "change.apply", "{'docs':[{'kind':'firewall','name':'www'}]}");
    pass(4 * SPREAD_MS);
    heard[N1] = 0;
    does(N1, "change.apply",
        "{'yes':true,'docs':[{'kind':'firewall','name':'www','spec':{'in':[{'tcp':[80]}]}}]}");
    pass(SPREAD_MS);
    assert_int_equal(heard[N1], 0);
    assert_int_equal(listed(N1, "firewall", "n3", "active"), 1);
}

/* What n1 hears of n2: one cause with more objects than `status` has rows, and one more. */
static void a_long_cause_is_counted_and_hides_no_other(void **state)
{
    (void)state;
    enum { PORTS = STATUS_ROWS_MAX + 10 };
    struct buf causes = BUF_INIT, entries = BUF_INIT;
    faults_make(N2, "f", 2);
    struct cluster_member *n2 = member(N1, N2);
    for (unsigned i = 0; i < 2; i++) {
        const struct object *o = intent_find(agent(N1)->intent, KIND_PORT, what("f%u", i), "n2", 0);
        buf_clear(&entries);
        for (unsigned k = 0; k < (i ? 1 : PORTS); k++)
            heard_entry_add(&entries, &o->id, 1);
        heard_cause_add(&causes, i ? "failed" : "blocked", &BUF_INIT, &entries);
    }
    heard_objects_free(n2->objects);
    n2->objects = heard_objects_new(causes.p, causes.n);
    value_set_int(value_get(n2->fact, "counts"), "blocked", PORTS);
    value_set_int(value_get(n2->fact, "counts"), "failed", 1);
    const struct value *status = does(N1, "status", NULL);
    int64_t more = value_get_int(status, "not_active_more", 0);
    assert_true(more > 0);
    assert_int_equal(count_at(status, "not_active") + more, PORTS + 1);
    expect_text(status, "causes/0/name", "f1");
    assert_int_equal(value_get_int(at(status, "causes/1"), "victims_more", 0), more);
    buf_done(&causes);
    buf_done(&entries);
}

/* n2 believes that n3 is older, and then that it has been upgraded. */
static void a_cut_list_is_not_taken_for_health(void **state)
{
    (void)state;
    enum { FAULTS = 200 };
    does(N2, "change.apply", "{'docs':[{'kind':'switch','name':'lan'}]}");
    ports_create(N2, "p", 3, "lan");
    faults_make(N2, "f", FAULTS);
    member(N2, N3)->level = LEVEL_0_3;
    status_publish(agent(N2));
    pass(2 * FACT_COALESCE_MS);
    size_t blocked = listed(N1, "port", "n2", "blocked");
    assert_in_range(blocked, 1, FAULTS - 1);
    assert_int_equal(listed(N1, "port", "n2", "unknown"), FAULTS + 3 - blocked);
    const struct value *status = does(N1, "status", NULL);
    assert_int_equal(value_get_int(status, "not_active_more", 0), FAULTS - blocked);
    assert_int_equal(value_get_int(at(status, "nodes/1"), "unlisted", 0), FAULTS - blocked);
    expect_text(does(N1, "object.show", "{'kind':'port','name':'p1','node':'n2'}"),
        "status/n2/state", "active");
    test_agent_stop(&c.node[N3].t);
    node_start(&c.node[N3]);
    pass(2 * SPREAD_MS);
    assert_int_equal(listed(N1, "port", "n2", "blocked"), FAULTS);
    assert_int_equal(listed(N3, "port", "n2", "active"), 3);
}

static void a_removed_node_blames_no_other(void **state)
{
    (void)state;
    does(N1, "node.remove", "{'name':'n3','force':true}");
    pass(30000);
    const struct value *status = does(N3, "status", NULL);
    assert_true(value_get_bool(status, "removed", false));
    assert_false(value_get_bool(status, "converged", true));
    assert_int_equal(count_at(status, "causes"), 0);
    expect_text(status, "nodes/1/member", "unknown");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(a_port_costs_the_same_at_any_size),
        THREE(exceptions_are_not_visited_for_a_foreign_port),
        THREE(an_object_is_pending_until_its_node_reports),
        THREE(the_frontier_follows_each_origin_and_the_labels),
        THREE(an_edit_on_all_nodes_is_published_by_none),
        THREE(a_long_cause_is_counted_and_hides_no_other),
        THREE(a_cut_list_is_not_taken_for_health),
        THREE(a_removed_node_blames_no_other),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
