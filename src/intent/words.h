/* words.h: how messages and actions refer to objects, and lists of names for messages. */
#ifndef KAR_INTENT_WORDS_H
#define KAR_INTENT_WORDS_H

#include "intent/intent.h"

/* "vlan n1/storage", in a buffer of the enclosing block. */
#define TITLE_OF(o) object_title(o, (char[OBJECT_TITLE]){0})

/* The object as an action has to address it: by its id where its name means another object, as
 * after a name collision. NULL if `in` does not have it. Only kind, name and nodes may be read. */
struct words_target {
    struct object by_id;
    char id[ID_HEX + 1];
};
const struct object *words_target(
    const struct intent *in, const struct object *o, struct words_target *ret);
#define TARGET_OF(in, o) words_target(in, o, &(struct words_target){.id = ""})

/* " (created 2026-01-31 12:00 UTC)", with the space in front; empty when it is not known. */
enum { WORDS_SINCE = 64 };
const char *words_since(const struct intent *in, const struct object *o, char ret[WORDS_SINCE]);

/* "a, b and 3 more": a list cut to the room that a sentence has. Starts as {0}. */
struct words {
    char text[256];
    size_t n, hidden;
};
void words_add(struct words *l, const char *name);
const char *words_text(struct words *l); /* call once, at the end */

#endif
