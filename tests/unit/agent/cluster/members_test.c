/* Who is a member, and how many one may let in. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "agent/cluster/members.h"
#include "base/mem.h"

static const cluster_id cluster = {{1}};

/* A change of this node that lets in n others, whose keys are numbers from `first` on. */
static void lets_in(struct members *l, uint8_t by, uint32_t first, uint32_t n)
{
    struct change *c = change_new();
    c->cluster = cluster;
    c->origin = (node_id){{by}};
    for (uint32_t i = first; i < first + n; i++) {
        struct key_public key = {{0}};
        struct object *o = MEM_NEW(struct object);
        memcpy(key.b, &i, sizeof(i));
        o->kind = KIND_NODE;
        o->name = mem_strdup("invented");
        o->spec = value_map();
        value_set_text(o->spec, "key", ID_TEXT(&key));
        change_add_put(c, o, NULL, 0);
    }
    members_note(l, c);
    change_free(c);
}

/* Whatever one member writes, there is room for those that others let in. */
static void no_member_alone_fills_the_table(void **state)
{
    (void)state;
    struct members l = {0};
    const node_id liar = {{2}}, other = {{3}}, founder = {{1}};
    lets_in(&l, 2, 1, GOSSIP_MEMBERS_MAX + 10);
    assert_int_equal(l.n, MEMBERS_BY_ONE_MAX);
    assert_false(members_may_let_in(&l, &liar, &cluster));
    assert_true(members_may_let_in(&l, &other, &cluster));
    lets_in(&l, 3, 100000, 5);
    assert_int_equal(l.n, MEMBERS_BY_ONE_MAX + 5);
    lets_in(&l, 1, 200000, GOSSIP_MEMBERS_MAX);
    assert_int_equal(l.n, GOSSIP_MEMBERS_MAX);
    assert_false(members_may_let_in(&l, &founder, &cluster));
    members_done(&l);
}

/* The node with this number as its key. */
static node_id numbered(uint32_t number)
{
    struct key_public key = {{0}};
    node_id id;
    memcpy(key.b, &number, sizeof(number));
    crypto_digest(id.b, sizeof(id.b), key.b, sizeof(key.b));
    return id;
}

/* Change `seq` of this node lets in the one with that number. */
static void lets_one_in(struct members *l, const node_id *by, uint64_t seq, uint32_t number)
{
    struct change *c = change_new();
    struct key_public key = {{0}};
    struct object *o = MEM_NEW(struct object);
    memcpy(key.b, &number, sizeof(number));
    c->cluster = cluster;
    c->origin = *by;
    c->seq = seq;
    o->id = (object_id){{(uint8_t)number, (uint8_t)seq}};
    o->kind = KIND_NODE;
    o->name = mem_strdup("one");
    o->spec = value_map();
    value_set_text(o->spec, "key", ID_TEXT(&key));
    change_add_put(c, o, NULL, 0);
    memcpy(c->ops[0].rev.b, o->id.b, sizeof(o->id.b));
    members_note(l, c);
    change_free(c);
}

/* Node 2 is removed, and what it said from its change 6 on does not count: so nothing does of whom
 * it let in then, nor of whom those let in, whatever they have said since. */
static void who_was_let_in_too_late_is_left_out(void **state)
{
    (void)state;
    struct members l = {0};
    struct ledger *g = ledger_new();
    const node_id founder = {{1}};
    const node_id n2 = numbered(2), n3 = numbered(3), n4 = numbered(4), n5 = numbered(5);
    struct slot s = {.number = 1, .granted = true};
    struct removal r = {.node = n2};
    lets_one_in(&l, &n4, 1, 5);
    lets_one_in(&l, &n2, 6, 4);
    lets_one_in(&l, &n2, 5, 3);
    lets_one_in(&l, &n4, 2, 4); /* itself, again */
    lets_one_in(&l, &founder, 1, 2);
    assert_false(members_leave_out(&l, g, &founder));
    r.limits = MEM_NEW(struct stream_limit);
    *r.limits = (struct stream_limit){0, 5};
    r.limits_n = r.limits_cap = 1;
    VEC_PUSH(&s.removals, r);
    assert_int_equal(members_left_out(&l, g, &s, &n4), 1);
    assert_int_equal(ledger_apply(g, &s, NULL), 0);
    assert_true(members_leave_out(&l, g, &founder));
    assert_false(members_leave_out(&l, g, &founder));
    assert_true(ledger_stream_limit(g, &n3, 0) == UINT64_MAX);
    assert_int_equal(ledger_stream_limit(g, &n4, 0), 0);
    assert_int_equal(ledger_stream_limit(g, &n5, 0), 0);
    assert_int_equal(ledger_removed_by(g, &n5), 1);
    lets_one_in(&l, &n3, 1, 4); /* somebody who is in, and had not heard of it */
    assert_true(members_leave_out(&l, g, &founder));
    assert_true(ledger_stream_limit(g, &n5, 0) == UINT64_MAX);
    slot_done(&s);
    ledger_free(g);
    members_done(&l);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_member_alone_fills_the_table),
        cmocka_unit_test(who_was_let_in_too_late_is_left_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
