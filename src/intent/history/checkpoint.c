/* checkpoint.c: the table of heads, and the bytes of a checkpoint. */
#include "intent/history/checkpoint.h"

#include <stdlib.h>

#include "base/mem.h"
#include "schema/codec/pack.h"

static const uint64_t NUMBER_MAX = UINT64_C(1) << 46; /* the sum over all heads fits 63 bits */

void checkpoint_done(struct checkpoint *k)
{
    free(k->heads.v);
    free(k->pieces.v);
    buf_done(&k->receipts);
    *k = (struct checkpoint){0};
}

/* --- heads --- */

static int head_cmp(const struct head *h, const node_id *origin, uint64_t stream)
{
    int order = ID_CMP(&h->at.origin, origin);
    return order ? order : (h->at.stream > stream) - (h->at.stream < stream);
}

/* The first head that is not before this stream. */
static size_t head_place(const struct checkpoint *k, const node_id *origin, uint64_t stream)
{
    size_t low = 0, high = k->heads.n;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (head_cmp(&k->heads.v[middle], origin, stream) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

const struct head *checkpoint_head(
    const struct checkpoint *k, const node_id *origin, uint64_t stream)
{
    size_t at = head_place(k, origin, stream);
    return at < k->heads.n && !head_cmp(&k->heads.v[at], origin, stream) ? &k->heads.v[at] : NULL;
}

uint64_t checkpoint_seq(const struct checkpoint *k, const node_id *origin, uint64_t stream)
{
    const struct head *h = checkpoint_head(k, origin, stream);
    return h ? h->at.seq : 0;
}

void checkpoint_set(struct checkpoint *k, const struct head *h)
{
    size_t at = head_place(k, &h->at.origin, h->at.stream);
    if (!checkpoint_head(k, &h->at.origin, h->at.stream)) {
        VEC_PUSH(&k->heads, *h);
        memmove(k->heads.v + at + 1, k->heads.v + at, (k->heads.n - 1 - at) * sizeof(*h));
    }
    k->heads.v[at] = *h;
}

uint64_t checkpoint_changes(const struct checkpoint *k)
{
    uint64_t n = 0;
    for (size_t i = 0; i < k->heads.n; i++)
        n += k->heads.v[i].at.seq;
    return n;
}

bool checkpoint_follows(const struct checkpoint *k, const struct checkpoint *before)
{
    for (size_t i = 0; i < before->heads.n; i++) {
        const struct head *was = &before->heads.v[i];
        const struct head *is = checkpoint_head(k, &was->at.origin, was->at.stream);
        if (!is || is->at.seq < was->at.seq ||
            (is->at.seq == was->at.seq && (!ID_EQ(&is->id, &was->id) || is->hlc != was->hlc)))
            return false;
    }
    return k->slot >= before->slot && checkpoint_changes(k) > checkpoint_changes(before);
}

/* --- pieces and receipts --- */

const struct piece *checkpoint_slot(const struct checkpoint *k, uint64_t number)
{
    for (size_t i = 0; i < k->slots_n; i++)
        if (k->pieces.v[i].slot == number)
            return &k->pieces.v[i];
    return NULL;
}

bool piece_is(const struct piece *x, const uint8_t *p, size_t n)
{
    snapshot_hash hash;
    struct slot s = {0};
    if (n == 0 || (x->slot ? slot_decode(p, n, &s, NULL) < 0 : n > SNAPSHOT_PART_BYTES))
        return false;
    if (x->slot) /* nodes may hold it with different votes */
        slot_hash(&s, hash.b);
    else
        crypto_digest(hash.b, HASH_BYTES, p, n);
    bool is = s.number == x->slot && ID_EQ(&hash, &x->hash);
    slot_done(&s);
    return is;
}

void checkpoint_receipt(
    const struct checkpoint *k, const struct key_secret *key, uint8_t ret[RECEIPT_BYTES])
{
    static const char context[] = "kar receipt 1";
    uint8_t message[sizeof(context) + HASH_BYTES];
    memcpy(message, context, sizeof(context));
    memcpy(message + sizeof(context), k->hash.b, HASH_BYTES);
    crypto_mac(ret, RECEIPT_BYTES, key->b, sizeof(key->b), message, sizeof(message));
}

bool checkpoint_has_receipt(const struct checkpoint *k, const struct key_secret *key)
{
    uint8_t own[RECEIPT_BYTES];
    checkpoint_receipt(k, key, own);
    for (size_t at = 0; at + RECEIPT_BYTES <= k->receipts.n; at += RECEIPT_BYTES)
        if (crypto_equal(own, k->receipts.p + at, RECEIPT_BYTES))
            return true;
    return false;
}

static const char SIGNATURE_CONTEXT[] = "kar checkpoint 1";

struct statement {
    uint8_t b[sizeof(SIGNATURE_CONTEXT) + HASH_BYTES];
};

static struct statement statement_of(const struct checkpoint *k)
{
    struct statement s;
    memcpy(s.b, SIGNATURE_CONTEXT, sizeof(SIGNATURE_CONTEXT));
    memcpy(s.b + sizeof(SIGNATURE_CONTEXT), k->hash.b, HASH_BYTES);
    return s;
}

void checkpoint_sign(
    const struct checkpoint *k, const struct key_secret *key, uint8_t ret[SIGNATURE_BYTES])
{
    const struct statement s = statement_of(k);
    crypto_sign_message(key, s.b, sizeof(s.b), ret);
}

bool checkpoint_is_signed_by(const struct checkpoint *k, const struct key_public *key)
{
    const struct statement s = statement_of(k);
    for (size_t back = SIGNATURE_BYTES;
         back <= k->receipts.n && back <= CHECKPOINT_SIGNATURES_BYTES; back += SIGNATURE_BYTES)
        if (crypto_verify(key, s.b, sizeof(s.b), k->receipts.p + k->receipts.n - back))
            return true;
    return false;
}

/* --- bytes --- */

void checkpoint_encode(const struct checkpoint *k, struct buf *ret)
{
    pack_array(ret, 8);
    pack_uint(ret, CHECKPOINT_FORMAT);
    pack_array(ret, k->heads.n);
    for (size_t i = 0; i < k->heads.n; i++) {
        const struct head *h = &k->heads.v[i];
        pack_array(ret, 5);
        pack_bin(ret, h->at.origin.b, ID_BYTES);
        pack_uint(ret, h->at.stream);
        pack_uint(ret, h->at.seq);
        pack_bin(ret, h->id.b, HASH_BYTES);
        pack_uint(ret, h->hlc);
    }
    pack_uint(ret, k->slot);
    pack_bin(ret, k->slot_hash.b, HASH_BYTES);
    pack_bin(ret, k->proposer.b, ID_BYTES);
    pack_array(ret, k->pieces.n);
    for (size_t i = 0; i < k->pieces.n; i++) {
        pack_array(ret, 2);
        pack_uint(ret, k->pieces.v[i].slot);
        pack_bin(ret, k->pieces.v[i].hash.b, HASH_BYTES);
    }
    pack_uint(ret, k->ledger_at);
    pack_uint(ret, k->bytes);
    buf_add(ret, k->receipts.p, k->receipts.n);
}

static void heads_decode(struct unpack *u, struct checkpoint *k)
{
    for (size_t i = 0, n = unpack_array(u, CHECKPOINT_HEADS_MAX); i < n && !u->bad; i++) {
        struct head h = {0};
        unpack_array_of(u, 5);
        unpack_id(u, h.at.origin.b, ID_BYTES);
        h.at.stream = unpack_uint(u);
        h.at.seq = unpack_uint(u);
        unpack_id(u, h.id.b, HASH_BYTES);
        h.hlc = unpack_uint(u);
        u->bad |= ID_IS_ZERO(&h.at.origin) || h.at.seq == 0 || h.at.seq > NUMBER_MAX ||
                  (i && head_cmp(&k->heads.v[i - 1], &h.at.origin, h.at.stream) >= 0);
        VEC_PUSH(&k->heads, h);
    }
}

static void pieces_decode(struct unpack *u, struct checkpoint *k)
{
    for (size_t i = 0, n = unpack_array(u, CHECKPOINT_PIECES_MAX); i < n && !u->bad; i++) {
        struct piece x = {0};
        unpack_array_of(u, 2);
        x.slot = unpack_uint(u);
        unpack_id(u, x.hash.b, HASH_BYTES);
        if (x.slot)
            u->bad |= k->slots_n++ != i || x.slot > k->slot ||
                      (i && x.slot <= k->pieces.v[i - 1].slot);
        VEC_PUSH(&k->pieces, x);
    }
}

int checkpoint_decode(const uint8_t *p, size_t n, struct checkpoint *ret)
{
    struct unpack u = {p, n, n > CHECKPOINT_BYTES_MAX};
    struct checkpoint k = {0};
    unpack_array_of(&u, 8);
    uint64_t format = unpack_uint(&u);
    heads_decode(&u, &k);
    k.slot = unpack_uint(&u);
    unpack_id(&u, k.slot_hash.b, HASH_BYTES);
    unpack_id(&u, k.proposer.b, ID_BYTES);
    pieces_decode(&u, &k);
    uint64_t ledger_at = unpack_uint(&u), bytes = unpack_uint(&u);
    if (u.bad || format != CHECKPOINT_FORMAT || !k.heads.n || k.slot > NUMBER_MAX ||
        bytes >= UINT32_MAX || ledger_at > bytes || u.n % RECEIPT_BYTES ||
        k.pieces.n - k.slots_n != (bytes + SNAPSHOT_PART_BYTES - 1) / SNAPSHOT_PART_BYTES) {
        checkpoint_done(&k);
        return -ERR_SYNTAX;
    }
    k.ledger_at = (uint32_t)ledger_at;
    k.bytes = (uint32_t)bytes;
    crypto_digest(k.hash.b, HASH_BYTES, p, n - u.n);
    buf_add(&k.receipts, u.p, u.n);
    *ret = k;
    return 0;
}
