/* numbering.h: small numbers for keys of one size, so that a table holds two bytes instead of a
 * key.
 *
 * Keys are reference-counted, and the number of a released key is used again. Numbers start at 1;
 * 0 stands for none. A zeroed struct is empty. */
#ifndef KAR_GOSSIP_NUMBERING_H
#define KAR_GOSSIP_NUMBERING_H

#include "base/map.h"

struct numbering {
    struct map by_key;
    struct numbered **v; /* by number - 1 */
    size_t n, cap;
    uint16_t free; /* the first released number */
};

void numbering_done(struct numbering *t);
uint16_t numbering_find(const struct numbering *t, const void *key, size_t bytes);
/* Takes a reference. If `guess` is the key's number, no hash is computed. 0: the table is full. */
uint16_t numbering_take(struct numbering *t, const void *key, size_t bytes, uint16_t guess);
/* Releasing 0 does nothing. */
void numbering_release(struct numbering *t, uint16_t number, size_t bytes);
/* Valid while a reference is held. */
const void *numbering_key(const struct numbering *t, uint16_t number);

#endif
