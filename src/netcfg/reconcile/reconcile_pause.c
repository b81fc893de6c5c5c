/* reconcile_pause.c: nothing is carried out for a while, and everything is told. */
#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/reconcile/reconcile_cycle.h"

void reconcile_pause_set(
    struct reconcile *r, const struct err *reason, time_ms now, struct reconcile_actions *out)
{
    struct err *kept = reason != NULL ? mem_dup(reason, sizeof(*reason)) : NULL;
    free(r->pause);
    r->pause = kept;
    if ((r->state == RS_IDLE && r->left) || r->state == RS_BACKOFF)
        reconcile_begin(r, now, out);
}

bool reconcile_leaves(struct reconcile *r, time_ms now, struct reconcile_actions *out)
{
    if (r->pause == NULL)
        return false;
    reconcile_clear_journal(r, out);
    r->left = true;
    r->round = 0;
    reconcile_settle(r, now, out);
    reconcile_go(r, RS_IDLE);
    if (r->changed_since_asked)
        r->wake_at = now + RECONCILE_COALESCE_MS;
    return true;
}
