/* err_value.c: see err_value.h. */
#include "schema/err_value.h"

#include "schema/action.h"

static void set_unless_empty(struct value *v, const char *member, const char *text)
{
    value_set_text(v, member, *text ? text : NULL);
}

static struct value *to_value(const struct err *e, bool described)
{
    struct value *v = value_map();
    value_set_text(v, "code", err_code_text(e->code));
    value_set_text(v, "what", e->what);
    set_unless_empty(v, "why", e->why);
    fix_to_value(&e->fix, described, v);
    set_unless_empty(v, "at", e->at);
    set_unless_empty(v, "detail", e->detail);
    set_unless_empty(v, "node", e->node);
    set_unless_empty(v, "peer", e->peer);
    if (e->line)
        value_set_int(v, "line", e->line);
    value_set_text(v, "origin", origin_text(e->origin));
    return v;
}

struct value *err_to_value(const struct err *e)
{
    return to_value(e, true);
}

struct value *err_to_short_value(const struct err *e)
{
    return to_value(e, false);
}

struct value *errs_to_value(const struct errs *l)
{
    struct value *list = value_list();
    for (size_t i = 0; i < l->n; i++)
        value_add(list, err_to_value(&l->v[i]));
    return list;
}

void err_from_value(const struct value *v, struct err *ret)
{
    const char *code = value_get_text(v, "code"), *what_ = value_get_text(v, "what");
    const char *at = value_get_text(v, "at");
    struct fix f;
    if (!ret)
        return;
    fix_from_value(v, &f);
    enum err_code known = code ? err_code_from_text(code) : ERR_INTERNAL;
    err_fill(ret, known, what_ ? what_ : "the request failed", value_get_text(v, "why"), &f);
    if (at)
        err_at(ret, "%s", at);
    err_detail(ret, value_get_text(v, "detail"));
    err_node(ret, value_get_text(v, "node"));
    err_peer(ret, value_get_text(v, "peer"));
    ret->line = (unsigned)value_get_int(v, "line", 0);
    ret->origin = origin_from_text(value_get_text(v, "origin"));
}

struct value *err_value_expand(const struct value *v)
{
    struct value *full = value_clone(v);
    struct fix f;
    if (!value_get(v, "actions"))
        return full;
    fix_from_value(v, &f);
    value_set(full, "actions", NULL);
    fix_to_value(&f, true, full);
    return full;
}
