/* kind_project.c: a project has nothing in the kernel. Its members carry its settings. */
#include "base/mem.h"
#include "netcfg/kinds/kind.h"

static bool render_project(struct renderer *r, const struct object *o)
{
    VEC_PUSH(r->notes, ((struct render_note){.object = o->id, .outcome = RENDER_DONE}));
    return true;
}

const struct kind_netcfg netcfg_of_project = {
    .render = render_project,
};
