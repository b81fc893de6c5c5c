/* vale.c: fast switches: their names, their parent, and the ports on them.
 *
 * A vale takes every frame of a parent VLAN, so nothing else may use that. It shares a parent
 * overlay, as a port of the overlay's own switch. */
#include <string.h>

#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "rules/kind.h"
#include "rules/kinds/vlan.h"

/* --- names --- */

static void rule_vale_name(struct rules *r)
{
    bool is_vale = r->o->kind == KIND_VALE;
    bool of_netmap = is_vale ? vale_is_netmap(r->o) : vale_port_is(r->o, "netmap");
    const char *cannot = what(
        "%s cannot be named %s", is_vale ? "a fast switch" : "a netmap port", r->o->name);
    if (is_vale && of_netmap && strlen(r->o->name) > VALE_SWITCH_NAME_MAX)
        rule_refuse(r, "/name", ERR_NAME_INVALID, cannot,
            why("VALE names have the form valeSWITCH:PORT, and SWITCH has at most %d characters",
                VALE_SWITCH_NAME_MAX),
            fix("choose a shorter name, or use the embedded backend"));
    else if (of_netmap && !vale_name_is_identifier(r->o->name))
        rule_refuse(r, "/name", ERR_NAME_INVALID, cannot,
            why("netmap allows only A-Z a-z 0-9 _ in this name"),
            fix("choose another name, or use the embedded backend"));
}

/* --- the parent --- */

static void refuse_parent(
    struct rules *r, enum err_code code, const char *why_, const struct fix *fix_)
{
    const char *field = vale_parent_field(r->o, r->node);
    rule_refuse(r, what("/spec/%s", field), code,
        what("%s cannot be the parent of %s on %s", object_text(r->o, field, r->node),
            TITLE_OF(r->o), r->node),
        why_, fix_);
}

static const struct object *parent_vlan(const struct rules *r, const struct object *vale)
{
    const struct object *parent = vale_parent(r->in, vale, r->node);
    return parent && parent->kind == KIND_VLAN ? parent : NULL;
}

/* Two parents would bridge two networks, and form a loop if two nodes did so. */
static void rule_vale_one_parent(struct rules *r)
{
    const char *vlan = object_text(r->o, "vlan", r->node);
    const char *overlay = object_text(r->o, "overlay", r->node);
    if (vlan && overlay)
        rule_refuse(r, "/spec/overlay", ERR_FIELD_CONFLICT,
            what("%s has two parents on %s", TITLE_OF(r->o), r->node),
            why("both VLAN %s and overlay %s are set; bridging them could form a loop", vlan,
                overlay),
            fix("unset vlan or overlay in the same change"));
}

static void check_parent_overlay(struct rules *r, const char *name)
{
    const struct object *maker = site_maker(rules_site(r, r->state), name);
    const struct object *elsewhere = intent_find(r->in, KIND_OVERLAY, name, NULL, NULL);
    if (maker && maker->kind == KIND_OVERLAY)
        return;
    if (!maker && elsewhere)
        refuse_parent(r, ERR_REF_UNKNOWN,
            why("%s has no endpoint on %s", TITLE_OF(elsewhere), r->node),
            offer(fix("add %s to the overlay, or set the parent only for the overlay's nodes",
                      r->node),
                action_show(OTHER(r, elsewhere))));
    else
        refuse_parent(r, maker ? ERR_REF_KIND : ERR_REF_UNKNOWN,
            maker ? why("%s is not an overlay", TITLE_OF(maker))
                  : why("there is no overlay %s on %s", name, r->node),
            offer(fix("choose an overlay as the parent, or create one first"),
                action_list(KIND_OVERLAY, r->node)));
}

static void rule_vale_parent(struct rules *r)
{
    const char *overlay = object_text(r->o, "overlay", r->node);
    const char *name = object_text(r->o, "vlan", r->node);
    if (overlay)
        check_parent_overlay(r, overlay);
    if (overlay || !name)
        return;
    const struct site *site = rules_site(r, r->state);
    const struct object *maker = site_maker(site, name);
    if (maker && maker->kind == KIND_OVERLAY) {
        refuse_parent(r, ERR_REF_KIND, why("%s is not a VLAN", TITLE_OF(maker)),
            fix("set %s as the fast switch's overlay instead of its vlan", name));
        return;
    }
    if (!maker || maker->kind != KIND_VLAN) {
        refuse_parent(r, ERR_REF_KIND,
            why("%s is not a VLAN object; a fast switch receives all frames of its parent, so a "
                "NIC would lose its address",
                maker ? TITLE_OF(maker) : name),
            offer(fix("choose a VLAN as the parent, or create one first"),
                action_list(KIND_VLAN, r->node)));
        return;
    }
    const struct object *on = vlan_stack_of(r->in, maker, r->node).on_switch;
    if (on)
        refuse_parent(r, ERR_REF_KIND, why("%s is the host's interface on %s", name, TITLE_OF(on)),
            offer(fix("choose a VLAN on a NIC or a bond"), action_list(KIND_VLAN, r->node)));
}

/* Whether the change leaves the vale's parent on this node as it was. */
static bool keeps_parent(const struct rules *r, const struct object *vale)
{
    const struct subject *s = rules_subject(r, &vale->id);
    const struct object *was = s ? s->before : vale;
    const struct object *had = was && intent_on_node(r->intents[BEFORE], was, r->node)
                                   ? vale_parent(r->intents[BEFORE], was, r->node)
                                   : NULL;
    const struct object *has = vale_parent(r->in, vale, r->node);
    return had && has && ID_EQ(&had->id, &has->id);
}

/* An overlay that is the uplink of a switch has no switch of its own. */
static bool excludes_vale(const struct object *parent, const char *field)
{
    return parent->kind == KIND_VLAN || strcmp(field, "uplink") == 0;
}

static void rule_vale_parent_used(struct rules *r)
{
    const struct object *parent = vale_parent(r->in, r->o, r->node);
    const struct site *site = rules_site(r, r->state);
    if (!parent || keeps_parent(r, r->o))
        return;
    const char *noun = schema_kinds[parent->kind].label;
    for (const struct user *u = NULL; (u = site_user(site, parent->name, u));) {
        if (ID_EQ(&u->by->id, &r->o->id) || !excludes_vale(parent, u->field))
            continue;
        refuse_parent(r, ERR_UPLINK_TAKEN,
            why("the %s is used by %s%s", noun, TITLE_OF(u->by), SINCE_OF(r, u->by)),
            offer(fix("choose another %s, or release %s from %s", noun, parent->name,
                      TITLE_OF(u->by)),
                action_show(OTHER(r, u->by)), rules_release(r, u->by, u->field)));
        return;
    }
}

/* The field in which the judged object names the interface; NULL: it does not. */
static const char *field_naming(struct rules *r, const char *name)
{
    if (r->o->kind == KIND_NODE) {
        const char *named = object_text(r->o, "management", NULL);
        return named && ifname_same(intent_ifname(r->in, r->node, named), name) ? "management"
                                                                                : NULL;
    }
    for (const struct user *u = NULL; (u = site_user(rules_site(r, r->state), name, u));)
        if (ID_EQ(&u->by->id, &r->o->id))
            return u->field;
    return NULL;
}

static void rule_under_vale(struct rules *r)
{
    const struct object *vale;
    for (size_t i = 0; (vale = intent_each_on(r->in, r->node, KIND_VALE, &i));) {
        const struct object *parent = vale_parent(r->in, vale, r->node);
        const char *field = parent ? field_naming(r, parent->name) : NULL;
        if (!field || !excludes_vale(parent, field))
            continue;
        if (rules_subject(r, &vale->id) && !keeps_parent(r, vale))
            continue; /* a vale that takes it in this change is refused itself */
        const char *name = parent->name;
        rule_refuse(r, value_get(r->o->spec, field) ? what("/spec/%s", field) : "",
            ERR_UPLINK_TAKEN, what("%s is the parent of %s on %s", name, TITLE_OF(vale), r->node),
            parent->kind == KIND_VLAN
                ? why("a fast switch receives all frames of its parent, so none would reach %s",
                      TITLE_OF(r->o))
                : why("the fast switch is attached to the overlay's own switch, which %s would "
                      "replace",
                      TITLE_OF(r->o)),
            offer(fix("choose another %s, or release %s from %s", schema_kinds[parent->kind].label,
                      name, TITLE_OF(vale)),
                action_show(OTHER(r, vale)),
                rules_release(r, vale, vale_parent_field(vale, r->node))));
    }
}

static void rule_vale_address(struct rules *r)
{
    bool is_vale = r->o->kind == KIND_VALE;
    const struct object *vale = is_vale ? r->o : vale_above(r->in, r->o, r->node);
    const struct object *vlan = is_vale ? parent_vlan(r, r->o) : r->o;
    if (!vale || !vlan || is_vale != (rules_subject(r, &vale->id) && !keeps_parent(r, vale)))
        return;
    if (object_value(vlan, "address", r->node) || object_bool(vlan, "dhcp", r->node))
        rule_warn(r, is_vale ? "/spec/vlan" : "", ERR_IN_USE,
            what("%s has no address on %s while it is the parent of %s", TITLE_OF(vlan), r->node,
                TITLE_OF(vale)),
            why("the fast switch receives all frames of the VLAN; the address and gateway are "
                "restored when it releases the VLAN"),
            offer(fix("choose a VLAN without an address, or accept that the address is removed"),
                action_repeat("yes")));
}

static void rule_vale_second_parent(struct rules *r)
{
    const struct object *mine = parent_vlan(r, r->o), *other;
    if (!mine || keeps_parent(r, r->o))
        return;
    for (size_t i = 0; (other = intent_each_on(r->in, r->node, KIND_VALE, &i));) {
        const struct object *theirs = parent_vlan(r, other);
        const struct subject *s = rules_subject(r, &other->id);
        if (!theirs || theirs == mine || (s && s > r->s && !keeps_parent(r, other)))
            continue;
        rule_warn(r, "/spec/vlan", ERR_IN_USE,
            what("%s is a second parent VLAN on %s", mine->name, r->node),
            why("%s already has the parent %s; the host cannot use either VLAN, and a guest on "
                "both fast switches can bridge the two networks",
                TITLE_OF(other), theirs->name),
            offer(fix("attach the guests to %s, or accept a second parent VLAN", other->name),
                action_repeat("yes")));
        return;
    }
}

static void rule_vale_backend(struct rules *r)
{
    static const char *const embedded[] = {"batch", "spin_us", "ageing_s", "flood_pps"};
    for (size_t i = 0; vale_is_netmap(r->o) && i < ARRAY_LEN(embedded); i++)
        if (value_get(r->o->spec, embedded[i]))
            rule_refuse(r, what("/spec/%s", embedded[i]), ERR_FIELD_CONFLICT,
                what("%s with the netmap backend does not support %s", TITLE_OF(r->o), embedded[i]),
                why("netmap has no such setting per switch"),
                fix("remove %s, or use the embedded backend", embedded[i]));
}

static void rule_vale_cpus(struct rules *r)
{
    const struct value *cpus = object_value(r->o, "cpu", r->node);
    size_t n = value_is(cpus, VALUE_LIST) ? cpus->n : 1;
    if (n > 1 && vale_is_netmap(r->o))
        rule_refuse(r, "/spec/cpu", ERR_FIELD_CONFLICT,
            what("%s cannot use %zu CPUs on %s", TITLE_OF(r->o), n, r->node),
            why("the netmap backend polls the parent on one CPU"),
            fix("set a single CPU, or use the embedded backend"));
    else if (n > VALE_SWITCH_CPUS_MAX)
        rule_refuse(r, "/spec/cpu", ERR_LIMIT,
            what("%s cannot use %zu CPUs on %s", TITLE_OF(r->o), n, r->node),
            why("a fast switch has at most %d workers", VALE_SWITCH_CPUS_MAX),
            fix("list fewer CPUs"));
}

/* --- ports --- */

static void rule_port_attachment(struct rules *r)
{
    static const char *const of_bridges[] = {"switch", "vlan", "trunk"};
    bool on_vale = vale_named_by(r->o) != NULL;
    if (!on_vale && !object_text(r->o, "switch", NULL))
        rule_refuse(r, "/spec/switch", ERR_FIELD_MISSING,
            what("%s is not attached to a switch", TITLE_OF(r->o)),
            why("a port requires a switch or a fast switch"),
            offer(fix("set the port's switch or fast switch (vale)"),
                action_list(KIND_SWITCH, NULL)));
    else if (!on_vale && !vale_port_has_link(r->o))
        rule_refuse(r, "/spec/type", ERR_FIELD_CONFLICT,
            what("%s of type %s requires a fast switch", TITLE_OF(r->o),
                object_text(r->o, "type", NULL)),
            why("only network interfaces can be attached to a Linux bridge"),
            offer(fix("use a port of type tap, or attach the port to a fast switch"),
                action_list(KIND_VALE, NULL)));
    for (size_t i = 0; on_vale && i < ARRAY_LEN(of_bridges); i++)
        if (value_get(r->o->spec, of_bridges[i]))
            rule_refuse(r, what("/spec/%s", of_bridges[i]), ERR_FIELD_CONFLICT,
                what("%s is on a fast switch and cannot have the field %s", TITLE_OF(r->o),
                    of_bridges[i]),
                i ? why("a fast switch does not filter VLANs")
                  : why("a port is attached to a switch or to a fast switch, not to both"),
                fix("remove the field %s from the port", of_bridges[i]));
}

static void rule_port_vale(struct rules *r)
{
    const char *name = vale_named_by(r->o);
    if (!name)
        return;
    const struct object *maker = site_maker(rules_site(r, r->state), name);
    if (!maker || maker->kind != KIND_VALE)
        rule_refuse(r, "/spec/vale", maker ? ERR_REF_KIND : ERR_REF_UNKNOWN,
            what("there is no fast switch %s on %s", name, r->node),
            maker ? why("the name refers to %s", TITLE_OF(maker))
                  : why("%s refers to this fast switch", TITLE_OF(r->o)),
            maker ? offer(fix("choose a fast switch"), action_list(KIND_VALE, r->node))
                  : offer(fix("create the fast switch, or choose another one"),
                        action_document("create-fast-switch", "create", KIND_VALE, name, r->node),
                        action_list(KIND_VALE, r->node)));
    else if (!vale_port_fits(r->o, maker))
        rule_refuse(r, "/spec/type", ERR_FIELD_CONFLICT,
            what("%s does not support ports of type %s", TITLE_OF(maker),
                object_text(r->o, "type", NULL)),
            why("the fast switch uses the %s backend", object_text(maker, "backend", NULL)),
            offer(fix("choose another port type"), action_explain(KIND_PORT, "type")));
}

/* --- the kind --- */

static void takes_of_vale(struct site *s, const struct object *o)
{
    const char *vlan = object_text(o, "vlan", s->node);
    const char *overlay = object_text(o, "overlay", s->node);
    char name[IFNAME_BYTES];
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
    site_add_user(s, o, "vlan", vlan);
    site_add_user(s, o, "overlay", overlay);
    if (overlay) {
        site_add_name(s, o, TAKE_PEER, "/spec/overlay", vale_uplink_ifname(&o->id, name));
        site_add_name(s, o, TAKE_PEER, "/spec/overlay", vale_overlay_ifname(&o->id, name));
    }
    if (vlan)
        site_add_take(s, o, TAKE_SLAVE, TAKE_ITSELF, "/spec/vlan",
            ifname_key(intent_ifname(s->in, s->node, vlan), (char[IFNAME_KEY]){0}));
}

/* clang-format off */
static const struct rule rows[] = {
    {"vale-name", RULE_OBJECT, K(VALE) | K(PORT), rule_vale_name, .merge = MERGE_STATE,
        .refuses = "… cannot be named …",
        .why = "`valeNAME:` must fit into an interface name, and netmap allows only letters, digits and `_` in the "
               "names of its switches and its own ports"},
    {"vale-one-parent", RULE_SITE, K(VALE), rule_vale_one_parent, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… has two parents on …",
        .why = "a fast switch has no spanning tree, so bridging a VLAN and an overlay could form a loop"},
    {"vale-parent", RULE_SITE, K(VALE), rule_vale_parent, .merge = MERGE_STATE,
        .refuses = "… cannot be the parent of … on …",
        .why = "the parent is an overlay of that node, or a VLAN on a NIC or a bond; never the NIC itself, which "
               "would lose its address"},
    {"vale-parent-used", RULE_SITE, K(VALE), rule_vale_parent_used, .merge = MERGE_AUDIT,
        .refuses = "… cannot be the parent of … on …",
        .why = "a switch, an overlay or another fast switch uses that VLAN, or the overlay is the uplink of a "
               "switch"},
    {"under-vale", RULE_SITE, K(NODE) | K(OVERLAY) | K(SWITCH) | K(ROUTE), rule_under_vale, .merge = MERGE_AUDIT,
        .refuses = "… is the parent of … on …",
        .why = "the parent VLAN of a fast switch carries no other traffic, and cannot become the management "
               "interface; a parent overlay cannot become the uplink of a switch"},
    {"vale-address", RULE_SITE, K(VLAN) | K(VALE), rule_vale_address,
        .warns = "… has no address on … while it is the parent of …",
        .why = "the host receives no traffic on the parent of a fast switch, so the parent's addresses are "
               "removed until it is released"},
    {"vale-second-parent", RULE_SITE, K(VALE), rule_vale_second_parent,
        .warns = "… is a second parent VLAN on …",
        .why = "the host cannot use a parent VLAN, and a guest on two fast switches can bridge their networks"},
    {"vale-backend", RULE_OBJECT, K(VALE), rule_vale_backend, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… with the netmap backend does not support …",
        .why = "only the embedded backend has these settings"},
    {"vale-cpus", RULE_SITE, K(VALE), rule_vale_cpus, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… cannot use … CPUs on …",
        .why = "a fast switch has at most 16 workers, and the netmap backend polls on one CPU"},
    {"port-attachment", RULE_OBJECT, K(PORT), rule_port_attachment, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… is not attached to a switch\n"
                   "… of type … requires a fast switch\n"
                   "… is on a fast switch and cannot have the field …",
        .why = "a port is attached either to a switch, which supports VLANs, or to a fast switch, which "
               "supports shared-memory ports"},
    {"port-vale", RULE_SITE, K(PORT), rule_port_vale, .merge = MERGE_STATE,
        .refuses = "there is no fast switch … on …\n"
                   "… does not support ports of type …",
        .why = "vhost-user and memif ports require the embedded backend, and netmap ports the netmap backend"},
};
/* clang-format on */

const struct kind_rules rules_of_vale = {
    .takes = takes_of_vale,
    .rows = RULE_ROWS(rows),
};
