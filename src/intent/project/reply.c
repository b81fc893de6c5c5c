/* reply.c: see intent/project/reply.h. Replies of other nodes pass here too, so nothing is assumed
 * about the types of members. */
#include "intent/project/reply.h"

#include <stdlib.h>
#include <string.h>

#include "base/yield.h"
#include "intent/project/spec.h"
#include "schema/action.h"
#include "schema/err_value.h"

static const struct kind_info *kind_of(const struct value *v)
{
    const char *name = value_get_text(v, "kind");
    const struct kind_info *kind = name ? schema_kind(name) : NULL;
    return kind && (K_IN_PROJECT | K(PROJECT)) & 1u << kind->kind ? kind : NULL;
}

/* An object that no longer exists is recognised by its prefix, or by the request that named it. */
static bool is_own(struct project_reader *r, const struct value *v)
{
    const struct kind_info *kind = kind_of(v);
    const char *name = value_get_text(v, "name"), *text = value_get_text(v, "id");
    struct project *p = &r->project;
    bool several = false;
    object_id id;
    if (!kind || !name || kind->kind == KIND_PROJECT)
        return kind && name && strcmp(name, p->name) == 0;
    const struct object *o = text && hex_decode(text, id.b, sizeof(id.b)) == 0
                                 ? intent_get(p->in, &id)
                                 : NULL;
    if (o)
        return object_is_in(o, p->name);
    const char *rest = project_short_name(p->name, name);
    o = project_member_named(p, rest);
    if (o && o->kind == kind->kind && strcmp(o->name, name) == 0)
        return true;
    return !intent_find(p->in, kind->kind, name, NULL, &several) && !several &&
           (rest != name || map_get_str(r->known, name));
}

static struct value *short_name(const struct project_reader *r, const struct value *v)
{
    return value_is(v, VALUE_TEXT) ? value_text(project_short_name(r->project.name, v->s)) : NULL;
}

/* --- errors ----------------------------------------------------------------------------------- */

static enum err_code code_of(const struct value *error)
{
    const char *text = value_get_text(error, "code");
    return text ? err_code_from_text(text) : ERR_INTERNAL;
}

/* Of a document or of the parameters of object.show, which both have a kind and a name. */
static bool localise_target(struct project_reader *r, struct value *v)
{
    const struct value *spec = value_get(v, "spec");
    if (!is_own(r, v) || value_get(v, "to"))
        return false;
    for (size_t i = 0; value_is(spec, VALUE_MAP) && i < spec->n; i++)
        if (!project_field_has(
                schema_field(kind_of(v)->fields, spec->keys[i]), spec->v[i], FIELD_PROJECT_SETS))
            return false;
    value_set(v, "name", short_name(r, value_get(v, "name")));
    if (spec)
        value_set(v, "spec", project_spec_shown(r->project.name, kind_of(v)->kind, spec));
    return true;
}

/* false: the project cannot make this call. */
static bool localise_action(struct project_reader *r, const char *method, struct value *params)
{
    struct value *docs = value_get(params, "docs");
    if (strcmp(method, "repeat") == 0)
        return params->n == 1 && value_get(params, "yes");
    if (strcmp(method, "object.list") == 0 || strcmp(method, "schema") == 0)
        return kind_of(params) != NULL;
    if (strcmp(method, "object.show") == 0)
        return localise_target(r, params);
    if (strcmp(method, "change.apply") != 0 || !value_is(docs, VALUE_LIST) ||
        value_get(params, "force") || value_get(params, "provisional"))
        return false;
    for (size_t i = 0; i < docs->n; i++)
        if (!localise_target(r, docs->v[i]) || kind_of(docs->v[i])->kind == KIND_PROJECT)
            return false;
    return true;
}

static enum message_origin origin_of(const struct value *message)
{
    return origin_from_text(value_get_text(message, "origin"));
}

/* `message` has the sentence, and may be NULL. */
static struct value *sentence_of(
    struct project_reader *r, const struct value *message, const struct value *v, bool *withheld)
{
    struct value *shown = !value_is(v, VALUE_TEXT)               ? NULL
                          : origin_of(message) == ORIGIN_PROJECT ? project_shorten(r, v->s)
                                                                 : project_sentence(r, v->s);
    *withheld |= v && !shown;
    return shown;
}

/* Replaces advice that only the operator can follow: for a host's kernel, an unreachable node or a
 * lost quorum. NULL: the advice stays. */
static const char *advice_for_project(const struct value *error)
{
    const enum err_code code = code_of(error);
    if (code == ERR_KERNEL_LACKS || code == ERR_KERNEL)
        return "ask the operator";
    bool waits = value_get(error, "actions") && (code == ERR_UNREACHABLE || code == ERR_BUSY);
    return waits ? "wait, and ask the operator if this lasts" : NULL;
}

/* false: its advice is withheld. */
static bool add_fix(struct project_reader *r, const struct value *error, struct value *to)
{
    const struct value *all = value_get(error, "actions"), *advice = value_get(error, "advice");
    struct value *draft = value_map(), *kept = value_set(draft, "actions", value_list());
    bool withheld = false;
    struct fix f;
    value_set(draft, "advice",
        sentence_of(r, error, advice ? advice : value_get(error, "fix"), &withheld));
    for (size_t i = 0; !withheld && value_is(all, VALUE_LIST) && i < all->n; i++) {
        struct value *action = value_clone(all->v[i]), *params = value_get(action, "params");
        const char *method = value_get_text(action, "method");
        bool is_kept = method && value_is(params, VALUE_MAP) && localise_action(r, method, params);
        struct value *command = is_kept
                                    ? sentence_of(r, error, value_get(action, "command"), &withheld)
                                    : NULL;
        if (is_kept && !withheld)
            value_add(kept, action);
        else
            value_free(action);
        value_free(command);
        withheld = false;
    }
    value_set_text(draft, "fix", /* used if no action is left */
        advice_for_project(error) ? advice_for_project(error) : value_get_text(draft, "advice"));
    fix_from_value(draft, &f);
    fix_to_value(&f, true, to);
    value_free(draft);
    return !withheld;
}

static const char *general_cause(const char *code, const char *detail)
{
    if (detail && strcmp(detail, "affects-vms") == 0)
        return "the change affects attached guests";
    switch (err_code_from_text(code)) {
    case ERR_NAME_TAKEN:
        return "a name is in use outside the project";
    case ERR_ADDRESS_TAKEN:
        return "an address or port is in use outside the project";
    case ERR_IN_USE:
        return "an object outside the project depends on this one";
    case ERR_LIMIT:
    case ERR_SWITCHES_MAX:
    case ERR_VNI_EXHAUSTED:
        return "the cluster has reached one of its limits";
    default:
        return "there is a problem outside the project";
    }
}

static struct value *plain(struct project_reader *r, const struct value *v);

struct value *project_error(struct project_reader *r, const struct value *error, bool *ret_withheld)
{
    static const char *const plains[] = {
        "at", "detail", "node", "peer", "line", "errors_dropped", "unasked"};
    static const struct shape lists[] = {
        {"errors", SHAPE_ERROR}, {"warnings", SHAPE_ERROR}, {NULL}};
    const char *code = value_get_text(error, "code");
    struct value *v = project_reply(r, lists, error);
    bool withheld = false, lacks_what = false;
    code = code ? code : err_code_text(ERR_INTERNAL);
    value_set_text(v, "code", code);
    struct value *what_ = sentence_of(r, error, value_get(error, "what"), &lacks_what);
    const char *detail = value_get_text(error, "detail");
    value_set(v, "what", what_ ? what_ : value_text(general_cause(code, detail)));
    const bool quotes_host = detail && strcmp(detail, DETAIL_HOST_FIREWALL) == 0;
    const struct value *cause = value_get(error, "why");
    const bool hides_cause = quotes_host || (cause && origin_of(error) == ORIGIN_OUTSIDE);
    value_set(v, "why", hides_cause ? NULL : sentence_of(r, error, cause, &withheld));
    withheld |= lacks_what || hides_cause;
    if (withheld && !value_get(v, "why"))
        value_set_text(
            v, "why", "the details concern the hosts or other projects, and are not shown");
    if ((lacks_what || quotes_host || !add_fix(r, error, v)) && withheld)
        value_set_text(v, "fix", "ask the operator, who can see the details");
    for (size_t i = 0; i < ARRAY_LEN(plains); i++)
        value_set(v, plains[i], plain(r, value_get(error, plains[i])));
    if (ret_withheld)
        *ret_withheld = withheld;
    return v;
}

/* --- members ---------------------------------------------------------------------------------- */

static bool is_scalar(const struct value *v)
{
    return v->type != VALUE_LIST && v->type != VALUE_MAP;
}

/* What the project gets as data may also appear in the sentences that follow. */
static struct value *known(struct project_reader *r, struct value *v)
{
    project_words_add(r->known, v);
    return v;
}

static struct value *plain(struct project_reader *r, const struct value *v)
{
    for (size_t i = 0; value_is(v, VALUE_LIST) && i < v->n; i++)
        if (!is_scalar(v->v[i]))
            return NULL;
    return v && v->type != VALUE_MAP ? known(r, value_clone(v)) : NULL;
}

static struct value *numbers(const struct value *v)
{
    struct value *map = value_is(v, VALUE_MAP) ? value_map() : NULL;
    for (size_t i = 0; map && i < v->n; i++)
        if (value_is(v->v[i], VALUE_INT))
            value_append(map, v->keys[i], value_clone(v->v[i]));
    return map;
}

static struct value *after_prefix(const struct value *v, char *prefix)
{
    size_t n = strlen(prefix);
    bool has = value_is(v, VALUE_TEXT) && strncmp(v->s, prefix, n) == 0;
    free(prefix);
    return has ? value_text(v->s + n) : NULL;
}

static struct value *author(const struct project_reader *r, const struct value *v)
{
    bool is_token = value_is(v, VALUE_TEXT) && project_is_author(r->project.name, v->s);
    return value_text(is_token ? v->s : "operator");
}

/* One side of a difference, such as the former value of spec.labels.env. */
static struct value *field_value(
    struct project_reader *r, const struct kind_info *kind, const char *path, const struct value *v)
{
    static const char head[] = "spec.";
    if (!v || strcmp(path, "name") == 0)
        return short_name(r, v);
    if (strncmp(path, head, strlen(head)) != 0)
        return strcmp(path, "nodes") == 0 ? plain(r, v) : NULL;
    path += strlen(head);
    const char *field = what("%.*s", (int)strcspn(path, "."), path);
    struct value *spec = value_map();
    value_set(spec, field, value_clone(v));
    struct value *shown = project_spec_shown(r->project.name, kind->kind, spec);
    struct value *result = shown->n ? known(r, value_clone(shown->v[0])) : NULL;
    value_free(shown);
    value_free(spec);
    return result;
}

static struct value *changes(
    struct project_reader *r, const struct kind_info *kind, const struct value *all)
{
    struct value *list = value_list();
    for (size_t i = 0; kind && value_is(all, VALUE_LIST) && i < all->n; i++) {
        const char *path = value_get_text(all->v[i], "field");
        struct value *v = value_map();
        value_set_text(v, "field", path);
        value_set(
            v, "from", path ? field_value(r, kind, path, value_get(all->v[i], "from")) : NULL);
        value_set(v, "to", path ? field_value(r, kind, path, value_get(all->v[i], "to")) : NULL);
        if (v->n > 1)
            value_add(list, v);
        else
            value_free(v);
    }
    return list;
}

/* A warning that a project can neither read nor act on is noise, unless it requires `yes`. */
static bool is_for_operator(struct project_reader *r, const struct value *warning)
{
    const enum err_code code = code_of(warning);
    bool withheld = code == ERR_OVERLAY_UNDERLAY;
    if (code == ERR_IN_USE || code == ERR_CONFIRM_NEEDED || code == ERR_MANAGEMENT)
        return false;
    value_free(sentence_of(r, warning, value_get(warning, "what"), &withheld));
    return withheld;
}

/* NULL: the entry is dropped. */
static struct value *entry(struct project_reader *r, const struct shape *s, const struct value *v)
{
    if (!value_is(v, VALUE_MAP) || (s->type == SHAPE_OBJECTS && !is_own(r, v)))
        return NULL;
    if (strcmp(s->member, "warnings") == 0 && is_for_operator(r, v))
        return NULL;
    return s->type == SHAPE_ERROR ? project_error(r, v, NULL) : project_reply(r, s->of, v);
}

/* An older node does not tell the project. */
static bool is_own_step(struct project_reader *r, const struct value *step)
{
    const char *project = value_get_text(step, "project");
    return project ? strcmp(project, r->project.name) == 0 : is_own(r, step);
}

/* Steps of other objects are not counted, because their number depends on other projects. */
static void add_steps(
    struct project_reader *r, const struct shape *s, const struct value *all, struct value *to)
{
    struct value *list = value_set(to, s->member, value_list());
    int64_t withheld = 0;
    for (size_t i = 0; value_is(all, VALUE_LIST) && i < all->n; i++) {
        const struct value *step = all->v[i];
        yield();
        if (value_get_bool(step, "internal", false) || !is_own_step(r, step))
            continue;
        struct value *text = origin_of(step) == ORIGIN_OUTSIDE
                                 ? NULL
                                 : sentence_of(r, step, value_get(step, "text"), &(bool){false});
        if (text)
            value_set(value_add(list, project_reply(r, s->of, step)), "text", text);
        withheld += !text;
    }
    if (withheld > 0)
        value_set_int(to, "withheld", withheld);
}

static struct value *entries(struct project_reader *r, const struct shape *s, const struct value *v)
{
    bool by_key = s->type == SHAPE_BY_KEY;
    if (!value_is(v, by_key ? VALUE_MAP : VALUE_LIST))
        return by_key ? NULL : entry(r, s, v);
    struct value *all = by_key ? value_map() : value_list();
    for (size_t i = 0; i < v->n; i++) {
        yield();
        struct value *shown = entry(r, s, v->v[i]);
        if (shown && by_key)
            value_append(all, v->keys[i], shown);
        else if (shown)
            value_add(all, shown);
    }
    return all;
}

static struct value *member(struct project_reader *r, const struct shape *s,
    const struct kind_info *kind, const struct value *v)
{
    switch (s->type) {
    case SHAPE_PLAIN:
        return plain(r, v);
    case SHAPE_TRUSTED:
        return value_clone(v);
    case SHAPE_NUMBERS:
        return numbers(v);
    case SHAPE_EMPTY:
        return value_list();
    case SHAPE_NAME:
        return short_name(r, v);
    case SHAPE_SENTENCE:
        return sentence_of(r, NULL, v, &(bool){false});
    case SHAPE_SPEC:
        return kind ? known(r, project_spec_shown(r->project.name, kind->kind, v)) : NULL;
    case SHAPE_CHANGES:
        return changes(r, kind, v);
    case SHAPE_SOURCE:
        return after_prefix(v, project_source(r->project.name, ""));
    case SHAPE_AUTHOR:
        return author(r, v);
    case SHAPE_STEPS:
        return NULL; /* add_steps */
    case SHAPE_ERROR:
    case SHAPE_STRUCT:
    case SHAPE_OBJECTS:
    case SHAPE_BY_KEY:
        break;
    }
    return entries(r, s, v);
}

struct value *project_reply(
    struct project_reader *r, const struct shape *shape, const struct value *reply)
{
    struct value *shown = value_map();
    for (const struct shape *s = shape; s->member; s++) {
        const struct value *v = value_get(reply, s->member);
        if (v && s->type == SHAPE_STEPS)
            add_steps(r, s, v, shown);
        else if (v)
            value_set(shown, s->member, member(r, s, kind_of(reply), v));
    }
    return shown;
}
