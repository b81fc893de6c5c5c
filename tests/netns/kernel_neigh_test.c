/* Neighbour entries go through plan, journal and undo on a real kernel, compared with ip(8).
 *
 * test: netns 1s 15%
 */
#include "kernel_lab.h"

#define ENTRY "ip -j neigh show 10.1.0.7 dev lan"

static void apply(struct lab *l, const struct plan *p)
{
    for (size_t i = 0; i < p->n; i++)
        done(l, p->v[i]);
}

/* Plans the difference, checks its only line, and applies it. ret_undo may be NULL. */
static void converge(
    struct lab *l, const struct netstate *want, const char *line, struct plan *ret_undo)
{
    struct plan p;
    char text[KOP_TEXT];
    plan_make(want, look(l), NULL, &p);
    assert_int_equal(p.n, 1);
    assert_string_equal(kop_format(&p.v[0], text), line);
    if (ret_undo != NULL)
        plan_invert(&p, &l->s, ret_undo);
    apply(l, &p);
    plan_done(&p);
    plan_make(want, look(l), NULL, &p);
    assert_int_equal(p.n, 0);
    plan_done(&p);
}

static void an_entry_is_added_repaired_and_removed(void **state)
{
    static const char add[] = "add neighbour 10.1.0.7 at 02:00:00:00:00:07 on lan";
    struct lab *l = *state;
    struct netstate want = {0};
    struct netneigh entry = {.link = "lan", .mac = {{2, 0, 0, 0, 0, 7}}};
    struct plan undo, replayed;
    done(l, bridge_op("lan", 1));
    sh("ip neigh add 10.1.0.8 lladdr 02:00:00:00:00:08 dev lan nud permanent");
    const struct netif *lan = seen(l, "lan");
    netif_mark(netstate_add_link(&want, "lan", LINK_BRIDGE), &lan->owner, "", lan->alias);
    ip_parse("10.1.0.7", &entry.ip);
    want.neighs.v = &entry;
    want.neighs.n = 1;

    converge(l, &want, add, NULL);
    assert_string_equal(ask("0.lladdr", ENTRY), "02:00:00:00:00:07");
    assert_string_equal(ask("0.state", ENTRY), "PERMANENT");
    expect_cache_true(l);

    static const char *const drift[] = {"del 10.1.0.7",
        "replace 10.1.0.7 lladdr 02:00:00:00:00:99 nud permanent",
        "replace 10.1.0.7 lladdr 02:00:00:00:00:07 nud stale"};
    for (size_t i = 0; i < sizeof(drift) / sizeof(drift[0]); i++) {
        sh("ip neigh %s dev lan", drift[i]);
        converge(l, &want, add, NULL);
        assert_string_equal(ask("0.state", ENTRY), "PERMANENT");
    }

    want.neighs.n = 0;
    converge(l, &want, "remove neighbour 10.1.0.7 at 02:00:00:00:00:07 on lan", &undo);
    assert_string_equal(ask("0.lladdr", ENTRY), "");
    struct value *journal = plan_to_value(&undo);
    assert_int_equal(plan_from_value(journal, &replayed, NULL), 0);
    apply(l, &replayed);
    assert_string_equal(ask("0.lladdr", ENTRY), "02:00:00:00:00:07");
    assert_string_equal(ask("0.state", "ip -j neigh show 10.1.0.8 dev lan"), "PERMANENT");
    value_free(journal);
    plan_done(&replayed);
    plan_done(&undo);
    want.neighs.v = NULL;
    netstate_done(&want);
}

int main(int argc, char **argv)
{
    (void)argc;
    lab_begin(argv);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            an_entry_is_added_repaired_and_removed, lab_setup, lab_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
