/* fact_pieces.c: see gossip/fact_pieces.h. */
#include "gossip/fact_pieces.h"

#include <stdlib.h>

#include "base/mem.h"
#include "gossip/bytes.h"
#include "gossip/fact_record.h"

void fact_pieces_send(const struct buf *body, const node_id *to, struct outbox *out)
{
    struct buf piece = BUF_INIT;
    for (size_t at = 0; at < body->n; at += FACT_PIECE_BYTES) {
        size_t n = body->n - at < FACT_PIECE_BYTES ? body->n - at : FACT_PIECE_BYTES;
        buf_clear(&piece);
        bytes_add_u32(&piece, (uint32_t)body->n);
        bytes_add_u32(&piece, (uint32_t)at);
        buf_add(&piece, body->p + at, n);
        outbox_add(out, to, MESSAGE_FACT_PIECE, true, piece.p, piece.n);
    }
    buf_done(&piece);
}

static void assembly_free(void *p)
{
    if (p)
        buf_done(p);
    free(p);
}

static void assembly_begin(struct fact_pieces *x, const node_id *from)
{
    const void *oldest;
    assembly_free(map_remove(&x->by_sender, from->b, ID_BYTES));
    if (x->by_sender.n == FACT_ASSEMBLIES_MAX &&
        map_each(&x->by_sender, &(size_t){0}, &oldest, NULL, NULL))
        assembly_free(map_remove(&x->by_sender, oldest, ID_BYTES));
    map_set(&x->by_sender, from->b, ID_BYTES, MEM_NEW(struct buf));
}

int fact_pieces_take(
    struct fact_pieces *x, const node_id *from, const struct message *m, struct buf *ret)
{
    struct bytes in = {m->body, m->n, false};
    size_t total = bytes_u32(&in), offset = bytes_u32(&in);
    if (in.bad || total > FACT_DELTA_MAX || offset >= total || in.n > total - offset)
        return -ERR_SYNTAX;
    if (offset == 0)
        assembly_begin(x, from);
    struct buf *body = map_get(&x->by_sender, from->b, ID_BYTES);
    if (!body || body->n != offset)
        return 0;
    buf_add(body, in.p, in.n);
    if (body->n == total) {
        *ret = *body;
        free(map_remove(&x->by_sender, from->b, ID_BYTES));
    }
    return 0;
}

void fact_pieces_done(struct fact_pieces *x)
{
    map_done_with(&x->by_sender, assembly_free);
}
