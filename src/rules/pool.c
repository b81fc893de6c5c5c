/* pool.c: the rules of address pools and overlay subnets. Whether two overlays' subnets overlap is
 * decided by the ledger. */
#include <string.h>

#include "intent/kinds/addresses.h"
#include "intent/kinds/assign.h"
#include "intent/kinds/guest_network.h"
#include "intent/ledger/claim_range.h"
#include "rules/kind.h"

/* --- address pools --- */

static const char *pool_field(const struct object *o)
{
    return K_ADDRESSED & 1U << o->kind ? "/spec/address_pool" : "/spec/subnet";
}

void rule_pool(struct rules *r)
{
    const struct value *list = value_get(r->o->spec, "address_pool");
    const struct address_pools l = pools_of(r->o);
    bool overlap = false;
    if (!value_is(list, VALUE_LIST))
        return;
    for (size_t i = 0; i < l.n; i++)
        for (size_t k = 0; k < i; k++)
            overlap |= prefixes_overlap(&l.v[i].subnet, &l.v[k].subnet);
    if (overlap || list->n > POOLS_MAX)
        rule_refuse(r, "/spec/address_pool", ERR_FIELD_CONFLICT,
            what("%s has too many address pools", TITLE_OF(r->o)),
            why("a node gets one address from each pool, so an object has one pool per subnet, and "
                "at most %d",
                POOLS_MAX),
            fix("merge the pools of one subnet into one range"));
    if (!pools_serve(r->o, ""))
        rule_refuse(r, "/spec/address_pool", ERR_FIELD_CONFLICT,
            what("no node would use the address pool of %s", TITLE_OF(r->o)),
            why("an address or DHCP is set for all nodes, and takes precedence over the pool"),
            fix("unset the address and DHCP, or set them only for single nodes"));
}

void rule_pool_exhausted(struct rules *r)
{
    struct address_pool p;
    struct err e;
    if (!pools_lack(r->o, r->node, &p) || !pool_is_exhausted(r->in, &p))
        return;
    pool_explain_exhausted(r->o, r->node, &p, &e);
    err_detail(rule_refuse(r, pool_field(r->o), e.code, e.what, e.why, &e.fix), e.detail);
}

/* --- subnets --- */

void rule_subnet(struct rules *r)
{
    const struct value *list = object_value(r->o, "subnet", NULL);
    const struct address_pools l = subnets_of_overlay(r->o);
    uint64_t mtu = object_uint(r->o, "mtu", NULL);
    size_t sixes = 0;
    for (size_t i = 0; i < l.n; i++)
        sixes += l.v[i].subnet.ip.family == 6;
    if (list && (list->n > 2 || sixes > 1 || l.n - sixes > 1))
        rule_refuse(r, "/spec/subnet", ERR_FIELD_CONFLICT,
            what("%s has too many subnets", TITLE_OF(r->o)),
            why("%s has at most one IPv4 subnet and one IPv6 subnet",
                r->o->kind == KIND_OVERLAY ? "an overlay" : "a switch"),
            fix("keep one subnet of each IP family"));
    else if (subnet_is_auto(r->o) && !value_get(r->o->spec, "assigned_subnet"))
        rule_refuse(r, "/spec/subnet", ERR_LIMIT, what("no subnet is left for %s", TITLE_OF(r->o)),
            why("the cluster's subnet_pool has no free subnet%s",
                value_get(r->o->spec, "router")
                    ? " outside the networks of the router and its peers"
                    : ""),
            offer(fix("extend the cluster's subnet_pool, specify a subnet, or delete an overlay"),
                action_list(r->o->kind, NULL)));
    else if (sixes && mtu && mtu < IPV6_MTU_MIN)
        rule_refuse(r, "/spec/mtu", ERR_FIELD_CONFLICT,
            what("%s has MTU %u and an IPv6 subnet", TITLE_OF(r->o), (unsigned)mtu),
            why("IPv6 requires an MTU of at least %d", IPV6_MTU_MIN),
            fix("set an MTU of at least %d, or specify only an IPv4 subnet", IPV6_MTU_MIN));
}

void rule_subnet_pool(struct rules *r)
{
    const struct value *list = object_value(r->o, "subnet_pool", NULL);
    struct address_pool p;
    for (size_t i = 0; list && i < list->n; i++)
        if (address_pool_parse(list->v[i]->s, &p, NULL) < 0 ||
            p.subnet.len > (p.subnet.ip.family == 4 ? 24 : SUBNET6_LEN))
            rule_refuse(r, "/spec/subnet_pool", ERR_FIELD_RANGE,
                what("%s cannot be a subnet pool", list->v[i]->s),
                why("a pool is a unicast network without host bits, and has room for at least one "
                    "/24 (IPv4) or /64 (IPv6)"),
                fix("use a network such as 10.208.0.0/12 or fd12:3456:789a::/48"));
}

/* The first address or pool of `host` on the node that overlaps the subnet. */
static bool overlap_with(
    const struct object *host, const char *node, const struct prefix *subnet, struct prefix *ret)
{
    const struct address_pools l = pools_of(host);
    struct static_address a;
    for (size_t i = 0; i < l.n; i++) {
        *ret = l.v[i].subnet;
        if (prefixes_overlap(ret, subnet))
            return true;
    }
    for (size_t i = 0; addresses_each(host, node, &i, &a);) {
        *ret = a.prefix;
        if (prefixes_overlap(ret, subnet))
            return true;
    }
    return false;
}

/* A router's subnets are in its VRF. */
static struct address_pools subnets_on_host(const struct object *o)
{
    return overlay_is_routed(o) ? (struct address_pools){.n = 0} : subnets_of_overlay(o);
}

static void check_pair(struct rules *r, const struct object *overlay, const struct object *host)
{
    const struct address_pools l = subnets_on_host(overlay);
    char subnet[PREFIX_TEXT], other[PREFIX_TEXT];
    struct prefix p;
    for (size_t i = 0; i < l.n; i++) {
        if (!overlap_with(host, r->node, &l.v[i].subnet, &p))
            continue;
        rule_refuse(r, r->o == overlay ? "/spec/subnet" : "/spec/address", ERR_ADDRESS_TAKEN,
            what("subnet %s of %s overlaps %s on %s", prefix_format(&l.v[i].subnet, subnet),
                TITLE_OF(overlay), TITLE_OF(host), r->node),
            why("%s has %s, so the node would have two routes to these addresses", TITLE_OF(host),
                prefix_format(&p, other)),
            offer(fix("choose another subnet for one of the two objects"),
                action_show(OTHER(r, r->o == overlay ? host : overlay))));
    }
}

void rule_subnet_overlap(struct rules *r)
{
    bool is_host = K_ADDRESSED & 1U << r->o->kind && !switch_has_subnet(r->o);
    const struct object *o;
    if (!pools_are_used(r->o) && !value_get(r->o->spec, "address"))
        return;
    for (int kind = 0; is_host && kind < KIND_COUNT; kind++)
        for (size_t i = 0;
             K_SWITCHES & 1U << kind && (o = intent_each_on(r->in, r->node, kind, &i));)
            if (subnets_on_host(o).n > 0 && !rules_subject(r, &o->id))
                check_pair(r, o, r->o);
    for (int kind = 0; !is_host && kind < KIND_COUNT; kind++)
        for (size_t i = 0;
             K_ADDRESSED & 1U << kind && (o = intent_each_on(r->in, r->node, kind, &i));)
            if (o != r->o)
                check_pair(r, r->o, o);
}

void rule_subnet_nodes(struct rules *r)
{
    const struct address_pools l = subnets_on_host(r->o);
    const struct object *node;
    char subnet[PREFIX_TEXT];
    struct ip ip;
    uint16_t port;
    for (size_t i = 0; l.n && (node = intent_each(r->in, KIND_NODE, &i));) {
        const struct value *at = object_value(node, "addresses", NULL);
        for (size_t k = 0; at && k < at->n * l.n; k++) {
            const struct prefix *p = &l.v[k % l.n].subnet;
            if (ip_port_parse(at->v[k / l.n]->s, 1, &ip, &port) < 0 || !prefix_contains(p, &ip))
                continue;
            rule_refuse(r, "/spec/subnet", ERR_ADDRESS_TAKEN,
                what("subnet %s of %s contains the address of node %s", prefix_format(p, subnet),
                    TITLE_OF(r->o), node->name),
                why("the other nodes reach %s at %s", node->name, at->v[k / l.n]->s),
                fix("choose another subnet"));
            return;
        }
    }
}

/* --- admission --- */

struct subnet_judge {
    const struct judge *j;
    const struct object *o;
    struct verdict *v;
    bool lost;
};

static bool judge_subnet(void *ctx, enum claim_type type, const char *key)
{
    struct subnet_judge *x = ctx;
    const struct claim *held = ledger_claim_rival(x->j->ledger, type, key, &x->o->id);
    if (held)
        x->lost = judge_claim(x->j, x->o, type, held->key, ERR_ADDRESS_TAKEN,
            what("subnet %s is taken", strchr(key, ' ') + 1), x->v);
    return !held;
}

/* A provisional or concurrent edit may name a subnet that another overlay was granted. */
bool overlay_lost_subnet(const struct judge *j, const struct object *o, struct verdict *v)
{
    struct subnet_judge x = {j, o, v, false};
    object_subnets_each(o, judge_subnet, &x);
    return x.lost;
}
