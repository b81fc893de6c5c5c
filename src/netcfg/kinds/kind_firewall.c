/* kind_firewall.c: the kernel state of a firewall. */
#include "netcfg/kinds/kind.h"

static bool render_firewall(struct renderer *r, const struct object *o)
{
    return render_name_is_free(r, o, o->name);
}

const struct kind_netcfg netcfg_of_firewall = {
    .render = render_firewall,
};
