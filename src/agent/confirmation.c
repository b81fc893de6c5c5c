/* confirmation.c: see confirmation.h.
 *
 * A countdown begins when its change arrives and runs on the monotonic clock, so wrong wall clocks
 * do not shorten it. Only after a restart does the wall clock tell how much has passed. */
#include "agent/confirmation.h"

#include <stdlib.h>

#include "agent/change_log.h"
#include "agent/members.h"
#include "base/mem.h"

void confirmations_make(struct agent *a)
{
    a->confirmations = PART_NEW(a, struct confirmations);
    a->confirmations->look_at = TIME_NEVER;
}

void confirmations_clear(struct agent *a)
{
    struct confirmations *l = a->confirmations;
    for (size_t i = 0; i < l->n; i++) {
        value_free(l->v[i]->request);
        free(l->v[i]->message);
        free(l->v[i]->steps.v);
        free(l->v[i]);
    }
    free(l->v);
    map_done(&l->by_change);
    map_done(&l->by_step);
    *l = (struct confirmations){.look_at = TIME_NEVER};
}

/* --- reading changes -------------------------------------------------------------------------- */

struct confirmation *confirmation_find(const struct agent *a, const change_id *change)
{
    return map_get(&a->confirmations->by_change, change->b, sizeof(change->b));
}

static struct confirmation *find_or_add(struct agent *a, const change_id *change)
{
    struct confirmation *x = confirmation_find(a, change);
    if (!x) {
        x = MEM_NEW(struct confirmation);
        x->change = *change;
        VEC_PUSH(a->confirmations, x);
        map_set(&a->confirmations->by_change, change->b, sizeof(change->b), x);
    }
    return x;
}

void confirmations_note(struct agent *a, const struct change *c, bool stored)
{
    change_id of;
    enum confirm_action action = confirm_action_of(c, &of);
    if (action == CONFIRM_NONE)
        return;
    const struct value *mark = c->ops[0].confirm;
    struct confirmation *x = find_or_add(a, &of);
    int64_t for_s = value_get_int(mark, "for_s", 0);
    if (for_s > x->for_s && for_s <= CONFIRM_S_MAX)
        x->for_s = for_s;
    if (action != CONFIRM_REQUEST) {
        struct confirm_step step = {c->id, c->hlc, action, value_get_bool(mark, "expired", false)};
        VEC_PUSH(&x->steps, step);
        map_set(&a->confirmations->by_step, c->id.b, sizeof(c->id.b), x);
    } else if (!x->request) {
        time_ms at = value_get_int(mark, "at", 0), wall = agent_wall(a);
        x->request = value_clone(mark);
        x->message = mem_strdup(c->message);
        x->began = agent_now(a) - (stored && at > 0 && at < wall ? wall - at : 0);
        x->stored = stored;
    }
    a->confirmations->look_at = agent_now(a);
}

const struct confirmation *confirmation_settled_by(const struct agent *a, const struct change *c)
{
    change_id of;
    return confirm_action_of(c, &of) > CONFIRM_REQUEST ? confirmation_find(a, &of) : NULL;
}

/* --- states ----------------------------------------------------------------------------------- */

/* It is here, not refused by the ledger, and not from a removed node. A remnant was settled, by a
 * step that may be gone. */
static bool counts(const struct agent *a, const change_id *id)
{
    const struct history_row *row = history_find(a->history, id);
    const struct decision *d = ledger_decision(a->ledger, id);
    return row && !row->remnant && (!d || d->granted) &&
           row->seq <= ledger_stream_limit(a->ledger, &row->origin, row->stream);
}

const struct confirm_step *confirmation_step(
    const struct agent *a, const struct confirmation *x, enum confirm_action action)
{
    const struct confirm_step *first = NULL;
    for (size_t i = 0; i < x->steps.n; i++) {
        const struct confirm_step *s = &x->steps.v[i];
        bool earlier = !first || s->hlc < first->hlc ||
                       (s->hlc == first->hlc && ID_CMP(&s->change, &first->change) < 0);
        if (s->action == action && earlier && counts(a, &s->change))
            first = s;
    }
    return first;
}

static const struct confirm_step *deciding_step(const struct agent *a, const struct confirmation *x)
{
    const struct confirm_step *s = confirmation_step(a, x, CONFIRM_BACK);
    return s ? s : confirmation_step(a, x, CONFIRM_KEEP);
}

enum confirm_state confirmation_state(const struct agent *a, const struct confirmation *x)
{
    if (!x || !x->request || !counts(a, &x->change))
        return CONFIRM_VOID;
    const struct confirm_step *s = deciding_step(a, x);
    return !s ? CONFIRM_WAITING : s->action == CONFIRM_KEEP ? CONFIRM_CONFIRMED : CONFIRM_PUT_BACK;
}

time_ms confirmation_until(const struct confirmation *x)
{
    return x->began + x->for_s * 1000;
}

const struct confirmation *confirmation_waiting(const struct agent *a)
{
    const struct confirmation *first = NULL;
    for (size_t i = 0; i < a->confirmations->n; i++) {
        const struct confirmation *x = a->confirmations->v[i];
        if (confirmation_state(a, x) == CONFIRM_WAITING &&
            (!first || confirmation_until(x) < confirmation_until(first)))
            first = x;
    }
    return first;
}

int confirmation_gate(const struct agent *a, struct err *e)
{
    const struct confirmation *x = confirmation_waiting(a);
    if (!x)
        return 0;
    return err_set(e, ERR_BUSY,
        what("change %.8s by %s waits for confirmation", ID_TEXT(&x->change),
            history_find(a->history, &x->change)->author),
        why("a change on top of it could keep it from being put back"),
        fix("karctl confirm, or: karctl confirm --put-back"));
}

int confirmation_place(const struct confirmation *x, const char *list, const node_id *node)
{
    const struct value *l = value_get(x->request, list);
    const char *id = ID_TEXT(node);
    for (size_t i = 0; value_is(l, VALUE_LIST) && i < l->n; i++)
        if (value_is(l->v[i], VALUE_TEXT) && strcmp(l->v[i]->s, id) == 0)
            return (int)i;
    return -1;
}

struct value *confirmation_value(const struct agent *a, const struct confirmation *x)
{
    static const char *const texts[] = {
        [CONFIRM_WAITING] = "waiting",
        [CONFIRM_CONFIRMED] = "confirmed",
        [CONFIRM_PUT_BACK] = "put-back",
    };
    enum confirm_state state = confirmation_state(a, x);
    if (state == CONFIRM_VOID)
        return NULL;
    const struct history_row *row = history_find(a->history, &x->change);
    const struct confirm_step *step = deciding_step(a, x);
    struct value *v = value_map();
    value_set_text(v, "change", ID_TEXT(&x->change));
    value_set_text(v, "author", row->author);
    value_set_text(v, "message", x->message);
    value_set_text(v, "origin", members_name(a->members, &row->origin));
    value_set_text(v, "state", texts[state]);
    if (!step) {
        time_ms left = confirmation_until(x) - agent_now(a);
        value_set(v, "until", time_value(agent_wall(a) + left));
        value_set_int(v, "left_ms", left > 0 ? left : 0);
        value_set_int(v, "total_ms", x->for_s * 1000);
        return v;
    }
    row = history_find(a->history, &step->change);
    value_set_text(v, "by", row->author);
    value_set_text(v, "on", members_name(a->members, &row->origin));
    value_set_text(v, "settled_by", ID_TEXT(&step->change));
    if (step->expired)
        value_set_bool(v, "expired", true);
    return v;
}
