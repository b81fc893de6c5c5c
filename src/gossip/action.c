/* action.c: the list of what the step wants done. */
#include <stdlib.h>

#include "gossip/step.h"

void gossip_action_done(struct gossip_action *x)
{
    buf_done(&x->bytes);
    buf_done(&x->annex);
    change_free(x->change);
    if (x->slot)
        slot_done(x->slot);
    free(x->slot);
}

void gossip_actions_done(struct gossip_actions *l)
{
    for (size_t i = 0; i < l->n; i++)
        gossip_action_done(&l->v[i]);
    free(l->v);
    *l = (struct gossip_actions){0};
}
