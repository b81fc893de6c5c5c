/* kind_router.c: the kernel state of a router. */
#include "netcfg/kinds/kind.h"

static bool render_router(struct renderer *r, const struct object *o)
{
    return render_name_is_free(r, o, o->name);
}

const struct kind_netcfg netcfg_of_router = {
    .render = render_router,
};
