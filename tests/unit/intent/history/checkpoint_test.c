/* checkpoint_test.c: checkpoints, remnants and the dumped ledger, each by itself. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "intent/history/checkpoint.h"
#include "test_change.h"

/* Streams 1 and 2 of one node up to 5 and 7; slots 2 and 4 of 9 stay; two parts. */
static struct checkpoint sample(void)
{
    static const uint64_t slots[] = {2, 4, 0, 0};
    struct checkpoint k = {
        .slot = 9, .slots_n = 2, .ledger_at = 10, .bytes = SNAPSHOT_PART_BYTES + 1};
    checkpoint_set(&k, &(struct head){.at = {{{1}}, 2, 7}});
    checkpoint_set(&k, &(struct head){.at = {{{1}}, 1, 5}});
    for (size_t i = 0; i < ARRAY_LEN(slots); i++)
        VEC_PUSH(&k.pieces, (struct piece){.slot = slots[i]});
    return k;
}

/* Replaces it by what another node would read. */
static bool decodes(struct checkpoint *k)
{
    struct buf b = BUF_INIT;
    checkpoint_encode(k, &b);
    checkpoint_done(k);
    int r = checkpoint_decode(b.p, b.n, k);
    buf_done(&b);
    return r == 0;
}

#define REFUSED(damage) (k = sample(), damage, assert_false(decodes(&k)))

static void only_consistent_checkpoints_decode(void **state)
{
    (void)state;
    struct checkpoint k = sample();
    assert_true(decodes(&k));
    assert_int_equal(checkpoint_changes(&k), 12);
    assert_int_equal(checkpoint_seq(&k, &(node_id){{1}}, 1), 5);
    assert_int_equal(checkpoint_seq(&k, &(node_id){{2}}, 1), 0);
    assert_true(checkpoint_slot(&k, 4) && !checkpoint_slot(&k, 3) && !checkpoint_slot(&k, 0));
    checkpoint_done(&k);
    REFUSED(k.heads.n = 0);
    REFUSED(k.heads.v[0].at.stream = 2);
    REFUSED(k.heads.v[0].at.origin.b[0] = 0);
    REFUSED(k.heads.v[0].at.seq = 0);
    REFUSED(k.heads.v[0].at.seq = UINT64_MAX);
    REFUSED(k.slot = 3);
    REFUSED(k.pieces.v[1].slot = 2);
    REFUSED((k.pieces.v[0].slot = 0, k.pieces.v[2].slot = 5));
    REFUSED(k.bytes += SNAPSHOT_PART_BYTES);
    REFUSED(k.ledger_at = k.bytes + 1);
    REFUSED(buf_add_byte(&k.receipts, 0));
}

static void a_checkpoint_follows_only_forwards(void **state)
{
    (void)state;
    struct checkpoint before = sample(), k = sample();
    assert_false(checkpoint_follows(&k, &before));
    k.heads.v[1].at.seq = 100;
    assert_true(checkpoint_follows(&k, &before));
    k.slot--;
    assert_false(checkpoint_follows(&k, &before));
    k.slot++;
    k.heads.v[0].id.b[0] = 1;
    assert_false(checkpoint_follows(&k, &before));
    k.heads.v[0].at.seq--;
    assert_false(checkpoint_follows(&k, &before));
    checkpoint_done(&k);
    checkpoint_done(&before);
}

static void a_receipt_is_for_one_node_and_one_checkpoint(void **state)
{
    (void)state;
    struct test_node one, other;
    struct checkpoint k = sample();
    uint8_t receipts[2][RECEIPT_BYTES] = {{0}};
    test_node_make(&one, 1);
    test_node_make(&other, 2);
    assert_true(decodes(&k));
    checkpoint_receipt(&k, &one.sec, receipts[1]);
    buf_add(&k.receipts, receipts, sizeof(receipts));
    assert_true(decodes(&k) && checkpoint_has_receipt(&k, &one.sec));
    assert_false(checkpoint_has_receipt(&k, &other.sec));
    k.pieces.v[3].hash.b[0] = 1;
    assert_true(decodes(&k) && !checkpoint_has_receipt(&k, &one.sec));
    checkpoint_done(&k);
}

static void a_piece_is_known_by_its_hash(void **state)
{
    (void)state;
    struct slot s = {.number = 2, .granted = true};
    struct piece slot = {.slot = 2}, part = {0};
    struct buf b = BUF_INIT;
    slot_hash(&s, slot.hash.b);
    slot_encode(&s, &b);
    crypto_digest(part.hash.b, HASH_BYTES, b.p, b.n);
    assert_true(piece_is(&slot, b.p, b.n) && piece_is(&part, b.p, b.n));
    assert_false(piece_is(&slot, b.p, b.n - 1) || piece_is(&part, b.p, b.n - 1));
    slot.slot++;
    assert_false(piece_is(&slot, b.p, b.n));
    buf_done(&b);
}

/* Of three operations the first is gone, and the second is not live. */
static void a_remnant_keeps_ids_and_ranks(void **state)
{
    (void)state;
    struct op_note notes[] = {{.index = 1}, {.index = 2, .live = true, .created = 77}};
    struct intent *in = intent_new();
    struct buf b = BUF_INIT;
    struct test_node n;
    test_node_make(&n, 1);
    struct change *c = test_change_begin(&n, 1000), *back;
    for (int i = 0; i < 3; i++)
        change_add_put(c, test_object(KIND_SWITCH, what("s%d", i), "n1", "{}"), NULL, 0);
    struct change kept = *test_change_end(&n, c);
    kept.ops++;
    kept.ops_signed = kept.ops_n--;
    kept.notes = notes;
    remnant_encode(&kept, &b);
    assert_int_equal(change_decode(b.p, b.n, &back, NULL), -ERR_SYNTAX);
    assert_int_equal(remnant_decode(b.p, b.n, &back, NULL), 0);
    assert_true(ID_EQ(&back->id, &c->id));
    intent_apply(in, back);
    assert_true(intent_count(in) == 1 && intent_superseded(in, &back->ops[0]));
    assert_int_equal(intent_entry(in, &c->ops[2].object->id)->created, 77);
    for (notes[1].index = 1; notes[1].index <= 3; notes[1].index += 2) {
        buf_clear(&b);
        remnant_encode(&kept, &b);
        assert_int_equal(remnant_decode(b.p, b.n, &back, NULL), -ERR_SYNTAX);
    }
    buf_done(&b);
    intent_free(in);
    change_free(back);
    change_free(c);
}

/* Slot n grants change n the VNI n; the last one also removes a node. */
static void a_dumped_ledger_goes_on(void **state)
{
    (void)state;
    enum { SLOTS = 100 };
    struct ledger *l = ledger_new(), *back = ledger_new();
    struct buf b = BUF_INIT;
    struct slot s;
    change_id last;
    for (uint8_t n = 1; n <= SLOTS; n++) {
        ledger_next(l, &s);
        s.change.b[0] = n;
        VEC_PUSH(&s.claims, ((struct claim){CLAIM_VNI, mem_printf("%u", n), {{n}}}));
        if (n == SLOTS) {
            VEC_PUSH(&s.removals, (struct removal){.node = {{9}}});
            ledger_restore_members(back, &s);
            slot_hash(&s, last.b);
        }
        assert_int_equal(ledger_apply(l, &s, NULL), 0);
        slot_done(&s);
    }
    ledger_forget(l, &(change_id){{1}});
    for (struct ledger_cursor at = {0}; ledger_dump(l, &at, &b); buf_clear(&b)) {
        assert_int_equal(ledger_restore(back, b.p, b.n - 1), -ERR_SYNTAX);
        assert_int_equal(ledger_restore(back, b.p, b.n), 0);
    }
    ledger_resume(back, SLOTS, &last, &(node_id){{0}});
    ledger_next(l, &s);
    ledger_exchange(l, back);
    ledger_free_big(back);
    assert_int_equal(ledger_apply(l, &s, NULL), 0);
    for (uint8_t n = 1; n <= SLOTS; n++) {
        const struct decision *d = ledger_decision(l, &(change_id){{n}});
        assert_true(n == 1 ? !d : d->slot == n && d->granted);
        assert_int_equal(ledger_vni(l, &(object_id){{n}}), n);
    }
    assert_int_equal(ledger_removed_by(l, &(node_id){{9}}), SLOTS);
    ledger_free(l);
    buf_done(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_consistent_checkpoints_decode),
        cmocka_unit_test(a_checkpoint_follows_only_forwards),
        cmocka_unit_test(a_receipt_is_for_one_node_and_one_checkpoint),
        cmocka_unit_test(a_piece_is_known_by_its_hash),
        cmocka_unit_test(a_remnant_keeps_ids_and_ranks),
        cmocka_unit_test(a_dumped_ledger_goes_on),
    };
    return crypto_init() < 0 || cmocka_run_group_tests(tests, NULL, NULL);
}
