/* view_router.h: the tables of `router show`. */
#ifndef KAR_CLI_VIEWS_VIEW_ROUTER_H
#define KAR_CLI_VIEWS_VIEW_ROUTER_H

#include "cli/views/view.h"

/* Prints nothing for an object without these members. */
void router_print(struct screen *s, const struct value *object);

#endif
