/* member_actions.h: the actions on cluster membership that several complaints offer. */
#ifndef KAR_AGENT_CLUSTER_MEMBER_ACTIONS_H
#define KAR_AGENT_CLUSTER_MEMBER_ACTIONS_H

#include "schema/action.h"

struct value *member_action_remove(const char *name);
/* These act on the node that the user is connected to, so only its own complaints may offer them.
 */
struct value *member_action_init(void);
struct value *member_action_leave(void);

#endif
