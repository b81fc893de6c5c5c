/* permission.h: what a request in a project may change. Pure.
 *
 * Fields are denied unless the schema marks them. Some marked fields also have limits on their
 * values: those with which a tenant could reach the host, or use the addresses of others. A value
 * that the operator has set may always stay. */
#ifndef KAR_INTENT_PROJECT_PERMISSION_H
#define KAR_INTENT_PROJECT_PERMISSION_H

#include "intent/project/project.h"

/* Moves the fields that a project cannot set out of `o`, and puts in those of `live` (may be NULL).
 * Returns them as a map, the caller's. */
struct value *project_fields_restore(const struct object *live, struct object *o);
/* Denies each of the fields `given` that differs from the completed object `o`. With `patches`, a
 * field that `given` lacks was unset by the request. `at` is the path of the document. */
void project_fields_check(const struct object *live, const struct object *o,
    const struct value *given, bool patches, const char *at, struct errs *errs);
/* Denies the values and nodes of `o` that the project may not use. `router` is the one that it has
 * after the change, or NULL, and `former_router` the one before. */
void project_values_check(const struct object *project, const struct object *live,
    const struct object *o, const struct object *router, const struct object *former_router,
    const char *at, struct errs *errs);

#endif
