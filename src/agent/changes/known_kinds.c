/* known_kinds.c: no object is made of which a member of an older version cannot read. */
#include "agent/changes/known_kinds.h"

#include <string.h>

#include "agent/converge/published_state.h"
#include "agent/members.h"
#include "agent/state.h"
#include "base/mem.h"
#include "intent/addresses.h"
#include "intent/newer.h"
#include "schema/hop.h"

static const struct cluster_member *who_does_not_know(const struct agent *a, enum kind kind)
{
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!m->is.removed && !ID_EQ(&m->is.id, &a->identity.self) && m->fact &&
            !fact_knows_kind(m->fact, kind))
            return m;
    }
    return NULL;
}

/* Nodes report their tunnels since version 0.3. */
static bool is_before_0_3(const struct agent *a, const struct cluster_member *m)
{
    return !m->is.removed && !ID_EQ(&m->is.id, &a->identity.self) && m->fact &&
           !value_get(m->fact, "tunnels");
}

bool known_everywhere_auto_mtu(const struct agent *a)
{
    for (size_t i = 0; i < a->members->n; i++)
        if (is_before_0_3(a, a->members->v[i]))
            return false;
    return true;
}

/* A field of version 0.3 that the object sets on the node. NULL: none. */
static const char *new_field(const struct object *o, const char *node)
{
    static const char *const fields[] = {"mac", "primary", "updelay", "downdelay", "arp_interval",
        "uplink_vlans", "peer", "gateway6", "onlink", "forwarding", "dns", "dns_search"};
    if ((o->kind == KIND_NIC || o->kind == KIND_BOND) && object_bool(o, "dhcp", node))
        return "dhcp";
    for (size_t i = 0; K_WITH_GATEWAY & 1u << o->kind && i < ARRAY_LEN(fields); i++)
        if (value_get(o->spec, fields[i]) &&
            schema_field(schema_kinds[o->kind].fields, fields[i]) &&
            object_value(o, fields[i], node))
            return fields[i];
    return NULL;
}

struct use { /* of an object on a node */
    const struct agent *agent;
    const struct change *change;
    const struct object *object;
    const char *node;
};

/* Whether the name is that of an object of this kind, already or by the same change. */
static bool names_kind(const struct use *u, const struct value *name, enum kind kind)
{
    const struct intent *in = u->agent->intent;
    if (!value_is(name, VALUE_TEXT))
        return false;
    const char *real = intent_ifname(in, u->node, name->s);
    for (size_t i = 0; i < u->change->ops_n; i++) {
        const struct op *op = &u->change->ops[i];
        if (op->type == OP_PUT && op->object->kind == kind && strcmp(op->object->name, real) == 0 &&
            intent_on_node(in, op->object, u->node))
            return true;
    }
    return intent_find(in, kind, real, u->node, NULL) != NULL;
}

static bool refers_to(const struct use *u, enum kind from, const char *field, enum kind to)
{
    const struct value *v = u->object->kind == from ? object_value(u->object, field, u->node)
                                                    : NULL;
    for (size_t i = 0; value_is(v, VALUE_LIST) && i < v->n; i++)
        if (names_kind(u, v->v[i], to))
            return true;
    return names_kind(u, v, to);
}

static bool has_interface_hop(const struct use *u)
{
    struct hop hops[HOPS_MAX];
    size_t n = u->object->kind == KIND_ROUTE
                   ? hops_of(object_value(u->object, "via", u->node), hops)
                   : 0;
    while (n > 0 && hops[n - 1].ip.family != 0)
        n--;
    return n > 0;
}

static bool has_onlink_gateway(const struct use *u)
{
    struct static_gateway g;
    for (size_t i = 0; addresses_each_gateway(u->object, u->node, &i, &g);)
        if (!ip_is_link_local(&g.ip) && addresses_gateway_is_onlink(u->object, u->node, &g.ip))
            return true;
    return false;
}

/* What the object needs of version 0.3. field NULL: nothing. */
static struct newer_setting new_feature(const struct use *u)
{
    const char *field = new_field(u->object, u->node);
    if (field)
        return (struct newer_setting){field, NULL};
    if (has_interface_hop(u))
        return (struct newer_setting){"via", "a route without a next hop"};
    if (has_onlink_gateway(u))
        return (struct newer_setting){"gateway", "a gateway outside the subnet"};
    if (refers_to(u, KIND_BOND, "members", KIND_BOND))
        return (struct newer_setting){"members", "a bond of bonds"};
    if (refers_to(u, KIND_VLAN, "parent", KIND_VLAN))
        return (struct newer_setting){"parent", "a VLAN on a VLAN"};
    if (refers_to(u, KIND_OVERLAY, "underlay", KIND_SWITCH))
        return (struct newer_setting){"underlay", "an overlay on a switch"};
    return (struct newer_setting){NULL, NULL};
}

/* An older node would ignore the field and report the object as active, or block the object. */
static void check_fields(const struct agent *a, struct draft *d, size_t op)
{
    const struct object *o = d->change->ops[op].object;
    for (size_t i = 0; d->change->ops[op].type == OP_PUT && i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!is_before_0_3(a, m))
            continue;
        struct newer_setting f = newer_setting_of(o);
        if (!f.field && intent_on_node(a->intent, o, m->name))
            f = new_feature(&(struct use){a, d->change, o, m->name});
        if (!f.field)
            continue;
        struct err *e = errs_add(&d->errs);
        err_set(e, ERR_FIELD_UNKNOWN,
            what("%s does not support %s%s", m->name, f.text ? "" : "the field ",
                f.text ? f.text : f.field),
            why("its version of kar is older than 0.3 and would not apply the setting"),
            fix("upgrade kar on %s, then repeat the change", m->name));
        bool in_spec = schema_field(schema_kinds[o->kind].fields, f.field) != NULL;
        err_at(e, "/docs/%zu/%s%s", d->doc_of_op[op], in_spec ? "spec/" : "", f.field);
        return;
    }
}

void known_kinds_check(const struct agent *a, struct draft *d)
{
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct op *op = &d->change->ops[i];
        const struct cluster_member *m = op->type == OP_PUT ? who_does_not_know(a, op->object->kind)
                                                            : NULL;
        if (!m) {
            check_fields(a, d, i);
            continue;
        }
        const char *kind = schema_kinds[op->object->kind].name;
        const char *version = value_get_text(m->fact, "version");
        struct err *e = errs_add(&d->errs);
        err_set(e, ERR_KIND_UNKNOWN, what("%s does not support the kind %s", m->name, kind),
            why("it runs the older version %.32s of kar, and would stop accepting changes from "
                "this node",
                version ? version : "?"),
            fix("upgrade kar on %s, then repeat the change", m->name));
        err_at(e, "/docs/%zu", d->doc_of_op[i]);
    }
}
