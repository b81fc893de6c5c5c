/* fdb.h: the forwarding database of one switch: which MAC address is behind which port.
 *
 * Set associative, a set being one cache line, so that a look-up costs one miss at most. Pages that
 * no address has reached take no memory. One thread uses it. */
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

struct fdb {
    uint64_t (*sets)[FDB_WAYS];
    uint64_t key;                 /* of the hash: guests cannot choose addresses that collide */
    struct port *const *ports;    /* by number; they are told what is learned and forgotten */
    uint32_t held[UINT8_MAX + 1]; /* entries of each port */
    uint64_t used[FDB_SETS / 64]; /* a bit for each set that may have entries */
};

struct fdb_row {
    uint8_t mac[6], port, age;
};

void fdb_init(struct fdb *t, uint64_t random, struct port *const *ports);
void fdb_done(struct fdb *t);
/* Copies the table into pages of the calling thread's NUMA node. */
void fdb_move_here(struct fdb *t);

static inline uint64_t *fdb_set(const struct fdb *t, uint64_t mac)
{
    uint64_t hash = mac * t->key;
    return t->sets[(hash ^ hash >> 32) * t->key >> (64 - FDB_SET_BITS)];
}

/* The port's number; 0 if the address is unknown. */
static inline uint8_t fdb_lookup(const struct fdb *t, uint64_t mac)
{
    const uint64_t *set = fdb_set(t, mac);
    for (unsigned i = 0; i < FDB_WAYS; i++)
        if ((set[i] & FDB_MAC_MASK) == mac)
            return (uint8_t)(set[i] >> FDB_PORT_SHIFT);
    return 0;
}

/* In a full set the port with the most addresses loses one: who invents them displaces its own. */
void fdb_learn(struct fdb *t, uint64_t mac, uint8_t port);
/* One step; an address that was silent for more than FDB_AGE_STEPS is forgotten. */
void fdb_age(struct fdb *t);
void fdb_forget_port(struct fdb *t, uint8_t port);
/* Up to `most` rows from *cursor on, which begins at 0; fewer at the end. */
size_t fdb_list(const struct fdb *t, uint32_t *cursor, struct fdb_row *ret, size_t most);

#endif
