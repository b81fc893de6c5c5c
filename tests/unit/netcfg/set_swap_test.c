/* When interval sets are replaced, and what they get. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include "netcfg/nftables/part_exit.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/nftables/set_swap.h"

static void add_rules(struct netstate *s, unsigned set, uint32_t first, uint32_t n)
{
    for (uint32_t port = first; port < first + n; port++)
        element_add(s, &(struct element){PART_FIREWALL, set, "rule",
                           .key = {datum_number(1), datum_range(6, 6), datum_range(port, port)}});
    netstate_sort(s);
}

/* The sets are in use, so that no addition is early. */
static bool swaps(uint32_t installed_n, uint32_t deleted_n, uint32_t added_n)
{
    struct netstate installed = {0}, deleted = {0}, added = {0};
    struct set_swap s = {0};
    add_rules(&installed, FW_RULES_ANY, 1, installed_n);
    add_rules(&deleted, FW_RULES_ANY, 1, deleted_n);
    add_rules(&added, FW_RULES_ANY, installed_n + 1, added_n);
    const bool planned = set_swap_plan(&installed, &deleted, &added, &s);
    free(s.elements.v);
    netstate_done(&installed);
    netstate_done(&deleted);
    netstate_done(&added);
    return planned;
}

static void test_only_large_deletions_swap(void **state)
{
    (void)state;
    assert_false(swaps(63, 63, 0));
    assert_true(swaps(64, 64, 0));
    assert_false(swaps(12800, 199, 0));
    assert_true(swaps(12800, 200, 0));
}

static void test_a_slow_transaction_swaps(void **state)
{
    (void)state;
    assert_false(swaps(1000, 8, 8));
    assert_false(swaps(8000, 2, 2));
    assert_true(swaps(8000, 8, 1));
    assert_false(swaps(1, 0, 1000));
    assert_true(swaps(1, 0, 8000));
    assert_true(swaps(8000, 0, 1000));
    assert_false(swaps(0, 0, 8000));
}

static void add_blocked(struct netstate *s, uint8_t length)
{
    const struct prefix any = {.ip.family = 4}, p = {{4, {172, 20}}, length};
    element_add(s, &(struct element){PART_EXIT, EXIT_BLOCKED, ELEMENTS_OF_EXITS,
                       .key = {datum_prefix(&any), datum_prefix(&p)}});
    netstate_sort(s);
}

static void test_replaced_prefix_swaps_before_a_large_deletion(void **state)
{
    (void)state;
    struct netstate old = {0}, new = {0}, none = {0};
    struct set_swap s;
    add_blocked(&old, 24);
    add_blocked(&new, 16);
    assert_false(set_swap_plan(&old, &old, &none, &s));
    assert_false(set_swap_plan(&none, &none, &new, &s));
    add_rules(&old, FW_RULES_ANY, 1, 100);
    assert_true(set_swap_plan(&old, &old, &new, &s));
    assert_ptr_equal(s.part, nft_part(PART_EXIT));
    assert_int_equal(s.sets, 1ULL << EXIT_BLOCKED);
    free(s.elements.v);
    netstate_done(&old);
    netstate_done(&new);
}

static bool script_has(const struct set_swap *s, enum swap_step step, const char *text)
{
    struct buf b = BUF_INIT;
    set_swap_script(s, step, false, &b);
    const bool has = strstr(buf_cstr(&b), text) != NULL;
    buf_done(&b);
    return has;
}

static void test_swap_keeps_counts_and_leaves_other_sets(void **state)
{
    (void)state;
    struct netstate installed = {0}, deleted = {0}, added = {0};
    struct element_counts counts = {0};
    struct set_swap s;
    add_rules(&installed, FW_RULES_ANY, 1, 101);
    add_rules(&installed, FW_RULES_MEMBERS, 1, 5);
    add_rules(&deleted, FW_RULES_ANY, 1, 100);
    add_rules(&deleted, FW_RULES_MEMBERS, 1, 2);
    add_rules(&added, FW_RULES_ANY, 200, 1);
    for (size_t i = 0; i < installed.elements.n; i++)
        VEC_PUSH(&counts, ((struct element_count){installed.elements.v[i], 3, 180}));

    assert_true(set_swap_plan(&installed, &deleted, &added, &s));
    set_swap_keep_counts(&s, &counts);
    set_swap_omit(&s, &deleted);
    assert_int_equal(deleted.elements.n, 2);
    assert_int_equal(s.elements.n, 2);
    assert_int_equal(s.elements.v[0].packets, 3);
    assert_int_equal(s.elements.v[1].packets, 0);
    for (enum swap_step step = SWAP_PREPARE; step < SWAP_FINISH; step++) {
        assert_true(script_has(&s, step, "@fw_rules_any_copy "));
        assert_false(script_has(&s, step, "fw_rules_members_copy"));
    }
    assert_false(script_has(&s, SWAP_FINISH, "@fw_rules_any_copy"));
    free(s.elements.v);
    free(counts.v);
    netstate_done(&installed);
    netstate_done(&deleted);
    netstate_done(&added);
}

static void check_rule(enum nft_part_id part, const struct nft_chain *c, const char *text)
{
    size_t used = 0;
    for (const char *at = text; (at = strchr(at, '@')) != NULL;) {
        struct netelement e = {0};
        char name[NFT_NAME] = "";
        at++;
        memcpy(name, at, strcspn(at, " "));
        if (!nft_set_find(name, &e) || !(nft_set_of(&e)->flags & NFT_SWAPPABLE))
            continue;
        assert_int_equal(++used, 1);
        assert_int_equal(e.part, part);
        assert_in_range(e.set, 0, 63);
        assert_int_equal(c->table, nft_part(part)->sets[0].table);
        assert_null(c->hook);
    }
}

static void test_swappable_sets_meet_the_conditions(void **state)
{
    (void)state;
    for (enum nft_part_id p = 0; p < PARTS; p++)
        for (size_t i = 0; i < nft_part(p)->chains_n; i++)
            for (const struct nft_rule *r = nft_part(p)->chains[i].rules; r->text != NULL; r++)
                check_rule(p, &nft_part(p)->chains[i], r->text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_large_deletions_swap),
        cmocka_unit_test(test_a_slow_transaction_swaps),
        cmocka_unit_test(test_replaced_prefix_swaps_before_a_large_deletion),
        cmocka_unit_test(test_swap_keeps_counts_and_leaves_other_sets),
        cmocka_unit_test(test_swappable_sets_meet_the_conditions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
