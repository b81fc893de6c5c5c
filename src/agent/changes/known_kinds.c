/* known_kinds.c: no object is made of which a member of an older version cannot read. */
#include "agent/changes/known_kinds.h"

#include "agent/converge/published_state.h"
#include "agent/members.h"
#include "agent/state.h"
#include "base/mem.h"

static const struct member *who_does_not_know(const struct agent *a, enum kind kind)
{
    for (size_t i = 0; i < a->members->n; i++) {
        const struct member *m = a->members->v[i];
        if (!m->is.removed && !ID_EQ(&m->is.id, &a->is.self) && m->fact &&
            !fact_knows_kind(m->fact, kind))
            return m;
    }
    return NULL;
}

/* Nodes report their tunnels since version 0.3. */
static bool is_before_0_3(const struct agent *a, const struct member *m)
{
    return !m->is.removed && !ID_EQ(&m->is.id, &a->is.self) && m->fact &&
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
    for (size_t i = 0; K_LEADS_OUT & 1u << o->kind && i < ARRAY_LEN(fields); i++)
        if (value_get(o->spec, fields[i]) &&
            schema_field(schema_kinds[o->kind].fields, fields[i]) &&
            object_value(o, fields[i], node))
            return fields[i];
    return NULL;
}

/* An older node would ignore the field, and report the object as active. */
static void check_fields(const struct agent *a, struct draft *d, size_t op)
{
    const struct object *o = d->change->ops[op].object;
    for (size_t i = 0; d->change->ops[op].type == OP_PUT && i < a->members->n; i++) {
        const struct member *m = a->members->v[i];
        const char *field = is_before_0_3(a, m) && intent_on_node(a->intent, o, m->name)
                                ? new_field(o, m->name)
                                : NULL;
        if (!field)
            continue;
        struct err *e = errs_add(&d->errs);
        err_set(e, ERR_FIELD_UNKNOWN, what("%s does not support the field %s", m->name, field),
            why("its version of kar is older than 0.3, and would ignore the field"),
            fix("upgrade kar on %s, then repeat the change", m->name));
        err_at(e, "/docs/%zu/spec/%s", d->doc_of_op[op], field);
        return;
    }
}

void known_kinds_check(const struct agent *a, struct draft *d)
{
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct op *op = &d->change->ops[i];
        const struct member *m = op->type == OP_PUT ? who_does_not_know(a, op->object->kind) : NULL;
        if (!m) {
            check_fields(a, d, i);
            continue;
        }
        const char *kind = schema_kinds[op->object->kind].name;
        const char *version = value_get_text(m->fact, "version");
        struct err *e = errs_add(&d->errs);
        err_set(e, ERR_KIND_UNKNOWN, what("%s does not know the kind %s", m->name, kind),
            why("its version %.32s of kar is older, and it would take no more changes from here",
                version ? version : "?"),
            fix("upgrade kar on %s, then do this again", m->name));
        err_at(e, "/docs/%zu", d->doc_of_op[i]);
    }
}
