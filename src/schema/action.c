/* action.c: builds actions and stores them in a fix. See action.h. */
#include "schema/action.h"

#include <string.h>

#include "base/utf8.h"
#include "schema/action_text.h"

/* --- building --------------------------------------------------------------------------------- */

struct value *action_call(const char *id, const char *method, const char *param, const char *text)
{
    struct value *action = value_map();
    value_set_text(action, "id", id);
    value_set_text(action, "method", method);
    value_set_text(value_set(action, "params", value_map()), param, text);
    return action;
}

struct value *action_param(struct value *action, const char *param, struct value *v)
{
    if (action)
        value_set(value_get(action, "params"), param, v);
    else
        value_free(v);
    return action;
}

static struct value *with_text(struct value *action, const char *param, const char *text)
{
    return text ? action_param(action, param, value_text(text)) : action;
}

static struct value *documents(const struct value *action)
{
    return value_get(value_get(action, "params"), "docs");
}

static struct value *last_document(const struct value *action)
{
    const struct value *docs = documents(action);
    return docs->v[docs->n - 1];
}

/* Objects on different nodes may have the same name. */
static const char *only_node(const struct object *o)
{
    return nodes_is_local(&o->nodes) ? o->nodes.names[0] : NULL;
}

struct value *action_document(
    const char *id, const char *op, enum kind kind, const char *name, const char *node)
{
    struct value *docs = value_list(), *doc = value_add(docs, value_map());
    value_set_text(doc, "op", op);
    value_set_text(doc, "kind", schema_kinds[kind].name);
    value_set_text(doc, "name", name);
    value_set_text(doc, strcmp(op, "create") == 0 ? "nodes" : "node", node);
    return action_param(action_call(id, "change.apply", NULL, NULL), "docs", docs);
}

static struct value *document_of(const char *id, const char *op, const struct object *o)
{
    return o ? action_document(id, op, o->kind, o->name, only_node(o)) : NULL;
}

struct value *action_member(struct value *action, const char *member, struct value *v)
{
    if (action)
        value_set(last_document(action), member, v);
    else
        value_free(v);
    return action;
}

struct value *action_field(struct value *action, const char *field, struct value *v)
{
    if (!action) {
        value_free(v);
        return NULL;
    }
    struct value *doc = last_document(action), *spec = value_get(doc, "spec");
    value_set(spec ? spec : value_set(doc, "spec", value_map()), field, v ? v : value_null());
    return action;
}

struct value *action_set(const char *id, const struct object *o, const char *field, struct value *v)
{
    return action_field(document_of(id, "set", o), field, v);
}

struct value *action_set_on(
    const char *id, const struct object *o, const char *field, const char *node, struct value *v)
{
    struct value *by_node = value_map();
    value_set(by_node, node, v);
    return action_set(id, o, field, by_node);
}

struct value *action_set_nodes(const char *id, const struct object *o, struct value *nodes)
{
    return action_member(document_of(id, "set", o), "nodes", nodes);
}

struct value *action_create(const char *id, const struct object *o)
{
    struct value *action = action_document(id, "create", o->kind, o->name, NULL);
    struct value *ends = object_end_nodes(&schema_kinds[o->kind], o->spec);
    if (!ends)
        action_member(action, "nodes", nodes_to_value(&o->nodes));
    value_free(ends);
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++) {
        const struct value *v = value_get(o->spec, f->name);
        if (v && !(f->flags & FIELD_READ_ONLY))
            action_field(action, f->name, value_clone(v));
    }
    return action;
}

struct value *action_delete(const char *id, const struct object *o)
{
    return document_of(id, "delete", o);
}

struct value *action_then(struct value *first, struct value *second)
{
    if (!first)
        return second;
    for (size_t i = 0; second && i < documents(second)->n; i++)
        value_add(documents(first), value_clone(documents(second)->v[i]));
    value_free(second);
    return first;
}

struct value *action_input(const char *placeholder)
{
    return value_printf("<%s>", placeholder);
}

struct value *action_repeat(const char *param)
{
    return action_param(action_call(NULL, ACTION_REPEAT, NULL, NULL), param, value_bool(true));
}

struct value *action_list(enum kind kind, const char *node)
{
    return with_text(
        action_call(NULL, "object.list", "kind", schema_kinds[kind].name), "node", node);
}

static struct value *show(const char *kind, const char *name, const char *node)
{
    struct value *action = action_call(NULL, "object.show", "kind", kind);
    return with_text(with_text(action, "name", name), "node", node);
}

struct value *action_show(const struct object *o)
{
    return o ? show(schema_kinds[o->kind].name, o->name, only_node(o)) : NULL;
}

struct value *action_nics(const char *node)
{
    return action_call(NULL, "nic.list", "node", node);
}

struct value *action_nic(const char *name, const char *node)
{
    return with_text(action_call(NULL, "nic.show", "name", name), "node", node);
}

struct value *action_explain(enum kind kind, const char *field)
{
    return with_text(action_call(NULL, "schema", "kind", schema_kinds[kind].name), "field", field);
}

/* --- storing ---------------------------------------------------------------------------------- */

static struct value *stored_actions(const struct fix *f)
{
    struct value *list = NULL;
    if (!f->actions[0] || value_from_json(f->actions, strlen(f->actions), &list, NULL) < 0)
        return value_list();
    return list;
}

/* Stores `list` with one more action, if that is understood and fits. Takes the action over. */
static void store(struct fix *f, struct value *list, struct value *action)
{
    struct value *described = action_describe(action), *longer = value_clone(list);
    struct buf json = BUF_INIT;
    bool wanted = described && list->n < ACTIONS_MAX;
    for (size_t i = 0; i < list->n; i++)
        wanted &= !value_equal(list->v[i], action);
    value_add(longer, value_clone(action));
    value_to_json(longer, 0, &json);
    if (wanted && json.n < sizeof(f->actions)) {
        memcpy(f->actions, buf_cstr(&json), json.n + 1);
        value_add(list, action);
    } else {
        value_free(action);
    }
    buf_done(&json);
    value_free(longer);
    value_free(described);
}

/* "ADVICE; run: COMMAND; or: COMMAND; see: COMMAND". A command is whole or left out. */
static void write_commands(struct fix *f, const struct value *list)
{
    size_t n = f->advice_n;
    bool alternative = false;
    for (size_t i = 0; i < list->n; i++) {
        struct value *described = action_describe(list->v[i]);
        bool writes = value_get_bool(described, "writes", false);
        bool repeats = strcmp(value_get_text(described, "method"), ACTION_REPEAT) == 0;
        const char *verb = alternative ? "or:" : "run:";
        if (repeats)
            verb = alternative ? "or repeat with" : "repeat with";
        struct buf part = BUF_INIT;
        buf_printf(&part, "%s%s %s", n ? "; " : "",
            writes ? verb : "see:", value_get_text(described, "command"));
        if (n + part.n < ERR_TEXT_MAX && utf8_printable(buf_cstr(&part), part.n)) {
            memcpy(f->text + n, part.p, part.n);
            n += part.n;
            alternative |= writes;
        }
        buf_done(&part);
        value_free(described);
    }
    f->text[n] = 0;
}

static struct value *look_before(const struct value *destructive)
{
    const struct value *docs = documents(destructive);
    for (size_t i = 0; value_is(docs, VALUE_LIST) && i < docs->n; i++)
        if (action_document_deletes(docs->v[i]))
            return show(value_get_text(docs->v[i], "kind"), value_get_text(docs->v[i], "name"),
                value_get_text(docs->v[i], "node"));
    return action_call(NULL, "status", NULL, NULL);
}

struct fix *fix_offer(struct fix *f, struct value *const *actions, size_t n)
{
    struct value *offered = stored_actions(f), *list = value_list();
    for (size_t i = 0; i < n; i++)
        if (actions[i])
            value_add(offered, actions[i]);
    f->actions[0] = 0;
    for (int destructive = 0; destructive <= 1; destructive++) {
        for (size_t i = 0; i < offered->n; i++) {
            if (action_is_destructive(offered->v[i]) != destructive)
                continue;
            if (destructive && list->n == 0)
                store(f, list, look_before(offered->v[i]));
            if (!destructive || list->n > 0)
                store(f, list, value_clone(offered->v[i]));
        }
    }
    write_commands(f, list);
    value_free(list);
    value_free(offered);
    return f;
}

/* --- as members of a value -------------------------------------------------------------------- */

void fix_to_value(const struct fix *f, bool described, struct value *ret)
{
    if (f->text[0])
        value_set_text(ret, "fix", f->text);
    if (!f->actions[0])
        return;
    struct value *list = stored_actions(f);
    value_set(ret, "advice", value_text_n(f->text, f->advice_n));
    struct value *actions = value_set(ret, "actions", value_list());
    for (size_t i = 0; i < list->n; i++)
        value_add(actions, described ? action_describe(list->v[i]) : value_clone(list->v[i]));
    value_free(list);
}

void fix_from_value(const struct value *v, struct fix *ret)
{
    const struct value *list = value_get(v, "actions");
    const char *advice = value_get_text(v, "advice"), *text = value_get_text(v, "fix");
    struct value *actions[ACTIONS_MAX];
    size_t n = 0;
    for (size_t i = 0; advice && value_is(list, VALUE_LIST) && i < list->n && i < ACTIONS_MAX;
         i++) {
        const char *method = value_get_text(list->v[i], "method");
        const struct value *params = value_get(list->v[i], "params");
        if (!method || !value_is(params, VALUE_MAP))
            continue;
        actions[n] = action_call(value_get_text(list->v[i], "id"), method, NULL, NULL);
        value_set(actions[n++], "params", value_clone(params));
    }
    fix_format(ret, "%s", n ? advice : text ? text : "");
    if (n)
        fix_offer(ret, actions, n);
}
