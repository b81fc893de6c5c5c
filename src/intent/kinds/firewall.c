/* firewall.c: see intent/kinds/firewall.h. */
#include "intent/kinds/firewall.h"

#include <inttypes.h>
#include <string.h>

#include "intent/kinds/guest_port.h"
#include "schema/respell.h"

const char *firewall_direction_field(enum firewall_direction d)
{
    return d == FIREWALL_IN ? "in" : "out";
}

const char *firewall_peers_field(enum firewall_direction d)
{
    return d == FIREWALL_IN ? "from" : "to";
}

static bool is_prefix_list(const struct value *list)
{
    struct prefix p;
    for (size_t i = 0; list->type == VALUE_LIST && i < list->n; i++)
        if (!value_is(list->v[i], VALUE_TEXT) || prefix_parse(list->v[i]->s, &p) < 0)
            return false;
    return list->type == VALUE_LIST;
}

/* A member or an exception that this version does not know may narrow the rule, so such a rule
 * allows nothing. */
static bool rule_parse(const struct value *row, enum firewall_direction d, struct firewall_rule *r)
{
    if (!value_is(row, VALUE_MAP))
        return false;
    const struct value *icmp = value_get(row, "icmp");
    r->tcp = value_get(row, "tcp");
    r->udp = value_get(row, "udp");
    r->icmp = value_get_bool(row, "icmp", false);
    r->protocols = value_get(row, "protocol");
    r->any_protocol = !r->tcp && !r->udp && !icmp && !r->protocols;
    r->peers = value_get(row, firewall_peers_field(d));
    r->except = value_get(row, "except");
    int known = (r->tcp != NULL) + (r->udp != NULL) + (icmp != NULL) + (r->protocols != NULL) +
                (r->peers != NULL) + (r->except != NULL) + (value_get(row, "comment") != NULL);
    return (size_t)known == row->n && (!r->except || is_prefix_list(r->except));
}

bool firewall_each_rule(const struct object *firewall, enum firewall_direction d, size_t *cursor,
    struct firewall_rule *ret)
{
    const struct value *list = value_get(firewall->spec, firewall_direction_field(d));
    while (value_is(list, VALUE_LIST) && *cursor < list->n && *cursor < FIREWALL_RULES_MAX) {
        struct firewall_rule rule = {.index = (*cursor)++};
        if (rule_parse(list->v[rule.index], d, &rule)) {
            *ret = rule;
            return true;
        }
    }
    return false;
}

bool firewall_each_range(const struct value *ports, size_t *cursor, struct uint_range *ret)
{
    return schema_ports_each(ports, cursor, ret);
}

bool firewall_each_protocol(const struct firewall_rule *rule, size_t *cursor, uint8_t *ret)
{
    while (value_is(rule->protocols, VALUE_LIST) && *cursor < rule->protocols->n) {
        const struct value *v = rule->protocols->v[(*cursor)++];
        if (value_is(v, VALUE_INT) && v->i > 0 && v->i <= UINT8_MAX) {
            *ret = (uint8_t)v->i;
            return true;
        }
    }
    return false;
}

static bool peer_parse(const struct intent *in, const char *text, struct firewall_peer *ret)
{
    *ret = (struct firewall_peer){.type = PEER_ANY};
    if (strcmp(text, "any") == 0 || strcmp(text, "none") == 0)
        return text[0] == 'a';
    if (prefix_parse(text, &ret->prefix) == 0) {
        ret->type = PEER_PREFIX;
        ret->prefix = prefix_network(&ret->prefix);
        return true;
    }
    ret->object = intent_find(in, KIND_FIREWALL, text, NULL, NULL);
    ret->type = ret->object ? PEER_FIREWALL : PEER_OVERLAY;
    if (!ret->object)
        ret->object = intent_find(in, KIND_OVERLAY, text, NULL, NULL);
    return ret->object != NULL;
}

bool firewall_each_peer(const struct intent *in, const struct firewall_rule *rule, size_t *cursor,
    struct firewall_peer *ret)
{
    if (!rule->peers)
        return (*cursor)++ == 0 && peer_parse(in, "any", ret);
    while (value_is(rule->peers, VALUE_LIST) && *cursor < rule->peers->n) {
        const struct value *v = rule->peers->v[(*cursor)++];
        if (value_is(v, VALUE_TEXT) && peer_parse(in, v->s, ret))
            return true;
    }
    return false;
}

static void ports_text(const char *protocol, const struct value *ports, size_t start, struct buf *b)
{
    struct uint_range r;
    if (ports)
        buf_printf(b, "%s%s", b->n > start ? " " : "", protocol);
    for (size_t i = 0, n = 0; firewall_each_range(ports, &i, &r); n++) {
        if (r.first == 1 && r.last == UINT16_MAX)
            return;
        buf_printf(b, "%s%" PRIu64, n ? "," : " ", r.first);
        if (r.last != r.first)
            buf_printf(b, "-%" PRIu64, r.last);
    }
}

static void addresses_text(const char *member, const struct value *list, struct buf *b)
{
    if (list)
        buf_printf(b, " %s", member);
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_is(list->v[i], VALUE_TEXT))
            buf_printf(b, "%s%s", i ? "," : " ", list->v[i]->s);
}

void firewall_rule_text(
    const struct firewall_rule *rule, enum firewall_direction d, struct buf *ret)
{
    size_t start = ret->n;
    uint8_t protocol;
    ports_text("tcp", rule->tcp, start, ret);
    ports_text("udp", rule->udp, start, ret);
    if (rule->icmp)
        buf_add_str(ret, ret->n > start ? " icmp" : "icmp");
    for (size_t i = 0, n = 0; firewall_each_protocol(rule, &i, &protocol); n++)
        buf_printf(ret, "%s%s",
            n                ? ","
            : ret->n > start ? " protocol "
                             : "protocol ",
            IP_PROTOCOL_TEXT(protocol));
    if (ret->n == start)
        buf_add_str(ret, rule->any_protocol ? "all" : "nothing");
    addresses_text(firewall_peers_field(d), rule->peers, ret);
    addresses_text("except", rule->except, ret);
}

bool firewalls_include(const struct port_firewalls *l, const struct object *firewall)
{
    for (size_t i = 0; i < l->n; i++)
        if (ID_EQ(&l->v[i]->id, &firewall->id))
            return true;
    return false;
}

static void add_listed(const struct intent *in, const struct object *o, struct port_firewalls *l)
{
    const struct value *list = o ? value_get(o->spec, "firewall") : NULL;
    l->filters_in |= list != NULL;
    l->is_missing |= list && (list->type != VALUE_LIST || list->n > FIREWALLS_LISTED_MAX);
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < FIREWALLS_LISTED_MAX; i++) {
        const struct object *firewall = value_is(list->v[i], VALUE_TEXT)
                                            ? intent_find(
                                                  in, KIND_FIREWALL, list->v[i]->s, NULL, NULL)
                                            : NULL;
        l->is_missing |= !firewall;
        l->filters_out |= firewall && value_get(firewall->spec, "out");
        if (firewall && !firewalls_include(l, firewall))
            l->v[l->n++] = firewall;
    }
    l->filters_out |= l->is_missing;
}

static const char *first_node(const struct object *port)
{
    return port->nodes.type == NODES_LIST && port->nodes.n ? port->nodes.names[0] : NULL;
}

const struct object *port_switch(const struct intent *in, const struct object *port)
{
    const char *name = value_get_text(port->spec, "switch");
    return name ? intent_find(in, KIND_SWITCH, name, first_node(port), NULL) : NULL;
}

const struct object *firewall_overlay_of(const struct intent *in, const struct object *port)
{
    const struct object *o = port_overlay(in, port);
    const char *name, *node = first_node(port);
    if (o)
        return o;
    o = port_switch(in, port);
    name = o ? object_text(o, "uplink", node) : NULL;
    return name ? intent_find(in, KIND_OVERLAY, name, node, NULL) : NULL;
}

struct port_firewalls firewalls_listed_by(const struct intent *in, const struct object *o)
{
    struct port_firewalls l = {.n = 0};
    add_listed(in, o, &l);
    return l;
}

struct port_firewalls port_firewalls_of(const struct intent *in, const struct object *port)
{
    struct port_firewalls l = {.n = 0};
    add_listed(in, port, &l);
    add_listed(in, firewall_overlay_of(in, port), &l);
    add_listed(in, port_switch(in, port), &l);
    return l;
}

struct port_firewalls guest_firewalls_of(const struct intent *in, const struct object *o)
{
    if (o->kind == KIND_PORT)
        return port_firewalls_of(in, o);
    struct port_firewalls l = firewalls_listed_by(in, o);
    const char *uplink = o->kind == KIND_SWITCH ? object_text(o, "uplink", first_node(o)) : NULL;
    add_listed(in, uplink ? intent_find(in, KIND_OVERLAY, uplink, first_node(o), NULL) : NULL, &l);
    return l;
}

const struct object *firewall_each_port(
    const struct intent *in, const struct object *firewall, size_t *cursor)
{
    const struct object *o;
    while ((o = intent_each(in, KIND_PORT, cursor))) {
        const struct port_firewalls l = port_firewalls_of(in, o);
        if (firewalls_include(&l, firewall))
            return o;
    }
    return NULL;
}
