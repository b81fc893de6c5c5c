/* router.c: the rules of routers. */
#include "rules/kind.h"

static void takes_of_router(struct site *s, const struct object *o)
{
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
}

const struct kind_rules rules_of_router = {
    .takes = takes_of_router,
};
