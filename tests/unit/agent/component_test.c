/* component_test.c: takes every component through a pause, a rollback, a removal and leaving. */
#include "agent/converge/converge.h"
#include "agent/host/root_helper.h"
#include "component_world.h"
#include "intent/kinds/router_exit.h"
#include "netcfg/state/tunnels.h"

enum phase { MEMBER, PAUSED, RESUMED, ROLLED_BACK, REMOVED, LEFT, PHASES };

static size_t has_exit_address, elects_exit, blocks_host_address;

/* What can be seen of the features from outside; a letter for each phase. */
static const struct {
    const char *what;
    const size_t *amount;
    const char expected[PHASES + 1];
} effects[] = {
    {"sends tunnel keepalives", &seen.sent.hellos, "yyyy--"},
    {"pings its gateway", &seen.sent.pings, "yyyy--"},
    {"probes its IPv4 addresses", &seen.sent.arp_probes, "yyyy--"},
    {"receives ARP", &seen.arp_filters, "yyyyy-"},
    {"checks its IPv6 addresses", &seen.sent.duplicate_polls, "yyyy--"},
    {"sends VLAN beacons", &seen.sent.beacons, "yyyy--"},
    {"receives VLAN beacons", &seen.beacon_filters, "yyyyy-"},
    {"learns MAC addresses", &seen.learns, "yyyy--"},
    {"updates kard-guest", &seen.serves_guests, "yyyy--"},
    {"leaves kard-guest its table", &seen.guest_table, "yyyyyy"},
    {"has that table saved", &seen.guest_file, "yyyy--"},
    {"configures fast switches", &seen.fast_switches, "y-yy--"},
    {"takes part in the exit election", &elects_exit, "yyyy--"},
    {"has the router's address", &has_exit_address, "yyyy--"},
    {"lists its addresses for exits", &blocks_host_address, "yyyy--"},
};

/* --- spies on all descriptors --- */

#define NAME(name, state) #name,
static const char *const names[] = {COMPONENTS(NAME)};

static struct {
    unsigned works, configurations;
    bool has_router; /* in the last configuration */
} calls[COMPONENT_COUNT];

static const struct component *const *real;

static void spy_changed(size_t row, struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_CONFIG) {
        calls[row].configurations++;
        calls[row].has_router = intent_each(d->intent, KIND_ROUTER, &(size_t){0}) != NULL;
    }
    if (real[row]->inputs & d->input)
        real[row]->changed(a, d);
}

static bool spy_work(size_t row, struct agent *a)
{
    calls[row].works++;
    return real[row]->work && real[row]->work(a);
}

#define SPIES(name, state)                                                 \
    static bool spy_work_##name(struct agent *a)                           \
    {                                                                      \
        return spy_work(COMPONENT_##name, a);                              \
    }                                                                      \
    static void spy_changed_##name(struct agent *a, const struct delta *d) \
    {                                                                      \
        spy_changed(COMPONENT_##name, a, d);                               \
    }
COMPONENTS(SPIES)

static void install_spies(struct agent *a)
{
#define HOOKS(name, state) {.work = spy_work_##name, .changed = spy_changed_##name},
    static const struct component hooks[] = {COMPONENTS(HOOKS)};
    static struct component spies[COMPONENT_COUNT];
    static const struct component *table[COMPONENT_COUNT + 1];
    real = a->components;
    for (size_t i = 0; i < COMPONENT_COUNT; i++) {
        spies[i] = *real[i];
        spies[i].work = hooks[i].work;
        spies[i].changed = hooks[i].changed;
        spies[i].inputs |= INPUT_CONFIG;
        table[i] = &spies[i];
    }
    a->components = table;
}

/* --- the phases --- */

#define DELETE_TENANT                                                                 \
    "{'yes':true,'wait':false,'docs':[{'op':'delete','kind':'overlay','name':'web'}," \
    "{'op':'delete','kind':'router','name':'red'},"                                   \
    "{'op':'set','kind':'nic','name':'eth2','node':'n2','spec':{'address':['10.50.0.3/24']}}]}"

static const struct {
    const char *name;
    unsigned node;
    const char *method, *params;
    unsigned mode;
} phases[PHASES] = {
    [MEMBER] = {"member", 0, "change.apply",
        APPLY("{'kind':'port','name':'tap1','nodes':'n2','spec':{'switch':'plain'}}")},
    [PAUSED] = {"paused", 0, "node.pause", "{'name':'n2'}", RUNS_PAUSED},
    [RESUMED] = {"resumed", 0, "node.resume", "{'name':'n2'}"},
    [ROLLED_BACK] = {"rolled back", 0, "change.apply", DELETE_TENANT},
    /* The kernel is left unchanged from here on, because its overlays are not kept. */
    [REMOVED] = {"removed", 0, "node.remove", "{'name':'n2','force':true}",
        RUNS_REMOVED | RUNS_PAUSED},
    [LEFT] = {"left", SUBJECT, "cluster.leave", "{'force':true}",
        RUNS_WITHOUT_CLUSTER | RUNS_PAUSED},
};

static void enter(enum phase p)
{
    memset(calls, 0, sizeof(calls));
    does(phases[p].node, phases[p].method, phases[p].params);
    run_for(40000);
}

static void observe(void)
{
    memset(&seen.sent, 0, sizeof(seen.sent));
    for (size_t i = 0; i < COMPONENT_COUNT; i++)
        calls[i].works = 0;
    run_for(10000);
    const struct object *self = subject()->removed ? NULL : intent_node(subject()->intent, "n2");
    has_exit_address = has_address(SUBJECT, "203.0.113.100");
    elects_exit = value_get(does(SUBJECT, "status", "{}"), "exits") != NULL;
    blocks_host_address = self && value_get(self->spec, HOST_ADDRESSES_FIELD);
}

static unsigned differs(enum phase p, const char *who, const char *what_, bool is, bool expected)
{
    if (is != expected)
        print_error(
            "%s: %s %s: expected %s\n", phases[p].name, who, what_, expected ? "yes" : "no");
    return is != expected;
}

static void test_every_component_in_every_phase(void **state)
{
    unsigned wrong = 0;
    (void)state;
    install_spies(subject());
    for (enum phase p = 0; p < PHASES; p++) {
        enter(p);
        observe();
        for (size_t i = 0; i < COMPONENT_COUNT; i++) {
            wrong += differs(
                p, names[i], "works", calls[i].works, !(phases[p].mode & ~real[i]->runs));
            wrong += differs(p, names[i], "is notified", calls[i].configurations, p != LEFT);
            wrong += differs(p, names[i], "sees the router", calls[i].has_router, p < REMOVED);
        }
        for (size_t i = 0; i < ARRAY_LEN(effects); i++)
            wrong += differs(
                p, "n2", effects[i].what, *effects[i].amount, effects[i].expected[p] == 'y');
        wrong += differs(p, "the cluster", "has the router",
            intent_each(c.node[0].t.agent->intent, KIND_ROUTER, &(size_t){0}), p < ROLLED_BACK);
    }
    assert_int_equal(wrong, 0);
}

static void test_a_rolled_back_router_keeps_its_exit_over_a_restart(void **state)
{
    (void)state;
    enter(ROLLED_BACK);
    test_agent_stop(&c.node[SUBJECT].t);
    seen.pings_n = 0;
    node_start(&c.node[SUBJECT]);
    for (int second = 0; second < 20; second++) {
        assert_true(has_address(SUBJECT, "203.0.113.100"));
        run_for(1000);
    }
    expect_text(does(SUBJECT, "status", "{}"), "exits/0/node", "n2");
    assert_non_null(value_get(intent_node(subject()->intent, "n3")->spec, HOST_ADDRESSES_FIELD));
}

static void test_a_rollback_creates_no_tunnel_with_a_released_vni(void **state)
{
    (void)state;
    enter(ROLLED_BACK);
    assert_non_null(
        strstr(text_at(does(SUBJECT, "status", "{}"), "not_active/0/reason/fix"), "karctl undo"));
    does(0, "change.apply",
        APPLY("{'kind':'overlay','name':'next','nodes':'all','spec':{'underlay':'eth1','vni':5001}"
              "}"));
    run_for(5000);
    assert_int_equal(converge_notes(subject())->n, 0);
    const struct netstate *s = converge_last_actual(subject());
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        if (netif_is_tunnel(l))
            assert_string_equal(
                netif_name(l, NA_MASTER), netif_uint(l, NA_VX_ID) == 5001 ? "next" : "plain");
    assert_true(has_address(SUBJECT, "10.1.0.1"));
}

static void test_leaving_waits_for_the_connectivity_check(void **state)
{
    (void)state;
    does(0, "change.apply", DELETE_TENANT);
    run_for(2000);
    expect_text(refuses(SUBJECT, "cluster.leave", "{}"), "code", "busy");
    run_for(40000);
    does(SUBJECT, "cluster.leave", "{}");
    assert_true(has_address(SUBJECT, "10.50.0.2"));
}

static void test_removing_the_active_exit_node_warns(void **state)
{
    (void)state;
    expect_text(does(0, "node.remove", "{'name':'n2','dry_run':true}"), "warnings/0/what",
        "n2 is the active exit node of router red");
}

/* --- a node that has left, beside a new one --- */

/* Everything that a component reports; the caller's. */
static char *report_of(struct agent *a, const struct component *x)
{
    struct value *v = value_map();
    struct exposition samples = {0};
    struct checks checks = {0};
    struct buf text = BUF_INIT;
    value_set(v, "publish", x->publish.key ? x->publish.value(a) : NULL);
    value_set(v, "status", x->status.key ? x->status.value(a) : NULL);
    value_set_bool(v, "timer", x->deadline && x->deadline(a) != TIME_NEVER);
    if (x->sample)
        x->sample(a, &samples);
    value_set(v, "metrics", exposition_finish(&samples, false));
    if (x->doctor)
        x->doctor(a, &checks);
    for (size_t i = 0; i < checks.n; i++)
        value_set_text(v, checks.v[i].name, checks.v[i].said.what);
    value_to_json(v, 0, &text);
    char *report = mem_strdup(buf_cstr(&text));
    buf_done(&text);
    checks_done(&checks);
    value_free(v);
    return report;
}

/* The only intended difference is the network that the host keeps. */
static void expect_alike(struct agent *left, struct agent *new)
{
    for (size_t i = 0; i < COMPONENT_COUNT; i++) {
        char *is = report_of(left, left->components[i]),
             *expected = report_of(new, new->components[i]);
        if (i != COMPONENT_kept && strcmp(is, expected) != 0)
            fail_msg("%s after leaving: %s; on a new node: %s", names[i], is, expected);
        free(is);
        free(expected);
    }
}

static void test_a_node_that_has_left_is_like_a_new_one(void **state)
{
    static struct test_agent new;
    (void)state;
    for (enum phase p = 0; p < PHASES; p++)
        enter(p);
    test_agent_open(&new);
    test_agent_stop(&new);
    attach_wires(&new);
    test_agent_restart(&new);
    test_agent_wait(&new, 40000);
    expect_alike(subject(), new.agent);
    test_agent_close(&new);

    join(SUBJECT, 0);
    run_for(40000);
    observe();
    assert_true(seen.sent.pings > 0);
    assert_false(elects_exit);
    assert_null(member_published(members_named(c.node[0].t.agent->members, "n2"), "exits"));
}

/* The root helper survives the cluster, and the client's reply does not. */
static void test_the_root_helper_answers_after_the_node_has_left(void **state)
{
    struct test_agent *t = *state;
    struct test_call call = {0};
    struct err late;
    helper_attach(t->agent);
    test_begin(t, &call, "host.release", "{}");
    must(t, "cluster.leave", "{'force':true}");
    expect_text(call.answer, "error/fix", "use another node");
    test_end(&call);
    err_set(&late, ERR_TIMEOUT, what("late"), NULL, NULL);
    assert_string_equal(helper_next(t->agent), "release");
    while (helper_next(t->agent))
        helper_failed(t->agent, &late);
}

int main(void)
{
#define FEATURES(f) cmocka_unit_test_setup_teardown(f, open_features, close_all)
    const struct CMUnitTest tests[] = {
        FEATURES(test_every_component_in_every_phase),
        FEATURES(test_a_rolled_back_router_keeps_its_exit_over_a_restart),
        FEATURES(test_a_rollback_creates_no_tunnel_with_a_released_vni),
        FEATURES(test_leaving_waits_for_the_connectivity_check),
        FEATURES(test_removing_the_active_exit_node_warns),
        FEATURES(test_a_node_that_has_left_is_like_a_new_one),
        cmocka_unit_test_setup_teardown(
            test_the_root_helper_answers_after_the_node_has_left, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
