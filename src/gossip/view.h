/* view.h: gossip's read-only view of the agent: members, and the durable changes and ledger
 * entries.
 *
 * It reflects only the state as of the last GE_STORED or GE_MEMBERS, so that the step remains a
 * function of its events. The agent answers from its intent, history and store. */
#ifndef KAR_GOSSIP_VIEW_H
#define KAR_GOSSIP_VIEW_H

#include "base/addr.h"
#include "base/buf.h"
#include "base/crypto.h"
#include "base/id.h"
#include "intent/history/hlc.h"

enum { MEMBER_ENDPOINTS_MAX = 8 };

struct endpoint {
    struct ip ip;
    uint16_t port;
};

/* A node object, as far as the protocol needs it. */
struct member_record {
    node_id id;
    struct key_public key;    /* identity: verifies its changes */
    struct dh_public session; /* X25519: the static key of its sessions */
    struct endpoint at[MEMBER_ENDPOINTS_MAX];
    size_t at_n;
    bool removed;    /* it is not heard any more, and its changes count to `last` only … */
    uint64_t slot;   /* … by this slot of the ledger; 0: none says so (yet) */
    bool introduced; /* it has shown its admission, which is not here yet: a session, no more */
};

/* One change, in the agent's history: enough to ask for it and to see what it is. */
struct change_ref {
    hlc hlc;
    node_id origin;
    uint64_t stream, seq;
    change_id id;
};

struct slot;
struct checkpoint;

struct gossip_view {
    void *ctx;
    /* Members in any fixed order, removed ones too, ourselves too. false: no more. */
    bool (*member_each)(void *ctx, size_t *cursor, struct member_record *ret);
    bool (*member_get)(void *ctx, const node_id *id, struct member_record *ret);
    /* The last change that counts in a stream of a removed node; UINT64_MAX: no limit is set. */
    uint64_t (*stream_limit)(void *ctx, const node_id *origin, uint64_t stream);
    /* All durable changes in the order of (hlc, origin, stream, seq), from index *cursor on. */
    bool (*change_each)(void *ctx, size_t *cursor, struct change_ref *ret);
    /* Its stored bytes; appended. Errors: ERR_NOT_FOUND, ERR_STORE_IO. */
    int (*change_bytes)(
        void *ctx, const node_id *origin, uint64_t stream, uint64_t seq, struct buf *ret);
    uint64_t (*slot_last)(void *ctx);
    int (*slot_bytes)(void *ctx, uint64_t number, struct buf *ret);
    /* The secret of a token that this node made and remembers, also of one that is used, expired
     * or revoked: who knows the secret is told so by GE_REDEEMED, anybody else hears nothing.
     * false: there is none. */
    bool (*token_secret)(void *ctx, const uint8_t id[8], uint8_t ret_secret[32]);
    /* The change that let this node in (n 0), the one that let in who made that (1), and so on: its
     * stored bytes, appended. NULL: there are none. Errors: ERR_NOT_FOUND (the founder was let in
     * by nobody; not here yet), ERR_STORE_IO. */
    int (*admission)(void *ctx, unsigned n, struct buf *ret);
    /* Whether the stored changes of this origin, and `more` bytes, are less than it may have in the
     * store. NULL: there is no limit. */
    bool (*share_left)(void *ctx, const node_id *origin, size_t more);
    /* Whether those decided the slot who had to. NULL: the founder decides all. Errors:
     * ERR_SIGNATURE; ERR_BUSY: it is not taken now, and its sender is not to blame. */
    int (*slot_judge)(void *ctx, const struct slot *s);
    /* The last slot before this number that names acceptors; 0 or NULL: none. */
    uint64_t (*term_of)(void *ctx, uint64_t number);
    /* The oldest format of stores whose nodes may join, beside what terms and a checkpoint
     * require. May be NULL. */
    uint8_t (*join_version)(void *ctx);
    /* Appends this node's mark (intent/ledger/ballot_message.h), or nothing. May be NULL. */
    void (*mark)(void *ctx, struct buf *ret);
    /* The member that let this node in, until this node has first been in sync; then NULL. The
     * function may be NULL. */
    const node_id *(*sponsor)(void *ctx);
    /* The member to ask for slots in place of `from`, whose slots are ignored; NULL: they are not.
     * The function may be NULL. */
    const node_id *(*slots_instead)(void *ctx, const node_id *from);
    /* What is collected, as of the last GE_COLLECTED. May be NULL. */
    const struct checkpoint *checkpoint;
};

#endif
