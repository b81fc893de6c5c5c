/* validate.c: a change against this node's live kernel.
 *
 * Owns the walk over the operations and what holds for every kind: kernel features, names and
 * addresses of foreign interfaces, the management interface. Pure over the dump; what the intent
 * alone decides was said by rules. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/ifname.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/role.h"
#include "intent/kinds/uplinks.h"
#include "intent/project/project.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/management.h"
#include "netcfg/kernel/kernel_feature.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/state/altname.h"
#include "schema/action.h"

/* --- report --- */

static void locate(const struct here *h, const char *field, struct err *e)
{
    err_at(e, "/docs/%zu%s", h->index, field);
    err_node(e, h->node);
    if (object_project(h->o))
        e->origin = ORIGIN_OUTSIDE;
}

void here_refuse(struct here *h, const char *field, enum err_code code, const char *what_,
    const char *why_, const struct fix *fix_)
{
    struct err *e = errs_add(h->errs);
    int r = err_set(e, code, what_, why_, fix_);
    locate(h, field, e);
    if (!h->first)
        h->first = r;
}

static struct err *add_warning(struct here *h, const char *field, enum err_code code,
    const char *what_, const char *why_, const struct fix *fix_)
{
    struct err *e = errs_add(h->warnings);
    err_set(e, code, what_, why_, fix_);
    locate(h, field, e);
    return e;
}

void here_warn(struct here *h, const char *field, enum err_code code, const char *what_,
    const char *why_, const struct fix *fix_)
{
    (void)add_warning(h, field, code, what_, why_, fix_);
}

void here_advise(struct here *h, const char *field, enum err_code code, const char *what_,
    const char *why_, const struct fix *fix_)
{
    err_detail(add_warning(h, field, code, what_, why_, fix_), DETAIL_ADVISORY);
}

/* --- the live interfaces --- */

static void here_index(struct here *h)
{
    char key[IFNAME_KEY], ip[IP_TEXT];
    for (size_t i = 0; i < h->actual->links.n; i++) {
        struct netif *l = &h->actual->links.v[i];
        map_set_str(&h->links, ifname_key(l->name, key), l);
        for (size_t k = 0; k < ALTNAMES_KEPT && l->altnames[k][0]; k++)
            if (!map_get_str(&h->links, ifname_key(l->altnames[k], key)))
                map_set_str(&h->links, key, l);
        if (l->kind == LINK_VLAN && !l->ours && netif_has(l, NA_VLAN_ID))
            VEC_PUSH(&h->foreign_vlans, l);
    }
    for (size_t i = 0; i < h->actual->addrs.n; i++) {
        struct netaddr *a = &h->actual->addrs.v[i];
        if (!netaddr_is_ours(a) && !ip_is_link_local(&a->prefix.ip))
            map_set_str(&h->addresses, ip_format(&a->prefix.ip, ip), a);
    }
    for (size_t i = 0; i < h->ops_n; i++) {
        object_id id = h->ops[i].object->id;
        if (ID_IS_ZERO(&id))
            memcpy(id.b, h->ops[i].rev.b, sizeof(id.b));
        map_set(&h->changed, id.b, sizeof(id.b), (void *)(uintptr_t)&h->ops[i]);
    }
}

const struct netif *here_link(const struct here *h, const char *name_or_role)
{
    char key[IFNAME_KEY];
    const char *name = role_target(intent_node(h->in, h->node), name_or_role);
    return role_is_device(name) ? netstate_named(h->actual, name)
                                : map_get_str(&h->links, ifname_key(name, key));
}

bool netif_is_up(const struct netif *l)
{
    return netif_has(l, NA_UP) && l->attr[NA_UP].u;
}

bool netif_is_ethernet(const struct netif *l)
{
    return !l->loopback && netif_has(l, NA_MAC);
}

const struct netif *here_master(const struct here *h, const struct netif *l)
{
    return netif_has(l, NA_MASTER) && l->attr[NA_MASTER].s[0] ? here_link(h, l->attr[NA_MASTER].s)
                                                              : NULL;
}

const struct netif *here_adopts(const struct here *h)
{
    const struct netif *l = object_adopts(h->o) ? here_link(h, h->o->name) : NULL;
    return l && !l->ours && l->kind == netcfg_of(h->o->kind)->adopts ? l : NULL;
}

static bool link_is_of(const struct netif *l, const object_id *id)
{
    return l && l->ours && ID_EQ(&l->owner, id);
}

/* --- management --- */

/* This warning stops a command without --yes, so it is limited to links that the node's field leads
 * to. Where the address has moved elsewhere, the plan reports a risk, which stops no script. */
void here_check_management(struct here *h, const char *field, const char *link, const char *how)
{
    const char *real = intent_ifname(h->in, h->node, link);
    const char *named = management_field(h->in, h->node);
    if (!named || (!ifname_same(named, real) && !management_uses(h->actual, named, real)))
        return;
    const char *now = management_now(h->in, h->node, h->actual);
    const struct netif *is = management_link(h->actual, now);
    bool is_it = ifname_same(is ? is->name : now, real);
    if (!is_it && !management_uses(h->actual, now, real))
        return;
    here_warn(h, field, ERR_MANAGEMENT,
        is_it ? what("%s is the management interface of %s", real, h->node)
              : what("%s carries %s, the management interface of %s", real, is->name, h->node),
        why("%s; this may cut the node off", how),
        offer(fix("choose another interface, or accept the risk"), action_nics(h->node),
            action_repeat("yes")));
}

static bool names_management(const struct here *h, const char *link)
{
    const char *named = management_field(h->in, h->node);
    return named && ifname_same(named, link);
}

/* A change or deletion of an interface of ours that is the management interface. */
static void check_own_management(struct here *h, const struct op *op, const object_id *id)
{
    const struct netif *own = here_link(h, op->object->name);
    bool settings = !h->o && op->object->kind == KIND_NIC;
    /* What a switch has from its uplink returns there with it, what a bond has from a member, too.
     */
    bool carries = op->object->kind == KIND_SWITCH || op->object->kind == KIND_BOND;
    if (carries && !names_management(h, op->object->name))
        return;
    if (own && !h->o && netif_is_adopted(own))
        return; /* it stays */
    if (own && (settings || link_is_of(own, id)))
        here_check_management(h, "", own->name,
            h->o       ? "this change modifies the interface"
            : settings ? "this change restores the interface's original settings"
                       : "this change deletes the interface");
}

/* --- features --- */

void here_need(struct here *h, enum kernel_feature f, const char *field)
{
    if (kernel_feature_require(h->features, f))
        return;
    here_refuse(h, field, ERR_KERNEL_LACKS, what("this kernel lacks %s", kernel_feature_text(f)),
        why("%s requires this feature, and %s runs kernel %s", TITLE_OF(h->o), h->node,
            h->features->release[0] ? h->features->release : "unknown"),
        offer(fix("%s", kernel_feature_advice(f)), action_call(NULL, "doctor", "node", h->node)));
}

static bool has_ipv6(const struct object *o, const char *node)
{
    struct static_address a;
    for (size_t i = 0; addresses_each(o, node, &i, &a);)
        if (a.prefix.ip.family == 6)
            return true;
    return false;
}

static void check_features(struct here *h)
{
    if (netcfg_of(h->o->kind)->needs)
        netcfg_of(h->o->kind)->needs(h);
    if (has_ipv6(h->o, h->node))
        here_need(h, KF_IPV6, "/spec/address");
}

/* --- names and addresses of others --- */

/* Whether the object's interface is the host's own. */
static bool borrows(const struct here *h)
{
    const struct kind_netcfg *kind = netcfg_of(h->o->kind);
    return kind->borrows && kind->borrows(h->o, h->node);
}

static void check_name(struct here *h, const struct take *t)
{
    const struct netif *l = map_get_str(&h->links, take_text(t));
    bool its_name = l && ifname_same(l->name, take_text(t));
    if (!l || (l->ours && its_name))
        return; /* one of ours: rules said whether another object has it, or plan removes it */
    if (its_name && h->own && netif_has(h->own, NA_VETH_PEER) &&
        ifname_same(h->own->attr[NA_VETH_PEER].s, l->name))
        return; /* the far end of this port's own pair, which carries no mark */
    const struct kind_netcfg *kind = netcfg_of(h->o->kind);
    if (its_name && (here_adopts(h) == l || (kind->accepts && kind->accepts(h->o, l))))
        return;
    here_refuse(h, t->field, ERR_NAME_TAKEN,
        what("the name %s is taken on %s", its_name ? l->name : take_text(t), h->node),
        its_name ? why("an interface that kar does not manage has this name")
                 : why("%s is an alternative name of %s", take_text(t), l->name),
        offer(fix("choose another name"), action_nics(h->node)));
}

static bool has_address(const struct here *h, const struct netif *l, const struct ip *ip)
{
    ROWS_OF_LINK(h->actual->addrs, i, l->name)
    {
        if (ip_cmp(&h->actual->addrs.v[i].prefix.ip, ip) == 0)
            return true;
    }
    return false;
}

/* Whether an address of the host's, which has followed its NIC into the bond or switch `l`, stays
 * there beside the one that the object asks for. */
static bool stays_on(const struct here *h, const struct netif *l)
{
    const struct netif *own = here_link(h, h->o->name);
    if (netif_is_adopted(l) || map_get(&h->changed, l->owner.b, sizeof(l->owner.b)))
        return false;
    return own == NULL || management_link(h->actual, own->name) != l;
}

static bool has_member(const struct here *h, const struct object *o, const struct netif *l)
{
    const struct value *members = o && value_get(o->spec, "members")
                                      ? object_value(o, "members", h->node)
                                      : NULL;
    for (size_t i = 0; value_is(members, VALUE_LIST) && i < members->n; i++)
        if (value_is(members->v[i], VALUE_TEXT) && here_link(h, members->v[i]->s) == l)
            return true;
    return false;
}

/* Whether the addresses of `l` move to the edited switch or bond, as after a rescue at the console.
 */
static bool moves_to_edited(const struct here *h, const struct netif *l)
{
    const char *name;
    bool moves = has_member(h, h->o, l);
    for (size_t i = 0; !moves && (name = uplinks_each(h->o, h->node, &i));) {
        const struct netif *uplink = here_link(h, name);
        moves = uplink == l || (uplink && has_member(h, intent_get(h->in, &uplink->owner), l));
    }
    return moves && !ID_IS_ZERO(&h->ops[h->index].object->id);
}

static void check_address(struct here *h, const struct take *t)
{
    const struct netaddr *a = map_get_str(&h->addresses, take_text(t));
    const struct netif *l = a ? here_link(h, a->link) : NULL;
    if (!a || (l && (l->ours ? !stays_on(h, l) : moves_to_edited(h, l))))
        return;
    const struct netif *own = here_link(h, h->o->name);
    if (own && (own->ours || borrows(h) || here_adopts(h)) && has_address(h, own, &a->prefix.ip))
        return; /* it has it already, and keeps it */
    if (a->prefix.len == ip_bits(&a->prefix.ip) &&
        addresses_has_host_prefix(h->o, h->node, &a->prefix.ip))
        return; /* unnumbered interfaces share a /32 or /128 */
    here_refuse(h, t->field, ERR_ADDRESS_TAKEN,
        what("address %s is taken on %s", take_text(t), h->node),
        l && l->ours ? why("%s has this address, and kar did not assign it", a->link)
                     : why("interface %s, which kar does not manage, has this address", a->link),
        offer(fix("choose another address"), action_nics(h->node)));
}

static void check_takes(struct here *h)
{
    bool is_the_hosts = borrows(h);
    const struct take *t;
    for (size_t i = 0; (t = site_take(&h->site, h->o, &i));) {
        if (t->type == TAKE_NAME && !is_the_hosts)
            check_name(h, t);
        if (t->type == TAKE_ADDRESS)
            check_address(h, t);
    }
}

/* --- operations --- */

static void validate_op(struct here *h, size_t index)
{
    const struct op *op = &h->ops[index];
    object_id id = op->object->id;
    if (ID_IS_ZERO(&id))
        memcpy(id.b, op->rev.b, sizeof(id.b));
    const struct object *o = intent_get(h->in, &id);
    const struct kind_netcfg *kind = o ? netcfg_of(o->kind) : NULL;
    bool here = kind && intent_on_node(h->in, o, h->node);
    h->index = index;
    h->o = here ? o : NULL;
    h->own = NULL;
    if (!o || kind)
        check_own_management(h, op, &id);
    if (!here)
        return;
    if (!ID_IS_ZERO(&op->object->id))
        h->own = netstate_link_of(h->actual, &id, o->name);
    check_features(h);
    check_takes(h);
    if (kind->validate)
        kind->validate(h);
}

int validate_change(const struct intent *after, const struct ledger *l, const char *node,
    const struct op *ops, size_t ops_n, const struct netstate *actual,
    const struct kernel_features *features, struct errs *errs, struct errs *warnings)
{
    struct here h = {.in = after,
        .node = node,
        .actual = actual,
        .features = features,
        .ops = ops,
        .ops_n = ops_n,
        .errs = errs,
        .warnings = warnings};
    site_open(after, l, node, &h.site);
    here_index(&h);
    for (size_t i = 0; i < ops_n; i++) {
        yield();
        validate_op(&h, i);
    }
    site_done(&h.site);
    map_done(&h.links);
    map_done(&h.addresses);
    map_done(&h.changed);
    free(h.foreign_vlans.v);
    return h.first;
}
