/* vnis.c: who has which VNI beside kar (converge/vnis.h). */
#include "agent/converge/vnis.h"

#include "agent/converge/published_state.h"
#include "agent/members.h"
#include "agent/state.h"
#include "base/mem.h"
#include "intent/vni_set.h"
#include "netcfg/validate/validate.h"

struct agent_vnis {
    struct value *here;      /* a list; NULL: none */
    const struct ledger *of; /* that was told of all */
};

void agent_vnis_make(struct agent *a)
{
    a->vnis = PART_NEW(a, struct agent_vnis);
}

struct value *agent_vnis_value(const struct agent *a)
{
    return a->vnis->here ? value_clone(a->vnis->here) : NULL;
}

/* Hostile: another node's word. */
static void vnis_take(struct vni_set *s, const struct value *list)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < VNIS_MAX; i++)
        if (value_is(list->v[i], VALUE_INT) && list->v[i]->i > 0 && list->v[i]->i <= VNI_MAX)
            vni_set_take(s, (uint32_t)list->v[i]->i);
}

static void tell_ledger(struct agent *a)
{
    struct vni_set all = {0};
    vnis_take(&all, a->vnis->here);
    for (size_t i = 0; i < a->members->n; i++)
        vnis_take(&all, value_get(a->members->v[i]->fact, "vnis"));
    ledger_set_foreign(a->ledger, &all);
    a->vnis->of = a->ledger;
}

/* The lowest ones: those that would be drawn next. */
static struct value *vnis_list(const struct netstate *actual)
{
    struct vni_set here = {0};
    struct value *list = NULL;
    validate_foreign_vnis(actual, &here);
    for (uint32_t vni = 0; (vni = vni_set_next(&here, vni + 1)) && (!list || list->n < VNIS_MAX);) {
        list = list ? list : value_list();
        value_add(list, value_int(vni));
    }
    vni_set_done(&here);
    return list;
}

void agent_vnis_kernel(struct agent *a, const struct netstate *actual)
{
    struct agent_vnis *x = a->vnis;
    struct value *now = vnis_list(actual);
    bool same = now && x->here ? value_equal(now, x->here) : now == x->here;
    if (same && x->of == a->ledger) {
        value_free(now);
        return;
    }
    value_free(x->here);
    x->here = now;
    tell_ledger(a);
    if (!same)
        agent_fact_again(a);
}

void agent_vnis_heard(struct agent *a, const struct value *was, const struct value *is)
{
    const struct value *before = value_get(was, "vnis"), *now = value_get(is, "vnis");
    bool same = before && now ? value_equal(before, now) : before == now;
    if (!same || a->vnis->of != a->ledger)
        tell_ledger(a);
}

void agent_vnis_done(struct agent *a)
{
    value_free(a->vnis->here);
    *a->vnis = (struct agent_vnis){0};
}
