/* Settings that nodes of older versions would not apply. */
#include "intent/requirement.h"

#include "world.h"

static void only_a_list_of_cpus_is_new(void **state)
{
    static const struct {
        const char *cpu;
        bool is_new;
    } rows[] = {{"1", false}, {"1,2", true}, {"n1=1", false}, {"n1=1,2", true}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
        struct world w;
        world_open(&w);
        world_do(&w, what("vale fast nodes=n1 cpu=%s", rows[i].cpu));
        const struct object *o = intent_find(w.in, KIND_VALE, "fast", NULL, NULL);
        assert_int_equal(requirement_unmet(w.in, o, "n2", LEVEL_0_2).field != NULL, rows[i].is_new);
        world_close(&w);
    }
}

static void only_named_targets_and_port_ranges_are_new(void **state)
{
    static const char *const forwards[] = {"tcp=80,to=10.0.0.2", "tcp=80-80,to=10.0.0.2",
        "tcp=80,to=vm1", "tcp=80,udp=80-81,to=10.0.0.2", "tcp=80,targets=10.0.0.2"};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(forwards); i++) {
        struct world w;
        world_open(&w);
        world_do(&w, what("router r nodes=n1 exit=host forwards=%s", forwards[i]));
        const struct object *o = intent_find(w.in, KIND_ROUTER, "r", NULL, NULL);
        assert_int_equal(requirement_unmet(w.in, o, "n2", LEVEL_0_3).field != NULL, i >= 2);
        world_close(&w);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_a_list_of_cpus_is_new),
        cmocka_unit_test(only_named_targets_and_port_ranges_are_new)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
