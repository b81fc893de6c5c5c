/* port_move.h: moves a port to another node, following its guest. */
#ifndef KAR_AGENT_CHANGES_PORT_MOVE_H
#define KAR_AGENT_CHANGES_PORT_MOVE_H

#include "agent/state.h"

struct port_move;

struct agent_task *agent_port_move(
    void *ctx, const struct agent_move_ask *ask, const struct agent_sink *sink);
/* The move ends. A change that was accepted continues. */
void port_move_forget(struct port_move *m);

#endif
