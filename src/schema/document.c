/* document.c: see document.h. */
#include "schema/document.h"

#include <string.h>

#include "base/mem.h"
#include "schema/action.h"

/* What an object that was shown has beside its document. In a document that a person wrote, which
 * has no ID, these are mistakes. */
static bool is_derived(const char *member)
{
    static const char *const members[] = {"interface", "usage", "guest", "guest_node",
        "guest_addresses", "exit_node", "routes", "counters", "silent", "member", "unasked",
        "conflict", "pending", "peers", "targets", "announced", "drops", "leases", "used_by"};

    for (size_t i = 0; i < ARRAY_LEN(members); i++)
        if (strcmp(members[i], member) == 0)
            return true;
    return false;
}

static bool is_shown_only(const char *member)
{
    static const char *const members[] = {
        "id", "created", "changed", "author", "vni", "status", "live", "fixed", "history"};

    for (size_t i = 0; i < ARRAY_LEN(members); i++)
        if (strcmp(members[i], member) == 0)
            return true;
    return false;
}

/* "the text \"just words\"", "the number 7" */
static const char *what_it_is(const struct value *v, struct err_text *ret)
{
    switch (v->type) {
    case VALUE_TEXT:
        return err_text_format(ret, "the string \"%.40s%s\"", v->s, v->s_n > 40 ? "…" : "");
    case VALUE_INT:
        return err_text_format(ret, "the number %lld", (long long)v->i);
    case VALUE_BOOL:
        return v->b ? "the boolean true" : "the boolean false";
    case VALUE_LIST:
        return "a nested list";
    default:
        return "empty";
    }
}

int document_from_file(const struct value *v, struct value **ret_doc, struct err *e)
{
    struct err_text is;
    if (!value_is(v, VALUE_MAP))
        return err_set(e, ERR_SYNTAX, "a document must be a map",
            why("the document is %s instead of a map with kind, name and spec", what_it_is(v, &is)),
            offer(fix("write a map with kind, name and spec"),
                action_call(NULL, "schema", NULL, NULL)));
    const struct value *op = value_get(v, "op");
    struct value *doc = value_map();
    value_append(doc, "op", op ? value_clone(op) : value_text("put"));
    for (size_t i = 0; i < v->n; i++)
        if (v->v[i] != op && !is_shown_only(v->keys[i]) &&
            !(value_get(v, "id") && is_derived(v->keys[i])))
            value_append(doc, v->keys[i], value_clone(v->v[i]));
    *ret_doc = doc;
    return 0;
}
