/* spec.h: an object's fields as its project sees them: only those that the schema marks, and with
 * short names. Pure. */
#ifndef KAR_INTENT_PROJECT_SPEC_H
#define KAR_INTENT_PROJECT_SPEC_H

#include "intent/project/project.h"

/* Whether the field and every member in its value have one of these flags. `v` may be NULL. */
bool project_field_has(const struct field *f, const struct value *v, unsigned flags);
static inline bool project_sees(const struct field *f, const struct value *v)
{
    return project_field_has(f, v, FIELD_PROJECT_SETS | FIELD_PROJECT_SEES);
}

/* Calls `fn` for each name in the fields that a project may set, with the kinds that it can mean.
 * A text that `fn` returns replaces the name, and NULL keeps it. */
typedef const char *(*project_name_fn)(
    void *ctx, const struct field *f, unsigned kinds, const char *name);
void project_each_name(enum kind kind, struct value *spec, project_name_fn fn, void *ctx);

/* The caller's. */
struct value *project_spec_shown(const char *project, enum kind kind, const struct value *spec);
/* Replaces the short names in a normalised spec. A name that `live` (may be NULL) has keeps its
 * stored form, even if its object is absent, as the port of a stopped libvirt domain is. */
void project_spec_expand(struct project *p, const struct object *live, struct object *o);
/* Removes the kinds and fields that a project cannot see from a result of schema_describe, and
 * marks those that it cannot set as read-only. */
void project_schema_reduce(struct value *description);

#endif
