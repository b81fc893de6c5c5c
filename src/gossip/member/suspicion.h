/* suspicion.h: how long a member that does not answer stays suspect.
 *
 * Lifeguard §IV-B: the timeout starts long and shrinks with every independent accuser. An accuser
 * counts only if it told this node itself, so one member cannot pose as several. */
#ifndef KAR_GOSSIP_MEMBER_SUSPICION_H
#define KAR_GOSSIP_MEMBER_SUSPICION_H

#include <stdbool.h>
#include <stddef.h>

#include "base/time.h"

enum {
    SUSPICION_CONFIRMATIONS = 3, /* Lifeguard's K */
    SUSPICION_MIN_MS = 1500,     /* the shortest timeout, up to 32 nodes … */
    SUSPICION_STEP_MS = 250,     /* … and this much more for each doubling */
    SUSPICION_MAX_TIMES = 6,     /* the longest is this multiple of it (Lifeguard's β) */
    /* A cluster with too few nodes for all helpers of a probe has less evidence, and often none
     * to wait for. */
    SUSPICION_FEW_NODES = 7,
    SUSPICION_FEW_MIN_MS = 3000,
    SUSPICION_FEW_MAX_MS = 4000,
};

/* Numbers of members that failed to reach the suspect. */
struct accusers {
    uint16_t v[SUSPICION_CONFIRMATIONS], n;
};

struct suspicion {
    time_ms since;
    struct accusers accusers;
    bool probed;   /* our own probe failed */
    bool verdict;  /* another node has declared it dead */
    bool doubtful; /* there are signs of life, so only our own probe counts */
    bool flapping; /* it refuted a suspicion recently: it is probably slow, not dead */
};

void accusers_add(struct accusers *l, uint16_t member);
/* Among `nodes` living ones, at this local health score (0: healthy). */
time_ms suspicion_ms(const struct suspicion *s, size_t nodes, unsigned health);
/* Whether the member is dead once that time has passed. If not, it has to be probed first. */
bool suspicion_is_founded(const struct suspicion *s);

#endif
