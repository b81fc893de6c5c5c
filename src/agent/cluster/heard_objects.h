/* heard_objects.h: the object states that another node has published, grouped by cause. They are
 * stored as received and parsed on demand, because they are rarely read. Pure; all input is
 * untrusted.
 *
 *   causes   any number of MessagePack arrays [state, reason (binary), entries (binary)]
 *   entry    object ID (16) ‖ since (4: seconds since 1970, big-endian)
 *
 * In a reason, HEARD_NAME stands for the name of each object, so that they can share it.
 *
 * A version before 0.4 lists active objects too, as `objects`: [[id, state, since, reason?]…]. */
#ifndef KAR_AGENT_CLUSTER_HEARD_OBJECTS_H
#define KAR_AGENT_CLUSTER_HEARD_OBJECTS_H

#include "base/id.h"
#include "base/time.h"
#include "schema/value.h"

enum { HEARD_ENTRY_BYTES = ID_BYTES + 4, HEARD_STATE_MAX = 23 };

#define HEARD_NAME "\xef\xbf\xbc" /* U+FFFC, the object replacement character */

struct heard_cause {
    char state[HEARD_STATE_MAX + 1];
    const uint8_t *reason, *entries; /* reason: an error in MessagePack, or empty */
    size_t reason_n, n;
};

struct heard_object {
    object_id id;
    const struct heard_cause *cause;
    time_ms since; /* wall */
};

struct heard_objects; /* NULL is an empty one */

struct heard_objects *heard_objects_new(const uint8_t *causes, size_t n);
/* Takes `objects` out of a published head, and appends the rest to ret_rest. NULL: it has none. */
struct heard_objects *heard_objects_take(const struct buf *said, struct buf *ret_rest);
void heard_objects_free(struct heard_objects *x);

/* Whether it comes from heard_objects_take. */
bool heard_objects_are_legacy(const struct heard_objects *x);
/* Whether a part could not be read. */
bool heard_objects_are_malformed(struct heard_objects *x);
/* How many of the listed objects are not active. */
size_t heard_objects_exceptions(struct heard_objects *x);
/* NULL: i is past the last one. Causes are valid as long as x is. */
const struct heard_cause *heard_objects_cause(struct heard_objects *x, size_t i);
bool heard_objects_find(struct heard_objects *x, const object_id *id, struct heard_object *ret);

bool heard_cause_is_active(const struct heard_cause *c);
struct heard_object heard_cause_object(const struct heard_cause *c, size_t i);
/* Whether the reason differs between its objects. */
bool heard_cause_has_name(const struct heard_cause *c);
/* Of the object with this name, in its full form; the caller's. NULL: it has none. */
struct value *heard_cause_reason(const struct heard_cause *c, const char *name);

/* Appends the text with `to` in place of each whole word `from`. */
void heard_text_rename(const char *text, const char *from, const char *to, struct buf *ret);
/* The same in all texts of a reason, except `what`: that tells causes apart. */
void heard_reason_rename(struct value *reason, const char *from, const char *to);

/* The writer's side. */
void heard_entry_add(struct buf *entries, const object_id *id, int64_t since_s);
void heard_cause_add(
    struct buf *causes, const char *state, const struct buf *reason, const struct buf *entries);

#endif
