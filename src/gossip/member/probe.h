/* probe.h: the order of probes, and the outstanding ones.
 *
 * SWIM §4.3: every member is probed once per round, in a new random order, which bounds the time
 * to detect a failure. Tracks this node's own probes and those that it relays (PING_REQ).
 * Independent of member states and packets. */
#ifndef KAR_GOSSIP_MEMBER_PROBE_H
#define KAR_GOSSIP_MEMBER_PROBE_H

#include <stdbool.h>
#include <stddef.h>

#include "base/id.h"
#include "base/time.h"
#include "gossip/member/suspicion.h"
#include "gossip/step.h"

enum {
    PROBE_INTERVAL_MS = 1000, /* SWIM's protocol period; a failure of one among n is asked about
                                 by somebody within 1/(1-1/e) of them */
    PROBE_DIRECT_MS = 300,    /* until others are asked to help: ten times a slow data centre's
                                 round trip, and two more addresses fit before a second is over */
    PROBE_OPEN_MAX = 256,     /* open questions; the oldest gives way */
    PROBE_HELPERS = 3,        /* SWIM §3.1's k */
    PROBE_HELP_STAGES = 2,    /* times that helpers are asked */
};

enum probe_kind {
    PROBE_OWN,     /* our round asks it */
    PROBE_ONCE,    /* one PING, whose failure accuses nobody: it is dead, or was excused */
    PROBE_CARRIED, /* for somebody else */
};

struct probe {
    uint32_t number;
    enum probe_kind kind;
    node_id target;
    time_ms sent, due; /* due: for the next stage, or to be given up */
    unsigned stage;
    struct accusers nacks; /* helpers that did not reach it either */
    bool helped;           /* others were asked */
    node_id asker;         /* PROBE_CARRIED: who asked, and its number */
    uint32_t asker_number;
};

struct probes {
    struct probe *v; /* oldest first */
    size_t n, cap;
    uint32_t number; /* of the last one */
    struct {
        size_t n, left, at, step;
    } round;
};

void probes_done(struct probes *p);
/* A new open question; its number is drawn up. The pointer holds until the next call. */
struct probe *probes_open(
    struct probes *p, enum probe_kind kind, const node_id *target, time_ms now, time_ms due);
/* NULL: no such question, or not of this target. */
struct probe *probes_find(struct probes *p, uint32_t number, const node_id *target);
bool probes_asks(const struct probes *p, const node_id *target); /* ours, not carried */
void probes_close(struct probes *p, struct probe *q);
void probes_forget(struct probes *p, const node_id *target);
/* News of its life came: the probes that began before accuse it of nothing. */
void probes_excuse(struct probes *p, const node_id *target);
time_ms probes_deadline(const struct probes *p);

/* A new round through the numbers below n (at least 1), in an order that `dice` decides. */
void probes_round(struct probes *p, size_t n, uint64_t dice);
/* The next of the round. false: it is over. */
bool probes_next(struct probes *p, size_t *ret);

#endif
