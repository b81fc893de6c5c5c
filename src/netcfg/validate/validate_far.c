/* validate_far.c: selects the remote endpoints to ping before a tunnel is created.
 *
 * The caller sends the packets. An endpoint whose VLAN the same change creates cannot answer yet,
 * one across NAT is reached only through the tunnel, and one outside the cluster need not answer.
 */
#include "netcfg/validate/validate_far.h"

#include <stdio.h>
#include <string.h>

#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/public_address.h"
#include "netcfg/host/mesh_links.h"
#include "netcfg/state/tunnels.h"
#include "rules/kinds/bond.h"
#include "schema/action.h"

struct far_search {
    const struct intent *in;
    const char *node;
    const struct op *ops;
    size_t ops_n;
    const struct netstate *actual;
    bool (*is_reached)(void *ctx, const char *node);
    void *ctx;
    struct far_ends *ret;
};

/* Whether the change itself creates or edits this endpoint's underlay interface. */
static bool is_made_now(const struct far_search *s, const struct end *e)
{
    const struct object *under = end_carrier(s->in, e);
    for (size_t i = 0; under && i < s->ops_n; i++) {
        const struct object *o = s->ops[i].object;
        if (ID_EQ(&o->id, &under->id) ||
            (ID_IS_ZERO(&o->id) && memcmp(s->ops[i].rev.b, under->id.b, sizeof(under->id.b)) == 0))
            return true;
    }
    return false;
}

static void add_others(const struct far_search *s, size_t op, const struct object *overlay,
    const struct ends *ends, const struct far_end *near_end)
{
    for (size_t i = 0; i < ends->n && s->ret->n < FAR_ENDS_MAX; i++) {
        const struct end *e = &ends->v[i];
        if (!e->node || strcmp(e->node, s->node) == 0 || !e->under ||
            e->address.family != near_end->from.family || is_made_now(s, e) ||
            !s->is_reached(s->ctx, e->node) ||
            ends_cross_nat(s->in, overlay, ends_on_node(ends, s->node), e))
            continue;
        struct far_end f = *near_end;
        f.op = op;
        f.overlay = overlay->name;
        f.overlay_id = overlay->id;
        f.node = e->node;
        f.under = e->under;
        f.to = e->address;
        s->ret->v[s->ret->n++] = f;
    }
}

/* The link that has the addresses of `name`: itself, or the bond or switch that contains it. */
static const char *addressed_link(const struct netstate *s, const char *name)
{
    const struct netif *l = netstate_link(s, name);
    for (unsigned i = 0; i <= BONDS_NESTED_MAX && l && !netstate_address(s, l->name).family; i++)
        l = netstate_link(s, netif_name(l, NA_MASTER));
    return l ? l->name : name;
}

static void search_overlay(const struct far_search *s, size_t op, const struct object *overlay)
{
    struct ends ends;
    struct far_end near_end = {0};
    if (netstate_tunnel(s->actual, overlay))
        return; /* the tunnel exists, so the health checks cover it */
    ends_of(s->in, overlay, &ends);
    const struct end *own = ends_on_node(&ends, s->node);
    if (own && own->under && !is_made_now(s, own)) {
        ifname_copy(
            near_end.link, addressed_link(s->actual, intent_ifname(s->in, s->node, own->under)));
        near_end.from = own->address.family ? own->address
                                            : netstate_address(s->actual, near_end.link);
        near_end.in_mesh = overlay_may_use_mesh(overlay) &&
                           mesh_has_other_link(s->actual, near_end.link, &near_end.from);
        if (near_end.from.family && netstate_link(s->actual, near_end.link))
            add_others(s, op, overlay, &ends, &near_end);
    }
    ends_done(&ends);
}

void validate_far_ends(const struct intent *after, const char *node, const struct op *ops,
    size_t ops_n, const struct netstate *actual, bool (*is_reached)(void *ctx, const char *node),
    void *ctx, struct far_ends *ret)
{
    struct far_search s = {after, node, ops, ops_n, actual, is_reached, ctx, ret};
    ret->n = 0;
    for (size_t i = 0; i < ops_n; i++) {
        object_id id = ops[i].object->id;
        if (ID_IS_ZERO(&id))
            memcpy(id.b, ops[i].rev.b, sizeof(id.b));
        const struct object *o = ops[i].type == OP_PUT ? intent_get(after, &id) : NULL;
        if (o && o->kind == KIND_OVERLAY && intent_on_node(after, o, node))
            search_overlay(&s, i, o);
    }
}

int far_end_silent(const struct far_end *f, const char *node, struct err *e)
{
    char from[IP_TEXT], to[IP_TEXT];
    int r = err_set(e, ERR_OVERLAY_ENDS,
        what("%s (%s) does not answer %s (%s) through %s", f->node, ip_format(&f->to, to), node,
            ip_format(&f->from, from), f->link),
        why("overlay %s would carry no traffic between these nodes", f->overlay),
        offer(fix("check the cable, trunk and VLAN tag between %s on %s and %s on %s", f->link,
                  node, f->under, f->node),
            action_repeat("force")));
    err_at(e, "/docs/%zu", f->op);
    err_node(e, node);
    err_peer(e, f->node);
    return r;
}
