/* changed_objects.c: see converge/changed_objects.h. */
#include "agent/converge/changed_objects.h"

#include "agent/converge/incremental.h"

void changed_objects_note(struct agent *a, const struct change *c)
{
    struct changed_objects *x = incremental_changed(a);
    for (const struct op *op = c->ops; op < c->ops + c->ops_n; op++)
        x->ring[x->n++ % CHANGED_OBJECTS_MAX] = (struct changed_object){
            op->object->id, op->object->kind};
}

void changed_objects_note_all(struct agent *a)
{
    struct changed_objects *x = incremental_changed(a);
    x->complete = ++x->n;
}

bool changed_objects_all(const struct agent *a, uint64_t *cursor)
{
    const struct changed_objects *x = incremental_changed(a);
    if (*cursor >= x->complete && x->n - *cursor <= CHANGED_OBJECTS_MAX)
        return false;
    *cursor = x->n;
    return true;
}

const struct changed_object *changed_objects_next(const struct agent *a, uint64_t *cursor)
{
    const struct changed_objects *x = incremental_changed(a);
    return *cursor < x->n ? &x->ring[(*cursor)++ % CHANGED_OBJECTS_MAX] : NULL;
}
