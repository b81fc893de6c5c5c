/* Subnets and address pools among three agents. Splits are in tests/sim/pool_scenarios.c. */
#include "agent/cluster/quorum.h"
#include "agent/status/published_state.h"
#include "agent_cluster.h"

#define POOLED(nodes, pool)                                                                    \
    "{'docs':[{'kind':'switch','name':'lan','nodes':'" nodes "','spec':{'address_pool':'" pool \
    "'}}]}"
#define LABEL(node, rack)                                         \
    "{'yes':true,'docs':[{'op':'set','kind':'node','name':'" node \
    "','spec':{'labels':{'rack':'" rack "'}}}]}"

static const struct value *lan(unsigned node)
{
    return does(node, "object.show", "{'kind':'switch','name':'lan'}");
}

static void found(const char *docs)
{
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    does(0, "change.apply", docs);
}

static void a_full_pool_is_a_state_until_an_address_is_released(void **state)
{
    (void)state;
    found(POOLED("all", "10.1.0.0/30"));
    join(1, 0);
    join(2, 0);
    expect_text(lan(1), "spec/assigned/n2/0", "10.1.0.2/30");
    expect_text(lan(2), "status/n3/state", "degraded");
    expect_text(lan(2), "status/n3/reason/detail", "pool-exhausted");
    does(0, "node.rename", "{'name':'n1','to':'first'}");
    does(0, "node.remove", "{'name':'n2','force':true}");
    pass(3000);
    expect_text(lan(2), "status/n3/state", "active");
    expect_text(lan(2), "spec/assigned/n3/0", "10.1.0.2/30");
    expect_text(lan(2), "spec/assigned/first/0", "10.1.0.1/30");
}

static void a_label_brings_an_address_and_an_old_export_changes_nothing(void **state)
{
    (void)state;
    does(0, "change.apply", POOLED("rack=a", "10.1.0.0/24"));
    does(1, "change.apply", LABEL("n3", "a"));
    pass(2000);
    expect_text(lan(2), "spec/assigned/n3/0", "10.1.0.1/24");
    expect_text(
        does(1, "change.apply",
            "{'docs':[{'kind':'switch','name':'lan','nodes':'rack=a','spec':{'address_pool':"
            "'10.1.0.0/24','assigned':{'n3':'10.1.0.9/24'}}}]}"),
        "docs/0/action", "none");
    does(1, "change.apply", LABEL("n3", "b"));
    pass(2000);
    assert_null(
        ledger_claim_owner(c.node[1].t.agent->ledger, CLAIM_ADDRESS, "cluster 10.1.0.1 n3"));
}

static void undo_restores_the_addresses(void **state)
{
    (void)state;
    does(0, "change.apply",
        "{'docs':[{'kind':'switch','name':'lan','nodes':'all','spec':{'address_pool':'10.1.0.0/24',"
        "'assigned':{'n2':'10.1.0.77/24'}}}]}");
    const struct value *v = does(
        0, "change.apply", "{'yes':true,'docs':[{'op':'delete','kind':'switch','name':'lan'}]}");
    char *undo = mem_printf("{'yes':true,'change':'%s'}", text_at(v, "change"));
    does(0, "change.undo", undo);
    expect_text(lan(1), "spec/assigned/n2/0", "10.1.0.77/24");
    free(undo);
}

static void undo_of_an_edit(const char *kind, const char *name, const char *spec)
{
    char *ask = mem_printf(
        "{'yes':true,'docs':[{'op':'set','kind':'%s','name':'%s','spec':%s}]}", kind, name, spec);
    char *undo = mem_printf(
        "{'yes':true,'change':'%s'}", text_at(does(0, "change.apply", ask), "change"));
    does(0, "change.undo", undo);
    free(undo);
    free(ask);
}

static void undo_restores_what_was_assigned_before_a_pool_changed(void **state)
{
    (void)state;
    does(0, "change.apply", POOLED("all", "10.1.0.0/24"));
    undo_of_an_edit("switch", "lan", "{'address_pool':'10.1.0.50-10.1.0.59/24'}");
    expect_text(lan(1), "spec/assigned/n2/0", "10.1.0.2/24");

    does(0, "change.apply",
        "{'yes':true,'docs':[{'kind':'overlay','name':'red','nodes':'n1','spec':{'underlay':'lan',"
        "'subnet':'auto','assigned_subnet':'10.208.7.0/24'}}]}");
    undo_of_an_edit("overlay", "red", "{'subnet':'10.50.0.0/24'}");
    expect_text(does(0, "object.show", "{'kind':'overlay','name':'red'}"), "spec/assigned/n1/0",
        "10.208.7.1/24");
}

static void format_4_waits_for_every_member(void **state)
{
    (void)state;
    struct agent *a = c.node[0].t.agent;
    struct cluster_member *n3 = members_named(a->members, "n3");
    pass(3000);
    n3->format = SLOT_FORMAT_VOTED;
    expect_error(
        refuses(0, "change.apply", POOLED("all", "10.1.0.0/24")), "field-unknown", "", "n3");
    /* The voting node checks it again, for a node that has not heard of that member. */
    does(1, "change.apply",
        "{'wait':false,'docs':[{'kind':'switch','name':'lan','nodes':'n2','spec':{'address_pool':"
        "'10.1.0.0/24'}}]}");
    pass(1500);
    assert_false(ledger_has_ranges(a->ledger));
    n3->format = LEDGER_FORMAT;
    pass(2500);
    for (unsigned i = 0; i < NODES; i++) {
        struct test_agent *t = &c.node[i].t;
        struct buf b = BUF_INIT;
        assert_true(ledger_has_ranges(t->agent->ledger));
        assert_int_equal(t->store_real->get(t->store, STORE_META, STORE_FORMAT_KEY,
                             strlen(STORE_FORMAT_KEY), &b, NULL),
            0);
        assert_int_equal(b.p[0], 4);
        buf_done(&b);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ALONE(a_full_pool_is_a_state_until_an_address_is_released),
        THREE(a_label_brings_an_address_and_an_old_export_changes_nothing),
        THREE(undo_restores_the_addresses),
        THREE(undo_restores_what_was_assigned_before_a_pool_changed),
        THREE(format_4_waits_for_every_member),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
