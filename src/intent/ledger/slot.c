/* slot.c: the bytes of a slot, its hash and its signature.
 *
 *   slot    = array 2: signed part (binary), signature (binary 64)
 *   signed  = array 10: format, number, prev (binary 32), change (binary 32), granted, refusal,
 *             claims, freed, removals, acceptor (binary 16)
 *   refusal = array 0 when granted, else array 2: reason, claim
 *   claim   = array 3: type, key, holder (binary 16)
 *   removal = array 3: node (binary 16), key (binary 32), array of array 2: stream, seq
 *
 * Format 2:
 *
 *   slot    = array 3: signed part (binary), round, array of array 2: place, signature (binary 64)
 *   signed  = array 15: the ten above, origin (binary 16), stream, seq, line,
 *             array of array 2: key (binary 32), seat
 *
 * Format 4 has either layout, and a claim on a subnet or an address.
 *
 * One form only (pack.h), so that equal slots are equal bytes and one hash. */
#include <stdlib.h>
#include <string.h>

#include "base/be64.h"
#include "base/mem.h"
#include "intent/ledger/ledger_inner.h"
#include "schema/codec/pack.h"

/* A signature over a slot is never one over anything else that this key signs. */
static const char slot_context[] = "kar slot 1"; /* signed with its zero byte */
static const char vote_context[] = "kar vote 1";

void claims_add(struct claims *l, enum claim_type type, const char *key, const object_id *holder)
{
    struct claim c = {type, mem_strdup(key), *holder};
    VEC_PUSH(l, c);
}

static void claims_done(struct claims *l)
{
    for (size_t i = 0; i < l->n; i++)
        free(l->v[i].key);
    free(l->v);
}

static void removals_done(struct removals *l)
{
    for (size_t i = 0; i < l->n; i++)
        free(l->v[i].limits);
    free(l->v);
}

void slot_done(struct slot *s)
{
    free(s->refusal.claim.key);
    claims_done(&s->claims);
    claims_done(&s->freed);
    removals_done(&s->removals);
    *s = (struct slot){0};
}

void slot_refuse(struct slot *s, const struct refusal *taken)
{
    struct slot none = {.number = s->number,
        .change = s->change,
        .refusal = *taken,
        .voted = s->voted,
        .at = s->at,
        .line = s->line};
    memcpy(none.prev, s->prev, sizeof(none.prev));
    slot_done(s);
    *s = none;
}

/* --- to bytes --- */

unsigned slot_format(const struct slot *s)
{
    bool ranges = !s->granted && claim_is_range(s->refusal.claim.type);
    for (size_t i = 0; i < s->claims.n; i++)
        ranges |= claim_is_range(s->claims.v[i].type);
    for (size_t i = 0; i < s->freed.n; i++)
        ranges |= claim_is_range(s->freed.v[i].type);
    return ranges ? SLOT_FORMAT_RANGES : s->voted ? SLOT_FORMAT_VOTED : 1;
}

static void claim_encode(const struct claim *c, struct buf *ret)
{
    pack_array(ret, 3);
    pack_uint(ret, c->type);
    pack_text(ret, c->key ? c->key : "");
    pack_bin(ret, c->holder.b, sizeof(c->holder.b));
}

static void claims_encode(const struct claims *l, struct buf *ret)
{
    pack_array(ret, l->n);
    for (size_t i = 0; i < l->n; i++)
        claim_encode(&l->v[i], ret);
}

static void refusal_encode(const struct slot *s, struct buf *ret)
{
    pack_array(ret, s->granted ? 0 : 2);
    if (s->granted)
        return;
    pack_uint(ret, s->refusal.reason);
    claim_encode(&s->refusal.claim, ret);
}

static void removals_encode(const struct removals *l, struct buf *ret)
{
    pack_array(ret, l->n);
    for (size_t i = 0; i < l->n; i++) {
        const struct removal *r = &l->v[i];
        pack_array(ret, 3);
        pack_bin(ret, r->node.b, sizeof(r->node.b));
        pack_bin(ret, r->key.b, sizeof(r->key.b));
        pack_array(ret, r->limits_n);
        for (size_t k = 0; k < r->limits_n; k++) {
            pack_array(ret, 2);
            pack_uint(ret, r->limits[k].stream);
            pack_uint(ret, r->limits[k].seq);
        }
    }
}

void slot_body_encode(const struct slot *s, struct buf *ret)
{
    pack_array(ret, s->voted ? 15 : 10);
    pack_uint(ret, slot_format(s));
    pack_uint(ret, s->number);
    pack_bin(ret, s->prev, sizeof(s->prev));
    pack_bin(ret, s->change.b, sizeof(s->change.b));
    pack_bool(ret, s->granted);
    refusal_encode(s, ret);
    claims_encode(&s->claims, ret);
    claims_encode(&s->freed, ret);
    removals_encode(&s->removals, ret);
    pack_bin(ret, s->acceptor.b, sizeof(s->acceptor.b));
    if (!s->voted)
        return;
    pack_bin(ret, s->at.origin.b, ID_BYTES);
    pack_uint(ret, s->at.stream);
    pack_uint(ret, s->at.seq);
    pack_uint(ret, s->line);
    pack_array(ret, s->acceptors.n);
    for (unsigned i = 0; i < s->acceptors.n; i++) {
        pack_array(ret, 2);
        pack_bin(ret, s->acceptors.v[i].key.b, KEY_PUBLIC_BYTES);
        pack_uint(ret, s->acceptors.v[i].voter_incarnation);
    }
}

static void votes_encode(const struct slot *s, struct buf *ret)
{
    pack_uint(ret, s->round);
    pack_array(ret, s->votes_n);
    for (unsigned i = 0; i < s->votes_n; i++) {
        pack_array(ret, 2);
        pack_uint(ret, s->votes[i].place);
        pack_bin(ret, s->votes[i].signature, SIGNATURE_BYTES);
    }
}

void slot_encode(const struct slot *s, struct buf *ret)
{
    struct buf body = BUF_INIT;
    slot_body_encode(s, &body);
    pack_array(ret, s->voted ? 3 : 2);
    pack_bin(ret, body.p, body.n);
    if (s->voted)
        votes_encode(s, ret);
    else
        pack_bin(ret, s->signature, sizeof(s->signature));
    buf_done(&body);
}

/* --- from bytes --- */

static void claim_decode(struct unpack *u, bool named, struct claim *ret)
{
    unpack_array_of(u, 3);
    uint64_t type = unpack_uint(u);
    ret->key = unpack_text(u, CLAIM_KEY_MAX);
    unpack_id(u, ret->holder.b, sizeof(ret->holder.b));
    if (type > CLAIM_ADDRESS || (named && type < CLAIM_VNI))
        u->bad = true;
    ret->type = (enum claim_type)type;
    if (!u->bad && claim_is_range(ret->type))
        u->bad = !claim_range_parse(ret->type, ret->key, &(struct claim_range){.user = NULL});
}

static void claims_decode(struct unpack *u, struct claims *ret)
{
    size_t n = unpack_array(u, SLOT_CLAIMS_MAX);
    for (size_t i = 0; i < n && !u->bad; i++) {
        struct claim c = {0};
        claim_decode(u, true, &c);
        VEC_PUSH(ret, c);
    }
}

static void refusal_decode(struct unpack *u, bool granted, struct refusal *ret)
{
    if (!unpack_array_of(u, granted ? 0 : 2) || granted)
        return;
    uint64_t reason = unpack_uint(u);
    claim_decode(u, false, &ret->claim);
    if (reason == REFUSAL_NONE || reason >= REFUSALS)
        u->bad = true;
    ret->reason = (enum slot_refusal)reason;
}

static void limits_decode(struct unpack *u, struct removal *ret)
{
    size_t n = unpack_array(u, SLOT_STREAMS_MAX);
    ret->limits = n ? mem_alloc(n * sizeof(*ret->limits)) : NULL;
    for (; ret->limits_n < n && !u->bad; ret->limits_n++) {
        struct stream_limit *l = &ret->limits[ret->limits_n];
        unpack_array_of(u, 2);
        l->stream = unpack_uint(u);
        l->seq = unpack_uint(u);
        if (l->seq == 0 || (ret->limits_n && l[-1].stream >= l->stream))
            u->bad = true; /* each stream once, in order: it is searched by halves */
    }
}

static void removals_decode(struct unpack *u, struct removals *ret)
{
    size_t n = unpack_array(u, SLOT_REMOVALS_MAX);
    for (size_t i = 0; i < n && !u->bad; i++) {
        struct removal r = {0};
        unpack_array_of(u, 3);
        unpack_id(u, r.node.b, sizeof(r.node.b));
        unpack_id(u, r.key.b, sizeof(r.key.b));
        limits_decode(u, &r);
        VEC_PUSH(ret, r);
    }
}

static void acceptors_decode(struct unpack *u, struct acceptors *ret)
{
    size_t n = unpack_array(u, ACCEPTORS_MAX);
    u->bad |= n > 0 && n % 2 == 0;
    for (; ret->n < n && !u->bad; ret->n++) {
        struct acceptor *x = &ret->v[ret->n];
        unpack_array_of(u, 2);
        unpack_id(u, x->key.b, sizeof(x->key.b));
        x->voter_incarnation = unpack_uint(u);
        crypto_digest(x->id.b, sizeof(x->id.b), x->key.b, sizeof(x->key.b));
        u->bad |= acceptors_place(ret, &x->id) >= 0;
    }
}

static void votes_decode(struct unpack *u, struct slot *ret)
{
    ret->round = unpack_uint(u);
    size_t n = unpack_array(u, ACCEPTORS_MAX);
    for (; ret->votes_n < n && !u->bad; ret->votes_n++) {
        struct vote *v = &ret->votes[ret->votes_n];
        unpack_array_of(u, 2);
        uint64_t place = unpack_uint(u);
        unpack_id(u, v->signature, sizeof(v->signature));
        u->bad |= place >= ACCEPTORS_MAX || (ret->votes_n && place <= v[-1].place);
        v->place = (unsigned)place;
    }
}

/* ret->voted says which format it must have. */
static bool signed_decode(const uint8_t *p, size_t n, struct slot *ret)
{
    struct unpack u = {p, n, false};
    unpack_array_of(&u, ret->voted ? 15 : 10);
    uint64_t format = unpack_uint(&u);
    ret->number = unpack_uint(&u);
    unpack_id(&u, ret->prev, sizeof(ret->prev));
    unpack_id(&u, ret->change.b, sizeof(ret->change.b));
    ret->granted = unpack_bool(&u);
    refusal_decode(&u, ret->granted, &ret->refusal);
    claims_decode(&u, &ret->claims);
    claims_decode(&u, &ret->freed);
    removals_decode(&u, &ret->removals);
    unpack_id(&u, ret->acceptor.b, sizeof(ret->acceptor.b));
    if (ret->voted) {
        unpack_id(&u, ret->at.origin.b, ID_BYTES);
        ret->at.stream = unpack_uint(&u);
        ret->at.seq = unpack_uint(&u);
        ret->line = unpack_uint(&u);
        acceptors_decode(&u, &ret->acceptors);
    }
    u.bad |= format == 1 && ret->refusal.reason >= REFUSAL_LINE;
    return unpack_end(&u) && format == slot_format(ret) && ret->number > 0;
}

int slot_body_decode(const uint8_t *p, size_t n, struct slot *ret)
{

    struct slot s = {.voted = true};
    if (n > SLOT_OFFER_BYTES_MAX || !signed_decode(p, n, &s)) {
        slot_done(&s);
        return -ERR_SYNTAX;
    }
    *ret = s;
    return 0;
}

int slot_decode(const uint8_t *p, size_t n, struct slot *ret, struct err *e)
{
    if (n > SLOT_BYTES_MAX)
        return err_set(e, ERR_LIMIT, what("a ledger entry of %zu bytes is too large", n),
            why("the limit is %d bytes", SLOT_BYTES_MAX), NULL);
    struct unpack u = {p, n, false};
    struct slot s = {0};
    size_t body_n = 0;
    size_t parts = unpack_array(&u, 3);
    u.bad |= parts < 2;
    s.voted = parts == 3;
    const uint8_t *body = unpack_bin(&u, SLOT_BYTES_MAX, &body_n);
    if (s.voted)
        votes_decode(&u, &s);
    else
        unpack_id(&u, s.signature, sizeof(s.signature));
    if (!unpack_end(&u) || !signed_decode(body, body_n, &s)) {
        slot_done(&s);
        return err_set(e, ERR_SYNTAX, what("malformed ledger entry"),
            why("a field of the entry has the wrong type"), NULL);
    }
    *ret = s;
    return 0;
}

/* --- what stands for it --- */

void slot_hash(const struct slot *s, uint8_t ret_hash[HASH_BYTES])
{
    struct buf body = BUF_INIT;
    slot_body_encode(s, &body);
    crypto_digest(ret_hash, HASH_BYTES, body.p, body.n);
    buf_done(&body);
}

static void slot_message(const struct slot *s, struct buf *ret)
{
    buf_add(ret, slot_context, sizeof(slot_context));
    slot_body_encode(s, ret);
}

void slot_sign(struct slot *s, const node_id *acceptor, const struct key_secret *key)
{
    struct buf message = BUF_INIT;
    s->acceptor = *acceptor;
    slot_message(s, &message);
    crypto_sign_message(key, message.p, message.n, s->signature);
    buf_done(&message);
}

int slot_verify(const struct slot *s, const struct key_public *key, struct err *e)
{
    node_id signer;
    crypto_digest(signer.b, sizeof(signer.b), key->b, sizeof(key->b));
    struct buf message = BUF_INIT;
    slot_message(s, &message);
    bool good = !s->voted && ID_EQ(&signer, &s->acceptor) &&
                crypto_verify(key, message.p, message.n, s->signature);
    buf_done(&message);
    if (good)
        return 0;
    return err_set(e, ERR_SIGNATURE,
        what("ledger entry %llu is not signed by the voting node", (unsigned long long)s->number),
        why("the voting node is %s", ID_TEXT(&signer)), NULL);
}

bool slot_removes(const struct slot *s, const node_id *node)
{
    for (size_t i = 0; s->granted && i < s->removals.n; i++)
        if (ID_EQ(&s->removals.v[i].node, node))
            return true;
    return false;
}

/* --- votes --- */

enum { VOTE_BYTES = sizeof(vote_context) + ID_BYTES + 8 + HASH_BYTES };

static void vote_message(const cluster_id *cluster, uint64_t round, const uint8_t hash[HASH_BYTES],
    uint8_t ret[VOTE_BYTES])
{
    memcpy(ret, vote_context, sizeof(vote_context));
    memcpy(ret + sizeof(vote_context), cluster->b, ID_BYTES);
    memcpy(put_be64(ret + sizeof(vote_context) + ID_BYTES, round), hash, HASH_BYTES);
}

void vote_sign(const cluster_id *cluster, uint64_t round, const uint8_t hash[HASH_BYTES],
    const struct key_secret *key, uint8_t ret[SIGNATURE_BYTES])
{
    uint8_t message[VOTE_BYTES];
    vote_message(cluster, round, hash, message);
    crypto_sign_message(key, message, sizeof(message), ret);
}

bool vote_verify(const cluster_id *cluster, uint64_t round, const uint8_t hash[HASH_BYTES],
    const struct key_public *key, const uint8_t signature[SIGNATURE_BYTES])
{
    uint8_t message[VOTE_BYTES];
    vote_message(cluster, round, hash, message);
    return crypto_verify(key, message, sizeof(message), signature);
}

void slot_decide_alone(
    struct slot *s, const cluster_id *cluster, const node_id *self, const struct key_secret *key)
{
    uint8_t hash[HASH_BYTES];
    if (!s->voted) {
        slot_sign(s, self, key);
        return;
    }
    s->acceptor = *self;
    s->round = 0;
    s->votes_n = 1;
    s->votes[0].place = 0;
    slot_hash(s, hash);
    vote_sign(cluster, 0, hash, key, s->votes[0].signature);
}

bool slot_has_majority(const struct slot *s, const cluster_id *cluster, const struct acceptors *l)
{
    uint8_t hash[HASH_BYTES];
    if (!s->voted || s->votes_n < acceptors_majority(l))
        return false;
    slot_hash(s, hash);
    for (unsigned i = 0; i < s->votes_n; i++) {
        const struct vote *v = &s->votes[i];
        if (v->place >= l->n ||
            !vote_verify(cluster, s->round, hash, &l->v[v->place].key, v->signature))
            return false;
    }
    return true;
}
