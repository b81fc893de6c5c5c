/* vector.h: the version vector: the last change of each stream that this node has without gaps.
 *
 * Sorted by (origin, stream), so that each of the 256 buckets, keyed by an origin's first byte,
 * is contiguous. Each bucket has a fingerprint, and so has the whole. Origins are hashes, so the
 * buckets fill evenly.
 *
 * Fingerprints cover only what is comparable between nodes. A removed node's stream counts up to
 * its limit, and a forked stream only as forked. For an origin that has used up its quota, the
 * overall fingerprint covers only that fact and its forks, because nodes may have stopped at
 * different changes; the buckets' fingerprints cover what is really stored. */
#ifndef KAR_GOSSIP_REPLICA_VECTOR_H
#define KAR_GOSSIP_REPLICA_VECTOR_H

#include <stdbool.h>
#include <stddef.h>

#include "gossip/replica/fingerprint.h"
#include "intent/history/hlc.h"

enum { VECTOR_BUCKETS = 256, STREAM_KEY_BYTES = ID_BYTES + 8 };

/* The stream of origin zero is the ledger's. */
struct stream_key {
    node_id origin;
    uint64_t stream;
};
int stream_key_cmp(const struct stream_key *a, const struct stream_key *b);
bool stream_key_is_ledger(const struct stream_key *k);

struct stream {
    struct stream_key key;
    uint64_t seq;       /* stored here */
    change_id id;       /* of that change; of a slot: slot_hash */
    uint64_t collected; /* up to this number nothing can be served or compared */
    hlc collected_hlc;
    hlc *hlcs; /* of each change after that; NULL for the ledger */
    size_t hlcs_cap;
    uint64_t taken; /* on its way to the store: seq or greater */
    change_id taken_id;
    hlc taken_hlc;
    uint64_t limit;   /* of a removed node; UINT64_MAX: none */
    uint64_t suspect; /* a number under which somebody has another change; 0: none */
    uint64_t same,
        other; /* where a fork begins is looked for after `same`, up to `other`; 0: not */
    uint64_t
        forked;  /* the first under which there are two valid ones; 0: none. It takes no more. */
    bool paused; /* its origin has used up its share: the same for all streams of one */
};

struct vector {
    struct stream **v;
    size_t n, cap;
    struct fingerprint sum, bucket[VECTOR_BUCKETS];
};

void vector_done(struct vector *v);
/* NULL: nothing of it is here. */
struct stream *vector_find(const struct vector *v, const struct stream_key *key);
/* A new stream with nothing in it; it must not be there. */
struct stream *vector_add(struct vector *v, const struct stream_key *key);
/* How many streams this origin has. */
size_t vector_of(const struct vector *v, const node_id *origin);
/* The streams of a bucket: v->v[*ret_first], and as many as are returned. */
size_t vector_bucket(const struct vector *v, unsigned bucket, size_t *ret_first);

/* The next change of the stream, number s->seq + 1, is stored. */
void vector_count(struct vector *v, struct stream *s, const change_id *id, hlc at);
/* The ledger's stream as the store has it at the start, up to slot `seq`. */
void vector_restore(struct vector *v, struct stream *s, uint64_t seq, const change_id *id);
/* A snapshot stands for the stream up to this change, which need not have been here. */
void vector_collect(struct vector *v, struct stream *s, uint64_t seq, const change_id *id, hlc at);
void vector_limit(struct vector *v, struct stream *s, uint64_t limit);
void vector_fork(struct vector *v, struct stream *s, uint64_t seq);
/* Whether this origin has used up its share. true: that is new, and something of it is here. */
bool vector_pause(struct vector *v, const node_id *origin, bool paused);

/* The last number that counts, and can be had from us. */
uint64_t stream_shown(const struct stream *s);
/* Its change's id; zero where ids are not to be compared: at a limit, and after a fork. */
void stream_shown_id(const struct stream *s, change_id *ret);
/* When the change with this stored number was made; the ledger's slots come before all changes. */
hlc stream_hlc(const struct stream *s, uint64_t seq);

#endif
