/* offload.h: completes offloaded checksums and segmentation for a port that does not support
 * them. */
#ifndef KAR_VALE_SWITCH_OFFLOAD_H
#define KAR_VALE_SWITCH_OFFLOAD_H

#include "vale/switch/port.h"

static inline bool offload_is_asked(const struct frame *f)
{
    return f->offload.flags | f->offload.gso_type;
}

/* Whether the frame's offload header is possible. Clears the claims that no sender may make. */
bool offload_check(struct frame *f);
/* The port_offloads that a port needs to take a checked frame as it is. */
unsigned offload_needs(const struct frame *f);
/* The port's `send` for checked frames, whatever they need. A segmented frame counts as one. */
unsigned offload_send(struct port *p, const struct frame *v, unsigned n, uint64_t *bytes);

#endif
