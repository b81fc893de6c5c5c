/* remedies.c: see requests/remedies.h. */
#include "agent/requests/remedies.h"

#include "intent/intent.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/guest_port.h"
#include "schema/action.h"
#include "schema/hop.h"

/* The value of a field for this node: the other nodes keep theirs if each has its own. */
static struct value *for_node(
    const struct agent *a, const struct object *o, const char *field, struct value *v)
{
    if (!value_is(value_get(o->spec, field), VALUE_MAP))
        return v;
    struct value *by_node = value_map();
    value_set(by_node, a->node, v);
    return by_node;
}

static bool is_entry_of(const struct value *entry, const struct ip *ip)
{
    struct prefix prefix;
    struct hop hop;
    if (!value_is(entry, VALUE_TEXT))
        return false;
    if (hop_parse(entry->s, &hop) == 0)
        return ip_cmp(&hop.ip, ip) == 0;
    return prefix_parse(entry->s, &prefix) == 0 && ip_cmp(&prefix.ip, ip) == 0;
}

/* The list in a field, with an input in place of the entry for `ip`. NULL: it has no such entry. */
static struct value *list_with_input(const struct agent *a, const struct object *o,
    const char *field, const struct ip *ip, const char *placeholder)
{
    const struct value *before = value_get(o->spec, field) ? object_value(o, field, a->node) : NULL;
    struct value *after = value_list();
    bool found = false;
    for (size_t i = 0; value_is(before, VALUE_LIST) && i < before->n; i++) {
        bool replace = !found && is_entry_of(before->v[i], ip);
        value_add(after, replace ? action_input(placeholder) : value_clone(before->v[i]));
        found |= replace;
    }
    if (found)
        return for_node(a, o, field, after);
    value_free(after);
    return NULL;
}

struct value *remedy_address(const struct agent *a, const object_id *id, const struct ip *address)
{
    const struct object *o = intent_get(a->intent, id);
    struct value *list = o ? list_with_input(a, o, "address", address, "ADDRESS/LENGTH") : NULL;
    return list ? action_set("change-address", o, "address", list) : NULL;
}

struct value *remedy_gateway(const struct agent *a, const object_id *id, const struct ip *gateway)
{
    const struct object *o = intent_get(a->intent, id);
    struct static_gateway g;
    if (!o)
        return NULL;
    for (size_t i = 0; addresses_each_gateway(o, a->node, &i, &g);)
        if (ip_cmp(&g.ip, gateway) == 0)
            return action_set(
                "change-gateway", o, g.field, for_node(a, o, g.field, action_input("ADDRESS")));
    struct value *hops = list_with_input(a, o, "via", gateway, "ADDRESS");
    return hops ? action_set("change-next-hop", o, "via", hops) : NULL;
}

struct value *remedy_ping(const char *node, const char *to)
{
    return action_param(action_call(NULL, "ping", "to", to), "node", value_text(node));
}

struct value *remedy_resume(const char *node)
{
    return action_call("resume-paused-node", "node.resume", "name", node);
}

struct value *remedy_status(void)
{
    return action_call(NULL, "status", NULL, NULL);
}

struct value *remedy_allow(
    const struct port_firewalls *l, enum firewall_direction d, struct value *rule)
{
    const char *field = firewall_direction_field(d);
    for (size_t i = 0; rule && i < l->n; i++) {
        const struct object *o = l->v[i];
        if (d == FIREWALL_OUT && !value_get(o->spec, field))
            continue;
        struct value *rules = value_list();
        value_add(rules, rule);
        return action_field(action_document("allow-connection", "add", o->kind, o->name,
                                nodes_is_local(&o->nodes) ? o->nodes.names[0] : NULL),
            field, rules);
    }
    value_free(rule);
    return NULL;
}

struct value *remedy_share(const struct object *port, const struct ip *ip)
{
    const struct value *old = value_get(port->spec, "shared");
    char text[IP_TEXT];
    if (value_is(old, VALUE_LIST) && old->n >= PORT_SHARED_MAX)
        return NULL;
    struct value *list = value_is(old, VALUE_LIST) ? value_clone(old) : value_list();
    value_add(list, value_text(ip_format(ip, text)));
    return action_set("share-address", port, "shared", list);
}
