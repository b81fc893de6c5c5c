/* render_attach.c: which uplinks and bond members may be attached, and which ones they replace.
 *
 * Unless a command asks for it, an interface stays in another program's bridge or bond, and a
 * bridge gets no uplink beside the one that another program gave it. */
#include "base/mem.h"
#include "intent/kinds/uplinks.h"
#include "netcfg/shared/shared_parts.h"
#include "schema/action.h"

static const struct netif *master_of(const struct renderer *r, const struct netif *l)
{
    return l != NULL ? netstate_link(r->host->actual, netif_name(l, NA_MASTER)) : NULL;
}

static bool is_in(const struct netif *l, const char *master)
{
    return l != NULL && strcmp(netif_name(l, NA_MASTER), master) == 0;
}

static const struct loan *saved_master(const struct renderer *r, const char *link)
{
    return r->host->loans != NULL ? borrowed_find(r->host->loans, link, NA_MASTER) : NULL;
}

bool render_leads_outside(const struct renderer *r, const struct netif *l)
{
    return adopt_may_be_uplink(l) && !intent_find(r->in, KIND_PORT, l->name, r->host->node, NULL);
}

/* --- before the objects are rendered ---------------------------------------------------------- */

/* A port that another program has attached to the bridge, and that STP would not block. */
static const struct netif *other_uplink(const struct renderer *r, const struct uplink *u)
{
    const struct netstate *s = r->host->actual;
    if (u->bond || object_bool(u->by, "stp", r->host->node))
        return NULL;
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        if (!l->ours && is_in(l, u->link) && render_leads_outside(r, l) &&
            saved_master(r, l->name) == NULL && render_uplink(r, l->name) == NULL)
            return l;
    return NULL;
}

/* For a switch or bond that only kar configures. Without a saved value the interface is attached
 * for the first time, which a command has asked for. */
static bool may_attach(struct renderer *r, const struct uplink *u, const struct netif *l)
{
    const struct loan *saved = saved_master(r, l->name);
    const char *master = netif_name(l, NA_MASTER), *node = r->host->node;
    bool was_released = saved == NULL || strcmp(saved->prior.s, master) == 0;
    if (shared_port_is_held(r->shared, r->host->actual, l, was_released))
        return render_note(r, u->by, RENDER_BLOCKED, ERR_UPLINK_TAKEN,
            what("%s is in %s instead of %s on %s", l->name, master, u->by->name, node),
            why("kar does not take an interface out of another program's bridge or bond"),
            offer(fix("remove %s from %s, or give %s another interface", l->name, master,
                      TITLE_OF(u->by)),
                action_nic(l->name, node)));
    const struct netif *other = saved != NULL ? other_uplink(r, u) : NULL;
    if (other == NULL)
        return true;
    return render_note(r, u->by, RENDER_BLOCKED, ERR_UPLINK_TAKEN,
        what("%s has %s instead of its uplink %s on %s", u->by->name, other->name, l->name, node),
        why("another program attached %s, and both together could form a loop", other->name),
        offer(fix("make %s the uplink, or remove it from the switch", other->name),
            action_nic(other->name, node)));
}

/* A port does not leave for an object that is left out, so its successor has to wait. */
static void check_replacement(struct renderer *r, struct uplink *u, const char *name)
{
    const struct shared_state *x = shared_state_of(shared_find(r->shared, &u->by->id), FORM_PORTS);
    const char *node = r->host->node;
    if (x == NULL || x->verdict != SHARED_APPLY || u->bond || set_has_text(x->kernel, name))
        return;
    for (size_t i = 0; !u->held && i < x->kernel->n; i++) {
        const char *old = x->kernel->v[i]->s;
        const struct uplink *other = render_uplink(r, old);
        if (other == NULL || !other->held || strcmp(other->link, name) == 0)
            continue;
        u->held = u->kept = r->notes->live = true;
        render_note(r, u->by, RENDER_BLOCKED, ERR_UPLINK_TAKEN,
            what("%s has %s instead of its uplink %s on %s", u->by->name, old, name, node),
            why("%s lists %s but cannot take it, and two uplinks could form a loop",
                TITLE_OF(other->by), old),
            offer(fix("delete %s, or remove %s from it", TITLE_OF(other->by), old),
                action_nic(old, node)));
    }
}

/* Whether the object relies on STP, which the manager of its adopted bridge has turned off. */
static bool lacks_stp(const struct renderer *r, const struct object *o)
{
    const struct shared_record *record = shared_find(r->shared, &o->id);
    if (record == NULL || uplinks_count(o, r->host->node) < 2 || uplinks_may_loop(o, r->host->node))
        return false;
    SHARED_STATES (x, record)
        if (x->setting->attr == NA_BR_STP)
            return x->verdict == SHARED_DIFFERS || x->verdict == SHARED_SETTLING;
    return false;
}

static void check_stp(struct renderer *r, struct uplink *u, const char *name)
{
    if (u->held || !lacks_stp(r, u->by) || is_in(netstate_link(r->host->actual, name), u->link))
        return;
    u->held = u->kept = r->notes->live = true;
    render_note(r, u->by, RENDER_BLOCKED, ERR_MANAGED,
        what("%s is not attached to %s on %s", name, u->by->name, r->host->node),
        why("another program has turned off STP, so several uplinks could form a loop"),
        offer(fix("enable STP on the host, or apply kar's version"),
            action_call("apply-kar-version", "drift.take_kar", "node", r->host->node)));
}

void render_check_attachments(struct renderer *r)
{
    const void *key;
    size_t n;
    struct uplink *u;
    for (size_t i = 0; map_each(&r->uplinks, &i, &key, &n, (void **)&u);) {
        const struct netif *l = netstate_link(r->host->actual, what("%.*s", (int)n, (char *)key));
        const struct shared_state *x = shared_state_of(
            shared_find(r->shared, &u->by->id), FORM_PORTS);
        if (x != NULL && x->verdict != SHARED_APPLY) {
            u->kept = true;
            u->is_managers = l != NULL && set_has_text(x->base, l->name);
        } else if (x == NULL && !u->held && l != NULL && !is_in(l, u->link) &&
                   (!l->ours || netif_is_adopted(l))) {
            u->kept = !may_attach(r, u, l);
        }
        u->held |= u->kept && !is_in(l, u->link);
        r->notes->live |= u->kept;
    }
    for (size_t i = 0; map_each(&r->uplinks, &i, &key, &n, (void **)&u);)
        check_stp(r, u, what("%.*s", (int)n, (char *)key));
    for (size_t i = 0; map_each(&r->uplinks, &i, &key, &n, (void **)&u);)
        check_replacement(r, u, what("%.*s", (int)n, (char *)key));
}

/* --- afterwards ------------------------------------------------------------------------------- */

static void keep_port(struct renderer *r, const struct object *o, const char *name)
{
    const struct netif *is = netstate_link(r->host->actual, name);
    if (is == NULL || is->ours)
        return;
    struct netif *l = render_borrow(r, o, name);
    if (!l->borrowed)
        return;
    render_keep(r, l, NA_MASTER);
    render_keep(r, l, NA_UP);
    if (o->kind == KIND_BOND || !netif_has(l, NA_MTU))
        render_keep(r, l, NA_MTU);
}

/* The saved values stay only where may_attach needs them. Restoring them later would take the
 * interface from its new master. */
static void leave_elsewhere(struct renderer *r, const struct uplink *u, struct netif *l)
{
    const struct netif *is = netstate_link(r->host->actual, l->name);
    if (shared_port_is_held(r->shared, r->host->actual, is, true)) {
        keep_port(r, u->by, l->name);
        return;
    }
    netif_set_name(l, NA_MASTER, netif_name(is, NA_MASTER));
    netif_set_uint(l, NA_UP, netif_uint(is, NA_UP));
    if (u->bond)
        netif_set_uint(l, NA_MTU, netif_uint(is, NA_MTU));
}

static bool has_other_use(const struct netstate *s, const struct netif *port)
{
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        if (strcmp(netif_name(l, NA_PARENT), port->name) == 0)
            return true;
    return netstate_address(s, port->name).family != 0;
}

/* The manager's port goes down: it has the bridge's MAC address, and would answer ARP requests. */
static void detach(
    struct renderer *r, const struct object *o, const struct shared_state *x, const char *name)
{
    const struct netif *is = netstate_link(r->host->actual, name);
    if (is == NULL || set_has_text(shared_target(x), name) || render_uplink(r, name) != NULL ||
        (master_of(r, is) != NULL && !set_has_text(x->kernel, name)))
        return;
    struct netif *l = is->ours ? render_find(r, name) : render_borrow(r, o, name);
    if (l == NULL)
        return;
    netif_set_name(l, NA_MASTER, "");
    if (l->borrowed && o->kind == KIND_SWITCH && !netif_has(l, NA_UP) &&
        set_has_text(x->base, name) && !has_other_use(r->host->actual, is))
        netif_set_uint(l, NA_UP, 0);
}

/* A new uplink carries frames as large as the bridge's, unless an object sets its MTU. */
static void fit_mtu(struct renderer *r, const struct object *o, const struct netif *is)
{
    struct netif *l = is != NULL ? render_find(r, is->name) : NULL;
    uint64_t mtu = render_mtu_of(r, o->name);
    if (l != NULL && l->borrowed && !netif_has(l, NA_MTU) && render_mtu_of(r, l->name) < mtu &&
        (is->mtu_max == 0 || mtu <= is->mtu_max))
        netif_set_uint(l, NA_MTU, mtu);
}

/* The old ports stay until the new ones can be attached. */
static void replace_ports(struct renderer *r, const struct object *o, const struct shared_state *x)
{
    const struct value *target = shared_target(x);
    for (size_t i = 0; i < target->n; i++) {
        const char *name = target->v[i]->s;
        const struct uplink *u = render_uplink(r, name);
        const struct netif *is = netstate_link(r->host->actual, name);
        if (x->object != NULL && (u == NULL || u->held || !render_exists(r, name)))
            return;
        fit_mtu(r, o, is);
        if (x->object != NULL || u != NULL || !render_exists(r, name) ||
            (master_of(r, is) != NULL && !set_has_text(x->kernel, name)))
            continue;
        struct netif *l = render_borrow(r, o, name); /* the manager's again */
        netif_set_name(l, NA_MASTER, o->name);
        netif_set_uint(l, NA_UP, 1);
    }
    for (size_t i = 0; i < x->kernel->n; i++)
        detach(r, o, x, x->kernel->v[i]->s);
    for (size_t i = 0; i < x->base->n; i++)
        detach(r, o, x, x->base->v[i]->s);
}

/* A port that an edit has replaced stays down, unless another object needs it. */
static void keep_replaced_port(struct renderer *r, const struct object *o, const char *name)
{
    const struct netif *is = netstate_link(r->host->actual, name), *l = render_find(r, name);
    if (is != NULL && !is->ours && (l == NULL || (l->borrowed && !netif_has(l, NA_UP))))
        render_keep(r, render_borrow(r, o, name), NA_UP);
}

static void fit_ports(struct renderer *r, const struct object *o, const struct shared_state *x)
{
    const struct netif *own = render_find(r, o->name);
    if (x->verdict == SHARED_APPLY && own != NULL && own->set != 0 && ID_EQ(&own->owner, &o->id))
        replace_ports(r, o, x);
    if (x->verdict == SHARED_APPLY || x->object == NULL)
        return;
    for (size_t i = 0; i < x->object->n; i++)
        keep_port(r, o, x->object->v[i]->s);
    for (size_t i = 0; i < x->base->n; i++)
        keep_replaced_port(r, o, x->base->v[i]->s);
}

/* An adopted interface leaves only a switch or bond that kar alone configures. */
static void fit_master_of_adopted(const struct renderer *r, struct netif *l)
{
    const struct uplink *u = render_uplink(r, l->name);
    const struct netif *master = master_of(r, netstate_link(r->host->actual, l->name));
    const struct netif *wanted = master != NULL ? render_find(r, master->name) : NULL;
    bool leaves = wanted != NULL && wanted->ours &&
                  shared_find(r->shared, &wanted->owner) == NULL &&
                  (wanted->has_uplink || !netif_is_adopted(wanted));
    if (u != NULL && u->kept)
        render_keep(r, l, NA_MASTER);
    else if (u == NULL && !leaves)
        l->set &= ~(1ULL << NA_MASTER);
    r->notes->live |= u == NULL && leaves;
}

void render_attachments(struct renderer *r)
{
    const struct shared_record *record;
    for (size_t i = 0; i < r->out->links.n; i++) {
        struct netif *l = &r->out->links.v[i];
        const struct uplink *u = render_uplink(r, l->name);
        if (netif_is_adopted(l) && l->set != 0)
            fit_master_of_adopted(r, l);
        else if (l->borrowed && u != NULL && u->kept && shared_find(r->shared, &u->by->id) == NULL)
            leave_elsewhere(r, u, l);
        else if (l->borrowed && u != NULL && u->kept)
            keep_port(r, u->by, l->name);
    }
    for (size_t i = 0; (record = shared_each(r->shared, &i)) != NULL;) {
        const struct object *o = record->exclusive ? NULL : intent_get(r->in, &record->id);
        if (o != NULL && shared_state_of(record, FORM_PORTS) != NULL)
            fit_ports(r, o, shared_state_of(record, FORM_PORTS));
    }
}
