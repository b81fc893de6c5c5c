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
    VNIS_MAX = 256,   /* published singly; versions before 0.4 read only these */
    RANGES_MAX = 128, /* published after them, as [first, last] */
    RANGE_VNIS_MAX = 256,
};

struct agent_vnis {
    struct value *here;      /* all of them, as vni_set_to_value has them; NULL: not read yet */
    struct value *published; /* a list; NULL: none */
    size_t unpublished;
    const struct ledger *of; /* the ledger that last received the set */
};

static struct value *agent_vnis_value(const struct agent *a)
{
    return a->vnis->published ? value_clone(a->vnis->published) : NULL;
}

static bool is_vni(const struct value *v)
{
    return value_is(v, VALUE_INT) && v->i > 0 && v->i <= VNI_MAX;
}

/* `list` comes from another node, and is untrusted. */
static void vnis_take(struct vni_set *s, const struct value *list)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < VNIS_MAX + RANGES_MAX;
         i++) {
        const struct value *x = list->v[i];
        bool is_range = i >= VNIS_MAX && value_is(x, VALUE_LIST) && x->n == 2;
        const struct value *first = is_range ? x->v[0] : x, *last = is_range ? x->v[1] : x;
        if (!is_vni(first) || !is_vni(last) || last->i - first->i >= RANGE_VNIS_MAX)
            continue;
        for (int64_t vni = first->i; vni <= last->i; vni++)
            vni_set_take(s, (uint32_t)vni);
    }
}

static void tell_ledger(struct agent *a)
{
    struct vni_set all = {0};
    vni_set_from_value(&all, a->vnis->here);
    for (size_t i = 0; i < a->members->n; i++)
        vnis_take(&all, value_get(a->members->v[i]->fact, "vnis"));
    ledger_set_foreign(a->ledger, &all);
    a->vnis->of = a->ledger;
}

/* The lowest VNIs, because those would be allocated next. */
static struct value *vnis_list(const struct vni_set *here, size_t *ret_left_out)
{
    struct value *list = NULL;
    *ret_left_out = 0;
    for (uint32_t vni = 0; (vni = vni_set_next(here, vni + 1));) {
        list = list ? list : value_list();
        if (list->n < VNIS_MAX) {
            value_add(list, value_int(vni));
        } else if (list->n < VNIS_MAX + RANGES_MAX) {
            struct value *range = value_add(list, value_list());
            value_add(range, value_int(vni));
            for (int n = 1; n < RANGE_VNIS_MAX && vni_set_has(here, vni + 1); n++)
                vni++;
            value_add(range, value_int(vni));
        } else {
            ++*ret_left_out;
        }
    }
    return list;
}

/* After a full read of the kernel. */
static void agent_vnis_kernel(struct agent *a, const struct netstate *actual)
{
    struct agent_vnis *x = a->vnis;
    struct vni_set here = {0};
    validate_foreign_vnis(actual, &here);
    struct value *now = vni_set_to_value(&here);
    bool same = x->here ? value_equal(now, x->here) : now->n == 0;
    value_free(x->here);
    x->here = now;
    if (!same || x->of != a->ledger)
        tell_ledger(a);
    if (!same) {
        value_free(x->published);
        x->published = vnis_list(&here, &x->unpublished);
        status_publish(a);
    }
    vni_set_done(&here);
}

static void agent_vnis_checks(const struct agent *a, struct checks *l)
{
    if (a->vnis->unpublished > 0)
        checks_add(l, "foreign VNIs", CHECK_WARN,
            what("other nodes do not know %zu of the VNIs that other programs use on %s",
                a->vnis->unpublished, a->node),
            why("a node publishes the lowest %d and %d further ranges; an overlay that gets one of "
                "the others is refused or blocked here",
                VNIS_MAX, RANGES_MAX),
            fix("if that happens, specify the overlay's VNI; to list the tunnels: ip -d link"));
}

static void agent_vnis_done(struct agent *a)
{
    value_free(a->vnis->here);
    value_free(a->vnis->published);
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
    .doctor = agent_vnis_checks,
};
