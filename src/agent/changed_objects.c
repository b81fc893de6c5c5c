/* changed_objects.c: see changed_objects.h. */
#include "agent/changed_objects.h"

#include <stdlib.h>

#include "agent/delta.h"
#include "base/mem.h"

void changed_objects_add(struct changed_objects *set, struct changed_object x)
{
    set->all |= set->n == CHANGED_OBJECTS_MAX;
    if (set->all)
        return;
    for (size_t i = 0; i < set->n; i++) {
        if (ID_EQ(&set->v[i].id, &x.id) && set->v[i].kind == x.kind) {
            set->v[i].here |= x.here;
            return;
        }
    }
    set->kinds |= 1u << x.kind;
    VEC_PUSH(set, x);
}

void changed_objects_merge(struct changed_objects *set, const struct delta *d)
{
    set->all |= d->all;
    for (size_t i = 0; i < d->objects_n; i++)
        changed_objects_add(set, d->objects[i]);
}

bool changed_objects_any(const struct changed_objects *set)
{
    return set->all || set->n > 0;
}

void changed_objects_done(struct changed_objects *set)
{
    free(set->v);
    *set = (struct changed_objects){0};
}
