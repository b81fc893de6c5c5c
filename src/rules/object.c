/* object.c: what holds for objects of every kind: whose they are to change, what stays as it
 * was made, and on which nodes they may stand.
 *
 * Knows fields by their flags in the schema, not by name. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/nic.h"
#include "intent/kinds/pools.h"
#include "rules/table.h"
#include "schema/command_line.h"

static const char *kind_name(const struct object *o)
{
    return schema_kinds[o->kind].name;
}

void rule_twice(struct rules *r)
{
    if (!r->s->again)
        return;
    const struct object *o = r->s->after ? r->s->after : r->s->before;
    struct subject later = *r->s;
    later.op = r->s->again;
    const struct subject *first = r->s;
    r->s = &later;
    rule_refuse(r, "", ERR_FIELD_CONFLICT, what("%s appears twice in one change", TITLE_OF(o)),
        why("document %zu describes the same object", first->op + 1),
        fix("merge the two documents into one"));
    r->s = first;
}

void rule_managed(struct rules *r)
{
    const struct object *o = r->s->after ? r->s->after : r->s->before;
    if (r->s->before && r->s->after)
        return;
    const char *done = r->s->after ? "created" : "deleted", *at = r->s->after ? "/name" : "";
    if (o->kind == KIND_NODE)
        rule_refuse(r, at, ERR_MANAGED, what("%s cannot be %s by a change", TITLE_OF(o), done),
            why("a node is added when it joins, and deleted when it leaves or is removed"),
            offer(r->s->after
                      ? fix("use the name of an existing node, or join the host to the cluster")
                      : fix("remove the node from the cluster instead of deleting its object"),
                action_list(KIND_NODE, NULL)));
    else
        rule_refuse(r, at, ERR_MANAGED, what("%s cannot be %s by a change", TITLE_OF(o), done),
            why("the only cluster object is created with the cluster"),
            fix("edit the existing cluster object instead"));
}

void rule_read_only(struct rules *r)
{
    if (!r->s->before || !r->s->after)
        return;
    for (const struct field *f = schema_kinds[r->o->kind].fields; f->name; f++) {
        if (!(f->flags & FIELD_READ_ONLY) || pools_field_is_assigned(f->name) ||
            value_equal(
                value_get(r->s->before->spec, f->name), value_get(r->s->after->spec, f->name)))
            continue;
        char field[64];
        snprintf(field, sizeof(field), "/spec/%s", f->name);
        rule_refuse(r, field, ERR_MANAGED,
            what("the %s of %s cannot be changed", f->name, TITLE_OF(r->o)),
            why("the field is read-only"), fix("leave %s out, or keep its current value", f->name));
    }
}

/* --- immutable fields --- */

/* The object that a name means on the node; NULL: a bare interface, or nothing. */
static const struct object *meant(
    const struct intent *in, unsigned kinds, const char *name, const char *node)
{
    const struct object *o = NULL;
    for (enum kind k = 0; !o && k < KIND_COUNT; k++)
        if (schema_kinds[k].is_interface && kinds & 1u << k)
            o = intent_find(in, k, intent_ifname(in, node, name), node, NULL);
    return o;
}

bool rules_means_same(
    const struct rules *r, unsigned kinds, const char *before, const char *after, const char *node)
{
    const struct object *a = meant(r->intents[BEFORE], kinds, before, node);
    const struct object *b = meant(r->intents[AFTER], kinds, after, node);
    if (a && b)
        return ID_EQ(&a->id, &b->id);
    return ifname_same(intent_ifname(r->intents[BEFORE], node, before),
        intent_ifname(r->intents[AFTER], node, after));
}

/* A value that is given per node may gain and lose nodes; on each one it stays. */
static bool field_kept(const struct rules *r, const struct field *f)
{
    const struct object *a = r->s->before, *b = r->s->after;
    const struct kind_info *kind = &schema_kinds[b->kind];
    if (value_equal(value_get(a->spec, f->name), value_get(b->spec, f->name)))
        return true;
    if (!(f->flags & FIELD_PER_NODE))
        return value_equal(
            schema_value(kind, a->spec, f->name, NULL), schema_value(kind, b->spec, f->name, NULL));
    const struct object *node;
    for (size_t i = 0; (node = intent_each(r->in, KIND_NODE, &i));) {
        if (!intent_on_node(r->intents[BEFORE], a, node->name) ||
            !intent_on_node(r->in, b, node->name))
            continue;
        const struct value *before = schema_value(kind, a->spec, f->name, node->name);
        const struct value *after = schema_value(kind, b->spec, f->name, node->name);
        bool names = f->refs && value_is(before, VALUE_TEXT) && value_is(after, VALUE_TEXT);
        if (!value_equal(before, after) &&
            !(names && rules_means_same(r, f->refs, before->s, after->s, node->name)))
            return false;
    }
    return true;
}

bool rules_stood_before(const struct rules *r)
{
    const struct object *before = r->s->before;
    const struct entry *e = before ? intent_entry(r->intents[BEFORE], &before->id) : NULL;
    return e && entry_status(e) == CHANGE_COMMITTED;
}

/* An interface that is named otherwise on one node may be the same one, renamed there: a role says
 * so and touches nobody. Not where several nodes change. */
static struct value *role_for_renamed(const struct rules *r, const char *field)
{
    const struct object *a = r->s->before, *b = r->s->after, *node, *only = NULL;
    if (!(schema_field(schema_kinds[b->kind].fields, field)->refs & 1u << KIND_NIC))
        return NULL;
    for (size_t i = 0; (node = intent_each(r->in, KIND_NODE, &i));) {
        const char *before = object_text(a, field, node->name),
                   *after = object_text(b, field, node->name);
        if (!before || !after || strcmp(before, after) == 0 ||
            !intent_on_node(r->in, b, node->name))
            continue;
        if (only)
            return NULL;
        only = node;
    }
    if (!only)
        return NULL;
    const char *before = object_text(a, field, only->name),
               *after = object_text(b, field, only->name);
    if (meant(r->in, K_INTERFACE, before, only->name) ||
        meant(r->in, K_INTERFACE, after, only->name))
        return NULL; /* objects are renamed, and their users follow */
    return action_set_on("alias-renamed-nic", OTHER(r, only), "roles", before, value_text(after));
}

/* An overlay cannot get its VNI again until every node has removed the old tunnel. */
static struct value *recreate(const struct rules *r)
{
    const struct object *a = r->s->before, *b = r->s->after;
    int64_t vni = value_get_int(b->spec, "vni", 0);
    if (object_is(a, "adopt", NULL))
        return NULL;
    if (vni && vni == ledger_vni(r->ledger, &a->id))
        return action_delete("delete-to-recreate", TARGET_OF(r->intents[BEFORE], a));
    return action_then(
        action_delete("recreate", TARGET_OF(r->intents[BEFORE], a)), action_create("recreate", b));
}

void rules_refuse_immutable(struct rules *r, const char *field)
{
    const struct object *a = r->s->before, *b = r->s->after;
    struct buf was = BUF_INIT;
    const struct value *v = value_get(a->spec, field);
    if (!v)
        v = schema_value(&schema_kinds[a->kind], a->spec, field, NULL);
    command_value(v, &was);
    struct value *role = role_for_renamed(r, field);
    char at[64];
    snprintf(at, sizeof(at), "/spec/%s", field);
    rule_refuse(r, at, ERR_FIELD_IMMUTABLE,
        what("the %s of %s cannot be changed", field, TITLE_OF(b)),
        why("the value is fixed when the %s is created, and is %s", kind_name(b),
            was.n > 0 ? buf_cstr(&was) : "unset"),
        offer(fix("delete the %s and create it again%s", kind_name(b),
                  role ? "; if the NIC was only renamed, make its old name a role instead" : ""),
            action_show(TARGET_OF(r->intents[BEFORE], a)), role, recreate(r)));
    buf_done(&was);
}

void rule_immutable(struct rules *r)
{
    if (!rules_stood_before(r) || !r->s->after)
        return;
    for (const struct field *f = schema_kinds[r->o->kind].fields; f->name; f++) {
        if ((f->flags & FIELD_IMMUTABLE) && !field_kept(r, f))
            rules_refuse_immutable(r, f->name);
    }
}

/* --- nodes --- */

static void refuse_node(struct rules *r, const char *field, const char *name)
{
    struct words members = {0};
    const struct object *node;
    for (size_t i = 0; (node = intent_each(r->in, KIND_NODE, &i));)
        words_add(&members, node->name);
    rule_refuse(r, field, ERR_NODE_UNKNOWN, what("there is no node %s", name),
        why("%s refers to it; the cluster's nodes are %s", TITLE_OF(r->o), words_text(&members)),
        offer(fix("choose a node of the cluster"), action_list(KIND_NODE, NULL)));
}

/* The nodes of an overlay with endpoints come from these: blame the endpoint. */
static bool check_endpoints(struct rules *r)
{
    const struct value *ends = value_get(r->o->spec, "endpoints");
    if (r->o->kind != KIND_OVERLAY || !value_is(ends, VALUE_LIST) || ends->n == 0)
        return false;
    for (size_t i = 0; i < ends->n; i++) {
        const char *name = value_get_text(ends->v[i], "node");
        if (!name || intent_node(r->in, name))
            continue;
        char field[64];
        snprintf(field, sizeof(field), "/spec/endpoints/%zu/node", i);
        refuse_node(r, field, name);
    }
    return true;
}

void rule_nodes(struct rules *r)
{
    const struct nodes *nodes = &r->o->nodes;
    if (check_endpoints(r))
        return;
    for (size_t i = 0; nodes->type == NODES_LIST && i < nodes->n; i++) {
        if (!intent_node(r->in, nodes->names[i]))
            refuse_node(r, "/nodes", nodes->names[i]);
    }
    if (nodes->type != NODES_SELECTOR || r->s->blamed)
        return; /* labels that change are told of by rule_labels */
    const struct object *node;
    for (size_t i = 0; (node = intent_each(r->in, KIND_NODE, &i));) {
        if (nodes_match(nodes, node->name, value_get(node->spec, "labels")))
            return;
    }
    rule_warn(r, "/nodes", ERR_NODE_UNKNOWN, what("no node matches %s", nodes->selector),
        why("%s is not configured anywhere until a node has these labels", TITLE_OF(r->o)),
        offer(fix("check the selector against the labels of the nodes"),
            action_list(KIND_NODE, NULL)));
}

static void check_per_node_keys(struct rules *r, const struct field *f, const struct value *map)
{
    for (size_t i = 0; i < map->n; i++) {
        char field[ERR_AT_MAX];
        snprintf(field, sizeof(field), "/spec/%s/%s", f->name, map->keys[i]);
        if (!intent_node(r->in, map->keys[i])) {
            refuse_node(r, field, map->keys[i]);
        } else if (!intent_on_node(r->in, r->o, map->keys[i]) &&
                   !nic_override(r->in, r->o, map->keys[i])) {
            rule_refuse(r, field, ERR_FIELD_CONFLICT,
                what("%s has %s for %s but is not configured there", TITLE_OF(r->o), f->name,
                    map->keys[i]),
                why("the object's nodes do not include %s", map->keys[i]),
                fix("add %s to the object's nodes, or remove its %s", map->keys[i], f->name));
        }
    }
}

static void check_required(struct rules *r, const struct field *f)
{
    const struct object *node;
    for (size_t i = 0; (node = intent_each(r->in, KIND_NODE, &i));) {
        if (!intent_on_node(r->in, r->o, node->name) || object_value(r->o, f->name, node->name))
            continue;
        char field[64];
        snprintf(field, sizeof(field), "/spec/%s", f->name);
        struct err *e = rule_refuse(r, field, ERR_FIELD_MISSING,
            what("%s has no %s on %s", TITLE_OF(r->o), f->name, node->name),
            why("the object is configured on %s, but %s is set only for other nodes", node->name,
                f->name),
            offer(fix("set %s for %s", f->name, node->name),
                f->refs ? action_nics(node->name) : NULL));
        err_node(e, node->name);
    }
}

void rule_per_node(struct rules *r)
{
    for (const struct field *f = schema_kinds[r->o->kind].fields; f->name; f++) {
        if (!(f->flags & FIELD_PER_NODE) || pools_field_is_assigned(f->name))
            continue;
        const struct value *v = value_get(r->o->spec, f->name);
        if (!value_is(v, VALUE_MAP))
            continue;
        check_per_node_keys(r, f, v);
        if (f->flags & FIELD_REQUIRED)
            check_required(r, f);
    }
}
