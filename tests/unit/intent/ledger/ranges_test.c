/* ranges_test.c: claims on subnets and addresses, their slots, and how they are chosen. */
#include "world.h"

#include "base/rng.h"
#include "intent/kinds/assign.h"
#include "intent/ledger/claim_range.h"

/* --- claims --- */

/* The slot as another node reads it. */
static int reread(const struct slot *s, struct slot *ret)
{
    struct buf b = BUF_INIT;
    slot_encode(s, &b);
    int r = slot_decode(b.p, b.n, ret, NULL);
    buf_done(&b);
    return r;
}

static void apply_claim(struct ledger *l, bool frees, const struct claim *c)
{
    struct claim copy = *c;
    struct slot s, read;
    ledger_next(l, &s);
    *(frees ? &s.freed : &s.claims) = (struct claims){&copy, 1, 1};
    assert_int_equal(reread(&s, &read), 0);
    assert_int_equal(slot_format(&read), SLOT_FORMAT_RANGES);
    assert_int_equal(ledger_apply(l, &read, NULL), 0);
    slot_done(&read);
}

static struct ledger *through_a_snapshot(struct ledger *taken)
{
    struct ledger *l = ledger_new();
    struct buf b = BUF_INIT;
    for (struct ledger_cursor at = {0}; ledger_dump(taken, &at, &b); buf_clear(&b))
        assert_int_equal(ledger_restore(l, b.p, b.n), 0);
    assert_true(ledger_has_ranges(l));
    buf_done(&b);
    ledger_free(taken);
    return l;
}

/* Against a model that has the holder of each /24 of 10.0.0.0/18, in two scopes. */
static void overlapping_subnets_are_never_held(void **state)
{
    enum { BLOCKS = 64 };
    struct {
        uint8_t holder, first, len;
    } model[2][BLOCKS] = {0};
    struct ledger *l = ledger_new();
    struct rng rng;
    (void)state;
    rng_seed(&rng, 1);
    assert_false(ledger_has_ranges(l));
    for (unsigned step = 1; step <= 3000; step++) {
        unsigned scope = (unsigned)rng_below(&rng, 2), bits = (unsigned)rng_below(&rng, 4);
        unsigned first = (unsigned)rng_below(&rng, BLOCKS) >> bits << bits, n = 1U << bits;
        uint8_t holder = (uint8_t)(1 + rng_below(&rng, 2)), len = (uint8_t)(24 - bits), rival = 0;
        char *key = mem_printf("%s 10.0.%u.0/%u", scope ? "cluster" : "r1", first, len);
        const struct claim c = {CLAIM_SUBNET, key, {{holder}}};
        for (unsigned i = first + n; i-- > first;)
            rival = model[scope][i].holder ? model[scope][i].holder : rival;
        const struct claim *held = ledger_claim_rival(l, CLAIM_SUBNET, key, NULL);
        assert_int_equal(held ? held->holder.b[0] : 0, rival);
        bool frees = rival == holder && model[scope][first].first == first &&
                     model[scope][first].len == len;
        apply_claim(l, frees, &c);
        for (unsigned i = first; (frees || !rival) && i < first + n; i++) {
            model[scope][i].holder = frees ? 0 : holder;
            model[scope][i].first = (uint8_t)first;
            model[scope][i].len = frees ? 0 : len;
        }
        free(key);
        l = step % 500 ? l : through_a_snapshot(l);
    }
    ledger_free(l);
}

static void malformed_keys_are_no_slot(void **state)
{
    static const struct {
        enum claim_type type;
        const char *key;
    } cases[] = {
        {CLAIM_SUBNET, "10.0.0.0/24"},
        {CLAIM_SUBNET, "cluster 10.0.0.1/24"},
        {CLAIM_SUBNET, "cluster FD00::/64"},
        {CLAIM_SUBNET, "cluster 10.0.0.0/24 n1"},
        {CLAIM_ADDRESS, "cluster 10.0.0.1"},
        {CLAIM_ADDRESS, "cluster 10.0.0.1 n1 n2"},
        {CLAIM_ADDRESS, "cluster fd00:0::1 n1"},
        {CLAIM_ADDRESS, "cluster 1111111111111111111111111111111111111111111111111111111 n1"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct claim c = {cases[i].type, (char *)cases[i].key, {{1}}};
        struct slot s = {.number = 1, .granted = true, .claims = {&c, 1, 1}}, read;
        assert_int_equal(reread(&s, &read), -ERR_SYNTAX);
    }
}

static void expect_refusal(
    struct world *w, const struct change *c, const char *what_, const char *why_)
{
    struct slot s, read;
    struct err e;
    assert_true(ledger_decide(w->ledger, w->in, c, &s));
    assert_false(s.granted);
    assert_int_equal(reread(&s, &read), 0);
    assert_int_equal(refusal_explain(&read.refusal, w->in, c, &e), -ERR_ADDRESS_TAKEN);
    assert_non_null(strstr(e.what, what_));
    assert_non_null(strstr(e.why, why_));
    slot_done(&s);
    slot_done(&read);
}

static void refused(struct world *w, const char *lines, const char *what_, const char *why_)
{
    struct change *c = world_change(w, lines);
    expect_refusal(w, c, what_, why_);
    change_free(c);
}

static void a_refusal_names_the_holder(void **state)
{
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, "overlay red subnet=10.8.0.0/23");
    refused(&w, "overlay blue subnet=10.8.1.0/24", "10.8.1.0/24", "overlay n1/red");
    refused(&w, "overlay blue subnet=10.0.0.0/8", "10.0.0.0/8", "overlay n1/red");
    refused(&w, "overlay a subnet=fd00::/64\noverlay b subnet=fd00::/64", "fd00::/64", "n1/a");
    world_do(&w, "set overlay red subnet=10.8.0.0/24\noverlay blue subnet=10.8.1.0/24");
    world_do(&w, "delete overlay red\ndelete overlay blue\noverlay green subnet=10.8.0.0/16");

    /* Concurrent edits of one object give one address to two nodes. */
    world_do(&w, "switch lan nodes=n1,n2 address_pool=10.1.0.0/24");
    struct change *late = world_change_by(&w, 1, "set switch lan assigned=n2=10.1.0.1/24");
    world_do(&w, "set switch lan assigned=n1=10.1.0.1/24");
    expect_refusal(&w, late, "10.1.0.1", "switch lan");
    change_free(late);
    world_close(&w);
}

/* --- choosing --- */

/* Makes the change as an agent does, and compares a field of its last object. */
static void assigns(struct world *w, const char *lines, const char *field, const char *json)
{
    struct change *c = change_new();
    struct key_public pub;
    struct key_secret sec;
    struct buf b = BUF_INIT;
    char *copy = mem_strdup(lines), *rest = copy;
    for (char *line; (line = strsep(&rest, "\n"));)
        world_line(w->in, c, line);
    struct assigner *x = assigner_new(w->in, w->ledger, c);
    for (size_t i = 0; i < c->ops_n; i++)
        if (c->ops[i].type == OP_PUT && pools_are_used(c->ops[i].object))
            assigner_fill(x, i, intent_get(w->in, &c->ops[i].object->id), true);
    assigner_free(x);
    const struct value *v = value_get(c->ops[c->ops_n - 1].object->spec, field);
    if (v)
        value_to_json(v, 0, &b);
    for (size_t i = 0; i < b.n; i++)
        b.p[i] = b.p[i] == '"' ? '\'' : b.p[i];
    assert_string_equal(buf_cstr(&b), json);
    crypto_keypair_from_seed((uint8_t[32]){9}, &pub, &sec);
    c->stream = c->seq = 1;
    c->hlc = (hlc)++w->wall << 16;
    assert_int_equal(change_seal(c, &sec, NULL), 0);
    world_accept(w, c);
    change_free(c);
    buf_done(&b);
    free(copy);
}

static void addresses_are_free_and_stable(void **state)
{
    struct address_pool p;
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, "route r to=10.7.0.0/16 via=10.1.0.2%eth1\nset node n3 addresses=10.1.0.4:9000");
    assigns(&w,
        "nic eth2 address=10.1.0.3/24\nswitch lan nodes=n2,n3 address_pool=10.1.0.0/24 "
        "gateway=10.1.0.1",
        "assigned", "{'n2':['10.1.0.5/24'],'n3':['10.1.0.6/24']}");
    assigns(&w, "set switch lan nodes=n1,n3", "assigned", /* n2 may still have .5 */
        "{'n1':['10.1.0.7/24'],'n3':['10.1.0.6/24']}");
    assigns(&w, "set switch lan nodes=n1,n2,n3 address=n3=10.1.0.99/24", "assigned",
        "{'n1':['10.1.0.7/24'],'n2':['10.1.0.5/24']}");
    assigns(&w, "set switch lan gateway=10.1.0.7 address_pool=10.1.0.0/23,fd00::/64", "assigned",
        "{'n1':['10.1.0.1/23','fd00::1/64'],'n2':['10.1.0.5/23','fd00::2/64']}");
    assigns(&w, "loopback lo0 nodes=rack=b address_pool=10.2.0.0/30 assigned=n3=10.2.0.1/32",
        "assigned", "{'n2':['10.2.0.2/32'],'n3':['10.2.0.1/32']}");
    assigns(&w, "set node n1 labels=rack=b\nset loopback lo0", "assigned",
        "{'n2':['10.2.0.2/32'],'n3':['10.2.0.1/32']}");
    const struct object *o = intent_find(w.in, KIND_LOOPBACK, "lo0", NULL, NULL);
    assert_true(pools_lack(o, "n1", &p) && pool_is_exhausted(w.in, &p));
    assert_false(pools_lack(o, "n2", NULL));
    assigns(&w, "set node n2 labels=rack=a\nset loopback lo0", "assigned",
        "{'n1':['10.2.0.2/32'],'n3':['10.2.0.1/32']}");
    assigns(&w, "set loopback lo0 address_pool=", "assigned", "");
    assert_null(ledger_claim_owner(w.ledger, CLAIM_ADDRESS, "cluster 10.2.0.1 n3"));
    world_close(&w);
}

static void automatic_subnets_avoid_what_is_used(void **state)
{
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, "overlay first subnet=10.8.0.0/24\nnic eth1 address=10.8.1.7/24");
    assigns(&w,
        "set cluster kar subnet_pool=10.8.0.0/22,fd00:1::/64\n"
        "route r to=10.0.0.0/8 via=10.8.2.1\noverlay a subnet=auto",
        "assigned_subnet", "['10.8.3.0/24','fd00:1::/64']");
    assigns(&w, "overlay b subnet=auto", "assigned_subnet", "");
    assigns(&w, "set cluster kar subnet_pool=\nset overlay a ttl=9", "assigned",
        "{'n1':['10.8.3.1/24','fd00:1::1/64']}");
    assigns(&w, "overlay c subnet=auto,fd00:2::/64 assigned_subnet=10.77.0.0/24", "assigned",
        "{'n1':['fd00:2::1/64','10.77.0.1/24']}");
    assigns(&w, "overlay d subnet=auto,fd00:3::/64 assigned_subnet=10.77.0.0/24", "assigned_subnet",
        "['10.212.240.0/24']");
    world_close(&w);
}

static void automatic_subnets_take_host_networks_last(void **state)
{
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, "set cluster kar subnet_pool=10.8.0.0/20\n"
                 "set node n1 host_subnets=10.8.8.0/22,10.8.12.0/23,10.8.14.0/24\n"
                 "route site to=10.0.0.0/8 via=192.0.2.1");
    assigns(&w, "route storage to=10.8.0.0/21 via=192.0.2.1\noverlay a subnet=auto",
        "assigned_subnet", "['10.8.15.0/24']");
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(overlapping_subnets_are_never_held),
        cmocka_unit_test(malformed_keys_are_no_slot),
        cmocka_unit_test(a_refusal_names_the_holder),
        cmocka_unit_test(addresses_are_free_and_stable),
        cmocka_unit_test(automatic_subnets_avoid_what_is_used),
        cmocka_unit_test(automatic_subnets_take_host_networks_last),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
