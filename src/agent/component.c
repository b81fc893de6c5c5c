/* component.c: calls the hooks of the components' life cycle, work and inputs. */
#include "agent/component.h"

#include <stdio.h>
#include <stdlib.h>

#include "agent/state.h"
#include "agent/turns.h"
#include "base/mem.h"
#include "base/yield.h"
#include "store/store_spill.h"

/* --- life cycle --- */

static void *state_new(struct agent *a, size_t row)
{
    size_t bytes = a->components[row]->state_bytes;
    return a->states[row] = bytes ? mem_alloc(bytes) : NULL;
}

void components_init(struct agent *a)
{
#define ALLOCATE(name, state) a->name = state_new(a, COMPONENT_##name);
    COMPONENTS(ALLOCATE)
#undef ALLOCATE
    FOR_COMPONENTS (a, c, init)
        c->init(a);
}

int components_load(struct agent *a, struct err *e)
{
    FOR_COMPONENTS (a, c, load) {
        int r = c->load(a, e);
        if (r < 0)
            return r;
    }
    return 0;
}

void components_stop(struct agent *a)
{
    for (size_t i = COMPONENT_COUNT; i-- > 0;)
        if (a->components[i]->stop)
            a->components[i]->stop(a);
}

void components_done(struct agent *a)
{
    for (size_t i = COMPONENT_COUNT; i-- > 0;)
        if (a->components[i]->done)
            a->components[i]->done(a);
    for (size_t i = 0; i < COMPONENT_COUNT; i++)
        free(a->states[i]);
}

static void renew(struct agent *a)
{
    struct err e = {0};
    for (size_t i = 0; i < COMPONENT_COUNT; i++)
        if (!a->components[i]->survives_leave && a->states[i])
            memset(a->states[i], 0, a->components[i]->state_bytes);
    FOR_COMPONENTS (a, c, init)
        if (!c->survives_leave)
            c->init(a);
    FOR_COMPONENTS (a, c, load)
        if (!c->survives_leave && c->load(a, &e) < 0)
            agent_log(a, LOG_ERROR, "cannot read the database after leaving: %s", e.what);
}

void components_leave(struct agent *a)
{
    for (size_t i = COMPONENT_COUNT; i-- > 0;) {
        const struct component *c = a->components[i];
        void (*hook)(struct agent *) = c->survives_leave ? c->reset : c->stop;
        if (hook)
            hook(a);
    }
    for (size_t i = COMPONENT_COUNT; i-- > 0;)
        if (!a->components[i]->survives_leave && a->components[i]->done)
            a->components[i]->done(a);
    renew(a);
}

/* --- work --- */

bool component_runs(const struct agent *a, const struct component *c)
{
    if (c->runs == RUNS_ALWAYS)
        return true;
    unsigned mode = (agent_paused(a) ? RUNS_PAUSED : 0) | (a->removed ? RUNS_REMOVED : 0) |
                    (a->founded ? 0 : RUNS_WITHOUT_CLUSTER) | (a->stopping ? RUNS_STOPPING : 0);
    return (mode & ~c->runs) == 0;
}

/* A turn includes the short calls before it that found no work. */
static bool take_turn(struct agent *a, size_t row, time_ms began)
{
    const struct component *c = a->components[row];
    if (!c->work || !component_runs(a, c) || !c->work(a))
        return false;
    turns_note(a, row, began);
    return true;
}

bool agent_work(struct agent *a)
{
    a->store->ops->dispatch(a->store);
    const time_ms began = agent_now(a);
    size_t overdue = turns_find_overdue(a);
    if (overdue < COMPONENT_COUNT && take_turn(a, overdue, began))
        return true;
    for (size_t row = 0; a->components[row]; row++)
        if (take_turn(a, row, began))
            return true;
    turns_note_idle(a);
    return false;
}

time_ms agent_deadline(const struct agent *a)
{
    time_ms at = store_spill_deadline(a->opt.store);
    FOR_COMPONENTS (a, c, deadline) {
        time_ms due = component_runs(a, c) ? c->deadline(a) : TIME_NEVER;
        at = due < at ? due : at;
    }
    return at;
}

/* --- inputs and conditions --- */

void components_notify(struct agent *a, struct delta d)
{
    if (a->opt.compares && yield_is_serving()) { /* the interrupted work may be this component's */
        fprintf(stderr, "%s: input %#x was sent during a yield\n", a->node, d.input);
        abort();
    }
    FOR_COMPONENTS (a, c, changed) {
        d.intent = intent_in_effect(a); /* an earlier hook may have replaced it */
        if (c->inputs & d.input)
            c->changed(a, &d);
    }
}

void components_notify_objects(struct agent *a, enum delta_input input, struct changed_objects *set)
{
    struct changed_objects sent = *set;
    *set = (struct changed_objects){0};
    components_notify(a, (struct delta){input, .all = sent.all, .objects = sent.v,
                             .objects_n = sent.all ? 0 : sent.n});
    changed_objects_done(&sent);
}

bool components_report(const struct agent *a, enum condition condition)
{
    FOR_COMPONENTS (a, c, reports)
        if (c->reports(a, condition))
            return true;
    return false;
}
