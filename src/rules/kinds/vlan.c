/* vlan.c: tags and parents of VLANs, and a switch beside them on one interface.
 *
 * Whether a parent exists and is up is the live kernel's to say: netcfg/validate. */
#include "rules/kinds/vlan.h"

#include <stdio.h>
#include <string.h>

#include "intent/ifname.h"
#include "intent/kinds/uplinks.h"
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

static struct value *tags_per_parent(const struct rules *r)
{
    size_t i = 0;
    const struct object *cluster = intent_each(r->in, KIND_CLUSTER, &i);
    return action_set(
        "tags-per-parent", OTHER(r, cluster), "vlan_tags_unique", value_text("parent"));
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
        bool same = !parent || !theirs ||
                    ifname_same(intent_ifname(r->in, r->node, parent),
                        intent_ifname(r->in, r->node, theirs));
        rule_refuse(r, t->field, ERR_VLAN_TAG_TAKEN,
            what(
                "VLAN tag %u is taken on %s", (unsigned)object_uint(r->o, "tag", r->node), r->node),
            why("the tag is used on %s by %s%s%s", theirs ? theirs : "another parent",
                TITLE_OF(rival->by), SINCE_OF(r, rival->by),
                same ? "" : ", and tags must be unique on a node"),
            offer(rules_show_holder(r, rival->by,
                      fix("choose another tag%s",
                          same ? "" : ", or allow the same tag on different parents")),
                same ? NULL : tags_per_parent(r)));
    }
}

/* A switch, which then has the host in that VLAN; but not one whose uplink the VLAN is. */
static const char *parent_refusal(struct rules *r, const struct object *maker, struct err_text *t)
{
    if (ID_EQ(&maker->id, &r->o->id))
        return err_text_format(t, "a VLAN cannot be its own parent");
    if (!rules_carries(maker->kind, KIND_VLAN))
        return err_text_format(t, "%s is not a NIC, bond, VLAN or switch", TITLE_OF(maker));
    struct vlan_stack stack = vlan_stack_of(r->in, r->o, r->node);
    if (stack.beneath >= VLANS_STACKED_MAX)
        return err_text_format(
            t, "the parents form a loop, or stack more than %d VLANs", VLANS_STACKED_MAX);
    const char *uplink;
    for (size_t i = 0; (uplink = uplinks_each(stack.on_switch, r->node, &i));)
        if (site_maker(rules_site(r, r->state), uplink) == r->o)
            return err_text_format(t, "%s is the uplink of that switch", TITLE_OF(r->o));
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
        what("%s cannot be the parent of %s on %s", parent, TITLE_OF(r->o), r->node),
        why("%s", refusal),
        offer(fix("choose a NIC, bond or switch as the parent"), action_nics(r->node)));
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

/* Creates the VLAN with the switch as its parent, where the host shares it with the guests. NULL if
 * the switch may be missing on one of its nodes. */
static struct value *create_on_switch(const struct object *vlan, const struct object *on)
{
    if (!nodes_is_local(&vlan->nodes) && on->nodes.type != NODES_ALL &&
        !nodes_equal(&vlan->nodes, &on->nodes))
        return NULL;
    return action_field(
        action_create("create-vlan-on-switch", vlan), "parent", value_text(on->name));
}

static struct fix *move_to_switch(
    const struct rules *r, const struct object *vlan, const struct object *on, struct fix *ret)
{
    struct value *create = object_is(vlan, "adopt", NULL) ? NULL : create_on_switch(vlan, on);
    return offer(fix_format(ret, "delete %s, and create it again with %s as its parent",
                     TITLE_OF(vlan), on->name),
        create ? action_then(action_delete("move-vlan-to-switch", TARGET_OF(r->in, vlan)), create)
               : NULL);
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
            what("VLAN %u no longer reaches %s on %s", tag, TITLE_OF(on), r->node),
            why("%s on the uplink receives these frames instead of the switch, but the VLAN is "
                "used by %s",
                TITLE_OF(r->o), who),
            offer(fix("use %s as the parent, so that the host and the guests share the VLAN",
                      TITLE_OF(on)),
                r->s->before ? NULL : create_on_switch(r->o, on), action_repeat("yes")));
}

static void check_vlans_on_uplink(struct rules *r, const char *uplink)
{
    const struct site *site = rules_site(r, r->state);
    for (const struct user *u = NULL; (u = site_user(site, uplink, u));) {
        if (u->by->kind != KIND_VLAN)
            continue;
        struct words ports = {0};
        unsigned tag = (unsigned)object_uint(u->by, "tag", r->node);
        const char *who = users_of_tag(r, r->o, tag, &ports);
        if (who)
            rule_warn(r, "/spec/uplink", ERR_PARENT_CARRIES_SWITCH,
                what("VLAN %u does not reach %s on %s", tag, TITLE_OF(r->o), r->node),
                why("%s on the uplink receives these frames instead of the switch, but the VLAN is "
                    "used by %s",
                    TITLE_OF(u->by), who),
                move_to_switch(r, u->by, r->o, &(struct fix){.advice_n = 0}));
    }
}

void rule_uplink_carries_vlans(struct rules *r)
{
    const char *uplink;
    for (size_t i = 0; (uplink = uplinks_each(r->o, r->node, &i)) && !kept_here(r, "uplink");)
        check_vlans_on_uplink(r, uplink);
}

static void check_port_vlans(struct rules *r, const struct object *on, const char *uplink)
{
    const struct site *site = rules_site(r, r->state);
    for (const struct user *u = NULL; (u = site_user(site, uplink, u));) {
        const struct subject *vlan = rules_subject(r, &u->by->id);
        if (u->by->kind != KIND_VLAN || (vlan && !vlan->before))
            continue;
        unsigned tag = (unsigned)object_uint(u->by, "tag", r->node);
        if (port_uses(r, r->o, tag))
            rule_warn(r, object_uint(r->o, "vlan", r->node) == tag ? "/spec/vlan" : "/spec/trunk",
                ERR_PARENT_CARRIES_SWITCH,
                what("VLAN %u does not reach %s on %s", tag, TITLE_OF(r->o), r->node),
                why("%s receives these frames instead of %s", TITLE_OF(u->by), TITLE_OF(on)),
                move_to_switch(r, u->by, on, &(struct fix){.advice_n = 0}));
    }
}

/* A port that gets a VLAN which the host has beside the switch. */
void rule_port_gets_no_vlan(struct rules *r)
{
    const struct object *on = site_bridge_of(rules_site(r, r->state), r->o);
    const struct subject *s = on ? rules_subject(r, &on->id) : NULL;
    const char *uplink;
    if (uplinks_count(on, r->node) == 0 || (s && !s->before) ||
        (kept_here(r, "switch") && kept_here(r, "vlan") && kept_here(r, "trunk")))
        return; /* a new switch is told itself */
    for (size_t i = 0; (uplink = uplinks_each(on, r->node, &i));)
        check_port_vlans(r, on, uplink);
}

/* What the objects say of MTUs; what the kernel has is compared by validate. */
static void refuse_mtu(struct rules *r, const struct object *vlan, uint64_t mtu,
    const struct object *nic, uint64_t most)
{
    bool about_vlan = ID_EQ(&r->o->id, &vlan->id);
    rule_refuse(r, "/spec/mtu", ERR_FIELD_RANGE,
        what("MTU %u of %s exceeds the MTU of its parent on %s", (unsigned)mtu, TITLE_OF(vlan),
            r->node),
        why("%s has MTU %u", TITLE_OF(nic), (unsigned)most),
        about_vlan
            ? offer(fix("set an MTU of at most %u, or raise the MTU of %s", (unsigned)most,
                        TITLE_OF(nic)),
                  action_set("raise-parent-mtu", OTHER(r, nic), "mtu", value_int((int64_t)mtu)))
            : offer(fix("set an MTU of at least %u, or lower the MTU of %s", (unsigned)mtu,
                        TITLE_OF(vlan)),
                  action_set("lower-vlan-mtu", OTHER(r, vlan), "mtu", value_int((int64_t)most))));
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

/* Restricts the VLAN to the nodes for which it has a parent. */
static struct value *keep_nodes_with_parent(const struct judge *j, const struct object *o)
{
    const struct value *parents = value_get(o->spec, "parent");
    if (!value_is(parents, VALUE_MAP) || parents->n == 0)
        return NULL;
    struct value *nodes = value_list();
    for (size_t i = 0; i < parents->n; i++)
        value_add(nodes, value_text(parents->keys[i]));
    return action_set_nodes("keep-nodes-with-parent", TARGET_OF(j->in, o), nodes);
}

static bool vlan_isolated(const struct judge *j, const struct object *o, struct verdict *v)
{
    const char *node = j->site->node, *parent = object_text(o, "parent", node);
    if (!parent)
        return judge_keeps_out(v, VERDICT_BLOCKED, ERR_FIELD_MISSING,
            what("%s has no parent on %s", TITLE_OF(o), node),
            why("parent is set only for other nodes"),
            offer(fix("remove %s from the nodes of %s", node, TITLE_OF(o)),
                keep_nodes_with_parent(j, o)));
    return site_maker(j->site, parent) && judge_foundation(j, o, parent, v);
}

/* clang-format off */
static const struct rule rows[] = {
    {"vlan-tag", RULE_SITE, K(VLAN), rule_vlan_tag, .merge = MERGE_ADMISSION,
        .refuses = "VLAN tag … is taken on …",
        .why = "a tag is unique on a node, or on each parent if the cluster has `vlan_tags_unique: parent`"},
    {"vlan-parent", RULE_SITE, K(VLAN), rule_vlan_parent, .merge = MERGE_STATE,
        .refuses = "… cannot be the parent of … on …",
        .why = "the parent is a NIC, a bond, a VLAN (at most three tags deep) or a switch, but not the switch "
               "whose uplink the VLAN is"},
    {"vlan-on-uplink", RULE_SITE, K(VLAN), rule_vlan_on_uplink,
        .warns = "VLAN … no longer reaches … on …",
        .why = "Linux delivers tagged frames to a VLAN interface on the uplink instead of the switch, but "
               "ports of the switch use this tag"},
    {"vlan-mtu", RULE_SITE, K(VLAN) | K(NIC) | K(BOND), rule_vlan_mtu, .merge = MERGE_AUDIT,
        .refuses = "MTU … of … exceeds the MTU of its parent on …",
        .why = "the parent cannot send frames larger than its own MTU"},
};
/* clang-format on */

const struct kind_rules rules_of_vlan = {
    .takes = takes_of_vlan,
    .isolated = vlan_isolated,
    .rows = RULE_ROWS(rows),
};
