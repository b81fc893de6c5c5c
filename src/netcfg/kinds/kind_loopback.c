/* kind_loopback.c: an interface that stands on no other and is always up. What it has is reached by
 * routes, over whichever interface leads there. */
#include "netcfg/kinds/kind.h"

static bool render_loopback(struct renderer *r, const struct object *o)
{
    if (!render_needs(r, o, KF_DUMMY) || !render_name_is_free(r, o, o->name))
        return false;
    struct netif *l = render_link(r, o, o->name, LINK_DUMMY, "");
    if (r->host->features->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1); /* nobody is beside it to use such an address */
    render_addresses(r, o, o->name);
    return true;
}

static void loopback_needs(struct here *h)
{
    here_need(h, KF_DUMMY, "");
}

const struct kind_netcfg netcfg_of_loopback = {
    .render = render_loopback,
    .needs = loopback_needs,
};
