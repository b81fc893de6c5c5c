/* view.h: the configuration as a project can read it. Pure. */
#ifndef KAR_INTENT_PROJECT_VIEW_H
#define KAR_INTENT_PROJECT_VIEW_H

#include "intent/project/project.h"

/* An intent, the caller's, with the project and its members in `in`, under their stored names and
 * without their hidden fields. It also has the cluster without its settings, and the nodes with
 * only their keys and labels, which decide where the members are. `in` may be a scope. */
struct intent *project_view(const struct intent *in, const struct object *project);

#endif
