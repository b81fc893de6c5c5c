/* port_queue.h: the queue length and the qdisc of a port's TAP. */
#ifndef KAR_NETCFG_KINDS_PORT_QUEUE_H
#define KAR_NETCFG_KINDS_PORT_QUEUE_H

#include "netcfg/kinds/kind.h"

/* false, with a note, if the kernel lacks the port's qdisc. */
bool port_queue_is_possible(struct renderer *r, const struct object *port);
/* The same for a change. */
void port_queue_needs(struct here *h);
/* Whether its interface has one of these TRAFFIC_FOREIGN_ROLES. */
bool port_qdisc_is_taken(const struct renderer *r, const struct object *port, unsigned roles);
/* After the port's interface is rendered. */
void render_port_queue(struct renderer *r, const struct object *port);

#endif
