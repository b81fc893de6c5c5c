/* intake.c: queries about the changes that are being written to the store. */
#include "agent/cluster/intake.h"

#include "agent/state.h"
#include "base/mem.h"

bool intake_extends_own_stream(const struct intake *t)
{
    const struct agent *a = t->agent;
    for (const struct intake_item *x = t->v; a->stream_is_known && x < VEC_END(t); x++)
        if (x->change && ID_EQ(&x->change->origin, &a->identity.self) &&
            x->change->stream == a->identity.stream)
            return true;
    return false;
}
