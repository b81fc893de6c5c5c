/* loss.c: see loss.h. */
#include "agent/health/loss.h"

/* Each gap is counted at its lowest bit, unless its third one is set too. */
static int short_gaps(uint32_t missed)
{
    return __builtin_popcount(missed & ~(missed << 1) & ~(missed >> 1 & missed >> 2));
}

void loss_note(struct loss *l, uint16_t sequence)
{
    unsigned ahead = (uint16_t)(sequence - l->last), behind = (uint16_t)(l->last - sequence);
    if (l->n > 0 && behind < LOSS_WINDOW)
        return;                              /* duplicated or reordered */
    if (l->n == 0 || ahead >= LOSS_WINDOW) { /* an outage, or the sender has restarted */
        *l = (struct loss){.last = sequence, .n = 1};
        return;
    }
    l->last = sequence;
    l->missed = l->missed << ahead | ((UINT32_C(1) << ahead) - 2);
    l->n = (uint8_t)(l->n + ahead < LOSS_WINDOW ? l->n + ahead : LOSS_WINDOW);
    if ((l->missed & ((UINT32_C(1) << LOSS_CLEAR_RUN) - 1)) == 0) {
        l->missed = 0;
        l->lossy = false;
    }
    l->lossy |= __builtin_popcount(l->missed) >= LOSS_LOST_MIN &&
                short_gaps(l->missed) >= LOSS_GAPS_MIN;
}

unsigned loss_percent(const struct loss *l)
{
    return l->n > 0 ? 100 * (unsigned)__builtin_popcount(l->missed) / l->n : 0;
}
