/* node.c: the settings of the cluster (pools, limits) and of a node (roles, labels, public
 * address). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/advice.h"
#include "intent/kinds/public_address.h"
#include "rules/kind.h"
#include "schema/action.h"

/* --- pools of VNIs --- */

struct named_range {
    const char *name, *text;
    struct uint_range range;
};

static int by_first(const void *x, const void *y)
{
    const struct named_range *a = x, *b = y;
    if (a->range.first != b->range.first)
        return a->range.first < b->range.first ? -1 : 1;
    return strcmp(a->name, b->name);
}

static void rule_pools(struct rules *r)
{
    const struct value *pools = value_get(r->o->spec, "vni_pools");
    if (!value_is(pools, VALUE_MAP))
        return;
    struct named_range *v = mem_alloc((pools->n + 1) * sizeof(*v));
    size_t n = 0;
    for (size_t i = 0; i < pools->n; i++) {
        const char *text = value_is(pools->v[i], VALUE_TEXT) ? pools->v[i]->s : "";
        v[n] = (struct named_range){.name = pools->keys[i], .text = text};
        n += schema_range_parse(text, 1, UINT32_MAX, &v[n].range) == 0;
    }
    qsort(v, n, sizeof(*v), by_first);
    const struct named_range *widest = v; /* of those before, the one that ends last */
    for (size_t i = 1; i < n; i++) {
        if (v[i].range.first <= widest->range.last) {
            char at[ERR_AT_MAX];
            snprintf(at, sizeof(at), "/spec/vni_pools/%s", v[i].name);
            rule_warn(r, at, ERR_FIELD_CONFLICT,
                what("VNI pools %s and %s overlap", widest->name, v[i].name),
                why("%s is %s, %s is %s", widest->name, widest->text, v[i].name, v[i].text),
                offer(fix("give the pools separate ranges"), advice_vni_range(r->in, v[i].name)));
        }
        if (v[i].range.last > widest->range.last)
            widest = &v[i];
    }
    free(v);
}

static void rule_pool_used(struct rules *r)
{
    if (!r->s->before || !r->s->after)
        return;
    const struct value *before = value_get(r->s->before->spec, "vni_pools");
    const struct value *after = value_get(r->s->after->spec, "vni_pools");
    for (size_t i = 0; value_is(before, VALUE_MAP) && i < before->n; i++) {
        if (value_get(after, before->keys[i]))
            continue;
        struct words users = {0};
        const struct object *o;
        for (size_t k = 0; (o = intent_each(r->in, -1, &k));) {
            const char *pool = value_get_text(o->spec, "vni");
            if (pool && strcmp(pool, before->keys[i]) == 0)
                words_add(&users, TITLE_OF(o));
        }
        if (users.n == 0)
            continue;
        char at[ERR_AT_MAX];
        snprintf(at, sizeof(at), "/spec/vni_pools/%s", before->keys[i]);
        rule_warn(r, at, ERR_FIELD_CONFLICT, what("VNI pool %s is in use", before->keys[i]),
            why("the pool is used by %s; allocated VNIs remain, but an overlay cannot be created "
                "again with this pool",
                words_text(&users)),
            fix("keep the pool if its overlays may have to be created again"));
    }
}

/* --- limits --- */

static void check_limit_lowered(struct rules *r, enum switch_class which)
{
    const struct switch_limit *limit = &switch_limits[which];
    uint64_t before = object_uint(r->s->before, limit->field, NULL);
    uint64_t after = object_uint(r->s->after, limit->field, NULL);
    unsigned there = after < before ? rules_site(r, AFTER)->switches[which] : 0;
    if (there <= after)
        return;
    rule_warn(r, what("/spec/%s", limit->field), ERR_SWITCHES_MAX,
        what("%s has %u %s, more than %u", r->node, there, limit->nouns, (unsigned)after),
        why("the existing %s remain, but no %s can be added on this node", limit->nouns,
            limit->noun),
        offer(fix("delete unused %s, or keep a higher limit", limit->nouns),
            action_list(limit->kind, r->node)));
}

static void rule_limit_lowered(struct rules *r)
{
    for (enum switch_class which = 0; r->s->before && r->s->after && which < SWITCH_CLASSES;
         which++)
        check_limit_lowered(r, which);
}

/* --- roles --- */

/* A role and an interface of ours under one name could not be told apart. */
static void rule_role_name(struct rules *r)
{
    const struct value *roles = value_get(r->o->spec, "roles");
    const struct site *site = rules_site(r, r->state);
    for (size_t i = 0; value_is(roles, VALUE_MAP) && i < roles->n; i++) {
        char key[IFNAME_KEY], at[ERR_AT_MAX];
        const struct take *t = site_taker(site, TAKE_NAME, ifname_key(roles->keys[i], key));
        const struct subject *s = t ? rules_subject(r, &t->by->id) : NULL;
        if (!t || !schema_kinds[t->by->kind].is_interface || (s && !s->before))
            continue;
        snprintf(at, sizeof(at), "/spec/roles/%s", roles->keys[i]);
        rule_refuse(r, at, ERR_NAME_TAKEN,
            what("the name %s is taken on %s", roles->keys[i], r->node),
            why("the name is used by %s%s, and a role cannot have the name of an interface",
                TITLE_OF(t->by), SINCE_OF(r, t->by)),
            rules_show_holder(r, t->by, fix("choose another name for the role")));
    }
}

/* Also a role that is new and hides an interface of its name. */
static bool meaning_changed(const struct rules *r, const char *name)
{
    return strcmp(intent_ifname(r->intents[BEFORE], r->node, name),
               intent_ifname(r->intents[AFTER], r->node, name)) != 0;
}

static void rule_roles(struct rules *r)
{
    if (!r->s->before || !r->s->after)
        return;
    const struct site *site = rules_site(r, AFTER);
    for (size_t i = 0; i < site->users.n; i++) {
        const struct user *u = &site->users.v[i];
        const char *name = object_text(u->by, u->field, r->node);
        if (name && meaning_changed(r, name) && intent_get(r->intents[BEFORE], &u->by->id))
            rules_gather(r, u->by);
    }
    for (size_t i = 0; i < site->objects.n; i++) {
        const struct object *o = site->objects.v[i];
        if (o->kind == KIND_NIC && meaning_changed(r, o->name))
            rules_gather(r, o);
    }
}

static const char *gathered(const struct gather *g, struct words *l)
{
    for (size_t i = 0; i < g->objects.n; i++)
        words_add(l, TITLE_OF(g->objects.v[i]));
    return words_text(l);
}

static void tell_roles(struct rules *r, const struct gather *g)
{
    struct words who = {0};
    rule_warn(r, "/spec/roles", ERR_IN_USE,
        what("changing the roles of %s affects %s", r->o->name, gathered(g, &who)),
        why("these objects will refer to a different interface"),
        offer(fix("review the plan before you accept the change"), action_repeat("yes")));
}

/* --- labels --- */

static void rule_labels(struct rules *r)
{
    if (!r->s->before || !r->s->after ||
        value_equal(
            value_get(r->s->before->spec, "labels"), value_get(r->s->after->spec, "labels")))
        return;
    const struct site *before = rules_site(r, BEFORE), *after = rules_site(r, AFTER);
    for (size_t i = 0; i < before->objects.n; i++) {
        const struct object *o = intent_get(r->intents[AFTER], &before->objects.v[i]->id);
        if (!o || o->nodes.type != NODES_SELECTOR || intent_on_node(r->intents[AFTER], o, r->node))
            continue;
        rules_gather(r, o);
        for (const struct user *u = NULL; (u = site_user(after, o->name, u));) {
            if (u->by->kind == KIND_PORT)
                rules_gather(r, u->by);
        }
    }
}

static void tell_labels(struct rules *r, const struct gather *g)
{
    struct words off = {0}, vms = {0};
    for (size_t i = 0; i < g->objects.n; i++) {
        const struct object *o = g->objects.v[i];
        if (o->kind == KIND_PORT)
            words_add(&vms, rules_vm(r, o));
        else
            words_add(&off, TITLE_OF(o));
    }
    rule_warn(r, "/spec/labels", ERR_IN_USE,
        what("changing the labels of %s removes %s from the node", r->o->name, words_text(&off)),
        vms.n > 0 ? why("these objects select their nodes by label; the change isolates VM %s",
                        words_text(&vms))
                  : why("these objects select their nodes by label"),
        offer(fix("review the plan before you accept the change"), action_repeat("yes")));
}

/* --- the public address --- */

static void rule_public_address(struct rules *r)
{
    struct ip address = node_public_address(r->o, 0);
    char text[IP_TEXT];
    if (!address.family || (r->s && !node_site_differs(r->s->before, r->s->after)))
        return;
    uint16_t port = node_public_port(r->o);
    const struct object *holder = public_port_holder(r->in, r->o, &address, port);
    if (ip_is_link_local(&address))
        rule_refuse(r, "/spec/" PUBLIC_ADDRESS_FIELD, ERR_FIELD_RANGE,
            what("public address %s of %s is link-local", ip_format(&address, text), r->o->name),
            why("nodes at other sites cannot reach a link-local address"),
            fix("use the outside address of the site's NAT router"));
    else if (holder)
        rule_refuse(r, "/spec/" PUBLIC_PORT_FIELD, ERR_ADDRESS_TAKEN,
            what("public port %u of %s is taken", port, ip_format(&address, text)),
            why("node %s has this address and port, and a router forwards a port to one host",
                holder->name),
            fix("forward another port to %s, such as %u, and set that as its public port",
                r->o->name, public_port_free(r->in, r->o, &address)));
}

/* --- the kinds --- */

/* clang-format off */
static const struct rule cluster_rows[] = {
    {"vni-pools", RULE_OBJECT, K(CLUSTER), rule_pools,
        .warns = "VNI pools … and … overlap",
        .why = "one pool can use up the VNIs of the other"},
    {"vni-pool-used", RULE_CHANGE, K(CLUSTER), rule_pool_used,
        .warns = "VNI pool … is in use",
        .why = "overlays keep the VNIs allocated from a removed pool, but cannot be created again with that "
               "pool"},
    {"limit-lowered", RULE_MOVE, K(CLUSTER), rule_limit_lowered,
        .warns = "… has … switches, more than …\n"
                 "… has … routed overlays, more than …",
        .why = "existing switches and overlays remain, but none can be added on that node"},
};
/* clang-format on */

const struct kind_rules rules_of_cluster = {.rows = RULE_ROWS(cluster_rows)};

/* clang-format off */
static const struct rule node_rows[] = {
    {"role-name", RULE_SITE, K(NODE), rule_role_name, .merge = MERGE_AUDIT,
        .refuses = "the name … is taken on …",
        .why = "a reference to the name would be ambiguous"},
    {"public-address", RULE_OBJECT, K(NODE), rule_public_address, .merge = MERGE_STATE,
        .refuses = "public address … of … is link-local\n"
                   "public port … of … is taken",
        .why = "each node needs a port of its own at an address that other sites can reach"},
    {"roles", RULE_MOVE, K(NODE), rule_roles, tell_roles,
        .warns = "changing the roles of … affects …",
        .why = "objects that refer to the role will use a different interface"},
    {"labels", RULE_MOVE, K(NODE), rule_labels, tell_labels,
        .warns = "changing the labels of … removes … from the node",
        .why = "these objects select their nodes by label"},
};
/* clang-format on */

const struct kind_rules rules_of_node = {.rows = RULE_ROWS(node_rows)};
