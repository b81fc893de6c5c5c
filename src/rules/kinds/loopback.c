/* loopback.c: addresses of a node that others reach by routes, over whichever interface leads
 * there.
 *
 * Linux looks on the loopback for everything in the subnets of its addresses. That is right for
 * addresses which it is to have one day, and wrong for those that another node has. */
#include <stdlib.h>

#include "rules/kind.h"

static const struct object *loopback_of(const struct intent *in, const struct end *e)
{
    const struct object *by = end_carrier(in, e);
    return by && by->kind == KIND_LOOPBACK ? by : NULL;
}

/* Whether a route of ours leads from the node to the address, and is more exact than the subnet. */
static bool is_routed(
    const struct intent *in, const char *node, const struct ip *ip, const struct prefix *subnet)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(in, KIND_ROUTE, &i));) {
        struct prefix to;
        const char *text = intent_on_node(in, o, node) ? object_text(o, "to", node) : NULL;
        if (text && prefix_parse(text, &to) == 0 && to.len > subnet->len &&
            prefix_contains(&to, ip))
            return true;
    }
    return false;
}

static int by_address(const void *a, const void *b)
{
    return ip_cmp(&((const struct end *)a)->address, &((const struct end *)b)->address);
}

/* Gives each address in the subnet a /32 or /128. `v` is a list, or a map of lists. */
static struct value *as_host_prefixes(struct value *v, const struct prefix *subnet)
{
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++) {
        struct prefix p;
        char ip[IP_TEXT];
        if (!value_is(v->v[i], VALUE_TEXT)) {
            as_host_prefixes(v->v[i], subnet);
        } else if (prefix_parse(v->v[i]->s, &p) == 0 && prefix_contains(subnet, &p.ip)) {
            value_free(v->v[i]);
            v->v[i] = value_printf("%s/%u", ip_format(&p.ip, ip), ip_bits(&p.ip));
        }
    }
    return v;
}

/* Whether the end looks for the other one on its own loopback. */
static bool hides(struct rules *r, const struct end *e, const struct end *other)
{
    const struct object *by = e->node && e->net.ip.family ? loopback_of(r->in, e) : NULL;
    char net[PREFIX_TEXT], ip[IP_TEXT];
    if (!by || ip_cmp(&e->address, &other->address) == 0 ||
        !prefix_contains(&e->net, &other->address) ||
        is_routed(r->in, e->node, &other->address, &e->net))
        return false;
    ip_format(&other->address, ip);
    rule_warn(r, "/spec/underlay", ERR_OVERLAY_ENDS,
        what("%s cannot reach the endpoint of %s at %s", e->node, TITLE_OF(r->o), ip),
        why("%s has %s, so Linux routes that whole subnet to the loopback interface", TITLE_OF(by),
            prefix_format(&e->net, net)),
        offer(fix("use /%u addresses on %s", ip_bits(&e->address), TITLE_OF(by)),
            action_set("use-host-prefixes", TARGET_OF(r->in, by), "address",
                as_host_prefixes(value_clone(value_get(by->spec, "address")), &e->net))));
    return true;
}

/* In the order of addresses, those of a subnet stand side by side. */
static void rule_loopback_hides(struct rules *r)
{
    struct ends ends;
    ends_of(r->in, r->o, &ends);
    if (ends.n > 0)
        qsort(ends.v, ends.n, sizeof(ends.v[0]), by_address);
    bool told = false;
    for (size_t i = 1; i < ends.n && !told; i++)
        told = hides(r, &ends.v[i - 1], &ends.v[i]) || hides(r, &ends.v[i], &ends.v[i - 1]);
    ends_done(&ends);
}

static void takes_of_loopback(struct site *s, const struct object *o)
{
    site_add_name(s, o, TAKE_ITSELF, "/name", o->name);
    site_add_addresses(s, o);
}

/* clang-format off */
static const struct rule rows[] = {
    {"loopback-hides", RULE_OBJECT, K(OVERLAY), rule_loopback_hides,
        .warns = "… cannot reach the endpoint of … at …",
        .why = "the subnet of a loopback address contains the remote endpoint, and there is no more specific "
               "route; loopback addresses should be /32 or /128"},
};
/* clang-format on */

const struct kind_rules rules_of_loopback = {
    .takes = takes_of_loopback,
    .rows = RULE_ROWS(rows),
};
