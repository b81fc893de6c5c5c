/* fact_record.c: see gossip/fact_record.h. */
#include "gossip/fact_record.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "gossip/bytes.h"

struct step {
    uint64_t base;
    struct span head, annex; /* patches */
};

static struct span span_of(const struct buf *b)
{
    return (struct span){b->p, b->n};
}

struct span fact_head(const struct fact_record *x)
{
    return (struct span){x->head, x->head_n};
}

struct span fact_annex(const struct fact_record *x)
{
    return x->annex ? (struct span){x->annex->p, x->annex->n} : (struct span){0};
}

void fact_record_done(struct fact_record *x)
{
    free(x->head);
    free(x->log);
    if (x->annex && --x->annex->refs == 0)
        free(x->annex);
    *x = (struct fact_record){0};
}

size_t fact_record_bytes(const struct fact_record *x)
{
    return (size_t)x->head_n + x->log_n + fact_annex(x).n;
}

int fact_order(const struct fact_record *x, uint32_t epoch, uint64_t version)
{
    if (x->epoch != epoch)
        return x->epoch < epoch ? -1 : 1;
    return (x->version > version) - (x->version < version);
}

void fact_version_encode(const struct fact_record *x, struct buf *ret)
{
    buf_add(ret, x->node.b, sizeof(x->node.b));
    bytes_add_u32(ret, x->epoch);
    bytes_add_u64(ret, x->version);
}

/* An annex that is the span of `before` itself is neither copied nor hashed again. */
static void content_set(
    struct fact_record *x, const struct fact_record *before, struct span head, struct span annex)
{
    x->head = mem_dup(head.p, head.n);
    x->head_n = (uint32_t)head.n;
    if (annex.n == 0)
        return;
    if (annex.p == fact_annex(before).p) {
        x->annex = before->annex;
    } else {
        x->annex = mem_alloc(sizeof(*x->annex) + annex.n);
        x->annex->n = annex.n;
        memcpy(x->annex->p, annex.p, annex.n);
        crypto_digest(x->annex->digest, HASH_BYTES, annex.p, annex.n);
    }
    x->annex->refs++;
}

/* --- steps ------------------------------------------------------------------------------------ */

/* Takes the first step off `steps`. false: there is none, or it is cut off. */
static bool step_next(struct span *steps, struct step *ret)
{
    struct bytes in = {steps->p, steps->n, false};
    ret->base = bytes_u64(&in);
    ret->head.n = bytes_u32(&in);
    ret->head.p = bytes_take(&in, ret->head.n);
    ret->annex.n = bytes_u32(&in);
    ret->annex.p = bytes_take(&in, ret->annex.n);
    if (!in.bad)
        *steps = (struct span){in.p, in.n};
    return !in.bad;
}

/* The steps from the one with this base on; empty: there is none. */
static struct span steps_from(struct span steps, uint64_t base)
{
    struct step s;
    for (struct span rest = steps; step_next(&rest, &s); steps = rest)
        if (s.base == base)
            return steps;
    return (struct span){0};
}

static size_t steps_count(struct span steps)
{
    struct step s;
    size_t n = 0;
    while (step_next(&steps, &s))
        n++;
    return n;
}

static void patch_add(struct span before, struct span after, struct buf *ret)
{
    struct buf patch = BUF_INIT;
    patch_make(before, after, &patch);
    bytes_add_u32(ret, (uint32_t)patch.n);
    buf_add(ret, patch.p, patch.n);
    buf_done(&patch);
}

/* The log of `before` and these steps, without the oldest ones that exceed the limits. */
static void log_set(struct fact_record *x, const struct fact_record *before, struct span steps)
{
    struct buf all = BUF_INIT;
    struct step s;
    buf_add(&all, before->log, before->log_n);
    buf_add(&all, steps.p, steps.n);
    struct span kept = span_of(&all);
    for (size_t n = steps_count(kept); n > FACT_STEPS_MAX || (n > 1 && kept.n > FACT_LOG_BYTES);
         n--)
        step_next(&kept, &s);
    x->log = mem_dup(kept.p, kept.n);
    x->log_n = (uint32_t)kept.n;
    buf_done(&all);
}

void fact_record_fill(struct fact_record *x, const struct fact_record *before, struct span head,
    struct span annex, bool logged)
{
    struct buf step = BUF_INIT;
    content_set(
        x, before, head, span_equal(annex, fact_annex(before)) ? fact_annex(before) : annex);
    if (!logged || before->version == 0 || before->epoch != x->epoch)
        return;
    bytes_add_u64(&step, before->version);
    patch_add(fact_head(before), head, &step);
    patch_add(fact_annex(before), annex, &step);
    log_set(x, before, span_of(&step));
    buf_done(&step);
}

/* --- the signature ---------------------------------------------------------------------------- */

/* Versions before 0.4 can verify a fact without an annex. */
static void signed_bytes(const struct fact_record *x, const cluster_id *cluster, struct buf *ret)
{
    buf_add_str(ret, x->annex ? "kar fact 2" : "kar fact 1");
    buf_add_byte(ret, 0);
    buf_add(ret, cluster->b, sizeof(cluster->b));
    fact_version_encode(x, ret);
    if (x->annex)
        buf_add(ret, x->annex->digest, HASH_BYTES);
    buf_add(ret, x->head, x->head_n);
}

void fact_sign(struct fact_record *x, const cluster_id *cluster, const struct key_secret *key)
{
    struct buf b = BUF_INIT;
    signed_bytes(x, cluster, &b);
    crypto_sign_message(key, b.p, b.n, x->signature);
    buf_done(&b);
}

bool fact_is_signed(
    const struct fact_record *x, const cluster_id *cluster, const struct key_public *key)
{
    struct buf b = BUF_INIT;
    signed_bytes(x, cluster, &b);
    bool good = crypto_verify(key, b.p, b.n, x->signature);
    buf_done(&b);
    return good;
}

/* --- encoding --------------------------------------------------------------------------------- */

/* A patch from the empty string is one literal. */
static void literal_add(struct span s, struct buf *ret)
{
    bytes_add_u32(ret, (uint32_t)s.n + 4);
    bytes_add_u32(ret, (uint32_t)s.n);
    buf_add(ret, s.p, s.n);
}

static size_t whole_bytes(const struct fact_record *x)
{
    return x->head_n + (x->annex ? FACT_STEP_BYTES + 8 + x->annex->n : 0);
}

/* Empty: the whole fact has to be sent, or is shorter. */
static struct span useful_steps(const struct fact_record *x, uint64_t base)
{
    struct span steps = steps_from((struct span){x->log, x->log_n}, base);
    return base != 0 && steps.n < whole_bytes(x) ? steps : (struct span){0};
}

size_t fact_encoded_bytes(const struct fact_record *x, uint64_t base)
{
    struct span steps = useful_steps(x, base);
    return FACT_HEADER_BYTES + (steps.n ? steps.n : whole_bytes(x));
}

enum message_type fact_encode(const struct fact_record *x, uint64_t base, struct buf *ret)
{
    struct span steps = useful_steps(x, base);
    fact_version_encode(x, ret);
    buf_add(ret, x->signature, sizeof(x->signature));
    if (steps.n) {
        buf_add(ret, steps.p, steps.n);
    } else if (x->annex) {
        bytes_add_u64(ret, 0);
        literal_add(fact_head(x), ret);
        literal_add(fact_annex(x), ret);
    } else {
        buf_add(ret, x->head, x->head_n);
        return MESSAGE_FACT;
    }
    return MESSAGE_FACT_DELTA;
}

/* --- decoding --------------------------------------------------------------------------------- */

static struct span content_of(const struct message *m)
{
    return (struct span){m->body + FACT_HEADER_BYTES, m->n - FACT_HEADER_BYTES};
}

bool fact_header_decode(const struct message *m, struct fact_record *ret)
{
    struct bytes in = {m->body, m->n, false};
    *ret = (struct fact_record){0};
    bytes_copy(&in, ret->node.b, sizeof(ret->node.b));
    ret->epoch = bytes_u32(&in);
    ret->version = bytes_u64(&in);
    bytes_copy(&in, ret->signature, sizeof(ret->signature));
    return !in.bad && (m->type == MESSAGE_FACT ? in.n <= GOSSIP_FACT_MAX : m->n <= FACT_DELTA_MAX);
}

/* The steps that follow `have`; empty: none does. */
static struct span steps_after(
    const struct message *m, const struct fact_record *header, const struct fact_record *have)
{
    return have->version != 0 && have->epoch == header->epoch
               ? steps_from(content_of(m), have->version)
               : (struct span){0};
}

bool fact_applies(
    const struct message *m, const struct fact_record *header, const struct fact_record *have)
{
    return m->type == MESSAGE_FACT || steps_after(m, header, have).n > 0 ||
           steps_from(content_of(m), 0).n > 0;
}

/* `s` lies in `storage`, or in an older record. */
static bool span_patch(struct span *s, struct span patch, size_t max, struct buf *storage)
{
    struct buf result = BUF_INIT;
    if (patch.n == 0)
        return true;
    bool good = patch_apply(*s, patch, max, &result);
    buf_done(storage);
    *storage = result;
    *s = span_of(storage);
    return good;
}

static bool steps_apply(struct span steps, const struct fact_record *base, struct fact_record *x)
{
    struct span head = fact_head(base), annex = fact_annex(base);
    struct buf head_bytes = BUF_INIT, annex_bytes = BUF_INIT;
    struct step s;
    bool good = steps_count(steps) <= FACT_STEPS_MAX;
    while (good && steps.n > 0)
        good = step_next(&steps, &s) && span_patch(&head, s.head, GOSSIP_FACT_MAX, &head_bytes) &&
               span_patch(&annex, s.annex, GOSSIP_ANNEX_MAX, &annex_bytes);
    if (good)
        content_set(x, base, head, annex);
    buf_done(&head_bytes);
    buf_done(&annex_bytes);
    return good;
}

bool fact_decode(const struct message *m, const struct fact_record *have, struct fact_record *x)
{
    static const struct fact_record empty;
    if (m->type == MESSAGE_FACT) {
        content_set(x, &empty, content_of(m), (struct span){0});
        return true;
    }
    struct span steps = steps_after(m, x, have);
    if (steps.n == 0)
        return steps_apply(steps_from(content_of(m), 0), &empty, x);
    if (!steps_apply(steps, have, x))
        return false;
    log_set(x, have, steps);
    return true;
}
