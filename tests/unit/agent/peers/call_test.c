/* Questions of one node to others, and who may ask how much.
 *
 *      n1 ── asks ──> n2      answers
 *       └─── asks ──> n3      does not */
#include "agent/peers/call.h"
#include "agent_cluster.h"
#include "gossip/call.h"

/* A user of n1 asks n3 more than may be open: changes of n1 still ask n2, and other users, too. */
static void test_a_user_who_asks_too_much_stops_no_change(void **state)
{
    (void)state;
    static struct test_call asked[CALL_ASKED_MAX + 1];
    c.node[2].cut = true;
    for (size_t i = 0; i < ARRAY_LEN(asked); i++)
        test_begin(&c.node[0].t, &asked[i], "nic.list", "{'node':'n3'}");
    const struct value *v = does(
        0, "change.apply", "{'docs':[{'kind':'switch','name':'a','nodes':['n1','n2'],'spec':{}}]}");
    assert_string_equal(text_at(v, "nodes/1/state"), "active");
    does(0, "nic.list", "{'node':'n2'}");
    v = value_get(asked[CALLS_USERS_NODE_MAX].answer, "error");
    assert_string_equal(value_get_text(v, "code"), "busy");
    assert_string_equal(
        value_get_text(v, "what"), "n3 is already handling 64 requests from users of n1");
    for (size_t i = 0; i < ARRAY_LEN(asked); i++)
        test_end(&asked[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_a_user_who_asks_too_much_stops_no_change),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
