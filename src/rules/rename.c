/* rename.c: what names an object follows it to another name.
 *
 * Owns the edited copies. Which object a name means on a node is site.c's answer, so that only
 * what hangs on this very object is edited. */
#include "rules/rename.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/history/lineage.h"
#include "intent/ifname.h"
#include "intent/kinds/router_peering.h"
#include "intent/project/project.h"
#include "intent/reference.h"
#include "intent/words.h"
#include "rules/site.h"
#include "schema/action.h"
#include "schema/hop.h"

struct naming { /* `by` names the object in `field`, on this node */
    const struct object *by;
    const char *field, *node;
};

struct namings {
    struct naming *v;
    size_t n, cap;
};

/* --- who names it ----------------------------------------------------------------------------- */

/* A role of the node stands for a name: whoever uses the role follows by itself. */
static bool names_directly(const struct value *v, const char *name)
{
    return value_is(v, VALUE_TEXT) && ifname_same(v->s, name);
}

static void namings_on(const struct intent *in, const struct ledger *l, const struct object *o,
    const char *node, struct namings *ret)
{
    struct site site;
    site_open(in, l, node, &site);
    bool meant = site_maker(&site, o->name) == o;
    for (const struct user *u = NULL; meant && (u = site_user(&site, o->name, u));) {
        struct naming n = {u->by, u->field, node};
        bool is_reference = references_include(in, u->by, o);
        if (u->by != o && !is_reference && !lineage_is_misplaced(in, u->by, o))
            VEC_PUSH(ret, n);
    }
    site_done(&site);
}

static bool names_on(const struct namings *l, const struct object *by, const char *node)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].by == by && strcmp(l->v[i].node, node) == 0)
            return true;
    return false;
}

static bool names_everywhere(
    const struct intent *in, const struct namings *l, const struct object *by)
{
    const struct object *node;
    for (size_t i = 0; (node = intent_each(in, KIND_NODE, &i));)
        if (intent_on_node(in, by, node->name) && !names_on(l, by, node->name))
            return false;
    return true;
}

/* --- what it says from now on ----------------------------------------------------------------- */

static struct object *follower(struct followers *f, const struct object *by)
{
    for (size_t i = 0; i < f->n; i++)
        if (ID_EQ(&f->v[i]->id, &by->id))
            return f->v[i];
    struct object *copy = object_clone(by);
    VEC_PUSH(f, copy);
    return copy;
}

/* One value for all nodes becomes one for each. */
static void spread(const struct intent *in, struct object *by, const char *field)
{
    struct value *each = value_map();
    const struct value *common = value_get(by->spec, field);
    const struct object *node;
    for (size_t i = 0; (node = intent_each(in, KIND_NODE, &i));)
        if (intent_on_node(in, by, node->name))
            value_set(each, node->name, value_clone(common));
    value_set(by->spec, field, each);
}

static void endpoints_follow(struct object *by, const char *node, const char *from, const char *to)
{
    struct value *ends = value_get(by->spec, "endpoints");
    for (size_t i = 0; value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *at = value_get_text(ends->v[i], "node");
        if (at && strcmp(at, node) == 0 && names_directly(value_get(ends->v[i], "vlan"), from))
            value_set_text(ends->v[i], "vlan", to);
    }
}

/* Routers that are reached through the interface: 10.0.1.1%storage. */
static void hops_follow(struct value *list, const char *from, const char *to)
{
    char text[HOP_TEXT];
    struct hop h;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        if (!value_is(list->v[i], VALUE_TEXT) || hop_parse(list->v[i]->s, &h) < 0 ||
            !ifname_same(h.link, from))
            continue;
        snprintf(h.link, sizeof(h.link), "%s", to);
        value_free(list->v[i]);
        list->v[i] = value_text(hop_format(&h, text));
    }
}

static bool names_hops(const struct object *by, const char *field)
{
    const struct field *f = schema_field(schema_kinds[by->kind].fields, field);
    return f && f->type == F_HOP;
}

static void route_follows(const struct intent *in, const struct namings *l, const struct naming *n,
    struct object *by, const char *from, const char *to)
{
    struct value *v = value_get(by->spec, n->field);
    if (!value_is(v, VALUE_MAP) && names_everywhere(in, l, n->by)) {
        hops_follow(v, from, to);
        return;
    }
    if (!value_is(v, VALUE_MAP))
        spread(in, by, n->field);
    hops_follow(value_get(value_get(by->spec, n->field), n->node), from, to);
}

/* Of a list of names, such as the members of a bond. */
static void list_follows(struct value *list, const char *from, const char *to)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        if (!names_directly(list->v[i], from))
            continue;
        value_free(list->v[i]);
        list->v[i] = value_text(to);
    }
}

static int field_follows(const struct intent *in, const struct namings *l, const struct naming *n,
    struct object *by, const char *from, const char *to, struct err *e)
{
    const struct field *f = schema_field(schema_kinds[by->kind].fields, n->field);
    struct value *v = value_get(by->spec, n->field);
    if (f->type == F_REF && value_is(v, VALUE_LIST) && !names_everywhere(in, l, n->by)) {
        spread(in, by, n->field);
        v = value_get(by->spec, n->field);
    }
    list_follows(value_is(v, VALUE_MAP) ? value_get(v, n->node) : v, from, to);
    if (names_directly(v, from) && names_everywhere(in, l, n->by)) {
        value_set_text(by->spec, n->field, to);
        return 0;
    }
    if (names_directly(v, from) && !(f->flags & FIELD_PER_NODE))
        return err_set(e, ERR_IN_USE, what("%s is the %s of %s", from, n->field, TITLE_OF(by)),
            why("on other nodes %s refers to a different object, and %s has one value for all "
                "nodes",
                from, n->field),
            offer(fix("rename all objects named %s in one change, or change the %s of %s first",
                      from, n->field, TITLE_OF(by)),
                action_show(TARGET_OF(in, n->by))));
    if (names_directly(v, from))
        spread(in, by, n->field);
    struct value *each = value_get(by->spec, n->field);
    if (value_is(each, VALUE_MAP) && names_directly(value_get(each, n->node), from))
        value_set_text(each, n->node, to);
    return 0;
}

/* Roles and the management interface of a node may be interfaces that kar made. */
static void node_follows(
    const struct object *node, const char *from, const char *to, struct followers *ret)
{
    const struct value *roles = value_get(node->spec, "roles");
    if (names_directly(value_get(node->spec, "management"), from))
        value_set_text(follower(ret, node)->spec, "management", IFNAME_OF(to));
    for (size_t i = 0; value_is(roles, VALUE_MAP) && i < roles->n; i++)
        if (names_directly(roles->v[i], from))
            value_set_text(
                value_get(follower(ret, node)->spec, "roles"), roles->keys[i], IFNAME_OF(to));
}

static void references_follow(
    const struct intent *in, const struct object *o, const char *to, struct followers *ret)
{
    unsigned kinds = reference_user_kinds(o->kind);
    const struct object *by;
    for (int k = 0; k < KIND_COUNT; k++)
        for (size_t i = 0; kinds & 1u << k && (by = intent_each(in, k, &i));)
            if (by != o && references_include(in, by, o))
                references_rename(in, follower(ret, by), o, to);
}

static void peer_follows(struct object *router, const char *from, const char *to)
{
    static const char *const fields[] = {PEER_PREFIXES_FIELD, PEER_IDS_FIELD};
    list_follows(value_get(router->spec, "peers"), from, to);
    for (size_t k = 0; k < ARRAY_LEN(fields); k++) {
        const struct value *list = value_get(router->spec, fields[k]);
        for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
            if (names_directly(value_get(list->v[i], "peer"), from))
                value_set_text(list->v[i], "peer", to);
    }
}

/* Another project must not learn the new name, or prevent it, by listing the old one. */
static void peers_follow(
    const struct intent *in, const struct object *o, const char *to, struct followers *ret)
{
    const struct object *by;
    for (size_t i = 0; o->kind == KIND_ROUTER && (by = intent_each(in, KIND_ROUTER, &i));)
        if (by != o && router_accepts_peer(by, o) &&
            intent_find(in, KIND_ROUTER, by->name,
                nodes_is_local(&o->nodes) ? o->nodes.names[0] : NULL, NULL) == by &&
            (router_accepts_peer(o, by) || object_is_in(by, object_project(o))))
            peer_follows(follower(ret, by), o->name, to);
}

/* Who uses a role says the same as before. */
static void followers_trim(const struct intent *in, struct followers *f)
{
    size_t kept = 0;
    for (size_t i = 0; i < f->n; i++) {
        if (value_equal(f->v[i]->spec, intent_get(in, &f->v[i]->id)->spec))
            object_free(f->v[i]);
        else
            f->v[kept++] = f->v[i];
    }
    f->n = kept;
}

int followers_of(const struct intent *in, const struct ledger *l, const struct object *o,
    const char *to, struct followers *ret, struct err *e)
{
    struct namings names = {0};
    const struct object *node;
    int r = 0;
    *ret = (struct followers){0};
    for (size_t i = 0;
         schema_kinds[o->kind].is_interface && (node = intent_each(in, KIND_NODE, &i));) {
        if (!intent_on_node(in, o, node->name))
            continue;
        namings_on(in, l, o, node->name, &names);
        node_follows(node, o->name, to, ret);
    }
    for (size_t i = 0; i < names.n && r == 0; i++) {
        struct object *by = follower(ret, names.v[i].by);
        endpoints_follow(by, names.v[i].node, o->name, to);
        if (names_hops(by, names.v[i].field))
            route_follows(in, &names, &names.v[i], by, o->name, to);
        else
            r = field_follows(in, &names, &names.v[i], by, o->name, to, e);
    }
    free(names.v);
    references_follow(in, o, to, ret);
    peers_follow(in, o, to, ret);
    followers_trim(in, ret);
    return r;
}

/* --- several edits of one object in a change -------------------------------------------------- */

/* `list->n`: it has no such entry. */
static size_t index_of(const struct value *list, const struct value *entry)
{
    size_t i = 0;
    while (i < list->n && !value_equal(list->v[i], entry))
        i++;
    return i;
}

/* The entry of `v` that corresponds to entry `i` of `like`. A field with one value for all nodes
 * has that value for each. */
static const struct value *entry_like(const struct value *v, const struct value *like, size_t i)
{
    if (like->type == VALUE_MAP)
        return value_is(v, VALUE_MAP) ? value_get(v, like->keys[i]) : v;
    return value_is(v, VALUE_LIST) && v->n == like->n ? v->v[i] : NULL;
}

/* For a list that has gained or lost entries, so that positions do not correspond. */
static struct value *merged_by_value(
    const struct value *was, const struct value *followed, const struct value *edited)
{
    struct value *list = value_list();
    for (size_t i = 0; i < edited->n; i++) {
        yield();
        const size_t at = index_of(was, edited->v[i]);
        if (at < was->n)
            value_add(list, value_clone(followed->v[at]));
        else if (index_of(list, edited->v[i]) == list->n)
            value_add(list, value_clone(edited->v[i]));
    }
    return list;
}

/* Applies the difference between `was` and `followed` to the parts of `edited` that are as they
 * were. */
static struct value *merged(
    const struct value *was, const struct value *followed, const struct value *edited)
{
    if (!was || !followed || value_equal(was, followed))
        return value_clone(edited);
    if (value_equal(was, edited))
        return value_clone(followed);
    if (was->type == VALUE_LIST && followed->type == VALUE_LIST && edited->type == VALUE_LIST &&
        was->n == followed->n && was->n != edited->n)
        return merged_by_value(was, followed, edited);
    bool spreads = followed->type == VALUE_MAP && edited->type != VALUE_MAP;
    struct value *v = value_clone(spreads ? followed : edited);
    for (size_t i = 0; (v->type == VALUE_MAP || v->type == VALUE_LIST) && i < v->n; i++) {
        value_free(v->v[i]);
        v->v[i] = merged(
            entry_like(was, v, i), entry_like(followed, v, i), entry_like(edited, v, i));
    }
    return v;
}

void follower_merge(const struct object *was, const struct object *followed,
    const struct value *stated, struct object *edited)
{
    struct value *spec = edited->spec;
    for (size_t i = 0; i < spec->n; i++) {
        const char *field = spec->keys[i];
        if (!value_get(stated, field))
            value_set(spec, field,
                merged(value_get(was->spec, field), value_get(followed->spec, field), spec->v[i]));
    }
}

int followers_add(const struct intent *in, const struct ledger *l, const struct object *o,
    const char *to, size_t cause, struct followers *all, struct err *e)
{
    struct followers more;
    int r = followers_of(in, l, o, to, &more, e);
    for (size_t i = 0; r == 0 && i < more.n; i++) {
        const struct object *was = intent_get(in, &more.v[i]->id);
        follower_merge(was, more.v[i], NULL, follower(all, was));
        if (all->causes.n < all->n)
            VEC_PUSH(&all->causes, cause);
    }
    followers_done(&more);
    return r;
}

void followers_done(struct followers *f)
{
    for (size_t i = 0; i < f->n; i++)
        object_free(f->v[i]);
    free(f->v);
    free(f->causes.v);
    *f = (struct followers){0};
}

void rename_keep(const struct intent *in, const struct object *was, struct object *renamed)
{
    const char *type = was->kind == KIND_PORT ? object_text(was, "type", NULL) : NULL;
    char peer[IFNAME_BYTES];
    if (type && strcmp(type, "veth") == 0 && !value_get(renamed->spec, "peer"))
        value_set_text(renamed->spec, "peer", ifname_of_peer(was, peer));
    references_rename(in, renamed, was, renamed->name);
}
