/* switch_count.c: see query/switch_count.h. */
#include "agent/query/switch_count.h"

#include "agent/host.h"
#include "base/mem.h"
#include "netcfg/state/netstate.h"
#include "schema/action.h"

enum { WARN_PERCENT = 90 };

uint64_t switches_in_use(const struct agent *a, const struct netstate *s, enum switch_class which)
{
    uint64_t n = 0;
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        n += l->ours && l->kind == LINK_BRIDGE &&
             switch_class_of(intent_get(a->intent, &l->owner)) == which;
    return n;
}

/* NULL: `to` exceeds the field's range. */
static struct value *raise_limit(const struct agent *a, const char *field, uint64_t to)
{
    const struct object *cluster = intent_each(a->intent, KIND_CLUSTER, &(size_t){0});
    if (to > schema_field(schema_kinds[KIND_CLUSTER].fields, field)->range.max)
        return NULL;
    return action_set("raise-switch-limit-early", cluster, field, value_int((int64_t)to));
}

void switch_count_checks(const struct agent *a, const struct netstate *s, struct checks *l)
{
    for (enum switch_class which = 0; which < SWITCH_CLASSES; which++) {
        const struct switch_limit *x = &switch_limits[which];
        const uint64_t n = switches_in_use(a, s, which), max = switch_limit_of(a->intent, which);
        if (!max || max == UINT64_MAX || (which == SWITCH_ROUTED && n == 0))
            continue;
        const char *used = what("%llu of %llu %s are in use on this node", (unsigned long long)n,
            (unsigned long long)max, x->nouns);
        if (n * 100 < max * WARN_PERCENT)
            checks_add(l, x->nouns, CHECK_OK, used, NULL, NULL);
        else
            checks_add(l, x->nouns, CHECK_WARN, used,
                why("the cluster setting %s limits the %s on each node", x->field, x->nouns),
                offer(fix("raise the limit, or delete unused %s", x->nouns),
                    raise_limit(a, x->field, 2 * (n > max ? n : max))));
    }
}
