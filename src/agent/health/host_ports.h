/* host_ports.h: finds services of the host whose port a forward of `exit: host` takes. */
#ifndef KAR_AGENT_HEALTH_HOST_PORTS_H
#define KAR_AGENT_HEALTH_HOST_PORTS_H

#include "agent/state.h"

/* Adds one warning for the services that lose their port with a change. The intents may be a tenant
 * scope. `node` is this node's name in `after`. */
void host_ports_warn(const struct agent *a, const struct intent *before, const struct intent *after,
    const char *node, struct errs *warnings);

#endif
