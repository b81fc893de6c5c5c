/* suspicion.c: how long a member that does not answer stays suspect. */
#include "gossip/member/suspicion.h"

void accusers_add(struct accusers *l, uint16_t member)
{
    for (size_t i = 0; i < l->n; i++) {
        if (l->v[i] == member)
            return;
    }
    if (l->n < SUSPICION_CONFIRMATIONS)
        l->v[l->n++] = member;
}

time_ms suspicion_ms(const struct suspicion *s, size_t nodes, unsigned health)
{
    static const time_ms log_of_next[SUSPICION_CONFIRMATIONS + 1] = {0, 693, 1099, 1386};
    bool few = nodes <= SUSPICION_FEW_NODES;
    time_ms least = few ? SUSPICION_FEW_MIN_MS : SUSPICION_MIN_MS, min = least;
    for (size_t reach = 32; reach < nodes; reach *= 2)
        min += SUSPICION_STEP_MS;
    time_ms max = few ? SUSPICION_FEW_MAX_MS : min * SUSPICION_MAX_TIMES;
    size_t others = nodes > 2 ? nodes - 2 : 0;
    size_t wanted = others < SUSPICION_CONFIRMATIONS ? others : SUSPICION_CONFIRMATIONS;
    time_ms ms = min;
    if (s->verdict && !s->doubtful)
        ms = least; /* another node has waited the whole time; we may have heard of it late */
    else if (s->accusers.n < wanted)
        ms = max - (max - min) * log_of_next[s->accusers.n] / log_of_next[wanted];
    ms *= 1 + health;
    return s->flapping || ms > max ? max : ms;
}

bool suspicion_is_founded(const struct suspicion *s)
{
    return s->probed || (s->verdict && !s->doubtful);
}
