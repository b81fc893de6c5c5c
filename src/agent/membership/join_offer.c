/* join_offer.c: see membership/join_offer.h. */
#include "agent/membership/join_offer.h"

#include <stdlib.h>
#include <string.h>

#include "base/yield.h"
#include "gossip/session/join.h"
#include "intent/kinds/assign.h"
#include "rules/admission.h"

static void keep_own_values(struct object *o, const char *node)
{
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++) {
        const struct value *v = value_get(o->spec, f->name);
        if (!(f->flags & FIELD_PER_NODE) || !value_is(v, VALUE_MAP))
            continue;
        struct value *own = value_map();
        if (value_get(v, node))
            value_set(own, node, value_clone(value_get(v, node)));
        value_set(o->spec, f->name, own);
    }
}

/* Endpoints outside the cluster stay: this host would send to them. */
static void keep_own_endpoints(struct object *o, const char *node)
{
    const struct value *ends = value_get(o->spec, "endpoints");
    if (!value_is(ends, VALUE_LIST))
        return;
    struct value *kept = value_list();
    for (size_t i = 0; i < ends->n; i++) {
        const char *of = value_get_text(ends->v[i], "node");
        if (!of || strcmp(of, node) == 0)
            value_add(kept, value_clone(ends->v[i]));
    }
    value_set(o->spec, "endpoints", kept);
}

static void keep_own_name(struct nodes *nodes, const char *node)
{
    struct value *name = value_text(node);
    struct nodes own;
    if (nodes->type == NODES_LIST && nodes_parse(name, &own, NULL) == 0) {
        nodes_done(nodes);
        *nodes = own;
    }
    value_free(name);
}

static struct object *reduced(const struct object *whole, const struct ledger *l, const char *node)
{
    struct object *o = object_clone(whole);
    free(o->source);
    o->source = NULL;
    keep_own_name(&o->nodes, node);
    keep_own_values(o, node);
    if (o->kind == KIND_OVERLAY)
        keep_own_endpoints(o, node);
    if (K_WITH_VNI & 1u << o->kind && ledger_vni_of(l, whole))
        value_set_int(o->spec, "vni", ledger_vni_of(l, whole));
    if (o->kind == KIND_CLUSTER) {
        o->id = (object_id){0}; /* only its creation makes it the cluster object */
        /* These settings do not affect a host's interfaces. */
        value_set(o->spec, "vni_range", NULL);
        value_set(o->spec, "vni_pools", NULL);
        value_set(o->spec, "probe_targets", NULL);
    }
    return o;
}

/* Copies of the node's objects that use pools, in the order of the intent, with the addresses that
 * it would be assigned if it joined now. */
static struct change *assign_addresses(const struct draft *d, const char *node)
{
    struct change *c = change_new();
    const struct object *o;
    for (size_t i = 0; (o = intent_each(d->after, -1, &i));)
        if (pools_are_used(o) && intent_on_node(d->after, o, node))
            change_add_put(c, object_clone(o), NULL, 0);
    if (c->ops_n == 0)
        return c;
    struct assigner *x = assigner_new(d->after, d->ledger, c);
    for (size_t i = 0; i < c->ops_n; i++)
        assigner_fill(x, i, intent_get(d->after, &c->ops[i].object->id), true);
    assigner_free(x);
    return c;
}

static void add_objects(const struct draft *d, const char *node, struct change *c)
{
    struct verdicts verdicts = {0};
    struct change *pooled = assign_addresses(d, node);
    const struct object *o;
    admission_judge(d->after, d->ledger, node, &verdicts);
    for (size_t i = 0, next = 0; (o = intent_each(d->after, -1, &i));) {
        yield();
        const struct verdict *v = admission_verdict(&verdicts, &o->id);
        bool gets = o->kind == KIND_NODE ? o == intent_node(d->after, node)
                                         : intent_on_node(d->after, o, node);
        if (next < pooled->ops_n && ID_EQ(&pooled->ops[next].object->id, &o->id))
            o = pooled->ops[next++].object;
        if (gets && (!v || v->type == VERDICT_BLOCKED)) /* the joiner cannot judge claims */
            change_add_put(c, reduced(o, d->ledger, node), NULL, 0);
    }
    admission_done(&verdicts);
    change_free(pooled);
}

int join_offer_make(const struct agent *a, const struct draft *admission, const char *node,
    struct change **ret, struct err *e)
{
    struct change *c = change_new();
    c->cluster = a->identity.cluster;
    c->stream = c->seq = 1;
    add_objects(admission, node, c);
    if (change_seal(c, &a->identity.key, e) < 0 || change_length(c) > JOIN_PREVIEW_MAX) {
        size_t n = c->ops_n;
        change_free(c);
        return err_set(e, ERR_LIMIT, what("%zu objects are too many for a dry run", n),
            why("a dry run is limited to %d KiB; the join itself has no such limit",
                JOIN_ANSWER_MAX / 1024),
            NULL);
    }
    memset(c->signature, 0, sizeof(c->signature)); /* it must never pass for a real change */
    *ret = c;
    return 0;
}
