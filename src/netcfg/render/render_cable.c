/* render_cable.c: what stands on an interface without a link is made all the same, and waits. */
#include <string.h>

#include "netcfg/render/render_parts.h"
#include "rules/kinds/vlan.h"
#include "schema/action.h"

bool render_is_unplugged(const struct netif *l)
{
    return !l->ours && !l->loopback && !l->carrier && netif_uint(l, NA_UP) != 0;
}

void render_cable_inputs(const struct netstate *s, struct buf *ret)
{
    for (size_t i = 0; i < s->links.n; i++)
        if (render_is_unplugged(&s->links.v[i]))
            buf_add_str(ret, s->links.v[i].name);
}

/* The host's own interface below a link: a VLAN of ours stands on one. */
static const struct netif *interface_below(const struct renderer *r, const char *name)
{
    const struct netif *l = render_find(r, name);
    for (unsigned i = 0; i < VLANS_STACKED_MAX && l && l->kind == LINK_VLAN && !l->borrowed; i++) {
        name = netif_name(l, NA_PARENT);
        l = render_find(r, name);
    }
    return netstate_link(r->host->actual, name);
}

void render_cable(struct renderer *r, const struct object *o, const char *name)
{
    const struct netif *l = interface_below(r, name);
    if (l == NULL || !render_is_unplugged(l)) /* one that is down is taken up first */
        return;
    render_note(r, o, RENDER_UNPLUGGED, ERR_NIC_INACTIVE,
        what("%s has no link on %s", l->name, r->host->node),
        why("%s runs over this interface", TITLE_OF(o)),
        offer(fix("check the cable and switch port of %s", l->name),
            action_nic(l->name, r->host->node)));
}
