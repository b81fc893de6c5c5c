/* actions_ops.c: the actions of maintenance (actions.h). */
#include "actions.h"

static const struct action_row rows[] = {
    {"end-maintenance", .nodes = 2, .setup = {"node drain n2"}, .ask = "doctor"},
};
ACTION_ROWS(rows)
