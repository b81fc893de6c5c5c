/* member_inner.h: private to the files of failure detection. */
#ifndef KAR_GOSSIP_MEMBER_MEMBER_INNER_H
#define KAR_GOSSIP_MEMBER_MEMBER_INNER_H

#include "gossip/member/member.h"

/* --- member_table.c --------------------------------------------------------------------------- */

static inline uint16_t member_number(const struct members *m, const struct swim_member *x)
{
    return (uint16_t)(x - m->table);
}

static inline bool member_lives(const struct swim_member *x)
{
    return x->state == MEMBER_ALIVE || x->state == MEMBER_SUSPECT;
}

/* Entries move only in members_set. */
struct swim_member *member_of(const struct members *m, const node_id *id);
/* For reading: a blank one if x has none. */
const struct member_contact *member_contact(const struct members *m, const struct swim_member *x);
/* For writing. The pointer holds until the next call. */
struct member_contact *member_contact_make(struct members *m, struct swim_member *x);
/* Changes the entry, the list of the living and the digest; no timer, rumor or news. */
void member_set_state(struct members *m, struct swim_member *x, enum member_state state,
    uint32_t epoch, uint32_t incarnation);
/* Of the whole table, ourselves included: equal for two that hold the same. */
uint64_t members_digest(const struct members *m);
size_t members_draw_below(const struct members *m, size_t n);
void member_note_recent(struct members *m, const struct swim_member *x);

/* --- member_address.c ------------------------------------------------------------------------- */

/* The address in use; family 0: none. */
struct endpoint member_address(const struct members *m, const struct swim_member *x);
/* Uses its next address, if it has another. */
void member_turn(struct members *m, struct swim_member *x);
void member_address_heard(struct members *m, struct swim_member *x, const struct endpoint *at);
void member_address_hint(struct members *m, struct swim_member *x, const struct endpoint *at);
/* Its node object may have changed. */
void member_address_check(struct members *m, struct swim_member *x, const struct member_record *r);
void member_address_forget(struct members *m, struct swim_member *x);

/* --- member_watch.c --------------------------------------------------------------------------- */

/* The timer of a member that is SUSPECT, DEAD or LEFT. */
struct member_watch {
    time_ms due;
    size_t place; /* in the heap */
    uint16_t member;
    struct suspicion suspicion; /* SUSPECT */
    time_ms retry_ms;           /* DEAD, LEFT: the present backoff */
};

struct member_watch *member_watch(const struct members *m, const struct swim_member *x);
/* x has entered one of those states. */
void member_watch_start(struct members *m, struct swim_member *x, bool flapping, time_ms now);
void member_watch_end(struct members *m, const struct swim_member *x);
/* The evidence against a suspect has changed, which may bring its timer forward. */
void member_watch_review(struct members *m, struct member_watch *w, time_ms now);
void member_watches_tick(
    struct members *m, time_ms now, struct outbox *out, struct member_news *news);

/* --- member.c --------------------------------------------------------------------------------- */

/* Takes what is said if the table of states lets it, and reports it. Returns whether it
 * was news. Nothing about ourselves: that is member_refute's. */
bool member_believe(
    struct members *m, const struct rumor *r, time_ms now, struct member_news *news);
/* The same, said by the member itself, in its session. */
bool member_hear(struct members *m, const struct rumor *r, time_ms now, struct member_news *news);
/* Whether others say worse of a member than it has let us know itself, or what cannot be: it is
 * asked, not they. */
bool member_knows_better(
    const struct members *m, const struct swim_member *x, const struct rumor *r);
/* What is said of ourselves. Returns whether it was refuted: ours is to be said at once. */
bool member_refute(struct members *m, const struct rumor *r);
/* What we hold of x, or of ourselves. */
struct rumor member_rumor(const struct members *m, const struct swim_member *x);
struct rumor member_self_rumor(const struct members *m);

/* --- member_hearsay.c ------------------------------------------------------------------------- */

/* One message, as it goes through the functions that take it. */
struct member_reading {
    struct members *m;
    struct swim_member *from;
    time_ms now;
    struct outbox *out;
    struct member_news *news;
    bool whole; /* it is a part of a whole table */
};
void member_take_rumor(const struct member_reading *in, struct rumor r);

/* --- member_spread.c -------------------------------------------------------------------------- */

void member_send_rumor(struct outbox *out, const node_id *to, const struct rumor *r);
/* Sends it at once, as far as the rate allows. `source`: the rumor starts here. */
void member_spread(
    struct members *m, const struct rumor *r, bool source, time_ms now, struct outbox *out);
/* The sender's digest came. `met`: the same message showed that it has started, or is back. */
void member_compare(const struct member_reading *in, uint64_t digest, bool met);
void member_sync_tick(struct members *m, time_ms now, struct outbox *out);

/* --- member_message.c ------------------------------------------------------------------------- */

/* Number 0 belongs to no probe: it only tells a suspect that it is one. */
void member_send_ping(
    struct members *m, struct swim_member *x, uint32_t number, struct outbox *out);
void member_send_ping_req(struct members *m, const node_id *helper, const node_id *target,
    uint32_t number, struct outbox *out);
void member_send_nack(const struct probe *carried, struct outbox *out);

/* --- member_probe.c --------------------------------------------------------------------------- */

/* Probes it soon, whatever the round. */
void member_ask(struct members *m, struct swim_member *x);
/* Closes q, whose ACK came from `from`. */
void member_answered(struct members *m, struct probe *q, struct swim_member *from, time_ms now);
/* A sign that this node, or its network, is slow. */
void members_health_worsen(struct members *m);
/* A timeout, stretched by local health. */
time_ms members_stretch(const struct members *m, time_ms ms);

#endif
