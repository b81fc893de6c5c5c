/* switch_mtu.c: see health/switch_mtu.h. */
#include "agent/health/switch_mtu.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/words.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/guest.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/state/bridge_mtu.h"
#include "netcfg/state/tunnels.h"
#include "schema/action.h"

enum { NESTING_MAX = 8 }; /* stacked VLANs on nested bonds */

struct mismatch {
    object_id object;
    struct err reason;
    bool is_lowered;    /* by a guest; otherwise the uplink is too small */
    bool loses_packets; /* otherwise only doctor reports it */
};

struct mtu_mismatches {
    struct mismatch *v;
    size_t n, cap;
};

struct adjacent {              /* of one link; each may be NULL */
    const struct netif *lower; /* its uplink or bond member with the smallest MTU */
    const struct netif *smallest_guest, *largest_guest;
    const struct netif *tunnel; /* one of kar's that runs over it, also through a VLAN */
};

struct mtu_survey {
    const struct intent *in;
    const char *node;
    const struct netstate *s;
    struct adjacent *of; /* parallel to s->links */
};

static unsigned mtu(const struct netif *l)
{
    return l ? (unsigned)netif_uint(l, NA_MTU) : 0;
}

static const struct netif *smaller(const struct netif *a, const struct netif *b)
{
    return mtu(b) && (!a || mtu(b) < mtu(a)) ? b : a;
}

static const struct netif *parent_of(const struct mtu_survey *x, const struct netif *l)
{
    return netstate_link(x->s, netif_name(l, NA_PARENT));
}

static struct adjacent *adjacent_to(const struct mtu_survey *x, const struct netif *l)
{
    return &x->of[l - x->s->links.v];
}

static const struct object *switch_of(const struct mtu_survey *x, const struct netif *l)
{
    const struct object *o = l->ours && l->kind == LINK_BRIDGE ? intent_get(x->in, &l->owner)
                                                               : NULL;
    return o && o->kind == KIND_SWITCH ? o : NULL;
}

static void note_port(const struct mtu_survey *x, const struct netif *l, const struct netif *master)
{
    struct adjacent *n = adjacent_to(x, master);
    const struct object *o = switch_of(x, master);
    if (master->kind == LINK_BOND || !link_leads_to_guest(l) ||
        uplinks_include(x->in, o, x->node, l)) {
        n->lower = smaller(n->lower, l);
        return;
    }
    n->smallest_guest = smaller(n->smallest_guest, l);
    if (mtu(l) > mtu(n->largest_guest))
        n->largest_guest = l;
}

/* The caller frees `of`. */
static struct mtu_survey survey(const struct intent *in, const char *node, const struct netstate *s)
{
    const struct mtu_survey x = {in, node, s, mem_alloc((s->links.n + 1) * sizeof(*x.of))};
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++) {
        const struct netif *master = netstate_link(s, netif_name(l, NA_MASTER));
        const struct netif *below = l->ours && linkkind_is_tunnel(l->kind) ? parent_of(&x, l)
                                                                           : NULL;
        if (master)
            note_port(&x, l, master);
        for (int depth = 0; below && depth < NESTING_MAX; depth++, below = parent_of(&x, below))
            adjacent_to(&x, below)->tunnel = l;
    }
    return x;
}

/* --- an uplink that is too small -------------------------------------------------------------- */

/* The interface to raise first. A VLAN cannot exceed its parent, and a bond sets its members. */
static const struct netif *bottleneck(
    const struct mtu_survey *x, const struct netif *l, unsigned needed)
{
    const struct netif *found = NULL;
    for (int depth = 0; l && depth < NESTING_MAX; depth++) {
        if (mtu(l) && mtu(l) < needed && !(found && found->kind == LINK_BOND))
            found = l;
        l = l->kind == LINK_VLAN   ? parent_of(x, l)
            : l->kind == LINK_BOND ? adjacent_to(x, l)->lower
                                   : NULL;
    }
    return found;
}

static struct value *raise_action(
    const struct mtu_survey *x, const struct netif *l, unsigned needed)
{
    const struct object *o = l->ours ? intent_get(x->in, &l->owner) : NULL;
    const struct netif *master = netstate_link(x->s, netif_name(l, NA_MASTER));
    if (!adopt_may_be_uplink(l) || (l->mtu_max && needed > l->mtu_max) ||
        (master && master->kind == LINK_BOND))
        return NULL;
    if (l->kind == LINK_BOND || l->kind == LINK_VLAN)
        return o ? action_set("raise-uplink-mtu", o, "mtu", value_int(needed)) : NULL;
    o = ifname_nic(x->in, x->node, l->name);
    return action_field(
        action_document("raise-uplink-mtu", "set", KIND_NIC, o ? o->name : l->name, x->node), "mtu",
        value_int(needed));
}

/* A TAP has 1500 whatever its guest uses, so only a larger MTU counts (see draft/mtu.h). */
static bool exceeds_uplink(const struct mtu_survey *x, const struct netif *bridge, struct err *ret)
{
    const struct adjacent *n = adjacent_to(x, bridge);
    const struct netif *sender = bridge, *narrow = bottleneck(x, n->lower, mtu(bridge));
    if (!narrow && mtu(n->largest_guest) > BRIDGE_MTU_DEFAULT) {
        sender = n->largest_guest;
        narrow = bottleneck(x, n->lower, mtu(sender));
    }
    if (!narrow)
        return false;
    err_set(ret, ERR_FIELD_RANGE,
        what("MTU %u of %s exceeds that of the uplink on %s", mtu(sender), sender->name, x->node),
        why("%s has MTU %u, so larger packets cannot leave %s", narrow->name, mtu(narrow),
            TITLE_OF(switch_of(x, bridge))),
        offer(
            fix("raise the MTU of %s if the physical network supports %u, or lower that of %s%s",
                narrow->name, mtu(sender), sender->name, sender == bridge ? "" : " and its guest"),
            raise_action(x, narrow, mtu(sender))));
    return true;
}

/* --- an adopted bridge that follows a guest --------------------------------------------------- */

/* The kernel does not report whether the manager has set the bridge's MTU. If so, guests inherit
 * it, so a jumbo uplink alone is no evidence. */
static const struct netif *lowered_by(const struct mtu_survey *x, const struct netif *bridge)
{
    const struct adjacent *n = adjacent_to(x, bridge);
    const struct object *o = switch_of(x, bridge);
    unsigned is = mtu(bridge);
    if (!o || !netif_is_adopted(bridge) || object_uint(o, "mtu", x->node) == is ||
        mtu(n->smallest_guest) != is || (n->lower && mtu(n->lower) <= is))
        return NULL;
    return is < BRIDGE_MTU_DEFAULT || mtu(n->largest_guest) > is || mtu(n->tunnel) >= is
               ? n->smallest_guest
               : NULL;
}

static bool follows_guest(const struct mtu_survey *x, const struct netif *bridge, struct err *ret)
{
    const struct netif *port = lowered_by(x, bridge), *uplink = adjacent_to(x, bridge)->lower;
    const struct object *o = switch_of(x, bridge);
    if (!port)
        return false;
    err_set(ret, ERR_FIELD_RANGE,
        what("%s lowers the MTU of %s to %u on %s", port->name, TITLE_OF(o), mtu(port), x->node),
        why("a bridge without a configured MTU follows its smallest port, which limits the host "
            "and the overlays on it"),
        offer(fix("set the MTU of the switch, or raise that of %s", port->name),
            action_set("keep-switch-mtu", o, "mtu",
                value_int(uplink ? mtu(uplink) : BRIDGE_MTU_DEFAULT))));
    return true;
}

static struct mtu_mismatches mismatches_find(
    const struct intent *in, const char *node, const struct netstate *s)
{
    const struct mtu_survey x = survey(in, node, s);
    struct mtu_mismatches found = {0};
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++) {
        if (!switch_of(&x, l))
            continue;
        struct mismatch m = {.object = l->owner};
        bool exceeds = exceeds_uplink(&x, l, &m.reason);
        if (!exceeds && !follows_guest(&x, l, &m.reason))
            continue;
        m.is_lowered = !exceeds;
        m.loses_packets = exceeds || adjacent_to(&x, l)->tunnel;
        err_detail(&m.reason, "mtu-mismatch");
        VEC_PUSH(&found, m);
    }
    free(x.of);
    return found;
}

/* --- a change --------------------------------------------------------------------------------- */

/* Spares the usual change, a new guest's port, a pass over all links. */
static bool may_cause_mismatch(const struct kop *op, const struct netstate *host)
{
    if (op->type == KOP_LINK_SET)
        return netif_has(op->link, NA_MTU) || netif_has(op->link, NA_MASTER);
    if (op->type != KOP_LINK_CREATE)
        return false;
    const struct netif *bridge = netstate_link(host, netif_name(op->link, NA_MASTER));
    return !link_leads_to_guest(op->link) || mtu(op->link) > mtu(bridge);
}

/* The host's links with the MTUs and masters that the plan gives them. */
static void links_after(const struct plan *plan, const struct netstate *host, struct netstate *ret)
{
    struct map deleted = MAP_INIT;
    for (const struct kop *op = plan->v; op < VEC_END(plan); op++) {
        if (op->type == KOP_LINK_DELETE)
            map_set_str(&deleted, op->link->name, ret);
        if (op->type != KOP_LINK_CREATE)
            continue;
        VEC_PUSH(&ret->links, *op->link);
        if (!mtu(op->link) && op->link->kind == LINK_BRIDGE)
            netif_set_uint(&ret->links.v[ret->links.n - 1], NA_MTU, BRIDGE_MTU_DEFAULT);
    }
    for (const struct netif *l = host->links.v; l < VEC_END(&host->links); l++)
        if (!map_get_str(&deleted, l->name))
            VEC_PUSH(&ret->links, *l);
    map_done(&deleted);
    netstate_sort(ret);
    for (const struct kop *op = plan->v; op < VEC_END(plan); op++) {
        struct netif *l = op->type == KOP_LINK_SET ? netstate_link(ret, op->link->name) : NULL;
        if (l && mtu(op->link))
            netif_set_uint(l, NA_MTU, mtu(op->link));
        if (l && netif_has(op->link, NA_MASTER))
            netif_set_name(l, NA_MASTER, netif_name(op->link, NA_MASTER));
    }
}

static bool is_among(const struct mismatch *m, const struct mtu_mismatches *l)
{
    for (const struct mismatch *x = l->v; x < VEC_END(l); x++)
        if (strcmp(x->reason.what, m->reason.what) == 0 &&
            strcmp(x->reason.why, m->reason.why) == 0)
            return true;
    return false;
}

void switch_mtu_warn(const struct intent *in, const char *node, const struct plan *plan,
    const struct netstate *host, struct errs *warnings)
{
    size_t i = 0;
    while (i < plan->n && !may_cause_mismatch(&plan->v[i], host))
        i++;
    if (i == plan->n || intent_count_on(in, node, KIND_SWITCH) == 0)
        return;
    struct netstate planned = {0};
    links_after(plan, host, &planned);
    struct mtu_mismatches before = mismatches_find(in, node, host);
    struct mtu_mismatches after = mismatches_find(in, node, &planned);
    for (const struct mismatch *m = after.v; m < VEC_END(&after); m++)
        if (m->loses_packets && !is_among(m, &before))
            *errs_add(warnings) = m->reason;
    free(before.v);
    free(after.v);
    netstate_done(&planned);
}

/* --- the health check ------------------------------------------------------------------------- */

static void scan(struct agent *a, const struct delta *d)
{
    bool due = d->all || (d->objects_n > 0 && a->switch_mtus->n > 0);
    for (size_t i = 0; !due && i < d->objects_n; i++) {
        const struct object *o = intent_get(intent_in_effect(a), &d->objects[i].id);
        due = o && (o->kind == KIND_OVERLAY || value_get(o->spec, "mtu"));
    }
    if (!due)
        return;
    struct mtu_mismatches found = mismatches_find(
        intent_in_effect(a), a->node, converge_last_actual(a));
    health_changed_if(a, found.n > 0 || a->switch_mtus->n > 0);
    free(a->switch_mtus->v);
    *a->switch_mtus = found;
}

bool switch_mtu_is_lowered(const struct agent *a, const object_id *id)
{
    for (const struct mismatch *m = a->switch_mtus->v; m < VEC_END(a->switch_mtus); m++)
        if (ID_EQ(&m->object, id))
            return m->is_lowered;
    return false;
}

static void note_faults(struct agent *a)
{
    for (const struct mismatch *m = a->switch_mtus->v; m < VEC_END(a->switch_mtus); m++)
        if (m->loses_packets)
            health_note(a, &m->object, OBJ_DEGRADED, &m->reason);
}

static void check(const struct agent *a, struct checks *ret)
{
    for (const struct mismatch *m = a->switch_mtus->v; m < VEC_END(a->switch_mtus); m++)
        if (!m->loses_packets)
            checks_add(
                ret, "switches: MTU", CHECK_WARN, m->reason.what, m->reason.why, &m->reason.fix);
}

static void done(struct agent *a)
{
    free(a->switch_mtus->v);
}

const struct component switch_mtus_component = {
    .state_bytes = sizeof(struct mtu_mismatches),
    .inputs = INPUT_LINKS,
    .changed = scan,
    .faults = note_faults,
    .fault_rank = RANK_SERVICE, /* a fault that stops all packets explains more */
    .doctor = check,
    .done = done,
};
