/* Which elements get a transaction of their own. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "netcfg/nftables/element_order.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/nftables/part_router.h"

static void add_rule(struct netstate *s, uint32_t layer, uint32_t port)
{
    element_add(s, &(struct element){PART_FIREWALL, FW_RULES_ANY, "rule",
                       .key = {datum_number(layer), datum_range(6, 6), datum_range(port, port)}});
}

static void add_list(struct netstate *s, uint32_t layer)
{
    element_add(s, &(struct element){PART_FIREWALL, FW_LISTS, "vm",
                       .key = {datum_number(1), datum_name("vm")}, .data = {datum_number(layer)}});
}

static void test_only_rules_that_nothing_reaches_are_early(void **state)
{
    (void)state;
    enum { LISTED = 10, WITH_RULES, NEW };
    struct netstate installed = {0}, added = {0}, early = {0};
    add_list(&installed, LISTED);
    add_rule(&installed, WITH_RULES, 80);
    for (uint32_t layer = LISTED; layer <= NEW; layer++)
        add_rule(&added, layer, 443);
    add_list(&added, NEW);
    elements_take_early(&installed, &added, &early);
    assert_int_equal(early.elements.n, 1);
    assert_int_equal(early.elements.v[0].set, FW_RULES_ANY);
    assert_int_equal(element_field(&early.elements.v[0], 0).number, NEW);
    assert_int_equal(added.elements.n, 3);
    netstate_done(&installed);
    netstate_done(&added);
    netstate_done(&early);
}

static void test_a_new_part_waits_for_its_own_rules(void **state)
{
    (void)state;
    struct netstate added = {0}, late = {0};
    element_add(&added, &(struct element){PART_ROUTER, ROUTER_VRFS, "r", .key = {datum_name("r")}});
    add_list(&added, 1);
    elements_take_late(&added, &late);
    assert_int_equal(late.elements.n, 0);
    add_rule(&added, 1, 80);
    elements_take_late(&added, &late);
    assert_int_equal(late.elements.n, 1);
    assert_int_equal(late.elements.v[0].set, FW_LISTS);
    assert_int_equal(added.elements.n, 2);
    netstate_done(&added);
    netstate_done(&late);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_rules_that_nothing_reaches_are_early),
        cmocka_unit_test(test_a_new_part_waits_for_its_own_rules),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
