/* port_guard.h: what protects a switch from a port's guest: guard, storm control and rate limit;
 * and the port's mirror. */
#ifndef KAR_NETCFG_KINDS_PORT_GUARD_H
#define KAR_NETCFG_KINDS_PORT_GUARD_H

#include "netcfg/kinds/kind.h"

/* Whether the host can enforce the port's settings; a note otherwise. Before its link is rendered.
 */
bool port_guard_is_possible(struct renderer *r, const struct object *port);
void port_guard_needs(struct here *h);
/* After its link is rendered. */
void render_port_rate(struct renderer *r, const struct object *port);
/* Guards and mirrors, after all kinds. A port that is left out stays guarded. */
void render_port_guards(struct renderer *r);

#endif
