/* fact_pieces.h: carries a DELTA that is too long for one packet. Pure.
 *
 *   PIECE   length of the whole body (4) ‖ offset (4) ‖ bytes
 *
 * The pieces follow each other on a stream. If one is lost, the next digest fetches the fact. */
#ifndef KAR_GOSSIP_FACT_PIECES_H
#define KAR_GOSSIP_FACT_PIECES_H

#include "base/map.h"
#include "gossip/outbox.h"

enum {
    FACT_PIECE_BYTES = 48 * 1024,
    FACT_ASSEMBLIES_MAX = 64, /* one for each sender; the oldest gives way */
};

struct fact_pieces {
    struct map by_sender; /* node_id → struct buf */
};

void fact_pieces_send(const struct buf *body, const node_id *to, struct outbox *out);
/* Takes an untrusted PIECE. After the last one, *ret is the body, and the caller's; otherwise it is
 * untouched. Errors: ERR_SYNTAX. */
int fact_pieces_take(
    struct fact_pieces *x, const node_id *from, const struct message *m, struct buf *ret);
void fact_pieces_done(struct fact_pieces *x);

#endif
