/* join_inner.h: shared by both sides of a join: the encoding of the handshake's payloads and of
 * the answer. */
#ifndef KAR_GOSSIP_SESSION_JOIN_INNER_H
#define KAR_GOSSIP_SESSION_JOIN_INNER_H

#include "gossip/session/join.h"

node_id join_node_id(const struct key_public *key);

/* What message 3 carries: key ‖ signature of the session key ‖ name ‖ endpoints, and the byte 1 for
 * a preview. Version 0.2 refuses that byte as malformed, and so never takes a preview for a join.
 */
void join_plea_encode(const struct join_request *r, struct buf *ret);
int join_plea_decode(const uint8_t *p, size_t n, struct join_request *ret); /* ERR_SYNTAX */

/* The answer: code (2) ‖ admission: genesis key ‖ change (4 + n) ‖ members (1 + …), or a text. */
struct join_refusal {
    enum err_code code;
    const uint8_t *text; /* into the bytes; hostile */
    size_t n;
};
/* a->change is not looked at: `admission` is. */
void join_admission_encode(
    const struct join_admission *a, const struct change *admission, struct buf *ret);
void join_refusal_encode(int code, const uint8_t *text, size_t n, struct buf *ret);
/* Errors: ERR_SYNTAX; ERR_DENIED, which fills *ret_refusal. ret->change is the caller's. Nothing
 * is verified. */
int join_answer_decode(
    const uint8_t *p, size_t n, struct join_admission *ret, struct join_refusal *ret_refusal);
/* The answer to a request for a preview: code (2) ‖ a change that only puts objects, or a text.
 * The same errors; *ret is the caller's. */
void join_preview_encode(const struct change *offer, struct buf *ret);
int join_preview_decode(
    const uint8_t *p, size_t n, struct change **ret, struct join_refusal *ret_refusal);

#endif
