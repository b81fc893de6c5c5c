/* newer.c: see intent/newer.h. */
#include "intent/newer.h"

#include <string.h>

#include "base/mem.h"

/* New values of fields that older versions have. */
static const struct {
    enum kind kind;
    const char *field, *value, *text;
} values[] = {
    {KIND_OVERLAY, "learning", "gossip", "learning by gossip"},
    {KIND_OVERLAY, "encapsulation", "geneve", "Geneve"},
    {KIND_OVERLAY, "encapsulation", "gretap", "gretap"},
};

struct newer_setting newer_setting_of(const struct object *o)
{
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++)
        if (f->flags & FIELD_SINCE_0_3 && value_get(o->spec, f->name))
            return (struct newer_setting){f->name, NULL};
    for (size_t i = 0; i < ARRAY_LEN(values); i++) {
        const char *value = value_get_text(o->spec, values[i].field);
        if (o->kind == values[i].kind && value && strcmp(value, values[i].value) == 0)
            return (struct newer_setting){values[i].field, values[i].text};
    }
    return (struct newer_setting){NULL, NULL};
}
