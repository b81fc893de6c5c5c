/* status_fuzz.c: a member's published status: patches, deltas and their pieces, the list of causes,
 * the list of older versions, and the frontier. Every parser gets the whole input. */
#include "agent/cluster/heard_objects.h"
#include "agent/status/frontier.h"
#include "fuzz.h"
#include "gossip/fact_pieces.h"
#include "gossip/fact_record.h"

static const uint8_t old[] = "the head and the annex of the version that the receiver has";

static void try_patch(struct span before, struct span after)
{
    struct buf patch = BUF_INIT, result = BUF_INIT;
    patch_make(before, after, &patch);
    FUZZ_CHECK(patch.n <= after.n + PATCH_OVERHEAD_MAX);
    FUZZ_CHECK((patch.n == 0) == span_equal(before, after));
    FUZZ_CHECK(
        patch.n == 0 || (patch_apply(before, (struct span){patch.p, patch.n}, after.n, &result) &&
                            span_equal((struct span){result.p, result.n}, after)));
    buf_done(&patch);
    buf_done(&result);
}

/* What is accepted can be passed on. */
static void try_delta(const struct message *m)
{
    const struct span content = {old, sizeof(old)};
    struct fact_record none = {0}, have = {.epoch = 1, .version = 1}, x, again;
    struct buf body = BUF_INIT;
    fact_record_fill(&have, &none, content, content, false);
    if (fact_header_decode(m, &x) && fact_applies(m, &x, &have) && fact_decode(m, &have, &x)) {
        FUZZ_CHECK(x.head_n <= GOSSIP_FACT_MAX && fact_annex(&x).n <= GOSSIP_ANNEX_MAX);
        struct message next = {fact_encode(&x, have.version, &body), body.p, body.n};
        FUZZ_CHECK(body.n == fact_encoded_bytes(&x, have.version));
        FUZZ_CHECK(fact_header_decode(&next, &again) && fact_decode(&next, &have, &again));
        fact_record_done(&again);
    }
    fact_record_done(&x);
    fact_record_done(&have);
    buf_done(&body);
}

/* Each piece is behind one byte of length, which also names its sender. */
static void try_pieces(const uint8_t *p, size_t n)
{
    struct fact_pieces pieces = {0};
    for (size_t at = 0; at < n && p[at] < n - at; at += 1u + p[at]) {
        struct buf body = BUF_INIT;
        fact_pieces_take(&pieces, &(node_id){{p[at]}},
            &(struct message){MESSAGE_FACT_PIECE, p + at + 1, p[at]}, &body);
        FUZZ_CHECK(body.n <= n && pieces.by_sender.n <= FACT_ASSEMBLIES_MAX);
        buf_done(&body);
    }
    fact_pieces_done(&pieces);
}

static void try_objects(struct heard_objects *x)
{
    const struct heard_cause *c;
    struct heard_object found;
    for (size_t i = 0; (c = heard_objects_cause(x, i)); i++) {
        struct heard_object last = heard_cause_object(c, c->n - 1);
        FUZZ_CHECK(heard_objects_find(x, &last.id, &found) && ID_EQ(&found.id, &last.id));
        value_free(heard_cause_reason(c, "a-name"));
    }
    heard_objects_free(x);
}

static void try_head(const uint8_t *p, size_t n)
{
    struct buf head = BUF_INIT, rest = BUF_INIT;
    struct value *v = NULL;
    buf_add(&head, p, n);
    try_objects(heard_objects_take(&head, &rest));
    if (rest.n && value_from_msgpack(rest.p, rest.n, &v, NULL) == 0)
        (void)frontier_has_change(value_get(v, "frontier"), &(node_id){{0x11}}, 5);
    value_free(v);
    buf_done(&head);
    buf_done(&rest);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    if (n == 0)
        return 0;
    try_patch((struct span){p, n / 2}, (struct span){p + n / 2, n - n / 2});
    try_patch((struct span){p, n}, (struct span){p + n / 3, n / 2});
    try_delta(&(struct message){MESSAGE_FACT_DELTA, p, n});
    try_pieces(p, n);
    try_objects(heard_objects_new(p, n));
    try_head(p, n);
    return 0;
}
