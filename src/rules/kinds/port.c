/* port.c: ports: where they attach, what goes together, their MACs. */
#include <stdio.h>
#include <string.h>

#include "intent/history/lineage.h"
#include "intent/ifname.h"
#include "intent/kinds/mtu.h"
#include "intent/kinds/vale.h"
#include "rules/kinds/port_address.h"
#include "rules/kinds/port_route.h"
#include "rules/kinds/tenant.h"

static void rule_port_switch(struct rules *r)
{
    const char *name = object_text(r->o, "switch", r->node);
    const struct object *maker = name ? site_maker(rules_site(r, r->state), name) : NULL;
    /* No object: perhaps a bridge that somebody else made, which the node knows (validate_port). */
    if (maker && !(K_SWITCHES & 1u << maker->kind)) {
        rule_refuse(r, "/spec/switch", ERR_REF_KIND,
            what("%s cannot be attached to %s", TITLE_OF(r->o), name),
            why("%s is neither a switch nor an overlay", TITLE_OF(maker)),
            maker->kind == KIND_VALE
                ? fix("set %s as the port's fast switch (vale) instead of its switch", name)
                : offer(fix("choose a switch or an overlay"), action_list(KIND_SWITCH, r->node)));
    }
}

static void check_tap_mtu(struct rules *r)
{
    uint64_t mtu = object_uint(r->o, "mtu", NULL);
    if (mtu > TAP_MTU_MAX)
        rule_refuse(r, "/spec/mtu", ERR_FIELD_RANGE,
            what("MTU %u of %s is too large for a TAP", (unsigned)mtu, TITLE_OF(r->o)),
            why("the maximum MTU of a TAP is %d", TAP_MTU_MAX),
            fix("set an MTU of at most %d, or use a port of type veth", TAP_MTU_MAX));
}

static void check_peer(struct rules *r)
{
    const char *peer = object_text(r->o, "peer", NULL);
    if (peer && ifname_same(peer, r->o->name))
        rule_refuse(r, "/spec/peer", ERR_NAME_TAKEN,
            what("the veth peer of %s has the same name as the port", TITLE_OF(r->o)),
            why("both interfaces exist on the host until the peer is moved into a guest"),
            fix("choose another name for the peer, or use the default"));
}

static void check_queues(struct rules *r, const char *type)
{
    uint64_t queues = object_uint(r->o, "queues", NULL);
    if (queues != 0 && strcmp(type, "tap") == 0 && !object_bool(r->o, "multi_queue", NULL))
        rule_refuse(r, "/spec/queues", ERR_FIELD_CONFLICT,
            what("%s cannot have %u queue pairs", TITLE_OF(r->o), (unsigned)queues),
            why("a TAP has one, unless it is created as multi-queue"),
            fix("turn multi_queue on as well, which recreates an existing TAP, or unset queues"));
    else if (queues > VALE_QUEUES_MAX && strcmp(type, "vhost-user") == 0)
        rule_refuse(r, "/spec/queues", ERR_FIELD_RANGE,
            what("%s cannot have %u queue pairs", TITLE_OF(r->o), (unsigned)queues),
            why("a fast switch serves at most %d on a vhost-user port", VALE_QUEUES_MAX),
            fix("choose a lower number"));
}

/* Which fields mean something for which type of port, and can be had. */
static void rule_port_fields(struct rules *r)
{
    static const struct {
        const char *field, *types, *why;
    } rows[] = {
        {"mac", "tap veth", "the hypervisor creates the interface and sets its MAC address"},
        {"peer", "veth", "only a veth has a peer"},
        {"direct", "veth existing", "only a veth has a peer"},
        {"user", "tap vhost-user memif", "only a TAP or a socket can be opened by a user"},
        {"mtu", "tap veth existing", "the guest sets the MTU of such a port"},
        {"multi_queue", "tap", "kar creates multiple queues only for a TAP"},
        {"queues", "tap existing vhost-user", "only a VM's NIC is configured with queue pairs"},
        {"queue_length", "tap", "kar tunes only the TAPs that it creates"},
        {"qdisc", "tap", "kar tunes only the TAPs that it creates"},
        {"guest_server", "vhost-user", "only a vhost-user guest can be the server"},
    };
    const char *type = object_text(r->o, "type", NULL);
    if (type && strcmp(type, "tap") == 0)
        check_tap_mtu(r);
    check_peer(r);
    if (type)
        check_queues(r, type);
    if (object_bool(r->o, "direct", NULL) && !object_value(r->o, "vale", NULL))
        rule_refuse(r, "/spec/direct", ERR_FIELD_CONFLICT,
            what("%s cannot be direct", TITLE_OF(r->o)),
            why("the port is not attached to a fast switch"),
            fix("turn direct off, or attach the port to a fast switch"));
    for (size_t i = 0; type && i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct value *v = value_get(r->o->spec, rows[i].field);
        if (!v || strstr(rows[i].types, type) || (value_is(v, VALUE_BOOL) && !v->b))
            continue;
        char field[64];
        snprintf(field, sizeof(field), "/spec/%s", rows[i].field);
        rule_refuse(r, field, ERR_FIELD_CONFLICT,
            what("%s of type %s does not support %s", TITLE_OF(r->o), type, rows[i].field),
            why("%s", rows[i].why), fix("remove %s, or choose another port type", rows[i].field));
    }
}

static bool vlans_have(const struct value *list, int64_t vid)
{
    struct uint_range range;
    for (size_t i = 0; schema_vlans_each(list, &i, &range);) {
        if ((uint64_t)vid >= range.first && (uint64_t)vid <= range.last)
            return true;
    }
    return false;
}

/* The ports of an overlay are attached to the switch whose uplink it is. */
static struct value *create_filtering_switch(const char *overlay, const char *node)
{
    struct value *action = action_document(
        "create-filtering-switch", "create", KIND_SWITCH, NULL, node);
    action_member(action, "name", action_input("NAME"));
    action_field(action, "uplink", value_text(overlay));
    return action_field(action, "vlan_filtering", value_bool(true));
}

static void rule_port_vlans(struct rules *r)
{
    const struct value *vlan = object_value(r->o, "vlan", r->node);
    const struct value *trunk = object_value(r->o, "trunk", r->node);
    if (!vlan && !trunk)
        return;
    if (value_is(vlan, VALUE_INT) && vlans_have(trunk, vlan->i)) {
        rule_refuse(r, "/spec/trunk", ERR_FIELD_CONFLICT,
            what("VLAN %u of %s is both untagged and tagged", (unsigned)vlan->i, TITLE_OF(r->o)),
            why("the access VLAN is also listed in trunk"),
            fix("remove the VLAN from either vlan or trunk"));
    }
    const struct object *on = site_bridge_of(rules_site(r, r->state), r->o);
    const char *field = vlan ? "/spec/vlan" : "/spec/trunk";
    if (on && on->kind == KIND_OVERLAY) {
        rule_refuse(r, field, ERR_FIELD_CONFLICT,
            what("%s has VLANs, but its switch has VLAN filtering off", TITLE_OF(r->o)),
            why("the switch of %s does not filter VLANs", TITLE_OF(on)),
            offer(fix("create a switch with VLAN filtering and %s as its uplink", on->name),
                OTHER(r, on) ? create_filtering_switch(on->name, r->node) : NULL));
    } else if (on && on->kind == KIND_SWITCH && !object_bool(on, "vlan_filtering", r->node)) {
        rule_refuse(r, field, ERR_FIELD_CONFLICT,
            what("%s has VLANs, but its switch has VLAN filtering off", TITLE_OF(r->o)),
            why("%s does not filter VLANs", TITLE_OF(on)),
            offer(fix("enable VLAN filtering on %s, or remove the port's VLANs", TITLE_OF(on)),
                action_set(
                    "enable-vlan-filtering", OTHER(r, on), "vlan_filtering", value_bool(true))));
    }
}

static void rule_port_mac(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const struct object *on = site_bridge_of(site, r->o); /* none where a port has its name */
    const struct take *t;
    for (size_t i = 0; (t = site_take(site, r->o, &i));) {
        const struct take *rival = t->type == TAKE_MAC ? rules_rival(r, site, t) : NULL;
        if (!rival || !on)
            continue;
        rule_refuse(r, t->field, ERR_ADDRESS_TAKEN,
            what("MAC address %s is taken on %s", object_text(r->o, "mac", r->node), TITLE_OF(on)),
            why("the MAC address is used by %s%s", TITLE_OF(rival->by), SINCE_OF(r, rival->by)),
            offer(fix("choose another MAC address, or let the kernel choose one for either port"),
                action_set("free-mac", OTHER(r, rival->by), "mac", NULL)));
    }
}

/* --- the kind --- */

static void takes_of_port(struct site *s, const struct object *o)
{
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
    const char *type = object_text(o, "type", s->node), *on = object_text(o, "switch", s->node);
    if (type && strcmp(type, "veth") == 0)
        site_add_name(s, o, TAKE_PEER, "/spec/peer", ifname_of_peer(o, (char[IFNAME_BYTES]){0}));
    if (type && strcmp(type, "existing") == 0)
        site_add_take(
            s, o, TAKE_SLAVE, TAKE_ITSELF, "/name", ifname_key(o->name, (char[IFNAME_KEY]){0}));
    site_add_user(s, o, "switch", on);
    site_add_user(s, o, "vale", vale_named_by(o));
    const char *mac = object_text(o, "mac", s->node);
    const struct object *bridge = site_bridge_of(s, o);
    if (mac && bridge) {
        char key[IFNAME_KEY + MAC_TEXT], name[IFNAME_KEY];
        snprintf(key, sizeof(key), "%s %s", ifname_key(bridge->name, name), mac);
        site_add_take(s, o, TAKE_MAC, TAKE_ITSELF, "/spec/mac", key);
    }
}

/* The guest would end up in a network that nobody chose for it. */
static bool port_misplaced(
    const struct judge *j, const struct object *o, const char *name, struct verdict *v)
{
    const struct object *target = site_maker(j->site, name);
    if (!lineage_is_misplaced(j->in, o, target))
        return false;
    return judge_keeps_out(v, VERDICT_BLOCKED, ERR_NAME_TAKEN,
        what("%s was attached to another object named %s", TITLE_OF(o), name),
        why("the original object was deleted or lost its name in a concurrent change; the current "
            "%s may be a different network",
            TITLE_OF(target)),
        offer(fix("attach the port to the current %s if that is the right network, or delete the "
                  "port",
                  name),
            action_show(TARGET_OF(j->in, target)),
            action_set("reattach-port", TARGET_OF(j->in, o), vale_named_by(o) ? "vale" : "switch",
                value_text(name)),
            judge_delete(j, o)));
}

static bool port_isolated(const struct judge *j, const struct object *o, struct verdict *v)
{
    const char *on = object_text(o, "switch", j->site->node);
    if (project_member_strays(j, o, on, v))
        return true;
    if (vale_named_by(o))
        return judge_foundation(j, o, vale_named_by(o), v) ||
               port_misplaced(j, o, vale_named_by(o), v);
    /* No object: perhaps a bridge of another program, which only the node knows. */
    return on && site_maker(j->site, on) &&
           (judge_foundation(j, o, on, v) || port_misplaced(j, o, on, v) ||
               port_address_is_stale(j, o, v));
}

/* clang-format off */
static const struct rule rows[] = {
    {"port-switch", RULE_SITE, K(PORT), rule_port_switch, .merge = MERGE_STATE,
        .refuses = "… cannot be attached to …",
        .why = "a port is attached to a switch or an overlay"},
    {"port-fields", RULE_OBJECT, K(PORT), rule_port_fields, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… of type … does not support …\n"
                   "MTU … of … is too large for a TAP\n"
                   "… cannot be direct\n"
                   "… cannot have … queue pairs\n"
                   "the veth peer of … has the same name as the port",
        .why = "some fields apply only to certain port types, and the kernel limits the MTU and the queues of a TAP"},
    {"port-vlans", RULE_SITE, K(PORT), rule_port_vlans, .merge = MERGE_AUDIT,
        .refuses = "VLAN … of … is both untagged and tagged\n"
                   "… has VLANs, but its switch has VLAN filtering off",
        .why = "a VLAN is either tagged or untagged on a port, and requires a switch with `vlan_filtering`"},
    {"port-gets-no-vlan", RULE_SITE, K(PORT), rule_port_gets_no_vlan,
        .warns = "VLAN … does not reach … on …",
        .why = "the host has a VLAN interface with this tag on the switch's uplink, and Linux delivers the "
               "frames to that interface instead"},
    {"port-mac", RULE_SITE, K(PORT), rule_port_mac, .merge = MERGE_AUDIT,
        .refuses = "MAC address … is taken on …",
        .why = "two ports with the same MAC address on one switch would receive each other's frames"},
    {"port-address", RULE_OBJECT, K(PORT), rule_port_address, .merge = MERGE_AUDIT,
        .refuses = "… cannot have address …",
        .why = "a guest's address is in its overlay's subnet, and is not that of the gateway or an endpoint"},
    {"port-address-taken", RULE_OBJECT, K(PORT), rule_port_address_taken, .merge = MERGE_AUDIT,
        .refuses = "MAC address … is taken in …\naddress … is taken in …",
        .why = "the guests of an overlay have different addresses, except those that all of them list under `shared`"},
    {"port-routes", RULE_OBJECT, K(PORT) | K(OVERLAY) | K(ROUTER), rule_port_routes, .merge = MERGE_AUDIT,
        .refuses = "… cannot have route …\n… cannot keep route …\n… cannot have routes without a router",
        .why = "a route via a guest is a unicast prefix, and one port of the router has it"},
    {"port-route-count", RULE_OBJECT, K(PORT) | K(OVERLAY), rule_port_route_count, .merge = MERGE_TOLERATED,
        .refuses = "… has too many routes",
        .why = "a port has at most 64 routes, and a router 1024"},
    {"public-routes", RULE_OBJECT, K(PORT) | K(OVERLAY) | K(ROUTER), rule_public_routes, .merge = MERGE_AUDIT,
        .refuses = "… cannot have route …\n… cannot keep route …\nsubnet … of … overlaps a route of …",
        .why = "with `nat: false`, a route via a guest is visible outside, so it overlaps no network of a node and no "
               "other network without NAT"},
};
/* clang-format on */

const struct kind_rules rules_of_port = {
    .takes = takes_of_port,
    .isolated = port_isolated,
    .connected_by = "switch",
    .rows = RULE_ROWS(rows),
};
