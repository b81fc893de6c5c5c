/* kind_bond.c: several interfaces of the host as one: the bond is made, its members are borrowed.
 *
 * A member that is not there, or has no link, leaves a bond that works with the others. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/words.h"
#include "netcfg/host/nic.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/shared/shared.h"
#include "netcfg/state/bond_options.h"
#include "netcfg/state/netattr.h"
#include "rules/kinds/bond.h"
#include "schema/action.h"

enum { MTU_ETHERNET = 1500 };
_Static_assert((int)BOND_ARP_TARGETS_MAX == (int)ARP_TARGETS_MAX, "rules admit what fits");

/* The number by which the kernel knows the word of a field. */
static void set_word(
    struct netif *l, enum netattr a, const struct object *o, const char *field, const char *node)
{
    const char *text = object_text(o, field, node), *word;
    for (uint64_t u = 0; text != NULL && (word = netattr_word(a, u)) != NULL; u++)
        if (strcmp(word, text) == 0)
            netif_set_uint(l, a, u);
}

static const char *member(const struct value *members, size_t i)
{
    return value_is(members->v[i], VALUE_TEXT) ? members->v[i]->s : "";
}

/* --- memberships --- */

/* Whether the bond is rendered at all, without saying why not. */
static bool stands(const struct renderer *r, const struct object *o)
{
    const struct verdict *v = r->v != NULL ? admission_verdict(r->v, &o->id) : NULL;
    const struct netif *l = netstate_link(r->host->actual, o->name);
    return (v == NULL || v->type == VERDICT_ADMITTED) && render_refusal(r, o) == NULL &&
           r->host->features->has[KF_BOND] && (l == NULL || l->ours || object_adopts(o));
}

void render_memberships(struct renderer *r)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_BOND, &i)) != NULL;) {
        const struct value *members = object_value(o, "members", r->host->node);
        for (size_t k = 0; value_is(members, VALUE_LIST) && k < members->n; k++) {
            const char *name = render_ifname(r, member(members, k));
            if (render_uplink(r, name) != NULL)
                continue; /* rules and admission know better than to let two have it */
            struct uplink *u = MEM_NEW(struct uplink);
            *u = (struct uplink){.by = o, .held = !stands(r, o), .bond = true};
            ifname_copy(u->link, o->name);
            free(map_set_str(&r->uplinks, IFNAME_OF(name), u));
        }
    }
}

const struct object *render_bond_named(const struct renderer *r, const char *name)
{
    const struct object *o = intent_find(r->in, KIND_BOND, name, r->host->node, NULL);
    return o != NULL && intent_on_node(r->in, o, r->host->node) ? o : NULL;
}

static unsigned bonds_beneath(const struct renderer *r, const struct object *o)
{
    const struct value *members = object_value(o, "members", r->host->node);
    for (size_t i = 0; value_is(members, VALUE_LIST) && i < members->n; i++)
        if (render_bond_named(r, member(members, i)) != NULL)
            return 1;
    return 0;
}

/* --- MTU --- */

/* `mtu`, or the smallest that a member has outside the bond; 0: no member is present. A spec
 * without the field is of an earlier version, whose default it keeps (draft_documents.c). */
static uint64_t own_mtu(const struct renderer *r, const struct object *o, unsigned depth)
{
    const struct value *members = object_value(o, "members", r->host->node);
    uint64_t least = value_get(o->spec, "mtu") ? object_uint(o, "mtu", NULL) : MTU_ETHERNET;
    if (least != 0 || depth == BONDS_NESTED_MAX)
        return least;
    for (size_t i = 0; value_is(members, VALUE_LIST) && i < members->n; i++) {
        const char *name = render_ifname(r, member(members, i));
        const struct object *inner = render_bond_named(r, name);
        const struct netif *nic = netstate_link(r->host->actual, name);
        const struct loan *saved = r->host->loans ? borrowed_find(r->host->loans, name, NA_MTU)
                                                  : NULL;
        uint64_t mtu = inner != NULL   ? own_mtu(r, inner, depth + 1)
                       : saved != NULL ? saved->prior.u
                       : nic != NULL   ? netif_uint(nic, NA_MTU)
                                       : 0;
        uint64_t leased = render_lease_mtu(r, name, UINT64_MAX); /* DHCP option 26 */
        if (nic != NULL && leased <= (nic->mtu_max != 0 ? nic->mtu_max : UINT16_MAX))
            mtu = leased;
        least = mtu != 0 && (least == 0 || mtu < least) ? mtu : least;
    }
    return least;
}

static uint64_t bond_mtu(const struct renderer *r, const struct object *o)
{
    const struct uplink *u = render_uplink(r, o->name);
    uint64_t mtu = own_mtu(r, u != NULL && u->bond ? u->by : o, 0);
    return mtu != 0 ? mtu : MTU_ETHERNET;
}

/* --- what is wanted --- */

struct lost { /* members that do not carry anything */
    const char *gone;
    struct words unplugged;
    size_t n;
};

static void tell_lost(struct renderer *r, const struct object *o, struct lost *lost, size_t n)
{
    const char *node = r->host->node;
    const char *left = lost->n < n ? "the bond runs on its other members"
                                   : "the bond has no working member";
    if (lost->gone != NULL)
        render_gone(r, o, RENDER_BLOCKED, ERR_REF_UNKNOWN, lost->gone,
            what("there is no interface %s on %s", lost->gone, node),
            why("%s has this interface as a member; %s", TITLE_OF(o), left));
    else if (lost->unplugged.n > 1)
        render_note(r, o, lost->n < n ? RENDER_WAITING : RENDER_UNPLUGGED, ERR_NIC_INACTIVE,
            what("%s have no link on %s", words_text(&lost->unplugged), node),
            why("%s has these interfaces as members; %s", TITLE_OF(o), left),
            offer(fix("check the cables of these members"), action_nics(node)));
    else if (lost->unplugged.n == 1)
        render_note(r, o, lost->n < n ? RENDER_WAITING : RENDER_UNPLUGGED, ERR_NIC_INACTIVE,
            what("%s has no link on %s", lost->unplugged.text, node),
            why("%s has this interface as a member; %s", TITLE_OF(o), left),
            offer(fix("check the cable and switch port of %s", lost->unplugged.text),
                action_nic(lost->unplugged.text, node)));
}

static void render_members(struct renderer *r, const struct object *o, uint64_t mtu)
{
    const struct value *members = object_value(o, "members", r->host->node);
    struct lost lost = {0};
    size_t n = value_is(members, VALUE_LIST) ? members->n : 0;
    for (size_t i = 0; i < n; i++) {
        const char *name = render_ifname(r, member(members, i));
        const struct netif *inner = render_find(r, name);
        if (inner != NULL && inner->kind == LINK_BOND && !inner->borrowed)
            continue; /* its own object put it into this one */
        const struct netif *live = render_live(r, name);
        bool gone = live == NULL || live->ours, unplugged = !gone && render_is_unplugged(live);
        lost.n += gone || unplugged;
        if (gone && lost.gone == NULL)
            lost.gone = member(members, i);
        if (unplugged)
            words_add(&lost.unplugged, live->name);
        if (gone)
            continue;
        struct netif *l = render_borrow(r, o, name);
        netif_set_name(l, NA_MASTER, o->name);
        netif_set_uint(l, NA_UP, 1);
        netif_set_uint(l, NA_MTU, mtu);
    }
    tell_lost(r, o, &lost, n);
}

/* An adopted bond keeps what its object does not say. */
static void keep_unsaid(struct netif *l, const struct object *o)
{
    static const struct {
        const char *field;
        enum netattr attr;
    } rows[] = {
        {"hash_policy", NA_BOND_HASH_POLICY},
        {"min_links", NA_BOND_MIN_LINKS},
        {"miimon", NA_BOND_MIIMON},
        {"updelay", NA_BOND_UPDELAY},
        {"downdelay", NA_BOND_DOWNDELAY},
        {"arp_ip_target", NA_BOND_ARP_TARGETS},
        {"arp_validate", NA_BOND_ARP_VALIDATE},
        {"primary", NA_BOND_PRIMARY},
    };
    for (size_t i = 0; object_adopts(o) && i < ARRAY_LEN(rows); i++)
        if (value_get(o->spec, rows[i].field) == NULL)
            l->set &= ~(1ULL << rows[i].attr);
    if (netif_uint(l, NA_BOND_UPDELAY) != 0 || netif_uint(l, NA_BOND_DOWNDELAY) != 0)
        l->set |= 1ULL << NA_BOND_MIIMON; /* delays are counted in its intervals */
}

static void set_monitor(struct netif *l, const struct object *o, const char *node)
{
    const struct value *targets = object_value(o, "arp_ip_target", node);
    uint64_t arp = object_uint(o, "arp_interval", node);
    struct ip ip;
    netif_set_uint(l, NA_BOND_MIIMON, arp != 0 ? 0 : object_uint(o, "miimon", node));
    netif_set_uint(l, NA_BOND_UPDELAY, object_uint(o, "updelay", node));
    netif_set_uint(l, NA_BOND_DOWNDELAY, object_uint(o, "downdelay", node));
    netif_set_uint(l, NA_BOND_ARP_INTERVAL, arp);
    set_word(l, NA_BOND_ARP_VALIDATE, o, "arp_validate", node);
    l->set |= 1ULL << NA_BOND_ARP_TARGETS;
    for (size_t i = 0; targets != NULL && i < targets->n; i++)
        if (ip_parse(targets->v[i]->s, &ip) == 0)
            (void)netval_add_target(&l->attr[NA_BOND_ARP_TARGETS], &ip);
}

/* The kernel reports the primary only while it is a member. */
static void set_primary(struct renderer *r, struct netif *l, const struct object *o)
{
    const char *ref = object_text(o, "primary", r->host->node);
    const char *name = ref != NULL ? render_ifname(r, ref) : "";
    const struct uplink *u = render_uplink(r, name);
    if (ref == NULL || (u != NULL && u->by == o && render_exists(r, name)))
        netif_set_name(l, NA_BOND_PRIMARY, name);
}

static bool render_bond(struct renderer *r, const struct object *o)
{
    const char *node = r->host->node;
    uint64_t mtu = bond_mtu(r, o);
    if (!render_needs(r, o, KF_BOND) || !render_name_is_free(r, o, o->name))
        return false;
    struct netif *l = render_link(r, o, o->name, LINK_BOND, "");
    netif_set_uint(l, NA_MTU, mtu);
    set_word(l, NA_BOND_MODE, o, "mode", node);
    set_word(l, NA_BOND_HASH_POLICY, o, "hash_policy", node);
    netif_set_uint(l, NA_BOND_MIN_LINKS, object_uint(o, "min_links", node));
    set_word(l, NA_BOND_LACP_ACTIVE, o, "lacp", node);
    set_word(l, NA_BOND_LACP_RATE, o, "lacp_rate", node);
    set_monitor(l, o, node);
    set_primary(r, l, o);
    l->set = bond_accepted_attrs(l);
    keep_unsaid(l, o);
    render_addresses(r, o, o->name);
    render_gateway(r, o, o->name);
    render_lease_note(r, o, o->name, o->name);
    render_members(r, o, mtu);
    return true;
}

/* The members of a bond that is left out stay in it. Those of a shared bond get no saved value:
 * restoring one would remove a member that the manager has added. */
static void preserve_bond(struct renderer *r, const struct object *o)
{
    const struct netstate *s = r->host->actual;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        const struct netif *bond = netstate_link(s, netif_name(l, NA_MASTER));
        if (l->ours || bond == NULL || bond->kind != LINK_BOND || !bond->ours ||
            !ID_EQ(&bond->owner, &o->id))
            continue;
        struct netif *port = render_borrow(r, o, l->name);
        netif_set_name(port, NA_MASTER, bond->name);
        if (shared_find(r->shared, &o->id) != NULL)
            render_keep(r, port, NA_MASTER);
        render_keep_loan(r, o, l->name, NA_UP);
        render_keep_loan(r, o, l->name, NA_MTU);
    }
}

/* --- against the live kernel --- */

/* The host's addresses move with it, so it stays reachable; but not where only switches that were
 * told so bundle the members. */
static bool needs_bundling(const struct object *o)
{
    static const char *const modes[] = {"balance-rr", "balance-xor", "broadcast"};
    const char *mode = object_text(o, "mode", NULL);
    for (size_t i = 0; mode != NULL && i < ARRAY_LEN(modes); i++)
        if (strcmp(mode, modes[i]) == 0)
            return true;
    return false;
}

static void check_member(struct here *h, const char *ref)
{
    const struct netif *l = here_link(h, ref), *bond = h->own ? h->own : here_adopts(h);
    if (site_maker(&h->site, ref) || (l && bond && here_master(h, l) == bond))
        return; /* rules said it, or it is one already */
    char use[OBJECT_TITLE + 32];
    snprintf(use, sizeof(use), "be a member of %s", TITLE_OF(h->o));
    const struct wanted w = {.field = "/spec/members",
        .name = intent_ifname(h->in, h->node, ref),
        .missing = ERR_REF_UNKNOWN,
        .unable = ERR_REF_KIND,
        .taken = ERR_UPLINK_TAKEN,
        .inactive = ERR_NIC_INACTIVE,
        .use = use};
    if (!here_check_bare(h, &w, l))
        return;
    if (!nic_is(l)) {
        here_refuse(h, w.field, w.unable, what("%s cannot %s", l->name, use),
            why("%s is a %s", l->name, nic_type(l)),
            offer(fix("choose a NIC"), action_nics(h->node)));
        return;
    }
    here_check_driver_mtu(h, l, l->name);
    if (needs_bundling(h->o))
        here_check_management(h, w.field, l->name,
            "the interface joins a bond that requires a static LAG on the physical switch");
}

/* A member gets its own MAC address back when it leaves. */
static void check_released_mac(struct here *h)
{
    const char *text = object_text(h->o, "mac", h->node);
    struct mac mac;
    if (!h->own || !text || mac_parse(text, &mac) != 0)
        return;
    for (size_t i = 0; i < h->actual->links.n; i++) {
        const struct netif *l = &h->actual->links.v[i];
        if (l->ours || here_master(h, l) != h->own ||
            memcmp(netif_own_mac(l), &mac, sizeof(mac)) != 0)
            continue;
        const struct value *members = object_value(h->o, "members", h->node);
        bool stays = false;
        for (size_t k = 0; members && k < members->n; k++)
            stays |= here_link(h, member(members, k)) == l;
        if (!stays)
            here_refuse(h, "/spec/mac", ERR_FIELD_CONFLICT,
                what("%s would share its MAC address with %s", TITLE_OF(h->o), l->name),
                why("%s leaves the bond, and %s is its permanent MAC address", l->name, text),
                fix("reset the bond's MAC address in the same change, or choose another address"));
    }
}

static void validate_bond(struct here *h)
{
    check_released_mac(h);
    const struct value *members = object_value(h->o, "members", h->node);
    for (size_t i = 0; value_is(members, VALUE_LIST) && i < members->n; i++)
        check_member(h, member(members, i));
}

static void bond_needs(struct here *h)
{
    here_need(h, KF_BOND, "");
}

/* clang-format off */
static const struct validate_text texts[] = {
    {K(BOND), .refuses = "… cannot be a member of …",
        .why = "a member must be a NIC or a bond that no other program uses"},
    {K(BOND), .refuses = "… would share its MAC address with …",
        .why = "`mac` is the permanent address of a member that leaves the bond"},
    {0},
};
/* clang-format on */

const struct kind_netcfg netcfg_of_bond = {
    .adopts = LINK_BOND,
    .render = render_bond,
    .depth = bonds_beneath,
    .preserve = preserve_bond,
    .validate = validate_bond,
    .needs = bond_needs,
    .texts = texts,
};
