/* agent_actions.h: carries out the actions that the protocol's step returns. */
#ifndef KAR_KARD_AGENT_ACTIONS_H
#define KAR_KARD_AGENT_ACTIONS_H

#include "agent/state.h"

/* `carry_out` of struct agent. */
void agent_actions_hear(struct agent *a, struct gossip_actions *l);

#endif
