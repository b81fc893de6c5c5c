/* vlan.c: tags and parents of VLANs, and a switch beside them on one interface.
 *
 * Whether a parent exists and is up is the live kernel's to say: netcfg/validate. */
#include "rules/vlan.h"

#include <stdio.h>
#include <string.h>

#include "intent/command.h"
#include "intent/ifname.h"
#include "rules/kind.h"

struct vlan_stack vlan_stack_of(const struct intent *in, const struct object *o, const char *node)
{
    struct vlan_stack stack = {0};
    const char *parent;
    while (stack.beneath < VLANS_STACKED_MAX && (parent = object_text(o, "parent", node))) {
        o = intent_find(in, KIND_VLAN, parent, node, NULL);
        if (!o || !intent_on_node(in, o, node)) {
            stack.on_switch = intent_find(in, KIND_SWITCH, parent, node, NULL);
            break;
        }
        stack.beneath++;
    }
    return stack;
}

static void rule_vlan_tag(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const char *parent = object_text(r->o, "parent", r->node);
    const struct take *t;
    for (size_t i = 0; (t = site_take(site, r->o, &i));) {
        const struct take *rival = t->type == TAKE_TAG ? rules_rival(r, site, t) : NULL;
        if (!rival)
            continue;
        const char *theirs = object_text(rival->by, "parent", r->node);
        bool same = parent && theirs && strcmp(parent, theirs) == 0;
        rule_refuse(r, t->field, ERR_VLAN_TAG_TAKEN,
            what(
                "VLAN tag %u is taken on %s", (unsigned)object_uint(r->o, "tag", r->node), r->node),
            same ? why("%s has it on %s%s", TITLE_OF(rival->by), theirs, SINCE_OF(r, rival->by))
                 : why("%s has it on %s%s, and tags are unique on a node", TITLE_OF(rival->by),
                       theirs ? theirs : "another parent", SINCE_OF(r, rival->by)),
            same ? fix("choose another tag%s", OR_DELETE(r, rival->by))
                 : fix("choose another tag%s, or let each parent have its own: karctl cluster set "
                       "--vlan-tags-unique parent",
                       OR_DELETE(r, rival->by)));
    }
}

/* A switch, which then has the host in that VLAN; but not one whose uplink the VLAN is. */
static const char *parent_refusal(struct rules *r, const struct object *maker, struct err_text *t)
{
    if (ID_EQ(&maker->id, &r->o->id))
        return err_text_format(t, "that is its own name");
    if (!rules_carries(maker->kind, KIND_VLAN))
        return err_text_format(
            t, "it is %s, not a NIC, a bond, a VLAN or a switch", TITLE_OF(maker));
    struct vlan_stack stack = vlan_stack_of(r->in, r->o, r->node);
    if (stack.beneath >= VLANS_STACKED_MAX)
        return err_text_format(
            t, "the parents form a loop, or stack more than %d VLANs", VLANS_STACKED_MAX);
    const char *uplink = stack.on_switch ? object_text(stack.on_switch, "uplink", r->node) : NULL;
    if (uplink && site_maker(rules_site(r, r->state), uplink) == r->o)
        return err_text_format(t, "%s is its uplink", TITLE_OF(r->o));
    return NULL;
}

static void rule_vlan_parent(struct rules *r)
{
    struct err_text text;
    const char *parent = object_text(r->o, "parent", r->node);
    const struct object *maker = parent ? site_maker(rules_site(r, r->state), parent) : NULL;
    const char *refusal = maker ? parent_refusal(r, maker, &text) : NULL;
    if (!refusal)
        return;
    rule_refuse(r, "/spec/parent", ERR_VLAN_PARENT,
        what("%s cannot carry %s on %s", parent, TITLE_OF(r->o), r->node), why("%s", refusal),
        fix("name a NIC, a bond or a switch, of those in: karctl nic list, karctl bond list, "
            "karctl switch list"));
}

/* --- a VLAN beside a switch on one NIC --- */

static bool port_uses(const struct rules *r, const struct object *port, uint64_t tag)
{
    struct uint_range range;
    bool uses = object_uint(port, "vlan", r->node) == tag;
    const struct value *trunk = object_value(port, "trunk", r->node);
    for (size_t i = 0; !uses && schema_vlans_each(trunk, &i, &range);)
        uses = tag >= range.first && tag <= range.last;
    return uses;
}

/* The ports of the switch that use the tag, as text. */
static const char *users_of_tag(
    struct rules *r, const struct object *on, uint64_t tag, struct words *ports)
{
    const struct site *site = rules_site(r, r->state);
    for (const struct user *u = NULL; (u = site_user(site, on->name, u));) {
        if (u->by->kind == KIND_PORT && port_uses(r, u->by, tag))
            words_add(ports, TITLE_OF(u->by));
    }
    return ports->n > 0 ? words_text(ports) : NULL;
}

/* Whether the object was on this node already, with the same value of the field. */
static bool kept_here(const struct rules *r, const char *field)
{
    const struct object *was = r->s->before;
    return was && intent_on_node(r->intents[BEFORE], was, r->node) &&
           value_equal(object_value(was, field, r->node), object_value(r->o, field, r->node));
}

/* The commands that give the host its place in the VLAN on the switch, where guests have it too. */
static const char *onto_switch(
    const struct rules *r, const struct object *vlan, const struct object *on, struct err_text *ret)
{
    struct object *moved = object_clone(vlan);
    struct buf create = BUF_INIT;
    value_set_text(moved->spec, "parent", on->name);
    command_create(moved, &create);
    object_free(moved);
    err_text_format(ret, "put the host's VLAN on the switch: %s && %s", DELETE_OF(r->in, vlan),
        create.n < ERR_TEXT_MAX / 2 ? buf_cstr(&create) : "karctl apply -f FILE");
    buf_done(&create);
    return ret->s;
}

/* Linux gives a tagged frame to a VLAN on the uplink before the bridge sees it. */
static void rule_vlan_on_uplink(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const char *parent = object_text(r->o, "parent", r->node);
    const struct object *on = parent ? site_switch_on(site, parent) : NULL;
    const struct subject *s = on ? rules_subject(r, &on->id) : NULL;
    if (!on || (s && !s->before) || kept_here(r, "parent"))
        return; /* both in one change: the switch is told */
    struct words ports = {0};
    unsigned tag = (unsigned)object_uint(r->o, "tag", r->node);
    const char *who = users_of_tag(r, on, tag, &ports);
    if (who)
        rule_warn(r, "/spec/tag", ERR_IN_USE,
            what("VLAN %u does not reach %s on %s any more", tag, TITLE_OF(on), r->node),
            why("%s on the same interface takes its frames first, and %s uses it", TITLE_OF(r->o),
                who),
            fix("put the host's VLAN on the switch: karctl vlan create %s --node %s --parent %s "
                "--tag %u, or accept it with --yes",
                r->o->name, r->node, on->name, tag));
}

void rule_uplink_carries_vlans(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const char *uplink = object_text(r->o, "uplink", r->node);
    if (!uplink || kept_here(r, "uplink"))
        return;
    for (const struct user *u = NULL; (u = site_user(site, uplink, u));) {
        if (u->by->kind != KIND_VLAN)
            continue;
        struct words ports = {0};
        unsigned tag = (unsigned)object_uint(u->by, "tag", r->node);
        const char *who = users_of_tag(r, r->o, tag, &ports);
        if (who)
            rule_warn(r, "/spec/uplink", ERR_PARENT_CARRIES_SWITCH,
                what("VLAN %u does not reach %s on %s", tag, TITLE_OF(r->o), r->node),
                why("%s on the same interface takes its frames first, and %s uses it",
                    TITLE_OF(u->by), who),
                fix("%s", onto_switch(r, u->by, r->o, &(struct err_text){{0}})));
    }
}

/* A port that gets a VLAN which the host has beside the switch. */
void rule_port_gets_no_vlan(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const struct object *on = site_bridge_of(site, r->o);
    const char *uplink = on && on->kind == KIND_SWITCH ? object_text(on, "uplink", r->node) : NULL;
    const struct subject *s = uplink ? rules_subject(r, &on->id) : NULL;
    if (!uplink || (s && !s->before) ||
        (kept_here(r, "switch") && kept_here(r, "vlan") && kept_here(r, "trunk")))
        return; /* a new switch is told itself */
    for (const struct user *u = NULL; (u = site_user(site, uplink, u));) {
        const struct subject *vlan = rules_subject(r, &u->by->id);
        if (u->by->kind != KIND_VLAN || (vlan && !vlan->before))
            continue;
        unsigned tag = (unsigned)object_uint(u->by, "tag", r->node);
        if (port_uses(r, r->o, tag))
            rule_warn(r, object_uint(r->o, "vlan", r->node) == tag ? "/spec/vlan" : "/spec/trunk",
                ERR_PARENT_CARRIES_SWITCH,
                what("VLAN %u does not reach %s on %s", tag, TITLE_OF(r->o), r->node),
                why("%s takes its frames before %s sees them", TITLE_OF(u->by), TITLE_OF(on)),
                fix("%s", onto_switch(r, u->by, on, &(struct err_text){{0}})));
    }
}

/* What the objects say of MTUs; what the kernel has is compared by validate. */
static void refuse_mtu(struct rules *r, const struct object *vlan, uint64_t mtu,
    const struct object *nic, uint64_t most)
{
    bool about_vlan = ID_EQ(&r->o->id, &vlan->id);
    rule_refuse(r, "/spec/mtu", ERR_FIELD_RANGE,
        what("MTU %u of %s is above that of its parent on %s", (unsigned)mtu, TITLE_OF(vlan),
            r->node),
        why("%s has MTU %u", TITLE_OF(nic), (unsigned)most),
        about_vlan ? fix("choose at most %u, or: karctl %s set %s --mtu %u", (unsigned)most,
                         schema_kinds[nic->kind].name, NAME_OF(r->in, nic), (unsigned)mtu)
                   : fix("choose at least %u, or: karctl vlan set %s --mtu %u", (unsigned)mtu,
                         NAME_OF(r->in, vlan), (unsigned)most));
}

static void rule_vlan_mtu(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    if (r->o->kind == KIND_VLAN) {
        const char *parent = object_text(r->o, "parent", r->node);
        const struct object *nic = parent ? ifname_carrier(r->in, r->node, parent) : NULL;
        uint64_t mtu = object_uint(r->o, "mtu", r->node);
        uint64_t most = nic ? object_uint(nic, "mtu", r->node) : 0;
        if (mtu && most && mtu > most)
            refuse_mtu(r, r->o, mtu, nic, most);
        return;
    }
    uint64_t most = object_uint(r->o, "mtu", r->node);
    for (const struct user *u = NULL; most && (u = site_user(site, r->o->name, u));) {
        uint64_t mtu = u->by->kind == KIND_VLAN ? object_uint(u->by, "mtu", r->node) : 0;
        if (mtu > most && !rules_subject(r, &u->by->id))
            refuse_mtu(r, u->by, mtu, r->o, most);
    }
}

/* --- the kind --- */

static bool tags_are_per_parent(const struct intent *in)
{
    size_t i = 0;
    const struct object *cluster = intent_each(in, KIND_CLUSTER, &i);
    const char *scope = cluster ? object_text(cluster, "vlan_tags_unique", NULL) : NULL;
    return scope && strcmp(scope, "parent") == 0;
}

static void takes_of_vlan(struct site *s, const struct object *o)
{
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
    site_add_addresses(s, o);
    const char *parent = object_text(o, "parent", s->node);
    site_add_user(s, o, "parent", parent);

    char key[2 * IFNAME_KEY] = "";
    unsigned tag = (unsigned)object_uint(o, "tag", s->node);
    if (parent && tags_are_per_parent(s->in)) {
        /* The kernel keeps one device per parent, protocol and tag. */
        char name[IFNAME_KEY];
        const char *protocol = object_text(o, "protocol", s->node);
        snprintf(key, sizeof(key), "%s/%s/%u",
            ifname_key(intent_ifname(s->in, s->node, parent), name), protocol ? protocol : "", tag);
    } else {
        snprintf(key, sizeof(key), "%u", tag);
    }
    site_add_take(s, o, TAKE_TAG, TAKE_ITSELF, "/spec/tag", key);
}

static bool vlan_isolated(const struct judge *j, const struct object *o, struct verdict *v)
{
    const char *node = j->site->node, *parent = object_text(o, "parent", node);
    if (!parent)
        return judge_keeps_out(v, VERDICT_BLOCKED, ERR_FIELD_MISSING,
            what("%s has no parent on %s", TITLE_OF(o), node),
            why("parent is given for other nodes only"),
            fix("take %s out of its nodes: karctl vlan set %s --nodes NODES", node,
                NAME_OF(j->in, o)));
    return site_maker(j->site, parent) && judge_foundation(j, o, parent, v);
}

/* clang-format off */
static const struct rule rows[] = {
    {"vlan-tag", RULE_SITE, K(VLAN), rule_vlan_tag,
        .refuses = "VLAN tag … is taken on …",
        .why = "a tag is used once on a node, or once on each parent where the cluster has "
               "`vlan_tags_unique: parent`"},
    {"vlan-parent", RULE_SITE, K(VLAN), rule_vlan_parent,
        .refuses = "… cannot carry … on …",
        .why = "a VLAN stands on a NIC, a bond, a VLAN (three deep at most) or a switch, but not on the switch whose uplink it is"},
    {"vlan-on-uplink", RULE_SITE, K(VLAN), rule_vlan_on_uplink,
        .warns = "VLAN … does not reach … on … any more",
        .why = "Linux gives tagged frames to a VLAN on the NIC before the switch on that NIC sees them, and "
               "ports of the switch use this tag"},
    {"vlan-mtu", RULE_SITE, K(VLAN) | K(NIC) | K(BOND), rule_vlan_mtu,
        .refuses = "MTU … of … is above that of its parent on …",
        .why = "the parent cannot send what is larger than its own MTU"},
};
/* clang-format on */

const struct kind_rules rules_of_vlan = {
    .takes = takes_of_vlan,
    .isolated = vlan_isolated,
    .rows = RULE_ROWS(rows),
};
