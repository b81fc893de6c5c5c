/* turns.c: the queue of turns.h. A plain list: a connection has at most one entry. */
#include "api/turns.h"

#include <stddef.h>

void turns_add(struct turns *q, struct turn *t, bool quick)
{
    struct turn **end = &q->first;
    while (*end)
        end = &(*end)->next;
    t->number = ++q->last_number;
    t->quick = quick;
    t->next = NULL;
    *end = t;
}

void turns_remove(struct turns *q, struct turn *t)
{
    for (struct turn **at = &q->first; t->number && *at; at = &(*at)->next) {
        if (*at == t) {
            *at = t->next;
            t->number = 0;
            return;
        }
    }
}

bool turns_run_one(struct turns *q)
{
    struct turn *t = q->first;
    if (!t)
        return false;
    turns_remove(q, t);
    t->run(t->ctx);
    return true;
}

void turns_run_quick(struct turns *q)
{
    uint64_t last = q->last_number;
    for (struct turn *t = q->first; t && t->number <= last;) {
        if (!t->quick) {
            t = t->next;
            continue;
        }
        turns_remove(q, t);
        t->run(t->ctx);
        t = q->first; /* run may have changed the queue */
    }
}
