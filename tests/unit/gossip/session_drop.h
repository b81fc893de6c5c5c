/* session_drop.h: a node loses its session with a peer, as after a restart. */
#ifndef KAR_TESTS_SESSION_DROP_H
#define KAR_TESTS_SESSION_DROP_H

#include "gossip/session/session_inner.h"

static inline void session_drop(struct sessions *s, const node_id *peer)
{
    struct session_peer *p = map_get(&s->peers, peer->b, ID_BYTES);
    if (p)
        sessions_peer_wipe(s, p);
}

#endif
