/* VLANs that follow each other are one operation, in a plan, its way back and its stored form. */
#include "netcfg/plan/plan_parts.h"
#include "state_text.h"

#define BRIDGE "link lan bridge ours=A bridge.vlan_default_pvid=0\nlink t1 tap ours=T master=lan\n"

/* BRIDGE with VLANs first to last on t1. */
static struct netstate trunk(unsigned first, unsigned last, const char *more)
{
    struct buf b = BUF_INIT;
    buf_add_str(&b, BRIDGE);
    for (unsigned vid = first; vid <= last; vid++)
        buf_printf(&b, "vid t1 %u owner=T\n", vid);
    buf_add_str(&b, more);
    struct netstate s = state_of(buf_cstr(&b));
    buf_done(&b);
    return s;
}

static void expect(const struct plan *p, const char *text)
{
    char *is = plan_text(p);
    assert_string_equal(is, text);
    free(is);
}

static void apply(struct netstate *s, const struct plan *p)
{
    for (size_t i = 0; i < p->n; i++)
        assert_int_equal(netstate_apply(s, &p->v[i], NULL), 0);
}

static void a_trunk_is_one_line(void **state)
{
    (void)state;
    struct netstate have = state_of(BRIDGE),
                    want = trunk(2, 4094, "vid t1 1 pvid untagged owner=T\n");
    struct plan p, undo;
    plan_make(&want, &have, NULL, &p);
    expect(&p, "add VLAN 1 to t1 pvid untagged  # tap T: configured as untagged\n"
               "add VLANs 2-4094 to t1  # tap T: configured as tagged\n");
    plan_invert(&p, &have, &undo);
    assert_int_equal(undo.n, 2);
    struct netstate now = {0};
    netstate_copy(&now, &have);
    apply(&now, &p);
    assert_int_equal(now.vlans.n, 4094);
    apply(&now, &undo);
    assert_true(netstate_equal(&now, &have));
    plan_done(&p);
    plan_make(&have, &want, NULL, &p);
    assert_int_equal(p.n, 2);
    plan_done(&p);
    plan_done(&undo);
    netstate_done(&have);
    netstate_done(&want);
    netstate_done(&now);
}

/* What was there already, with other flags, comes back as it was. */
static void the_way_back_knows_each_of_them(void **state)
{
    (void)state;
    struct netstate have = state_of(BRIDGE "vid t1 20 untagged\nvid t1 21 untagged\n");
    struct netstate want = trunk(10, 30, ""), now = {0};
    struct plan p, undo;
    plan_make(&want, &have, NULL, &p);
    expect(&p, "add VLANs 10-30 to t1  # tap T: configured as tagged\n");
    plan_invert(&p, &have, &undo);
    assert_int_equal(undo.n, 3);
    netstate_copy(&now, &have);
    apply(&now, &p);
    assert_int_equal(now.vlans.n, 21);
    apply(&now, &undo);
    assert_true(netstate_equal(&now, &have));
    plan_done(&p);
    plan_done(&undo);
    netstate_done(&have);
    netstate_done(&want);
    netstate_done(&now);
}

static void a_stored_range_is_read_again(void **state)
{
    (void)state;
    struct netstate have = state_of(BRIDGE), want = trunk(10, 30, "");
    struct plan p, again;
    plan_make(&want, &have, NULL, &p);
    struct value *v = plan_to_value(&p);
    assert_int_equal(plan_from_value(v, &again, NULL), 0);
    expect(&again, "add VLANs 10-30 to t1  # tap T: configured as tagged\n");
    value_free(v);
    plan_done(&p);
    plan_done(&again);
    netstate_done(&have);
    netstate_done(&want);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_trunk_is_one_line),
        cmocka_unit_test(the_way_back_knows_each_of_them),
        cmocka_unit_test(a_stored_range_is_read_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
