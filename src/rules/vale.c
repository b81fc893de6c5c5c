/* vale.c: fast switches: their names, their parent VLAN, and the ports on them.
 *
 * A vale takes every frame of its parent. So the parent is a VLAN that nothing else uses. */
#include <string.h>

#include "intent/ifname.h"
#include "intent/vale.h"
#include "rules/kind.h"
#include "rules/vlan.h"

/* --- names --- */

static void rule_vale_name(struct rules *r)
{
    bool is_vale = r->o->kind == KIND_VALE;
    if (!is_vale && (!vale_named_by(r->o) || vale_port_is(r->o, "existing")))
        return;
    if (strpbrk(r->o->name, ".-") || (is_vale && strlen(r->o->name) > VALE_SWITCH_NAME_MAX))
        rule_refuse(r, "/name", ERR_NAME_INVALID,
            what("%s cannot be named %s", is_vale ? "a vale" : "a port of a vale", r->o->name),
            why("VALE names are valeSWITCH:PORT, both of A-Z a-z 0-9 _, with at most %d characters "
                "for SWITCH",
                VALE_SWITCH_NAME_MAX),
            fix("choose another name"));
}

/* --- the parent --- */

static void refuse_parent(
    struct rules *r, enum err_code code, const char *why_, const struct fix *fix_)
{
    rule_refuse(r, "/spec/vlan", code,
        what("%s cannot be the parent of %s on %s", object_text(r->o, "vlan", r->node),
            TITLE_OF(r->o), r->node),
        why_, fix_);
}

static void rule_vale_parent(struct rules *r)
{
    const char *name = object_text(r->o, "vlan", r->node);
    if (!name)
        return;
    const struct site *site = rules_site(r, r->state);
    const struct object *maker = site_maker(site, name);
    if (!maker || maker->kind != KIND_VLAN) {
        refuse_parent(r, ERR_REF_KIND,
            why("it is %s; a vale takes all frames of its parent, so a NIC would lose its address",
                maker ? TITLE_OF(maker) : "not one of kar's VLANs"),
            fix("name one of: karctl vlan list --node %s, or make one: karctl vlan create NAME "
                "--node %s --parent NIC --tag TAG",
                r->node, r->node));
        return;
    }
    const struct object *on = vlan_stack_of(r->in, maker, r->node).on_switch;
    if (on)
        refuse_parent(r, ERR_REF_KIND, why("it is the host's own interface on %s", TITLE_OF(on)),
            fix("choose a VLAN on a NIC or a bond: karctl vlan list --node %s", r->node));
}

/* Whether the change leaves the vale's parent on this node as it was. */
static bool keeps_parent(const struct rules *r, const struct object *vale)
{
    const struct object *was = intent_get(r->intents[BEFORE], &vale->id);
    const struct object *had = was && intent_on_node(r->intents[BEFORE], was, r->node)
                                   ? vale_parent(r->intents[BEFORE], was, r->node)
                                   : NULL;
    const struct object *has = vale_parent(r->in, vale, r->node);
    return had && has && ID_EQ(&had->id, &has->id);
}

static void rule_vale_parent_used(struct rules *r)
{
    const char *name = object_text(r->o, "vlan", r->node);
    const struct site *site = rules_site(r, r->state);
    if (!vale_parent(r->in, r->o, r->node) || keeps_parent(r, r->o))
        return;
    for (const struct user *u = NULL; (u = site_user(site, name, u));) {
        if (ID_EQ(&u->by->id, &r->o->id))
            continue;
        refuse_parent(r, ERR_UPLINK_TAKEN, why("%s uses it%s", TITLE_OF(u->by), SINCE_OF(r, u->by)),
            fix("choose another VLAN%s", OR_DELETE(r, u->by)));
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
        const char *name = object_text(vale, "vlan", r->node);
        const char *field = name ? field_naming(r, name) : NULL;
        if (!field || (rules_subject(r, &vale->id) && !keeps_parent(r, vale)))
            continue; /* a vale that takes it in this change is refused itself */
        rule_refuse(r, value_get(r->o->spec, field) ? what("/spec/%s", field) : "",
            ERR_UPLINK_TAKEN, what("%s is the parent of %s on %s", name, TITLE_OF(vale), r->node),
            why("a vale takes all frames of its parent, so none would reach %s", TITLE_OF(r->o)),
            fix("choose another VLAN, or: karctl vale set %s --unset vlan", NAME_OF(r->in, vale)));
    }
}

static void rule_vale_address(struct rules *r)
{
    bool is_vale = r->o->kind == KIND_VALE;
    const struct object *vale = is_vale ? r->o : vale_above(r->in, r->o, r->node);
    const struct object *vlan = is_vale ? vale_parent(r->in, r->o, r->node) : r->o;
    if (!vale || !vlan || is_vale != (rules_subject(r, &vale->id) && !keeps_parent(r, vale)))
        return;
    if (object_value(vlan, "address", r->node) || object_bool(vlan, "dhcp", r->node))
        rule_warn(r, is_vale ? "/spec/vlan" : "", ERR_IN_USE,
            what("%s has no address on %s while it is under %s", TITLE_OF(vlan), r->node,
                TITLE_OF(vale)),
            why("the vale takes all its frames; address and gateway return when the vale "
                "releases it"),
            fix("choose a VLAN without an address, or accept it with --yes"));
}

static void rule_vale_second_parent(struct rules *r)
{
    const struct object *mine = vale_parent(r->in, r->o, r->node), *other;
    if (!mine || keeps_parent(r, r->o))
        return;
    for (size_t i = 0; (other = intent_each_on(r->in, r->node, KIND_VALE, &i));) {
        const struct object *theirs = vale_parent(r->in, other, r->node);
        const struct subject *s = rules_subject(r, &other->id);
        if (!theirs || theirs == mine || (s && s > r->s && !keeps_parent(r, other)))
            continue;
        rule_warn(r, "/spec/vlan", ERR_IN_USE,
            what("%s is a second parent VLAN on %s", mine->name, r->node),
            why("%s has %s already; the host loses the use of each, and a guest on both can join "
                "the two networks",
                TITLE_OF(other), theirs->name),
            fix("attach the guests to %s, or accept it with --yes", other->name));
        return;
    }
}

static void rule_vale_backend(struct rules *r)
{
    static const char *const embedded[] = {"batch", "spin_us", "ageing_s", "flood_pps"};
    for (size_t i = 0; vale_is_netmap(r->o) && i < ARRAY_LEN(embedded); i++)
        if (value_get(r->o->spec, embedded[i]))
            rule_refuse(r, what("/spec/%s", embedded[i]), ERR_FIELD_CONFLICT,
                what("%s with back end netmap takes no %s", TITLE_OF(r->o), embedded[i]),
                why("netmap has no such setting for one switch"),
                fix("leave it out: karctl explain vale.%s", embedded[i]));
}

/* --- ports --- */

static void rule_port_attachment(struct rules *r)
{
    static const char *const of_bridges[] = {"switch", "vlan", "trunk"};
    bool on_vale = vale_named_by(r->o) != NULL;
    if (!on_vale && !object_text(r->o, "switch", NULL))
        rule_refuse(r, "/spec/switch", ERR_FIELD_MISSING,
            what("%s is attached to nothing", TITLE_OF(r->o)),
            why("a port belongs to a switch or to a vale"),
            fix("name one with --switch or --vale: karctl explain port"));
    else if (!on_vale && !vale_port_has_link(r->o))
        rule_refuse(r, "/spec/type", ERR_FIELD_CONFLICT,
            what("%s of type %s needs a vale", TITLE_OF(r->o), object_text(r->o, "type", NULL)),
            why("a switch takes only network interfaces"),
            fix("choose type tap, or name one of: karctl vale list"));
    for (size_t i = 0; on_vale && i < ARRAY_LEN(of_bridges); i++)
        if (value_get(r->o->spec, of_bridges[i]))
            rule_refuse(r, what("/spec/%s", of_bridges[i]), ERR_FIELD_CONFLICT,
                what("%s on a vale takes no %s", TITLE_OF(r->o), of_bridges[i]),
                i ? why("a vale does not filter VLANs")
                  : why("a port belongs to a switch or to a vale, not to both"),
                fix("leave it out, or remove it with --unset %s", of_bridges[i]));
}

static void rule_port_vale(struct rules *r)
{
    const char *name = vale_named_by(r->o);
    if (!name)
        return;
    const struct object *maker = site_maker(rules_site(r, r->state), name);
    if (!maker || maker->kind != KIND_VALE)
        rule_refuse(r, "/spec/vale", maker ? ERR_REF_KIND : ERR_REF_UNKNOWN,
            what("there is no vale %s on %s", name, r->node),
            maker ? why("that is %s", TITLE_OF(maker))
                  : why("%s is to be attached to it", TITLE_OF(r->o)),
            maker ? fix("name one of: karctl vale list --node %s", r->node)
                  : fix("karctl vale create %s --node %s", name, r->node));
    else if (!vale_port_fits(r->o, maker))
        rule_refuse(r, "/spec/type", ERR_FIELD_CONFLICT,
            what("%s takes no port of type %s", TITLE_OF(maker), object_text(r->o, "type", NULL)),
            why("its back end is %s", object_text(maker, "backend", NULL)),
            fix("choose another type: karctl explain port.type"));
}

/* --- the kind --- */

static void takes_of_vale(struct site *s, const struct object *o)
{
    const char *vlan = object_text(o, "vlan", s->node);
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
    site_add_user(s, o, "vlan", vlan);
    if (vlan)
        site_add_take(s, o, TAKE_SLAVE, TAKE_ITSELF, "/spec/vlan",
            ifname_key(intent_ifname(s->in, s->node, vlan), (char[IFNAME_KEY]){0}));
}

/* clang-format off */
static const struct rule rows[] = {
    {"vale-name", RULE_OBJECT, K(VALE) | K(PORT), rule_vale_name,
        .refuses = "… cannot be named …",
        .why = "a vale and its ports have names as in VALE(4): letters, digits and `_`, and `valeNAME:` fits "
               "an interface name"},
    {"vale-parent", RULE_SITE, K(VALE), rule_vale_parent,
        .refuses = "… cannot be the parent of … on …",
        .why = "the parent is a VLAN on a NIC or a bond, never the NIC itself, which would lose its address"},
    {"vale-parent-used", RULE_SITE, K(VALE), rule_vale_parent_used,
        .refuses = "… cannot be the parent of … on …",
        .why = "a switch, an overlay or another vale uses that VLAN"},
    {"under-vale", RULE_SITE, K(NODE) | K(OVERLAY) | K(SWITCH) | K(ROUTE), rule_under_vale,
        .refuses = "… is the parent of … on …",
        .why = "a VLAN under a vale carries nothing else, and cannot become the management interface"},
    {"vale-address", RULE_SITE, K(VLAN) | K(VALE), rule_vale_address,
        .warns = "… has no address on … while it is under …",
        .why = "the host receives nothing on the parent of a vale, so its addresses are taken off meanwhile"},
    {"vale-second-parent", RULE_SITE, K(VALE), rule_vale_second_parent,
        .warns = "… is a second parent VLAN on …",
        .why = "the host loses the use of every parent, and a guest on two vales can join their networks"},
    {"vale-backend", RULE_OBJECT, K(VALE), rule_vale_backend,
        .refuses = "… with back end netmap takes no …",
        .why = "only the embedded back end has these settings"},
    {"port-attachment", RULE_OBJECT, K(PORT), rule_port_attachment,
        .refuses = "… is attached to nothing\n… of type … needs a vale\n… on a vale takes no …",
        .why = "a port belongs either to a switch, which has VLANs, or to a vale, which has shared-memory ports"},
    {"port-vale", RULE_SITE, K(PORT), rule_port_vale,
        .refuses = "there is no vale … on …\n… takes no port of type …",
        .why = "vhost-user and memif ports need the embedded back end, netmap ports the netmap back end"},
};
/* clang-format on */

const struct kind_rules rules_of_vale = {
    .takes = takes_of_vale,
    .connected_by = "vlan",
    .rows = RULE_ROWS(rows),
};
