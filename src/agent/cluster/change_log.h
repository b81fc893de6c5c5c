/* change_log.h: an index of the changes in the store, and their representation in the API. */
#ifndef KAR_AGENT_CLUSTER_CHANGE_LOG_H
#define KAR_AGENT_CLUSTER_CHANGE_LOG_H

#include "base/map.h"
#include "intent/history/change.h"
#include "intent/ledger/ledger.h"

struct agent;

struct history_row {
    change_id id;
    hlc hlc;
    node_id origin;
    uint64_t stream, seq;
    const char *author; /* one copy per author, in `authors` */
    object_id *objects; /* that it made, edited or deleted */
    uint32_t objects_n;
    uint32_t length;  /* of its encoding, in bytes */
    uint32_t remnant; /* it is collected: where the snapshot keeps a part of it, + 1; else 0 */
};

struct history { /* in the order of (hlc, origin, stream, seq) */
    struct history_row *v;
    size_t n, cap;
    bool in_order;   /* else history_order makes it so */
    uint32_t *by_id; /* open addressing by change id: index + 1, 0 is empty */
    size_t by_id_n;
    uint64_t seed;
    struct id_block *ids; /* where the rows' objects lie; the newest block */
    struct map authors;   /* text → the same text */
    struct map bytes;     /* node_id → of all changes that it made, as a pointer */
    struct map streams;   /* struct stream_key → its last sequence number, as a pointer */
    struct map requests;  /* hash of an idempotency key → change_id of its latest change */
    uint64_t collected;   /* changes, by the checkpoint */
    size_t remnants;      /* of them, those that have a row */
    uint64_t ops;         /* of the other rows */
    uint64_t length;      /* of the same, in bytes */
};

/* It may yield before the row is there. */
void history_add(struct history *h, const struct change *c);
/* The same for what may be a remnant, with its offset in the snapshot. */
void history_add_at(struct history *h, const struct change *c, uint32_t at);
/* All changes so far, collected or not. */
uint64_t history_count(const struct history *h);
/* How long all changes of this node are together. */
uint64_t history_bytes(const struct history *h, const node_id *origin);
/* The greatest sequence number among the rows of a stream; 0: it has none. */
uint64_t history_last_seq(const struct history *h, const node_id *origin, uint64_t stream);
/* The same for each stream, from *cursor = 0. */
bool history_each_stream(const struct history *h, size_t *cursor, struct change_place *ret);
/* The latest change whose member `request` has this `key`. NULL: there is none. */
const struct history_row *history_of_request(const struct history *h, const char *key);
/* Before rows are read by their place. It moves them, and yields. */
void history_order(struct history *h);
/* Up to `max` rows (at least 1) of an object, or of any if it is NULL, the newest first. Returns
 * how many. Sorts nothing, so it stays cheap while old changes keep arriving. */
size_t history_latest(
    const struct history *h, const object_id *object, const struct history_row **ret, size_t max);
const struct history_row *history_find(const struct history *h, const change_id *id);
/* By the start of its id. Errors: ERR_NOT_FOUND (none, several, or collected). */
int history_prefix(
    struct agent *a, const char *prefix, const struct history_row **ret, struct err *e);
/* ret is the caller's. Errors: ERR_STORE_*. */
int history_load(
    struct agent *a, const struct history_row *row, struct change **ret, struct err *e);
/* The intent as it was after all collected changes and the first n rows. ret is the caller's. */
int history_intent(struct agent *a, size_t n, struct intent **ret, struct err *e);
/* The same before this row of the ordered history, but right only for the row's own objects: no
 * change that has none of them is read. */
int history_before(
    struct agent *a, const struct history_row *row, struct intent **ret, struct err *e);
/* As history_load, but only as much as change_head needs, and the operation on `object` (may be
 * NULL): a large change is not decoded for one line about it. */
int history_peek(
    struct agent *a, const struct history_row *row, const object_id *object, struct change **ret);
bool history_row_concerns(const struct history_row *row, const object_id *id);
/* Whether the row at this place has one of the objects, whose ids are the map's keys. It yields. */
bool history_concerns(const struct history *h, size_t place, const struct map *objects);
void history_done(struct history *h);

/* {change, at, origin, seq, author, message}, and [{op, kind, name}]. */
struct value *change_head(const struct agent *a, const struct change *c);
struct value *change_docs_short(const struct change *c);
struct value *change_doc_short(const struct op *op);
/* "create", "set" or "delete": what an operation was to its object. */
const char *change_op_text(const struct op *op);

#endif
