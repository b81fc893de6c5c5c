/* The hooks, and the uses and shortcuts that the driver derives from a node's rows. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/nftables/hooks.h"
#include "netcfg/nftables/host_links.h"
#include "netcfg/nftables/part_guard.h"
#include "netcfg/nftables/part_router.h"
#include "netcfg/nftables/ruleset.h"

enum { ALL_PARTS = (1 << PARTS) - 2 };

/* --- the rules -------------------------------------------------------------------------------- */

/* Each `word` in the text of a table must name something that the same text declares. */
static void check_references(const char *table, const char *word, const char *const *kinds)
{
    for (const char *at = table; (at = strstr(at, word)) != NULL;) {
        at += strlen(word);
        const int n = (int)strspn(at, "abcdefghijklmnopqrstuvwxyz0123456789_");
        bool found = at[n] == ','; /* raw payload, such as @th,96,24 */
        for (size_t i = 0; kinds[i] != NULL; i++) {
            char declaration[2 * NFT_NAME];
            snprintf(declaration, sizeof(declaration), "\n%s %.*s {", kinds[i], n, at);
            found |= strstr(table, declaration) != NULL;
        }
        if (!found)
            fail_msg("%s%.*s is not declared", word, n, at);
    }
}

static void check_shape(struct ruleset_shape shape)
{
    struct buf script = BUF_INIT;
    ruleset_script(shape, &(struct netstate){0}, (struct kernel_tables){0}, false, &script);
    char *text = strdup(buf_cstr(&script));
    for (char *table = text, *next; table != NULL; table = next) {
        next = strstr(table + 1, "\nadd table ");
        if (next != NULL)
            *next++ = '\0';
        check_references(table, " @", (const char *const[]){"set", "map", NULL});
        check_references(table, "jump ", (const char *const[]){"chain", NULL});
        check_references(table, "goto ", (const char *const[]){"chain", NULL});
    }
    free(text);
    buf_done(&script);
}

static void test_rules_need_only_the_parts_of_their_uses(void **state)
{
    (void)state;
    for (enum nft_part_id p = 0; p < PARTS; p++) {
        const uint32_t parts = nft_parts_complete(1U << p);
        const uint64_t possible = nft_uses_possible(parts);
        check_shape((struct ruleset_shape){parts, possible});
        for (uint64_t use = 1; use <= USE_ALL; use <<= 1)
            check_shape((struct ruleset_shape){parts, possible & use});
    }
    assert_int_equal(nft_uses_possible(ALL_PARTS), USE_ALL);
}

/* nft 1.0.6 would swap the bytes of such a field, which newer kernels refuse. */
static void test_no_lookup_of_ranges_has_a_meta_key_of_one_byte(void **state)
{
    size_t lookups = 0;
    (void)state;
    for (enum nft_part_id p = 0; p < PARTS; p++) {
        const struct nft_part *part = nft_part(p);
        for (size_t i = 0; i < part->chains_n; i++)
            for (const struct nft_rule *r = part->chains[i].rules; r->text; r++) {
                const char *at = strrchr(r->text, '@');
                char name[NFT_NAME];
                struct netelement e;
                if (!at || sscanf(at, "@%63[a-z0-9_]", name) != 1 || !nft_set_find(name, &e) ||
                    !(nft_set_of(&e)->flags & NFT_INTERVALS))
                    continue;
                lookups++;
                if (strstr(r->text, "meta l4proto .") || strstr(r->text, "meta nfproto ."))
                    fail_msg("%s", r->text);
            }
    }
    assert_true(lookups > 0);
}

static const struct nft_chain *chain_named(enum ruleset_table t, const char *name)
{
    for (unsigned p = 0; p <= PARTS; p++) {
        const struct nft_part *part = p == PARTS ? &nft_hooks : nft_part(p);
        for (const struct nft_chain *c = part->chains; c < ARRAY_END(part->chains, part->chains_n);
             c++)
            if (c->table == t && strcmp(c->name, name) == 0 && c->rules[0].text != NULL)
                return c;
    }
    fail_msg("no chain %s", name);
    return NULL;
}

static const struct nft_chain *target_of(
    const struct nft_chain *c, const struct nft_rule *r, const char *verb)
{
    const char *at = strstr(r->text, verb);
    return at != NULL ? chain_named(c->table, at + strlen(verb)) : NULL;
}

static void collect_reached(const struct nft_chain *c, struct map *reached)
{
    if (c == NULL || map_set(reached, &c, sizeof(uintptr_t), (void *)c) != NULL)
        return;
    for (const struct nft_rule *r = c->rules; r->text != NULL; r++) {
        collect_reached(target_of(c, r, "jump "), reached);
        collect_reached(target_of(c, r, "goto "), reached);
    }
}

static void test_only_the_hooks_have_base_chains_and_they_reach_all_others(void **state)
{
    (void)state;
    struct map reached = MAP_INIT;
    for (size_t i = 0; i < nft_hooks.chains_n; i++)
        if (nft_hooks.chains[i].hook != NULL)
            collect_reached(&nft_hooks.chains[i], &reached);
    for (enum nft_part_id p = 0; p < PARTS; p++) {
        for (size_t i = 0; i < nft_part(p)->chains_n; i++) {
            const struct nft_chain *c = &nft_part(p)->chains[i];
            assert_null(c->hook);
            if (c->rules[0].text != NULL && map_get(&reached, &c, sizeof(uintptr_t)) == NULL)
                fail_msg("no hook reaches %s", c->name);
        }
    }
    map_done(&reached);
}

/* That would skip the filters of all parts that follow in the hook. */
static void test_no_chain_accepts_before_the_end_of_its_hook(void **state)
{
    (void)state;
    struct map reached = MAP_INIT;
    const struct nft_chain *c;
    for (c = nft_hooks.chains; c < nft_hooks.chains + nft_hooks.chains_n; c++)
        for (const struct nft_rule *r = c->rules; r->text != NULL; r++)
            collect_reached(target_of(c, r, "jump "), &reached);
    assert_true(reached.n > 20);
    for (size_t i = 0; map_each(&reached, &i, NULL, NULL, (void **)&c);) {
        if (strcmp(c->name, "limit_connection") == 0)
            continue; /* it gets first packets, and only a rule for replies follows */
        for (const struct nft_rule *r = c->rules; r->text != NULL; r++)
            if (strstr(r->text, "accept") != NULL)
                fail_msg("%s: %s", c->name, r->text);
    }
    map_done(&reached);
}

/* --- uses and guest links --------------------------------------------------------------------- */

static void add(struct netstate *s, enum nft_part_id part, unsigned set, const char *link)
{
    element_add(s, &(struct element){part, set, link, .key = {datum_name(link)}});
    netstate_sort(s);
}

static void isolate(struct netstate *s, const char *link)
{
    struct netfilter f = {.role = FILTER_ISOLATE};
    snprintf(f.link, sizeof(f.link), "%s", link);
    VEC_PUSH(&s->filters, f);
    netstate_sort(s);
}

static void test_a_use_ends_with_its_last_row(void **state)
{
    (void)state;
    const uint32_t parts = nft_parts_complete(1U << PART_GUARD);
    struct netstate installed = {0}, deleted = {0}, added = {0};
    add(&installed, PART_GUARD, GUARD_PORTS, "a");
    add(&installed, PART_GUARD, GUARD_PORTS, "b");
    add(&deleted, PART_GUARD, GUARD_PORTS, "a");
    assert_int_equal(nft_uses_after(parts, &installed, &deleted, &added).uses, USE_GUARD);
    add(&deleted, PART_GUARD, GUARD_PORTS, "b");
    add(&added, PART_GUARD, GUARD_DROP_FLOOD, "b");
    assert_int_equal(nft_uses_after(parts, &installed, &deleted, &added).uses, USE_STORM_CONTROL);
    assert_int_equal(nft_uses_after(0, &installed, &(struct netstate){0}, &added).uses, 0);
    netstate_done(&installed);
    netstate_done(&deleted);
    netstate_done(&added);
}

static void test_surplus_rules_are_intact_unless_they_act_without_a_set(void **state)
{
    (void)state;
    assert_true(nft_uses_cover(USE_GUARD | USE_ZONES, USE_ZONES));
    assert_false(nft_uses_cover(USE_ZONES, USE_GUARD | USE_ZONES));
    assert_false(nft_uses_cover(USE_ZONES | USE_UNTRACKED_TUNNELS, USE_ZONES));
}

static void test_a_guest_link_stays_while_any_row_needs_it(void **state)
{
    (void)state;
    const uint32_t parts = nft_parts_complete(1U << PART_ROUTER);
    struct netstate installed = {0}, deleted = {0}, added = {0};
    isolate(&installed, "gone");
    isolate(&installed, "routed");
    isolate(&installed, "stays");
    add(&installed, PART_ROUTER, ROUTER_VRFS, "vrf");
    VEC_PUSH(&installed.rulesets, ((struct netruleset){.intact = true, .parts = parts}));
    isolate(&deleted, "gone");
    isolate(&deleted, "routed");
    add(&added, PART_ROUTER, ROUTER_SWITCHES, "routed");

    struct uses_change c = nft_uses_after(parts, &installed, &deleted, &added);
    assert_int_equal(c.unused_links.n, 1);
    assert_non_null(map_get(&c.unused_links, "gone", sizeof("gone")));
    map_done(&c.unused_links);

    c = nft_uses_after(0, &installed, &(struct netstate){0}, &(struct netstate){0});
    assert_int_equal(c.unused_links.n, 1);
    assert_non_null(map_get(&c.unused_links, "vrf", sizeof("vrf")));
    map_done(&c.unused_links);
    netstate_done(&installed);
    netstate_done(&deleted);
    netstate_done(&added);
}

/* --- host links ------------------------------------------------------------------------------- */

static struct netif *add_link(struct netstate *s, const char *name, enum linkkind kind)
{
    struct netaddr a = {.prefix = {{4, {192, 0, 2, (uint8_t)s->links.n}}, 32}};
    snprintf(a.link, sizeof(a.link), "%s", name);
    VEC_PUSH(&s->addrs, a);
    struct netif *l = netstate_add_link(s, name, kind);
    l->index = (uint32_t)s->links.n;
    return l;
}

static void test_host_links_have_no_zone_and_no_bridge_below(void **state)
{
    (void)state;
    struct netstate s = {0};
    struct host_links links = {0};
    add_link(&s, "eth0", LINK_OTHER);
    netif_set_name(add_link(&s, "storage", LINK_VLAN), NA_PARENT, "eth0");
    add_link(&s, "vmbr0", LINK_BRIDGE);
    netif_set_name(add_link(&s, "vmbr0.5", LINK_VLAN), NA_PARENT, "vmbr0");
    add_link(&s, "macvlan0", LINK_OTHER)->parent_index = 3;
    add_link(&s, "acme", LINK_VRF);
    add_link(&s, "xr-01234567", LINK_VETH)->ours = true;
    netstate_add_link(&s, "unused", LINK_OTHER)->index = 99;
    netstate_sort(&s);
    host_links_find(&s, &links);
    assert_int_equal(links.n, 2);
    assert_int_equal(links.v[0], HOST_LINK_BIT | 1);
    assert_int_equal(links.v[1], HOST_LINK_BIT | 2);
    free(links.v);
    netstate_done(&s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rules_need_only_the_parts_of_their_uses),
        cmocka_unit_test(test_no_lookup_of_ranges_has_a_meta_key_of_one_byte),
        cmocka_unit_test(test_only_the_hooks_have_base_chains_and_they_reach_all_others),
        cmocka_unit_test(test_no_chain_accepts_before_the_end_of_its_hook),
        cmocka_unit_test(test_a_use_ends_with_its_last_row),
        cmocka_unit_test(test_surplus_rules_are_intact_unless_they_act_without_a_set),
        cmocka_unit_test(test_a_guest_link_stays_while_any_row_needs_it),
        cmocka_unit_test(test_host_links_have_no_zone_and_no_bridge_below),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
