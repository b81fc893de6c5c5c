/* render_link.c: what links of every kind have in common: mark, addresses, gateway, and the reasons
 * why one cannot be made. */
#include <stdio.h>
#include <string.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/assign.h"
#include "intent/kinds/role.h"
#include "netcfg/kernel/kernel_feature.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/plan/plan.h"
#include "netcfg/state/altname.h"
#include "schema/action.h"
#include "schema/hop.h"

/* --- reasons --------------------------------------------------------------- */

bool render_note(struct renderer *r, const struct object *o, enum render_outcome outcome,
    enum err_code code, const char *what_, const char *why_, const struct fix *fix_)
{
    struct render_note n = {.object = o->id, .outcome = outcome};
    err_set(&n.reason, code, what_, why_, fix_);
    VEC_PUSH(r->notes, n);
    return false;
}

enum render_outcome render_outcome_above(const struct renderer *r, const object_id *id)
{
    for (size_t i = 0; i < r->notes->n; i++)
        if (r->notes->v[i].pair && ID_EQ(&r->notes->v[i].object, id))
            return r->notes->v[i].outcome;
    return RENDER_BLOCKED;
}

const struct err *render_refusal(const struct renderer *r, const struct object *o)
{
    const struct render_gate *g = r->host->gate;
    return g != NULL ? g->refusal(g->ctx, o) : NULL;
}

bool render_needs(struct renderer *r, const struct object *o, enum kernel_feature f)
{
    if (kernel_feature_require(r->host->features, f))
        return true;
    render_note(r, o, RENDER_BLOCKED, ERR_KERNEL_LACKS,
        what("this kernel lacks %s", kernel_feature_text(f)),
        why("%s requires this feature", TITLE_OF(o)),
        offer(fix("%s", kernel_feature_advice(f)),
            action_call(NULL, "doctor", "node", r->host->node)));
    err_detail(&r->notes->v[r->notes->n - 1].reason, kernel_feature_text(f));
    return false;
}

bool render_name_is_free(struct renderer *r, const struct object *o, const char *name)
{
    name = IFNAME_OF(name);
    const struct netif *l = netstate_named(r->host->actual, name);
    if (l == NULL || ((l->ours || object_adopts(o)) && strcmp(l->name, name) == 0))
        return true; /* whether it can be adopted plan sees */
    return render_note(r, o, RENDER_BLOCKED, ERR_NAME_TAKEN,
        what("the name %s is taken on %s", name, r->host->node),
        strcmp(l->name, name) != 0 ? why("%s is an alternative name of %s", name, l->name)
                                   : why("an interface that kar does not manage has this name"),
        offer(fix("delete or rename the existing interface, or remove %s from %s", TITLE_OF(o),
                  r->host->node),
            action_nic(l->name, r->host->node),
            nodes_is_local(&o->nodes) ? action_delete("delete-blocked-object", o) : NULL));
}

/* --- links ----------------------------------------------------------------- */

struct netif *render_find(const struct renderer *r, const char *name)
{
    size_t i = (size_t)(uintptr_t)map_get_str(&r->links, IFNAME_OF(name));
    return i == 0 ? NULL : &r->out->links.v[i - 1];
}

bool render_exists(const struct renderer *r, const char *name)
{
    const struct netif *l = netstate_link(r->host->actual, name);
    return render_find(r, name) != NULL || (l != NULL && !l->ours); /* ours and not wanted: goes */
}

struct netif *render_put(struct renderer *r, const char *name, enum linkkind kind)
{
    struct netif *l = netstate_add_link(r->out, name, kind);
    map_set_str(&r->links, l->name, (void *)(uintptr_t)r->out->links.n);
    return l;
}

static void alias_of(const struct renderer *r, const struct object *o, char ret[ALIAS_MAX + 1])
{
    snprintf(ret, ALIAS_MAX + 1, "kar:%.8s:%s/%s", ID_TEXT(r->host->cluster),
        schema_kinds[o->kind].name, o->name);
}

struct netif *render_link(struct renderer *r, const struct object *o, const char *name,
    enum linkkind kind, const char *role)
{
    char alias[ALIAS_MAX + 1];
    alias_of(r, o, alias);
    struct netif *l = render_put(r, name, kind);
    netif_mark(l, &o->id, role[0] == '\0' && object_adopts(o) ? ADOPT_ROLE : role, alias);
    netif_set_uint(l, NA_UP, 1);
    const struct uplink *u = render_uplink(r, name);
    if (u == NULL || (u->bond && kind != LINK_BOND)) /* its members are NICs and bonds */
        netif_set_name(l, NA_MASTER, "");
    else if (!u->held)
        netif_set_name(l, NA_MASTER, u->by->name);
    return l;
}

struct netif *render_borrow(struct renderer *r, const struct object *o, const char *name)
{
    struct netif *l = render_find(r, name);
    if (l != NULL && !(l->borrowed && ID_IS_ZERO(&l->owner)))
        return l;
    const struct netif *actual = l == NULL ? render_live(r, name) : NULL;
    if (l == NULL)
        l = render_put(r, name, actual != NULL ? actual->kind : LINK_OTHER);
    l->borrowed = true;
    l->owner = o->id;
    alias_of(r, o, l->alias);
    return l;
}

void render_ref(const struct renderer *r, const char *ref, char ret_name[IFNAME_BYTES])
{
    memset(ret_name, 0, IFNAME_BYTES);
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        const struct object *o = schema_kinds[k].is_interface
                                     ? intent_find(r->in, k, ref, r->host->node, NULL)
                                     : NULL;
        if (o == NULL || !intent_on_node(r->in, o, r->host->node))
            continue;
        if (netcfg_of(o->kind)->ifname != NULL)
            netcfg_of(o->kind)->ifname(&o->id, ret_name);
        else
            ifname_copy(ret_name, o->name);
        return;
    }
    ifname_copy(ret_name, render_ifname(r, ref));
}

const char *render_ifname(const struct renderer *r, const char *ref)
{
    const char *name = role_target(intent_node(r->in, r->host->node), ref);
    const struct netif *l = netstate_named(r->host->actual, name);
    return l != NULL && !l->ours ? l->name : name;
}

uint64_t render_mtu_of(const struct renderer *r, const char *name)
{
    const struct netif *l = render_find(r, name);
    if (l != NULL && netif_has(l, NA_MTU))
        return l->attr[NA_MTU].u;
    /* Nobody asks for the one it has any more: it gets back the one before. */
    const struct loan *loan = r->host->loans != NULL ? borrowed_find(r->host->loans, name, NA_MTU)
                                                     : NULL;
    if (loan != NULL)
        return loan->prior.u;
    l = render_live(r, name);
    return l != NULL ? netif_uint(l, NA_MTU) : 0;
}

uint64_t render_mtu_of_uplinks(const struct renderer *r, const char *bridge)
{
    const struct value *uplinks = map_get_str(&r->leads, bridge);
    uint64_t least = 0;
    for (size_t i = 0; uplinks != NULL && i < uplinks->n; i++) {
        uint64_t mtu = render_mtu_of(r, uplinks->v[i]->s);
        if (mtu != 0 && (least == 0 || mtu < least))
            least = mtu;
    }
    return least;
}

uint64_t render_mtu_of_bridge(const struct renderer *r, const char *bridge)
{
    const struct netif *b = render_find(r, bridge);
    if (b == NULL) /* not kar's: what it has now */
        return render_mtu_of(r, bridge);
    if (netif_has(b, NA_MTU))
        return b->attr[NA_MTU].u;
    return render_mtu_of_uplinks(r, b->name);
}

struct mac render_mac(const struct renderer *r, const object_id *object, const char *role)
{
    return render_mac_on(r->in, r->host->node, object, role);
}

struct mac render_mac_on(
    const struct intent *in, const char *name, const object_id *object, const char *role)
{
    const struct object *node = intent_node(in, name);
    struct crypto_piece pieces[] = {
        {object->b, sizeof(object->b)},
        {node != NULL ? (const void *)node->id.b : name,
            node != NULL ? sizeof(node->id.b) : strlen(name)},
        {role, strlen(role)},
    };
    uint8_t hash[16];
    struct mac m;
    crypto_digest_pieces(hash, sizeof(hash), pieces, ARRAY_LEN(pieces));
    memcpy(m.b, hash, sizeof(m.b));
    m.b[0] = (uint8_t)((m.b[0] & 0xfcu) | 0x02u); /* individual, locally administered (IEEE 802) */
    return m;
}

/* --- addresses ------------------------------------------------------------- */

static void add_address(
    struct renderer *r, const struct object *o, const char *link, const struct prefix *p)
{
    struct netaddr a = {.prefix = *p, .proto = NET_PROTO, .owner = o->id};
    ifname_copy(a.link, link);
    VEC_PUSH(&r->out->addrs, a);
}

static void add_forwarding(struct renderer *r, const struct object *o)
{
    const struct value *list = schema_field(schema_kinds[o->kind].fields, "forwarding")
                                   ? object_value(o, "forwarding", r->host->node)
                                   : NULL;
    for (size_t i = 0; list != NULL && i < list->n; i++) {
        bool six = strcmp(list->v[i]->s, "ipv6") == 0;
        struct netforwarding row = {.family = six ? 6 : 4, .owner = o->id};
        if (six ? render_needs(r, o, KF_IPV6) : strcmp(list->v[i]->s, "ipv4") == 0)
            VEC_PUSH(&r->out->forwardings, row);
    }
}

static void await_pool(struct renderer *r, const struct object *o)
{
    struct address_pool p;
    char text[POOL_TEXT];
    if (!pools_lack(o, r->host->node, &p))
        return;
    render_note(r, o, RENDER_WAITING, ERR_BUSY,
        what("%s has no address on %s yet", TITLE_OF(o), r->host->node),
        why("the quorum has not granted an address of %s yet", address_pool_format(&p, text)),
        offer(fix("wait until a quorum is reachable"), action_list(KIND_NODE, NULL)));
    if (r->assigner == NULL)
        r->assigner = assigner_new(r->in, NULL, NULL);
    if (!assigner_is_exhausted(r->assigner, &p))
        return;
    struct render_note *n = &r->notes->v[r->notes->n - 1];
    n->outcome = RENDER_BLOCKED;
    pool_explain_exhausted(o, r->host->node, &p, &n->reason);
}

void render_addresses(struct renderer *r, const struct object *o, const char *link_)
{
    link_ = IFNAME_OF(link_);
    const char *link = render_ip_link(r, link_), *node = r->host->node;
    struct static_address a;
    for (size_t i = 0; addresses_each(o, node, &i, &a);) {
        add_address(r, o, link, &a.prefix);
        r->out->addrs.v[r->out->addrs.n - 1].peer = a.peer;
        if (object_adopts(o)) /* the interface keeps it when it is given back */
            r->out->addrs.v[r->out->addrs.n - 1].proto = NET_PROTO_ADOPTED;
    }
    await_pool(r, o);
    add_forwarding(r, o);
    const struct lease *lease = leases_find(r->host->leases, link_);
    if (lease != NULL && render_wants_lease(r, o))
        add_address(r, o, link, &lease->address);
}

bool render_lacks_address(const struct renderer *r, const struct object *o, const struct ip *ip)
{
    const struct value *all = value_get(o->spec, "address");
    struct static_address a;
    struct address_pool pool;
    if (pools_lack(o, r->host->node, &pool))
        return prefix_contains(&pool.subnet, ip);
    if (!value_is(all, VALUE_MAP) || value_get(all, r->host->node) != NULL)
        return false;
    for (size_t i = 0; i < all->n; i++)
        for (size_t k = 0; addresses_each(o, all->keys[i], &k, &a);)
            if (prefix_contains(&a.prefix, ip))
                return true;
    return false;
}

struct value *render_address_action(const struct object *o, const char *node)
{
    bool local = nodes_is_local(&o->nodes), dhcp = object_is(o, "dhcp", node);
    const struct value *addresses = value_get(o->spec, "address");
    if (!local && (dhcp || (addresses != NULL && !value_is(addresses, VALUE_MAP))))
        return NULL;
    struct value *list = value_list();
    value_add(list, action_input("ADDRESS/LENGTH"));
    struct value *action = local ? action_set("set-static-address", o, "address", list)
                                 : action_set_on("set-node-address", o, "address", node, list);
    return dhcp ? action_field(action, "dhcp", NULL) : action;
}

void render_await_address(struct renderer *r, const struct object *waiting,
    const struct object *lacking, enum render_outcome outcome, const struct ip *next_hop)
{
    const char *node = r->host->node;
    char ip[IP_TEXT];
    render_note(r, waiting, outcome, ERR_FIELD_MISSING,
        what("%s has no address on %s", TITLE_OF(lacking), node),
        why("addresses are set per node, and %s needs one to reach %s", node,
            ip_format(next_hop, ip)),
        offer(fix("give %s an address on %s", TITLE_OF(lacking), node),
            render_address_action(lacking, node)));
}

/* Whether another program gave the interface an address from which `ip` is reached. */
static bool host_reaches(struct renderer *r, const char *link, const struct ip *ip)
{
    const struct netstate *s = r->host->actual;
    r->notes->live = true;
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netaddr *a = &s->addrs.v[i];
        if (!netaddr_is_ours(a) && prefix_contains(&a->prefix, ip) &&
            strcmp(render_ip_link(r, a->link), render_ip_link(r, link)) == 0)
            return true;
    }
    return false;
}

void render_gateway(struct renderer *r, const struct object *o, const char *link)
{
    const char *node = r->host->node;
    link = IFNAME_OF(link);
    const struct lease *lease = leases_find(r->host->leases, link);
    bool dhcp = render_wants_lease(r, o);
    uint32_t metric = addresses_gateway_metric(o, node);
    struct static_gateway g;
    for (size_t i = 0; addresses_each_gateway(o, node, &i, &g);) {
        struct netroute route = {.dst.ip.family = g.ip.family,
            .via = g.ip,
            .onlink = addresses_gateway_is_onlink(o, node, &g.ip),
            .table = TABLE_MAIN,
            .metric = metric,
            .proto = NET_PROTO,
            .owner = o->id};
        if (dhcp && g.ip.family == 4 && lease == NULL && !route.onlink)
            continue; /* unreachable until there is an address */
        if (!dhcp && !route.onlink && !ip_is_link_local(&g.ip) &&
            render_lacks_address(r, o, &g.ip) && !host_reaches(r, link, &g.ip)) {
            if (!pools_lack(o, node, NULL)) /* which has its own note */
                render_await_address(r, o, o, RENDER_UNPLUGGED, &g.ip);
            continue;
        }
        ifname_copy(route.link, render_ip_link(r, link));
        VEC_PUSH(&r->out->routes, route);
    }
    if (dhcp && lease != NULL)
        VEC_PUSH(&r->leased, ((struct leased){.by = o, .lease = lease, .metric = metric}));
}
