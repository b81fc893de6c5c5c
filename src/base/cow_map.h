/* cow_map.h: a copy-on-write hash map from byte keys to values that it owns.
 *
 * A fork takes constant time and is independent of its source: either may be changed or freed
 * first. A write copies only the few nodes on its path that another map still uses. Not
 * thread-safe, not even between forks. */
#ifndef KAR_BASE_COW_MAP_H
#define KAR_BASE_COW_MAP_H

#include <stddef.h>
#include <stdint.h>

struct cow_type {
    void *(*copy)(const void *value); /* only for cow_map_edit */
    void (*free)(void *value);        /* NULL: values need no release */
};

struct cow_map {
    struct cow_node *root;
    size_t n;
    uint64_t seed; /* of the hash; no result depends on it */
    uint64_t added;
    const struct cow_type *type;
};

#define COW_MAP_INIT(type_, seed_) ((struct cow_map){.type = (type_), .seed = (seed_)})

/* Leaves it empty. */
void cow_map_done(struct cow_map *m);
struct cow_map cow_map_fork(const struct cow_map *m);

/* NULL: absent. A value stays at its address until its key is set, edited or removed in `m`. */
const void *cow_map_get(const struct cow_map *m, const void *key, size_t n);
/* The same for writing: a value that a fork shares is copied first. */
void *cow_map_edit(struct cow_map *m, const void *key, size_t n);
/* Takes ownership of the value, which is not NULL. */
void cow_map_set(struct cow_map *m, const void *key, size_t n, void *value);
void cow_map_remove(struct cow_map *m, const void *key, size_t n);

struct cow_item {
    uint64_t order;
    const void *key, *value;
};
/* All m->n entries in the order of insertion; a key that is set again keeps its place. The array is
 * the caller's, and its pointers are valid until `m` changes. */
struct cow_item *cow_map_list(const struct cow_map *m);

#endif
