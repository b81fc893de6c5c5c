/* fdb.h: the forwarding database of one switch: which MAC address is behind which port.
 *
 * Set associative, a set being one cache line, so that a look-up costs one miss at most. Pages that
 * no address has reached take no memory.
 *
 * All workers of a switch use one table. Look-ups, and frames from addresses that are known, take
 * no lock and write nothing. A change locks one of 512 groups of sets. */
#ifndef KAR_VALE_SWITCH_FDB_H
#define KAR_VALE_SWITCH_FDB_H

#include "vale/switch/port.h"

enum {
    FDB_WAYS = 8,
    FDB_SET_BITS = 15, /* with 50,000 addresses one set in 30,000 overflows */
    FDB_SETS = 1 << FDB_SET_BITS,
    FDB_AGE_STEPS = 16,
    FDB_PORT_SHIFT = 48,
    FDB_AGE_SHIFT = 56,
};

/* An address is its six bytes read as a little-endian number. An entry has the port's number and
 * its age above them; 0 is a free one. */
#define FDB_MAC_MASK ((UINT64_C(1) << FDB_PORT_SHIFT) - 1)

typedef _Atomic uint64_t fdb_entry;

struct fdb_index {
    _Atomic uint32_t entries;
    _Atomic uint32_t held[UINT8_MAX + 1]; /* entries of each port */
    struct fdb_group {
        struct spinlock lock;
        _Atomic uint64_t used; /* a bit for each set that may have entries */
    } groups[FDB_SETS / 64];
    bool huge;
};

/* One worker's handle; further workers have copies with their own `ports`. */
struct fdb {
    fdb_entry (*sets)[FDB_WAYS];
    uint64_t key;              /* of the hash: guests cannot choose addresses that collide */
    struct port *const *ports; /* by number; they are told what is learned and forgotten */
    struct fdb_index *index;
};

struct fdb_row {
    uint8_t mac[6], port, age;
};

void fdb_init(struct fdb *t, uint64_t random, struct port *const *ports);
void fdb_done(struct fdb *t);
/* Copies the table into pages of the calling thread's NUMA node. Changes `sets`, which copies of
 * the handle must take over before they are used again. */
void fdb_move_here(struct fdb *t);
/* Moves a table that has most of its pages in use into a huge page. That can take milliseconds, so
 * it is for the control thread. */
void fdb_use_huge_page(struct fdb *t);

static inline fdb_entry *fdb_set(const struct fdb *t, uint64_t mac)
{
    uint64_t hash = mac * t->key;
    return t->sets[(hash ^ hash >> 32) * t->key >> (64 - FDB_SET_BITS)];
}

/* The port's number; 0 if the address is unknown. */
uint8_t fdb_lookup(const struct fdb *t, uint64_t mac);

struct fdb_query {
    uint64_t to, from;
};

enum { FDB_BAD_SOURCE = UINT8_MAX };

/* For up to VALE_BATCH_MAX frames from `port`: learns each source, and looks each destination up.
 * A frame whose source is zero or a group gets FDB_BAD_SOURCE. */
void fdb_resolve(struct fdb *t, const struct fdb_query *v, unsigned n, uint8_t port, uint8_t *ret);

/* In a full set the port with the most addresses loses one: who invents them displaces its own. */
void fdb_learn(struct fdb *t, uint64_t mac, uint8_t port);
/* One step; an address that was silent for more than FDB_AGE_STEPS is forgotten. */
void fdb_age(struct fdb *t);
void fdb_forget_port(struct fdb *t, uint8_t port);
/* Up to `most` rows from *cursor on, which begins at 0; fewer at the end. */
size_t fdb_list(const struct fdb *t, uint32_t *cursor, struct fdb_row *ret, size_t most);

#endif
