/* steps.c: see draft/steps.h. */
#include "agent/draft/steps.h"

#include <ctype.h>

#include "netcfg/plan/plan_steps.h"

void steps_add(struct value *steps, const struct object *o, const char *text, bool disruptive)
{
    struct value *v = value_add(steps, value_map());
    value_set(v, "text", value_printf("%c%s", toupper((unsigned char)text[0]), text + 1));
    if (o) {
        value_set_text(v, "kind", schema_kinds[o->kind].name);
        value_set_text(v, "name", o->name);
    }
    if (disruptive)
        value_set_bool(v, "disruptive", true);
}

struct value *steps_to_value(const struct plan *plan, const struct netstate *actual,
    const struct intent *before, const struct intent *after)
{
    struct value *list = value_list();
    struct plan_steps steps;
    plan_steps(plan, actual, &steps);
    for (size_t i = 0; i < steps.n; i++) {
        const struct plan_step *s = &steps.v[i];
        const struct object *o = intent_get(after, &s->object);
        steps_add(list, o ? o : intent_get(before, &s->object), s->text, s->disruptive);
    }
    plan_steps_done(&steps);
    return list;
}
