/* vnis.c: tracks the VNIs that other programs use on any node, so that none is allocated to an
 * overlay. Docker Swarm, for example, starts at the same VNI as kar.
 *
 * Each node publishes the VNIs in its kernel. A VNI that was set explicitly, or allocated before it
 * was known to be in use, is rejected by the node itself (netcfg/kinds/kind_overlay.c). */
#include "agent/state.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "base/mem.h"
#include "intent/ledger/vni_set.h"
#include "netcfg/validate/validate.h"

enum {
    VNIS_MAX = 256, /* published per node */
};

struct agent_vnis {
    struct value *here;      /* a list; NULL: none */
    const struct ledger *of; /* the ledger that last received the set */
};

static struct value *agent_vnis_value(const struct agent *a)
{
    return a->vnis->here ? value_clone(a->vnis->here) : NULL;
}

/* `list` may come from another node, and is untrusted. */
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

/* The lowest VNIs, because those would be allocated next. */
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

/* After a full read of the kernel. */
static void agent_vnis_kernel(struct agent *a, const struct netstate *actual)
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
        status_publish(a);
}

static void agent_vnis_done(struct agent *a)
{
    value_free(a->vnis->here);
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_KERNEL && d->all)
        agent_vnis_kernel(a, d->actual);
    else if (d->member && (peer_status_changed(d, "vnis") || a->vnis->of != a->ledger))
        tell_ledger(a);
}

const struct component vnis_component = {
    .state_bytes = sizeof(struct agent_vnis),
    .done = agent_vnis_done,
    .inputs = INPUT_PEER_STATUS | INPUT_KERNEL,
    .changed = on_change,
    .publish = {"vnis", agent_vnis_value},
};
