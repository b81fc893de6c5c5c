/* flow.h: distributes frames over the queues of a port. A flow stays in one queue, and so in
 * order. */
#ifndef KAR_VALE_SWITCH_FLOW_H
#define KAR_VALE_SWITCH_FLOW_H

#include "vale/switch/port.h"

typedef unsigned flow_send_fn(
    struct port *p, unsigned queue, const struct frame *v, unsigned n, uint64_t *bytes);

/* A port's `send`, made of that of each queue. Without queues nothing is delivered. */
unsigned flow_spread(struct port *p, unsigned queues_n, flow_send_fn *send, const struct frame *v,
    unsigned n, uint64_t *bytes);

#endif
