/* The tokens of projects in a cluster, and what the operator sees of projects in the log and in the
 * metrics. tests/unit/agent/http_test.c uses such tokens. */
#include "agent/changes/project_limits.h"
#include "agent/cluster/api_tokens.h"
#include "agent/cluster/quorum.h"
#include "project_world.h"

static void each_project_has_its_own_limit_of_tokens(void **state)
{
    (void)state;
    for (int i = 0; i < API_TOKENS_SCOPED_MAX; i++)
        does(0, "api_token.create", what("{'name':'t%d','project':'acme'}", i));
    expect_text(refuses(0, "api_token.create", "{'name':'more','project':'acme'}"), "what",
        "project acme already has 32 active API tokens");
    does(0, "api_token.create", "{'name':'t0'}");
    const api_token_hash hash = api_token_hash_of(
        text_at(does(0, "api_token.create", "{'name':'t0','project':'globex'}"), "token"));
    pass(1000);
    test_agent_stop(&c.node[2].t);
    node_start(&c.node[2]);
    const struct api_token *t = NULL;
    assert_int_equal(agent_api_token_check(c.node[2].t.agent, &hash, &t, &(struct err){0}), 0);
    assert_true(ID_EQ(&t->project, &stored(KIND_PROJECT, "globex")->id));
}

static void the_log_names_the_project_and_a_refusal_says_when_to_retry(void **state)
{
    (void)state;
    assert_non_null(strstr(buf_cstr(&c.node[0].t.log), "calls change.apply in project acme\n"));
    apply(BY_OPERATOR(SET("project", "acme", "'changes_per_minute':1")));
    pass(1000);
    apply(IN("acme", DOC("firewall", "a", "")));
    const struct value *e = refused(IN("acme", DOC("firewall", "b", "")), "limit");
    expect_text(e, "fix", "try again in 60 s, or ask the operator for a higher limit");
    does(1, "change.apply", IN("acme", DOC("firewall", "b", "")));
}

static bool has_sample(unsigned node, const char *sample)
{
    const struct value *parts = at(does(node, "metrics", NULL), "parts");
    for (size_t i = 0; i < parts->n; i++)
        if (strstr(parts->v[i]->s, sample))
            return true;
    return false;
}

static void many_projects_are_reported_in_short_by_the_voting_nodes(void **state)
{
    static const char USED[] = "kar_project_usage{project=\"acme\",resource=\"ports\"} 1\n";
    static const char UNUSED[] = "kar_project_quota{project=\"acme\",resource=\"routes\"} 256\n";
    (void)state;
    does(0, "node.remove", "{'name':'n3','force':true}"); /* of two nodes one votes */
    pass(10000);
    const unsigned voter = agent_is_acceptor(c.node[0].t.agent) ? 0 : 1;
    assert_true(has_sample(1 - voter, USED) && has_sample(1 - voter, UNUSED));
    struct buf params = BUF_INIT;
    for (int i = 2; i <= PROJECTS_FULLY_REPORTED_MAX; i++)
        buf_printf(&params, "%s" DOC("project", "p%d", "'underlay':'eth1'"),
            i == 2 ? "{'docs':[" : ",", i);
    buf_add_str(&params, "]}");
    apply(buf_cstr(&params));
    buf_done(&params);
    assert_true(has_sample(voter, USED));
    assert_false(has_sample(voter, UNUSED));
    assert_false(has_sample(1 - voter, USED));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(each_project_has_its_own_limit_of_tokens),
        PROJECTS(the_log_names_the_project_and_a_refusal_says_when_to_retry),
        PROJECTS(many_projects_are_reported_in_short_by_the_voting_nodes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
