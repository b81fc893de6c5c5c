/* fact_record.h: one version of one node's fact: its signature, and its forms on the wire. Pure.
 *
 *   FACT    node (16) ‖ epoch (4) ‖ version (8) ‖ signature (64) ‖ head
 *   DELTA   node (16) ‖ epoch (4) ‖ version (8) ‖ signature (64) ‖ steps
 *   step    base (8) ‖ length (4) ‖ patch of the head ‖ length (4) ‖ patch of the annex
 *
 * A step leads from version `base` to the base of the next step, and the last one to `version`.
 * Base 0 is the empty fact. Only the result is signed, so a relay may drop or join steps. */
#ifndef KAR_GOSSIP_FACT_RECORD_H
#define KAR_GOSSIP_FACT_RECORD_H

#include "gossip/outbox.h"
#include "gossip/patch.h"
#include "gossip/step.h"

enum {
    FACT_VERSION_BYTES = ID_BYTES + 4 + 8,
    FACT_HEADER_BYTES = FACT_VERSION_BYTES + SIGNATURE_BYTES,
    FACT_STEP_BYTES = 16, /* without its patches */
    FACT_STEPS_MAX = 16,
    FACT_LOG_BYTES = 2048, /* of the steps that are kept, unless the last one alone is longer */
    FACT_DELTA_MAX = FACT_HEADER_BYTES + FACT_STEP_BYTES + GOSSIP_FACT_MAX + GOSSIP_ANNEX_MAX +
                     2 * PATCH_OVERHEAD_MAX,
};

struct fact_annex { /* shared by the versions that have the same */
    unsigned refs;
    uint8_t digest[HASH_BYTES];
    size_t n;
    uint8_t p[];
};

struct fact_record { /* owns its pointers; {0} is the empty fact */
    node_id node;
    uint32_t epoch;
    uint64_t version;
    uint8_t signature[SIGNATURE_BYTES];
    uint8_t *head, *log; /* log: the last steps to this version */
    uint32_t head_n, log_n;
    struct fact_annex *annex; /* NULL: empty */
};

void fact_record_done(struct fact_record *x);
size_t fact_record_bytes(const struct fact_record *x);
struct span fact_head(const struct fact_record *x);
struct span fact_annex(const struct fact_record *x);
/* As strcmp, by epoch and version. */
int fact_order(const struct fact_record *x, uint32_t epoch, uint64_t version);
void fact_version_encode(const struct fact_record *x, struct buf *ret);

/* Gives `x`, which has only its node, epoch and version, this content. With `logged` it also gets
 * the steps from `before`. */
void fact_record_fill(struct fact_record *x, const struct fact_record *before, struct span head,
    struct span annex, bool logged);
void fact_sign(struct fact_record *x, const cluster_id *cluster, const struct key_secret *key);
bool fact_is_signed(
    const struct fact_record *x, const cluster_id *cluster, const struct key_public *key);

/* Appends the shortest body for a node that has version `base` of x's epoch; base 0: none. Returns
 * MESSAGE_FACT or MESSAGE_FACT_DELTA. */
enum message_type fact_encode(const struct fact_record *x, uint64_t base, struct buf *ret);
/* The length of that body. */
size_t fact_encoded_bytes(const struct fact_record *x, uint64_t base);

/* Reads only the header of an untrusted FACT or DELTA. false: it is too short or too long. */
bool fact_header_decode(const struct message *m, struct fact_record *ret);
/* Whether the content of that message can be derived from `have`. */
bool fact_applies(
    const struct message *m, const struct fact_record *header, const struct fact_record *have);
/* Gives `x`, the header of a message that applies, its content. false: it is malformed. In either
 * case x needs fact_record_done. */
bool fact_decode(const struct message *m, const struct fact_record *have, struct fact_record *x);

#endif
