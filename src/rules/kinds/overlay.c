/* overlay.c: the ends of overlays: how they are given, that they can reach each other, what
 * carries them. Claims stand in claim.c.
 *
 * What the intent does not know (an address that only the live interface has) is left to
 * netcfg/validate. */
#include <stdio.h>
#include <string.h>

#include "intent/ifname.h"
#include "intent/kinds/advice.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/public_address.h"
#include "rules/kind.h"
#include "rules/kinds/dhcp_options.h"
#include "rules/kinds/learning_overlay.h"
#include "rules/kinds/overlay_encapsulation.h"
#include "rules/kinds/overlay_static.h"
#include "rules/kinds/port_address.h"
#include "rules/kinds/tenant.h"

enum { AT = 64, ADDRESSES_ASKED_MAX = 4 };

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

/* NULL if the change itself creates or edits an underlay: the address belongs into the change. */
static struct value *give_addresses(const struct rules *r, const struct end *const *ends, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        const struct object *by = end_carrier(r->in, ends[i]);
        if (by && !OTHER(r, by))
            return NULL;
    }
    return advice_endpoint_addresses(r->in, ends, n);
}

/* --- form --- */

static void check_outside(struct rules *r, const struct end *e)
{
    const struct value *row = value_get(r->o->spec, "endpoints")->v[e->index];
    if (!e->given) {
        rule_refuse(r, END_AT(e, "address"), ERR_FIELD_MISSING,
            what("endpoint %d of %s has neither node nor address", e->index + 1, TITLE_OF(r->o)),
            why("an endpoint is a node of the cluster, or an external VTEP with an address"),
            offer(fix("set the endpoint's node or address"),
                action_explain(KIND_OVERLAY, "endpoints")));
        return;
    }
    if (value_get_text(row, "vlan"))
        rule_refuse(r, END_AT(e, "vlan"), ERR_FIELD_CONFLICT,
            what("endpoint %d of %s has a VLAN but no node", e->index + 1, TITLE_OF(r->o)),
            why("only an endpoint on a node of the cluster has a VLAN"),
            fix("set the endpoint's node, or remove its VLAN"));
}

static void rule_overlay_form(struct rules *r)
{
    const char *vlan = object_text(r->o, "vlan", NULL);
    const char *underlay = object_text(r->o, "underlay", NULL);
    if (vlan && underlay)
        rule_refuse(r, "/spec/underlay", ERR_FIELD_CONFLICT,
            what("%s has both a VLAN and an underlay", TITLE_OF(r->o)),
            why("an overlay runs over either %s or %s, not both", vlan, underlay),
            fix("remove either vlan or underlay"));
    struct ends ends;
    ends_of(r->in, r->o, &ends);
    const struct value *list = value_get(r->o->spec, "endpoints");
    bool listed = value_is(list, VALUE_LIST) && list->n > 0;
    if (!listed && !vlan && !underlay)
        rule_refuse(r, "/spec/vlan", ERR_FIELD_MISSING,
            what("%s has no VLAN or underlay", TITLE_OF(r->o)),
            why("an overlay runs over a VLAN or another underlay interface"),
            offer(fix("choose a VLAN with a static address, or create one first"),
                action_list(KIND_VLAN, NULL)));
    for (size_t i = 0; listed && i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if (!e->node)
            check_outside(r, e);
        else if (!e->under)
            rule_refuse(r, END_AT(e, "vlan"), ERR_FIELD_MISSING,
                what("the endpoint of %s on %s has no VLAN", TITLE_OF(r->o), e->node),
                why("an overlay runs over a VLAN or another underlay interface"),
                offer(fix("choose a VLAN with a static address"), action_list(KIND_VLAN, e->node)));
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
                what("two endpoints of %s are on %s", TITLE_OF(r->o), e->node),
                why("a tunnel connects different nodes"),
                fix("use a switch to connect guests on the same node"));
            return;
        }
        if (!e->address.family || !other->address.family)
            continue;
        if (ip_cmp(&e->address, &other->address) == 0 && !ends_cross_nat(r->in, r->o, e, other)) {
            rule_refuse(r, END_AT(e, "address"), ERR_OVERLAY_ENDS,
                what("two endpoints of %s have the address %s", TITLE_OF(r->o),
                    ip_format(&e->address, (char[IP_TEXT]){0})),
                why("one endpoint is %s, the other %s", END_WHERE(other), END_WHERE(e)),
                offer(fix("give each endpoint its own address"), action_list(KIND_VLAN, NULL)));
            return;
        }
        if (e->address.family != other->address.family) {
            rule_refuse(r, END_AT(e, "address"), ERR_OVERLAY_ENDS,
                what("the endpoints of %s mix IPv4 and IPv6", TITLE_OF(r->o)),
                why("the endpoint %s uses IPv%u, and the endpoint %s uses IPv%u", END_WHERE(other),
                    other->address.family, END_WHERE(e), e->address.family),
                offer(
                    fix("use the same IP family for all endpoints"), action_list(KIND_VLAN, NULL)));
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
            what("%s has only one endpoint", TITLE_OF(r->o)),
            why("a tunnel requires at least two endpoints"),
            fix("add the remote endpoint, or set nodes and vlan instead of endpoints"));
    else if (listed && !member)
        rule_refuse(r, "/spec/endpoints", ERR_OVERLAY_ENDS,
            what("no endpoint of %s is on a node of this cluster", TITLE_OF(r->o)),
            why("all endpoints are external VTEPs"),
            offer(fix("set the node of at least one endpoint"), action_list(KIND_NODE, NULL)));
    for (size_t i = 1; listed && i < ends.n; i++)
        check_end(r, &ends, i);
    ends_done(&ends);
}

/* The first endpoint on a VLAN that is at the site of `e`, which may be that one. */
static const struct end *first_on_vlan(
    const struct rules *r, const struct ends *ends, const struct end *e)
{
    const struct end *x = ends->v;
    while (x < e &&
           (!x->node || !x->on_vlan || !x->net.ip.family || ends_cross_nat(r->in, r->o, x, e)))
        x++;
    return x;
}

/* Ends on VLANs meet on the VLAN's network; routed ones say so by `underlay`. */
static void rule_overlay_subnet(struct rules *r)
{
    struct ends ends;
    ends_of(r->in, r->o, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if (!e->node || !e->on_vlan || !e->net.ip.family)
            continue;
        const struct end *first = first_on_vlan(r, &ends, e);
        if (e->net.ip.family != first->net.ip.family || strcmp(e->node, first->node) == 0 ||
            prefix_same_subnet(&e->net, &first->net))
            continue;
        char a[PREFIX_TEXT], b[PREFIX_TEXT];
        rule_refuse(r, END_AT(e, "vlan"), ERR_OVERLAY_ENDS,
            what("the endpoints of %s on %s and %s cannot reach each other", TITLE_OF(r->o),
                first->node, e->node),
            why("%s has %s on %s and %s has %s on %s, which are different subnets", first->node,
                prefix_format(&first->net, a), first->under, e->node, prefix_format(&e->net, b),
                e->under),
            offer(
                fix("put both endpoints in one subnet, or use a routed interface as the underlay"),
                give_addresses(r, &e, 1)));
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
            why("the endpoint of %s must use an address of its underlay interface", TITLE_OF(r->o)),
            offer(fix("remove the endpoint's address, or use an address of %s", TITLE_OF(by)),
                action_show(OTHER(r, by))));
}

static struct value *create_vlan(const char *name, const char *node)
{
    struct value *action = action_document("create-underlay", "create", KIND_VLAN, name, node);
    action_field(action, "parent", action_input("NIC"));
    action_field(action, "tag", action_input("TAG"));
    return action_field(action, "address", action_input("ADDRESS/LENGTH"));
}

static void check_vlan(struct rules *r, const struct end *e)
{
    const struct object *vlan = site_maker(rules_site(r, r->state), e->under);
    char at[AT];
    end_at(e, "vlan", at);
    if (!vlan)
        rule_refuse(r, at, ERR_REF_UNKNOWN, what("there is no VLAN %s on %s", e->under, r->node),
            why("%s runs over this VLAN", TITLE_OF(r->o)),
            offer(fix("create the VLAN, or choose another one"), create_vlan(e->under, r->node),
                action_list(KIND_VLAN, r->node)));
    else if (vlan->kind != KIND_VLAN)
        rule_refuse(r, at, ERR_REF_KIND, what("%s cannot run over %s", TITLE_OF(r->o), e->under),
            why("%s is not a VLAN", TITLE_OF(vlan)),
            offer(fix("choose a VLAN with a static address"), action_list(KIND_VLAN, e->node)));
    else if (!e->given && !e->address.family && !pools_lack(vlan, r->node, NULL))
        rule_refuse(r, at, ERR_OVERLAY_UNDERLAY,
            what("%s has no static address on %s", TITLE_OF(vlan), r->node),
            why("the endpoint of %s requires a static address", TITLE_OF(r->o)),
            offer(fix("give %s a static address on %s%s", TITLE_OF(vlan), r->node,
                      object_bool(vlan, "dhcp", r->node) ? " instead of DHCP" : ""),
                give_addresses(r, &e, 1)));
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
                why("%s is not a NIC, bond, switch or loopback interface", TITLE_OF(by)),
                by->kind == KIND_VLAN
                    ? fix("set %s as vlan instead of underlay", e->under)
                    : offer(fix("choose another underlay"), action_nics(r->node)));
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
        why("its traffic leaves through %s, which depends on it in turn", TITLE_OF(first)),
        fix("use a NIC, bond or VLAN as the uplink of the underlay switch"));
}

/* Members send to each other's addresses, so all of them must know these. Each node validates
 * an address that its host configured. */
static void rule_overlay_known(struct rules *r)
{
    struct ends ends;
    struct words where = {0};
    const struct end *lacking[ADDRESSES_ASKED_MAX];
    size_t n = 0;
    size_t members = 0;
    ends_of(r->in, r->o, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        members += e->node != NULL;
        if (!e->node || !e->under || e->on_vlan || e->address.family ||
            end_uses_host_address(r->in, e) ||
            intent_find(r->in, KIND_VLAN, e->under, e->node, NULL) ||
            pools_lack(end_carrier(r->in, e), e->node, NULL))
            continue;
        words_add(&where, e->node);
        if (n++ < ADDRESSES_ASKED_MAX)
            lacking[n - 1] = e;
    }
    if (n > 0 && members > 1) {
        bool pair = ends_are_pair(&ends);
        (pair ? rule_refuse : rule_warn)(r, "/spec/underlay", ERR_OVERLAY_UNDERLAY,
            what("%s has no configured address on %s", lacking[0]->under, words_text(&where)),
            why("%s cannot send to an endpoint whose address is not in the configuration",
                TITLE_OF(r->o)),
            offer(fix("configure a static address on %s%s", lacking[0]->under,
                      pair ? ", or set the address of each endpoint" : ""),
                n <= ADDRESSES_ASKED_MAX ? give_addresses(r, lacking, n) : NULL));
    }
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
        what("%s runs directly over %s, not over a VLAN", TITLE_OF(r->o), after),
        why("tunnel packets share %s with all other traffic", after),
        fix("to separate the traffic, create a VLAN on %s and run the overlay over it", after));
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

/* A VLAN's MTU cannot exceed its parent's. */
static struct value *raise_mtu(const struct rules *r, const struct object *of, uint64_t mtu)
{
    const char *parent = of->kind == KIND_VLAN ? object_text(of, "parent", r->node) : NULL;
    const struct object *below = parent ? ifname_carrier(r->in, r->node, parent) : NULL;
    if (mtu > UINT16_MAX || (parent && (!below || object_uint(below, "mtu", r->node) < mtu)))
        return NULL;
    return action_set("raise-underlay-mtu", OTHER(r, of), "mtu", value_int((int64_t)mtu));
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
            what("MTU %lld of %s is too large for its underlay on %s", (long long)mtu->i,
                TITLE_OF(overlay), r->node),
            why("%s has MTU %u, and the tunnel adds %u bytes", TITLE_OF(of), (unsigned)below,
                overhead),
            ID_EQ(&r->o->id, &overlay->id)
                ? offer(fix("set the overlay's MTU to auto or at most %u, or raise the MTU of %s "
                            "to %lld",
                            (unsigned)below - overhead, TITLE_OF(of), (long long)mtu->i + overhead),
                      raise_mtu(r, of, (uint64_t)mtu->i + overhead))
                : offer(fix("use an MTU of at least %lld, or set the MTU of %s to auto",
                            (long long)mtu->i + overhead, TITLE_OF(overlay)),
                      action_set("auto-mtu", OTHER(r, overlay), "mtu", value_text("auto"))));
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
    s->switches[switch_class_of(o)]++;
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
                what("%s cannot use %s on %s", TITLE_OF(o), e->under, j->site->node),
                why("%s is not a VLAN", TITLE_OF(by)),
                offer(fix("delete the overlay, and create it again with %s as its underlay",
                          e->under),
                    judge_delete(j, o)));
        else if (by || (e->under && e->on_vlan))
            lost = judge_foundation(j, o, e->under, v);
    }
    ends_done(&ends);
    const char *router = object_text(o, "router", NULL);
    const struct object *named = !lost && router ? site_maker(j->site, router) : NULL;
    if (named && named->kind != KIND_ROUTER)
        return judge_keeps_out(v, VERDICT_BLOCKED, ERR_REF_KIND,
            what("%s cannot use %s on %s", TITLE_OF(o), router, j->site->node),
            why("%s is not a router", TITLE_OF(named)),
            offer(fix("choose another router, or delete %s", TITLE_OF(o)), judge_delete(j, o)));
    return lost || (router && judge_foundation(j, o, router, v)) ||
           project_member_strays(j, o, router, v);
}

/* clang-format off */
static const struct rule fixed[] = {
    {"overlay-fixed", RULE_CHANGE, K(OVERLAY), rule_overlay_fixed,
        .refuses = "the … of … cannot be changed",
        .why = "the underlay of an overlay and the two endpoints of a tunnel are fixed at creation; endpoints "
               "can be added and removed only while there are more than two"},
};
/* clang-format on */

/* clang-format off */
static const struct rule rows[] = {
    {"overlay-form", RULE_OBJECT, K(OVERLAY), rule_overlay_form, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… has both a VLAN and an underlay\n"
                   "… has no VLAN or underlay\n"
                   "the endpoint of … on … has no VLAN\n"
                   "endpoint … of … has neither node nor address\n"
                   "endpoint … of … has a VLAN but no node",
        .why = "an endpoint on a node uses exactly one VLAN or underlay; an external VTEP has only an address"},
    {"overlay-ends", RULE_OBJECT, K(OVERLAY), rule_overlay_ends, .merge = MERGE_STATE,
        .refuses = "… has only one endpoint\n"
                   "no endpoint of … is on a node of this cluster\n"
                   "two endpoints of … are on …\n"
                   "two endpoints of … have the address …\n"
                   "the endpoints of … mix IPv4 and IPv6",
        .why = "a tunnel connects two or more hosts, at least one of them a node of the cluster; their "
               "addresses must be distinct and of one IP family"},
    OVERLAY_STATIC_RULES,
    OVERLAY_ENCAPSULATION_RULES,
    {"overlay-subnet", RULE_OBJECT, K(OVERLAY), rule_overlay_subnet, .merge = MERGE_STATE,
        .refuses = "the endpoints of … on … and … cannot reach each other",
        .why = "endpoints on VLANs must share a subnet; routed endpoints use `underlay`"},
    {"overlay-underlay", RULE_SITE, K(OVERLAY), rule_overlay_underlay, .merge = MERGE_STATE,
        .refuses = "there is no VLAN … on …\n"
                   "… cannot run over …\n"
                   "… has no static address on …\n"
                   "… is not an address of … on …\n"
                   "… cannot be the underlay of …",
        .why = "an endpoint uses a VLAN with a static address, or a NIC, bond, switch or loopback interface "
               "as its `underlay`"},
    {"overlay-loop", RULE_SITE, K_SWITCHES, rule_overlay_loop, .merge = MERGE_AUDIT,
        .refuses = "… would run over itself on …",
        .why = "an overlay cannot be the uplink of the switch that carries its tunnel packets"},
    {"overlay-bare-underlay", RULE_CHANGE, K(OVERLAY), rule_overlay_bare,
        .warns = "… runs directly over …, not over a VLAN",
        .why = "tunnel packets share the interface with all other traffic"},
    {"overlay-known", RULE_OBJECT, K(OVERLAY), rule_overlay_known, .merge = MERGE_STATE,
        .refuses = "… has no configured address on …",
        .warns = "… has no configured address on …",
        .why = "every node must know the address of every endpoint; a point-to-point tunnel is rejected "
               "without it, and a larger overlay starts without that endpoint"},
    {"overlay-mtu", RULE_SITE, K(OVERLAY) | (K_CARRIERS & K_WITH_GATEWAY), rule_overlay_mtu, .merge = MERGE_AUDIT,
        .refuses = "MTU … of … is too large for its underlay on …",
        .why = "the tunnel adds 50 bytes to each frame, 70 over IPv6"},
    {"overlay-encrypt", RULE_OBJECT, K(OVERLAY), rule_overlay_encrypt, .merge = MERGE_AUDIT,
        .refuses = "… cannot be encrypted with …\n… and … are encrypted over different addresses of …",
        .why = "WireGuard carries unicast VXLAN between nodes of the cluster, in one session for each pair of nodes"},
    {"overlay-decrypt", RULE_CHANGE, K(OVERLAY), rule_overlay_decrypt,
        .warns = "… will no longer be encrypted", .why = "a document without `encrypt` turns encryption off"},
    OVERLAY_LEARNING_RULES,
    DHCP_OPTIONS_RULE,
    {"overlay-port-addresses", RULE_OBJECT, K(OVERLAY), rule_overlay_port_addresses, .merge = MERGE_AUDIT,
        .refuses = "… cannot keep address …",
        .why = "kar renumbers the ports of a new subnet only where it has assigned the address"},
    {"overlay-vni", RULE_OBJECT, K_WITH_VNI, rule_overlay_vni, .merge = MERGE_CLAIM,
        .refuses = "VNI … is taken\n"
                   "there is no VNI pool …\n"
                   "no VNI is left for …\n"
                   "no VNI is left in pool … for …",
        .why = "a VNI is unique in the cluster; `auto` allocates a free one from `vni_range`, and the name of "
               "a pool allocates one from that pool"},
    {"overlay-tunnel", RULE_OBJECT, K(OVERLAY), rule_overlay_tunnel, .merge = MERGE_CLAIM,
        .refuses = "… and … are already connected by a tunnel",
        .why = "two endpoints can have only one point-to-point tunnel; overlays that use `nodes` instead of "
               "`endpoints` can share them"},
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
