/* layout_test.c: the steps between two sets of fast switches. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "schema/schema.h"
#include "vale/layout.h"

static struct vale_layout sample(void)
{
    struct vale_layout l = {0};
    struct vale_item x = {.role = VALE_ROLE_SWITCH, .sw = vale_switch_defaults("fast")};
    vale_layout_put(&l, &x);
    x.role = VALE_ROLE_GUEST;
    x.port = (struct vale_port_config){"vm1", "fast", VALE_NETDEV, .ifindex = 7};
    vale_layout_put(&l, &x);
    return l;
}

static void note(void *ctx, enum vale_step step, const struct vale_item *item)
{
    buf_printf(ctx, "%c%s ", "-+~"[step], VALE_NAME_OF(item));
}

static void expect_steps(const struct vale_layout *wanted, const char *steps)
{
    struct vale_layout present = sample();
    struct buf b = BUF_INIT;
    vale_layout_diff(&present, wanted, note, &b);
    assert_string_equal(buf_cstr(&b), steps);
    buf_done(&b);
    vale_layout_done(&present);
}

static void only_what_differs_is_touched(void **state)
{
    (void)state;
    struct vale_layout l = sample();
    expect_steps(&l, "");
    l.v[0].sw.batch = l.v[1].sw.batch = 8;
    expect_steps(&l, "~valefast ");
    l.v[1].port.ifindex = 8;
    expect_steps(&l, "-valefast:vm1 ~valefast +valefast:vm1 ");
    l.v[1].keep = true;
    expect_steps(&l, "~valefast ");
    l.v[0].netmap = l.v[1].netmap = true;
    expect_steps(&l, "-valefast:vm1 -valefast +valefast ");
    vale_layout_done(&l);
    expect_steps(&l, "-valefast:vm1 -valefast ");
}

static void a_record_is_read_back_without_its_nonsense(void **state)
{
    (void)state;
    struct vale_layout l = sample(), back = {0};
    struct value *v = vale_layout_to_value(&l);
    value_add(v, value_int(1));
    value_set_int(value_add(v, value_map()), "role", VALE_ROLE_GUEST);
    value_set_int(value_add(v, value_clone(v->v[1])), "role", VALE_ROLES);
    vale_layout_from_value(v, &back);
    assert_true(vale_layout_equal(&l, &back));
    value_free(v);
    vale_layout_done(&l);
    vale_layout_done(&back);
}

static void the_schema_has_the_limits_of_the_service(void **state)
{
    (void)state;
    for (const struct field *f = schema_kind("vale")->fields; f->name; f++) {
        if (f->type != F_UINT)
            continue;
        struct vale_switch_config c = vale_switch_defaults("fast");
        struct value *v = vale_switch_to_value(&c);
        if (f->otherwise_value)
            assert_true(value_equal(value_get(v, f->name), f->otherwise_value));
        const uint64_t tried[] = {f->range.min, f->range.max, f->range.max + 1};
        for (size_t i = 0; i < 3; i++) {
            value_set_int(v, f->name, (int64_t)tried[i]);
            assert_int_equal(vale_switch_from_value(v, &c, NULL), i < 2 ? 0 : -ERR_FIELD_RANGE);
        }
        value_free(v);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_what_differs_is_touched),
        cmocka_unit_test(a_record_is_read_back_without_its_nonsense),
        cmocka_unit_test(the_schema_has_the_limits_of_the_service),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
