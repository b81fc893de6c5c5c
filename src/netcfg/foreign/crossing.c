/* crossing.c: see foreign/crossing.h.
 *
 * In a VRF a packet visits prerouting, output and postrouting twice: with its interface, and with
 * the VRF in its place. The input and forward hooks see the VRF as the input interface. */
#include <netinet/icmp6.h>

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/foreign/evaluate.h"

enum { CONNTRACK_PRIORITY = -200, DNAT_PRIORITY = -100, SNAT_PRIORITY = 100 };
enum { FLAG_SYN = 0x02, FLAG_ACK = 0x10, FLAG_DONT_FRAGMENT = 0x40, EPHEMERAL_BIT = 0x80 };

enum layer { LAYER_DEVICE, LAYER_BRIDGE, LAYER_IP };

struct passage {
    const struct foreign_rules *rules;
    const struct crossing *c;
    struct packet_view view;
    bool is_tracked, has_dnat, has_snat; /* it has passed these stages */
    bool is_as_sent;                     /* it still has the Ethernet header that it came with */
    bool may_be_diverted; /* by foreign NAT, so the later hooks may see another packet */
    struct objections *objections;
};

/* --- the packet ------------------------------------------------------------------------------- */

static bool is_discovery(const struct crossing *c)
{
    return c->protocol == IPPROTO_ICMPV6 && c->icmp_type >= ND_ROUTER_SOLICIT;
}

static void write_network(
    const struct crossing *c, const struct ip *src, const struct ip *dst, struct bits *h)
{
    bool is_v4 = c->family == 4;
    bits_put(h, is_v4 ? PROTOCOL_AT : NEXT_HEADER_AT, &c->protocol, 1);
    if (is_v4) {
        bits_put(h, FRAGMENT_AT, &(uint16_t){0}, 2);
        h->known[FRAGMENT_AT] ^= FLAG_DONT_FRAGMENT;
    }
    if (is_discovery(c))
        bits_put(h, HOP_LIMIT_AT, &(uint8_t){UINT8_MAX}, 1);
    if (src->family != 0)
        bits_put(h, is_v4 ? SRC4_AT : SRC6_AT, src->b, ip_bits(src) / 8);
    if (dst->family != 0)
        bits_put(h, is_v4 ? DST4_AT : DST6_AT, dst->b, ip_bits(dst) / 8);
}

static void write_port(struct bits *h, size_t at, uint16_t port)
{
    if (port != 0)
        bits_put(h, at, &(uint16_t){htons(port)}, 2);
    else
        h->value[at] = h->known[at] = EPHEMERAL_BIT;
}

static void write_transport(
    const struct crossing *c, uint16_t sport, uint16_t dport, struct bits *h)
{
    if (c->protocol == IPPROTO_ICMP || c->protocol == IPPROTO_ICMPV6)
        bits_put(h, 0, (uint8_t[]){c->icmp_type, 0}, 2);
    if (c->protocol == IPPROTO_TCP || c->protocol == IPPROTO_UDP) {
        write_port(h, SPORT_AT, sport);
        if (!c->is_to_any_port)
            write_port(h, DPORT_AT, dport);
    }
    if (c->protocol == IPPROTO_TCP)
        bits_put(h, TCP_FLAGS_AT,
            &(uint8_t){c->state == TRACKED_REPLY ? FLAG_SYN | FLAG_ACK : FLAG_SYN}, 1);
}

static unsigned type_of(const struct ip *ip, bool is_local)
{
    if (ip->family == 4 && (ip->b[0] == 0 || ip->b[0] == UINT8_MAX))
        return RTN_BROADCAST;
    if (ip->family != 0 && ip_is_multicast(ip))
        return RTN_MULTICAST;
    return is_local ? RTN_LOCAL : RTN_UNICAST;
}

static void write_view(struct passage *w)
{
    const struct crossing *c = w->c;
    const struct endpoint_address *src = c->changes_src && w->has_snat ? &c->outer : &c->src;
    const struct endpoint_address *dst = c->changes_dst && !w->has_dnat ? &c->outer : &c->dst;
    struct packet_view *p = &w->view;
    memset(p->headers, 0, sizeof(p->headers));
    bits_put(&p->headers[NFT_PAYLOAD_LL_HEADER], ETHERTYPE_AT,
        c->family == 4 ? "\x08\x00" : "\x86\xdd", 2);
    if (mac_is_unicast(&c->sender) && w->is_as_sent)
        bits_put(&p->headers[NFT_PAYLOAD_LL_HEADER], SENDER_AT, c->sender.b, sizeof(c->sender.b));
    write_network(c, &src->ip, &dst->ip, &p->headers[NFT_PAYLOAD_NETWORK_HEADER]);
    write_transport(c, src->port, dst->port, &p->headers[NFT_PAYLOAD_TRANSPORT_HEADER]);
    p->src_type = type_of(&src->ip, c->type == CROSS_FROM_HOST || src == &c->outer);
    p->dst_type = type_of(&dst->ip, c->type == CROSS_TO_HOST || dst == &c->outer);
    p->is_forwarded = c->is_forwarded && (w->has_dnat || c->state == TRACKED_REPLY);
    p->state = w->is_tracked && p->is_untracked == TRUTH_NO ? c->state : TRACKED_UNKNOWN;
    if (p->is_untracked == TRUTH_YES)
        p->state = TRACKED_NOT;
}

/* --- one hook --------------------------------------------------------------------------------- */

static bool is_at(
    const struct passage *w, const struct foreign_hook *h, enum layer layer, unsigned number)
{
    uint8_t family = h->chain->table->family;
    if (layer == LAYER_BRIDGE)
        return family == NFPROTO_BRIDGE && h->number == number;
    if (layer == LAYER_IP)
        return h->number == number &&
               (family == NFPROTO_INET ||
                   family == (w->c->family == 4 ? NFPROTO_IPV4 : NFPROTO_IPV6));
    const char *device = number == NF_NETDEV_INGRESS ? w->view.in : w->view.out;
    return h->device[0] != '\0' &&
           number == (family == NFPROTO_INET ? NF_NETDEV_INGRESS : h->number) &&
           (device == NULL || strcmp(device, h->device) == 0);
}

static void advance(struct passage *w, unsigned number, int32_t priority)
{
    w->is_tracked |= priority > CONNTRACK_PRIORITY;
    w->has_dnat |= priority > DNAT_PRIORITY;
    w->has_snat |= number == NF_INET_POST_ROUTING && priority > SNAT_PRIORITY;
}

/* NAT chains see only the first packet, and only if kar's have not translated or exempted it. */
static bool skips_nat(const struct passage *w, const struct foreign_hook *h)
{
    const unsigned number = h->number;
    if (w->c->state != TRACKED_NEW || w->view.is_untracked == TRUTH_YES)
        return true;
    if (number == NF_INET_PRE_ROUTING && h->priority >= DNAT_PRIORITY &&
        (w->c->vrf != NULL || (w->c->is_served && w->c->type == CROSS_TO_HOST)))
        return true;
    return number == NF_INET_POST_ROUTING ? w->c->changes_src : w->c->changes_dst;
}

static void run_hook(struct passage *w, const struct foreign_hook *h)
{
    struct objection o = {h, .crossing = *w->c, .in = w->view.in, .out = w->view.out};
    struct objections *l = w->objections;
    write_view(w);
    enum truth drops = hook_drops(h, &w->view, &o);
    o.is_certain = drops == TRUTH_YES && (h->device[0] == '\0' || (o.in != NULL && o.out != NULL));
    o.is_certain &= !w->may_be_diverted;
    w->may_be_diverted |= h->is_nat && drops == TRUTH_MAYBE;
    o.reads_state = w->view.reads_state;
    l->n -= o.is_certain && l->n == OBJECTIONS_MAX;
    if (drops != TRUTH_NO && l->n < OBJECTIONS_MAX)
        VEC_PUSH(l, o);
}

/* A bridge numbers its hooks as IP does. */
static void visit(
    struct passage *w, enum layer layer, unsigned number, const char *in, const char *out)
{
    w->view.in = in;
    w->view.out = out;
    for (const struct foreign_hook *h = w->rules->hooks.v; h < VEC_END(&w->rules->hooks); h++) {
        if (!is_at(w, h, layer, number) || (h->is_nat && skips_nat(w, h)))
            continue;
        if (layer == LAYER_IP)
            advance(w, number, h->priority);
        run_hook(w, h);
    }
    if (layer == LAYER_IP)
        advance(w, number, INT32_MAX);
}

/* --- the ways through a host ------------------------------------------------------------------ */

static void enter_bridge(struct passage *w)
{
    visit(w, LAYER_DEVICE, NF_NETDEV_INGRESS, w->c->in.port, "");
    visit(w, LAYER_BRIDGE, NF_INET_PRE_ROUTING, w->c->in.port, "");
}

static void leave_bridge(struct passage *w)
{
    visit(w, LAYER_BRIDGE, NF_INET_POST_ROUTING, "", w->c->out.port);
    visit(w, LAYER_DEVICE, NF_NETDEV_EGRESS, "", w->c->out.port);
}

static void bridge(struct passage *w)
{
    const struct crossing *c = w->c;
    enter_bridge(w);
    visit(w, LAYER_BRIDGE, NF_INET_FORWARD, c->in.port, c->out.port);
    if (w->rules->sees_bridged[c->family == 6]) {
        visit(w, LAYER_IP, NF_INET_PRE_ROUTING, c->in.name, "");
        visit(w, LAYER_IP, NF_INET_FORWARD, c->in.name, c->in.name);
        visit(w, LAYER_IP, NF_INET_POST_ROUTING, "", c->in.name);
    }
    leave_bridge(w);
}

/* Returns the input interface of the later hooks. */
static const char *receive(struct passage *w, const char *vrf)
{
    const struct crossing_link *in = &w->c->in;
    if (in->is_bridge) {
        enter_bridge(w);
        visit(w, LAYER_BRIDGE, NF_INET_LOCAL_IN, in->port, "");
    }
    visit(w, LAYER_DEVICE, NF_NETDEV_INGRESS, in->name, "");
    visit(w, LAYER_IP, NF_INET_PRE_ROUTING, in->name, "");
    if (vrf != NULL)
        visit(w, LAYER_IP, NF_INET_PRE_ROUTING, vrf, "");
    return vrf != NULL ? vrf : in->name;
}

static void originate(struct passage *w, const char *vrf)
{
    if (vrf != NULL) {
        visit(w, LAYER_IP, NF_INET_LOCAL_OUT, "", vrf);
        visit(w, LAYER_IP, NF_INET_POST_ROUTING, "", vrf);
    }
    visit(w, LAYER_IP, NF_INET_LOCAL_OUT, "", w->c->out.name);
}

static void transmit(struct passage *w, const char *in)
{
    const struct crossing_link *out = &w->c->out;
    w->is_as_sent = false;
    visit(w, LAYER_IP, NF_INET_POST_ROUTING, in, out->name);
    visit(w, LAYER_DEVICE, NF_NETDEV_EGRESS, "", out->name);
    if (out->is_bridge) {
        visit(w, LAYER_BRIDGE, NF_INET_LOCAL_OUT, "", out->port);
        leave_bridge(w);
    }
}

void crossing_check(const struct foreign_rules *r, const struct crossing *c, struct objections *ret)
{
    struct passage w = {r, c, {c, .mark_known = UINT32_MAX}, .is_as_sent = true, .objections = ret};
    const char *vrf = is_discovery(c) ? NULL : c->vrf;
    if (c->type == CROSS_BRIDGED) {
        bridge(&w);
    } else if (c->type == CROSS_TO_HOST) {
        visit(&w, LAYER_IP, NF_INET_LOCAL_IN, receive(&w, vrf), "");
    } else if (c->type == CROSS_FROM_HOST) {
        originate(&w, vrf);
        transmit(&w, "");
    } else {
        const char *in = receive(&w, vrf);
        visit(&w, LAYER_IP, NF_INET_FORWARD, in, c->out.name);
        transmit(&w, in);
    }
}

enum truth bridge_has_zone(const struct foreign_rules *r, const struct netstate *host,
    const char *bridge, uint8_t family, uint16_t *ret_zone)
{
    const struct crossing c = {CROSS_BRIDGED, host, {bridge, true}, {bridge, true},
        .family = family, .protocol = IPPROTO_TCP, .has_reverse_path = TRUTH_MAYBE};
    struct objections ignored = {0};
    struct passage w = {r, &c, {&c, .mark_known = UINT32_MAX}, .objections = &ignored};
    visit(&w, LAYER_IP, NF_INET_PRE_ROUTING, bridge, "");
    free(ignored.v);
    *ret_zone = w.view.zone;
    return w.view.has_zone;
}

bool objection_is_in_forward(const struct objection *o)
{
    return o->hook->number == NF_INET_FORWARD && o->chain->table->family != NFPROTO_BRIDGE;
}

const struct objection *objections_worst(const struct objections *l)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].is_certain)
            return &l->v[i];
    return l->n > 0 ? l->v : NULL;
}

enum truth objections_drop(const struct objections *l)
{
    return l->n == 0 ? TRUTH_NO : objections_worst(l)->is_certain ? TRUTH_YES : TRUTH_MAYBE;
}
