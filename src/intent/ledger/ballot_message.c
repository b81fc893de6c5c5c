/* ballot_message.c: the bytes of ballot messages, and the parts in which they travel. */
#include "intent/ledger/ballot_message.h"

#include "schema/codec/pack.h"

void ballot_message_encode(const struct ballot_message *m, struct buf *ret)
{
    pack_uint(ret, m->kind);
    pack_uint(ret, m->number);
    pack_bin(ret, m->prev, HASH_BYTES);
    pack_bin(ret, m->mine.b, MARK_BYTES);
    pack_bin(ret, m->yours.b, MARK_BYTES);
    pack_bool(ret, m->eligible);
    pack_uint(ret, m->round);
    pack_uint(ret, m->vote_round);
    pack_bin(ret, m->body, m->body_n);
}

bool ballot_message_decode(const uint8_t *p, size_t n, struct ballot_message *ret)
{
    struct unpack u = {p, n, false};
    struct ballot_message m = {0};
    uint64_t kind = unpack_uint(&u);
    m.number = unpack_uint(&u);
    unpack_id(&u, m.prev, HASH_BYTES);
    unpack_id(&u, m.mine.b, MARK_BYTES);
    unpack_id(&u, m.yours.b, MARK_BYTES);
    m.eligible = unpack_bool(&u);
    m.round = unpack_uint(&u);
    m.vote_round = unpack_uint(&u);
    m.body = unpack_bin(&u, SLOT_BYTES_MAX, &m.body_n);
    if (!unpack_end(&u) || kind == BALLOT_NOTHING || kind >= BALLOT_KINDS || m.number == 0 ||
        m.vote_round > m.round || (kind == BALLOT_OFFER && m.body_n == 0) ||
        (kind == BALLOT_VOTE && m.body_n != SIGNATURE_BYTES))
        return false;
    m.kind = (enum ballot_kind)kind;
    *ret = m;
    return true;
}

enum { DIGEST_BYTES = 16 };

/* The last of several parts carries a digest: parts of two messages never make one. */
void ballot_part_encode(const struct buf *whole, size_t offset, struct buf *ret)
{
    uint8_t digest[DIGEST_BYTES];
    bool last = whole->n - offset <= BALLOT_PART_BYTES;
    pack_uint(ret, offset);
    pack_bool(ret, last);
    pack_bin(ret, whole->p + offset, last ? whole->n - offset : BALLOT_PART_BYTES);
    if (last && offset) {
        crypto_digest(digest, sizeof(digest), whole->p, whole->n);
        pack_bin(ret, digest, sizeof(digest));
    }
}

bool ballot_part_take(struct buf *whole, const uint8_t *p, size_t n)
{
    struct unpack u = {p, n, false};
    uint8_t said[DIGEST_BYTES] = {0}, digest[DIGEST_BYTES] = {0};
    size_t part_n = 0;
    uint64_t offset = unpack_uint(&u);
    bool last = unpack_bool(&u);
    const uint8_t *part = unpack_bin(&u, BALLOT_PART_BYTES, &part_n);
    if (last && offset)
        unpack_id(&u, said, sizeof(said));
    if (offset == 0)
        buf_clear(whole);
    if (unpack_end(&u) && offset == whole->n && whole->n + part_n <= BALLOT_BYTES_MAX) {
        buf_add(whole, part, part_n);
        if (last && offset)
            crypto_digest(digest, sizeof(digest), whole->p, whole->n);
        if (memcmp(said, digest, sizeof(digest)) == 0)
            return last;
    }
    buf_done(whole);
    return false;
}
