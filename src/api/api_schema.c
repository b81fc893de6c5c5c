/* api_schema.c: the kinds of objects and their fields. */
#include "api/methods.h"
#include "schema/object.h"

static const struct method_param schema_params[] = {
    {"kind", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only this kind"},
    {NULL},
};

static void run_schema(struct api_call *call, struct value *params)
{
    const struct kind_info *kind;
    if (api_kind(call, params, "kind", &kind))
        api_reply(call, schema_describe(kind));
}

const struct method method_schema = {
    .name = "schema",
    .quick = true,
    .help = "every kind of object with its fields: types, limits, defaults, help",
    .params = schema_params,
    .run = run_schema,
};
