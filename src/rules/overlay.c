/* overlay.c: the ends of overlays: how they are given, that they can reach each other, what
 * carries them. Claims stand in claim.c.
 *
 * What the intent does not know (an address that only the live interface has) is left to
 * netcfg/validate. */
#include <stdio.h>
#include <string.h>

#include "intent/ifname.h"
#include "rules/kind.h"

enum { AT = 64 };

/* Where the end is said: its row of `endpoints`, or the field that all ends share. */
static const char *end_at(const struct end *e, const char *member, char ret[AT])
{
    if (e->index == ENDS_UNLISTED)
        snprintf(ret, AT, "/spec/%s", e->on_vlan || !e->under ? "vlan" : "underlay");
    else
        snprintf(ret, AT, "/spec/endpoints/%d/%s", e->index, member);
    return ret;
}
#define END_AT(e, member) end_at(e, member, (char[AT]){0})

/* Where an end is, for a sentence. */
static const char *end_where(const struct end *e, char ret[OBJECT_TITLE])
{
    if (e->node)
        snprintf(ret, OBJECT_TITLE, "on %s", e->node);
    else
        snprintf(ret, OBJECT_TITLE, "outside the cluster");
    return ret;
}
#define END_WHERE(e) end_where(e, (char[OBJECT_TITLE]){0})

/* --- form --- */

static void check_outside(struct rules *r, const struct end *e)
{
    const struct value *row = value_get(r->o->spec, "endpoints")->v[e->index];
    if (!e->given) {
        rule_refuse(r, END_AT(e, "address"), ERR_FIELD_MISSING,
            what("end %d of %s has neither node nor address", e->index + 1, TITLE_OF(r->o)),
            why("a member is named by node, a VTEP outside the cluster by address"),
            fix("give one of them: karctl explain overlay.endpoints"));
        return;
    }
    if (value_get_text(row, "vlan"))
        rule_refuse(r, END_AT(e, "vlan"), ERR_FIELD_CONFLICT,
            what("end %d of %s has a VLAN but no node", e->index + 1, TITLE_OF(r->o)),
            why("a VLAN carries the end of a member"),
            fix("add its node, or leave the VLAN out: karctl explain overlay.endpoints"));
}

static void rule_overlay_form(struct rules *r)
{
    const char *vlan = object_text(r->o, "vlan", NULL);
    const char *underlay = object_text(r->o, "underlay", NULL);
    if (vlan && underlay)
        rule_refuse(r, "/spec/underlay", ERR_FIELD_CONFLICT,
            what("%s names both a VLAN and an underlay", TITLE_OF(r->o)),
            why("its ends stand on %s or on %s, not on both", vlan, underlay),
            fix("leave one of them out: karctl explain overlay.underlay"));
    struct ends ends;
    ends_of(r->in, r->o, &ends);
    const struct value *list = value_get(r->o->spec, "endpoints");
    bool listed = value_is(list, VALUE_LIST) && list->n > 0;
    if (!listed && !vlan && !underlay)
        rule_refuse(r, "/spec/vlan", ERR_FIELD_MISSING,
            what("%s names nothing that carries it", TITLE_OF(r->o)),
            why("the ends of an overlay stand on VLANs"),
            fix("name one of: karctl vlan list, or: karctl vlan create NAME --parent NIC --tag TAG "
                "--address PREFIX"));
    for (size_t i = 0; listed && i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if (!e->node)
            check_outside(r, e);
        else if (!e->under)
            rule_refuse(r, END_AT(e, "vlan"), ERR_FIELD_MISSING,
                what("the end of %s on %s names no VLAN", TITLE_OF(r->o), e->node),
                why("the ends of an overlay stand on VLANs"),
                fix("name one of: karctl vlan list --node %s", e->node));
    }
    ends_done(&ends);
}

/* --- ends --- */

/* One end against those before it. */
static void check_end(struct rules *r, const struct ends *ends, size_t i)
{
    const struct end *e = &ends->v[i];
    for (size_t k = 0; k < i; k++) {
        const struct end *other = &ends->v[k];
        if (e->node && other->node && strcmp(e->node, other->node) == 0) {
            rule_refuse(r, END_AT(e, "node"), ERR_OVERLAY_ENDS,
                what("two ends of %s are on %s", TITLE_OF(r->o), e->node),
                why("a tunnel joins two nodes; within one node a switch does"),
                fix("karctl switch create %s --node %s", r->o->name, e->node));
            return;
        }
        if (!e->address.family || !other->address.family)
            continue;
        if (ip_cmp(&e->address, &other->address) == 0) {
            rule_refuse(r, END_AT(e, "address"), ERR_OVERLAY_ENDS,
                what("two ends of %s have the address %s", TITLE_OF(r->o),
                    ip_format(&e->address, (char[IP_TEXT]){0})),
                why("one is %s, the other %s", END_WHERE(other), END_WHERE(e)),
                fix("give each end its own; those of the VLANs: karctl vlan list"));
            return;
        }
        if (e->address.family != other->address.family) {
            rule_refuse(r, END_AT(e, "address"), ERR_OVERLAY_ENDS,
                what("the ends of %s mix IPv4 and IPv6", TITLE_OF(r->o)),
                why("the one %s has IPv%u, the one %s has IPv%u", END_WHERE(other),
                    other->address.family, END_WHERE(e), e->address.family),
                fix("give all ends addresses of one family: karctl vlan list"));
            return;
        }
    }
}

static void rule_overlay_ends(struct rules *r)
{
    struct ends ends;
    ends_of(r->in, r->o, &ends);
    bool listed = ends.n > 0 && ends.v[0].index != ENDS_UNLISTED, member = false;
    for (size_t i = 0; i < ends.n; i++)
        member = member || ends.v[i].node;
    if (listed && ends.n == 1)
        rule_refuse(r, "/spec/endpoints", ERR_OVERLAY_ENDS,
            what("%s has one end only", TITLE_OF(r->o)), why("a tunnel joins two or more"),
            fix("add the other end, or name vlan and nodes instead: karctl explain "
                "overlay.endpoints"));
    else if (listed && !member)
        rule_refuse(r, "/spec/endpoints", ERR_OVERLAY_ENDS,
            what("no end of %s is on a node of this cluster", TITLE_OF(r->o)),
            why("all of them are given by address only"),
            fix("name a member by node: karctl node list"));
    for (size_t i = 1; listed && i < ends.n; i++)
        check_end(r, &ends, i);
    ends_done(&ends);
}

/* Ends on VLANs meet on the VLAN's network; routed ones say so by `underlay`. */
static void rule_overlay_subnet(struct rules *r)
{
    struct ends ends;
    ends_of(r->in, r->o, &ends);
    const struct end *first = NULL;
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if (!e->node || !e->on_vlan || !e->net.ip.family)
            continue;
        if (!first) {
            first = e;
            continue;
        }
        if (e->net.ip.family != first->net.ip.family || strcmp(e->node, first->node) == 0 ||
            prefix_same_subnet(&e->net, &first->net))
            continue;
        char a[PREFIX_TEXT], b[PREFIX_TEXT];
        rule_refuse(r, END_AT(e, "vlan"), ERR_OVERLAY_ENDS,
            what("the ends of %s on %s and %s cannot reach each other", TITLE_OF(r->o), first->node,
                e->node),
            why("%s has %s on %s, %s has %s on %s, not one subnet", first->node,
                prefix_format(&first->net, a), first->under, e->node, prefix_format(&e->net, b),
                e->under),
            fix("put both in one subnet: karctl vlan set %s --address %s=PREFIX, or name a routed "
                "interface: karctl explain overlay.underlay",
                e->under, e->node));
    }
    ends_done(&ends);
}

/* --- what carries them --- */

/* An address that the end is given is one of what carries it. */
static void check_given(struct rules *r, const struct end *e, const struct object *by)
{
    if (e->given && !e->net.ip.family)
        rule_refuse(r, END_AT(e, "address"), ERR_OVERLAY_UNDERLAY,
            what("%s is not an address of %s on %s", ip_format(&e->address, (char[IP_TEXT]){0}),
                TITLE_OF(by), r->node),
            why("the end of %s there is bound to %s", TITLE_OF(r->o),
                by->kind == KIND_VLAN ? "its VLAN" : "it"),
            fix("leave the address out, or choose one of: karctl %s show %s",
                schema_kinds[by->kind].name, NAME_OF(r->in, by)));
}

static void check_vlan(struct rules *r, const struct end *e)
{
    const struct object *vlan = site_maker(rules_site(r, r->state), e->under);
    char at[AT];
    end_at(e, "vlan", at);
    if (!vlan)
        rule_refuse(r, at, ERR_REF_UNKNOWN, what("there is no VLAN %s on %s", e->under, r->node),
            why("%s is to stand on it", TITLE_OF(r->o)),
            fix("karctl vlan create %s --node %s --parent NIC --tag TAG --address PREFIX", e->under,
                r->node));
    else if (vlan->kind != KIND_VLAN)
        rule_refuse(r, at, ERR_REF_KIND, what("%s cannot stand on %s", TITLE_OF(r->o), e->under),
            why("it is %s, not a VLAN", TITLE_OF(vlan)),
            fix("name one of: karctl vlan list --node %s", r->node));
    else if (!e->given && !e->address.family)
        rule_refuse(r, at, ERR_OVERLAY_UNDERLAY,
            what("%s has no static address on %s", TITLE_OF(vlan), r->node),
            why("the end of %s there needs one", TITLE_OF(r->o)),
            fix("karctl vlan set %s --address %s=PREFIX", NAME_OF(r->in, vlan), r->node));
    else
        check_given(r, e, vlan);
}

static void rule_overlay_underlay(struct rules *r)
{
    struct ends ends;
    ends_of_node(r->in, r->o, r->node, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        const struct object *by = e->under ? site_maker(rules_site(r, r->state), e->under) : NULL;
        if (e->under && e->on_vlan)
            check_vlan(r, e);
        else if (by && K_UNDERLAYS & 1u << by->kind)
            check_given(r, e, by);
        else if (by)
            rule_refuse(r, "/spec/underlay", ERR_REF_KIND,
                what("%s cannot be the underlay of %s", e->under, TITLE_OF(r->o)),
                why("it is %s; an underlay is a NIC, a bond, a switch or a loopback", TITLE_OF(by)),
                by->kind == KIND_VLAN ? fix("name it as vlan: karctl explain overlay.vlan")
                                      : fix("name one of: karctl nic list --node %s", r->node));
    }
    ends_done(&ends);
}

enum { BELOW_DEPTH_MAX = 16 }; /* also ends the walk in a loop of other objects */

/* The object through which the frames of this one leave the node; NULL: none. */
static const struct object *lower_object(struct rules *r, const struct object *o)
{
    const struct field *fields = schema_kinds[o->kind].fields;
    const char *name = NULL;
    if (o->kind == KIND_OVERLAY) {
        struct ends ends;
        ends_of_node(r->in, o, r->node, &ends);
        name = ends.n > 0 ? ends.v[0].under : NULL;
        ends_done(&ends);
    } else if (schema_field(fields, "uplink")) {
        name = object_text(o, "uplink", r->node);
    } else if (schema_field(fields, "parent")) {
        name = object_text(o, "parent", r->node);
    }
    return name ? site_maker(rules_site(r, r->state), name) : NULL;
}

static void rule_overlay_loop(struct rules *r)
{
    const struct object *first = lower_object(r, r->o), *o = first;
    bool is_overlay = r->o->kind == KIND_OVERLAY, tunnelled = is_overlay;
    for (int depth = 0; o && o != r->o && depth < BELOW_DEPTH_MAX; depth++) {
        tunnelled |= o->kind == KIND_OVERLAY;
        o = lower_object(r, o);
    }
    if (o != r->o || !tunnelled)
        return;
    rule_refuse(r, is_overlay ? "/spec/underlay" : "/spec/uplink", ERR_OVERLAY_UNDERLAY,
        what("%s would run over itself on %s", TITLE_OF(r->o), r->node),
        why("its frames leave through %s, whose frames leave through it", TITLE_OF(first)),
        fix("give the switch that carries the tunnel a NIC, bond or VLAN as its uplink"));
}

/* Members send to each other's addresses, so all of them must know these: one that only the live
 * interface has (`underlay: eth1` without settings) carries no pair, and lets that member of a mesh
 * wait. */
static void rule_overlay_known(struct rules *r)
{
    struct ends ends;
    struct words where = {0};
    const struct end *first = NULL;
    size_t members = 0;
    ends_of(r->in, r->o, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        members += e->node != NULL;
        if (!e->node || !e->under || e->on_vlan || e->address.family ||
            intent_find(r->in, KIND_VLAN, e->under, e->node, NULL))
            continue;
        words_add(&where, e->node);
        first = first ? first : e;
    }
    if (first && ends_are_pair(&ends))
        rule_refuse(r, "/spec/underlay", ERR_OVERLAY_UNDERLAY,
            what("the cluster knows no address of %s on %s", first->under, words_text(&where)),
            why("the ends of %s send to each other's addresses", TITLE_OF(r->o)),
            fix("%s, or give each end its address: karctl explain overlay.endpoints",
                end_address_command(r->in, first, &(struct err_text){{0}})));
    else if (first && members > 1)
        rule_warn(r, "/spec/underlay", ERR_OVERLAY_UNDERLAY,
            what("the cluster knows no address of %s on %s", first->under, words_text(&where)),
            why("%s sends nothing there before it does", TITLE_OF(r->o)),
            fix("%s", end_address_command(r->in, first, &(struct err_text){{0}})));
    ends_done(&ends);
}

/* Whether its frames leave by the underlay itself, and not by whatever interface routes say. */
static bool leaves_by_underlay(const struct rules *r, const char *underlay)
{
    struct ends ends;
    const struct object *by = NULL;
    ends_of(r->in, r->o, &ends);
    for (size_t i = 0; i < ends.n && !by; i++)
        by = end_carrier(r->in, &ends.v[i]);
    ends_done(&ends);
    return by ? (K_WITH_GATEWAY & 1u << by->kind) != 0 : strcmp(underlay, "lo") != 0;
}

/* Where it stands. */
static bool names_vlan(const struct rules *r, const char *underlay)
{
    const struct object *node;
    bool found = false;
    for (size_t i = 0; !found && (node = intent_each(r->in, KIND_NODE, &i));)
        found = intent_on_node(r->in, r->o, node->name) &&
                intent_find(r->in, KIND_VLAN, underlay, node->name, NULL);
    return found;
}

static void rule_overlay_bare(struct rules *r)
{
    const char *after = r->o ? object_text(r->o, "underlay", NULL) : NULL;
    const char *before = r->s->before ? object_text(r->s->before, "underlay", NULL) : NULL;
    if (!after || object_text(r->o, "vlan", NULL) || (before && strcmp(after, before) == 0))
        return; /* what is refused needs no warning */
    if (names_vlan(r, after) || !leaves_by_underlay(r, after))
        return;
    rule_warn(r, "/spec/underlay", ERR_OVERLAY_UNDERLAY,
        what("%s stands on %s, not on a VLAN", TITLE_OF(r->o), after),
        why("its frames share %s with everything else there", after),
        fix("karctl vlan create NAME --parent %s --tag TAG --address PREFIX and name it as vlan",
            after));
}

/* What the intent knows of the MTU below an end; 0: nothing. */
static uint64_t mtu_below(struct rules *r, const struct end *e, const struct object **ret_of)
{
    const struct object *under = site_maker(rules_site(r, r->state), e->under);
    const char *nic_name = e->under;
    *ret_of = under;
    if (e->on_vlan) {
        if (!under || under->kind != KIND_VLAN)
            return 0;
        uint64_t mtu = object_uint(under, "mtu", r->node);
        if (mtu)
            return mtu;
        nic_name = object_text(under, "parent", r->node);
    }
    *ret_of = nic_name ? ifname_carrier(r->in, r->node, nic_name) : NULL;
    return *ret_of ? object_uint(*ret_of, "mtu", r->node) : 0;
}

static void check_mtu(struct rules *r, const struct object *overlay)
{
    const struct value *mtu = object_value(overlay, "mtu", r->node);
    struct ends ends;
    ends_of_node(r->in, overlay, r->node, &ends);
    for (size_t i = 0; value_is(mtu, VALUE_INT) && i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        const struct object *of = NULL;
        uint64_t below = e->under ? mtu_below(r, e, &of) : 0;
        unsigned overhead = ends_overhead(overlay, e->address.family);
        if (!below || (uint64_t)mtu->i + overhead <= below)
            continue;
        rule_refuse(r, "/spec/mtu", ERR_OVERLAY_UNDERLAY,
            what("MTU %lld of %s does not fit its underlay on %s", (long long)mtu->i,
                TITLE_OF(overlay), r->node),
            why("%s has MTU %u, and the tunnel adds %u bytes", TITLE_OF(of), (unsigned)below,
                overhead),
            ID_EQ(&r->o->id, &overlay->id)
                ? fix("choose at most %u or auto, or: karctl %s set %s --mtu %lld",
                      (unsigned)below - overhead, schema_kinds[of->kind].name, NAME_OF(r->in, of),
                      (long long)mtu->i + overhead)
                : fix("choose at least %lld, or: karctl overlay set %s --mtu auto",
                      (long long)mtu->i + overhead, NAME_OF(r->in, overlay)));
        break;
    }
    ends_done(&ends);
}

enum { ABOVE_DEPTH_MAX = 4 }; /* tags upon tags; a VLAN that names itself as parent ends here */

/* A VLAN or a NIC answers for the overlays above it that the change leaves alone. */
static void check_mtu_above(struct rules *r, const char *name, int depth)
{
    for (const struct user *u = NULL; (u = site_user(rules_site(r, r->state), name, u));) {
        if (rules_subject(r, &u->by->id))
            continue;
        if (u->by->kind == KIND_OVERLAY)
            check_mtu(r, u->by);
        else if (u->by->kind == KIND_VLAN && depth < ABOVE_DEPTH_MAX &&
                 !object_uint(u->by, "mtu", r->node))
            check_mtu_above(r, u->by->name, depth + 1);
    }
}

static void rule_overlay_mtu(struct rules *r)
{
    if (r->o->kind == KIND_OVERLAY)
        check_mtu(r, r->o);
    else
        check_mtu_above(r, r->o->name, 0);
}

/* --- what stays --- */

static size_t list_length(const struct value *list)
{
    return value_is(list, VALUE_LIST) ? list->n : 0;
}

/* What may carry an end that names a VLAN, or another interface. */
static unsigned carriers(bool vlan)
{
    return vlan ? K(VLAN) : K_UNDERLAYS;
}

static bool under_kept(const struct rules *r, const struct end *before, const struct end *after)
{
    if (!before->under || !after->under)
        return before->under == after->under;
    return before->on_vlan == after->on_vlan &&
           (before->node ? rules_means_same(r, carriers(before->on_vlan), before->under,
                               after->under, before->node)
                         : strcmp(before->under, after->under) == 0);
}

/* The same ends in the same order; what carries them may have another name. */
static bool ends_same(const struct rules *r, const struct ends *before, const struct ends *after)
{
    bool same = before->n == after->n;
    for (size_t i = 0; same && i < before->n; i++) {
        const struct end *a = &before->v[i], *b = &after->v[i];
        same = !a->node == !b->node && (!a->node || strcmp(a->node, b->node) == 0) &&
               a->given == b->given && (!a->given || ip_cmp(&a->address, &b->address) == 0) &&
               under_kept(r, a, b);
    }
    return same;
}

/* Of more than two ends, some may come and go; on a node that stays the VLAN stays. */
static bool ends_kept(const struct rules *r)
{
    const struct value *a = value_get(r->s->before->spec, "endpoints");
    const struct value *b = value_get(r->s->after->spec, "endpoints");
    if (value_equal(a, b) || (list_length(a) == 0 && list_length(b) == 0))
        return true;
    struct ends before, after;
    ends_of(r->intents[BEFORE], r->s->before, &before);
    ends_of(r->intents[AFTER], r->s->after, &after);
    bool kept = list_length(a) > 2 && list_length(b) > 2;
    for (size_t i = 0; i < before.n && kept; i++) {
        const struct end *e = before.v[i].node ? ends_on_node(&after, before.v[i].node) : NULL;
        kept = !e || !e->under || !before.v[i].under || under_kept(r, &before.v[i], e);
    }
    kept = kept || ends_same(r, &before, &after);
    ends_done(&before);
    ends_done(&after);
    return kept;
}

/* A VLAN or an interface that all ends share. */
static bool shared_kept(const struct rules *r, const char *field)
{
    const char *before = object_text(r->s->before, field, NULL);
    const char *after = object_text(r->s->after, field, NULL);
    unsigned kinds = carriers(strcmp(field, "vlan") == 0);
    const struct object *node;
    if (!before || !after)
        return before == after;
    for (size_t i = 0; (node = intent_each(r->in, KIND_NODE, &i));)
        if (intent_on_node(r->intents[BEFORE], r->s->before, node->name) &&
            !rules_means_same(r, kinds, before, after, node->name))
            return false;
    return true;
}

static void rule_overlay_fixed(struct rules *r)
{
    if (!rules_stood_before(r) || !r->s->after)
        return;
    static const char *const fields[] = {"vlan", "underlay"};
    for (size_t i = 0; i < 2; i++)
        if (!shared_kept(r, fields[i]))
            rules_refuse_immutable(r, fields[i]);
    if (!ends_kept(r))
        rules_refuse_immutable(r, "endpoints");
}

/* --- the kind --- */

static void takes_of_overlay(struct site *s, const struct object *o)
{
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
    site_add_name(s, o, TAKE_DEVICE, "/name", ifname_of_overlay(&o->id, (char[IFNAME_BYTES]){0}));
    s->switches++;
    struct ends ends;
    ends_of_node(s->in, o, s->node, &ends);
    for (size_t i = 0; i < ends.n; i++)
        site_add_user(s, o, ends.v[i].on_vlan ? "vlan" : "underlay", ends.v[i].under);
    ends_done(&ends);
}

static bool overlay_isolated(const struct judge *j, const struct object *o, struct verdict *v)
{
    struct ends ends;
    ends_of_node(j->in, o, j->site->node, &ends);
    bool lost = false;
    for (size_t i = 0; i < ends.n && !lost; i++) {
        const struct end *e = &ends.v[i];
        const struct object *by = e->under ? site_maker(j->site, e->under) : NULL;
        if (by && e->on_vlan && by->kind == KIND_SWITCH) /* only `underlay` may name one */
            lost = judge_keeps_out(v, VERDICT_BLOCKED, ERR_REF_KIND,
                what("%s cannot carry %s on %s", e->under, TITLE_OF(o), j->site->node),
                why("it is %s", TITLE_OF(by)),
                fix("%s, and create it with --underlay %s", DELETE_OF(j->in, o), e->under));
        else if (by || (e->under && e->on_vlan))
            lost = judge_foundation(j, o, e->under, v);
    }
    ends_done(&ends);
    return lost;
}

/* clang-format off */
static const struct rule fixed[] = {
    {"overlay-fixed", RULE_CHANGE, K(OVERLAY), rule_overlay_fixed,
        .refuses = "the … of … cannot be changed",
        .why = "what carries an overlay and the two ends of a tunnel stay as they were made; an overlay of "
               "more ends can gain and lose some"},
};
/* clang-format on */

/* clang-format off */
static const struct rule rows[] = {
    {"overlay-form", RULE_OBJECT, K(OVERLAY), rule_overlay_form,
        .refuses = "… names both a VLAN and an underlay\n"
                   "… names nothing that carries it\n"
                   "the end of … on … names no VLAN\n"
                   "end … of … has neither node nor address\n"
                   "end … of … has a VLAN but no node",
        .why = "each end on a member stands on one VLAN or underlay; an end outside the cluster is given by "
               "its address alone"},
    {"overlay-ends", RULE_OBJECT, K(OVERLAY), rule_overlay_ends,
        .refuses = "… has one end only\n"
                   "no end of … is on a node of this cluster\n"
                   "two ends of … are on …\n"
                   "two ends of … have the address …\n"
                   "the ends of … mix IPv4 and IPv6",
        .why = "a tunnel joins two or more hosts, at least one of them a member, each with an address of its "
               "own and all of one family"},
    {"overlay-subnet", RULE_OBJECT, K(OVERLAY), rule_overlay_subnet,
        .refuses = "the ends of … on … and … cannot reach each other",
        .why = "ends on VLANs meet in one subnet; routed ones stand on an `underlay`"},
    {"overlay-underlay", RULE_SITE, K(OVERLAY), rule_overlay_underlay,
        .refuses = "there is no VLAN … on …\n"
                   "… cannot stand on …\n"
                   "… has no static address on …\n"
                   "… is not an address of … on …\n"
                   "… cannot be the underlay of …",
        .why = "an end stands on a VLAN with a static address, or on a NIC, a bond, a switch or a loopback as its "
               "`underlay`"},
    {"overlay-loop", RULE_SITE, K_SWITCHES, rule_overlay_loop,
        .refuses = "… would run over itself on …",
        .why = "an overlay cannot be the uplink of the switch that carries its tunnel packets"},
    {"overlay-bare-underlay", RULE_CHANGE, K(OVERLAY), rule_overlay_bare,
        .warns = "… stands on …, not on a VLAN",
        .why = "its frames share the interface with all other traffic there"},
    {"overlay-known", RULE_OBJECT, K(OVERLAY), rule_overlay_known,
        .refuses = "the cluster knows no address of … on …",
        .warns = "the cluster knows no address of … on …",
        .why = "ends send to each other's addresses, so all nodes must know them: a tunnel of two ends is "
               "refused without, one of more begins without that end"},
    {"overlay-mtu", RULE_SITE, K(OVERLAY) | (K_CARRIERS & K_WITH_GATEWAY), rule_overlay_mtu,
        .refuses = "MTU … of … does not fit its underlay on …",
        .why = "the tunnel adds 50 bytes to each frame, 70 over IPv6"},
    {"overlay-vni", RULE_OBJECT, K(OVERLAY), rule_overlay_vni,
        .refuses = "VNI … is taken\n"
                   "there is no VNI pool …\n"
                   "no VNI is left for …\n"
                   "no VNI is left in pool … for …",
        .why = "a VNI belongs to one overlay of the cluster; `auto` takes a free one of `vni_range`, a pool's "
               "name one of that pool"},
    {"overlay-tunnel", RULE_OBJECT, K(OVERLAY), rule_overlay_tunnel,
        .refuses = "… and … are joined by a tunnel already",
        .why = "two ends have one tunnel of their own; overlays that name `nodes` instead of endpoints can "
               "share them"},
};
/* clang-format on */

const struct kind_rules rules_of_overlay = {
    .takes = takes_of_overlay,
    .claims = overlay_claims,
    .lost_claims = overlay_lost_claims,
    .isolated = overlay_isolated,
    .fixed = RULE_ROWS(fixed),
    .rows = RULE_ROWS(rows),
};
