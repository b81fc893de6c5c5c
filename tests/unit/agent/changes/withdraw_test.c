/* Two operators want the same at once: who loses is told that nothing was changed, and nothing was.
 */
#include "agent_cluster.h"

struct race {
    struct test_call call[2]; /* of n2 and n3 */
    int lost;                 /* which was refused; -1: none */
};

static void race_run(struct race *r, const char *of_n2, const char *of_n3)
{
    *r = (struct race){.lost = -1};
    suspend_leases();
    test_begin(&c.node[1].t, &r->call[0], "change.apply", of_n2);
    test_begin(&c.node[2].t, &r->call[1], "change.apply", of_n3);
    for (int i = 0; (!r->call[0].answer || !r->call[1].answer) && i < 60000; i++)
        pass(1);
    for (int i = 0; i < 2; i++) {
        if (!value_get(r->call[i].answer, "error"))
            continue;
        assert_int_equal(r->lost, -1); /* one has it */
        r->lost = i;
    }
    assert_int_not_equal(r->lost, -1);
}

static const struct value *race_error(const struct race *r)
{
    return value_get(r->call[r->lost].answer, "error");
}

static void race_end(struct race *r)
{
    for (int i = 0; i < 2; i++) {
        r->call[i].call = NULL;
        test_end(&r->call[i]);
    }
}

/* On every node: nothing to settle, and so many switches. */
static void expect_nothing_left(size_t switches)
{
    static const char *const lists[] = {"conflicts", "pending", "not_admitted", "leftovers"};
    pass(2000);
    for (unsigned i = 0; i < NODES; i++) {
        const struct value *v = does(i, "conflicts.list", NULL);
        for (size_t k = 0; k < ARRAY_LEN(lists); k++)
            assert_int_equal(count_at(v, lists[k]), 0);
        v = does(i, "object.list", "{'kind':'switch'}");
        assert_int_equal(count_at(v, "objects"), switches);
    }
}

static void test_a_creation_that_lost(void **state)
{
    struct race r;
    (void)state;
    race_run(&r,
        APPLY("{'op':'create','kind':'switch','name':'lan','nodes':'all','spec':{'mtu':1401}}"),
        APPLY("{'op':'create','kind':'switch','name':'lan','nodes':'all','spec':{'mtu':1402}}"));
    assert_string_equal(text_at(race_error(&r), "code"), "name-taken");
    expect_nothing_left(1);
    int64_t mtu = r.lost == 0 ? 1402 : 1401;
    for (unsigned i = 0; i < NODES; i++) {
        const struct value *v = does(i, "object.show", "{'kind':'switch','name':'lan'}");
        assert_int_equal(value_get_int(at(v, "spec"), "mtu", 0), mtu);
    }
    /* What was said is kept, and what became of it. */
    const struct value *v = does(0, "history.list", "{'kind':'switch','name':'lan'}");
    assert_int_equal(count_at(v, "changes"), 3);
    assert_non_null(strstr(text_at(v, "changes/0/message"), "was rejected and is reverted"));
    race_end(&r);
}

/* The switch of n2 grows, and n3 takes its name for all: what was there before is there. */
static void test_an_edit_that_lost(void **state)
{
    struct race r;
    (void)state;
    does(1, "change.apply", APPLY("{'kind':'switch','name':'lan','nodes':['n2'],'spec':{}}"));
    pass(500);
    race_run(&r, APPLY("{'op':'set','kind':'switch','name':'lan','node':'n2','nodes':['n1','n2']}"),
        APPLY("{'op':'create','kind':'switch','name':'lan','nodes':['n1','n3'],'spec':{}}"));
    expect_nothing_left(r.lost == 0 ? 2 : 1);
    assert_true(kernel_has(&c.node[0].t, "lan"));
    assert_true(kernel_has(&c.node[1].t, "lan"));
    assert_int_equal(kernel_has(&c.node[2].t, "lan"), r.lost == 0);
    race_end(&r);
}

/* Who does not wait is told nothing: what was refused stays for its author to settle. */
static void test_nobody_waits(void **state)
{
    struct race r = {0};
    (void)state;
    suspend_leases();
    test_begin(&c.node[1].t, &r.call[0], "change.apply",
        "{'wait':false,'docs':[{'kind':'switch','name':'lan','nodes':'all','spec':{}}]}");
    test_begin(&c.node[2].t, &r.call[1], "change.apply",
        "{'wait':false,'docs':[{'kind':'switch','name':'lan','nodes':'all','spec':{}}]}");
    pass(3000);
    assert_null(value_get(r.call[0].answer, "error"));
    assert_null(value_get(r.call[1].answer, "error"));
    assert_int_equal(count_at(does(0, "conflicts.list", NULL), "not_admitted"), 1);
    /* It is not exported: its document would change the switch that has the name. */
    assert_int_equal(count_at(does(0, "history.export", "{'kinds':['switch']}"), "docs"), 1);
    race_end(&r);
}

/* The two names hash to the same subnet. */
static void test_a_chosen_value_is_chosen_again(void **state)
{
    struct race r = {0};
    (void)state;
    does(0, "change.apply",
        APPLY("{'kind':'nic','name':'eth1','nodes':'all','spec':{'address_pool':'198.51.100.0/"
              "24'}}"));
    does(0, "change.apply",
        APPLY("{'op':'set','kind':'cluster','name':'lab','spec':{'subnet_pool':'10.9.0.0/23'}}"));
    pass(2000);
    suspend_leases();
    for (unsigned i = 0; i < 2; i++)
        test_begin(&c.node[1 + i].t, &r.call[i], "change.apply",
            what("{'wait':false,'idempotency_key':'%u','docs':[{'op':'create','kind':'overlay','"
                 "name':'o%u',"
                 "'spec':{'underlay':'eth1','subnet':'auto'}}]}",
                i, i));
    pass(5000);
    assert_true(at(r.call[0].answer, "result") && at(r.call[1].answer, "result"));
    expect_nothing_left(0);
    assert_int_equal(count_at(does(0, "object.list", "{'kind':'overlay'}"), "objects"), 2);
    assert_int_equal(count_at(does(0, "history.list", "{'kind':'overlay'}"), "changes"), 4);
    race_end(&r);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_a_creation_that_lost),
        THREE(test_an_edit_that_lost),
        THREE(test_nobody_waits),
        THREE(test_a_chosen_value_is_chosen_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
