/* cow_map.c: a hash array mapped trie (Bagwell, "Ideal Hash Trees", 2001) with reference counts.
 *
 * Each level takes five bits of the key's hash. A node stores only the children that it has, in the
 * order of their bits. Keys whose hashes are equal continue with a hash under the next seed. */
#include "base/cow_map.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"

enum { LEVEL_BITS = 5, LEVELS_PER_HASH = 64 / LEVEL_BITS };

struct cow_entry {
    uint32_t refs, key_n;
    uint64_t order;
    void *value;
    uint8_t key[];
};

struct cow_node {
    uint32_t refs;
    uint32_t children, entries; /* bit masks: all children, and those that are entries */
    union cow_child {
        struct cow_node *node;
        struct cow_entry *entry;
    } child[];
};

struct path {
    const void *key;
    size_t n;
    unsigned level;
    uint64_t hash;
};

static struct path path_at(const struct cow_map *m, const void *key, size_t n, unsigned level)
{
    return (struct path){key, n, level, map_hash(m->seed + level / LEVELS_PER_HASH, key, n)};
}

/* The key's bit in a node of the current level; then descends. */
static uint32_t path_next(const struct cow_map *m, struct path *p)
{
    unsigned digit = p->hash >> p->level % LEVELS_PER_HASH * LEVEL_BITS & ((1U << LEVEL_BITS) - 1);
    if (++p->level % LEVELS_PER_HASH == 0)
        *p = path_at(m, p->key, p->n, p->level);
    return UINT32_C(1) << digit;
}

static unsigned count(uint32_t bits)
{
    return (unsigned)__builtin_popcount(bits);
}

static unsigned index_of(const struct cow_node *x, uint32_t bit)
{
    return count(x->children & (bit - 1));
}

static uint32_t lowest(uint32_t bits)
{
    return bits & (~bits + 1);
}

static size_t node_bytes(unsigned children)
{
    return sizeof(struct cow_node) + children * sizeof(union cow_child);
}

static bool entry_is(const struct cow_entry *e, const void *key, size_t n)
{
    return e->key_n == n && memcmp(e->key, key, n) == 0;
}

static struct cow_entry *entry_new(const void *key, size_t n, uint64_t order, void *value)
{
    struct cow_entry *e = mem_alloc(sizeof(*e) + n);
    *e = (struct cow_entry){1, (uint32_t)n, order, value};
    memcpy(e->key, key, n);
    return e;
}

static void entry_release(const struct cow_map *m, struct cow_entry *e)
{
    if (--e->refs > 0)
        return;
    if (m->type->free)
        m->type->free(e->value);
    free(e);
}

static void node_release(const struct cow_map *m, struct cow_node *x)
{
    if (!x || --x->refs > 0)
        return;
    const union cow_child *c = x->child;
    for (uint32_t left = x->children; left; left &= left - 1, c++) {
        if (x->entries & lowest(left))
            entry_release(m, c->entry);
        else
            node_release(m, c->node);
    }
    free(x);
}

/* Makes *at a node that no other map uses; an empty one if there is none. */
static struct cow_node *node_own(struct cow_node **at)
{
    struct cow_node *x = *at;
    if (x && x->refs == 1)
        return x;
    *at = x ? mem_dup(x, node_bytes(count(x->children))) : mem_alloc(node_bytes(0));
    (*at)->refs = 1;
    if (!x)
        return *at;
    x->refs--;
    const union cow_child *c = x->child;
    for (uint32_t left = x->children; left; left &= left - 1, c++) {
        if (x->entries & lowest(left))
            c->entry->refs++;
        else
            c->node->refs++;
    }
    return *at;
}

/* Returns the place of the new entry. */
static struct cow_entry **node_add(struct cow_node **at, uint32_t bit, struct cow_entry *e)
{
    unsigned n = count((*at)->children), i = index_of(*at, bit);
    struct cow_node *x = *at = mem_resize(*at, node_bytes(n + 1));
    memmove(x->child + i + 1, x->child + i, (n - i) * sizeof(*x->child));
    x->children |= bit;
    x->entries |= bit;
    x->child[i].entry = e;
    return &x->child[i].entry;
}

/* The place of the key's entry, in a node that only `m` uses. It is NULL if the key is new. */
static struct cow_entry **place_own(struct cow_map *m, const void *key, size_t n)
{
    struct path p = path_at(m, key, n, 0);
    for (struct cow_node **at = &m->root;;) {
        struct cow_node *x = node_own(at);
        uint32_t bit = path_next(m, &p);
        if (!(x->children & bit))
            return node_add(at, bit, NULL);
        union cow_child *c = &x->child[index_of(x, bit)];
        if (x->entries & bit) {
            struct cow_entry *other = c->entry;
            if (entry_is(other, key, n))
                return &c->entry;
            struct path its = path_at(m, other->key, other->key_n, p.level);
            x->entries &= ~bit;
            c->node = NULL;
            node_own(&c->node);
            node_add(&c->node, path_next(m, &its), other);
        }
        at = &c->node;
    }
}

/* The key is present. */
static void node_remove(struct cow_map *m, struct cow_node **at, struct path *p)
{
    struct cow_node *x = node_own(at);
    uint32_t bit = path_next(m, p);
    unsigned i = index_of(x, bit);
    if (x->entries & bit) {
        entry_release(m, x->child[i].entry);
        x->children &= ~bit;
        x->entries &= ~bit;
        memmove(x->child + i, x->child + i + 1, (count(x->children) - i) * sizeof(*x->child));
        return;
    }
    node_remove(m, &x->child[i].node, p);
    struct cow_node *below = x->child[i].node;
    if (count(below->children) == 1 && below->entries) { /* a single entry needs no node */
        x->child[i].entry = below->child[0].entry;
        x->entries |= bit;
        free(below);
    }
}

void cow_map_done(struct cow_map *m)
{
    node_release(m, m->root);
    *m = COW_MAP_INIT(m->type, m->seed);
}

struct cow_map cow_map_fork(const struct cow_map *m)
{
    if (m->root)
        m->root->refs++;
    return *m;
}

const void *cow_map_get(const struct cow_map *m, const void *key, size_t n)
{
    if (m->n == 0)
        return NULL;
    struct path p = path_at(m, key, n, 0);
    for (const struct cow_node *x = m->root;;) {
        uint32_t bit = path_next(m, &p);
        if (!(x->children & bit))
            return NULL;
        const union cow_child *c = &x->child[index_of(x, bit)];
        if (x->entries & bit)
            return entry_is(c->entry, key, n) ? c->entry->value : NULL;
        x = c->node;
    }
}

void *cow_map_edit(struct cow_map *m, const void *key, size_t n)
{
    if (!cow_map_get(m, key, n))
        return NULL;
    struct cow_entry **at = place_own(m, key, n), *e = *at;
    if (e && e->refs > 1) {
        *at = entry_new(key, n, e->order, m->type->copy(e->value));
        e->refs--;
    }
    return *at ? (*at)->value : NULL;
}

void cow_map_set(struct cow_map *m, const void *key, size_t n, void *value)
{
    struct cow_entry **at = place_own(m, key, n), *former = *at;
    *at = entry_new(key, n, former ? former->order : m->added++, value);
    if (former)
        entry_release(m, former);
    else
        m->n++;
}

void cow_map_remove(struct cow_map *m, const void *key, size_t n)
{
    struct path p = path_at(m, key, n, 0);
    if (!cow_map_get(m, key, n))
        return;
    node_remove(m, &m->root, &p);
    m->n--;
}

static struct cow_item *node_list(const struct cow_node *x, struct cow_item *to)
{
    const union cow_child *c = x->child;
    for (uint32_t left = x->children; left; left &= left - 1, c++) {
        if (x->entries & lowest(left))
            *to++ = (struct cow_item){c->entry->order, c->entry->key, c->entry->value};
        else
            to = node_list(c->node, to);
    }
    return to;
}

static int item_cmp(const void *a, const void *b)
{
    const struct cow_item *x = a, *y = b;
    return (x->order > y->order) - (x->order < y->order);
}

struct cow_item *cow_map_list(const struct cow_map *m)
{
    struct cow_item *all = mem_alloc((m->n + 1) * sizeof(*all));
    if (m->root)
        node_list(m->root, all);
    qsort(all, m->n, sizeof(*all), item_cmp);
    return all;
}
