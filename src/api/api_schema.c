/* api_schema.c: the kinds of objects and their fields. */
#include <string.h>

#include "api/methods.h"
#include "api/project_methods.h"
#include "intent/project/spec.h"
#include "schema/object.h"

static const struct method_param schema_params[] = {
    {"kind", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only this kind"},
    {"field", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only the fields with this name"},
    PARAM_PROJECT,
    {NULL},
};

static void keep_field(struct value *kind, const char *name)
{
    struct value *all = value_get(kind, "fields"), *kept = value_list();
    for (size_t i = 0; i < all->n; i++)
        if (strcmp(value_get_text(all->v[i], "name"), name) == 0)
            value_add(kept, value_clone(all->v[i]));
    value_set(kind, "fields", kept);
}

static void run_schema(struct api_call *call, struct value *params)
{
    const struct kind_info *kind;
    if (!api_kind(call, params, "kind", &kind))
        return;
    struct value *answer = schema_describe(kind), *kinds = value_get(answer, "kinds");
    const char *field = value_get_text(params, "field");
    for (size_t i = 0; field && i < kinds->n; i++)
        keep_field(kinds->v[i], field);
    if (api_project(call))
        project_schema_reduce(answer);
    api_reply(call, answer);
}

const struct method method_schema = {
    .name = "schema",
    .quick = true,
    .help = "describe the kinds of objects and their fields",
    .params = schema_params,
    .run = run_schema,
};
