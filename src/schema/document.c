/* document.c: see document.h. */
#include "schema/document.h"

#include <string.h>

#include "base/mem.h"

static bool is_shown_only(const char *member)
{
    static const char *const members[] = {
        "id", "created", "changed", "author", "vni", "status", "live", "history"};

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
        return err_text_format(ret, "the text \"%.40s%s\"", v->s, v->s_n > 40 ? "…" : "");
    case VALUE_INT:
        return err_text_format(ret, "the number %lld", (long long)v->i);
    case VALUE_BOOL:
        return v->b ? "the word true" : "the word false";
    case VALUE_LIST:
        return "a list in a list";
    default:
        return "nothing";
    }
}

int document_from_file(const struct value *v, struct value **ret_doc, struct err *e)
{
    struct err_text is;
    if (!value_is(v, VALUE_MAP))
        return err_set(e, ERR_SYNTAX, "a document is not an object",
            why("it is %s, and has no kind, name and spec", what_it_is(v, &is)),
            fix("karctl explain vlan shows one"));
    const struct value *op = value_get(v, "op");
    struct value *doc = value_map();
    value_append(doc, "op", op ? value_clone(op) : value_text("put"));
    for (size_t i = 0; i < v->n; i++)
        if (v->v[i] != op && !is_shown_only(v->keys[i]))
            value_append(doc, v->keys[i], value_clone(v->v[i]));
    *ret_doc = doc;
    return 0;
}
