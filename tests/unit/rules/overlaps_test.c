/* overlaps_test.c: every pair of uses of an address in a router gets the verdict of the matrix: in
 * both orders, in one change, and after concurrent changes. */
#include "../intent/world.h"

#include "intent/kinds/router_addresses.h"
#include "rules/rules.h"
#include "schema/pool.h"
#include "tenant_cases.h"

#define SHARED "172.30.0"

static const char base[] = T_VLAN("fabric", "110") "switch public nodes=n1,n2\n" //
    T_ROUTER("acme") T_EXIT "peers=peer0,peer1\n"                                //
    T_ROUTER("peer0") "peers=acme\n" T_ROUTER("peer1") "peers=acme\n"            //
    T_OVERLAY("web", "acme") "subnet=10.1.0.0/24\n";

/* The uses of the addresses 172.30.0.x, and which of them a change adds. */
struct scenario {
    enum address_use uses[2];
    unsigned present, added; /* bits, by index */
};

static void write_change(const struct scenario *s, struct buf *ret)
{
    struct buf fields = BUF_INIT, forwards = BUF_INIT;
    for (unsigned i = 0; i < 2; i++) {
        const bool is_new = s->added & 1u << i;
        if (!is_new && !(s->present & 1u << i))
            continue;
        switch (s->uses[i]) {
        case ADDRESS_SUBNET:
            if (is_new)
                buf_printf(ret, T_OVERLAY("own%u", "acme") "subnet=" SHARED ".0/24\n", i);
            break;
        case ADDRESS_EXIT_GATEWAY:
            buf_add_str(&fields, " gateway=" SHARED ".9");
            /* fall through */
        case ADDRESS_EXIT_SUBNET:
            buf_add_str(&fields, " address=" SHARED ".100/24");
            break;
        case ADDRESS_OUTSIDE:
            buf_printf(&forwards, ";address=" SHARED ".9,tcp=8%u,to=10.1.0.5", i);
            break;
        case ADDRESS_GUEST_ROUTE:
            if (is_new)
                buf_printf(ret,
                    "port vpn%u nodes=n1 switch=web address=10.1.0.1%u routes=" SHARED ".0/%u\n", i,
                    i, 24 + i);
            break;
        case ADDRESS_BALANCER:
            buf_printf(&forwards, ";address=" SHARED ".9,tcp=9%u,scope=inside,targets=10.1.0.5", i);
            break;
        case ADDRESS_PEER_SUBNET:
            if (is_new)
                buf_printf(ret, T_OVERLAY("far%u", "peer%u") "subnet=" SHARED ".0/24\n", i, i);
            break;
        case ADDRESS_USES:
            fail();
        }
    }
    bool edits_router = false;
    for (unsigned i = 0; i < 2; i++)
        edits_router |= s->added & 1u << i && s->uses[i] != ADDRESS_SUBNET &&
                        s->uses[i] != ADDRESS_GUEST_ROUTE && s->uses[i] != ADDRESS_PEER_SUBNET;
    if (forwards.n)
        buf_printf(&fields, " forwards=%s", buf_cstr(&forwards) + 1);
    if (edits_router)
        buf_printf(ret, "set router acme%s\n", buf_cstr(&fields));
    buf_done(&fields);
    buf_done(&forwards);
}

/* Validates the change, and applies it whatever the verdict, as a merge would. */
static enum overlap verdict_of(struct world *w, const struct scenario *s)
{
    struct buf lines = BUF_INIT;
    struct errs errs = {0}, warnings = {0};
    enum overlap verdict = OVERLAP_ALLOWED;
    write_change(s, &lines);
    struct change *c = world_change(w, buf_cstr(&lines));
    struct intent *after = intent_fork(w->in);
    intent_apply(after, c);
    rules_check(
        w->in, after, w->ledger, c->ops, c->ops_n, &(struct rules_options){0}, &errs, &warnings);
    for (size_t i = 0; i < warnings.n; i++)
        verdict = strstr(warnings.v[i].what, " overlaps ") ? OVERLAP_WARNED : verdict;
    for (size_t i = 0; i < errs.n; i++) {
        if (errs.v[i].code != ERR_ADDRESS_TAKEN && !strstr(errs.v[i].what, " overlaps "))
            fail_msg("%s%s", buf_cstr(&lines), errs.v[i].what);
        verdict = OVERLAP_REFUSED;
    }
    intent_free(after);
    if (s->added == 1 || s->uses[0] != ADDRESS_SUBNET || s->uses[1] != ADDRESS_SUBNET)
        world_accept(w, c); /* the ledger grants only one of two subnets */
    change_free(c);
    errs_done(&errs);
    errs_done(&warnings);
    buf_done(&lines);
    return verdict;
}

/* A gateway comes with the exit's subnet. */
static enum overlap expected(enum address_use a, enum address_use b)
{
    enum overlap worst = address_uses_overlap(a, b);
    if (a == ADDRESS_EXIT_GATEWAY && address_uses_overlap(ADDRESS_EXIT_SUBNET, b) > worst)
        worst = address_uses_overlap(ADDRESS_EXIT_SUBNET, b);
    if (b == ADDRESS_EXIT_GATEWAY && address_uses_overlap(a, ADDRESS_EXIT_SUBNET) > worst)
        worst = address_uses_overlap(a, ADDRESS_EXIT_SUBNET);
    return worst;
}

/* No route and no peer's subnet is in effect beside a use that ranks above it. */
static void check_precedence(const struct world *w)
{
    struct address_table t;
    router_addresses(w->in, intent_find(w->in, KIND_ROUTER, "acme", NULL, NULL), &t);
    for (const struct address_entry *a = t.v; a < VEC_END(&t); a++) {
        bool has_rival = false;
        for (const struct address_entry *b = t.v; b < a; b++)
            has_rival |= b->use <= a->use && prefixes_overlap(&a->prefix, &b->prefix) &&
                         address_uses_overlap(a->use, b->use) == OVERLAP_REFUSED;
        if (a->use == ADDRESS_GUEST_ROUTE || a->use == ADDRESS_PEER_SUBNET)
            assert_int_equal(a->is_inactive, has_rival);
    }
    free(t.v);
}

static void try_pair(enum address_use first, enum address_use second, bool at_once)
{
    struct world w;
    world_open(&w);
    world_do(&w, base);
    if (!at_once)
        assert_int_equal(
            verdict_of(&w, &(struct scenario){{first, second}, 0, 1}), OVERLAP_ALLOWED);
    const struct scenario s = {{first, second}, at_once ? 0 : 1, at_once ? 3 : 2};
    const enum overlap got = verdict_of(&w, &s);
    if (got != expected(first, second))
        fail_msg("uses %d and %d%s: verdict %d", first, second, at_once ? " at once" : "", got);
    check_precedence(&w);
    world_close(&w);
}

static void test_every_pair_of_uses(void **state)
{
    (void)state;
    for (enum address_use first = 0; first < ADDRESS_USES; first++)
        for (enum address_use second = 0; second < ADDRESS_USES; second++) {
            try_pair(first, second, false);
            try_pair(first, second, true);
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_every_pair_of_uses)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
