/* alias.h: YAML anchors (&name) and aliases (*name), with limits on their expansion. */
#ifndef KAR_SCHEMA_CODEC_ALIAS_H
#define KAR_SCHEMA_CODEC_ALIAS_H

#include "base/map.h"
#include "schema/value.h"

/* What all aliases of a file may add to it: a few names that repeat each other would make terabytes
 * of a small file ("billion laughs"). 10,000 objects that share 20 values each fit. */
enum { ALIAS_VALUES_MAX = 1 << 18, ALIAS_BYTES_MAX = 16 << 20 };

struct aliases {
    struct map named;     /* of the current document: a name ends with it */
    struct value *merged; /* a list: maps that were merged, which names may still mean */
    size_t values, bytes;
};

/* `v` is the document's and lives as long. A name that is given again means the later value. */
void alias_name(struct aliases *a, const char *name, const struct value *v);
/* A copy for a place `depth` levels deep, the caller's.
 * Errors: ERR_NOT_FOUND (no such name so far), ERR_LIMIT. */
int alias_copy(
    struct aliases *a, const char *name, unsigned depth, struct value **ret_value, struct err *e);
void alias_forget(struct aliases *a); /* the names, at the end of a document */

/* What the merge key (<<) takes: a map or a list of maps. */
bool alias_can_merge(const struct value *v);
/* Adds the members of `from` to `map`, without those whose keys `seen` has: what stands in the map
 * itself counts, then the first map of a list. Takes `from` over. */
void alias_merge(struct aliases *a, struct value *map, struct value *from, struct map *seen);

#endif
