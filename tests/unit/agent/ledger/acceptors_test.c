/* Three nodes that all decide. Faults are in tests/sim/ledger_scenarios.c. */
#include "agent/cluster/quorum.h"
#include "agent/cluster/record.h"
#include "agent_cluster.h"

static void await_acceptors(void)
{
    assert_int_equal(count_at(does(2, "status", NULL), "ledger/acceptors"), 1);
    pass(ACCEPTOR_STEADY_MS + 3000);
    assert_int_equal(count_at(does(2, "status", NULL), "ledger/acceptors"), 3);
}

static void a_slot_larger_than_a_frame_is_decided(void **state)
{
    (void)state;
    struct buf b = BUF_INIT;
    await_acceptors();
    buf_add_str(&b, "{'yes':true,'wait':false,'docs':[");
    for (int i = 0; i < 2000; i++) /* 36 bytes of the slot each */
        buf_printf(&b, "%s{'kind':'switch','name':'a-long-name%04d','nodes':'rack=none'}",
            i ? "," : "", i);
    buf_add_str(&b, "]}");
    does(1, "change.apply", buf_cstr(&b));
    buf_done(&b);
    pass(400);
    for (unsigned i = 0; i < NODES; i++)
        assert_non_null(
            ledger_claim_owner(c.node[i].t.agent->ledger, CLAIM_NAME, "a-long-name1999"));
}

/* The founder's key alone decided slot 1, and can sign another at any time. */
static void another_past_stops_nobody(void **state)
{
    (void)state;
    struct store_batch b = {0};
    struct test_agent *founder = &c.node[0].t;
    struct store *forged = store_copy(founder->store);
    struct slot s = {.number = 1, .granted = true, .change = {{1}}};
    slot_sign(&s, &founder->agent->identity.self, &founder->agent->identity.key);
    batch_slot(&b, &s);
    assert_int_equal(store_commit_wait(forged, &b, NULL), 0);
    does(1, "change.apply", "{'docs':[{'kind':'switch','name':'before','nodes':'all'}]}");
    await_acceptors();
    test_agent_stop(founder);
    founder->store_real->close(founder->store);
    founder->store = forged;
    forged->ops = &founder->store_ops;
    node_start(&c.node[0]);
    pass(10000);
    does(1, "change.apply", "{'docs':[{'kind':'switch','name':'after','nodes':['n2','n3']}]}");
    for (unsigned i = 0; i < NODES; i++) {
        assert_int_equal(
            ledger_claim_owner(c.node[i].t.agent->ledger, CLAIM_NAME, "after") != NULL, i > 0);
        assert_non_null(
            strstr(text_at(does(i, "status", NULL), "ledger/reason/what"), "ledger differs"));
    }
    does(1, "node.remove", "{'name':'n1'}");
    pass(1000);
    assert_int_equal(count_at(does(2, "status", NULL), "nodes"), 2);
}

/* n3 has the first of two provisional changes. It then gets both refusals and the second change in
 * one batch, and the first refusal makes it rebuild its intent from the store. */
static void a_rebuild_commits_no_change_before_its_refusal(void **state)
{
    (void)state;
    static const char *const names[] = {"first", "second"};
    c.node[0].cut = true;
    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        const char *docs = what("'docs':[{'kind':'switch','name':'%s','nodes':'all'}]", names[i]);
        does(1, "change.apply", what("{'provisional':true,'yes':true,'wait':false,%s}", docs));
        pass(100);
        c.node[2].cut = true;
        does(0, "change.apply", what("{'yes':true,'wait':false,%s}", docs));
    }
    c.node[0].cut = false;
    pass(20000);
    c.node[2].cut = false;
    pass(20000);
    const struct intent *in = c.node[2].t.agent->intent;
    const struct object *o;
    size_t refused = 0;
    for (size_t i = 0; (o = intent_each(in, KIND_SWITCH, &i));)
        refused += entry_status(intent_entry(in, &o->id)) == CHANGE_REFUSED;
    assert_int_equal(refused, ARRAY_LEN(names));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(a_slot_larger_than_a_frame_is_decided),
        THREE(another_past_stops_nobody),
        THREE(a_rebuild_commits_no_change_before_its_refusal),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
