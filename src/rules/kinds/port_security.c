/* port_security.c: which of a port's guest addresses, guard and mirror go together. Whether an
 * address fits its overlay is checked in port_address.c. */
#include <stdio.h>

#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/kinds/vale.h"
#include "rules/kinds/tenant.h"

static void check_vale(struct rules *r)
{
    static const char *const fields[] = {"guest_mac", "address", "shared", "guard", "firewall",
        "rate_mbit", "flood_pps", "connections_max", "addresses_max", "macs_max", "mirror"};
    for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
        const struct value *v = value_get(r->o->spec, fields[i]);
        char at[ERR_AT_MAX];
        if (!v || (v->type == VALUE_BOOL && !v->b))
            continue;
        snprintf(at, sizeof(at), "/spec/%s", fields[i]);
        rule_refuse(r, at, ERR_FIELD_CONFLICT,
            what("%s on a fast switch does not support %s", TITLE_OF(r->o), fields[i]),
            why("frames on a fast switch bypass the kernel's filters and queues"),
            fix("remove %s, or attach the port to a switch or an overlay", fields[i]));
    }
}

static void check_addresses(struct rules *r)
{
    const struct value *list = object_value(r->o, "address", NULL);
    const struct value *shared = object_value(r->o, "shared", NULL);
    size_t sixes = 0;
    struct ip ip;
    for (size_t i = 0; list && i < list->n; i++)
        sixes += ip_parse(list->v[i]->s, &ip) == 0 && ip.family == 6;
    if (list && (sixes > 1 || list->n - sixes > 1))
        rule_refuse(r, "/spec/address", ERR_LIMIT,
            what("%s has too many addresses", TITLE_OF(r->o)),
            why("a guest has one address of each IP family"),
            fix("list further addresses under shared"));
    else if (sixes > 0 && overlay_is_routed(port_overlay(r->in, r->o)))
        rule_refuse(r, "/spec/address", ERR_FIELD_CONFLICT,
            what("the IPv6 address of %s cannot be chosen", TITLE_OF(r->o)),
            why("in an overlay with a router, the guest forms it from its MAC address (SLAAC)"),
            fix("set guest_mac, or list the address under shared and configure it in the guest"));
    if (shared && shared->n > PORT_SHARED_MAX)
        rule_refuse(r, "/spec/shared", ERR_LIMIT, what("%s has too many addresses", TITLE_OF(r->o)),
            why("it lists %zu shared addresses, and the limit is %d", shared->n, PORT_SHARED_MAX),
            fix("remove some of them, or turn the guard off"));
}

void rule_port_guest(struct rules *r)
{
    const struct value *mac = value_get(r->o->spec, "mac");
    if (vale_named_by(r->o)) {
        check_vale(r);
        return;
    }
    check_addresses(r);
    if (value_get(r->o->spec, "trunk") && port_is_guarded(r->in, r->o))
        rule_refuse(r, "/spec/trunk", ERR_FIELD_CONFLICT,
            what("%s is guarded and has tagged VLANs", TITLE_OF(r->o)),
            why("the guard drops tagged frames; it is on by default if the port has an address"),
            fix("turn the guard off, or use one port with an access VLAN for each VLAN"));
    if (mac && value_equal(mac, value_get(r->o->spec, "guest_mac")))
        rule_refuse(r, "/spec/guest_mac", ERR_FIELD_CONFLICT,
            what("%s has the same MAC address as its guest", TITLE_OF(r->o)),
            why("mac is the address of the host-side interface, so the host would receive the "
                "guest's frames"),
            fix("remove mac"));
}

static void refuse_mirror(
    struct rules *r, const struct object *from, const struct object *to, const char *reason)
{
    rule_refuse(r, "/spec/mirror", ERR_FIELD_CONFLICT,
        what("%s cannot be mirrored to %s", TITLE_OF(from), TITLE_OF(to)), reason,
        fix("create a separate port on the same nodes to receive the copies"));
}

static bool mirrors_to(const struct intent *in, const struct object *from, const struct object *to)
{
    const char *name = value_get_text(from->spec, "mirror"), *node;
    for (size_t i = 0;
         name && ifname_same(name, to->name) && (node = intent_each_node_of(in, from, &i));)
        if (intent_find(in, KIND_PORT, name, node, NULL) == to)
            return true;
    return false;
}

/* A port that is mirrored receives no copies, so that they cannot circulate. */
void rule_port_mirror(struct rules *r)
{
    const char *name = value_get_text(r->o->spec, "mirror"), *node;
    const struct object *to = NULL, *from;
    if (!name || vale_named_by(r->o))
        return;
    for (size_t i = 0; !to && (node = intent_each_node_of(r->in, r->o, &i));) {
        to = intent_find(r->in, KIND_PORT, name, node, NULL);
        if (to && to != r->o && !vale_named_by(to) && !value_get(to->spec, "mirror"))
            to = NULL;
    }
    if (to)
        refuse_mirror(r, r->o, to,
            vale_named_by(to) ? "a port of a fast switch cannot receive copies"
                              : "a port that is mirrored cannot receive copies");
    for (size_t i = 0; (from = intent_each(r->in, KIND_PORT, &i));)
        if (!rules_subject(r, &from->id) && mirrors_to(r->in, from, r->o))
            refuse_mirror(r, from, r->o, "a port that is mirrored cannot receive copies");
}
