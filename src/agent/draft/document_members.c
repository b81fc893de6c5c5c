/* document_members.c: see draft/document_members.h. */
#include "agent/draft/document_members.h"

#include <string.h>

#include "base/mem.h"
#include "base/nearest.h"
#include "schema/schema.h"

static const struct {
    const char *name;
    enum value_type type;
} members[] = {
    {"op", VALUE_TEXT}, {"kind", VALUE_TEXT}, {"name", VALUE_TEXT}, {"node", VALUE_TEXT},
    {"rev", VALUE_TEXT}, {"take", VALUE_TEXT}, {"to", VALUE_TEXT}, {"source", VALUE_TEXT},
    {"if_present", VALUE_BOOL}, {"with_members", VALUE_BOOL}, {"merge", VALUE_BOOL},
    {"spec", VALUE_MAP}, {"nodes", VALUE_NULL}, /* text or list: nodes_parse checks it */
};

static int refuse_type(
    const char *key, enum value_type wanted, const struct value *v, struct err *e)
{
    bool map = wanted == VALUE_MAP, word = v->type == VALUE_INT || v->type == VALUE_BOOL;
    if (wanted == VALUE_BOOL)
        return err_set(e, ERR_FIELD_TYPE, what("%s must be true or false", key), NULL,
            fix("write %s: true", key));
    return err_set(e, ERR_FIELD_TYPE, what("%s must be %s", key, map ? "a map" : "a string"),
        map    ? "spec maps each field to its value"
        : word ? "without quotes, the value is a number or a boolean"
               : "the value is a single word",
        map ? fix("write FIELD: VALUE under spec") : fix("write %s: \"…\"", key));
}

/* An unknown member is a misplaced field or a typo. */
static int refuse_unknown(const struct value *doc, const char *key, struct err *e)
{
    const char *name = value_get_text(doc, "kind");
    const struct kind_info *kind = name ? schema_kind(name) : NULL;
    struct nearest nearest = {.word = key};
    for (size_t i = 0; i < ARRAY_LEN(members); i++)
        nearest_try(&nearest, members[i].name);
    if (kind && schema_field(kind->fields, key))
        nearest.best = NULL;
    return err_set(e, ERR_FIELD_UNKNOWN, what("unknown document member %.64s", key),
        why("a document has kind, name, nodes and spec, and optionally op, node, rev, take, merge, "
            "to, source, if_present and with_members"),
        nearest.best ? fix("did you mean %s?", nearest.best)
                     : fix("put the object's fields under spec"));
}

static int check_member(
    const struct value *doc, const char *key, const struct value *v, struct err *e)
{
    for (size_t i = 0; i < ARRAY_LEN(members); i++) {
        if (strcmp(key, members[i].name) != 0)
            continue;
        enum value_type wanted = members[i].type;
        bool fits = v->type == wanted || v->type == VALUE_NULL || wanted == VALUE_NULL;
        return fits ? 0 : refuse_type(key, wanted, v, e);
    }
    return refuse_unknown(doc, key, e);
}

bool document_members_check(const struct value *doc, size_t index, struct errs *errs)
{
    bool ok = true;
    struct err e;
    for (size_t i = 0; i < doc->n; i++) {
        if (check_member(doc, doc->keys[i], doc->v[i], &e) == 0)
            continue;
        err_at(&e, "/docs/%zu/%.64s", index, doc->keys[i]);
        *errs_add(errs) = e;
        ok = false;
    }
    return ok;
}
