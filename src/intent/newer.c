/* newer.c: see intent/newer.h. */
#include "intent/newer.h"

#include <string.h>

#include "base/mem.h"
#include "intent/role.h"
#include "intent/vale.h"

/* New values of fields that older versions have. */
static const struct {
    enum kind kind;
    const char *field, *value, *text;
} values[] = {
    {KIND_OVERLAY, "learning", "gossip", "learning by gossip"},
    {KIND_OVERLAY, "encapsulation", "geneve", "Geneve"},
    {KIND_OVERLAY, "encapsulation", "gretap", "gretap"},
};

/* Older versions know only local nic objects, with one value for each field. */
static struct newer_setting shared_nic(const struct object *o)
{
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++)
        if (!(f->flags & FIELD_SINCE_0_3) && value_is(value_get(o->spec, f->name), VALUE_MAP))
            return (struct newer_setting){f->name, "per-node values of a nic object"};
    return (struct newer_setting){
        nodes_is_local(&o->nodes) ? NULL : "nodes", "a nic object for several nodes"};
}

static bool sets_newer_member(const struct field *f, const struct value *list)
{
    for (const struct field *m = f->fields; m && m->name && value_is(list, VALUE_LIST); m++)
        for (size_t i = 0; m->flags & FIELD_SINCE_0_3 && i < list->n; i++)
            if (value_get(list->v[i], m->name))
                return true;
    return false;
}

/* Older versions apply netmap's rule for names to every back end, and would refuse each edit. */
static bool has_newer_name(const struct object *o)
{
    return !vale_name_is_identifier(o->name) &&
           (o->kind == KIND_VALE || (vale_named_by(o) && !vale_port_is(o, "existing")));
}

static bool has_list(const struct value *v)
{
    for (size_t i = 0; value_is(v, VALUE_MAP) && i < v->n; i++)
        if (value_is(v->v[i], VALUE_LIST))
            return true;
    return value_is(v, VALUE_LIST);
}

struct newer_setting newer_setting_of(const struct object *o)
{
    if (o->kind == KIND_ROUTER || o->kind == KIND_FIREWALL)
        return (struct newer_setting){"kind", "routers and firewalls"};
    if (o->kind == KIND_NODE && roles_name_devices(o))
        return (struct newer_setting){"roles", "roles by MAC or PCI address"};
    if (has_newer_name(o))
        return (struct newer_setting){"name", "- or . in the name of a fast switch or its port"};
    if (o->kind == KIND_VALE && has_list(value_get(o->spec, "cpu")))
        return (struct newer_setting){"cpu", "a fast switch on several CPUs"};
    if (o->kind == KIND_NIC && shared_nic(o).field)
        return shared_nic(o);
    if (o->kind == KIND_PORT && !nodes_is_local(&o->nodes))
        return (struct newer_setting){"nodes", "a port on several nodes"};
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++)
        if (f->flags & FIELD_SINCE_0_3 && value_get(o->spec, f->name))
            return (struct newer_setting){f->name, NULL};
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++)
        if (sets_newer_member(f, value_get(o->spec, f->name)))
            return (struct newer_setting){f->name, "the UDP port of an endpoint"};
    for (size_t i = 0; i < ARRAY_LEN(values); i++) {
        const char *value = value_get_text(o->spec, values[i].field);
        if (o->kind == values[i].kind && value && strcmp(value, values[i].value) == 0)
            return (struct newer_setting){values[i].field, values[i].text};
    }
    return (struct newer_setting){NULL, NULL};
}

bool newer_settings_used(const struct intent *in)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(in, -1, &i));)
        if (newer_setting_of(o).field)
            return true;
    return false;
}
