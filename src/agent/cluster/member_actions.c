/* member_actions.c: see member_actions.h. */
#include "agent/cluster/member_actions.h"

struct value *member_action_remove(const char *name)
{
    return action_call("remove-node", "node.remove", "name", name);
}

struct value *member_action_init(void)
{
    return action_call("create-cluster", "cluster.init", NULL, NULL);
}

struct value *member_action_leave(void)
{
    return action_call("leave-cluster", "cluster.leave", NULL, NULL);
}
