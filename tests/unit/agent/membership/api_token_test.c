/* API tokens in a cluster: a revoked one stays revoked through partitions, undo, rollbacks and
 * restores. tests/sim/compaction_scenarios.c adds compaction. */
#include "agent/cluster/api_tokens.h"
#include "agent/cluster/compaction.h"
#include "agent_cluster.h"

static api_token_hash create(unsigned node, const char *name)
{
    const struct value *v = does(node, "api_token.create", what("{'name':'%s'}", name));
    return api_token_hash_of(text_at(v, "token"));
}

/* "accepted", or the error's detail or code. */
static void expect_on(unsigned node, const api_token_hash *hash, const char *expected)
{
    const struct api_token *t;
    struct err e;
    int r = agent_api_token_check(c.node[node].t.agent, hash, &t, &e);
    assert_string_equal(r == 0        ? "accepted"
                        : e.detail[0] ? e.detail
                                      : err_code_text(e.code),
        expected);
}

static void expect_everywhere(const api_token_hash *hash, const char *expected)
{
    pass(1000);
    for (unsigned i = 0; i < NODES; i++)
        expect_on(i, hash, expected);
}

static void expect_refusal(const char *method, const char *params, const char *code)
{
    expect_text(refuses(0, method, params), "code", code);
}

static void names_roles_and_expiry(void **state)
{
    (void)state;
    const struct value *v = does(0, "api_token.create", "{'name':'ci','expires_s':5}");
    char *secret = mem_strdup(text_at(v, "token"));
    const api_token_hash hash = api_token_hash_of(secret);
    expect_text(v, "role", "read");
    expect_everywhere(&hash, "accepted");
    expect_refusal("api_token.create", "{'name':'ci'}", "exists");
    expect_refusal("api_token.create", "{'name':'a b'}", "name-invalid");
    expect_refusal("api_token.create", "{'name':'x','role':'admin'}", "field-range");
    expect_refusal("api_token.revoke", "{'name':'x'}", "not-found");
    pass(4000);
    expect_everywhere(&hash, "token-expired");
    const api_token_hash successor = create(1, "ci");
    v = does(1, "api_token.revoke", what("{'name':'%s'}", secret));
    assert_int_equal(count_at(v, "tokens"), 1);
    expect_everywhere(&hash, "token-revoked");
    expect_everywhere(&successor, "accepted");
    v = does(2, "api_token.revoke", what("{'name':'%s'}", secret));
    assert_int_equal(count_at(v, "tokens"), 0);
    free(secret);
}

static void undo_and_rollback_leave_tokens_alone(void **state)
{
    (void)state;
    const api_token_hash hash = create(0, "ci");
    does(0, "change.apply",
        "{'docs':[{'kind':'cluster','name':'lab','spec':{'history_days':30}}],'confirm_s':60}");
    const struct value *v = does(0, "api_token.revoke", "{'name':'ci'}");
    expect_refusal(
        "change.undo", what("{'change':'%s','force':true}", text_at(v, "change")), "usage");
    const api_token_hash kept = create(1, "later");
    does(0, "change.confirm", "{'action':'put-back'}");
    expect_everywhere(&hash, "token-revoked");
    expect_everywhere(&kept, "accepted");
}

static void both_sides_of_a_partition(void **state)
{
    (void)state;
    const api_token_hash first = create(0, "first"), second = create(0, "second");
    expect_everywhere(&second, "accepted");
    c.node[2].cut = true;
    pass(20000);
    expect_text(does(0, "api_token.revoke", "{'name':'first'}"), "warnings/0/code", "node-offline");
    does(2, "api_token.revoke", "{'name':'second'}");
    const api_token_hash left = create(0, "twin"), right = create(2, "twin");
    c.node[2].cut = false;
    pass(30000);
    expect_everywhere(&first, "token-revoked");
    expect_everywhere(&second, "token-revoked");
    expect_everywhere(&left, "accepted");
    expect_everywhere(&right, "accepted");
    assert_int_equal(count_at(does(1, "api_token.revoke", "{'name':'twin'}"), "tokens"), 2);
    expect_everywhere(&left, "token-revoked");
    expect_everywhere(&right, "token-revoked");
}

static void a_restored_node_waits_for_the_revocations(void **state)
{
    (void)state;
    struct node *n = &c.node[2];
    const api_token_hash revoked = create(0, "old"), kept = create(0, "kept");
    expect_everywhere(&kept, "accepted");
    test_agent_stop(&n->t);
    does(0, "api_token.revoke", "{'name':'old'}");
    n->cut = n->t.restored = true;
    node_start(n);
    pass(3000);
    expect_on(2, &revoked, "busy");
    n->cut = false;
    pass(30000);
    expect_on(2, &revoked, "token-revoked");
    expect_on(2, &kept, "accepted");
}

static void a_restored_node_keeps_accepting_after_a_new_change(void **state)
{
    (void)state;
    struct node *n = &c.node[2];
    const api_token_hash kept = create(0, "kept");
    expect_everywhere(&kept, "accepted");
    test_agent_stop(&n->t);
    create(0, "missed");
    n->t.restored = true;
    node_start(n);
    for (int i = 0; i < 3000 && agent_may_lack_revocations(n->t.agent); i++)
        pass(10);
    expect_on(2, &kept, "accepted");
    n->cut = true;
    create(2, "later");
    expect_on(2, &kept, "accepted");
}

static void a_node_outside_the_cluster_accepts_none(void **state)
{
    (void)state;
    const api_token_hash hash = create(2, "ci");
    expect_everywhere(&hash, "accepted");
    does(0, "node.remove", "{'name':'n3','force':true}");
    pass(5000);
    expect_on(0, &hash, "accepted");
    expect_on(2, &hash, "node-removed");
    does(2, "cluster.leave", NULL);
    expect_on(2, &hash, "token-unknown");
}

/* While n2 publishes the status of version 0.2. */
static bool compaction_waits_for_old_node(void)
{
    const struct agent *a = c.node[0].t.agent;
    struct cluster_member *m = members_named(a->members, "n2");
    struct err e;
    m->level = LEVEL_0_2;
    bool waits = compaction_waits(a, &e);
    m->level = LEVEL_CURRENT;
    return waits;
}

static void compaction_waits_for_a_node_that_would_drop_the_records(void **state)
{
    (void)state;
    assert_false(compaction_waits_for_old_node());
    create(0, "ci");
    pass(1000);
    assert_true(compaction_waits_for_old_node());
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(names_roles_and_expiry),
        THREE(undo_and_rollback_leave_tokens_alone),
        THREE(both_sides_of_a_partition),
        THREE(a_restored_node_waits_for_the_revocations),
        THREE(a_restored_node_keeps_accepting_after_a_new_change),
        THREE(a_node_outside_the_cluster_accepts_none),
        THREE(compaction_waits_for_a_node_that_would_drop_the_records),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
