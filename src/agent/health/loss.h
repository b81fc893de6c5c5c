/* loss.h: packet loss in one direction of a tunnel, from the sequence numbers of its hellos. Pure.
 *
 * An outage is reported by other means and must not linger as loss, so it takes several short gaps.
 */
#ifndef KAR_AGENT_HEALTH_LOSS_H
#define KAR_AGENT_HEALTH_LOSS_H

#include <stdbool.h>
#include <stdint.h>

enum {
    LOSS_WINDOW = 32,   /* hellos */
    LOSS_LOST_MIN = 5,  /* of them: lossy, … */
    LOSS_GAPS_MIN = 3,  /* … if in at least so many gaps of one or two */
    LOSS_CLEAR_RUN = 16 /* received in a row: no longer lossy */
};

struct loss {
    uint32_t missed; /* bit i: the hello i before the last one */
    uint16_t last;
    uint8_t n; /* bits in use */
    bool lossy;
};

void loss_note(struct loss *l, uint16_t sequence);
unsigned loss_percent(const struct loss *l);

#endif
