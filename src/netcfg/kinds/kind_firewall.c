/* kind_firewall.c: a firewall has no link. Its rules come into the kernel with the ports and
 * overlays that list it (port_firewall.h). */
#include "base/mem.h"
#include "netcfg/kinds/kind.h"

static bool render_firewall(struct renderer *r, const struct object *o)
{
    if (!render_name_is_free(r, o, o->name))
        return false;
    VEC_PUSH(r->notes, ((struct render_note){.object = o->id, .outcome = RENDER_DONE}));
    return true;
}

const struct kind_netcfg netcfg_of_firewall = {
    .render = render_firewall,
};
