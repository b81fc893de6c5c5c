/* Which changes may take the incremental path. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/mem.h"
#include "intent/scope.h"
#include "test_change.h"

/* On the object's own node and on every other one. */
static void test_undeclared_fields_take_the_full_path(void **state)
{
    (void)state;
    static const struct {
        enum kind kind;
        const char *spec, *newer_field;
        enum scope_limit limit;
    } cases[] = {
        {KIND_SWITCH, "{\"stp\":true}", NULL, SCOPE_FOUND},
        {KIND_SWITCH, "{\"dhcp\":true}", NULL, NO_SCOPE_FIELD},
        {KIND_SWITCH, "{\"stp\":true}", "firewall", NO_SCOPE_FIELD},
        {KIND_LOOPBACK, "{}", NULL, NO_SCOPE_KIND},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct test_node n1;
        struct change_scope around;
        test_node_make(&n1, 1);
        struct intent *in = intent_new();
        struct object *o = test_object(cases[i].kind, "lan", "n1", cases[i].spec);
        if (cases[i].newer_field != NULL)
            value_set_text(o->spec, cases[i].newer_field, "web");
        struct change *c = test_create(&n1, 1, o);
        assert_int_equal(
            change_scope_find(&(struct scope_request){in}, c, &around), cases[i].limit);
        assert_int_equal(intent_is_elsewhere(in, c->ops[0].object, "n2"), !cases[i].limit);
        change_scope_done(&around);
        change_free(c);
        intent_free(in);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_undeclared_fields_take_the_full_path)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
