/* share.c: one member's changes never fill everybody's store.
 *
 * What an origin has beyond its share is not taken: it is neither asked for nor kept, whoever has
 * it. That is a pause, no end: nodes may have stopped at different changes of several streams, and
 * stay members of each other that are in sync (vector.h). Once the origin is removed, the ledger
 * says which changes count, and these are fetched, however many they are. */
#include <string.h>

#include "gossip/replica/replica_inner.h"

/* With `more` bytes beside those that are stored. */
static bool share_reached(const struct replica *r, const struct stream_key *key, size_t more)
{
    const struct gossip_view *view = r->opt.view;
    return view->share_left && !stream_key_is_ledger(key) &&
           !view->share_left(view->ctx, &key->origin, more) && replica_limit(r, key) == UINT64_MAX;
}

bool share_used(const struct replica *r, const struct stream_key *key)
{
    return share_reached(r, key, 0);
}

bool share_waits(const struct replica *r, const struct stream_key *key)
{
    size_t bytes = 0;
    const void *at;
    void *p;
    if (r->passing_bytes == 0 || !share_reached(r, key, r->passing_bytes))
        return false;
    for (size_t i = 0; map_each(&r->passing, &i, &at, NULL, &p);)
        if (memcmp(at, key->origin.b, ID_BYTES) == 0)
            bytes += ((const struct passing *)p)->n;
    return bytes > 0 && share_reached(r, key, bytes);
}

void share_look(struct replica *r, const struct stream_key *key)
{
    bool used = share_used(r, key);
    if (vector_pause(&r->have, &key->origin, used) && used)
        r->pauses++;
}

void share_look_all(struct replica *r)
{
    for (size_t i = 0; i < r->have.n; i++)
        if (i == 0 || !ID_EQ(&r->have.v[i]->key.origin, &r->have.v[i - 1]->key.origin))
            share_look(r, &r->have.v[i]->key);
}
