/* firewall_table.c: see intent/kinds/firewall_table.h.
 *
 * Two prefixes are disjoint, or one contains the other. So those of equal nesting depth form a
 * layer, and only the port ranges of one and the same peer are left to be trimmed. */
#include "intent/kinds/firewall_table.h"

#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/firewall_except.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"

enum { ICMP = 1, TCP = 6, UDP = 17, ICMPV6 = 58, DEPTH_MAX = 129, VLAN_NATIVE = 1 };

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

/* --- networks --------------------------------------------------------------------------------- */

struct firewall_network firewall_network_of_overlay(
    const struct intent *in, const struct object *overlay)
{
    const struct object *router = overlay_router(in, overlay);
    return (struct firewall_network){
        overlay, map_hash(0, (router ? router : overlay)->id.b, ID_BYTES)};
}

/* Switches of one name are taken for one network, also where each node has its own object. */
static struct firewall_network network_of_vlan(const char *name, int64_t vlan)
{
    return (struct firewall_network){
        .key = map_hash((uint64_t)vlan, name ? name : "", name ? strlen(name) : 0)};
}

struct firewall_network firewall_network_of(const struct intent *in, const struct object *o)
{
    if (o->kind == KIND_SWITCH)
        return network_of_vlan(IFNAME_OF(o->name), VLAN_NATIVE);
    return o->kind == KIND_PORT ? firewall_network_of_port(in, o)
                                : firewall_network_of_overlay(in, o);
}

struct firewall_network firewall_network_of_port(const struct intent *in, const struct object *port)
{
    const struct object *overlay = firewall_overlay_of(in, port);
    const char *name = IFNAME_OF(value_get_text(port->spec, "switch"));
    int64_t vlan = value_get_int(port->spec, "vlan", VLAN_NATIVE);
    return overlay ? firewall_network_of_overlay(in, overlay) : network_of_vlan(name, vlan);
}

size_t firewall_member_ips(
    const struct intent *in, const struct object *port, struct ip ret[FIREWALL_MEMBER_IPS_MAX])
{
    size_t n = port_ipv4(port, &ret[0]);
    n += port_ipv6(in, port, &ret[n]);
    for (size_t i = 0; n < FIREWALL_MEMBER_IPS_MAX && port_each_shared(port, &i, &ret[n]);)
        n++;
    return n;
}

/* --- rules to matches ------------------------------------------------------------------------- */

static void add(struct firewall_table *t, struct firewall_match m, uint8_t protocol,
    const struct uint_range *ports)
{
    m.protocol = protocol;
    m.first = ports ? (uint16_t)ports->first : 0;
    m.last = ports ? (uint16_t)ports->last : UINT16_MAX;
    if (t->n < FIREWALL_MATCHES_MAX)
        VEC_PUSH(t, m);
}

static void add_services(
    struct firewall_table *t, const struct firewall_rule *rule, struct firewall_match peer)
{
    struct uint_range ports;
    uint8_t protocol;
    peer.rule = rule->index;
    peer.is_split = rule->except != NULL;
    if (rule->any_protocol)
        add(t, peer, 0, NULL);
    for (size_t i = 0; t->n < FIREWALL_MATCHES_MAX && firewall_each_range(rule->tcp, &i, &ports);)
        add(t, peer, TCP, &ports);
    for (size_t i = 0; t->n < FIREWALL_MATCHES_MAX && firewall_each_range(rule->udp, &i, &ports);)
        add(t, peer, UDP, &ports);
    if (rule->icmp && peer.prefix.ip.family != 6)
        add(t, peer, ICMP, NULL);
    if (rule->icmp && peer.prefix.ip.family != 4)
        add(t, peer, ICMPV6, NULL);
    for (size_t i = 0; t->n < FIREWALL_MATCHES_MAX && firewall_each_protocol(rule, &i, &protocol);)
        add(t, peer, protocol, NULL);
}

/* Appends what the exceptions leave of a peer's addresses, until `to` has `max` prefixes. */
static void prefixes_of(const struct firewall_peer *peer, const struct firewall_prefixes *except,
    size_t max, struct firewall_prefixes *to)
{
    if (peer->type == PEER_PREFIX)
        firewall_subtract(&peer->prefix, except, max, to);
    for (uint8_t family = 4; family <= 6; family += 2) {
        struct prefix p = {{family}, 0};
        if (peer->type == PEER_ANY ||
            (peer->type == PEER_OVERLAY && overlay_subnet(peer->object, family, &p))) {
            p = prefix_network(&p);
            firewall_subtract(&p, except, max, to);
        }
    }
}

static bool belongs_to_table(const struct intent *in, const struct firewall_peer *peer,
    const struct firewall_network *network)
{
    if (!network || !peer->object)
        return !network && !peer->object;
    return peer->type == PEER_FIREWALL ||
           (network->overlay && firewall_network_of_overlay(in, peer->object).key == network->key);
}

/* A firewall's ports are also recognised by their MAC addresses, from which nothing can be
 * subtracted. Beside exceptions they match nothing; validation refuses such a rule. */
static void add_peer(struct firewall_table *t, const struct firewall_rule *rule,
    const struct firewall_peer *peer, const struct firewall_prefixes *except)
{
    enum match_type type = peer->type == PEER_OVERLAY ? MATCH_OVERLAY : MATCH_PREFIX;
    struct firewall_prefixes left = {0};
    if (peer->type == PEER_ANY && !rule->except)
        add_services(t, rule, (struct firewall_match){MATCH_ANY});
    else if (peer->type == PEER_FIREWALL && !rule->except)
        add_services(t, rule, (struct firewall_match){MATCH_MEMBERS, peer->object});
    else
        prefixes_of(peer, except, FIREWALL_MATCHES_MAX - t->n, &left);
    for (size_t i = 0; i < left.n; i++)
        add_services(t, rule, (struct firewall_match){type, .prefix = left.v[i]});
    free(left.v);
}

/* --- matches to layers ------------------------------------------------------------------------ */

/* Longer prefixes are searched first, so that the most specific rule counts. */
static int layer_cmp(const struct firewall_match *a, const struct firewall_match *b)
{
    if (a->type != b->type)
        return ORDER(a->type, b->type);
    return a->members ? memcmp(a->members->id.b, b->members->id.b, ID_BYTES)
                      : ORDER(b->depth, a->depth);
}

bool firewall_same_layer(const struct firewall_match *a, const struct firewall_match *b)
{
    return layer_cmp(a, b) == 0;
}

static int peer_cmp(const struct firewall_match *a, const struct firewall_match *b)
{
    int c = layer_cmp(a, b);
    c = c ? c : ip_cmp(&a->prefix.ip, &b->prefix.ip);
    return c ? c : ORDER(a->prefix.len, b->prefix.len);
}

static int match_cmp(const void *x, const void *y)
{
    const struct firewall_match *a = x, *b = y;
    int c = peer_cmp(a, b);
    c = c ? c : ORDER(a->protocol, b->protocol);
    c = c ? c : ORDER(a->first, b->first);
    c = c ? c : ORDER(b->last, a->last);
    return c ? c : ORDER(a->rule, b->rule);
}

/* The table is sorted, so the matches of one peer are adjacent, and ordered by their first port. */
static void trim_overlaps(struct firewall_table *t)
{
    size_t kept = 0;
    for (size_t i = 0; i < t->n; i++) {
        struct firewall_match m = t->v[i];
        const struct firewall_match *before = kept ? &t->v[kept - 1] : NULL;
        bool overlaps = before && peer_cmp(before, &m) == 0 &&
                        (before->protocol == 0 ||
                            (before->protocol == m.protocol && before->last >= m.first));
        if (overlaps && before->last >= m.last)
            continue;
        if (overlaps)
            m.first = before->last + 1;
        t->v[kept++] = m;
    }
    t->n = kept;
}

/* The table is sorted, so each prefix follows those that contain it. */
static void set_depths(struct firewall_table *t)
{
    const struct firewall_match *open[DEPTH_MAX];
    size_t n = 0;
    for (struct firewall_match *m = t->v; m < VEC_END(t); m++) {
        if (m->prefix.ip.family == 0)
            continue;
        while (n > 0 && (open[n - 1]->type != m->type || open[n - 1]->prefix.len >= m->prefix.len ||
                            !prefix_contains(&open[n - 1]->prefix, &m->prefix.ip)))
            n--;
        m->depth = (uint8_t)n;
        open[n++] = m;
    }
}

struct firewall_table firewall_table_of(const struct intent *in, const struct object *firewall,
    enum firewall_direction d, const struct firewall_network *network)
{
    struct firewall_table t = {0};
    struct firewall_rule rule;
    struct firewall_peer peer;
    for (size_t i = 0; firewall_each_rule(firewall, d, &i, &rule);) {
        struct firewall_prefixes except = firewall_exceptions_of(&rule);
        for (size_t k = 0; t.n < FIREWALL_MATCHES_MAX && firewall_each_peer(in, &rule, &k, &peer);)
            if (belongs_to_table(in, &peer, network))
                add_peer(&t, &rule, &peer, &except);
        free(except.v);
    }
    if (t.n < 2)
        return t;
    qsort(t.v, t.n, sizeof(*t.v), match_cmp);
    trim_overlaps(&t);
    set_depths(&t);
    qsort(t.v, t.n, sizeof(*t.v), match_cmp);
    return t;
}

/* --- size ------------------------------------------------------------------------------------- */

static size_t services_of(const struct firewall_rule *rule)
{
    struct uint_range ports;
    size_t n = rule->any_protocol ? 1 : rule->icmp ? 2 : 0;
    for (size_t i = 0; firewall_each_protocol(rule, &i, &(uint8_t){0});)
        n++;
    for (size_t i = 0; firewall_each_range(rule->tcp, &i, &ports);)
        n++;
    for (size_t i = 0; firewall_each_range(rule->udp, &i, &ports);)
        n++;
    return n;
}

/* The prefixes that a peer needs. The count ends above the limit. */
static size_t places_of(const struct firewall_peer *peer, const struct firewall_prefixes *except)
{
    struct firewall_prefixes left = {0};
    if (except->n == 0)
        return peer->type == PEER_OVERLAY ? 2 : 1;
    prefixes_of(peer, except, FIREWALL_MATCHES_MAX + 1, &left);
    free(left.v);
    return left.n;
}

void firewall_table_size(const struct intent *in, const struct object *firewall,
    enum firewall_direction d, size_t *ret_matches, size_t *ret_layers)
{
    struct map named = MAP_INIT;
    struct firewall_rule rule;
    struct firewall_peer peer;
    size_t split = 0; /* rules whose parts of subnets can nest in those of other rules */
    *ret_matches = 0;
    for (size_t i = 0; firewall_each_rule(firewall, d, &i, &rule);) {
        struct firewall_prefixes except = firewall_exceptions_of(&rule);
        size_t services = services_of(&rule);
        bool names_overlay = false;
        for (size_t k = 0; services > 0 && *ret_matches <= FIREWALL_MATCHES_MAX &&
                           firewall_each_peer(in, &rule, &k, &peer);) {
            *ret_matches += places_of(&peer, &except) * services;
            names_overlay |= peer.type == PEER_OVERLAY;
            if (peer.type == PEER_FIREWALL)
                map_set(&named, peer.object->id.b, ID_BYTES, &named);
        }
        split += names_overlay && except.n > 0;
        free(except.v);
    }
    struct firewall_table t = firewall_table_of(in, firewall, d, NULL);
    *ret_layers = 1 + split + named.n; /* all whole overlays share one */
    for (size_t i = 0; i < t.n; i++)
        *ret_layers += i == 0 || !firewall_same_layer(&t.v[i - 1], &t.v[i]);
    free(t.v);
    map_done(&named);
}
