/* bond.c: members of bonds, and which settings a mode has.
 *
 * Whether a member is there and free is the live kernel's to say: netcfg/validate. */
#include <stdio.h>
#include <string.h>

#include "intent/ifname.h"
#include "intent/kinds/nic.h"
#include "intent/kinds/uplinks.h"
#include "rules/kind.h"
#include "rules/kinds/bond.h"

static const char *member(const struct value *members, size_t i)
{
    return value_is(members->v[i], VALUE_TEXT) ? members->v[i]->s : "";
}

static const struct value *members_of(const struct object *o, const char *node)
{
    const struct value *members = object_value(o, "members", node);
    return value_is(members, VALUE_LIST) ? members : NULL;
}

/* --- settings and modes --- */

#define ARP_MODES "active-backup balance-rr balance-xor broadcast"
#define ARP_MODES_WHY "the ARP monitor is not available in 802.3ad, balance-tlb and balance-alb"

static const struct {
    const char *field, *modes, *why;
} settings[] = {
    {"hash_policy", "802.3ad balance-xor balance-tlb",
        "only 802.3ad, balance-xor and balance-tlb use a transmit hash"},
    {"lacp", "802.3ad", "only 802.3ad uses LACP"},
    {"lacp_rate", "802.3ad", "only 802.3ad uses LACP"},
    {"min_links", "802.3ad", "only 802.3ad supports a minimum number of links"},
    {"primary", "active-backup balance-tlb balance-alb",
        "only active-backup, balance-tlb and balance-alb have an active member"},
    {"arp_interval", ARP_MODES, ARP_MODES_WHY},
    {"arp_ip_target", ARP_MODES, ARP_MODES_WHY},
    {"arp_validate", ARP_MODES, ARP_MODES_WHY},
};

bool bond_mode_has(const char *mode, const char *field)
{
    for (size_t i = 0; i < ARRAY_LEN(settings); i++)
        if (strcmp(settings[i].field, field) == 0)
            return mode && strstr(settings[i].modes, mode);
    return true;
}

static void rule_bond_fields(struct rules *r)
{
    const char *mode = object_text(r->o, "mode", NULL);
    for (size_t i = 0; mode && i < ARRAY_LEN(settings); i++) {
        if (!value_get(r->o->spec, settings[i].field) || bond_mode_has(mode, settings[i].field))
            continue;
        char field[64];
        snprintf(field, sizeof(field), "/spec/%s", settings[i].field);
        rule_refuse(r, field, ERR_FIELD_CONFLICT,
            what("%s in mode %s does not support %s", TITLE_OF(r->o), mode, settings[i].field),
            why("%s", settings[i].why),
            offer(fix("remove %s, or choose another mode", settings[i].field),
                action_explain(KIND_BOND, "mode")));
    }
}

/* --- link monitoring --- */

static void refuse_monitor(
    struct rules *r, const char *field, const char *why_, const struct fix *fix_)
{
    char at[64];
    snprintf(at, sizeof(at), "/spec/%s", field);
    rule_refuse(r, at, ERR_FIELD_CONFLICT,
        what("%s of %s is invalid on %s", field, TITLE_OF(r->o), r->node), why_, fix_);
}

static bool is_unicast_ipv4(const char *text)
{
    enum { MULTICAST = 224 };
    struct ip ip;
    return ip_parse(text, &ip) == 0 && ip.family == 4 && ip.b[0] != 0 && ip.b[0] < MULTICAST;
}

static void check_arp_targets(struct rules *r)
{
    const struct value *targets = object_value(r->o, "arp_ip_target", r->node);
    if (!targets && !object_bool(r->o, "adopt", NULL)) /* an adopted bond keeps its own */
        refuse_monitor(r, "arp_interval", why("the ARP monitor has no target address"),
            fix("set arp_ip_target, for example to the gateway's address"));
    if (targets && targets->n > BOND_ARP_TARGETS_MAX)
        refuse_monitor(r, "arp_ip_target", why("arp_ip_target has %zu addresses", targets->n),
            fix("list at most %d addresses", BOND_ARP_TARGETS_MAX));
    for (size_t i = 0; targets && i < targets->n && i < BOND_ARP_TARGETS_MAX; i++) {
        bool twice = false;
        for (size_t j = 0; j < i; j++)
            twice |= value_equal(targets->v[j], targets->v[i]);
        if (twice || !is_unicast_ipv4(targets->v[i]->s))
            refuse_monitor(r, "arp_ip_target",
                why("%s is %s", targets->v[i]->s,
                    twice ? "listed twice" : "not a unicast IPv4 address"),
                fix("list unicast IPv4 addresses, each of them once"));
    }
}

static void rule_bond_monitor(struct rules *r)
{
    static const char *const of_mii[] = {"updelay", "downdelay", "miimon"};
    static const char *const of_arp[] = {"arp_ip_target", "arp_validate"};
    uint64_t miimon = object_uint(r->o, "miimon", NULL);
    bool arp = object_uint(r->o, "arp_interval", NULL) != 0;
    if (arp)
        check_arp_targets(r);
    for (size_t i = 0; i < ARRAY_LEN(of_mii); i++) {
        uint64_t ms = value_get(r->o->spec, of_mii[i]) ? object_uint(r->o, of_mii[i], NULL) : 0;
        if (arp && ms != 0)
            refuse_monitor(r, of_mii[i],
                why("%s applies to the MII monitor, which arp_interval replaces", of_mii[i]),
                fix("remove either %s or arp_interval", of_mii[i]));
        else if (ms % miimon != 0)
            refuse_monitor(r, of_mii[i],
                why("%s is not a multiple of miimon (%u ms)", of_mii[i], (unsigned)miimon),
                fix("set %s to %u", of_mii[i], (unsigned)(ms - ms % miimon)));
    }
    for (size_t i = 0; !arp && i < ARRAY_LEN(of_arp); i++)
        if (value_get(r->o->spec, of_arp[i]))
            refuse_monitor(r, of_arp[i], why("the ARP monitor is off"),
                fix("set arp_interval, or remove %s", of_arp[i]));
}

/* --- members --- */

static void refuse_member(
    struct rules *r, const char *name, const char *why_, const struct fix *fix_)
{
    rule_refuse(r, "/spec/members", ERR_UPLINK_TAKEN,
        what("%s cannot be a member of %s on %s", name, TITLE_OF(r->o), r->node), why_, fix_);
}

/* Another object that has the interface below it. */
static const struct user *other_user(
    const struct rules *r, const struct site *site, const char *name)
{
    const struct user *u = site_user(site, name, NULL);
    while (u && ID_EQ(&u->by->id, &r->o->id))
        u = site_user(site, name, u);
    return u;
}

static const struct object *bond_above(const struct site *site, const char *name)
{
    const struct user *u = site_user(site, name, NULL);
    while (u && u->by->kind != KIND_BOND)
        u = site_user(site, name, u);
    return u ? u->by : NULL;
}

static bool has_bond_member(const struct rules *r, const struct site *site, const struct object *o)
{
    const struct value *members = members_of(o, r->node);
    for (size_t i = 0; members && i < members->n; i++)
        if (site_maker(site, member(members, i)))
            return true;
    return false;
}

/* A bond in a bond. The outer one sets its MAC address and MTU. */
static void check_nesting(struct rules *r, const struct site *site, const struct object *outer,
    const struct object *inner)
{
    const char *said = what(
        "%s cannot be a member of %s on %s", inner->name, TITLE_OF(outer), r->node);
    uint64_t mtu = object_uint(inner, "mtu", r->node), its = object_uint(outer, "mtu", r->node);
    bool is_outer = outer == r->o;
    if (has_bond_member(r, site, inner))
        rule_refuse(r, "/spec/members", ERR_REF_KIND, said,
            why("a nested bond can have only NICs as members"),
            offer(fix("use NICs as the members"), action_nics(r->node)));
    else if (object_value(inner, "mac", r->node))
        rule_refuse(r, is_outer ? "/spec/members" : "/spec/mac", ERR_FIELD_CONFLICT, said,
            why("%s has its own mac, but a member uses the MAC address of its bond", inner->name),
            fix("set mac on %s instead", outer->name));
    else if (mtu && its && mtu != its)
        rule_refuse(r, "/spec/mtu", ERR_FIELD_CONFLICT, said,
            why("%s has MTU %u, but a member uses the MTU of its bond, %u", inner->name,
                (unsigned)mtu, (unsigned)its),
            offer(fix("give both bonds the same MTU, or set the MTU of %s to auto", inner->name),
                action_set("auto-mtu", OTHER(r, inner), "mtu", value_text("auto"))));
}

static void check_primary(struct rules *r, const struct value *members)
{
    const char *primary = object_text(r->o, "primary", r->node);
    for (size_t i = 0; primary && members && i < members->n; i++)
        if (ifname_same(intent_ifname(r->in, r->node, member(members, i)),
                intent_ifname(r->in, r->node, primary)))
            return;
    if (primary)
        rule_refuse(r, "/spec/primary", ERR_FIELD_CONFLICT,
            what("%s cannot be the primary of %s on %s", primary, TITLE_OF(r->o), r->node),
            why("%s is not a member of the bond", primary),
            fix("choose a member as the primary, or remove primary"));
}

static void check_member(struct rules *r, const struct site *site, const char *name)
{
    const struct object *maker = site_maker(site, name), *nic = ifname_nic(r->in, r->node, name);
    const struct user *u = other_user(r, site, name);
    if (maker && maker->kind != KIND_BOND)
        refuse_member(r, name, why("%s is neither a NIC nor a bond", TITLE_OF(maker)),
            offer(fix("choose a NIC or a bond as the member"), action_nics(r->node)));
    else if (u)
        refuse_member(r, name,
            why("%s is %s %s of %s%s", name, u->by->kind == KIND_BOND ? "a" : "the",
                u->by->kind == KIND_BOND ? "member" : u->field, TITLE_OF(u->by),
                SINCE_OF(r, u->by)),
            offer(fix("choose another member, or release %s from %s", name, TITLE_OF(u->by)),
                action_nics(r->node), action_show(OTHER(r, u->by)),
                rules_release(r, u->by, u->field)));
    else if (nic && nic_sets_link(nic))
        refuse_member(r, name,
            why("%s has its own settings, but a member uses those of its bond", TITLE_OF(nic)),
            offer(fix("choose another member, or delete the settings of %s", name),
                action_show(OTHER(r, nic)), action_delete("delete-holder", OTHER(r, nic))));
    else if (maker)
        check_nesting(r, site, r->o, maker);
}

static void rule_bond_members(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const struct value *members = members_of(r->o, r->node);
    uint64_t min_links = object_uint(r->o, "min_links", r->node);
    for (size_t i = 0; members && i < members->n; i++) {
        const char *name = intent_ifname(r->in, r->node, member(members, i));
        bool twice = false;
        for (size_t j = 0; j < i; j++)
            twice |= ifname_same(intent_ifname(r->in, r->node, member(members, j)), name);
        if (twice)
            refuse_member(r, name, why("%s is listed twice", name), fix("list each member once"));
        else
            check_member(r, site, member(members, i));
    }
    const struct object *outer = bond_above(site, r->o->name);
    if (outer && !rules_subject(r, &outer->id))
        check_nesting(r, site, outer, r->o);
    check_primary(r, members);
    if (members && min_links > members->n)
        rule_refuse(r, "/spec/min_links", ERR_FIELD_RANGE,
            what("%s can never have a link on %s", TITLE_OF(r->o), r->node),
            why("min_links is %u, but the number of members is %zu", (unsigned)min_links,
                members->n),
            fix("set min_links to at most %zu, or add members", members->n));
}

/* --- what others want of a member --- */

/* The interface of the host that an object of another kind uses or sets, and where it says so. */
static const char *used_by(const struct object *o, const char *node, const char **ret_field)
{
    static const struct {
        enum kind kind;
        const char *field, *at;
    } rows[] = {
        {KIND_VLAN, "parent", "/spec/parent"},
        {KIND_OVERLAY, "underlay", "/spec/underlay"},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        if (o->kind == rows[i].kind) {
            *ret_field = rows[i].at;
            return object_text(o, rows[i].field, node);
        }
    *ret_field = "/name";
    return o->kind == KIND_NIC && !nic_sets_link(o) ? NULL : o->name;
}

static void check_not_member(struct rules *r, const char *name, const char *field)
{
    const struct site *site = rules_site(r, r->state);
    const struct object *bond = name ? bond_above(site, name) : NULL;
    if (!bond)
        return;
    rule_refuse(r, field, ERR_UPLINK_TAKEN,
        what("%s is a member of %s on %s", name, TITLE_OF(bond), r->node),
        why("the bond handles all traffic of its members"),
        offer(r->o->kind == KIND_NIC ? fix("configure bond %s instead of its member", bond->name)
                                     : fix("use bond %s, or another interface", bond->name),
            action_show(OTHER(r, bond))));
}

static void rule_member_used(struct rules *r)
{
    const char *field, *name;
    for (size_t i = 0; (name = uplinks_each(r->o, r->node, &i));)
        check_not_member(r, name, "/spec/uplink");
    if (r->o->kind == KIND_SWITCH)
        return;
    name = used_by(r->o, r->node, &field);
    check_not_member(r, name, field);
}

/* --- the kind --- */

static void takes_of_bond(struct site *s, const struct object *o)
{
    const struct value *members = members_of(o, s->node);
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
    site_add_addresses(s, o);
    for (size_t i = 0; members && i < members->n; i++) {
        const char *name = member(members, i);
        site_add_user(s, o, "members", name);
        site_add_take(s, o, TAKE_SLAVE, TAKE_ITSELF, "/spec/members",
            ifname_key(intent_ifname(s->in, s->node, name), (char[IFNAME_KEY]){0}));
    }
    site_add_user(s, o, "primary", object_text(o, "primary", s->node));
}

/* clang-format off */
static const struct rule rows[] = {
    {"bond-fields", RULE_OBJECT, K(BOND), rule_bond_fields, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… in mode … does not support …",
        .why = "LACP and `min_links` apply to 802.3ad, `hash_policy` to the modes that use a transmit hash, "
               "and `primary` to those with an active member; three modes have no ARP monitor"},
    {"bond-monitor", RULE_SITE, K(BOND), rule_bond_monitor, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… of … is invalid on …",
        .why = "a bond uses either the MII monitor, with delays that are multiples of `miimon`, or the ARP "
               "monitor, with one to six IPv4 targets"},
    {"bond-members", RULE_SITE, K(BOND), rule_bond_members, .merge = MERGE_AUDIT,
        .refuses = "… cannot be a member of … on …\n… can never have a link on …\n"
                   "… cannot be the primary of … on …",
        .why = "a member is a NIC, or a bond of NICs, that no other object uses or configures; `min_links` "
               "cannot exceed the number of members, and `primary` must be a member"},
    {"member-used", RULE_SITE, K(NIC) | K(VLAN) | K(OVERLAY) | K(SWITCH) | K(PORT), rule_member_used, .merge = MERGE_AUDIT,
        .refuses = "… is a member of … on …",
        .why = "the bond handles all traffic of its members, so VLANs, switches and settings belong on the "
               "bond"},
};
/* clang-format on */

const struct kind_rules rules_of_bond = {
    .takes = takes_of_bond,
    .rows = RULE_ROWS(rows),
};
