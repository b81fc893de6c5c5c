/* xtables.c: see foreign/xtables.h. */
#include "netcfg/foreign/xtables.h"

#include <netinet/in.h>

#include <linux/if_ether.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/xt_CT.h>
#include <linux/netfilter/xt_addrtype.h>
#include <linux/netfilter/xt_conntrack.h>
#include <linux/netfilter/xt_mac.h>
#include <linux/netfilter/xt_mark.h>
#include <linux/netfilter/xt_multiport.h>
#include <linux/netfilter/xt_physdev.h>
#include <linux/netfilter/xt_rpfilter.h>
#include <linux/netfilter/xt_state.h>
#include <linux/netfilter_ipv4/ip_tables.h>
#include <linux/netfilter_ipv6/ip6_tables.h>
#include <linux/netfilter_ipv6/ip6t_hl.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/mem.h"

enum { ICMP_ANY = 0xff };

#define NETWORK(p) (&(p)->headers[NFT_PAYLOAD_NETWORK_HEADER])
#define TRANSPORT(p) (&(p)->headers[NFT_PAYLOAD_TRANSPORT_HEADER])

static void require(enum truth *all, bool inverts, enum truth t)
{
    *all = truth_and(*all, truth_unless(inverts, t));
}

static enum truth name_matches(const char *name, const char *pattern, const void *mask)
{
    struct bits b = {0};
    if (name != NULL) {
        memset(b.known, 0xff, IFNAME_BYTES);
        memcpy(b.value, name, strnlen(name, IFNAME_MAX));
    }
    return bits_equal(&b, 0, pattern, mask, IFNAME_BYTES);
}

static enum truth port_within(const struct packet_view *p, size_t at, uint16_t first, uint16_t last)
{
    return bits_within(TRANSPORT(p), at, &(uint16_t){htons(first)}, &(uint16_t){htons(last)}, 2);
}

static enum truth match_head4(const void *info, struct packet_view *p)
{
    const struct ipt_ip *m = info;
    enum truth t = TRUTH_YES;
    require(&t, m->invflags & IPT_INV_SRCIP, bits_equal(NETWORK(p), SRC4_AT, &m->src, &m->smsk, 4));
    require(&t, m->invflags & IPT_INV_DSTIP, bits_equal(NETWORK(p), DST4_AT, &m->dst, &m->dmsk, 4));
    require(&t, m->invflags & IPT_INV_VIA_IN, name_matches(p->in, m->iniface, m->iniface_mask));
    require(&t, m->invflags & IPT_INV_VIA_OUT, name_matches(p->out, m->outiface, m->outiface_mask));
    require(&t, m->invflags & IPT_INV_FRAG, truth_of(!(m->flags & IPT_F_FRAG)));
    if (m->proto != 0)
        require(&t, m->invflags & IPT_INV_PROTO, truth_of(m->proto == p->crossing->protocol));
    return t;
}

static enum truth match_head6(const void *info, struct packet_view *p)
{
    const struct ip6t_ip6 *m = info;
    enum truth t = TRUTH_YES;
    require(
        &t, m->invflags & IP6T_INV_SRCIP, bits_equal(NETWORK(p), SRC6_AT, &m->src, &m->smsk, 16));
    require(
        &t, m->invflags & IP6T_INV_DSTIP, bits_equal(NETWORK(p), DST6_AT, &m->dst, &m->dmsk, 16));
    require(&t, m->invflags & IP6T_INV_VIA_IN, name_matches(p->in, m->iniface, m->iniface_mask));
    require(
        &t, m->invflags & IP6T_INV_VIA_OUT, name_matches(p->out, m->outiface, m->outiface_mask));
    if (m->proto != 0)
        require(&t, m->invflags & IP6T_INV_PROTO, truth_of(m->proto == p->crossing->protocol));
    return t;
}

static enum truth match_tcp(const void *info, struct packet_view *p)
{
    const struct xt_tcp *m = info;
    enum truth t = m->option != 0 ? TRUTH_MAYBE : TRUTH_YES;
    require(&t, m->invflags & XT_TCP_INV_SRCPT, port_within(p, SPORT_AT, m->spts[0], m->spts[1]));
    require(&t, m->invflags & XT_TCP_INV_DSTPT, port_within(p, DPORT_AT, m->dpts[0], m->dpts[1]));
    require(&t, m->invflags & XT_TCP_INV_FLAGS,
        bits_equal(TRANSPORT(p), TCP_FLAGS_AT, &m->flg_cmp, &m->flg_mask, 1));
    return t;
}

static enum truth match_udp(const void *info, struct packet_view *p)
{
    const struct xt_udp *m = info;
    enum truth t = TRUTH_YES;
    require(&t, m->invflags & XT_UDP_INV_SRCPT, port_within(p, SPORT_AT, m->spts[0], m->spts[1]));
    require(&t, m->invflags & XT_UDP_INV_DSTPT, port_within(p, DPORT_AT, m->dpts[0], m->dpts[1]));
    return t;
}

static enum truth match_multiport(const void *info, struct packet_view *p)
{
    const struct xt_multiport_v1 *m = info;
    enum truth t = TRUTH_NO;
    for (size_t i = 0; i < m->count && i < XT_MULTI_PORTS; i++) {
        uint16_t first = m->ports[i];
        i += m->pflags[i] && i + 1 < XT_MULTI_PORTS;
        if (m->flags != XT_MULTIPORT_DESTINATION)
            t = truth_or(t, port_within(p, SPORT_AT, first, m->ports[i]));
        if (m->flags != XT_MULTIPORT_SOURCE)
            t = truth_or(t, port_within(p, DPORT_AT, first, m->ports[i]));
    }
    return truth_unless(m->invert, t);
}

/* That of IPv6 has the same structure. */
static enum truth match_icmp(const void *info, struct packet_view *p)
{
    const struct ipt_icmp *m = info;
    return truth_unless(m->invflags & IPT_ICMP_INV,
        truth_of((m->type == ICMP_ANY && p->crossing->family == 4) ||
                 (m->type == p->crossing->icmp_type && m->code[0] == 0)));
}

static enum truth match_state(const void *info, struct packet_view *p)
{
    uint32_t state = view_state_bit(p);
    return state ? truth_of(((const struct xt_state_info *)info)->statemask & state) : TRUTH_MAYBE;
}

/* Revision 3 begins like revision 2. */
static enum truth match_conntrack(const void *info, struct packet_view *p)
{
    const struct xt_conntrack_mtinfo2 *m = info;
    uint32_t state = view_state_bit(p);
    bool has_more = m->match_flags & ~(XT_CONNTRACK_STATE | XT_CONNTRACK_STATE_ALIAS);
    if (state == 0 || !(m->match_flags & XT_CONNTRACK_STATE))
        return TRUTH_MAYBE;
    if (p->state == TRACKED_NOT)
        state = XT_CONNTRACK_STATE_UNTRACKED;
    else if (p->is_forwarded)
        state |= XT_CONNTRACK_STATE_DNAT;
    enum truth t = has_more ? TRUTH_MAYBE : TRUTH_YES;
    enum truth otherwise = m->state_mask & XT_CONNTRACK_STATE_SNAT ? TRUTH_MAYBE : TRUTH_NO;
    require(
        &t, m->invert_flags & XT_CONNTRACK_STATE, m->state_mask & state ? TRUTH_YES : otherwise);
    return t;
}

/* Without an interface the kernel asks the host's table, in which a gateway is not local. */
static enum truth type_matches(const struct crossing *c, unsigned type, unsigned mask, bool on_link)
{
    if (type == 0 || (type == RTN_LOCAL && on_link) ||
        (c->family == 6 && mask & ~(unsigned)(XT_ADDRTYPE_LOCAL | XT_ADDRTYPE_MULTICAST)))
        return TRUTH_MAYBE;
    return truth_of(mask & 1U << (type == RTN_LOCAL && c->vrf != NULL ? RTN_UNICAST : type));
}

static enum truth match_addrtype(const void *info, struct packet_view *p)
{
    const struct xt_addrtype_info_v1 *m = info;
    bool on_link = m->flags & (XT_ADDRTYPE_LIMIT_IFACE_IN | XT_ADDRTYPE_LIMIT_IFACE_OUT);
    enum truth t = TRUTH_YES;
    if (m->source != 0)
        require(&t, m->flags & XT_ADDRTYPE_INVERT_SOURCE,
            type_matches(p->crossing, p->src_type, m->source, on_link));
    if (m->dest != 0)
        require(&t, m->flags & XT_ADDRTYPE_INVERT_DEST,
            type_matches(p->crossing, p->dst_type, m->dest, on_link));
    return t;
}

static enum truth match_mark(const void *info, struct packet_view *p)
{
    const struct xt_mark_mtinfo1 *m = info;
    if (m->mask & ~p->mark_known)
        return TRUTH_MAYBE;
    return truth_unless(m->invert, truth_of((p->mark & m->mask) == m->mark));
}

static enum truth match_mac(const void *info, struct packet_view *p)
{
    const struct xt_mac_info *m = info;
    return truth_unless(m->invert,
        bits_equal(&p->headers[NFT_PAYLOAD_LL_HEADER], SENDER_AT, m->srcaddr, NULL, ETH_ALEN));
}

static enum truth match_physdev(const void *info, struct packet_view *p)
{
    const struct xt_physdev_info *m = info;
    const struct crossing *c = p->crossing;
    enum truth t = m->bitmask & (XT_PHYSDEV_OP_ISIN | XT_PHYSDEV_OP_ISOUT) ? TRUTH_MAYBE
                                                                           : TRUTH_YES;
    if (c->type != CROSS_BRIDGED || p->out == NULL || p->out[0] == '\0')
        return m->bitmask & ~m->invert & XT_PHYSDEV_OP_BRIDGED ? TRUTH_NO : TRUTH_MAYBE;
    require(&t, m->invert & XT_PHYSDEV_OP_BRIDGED, TRUTH_YES);
    if (m->bitmask & XT_PHYSDEV_OP_IN)
        require(
            &t, m->invert & XT_PHYSDEV_OP_IN, name_matches(c->in.port, m->physindev, m->in_mask));
    if (m->bitmask & XT_PHYSDEV_OP_OUT)
        require(&t, m->invert & XT_PHYSDEV_OP_OUT,
            name_matches(c->out.port, m->physoutdev, m->out_mask));
    return t;
}

static enum truth match_rpfilter(const void *info, struct packet_view *p)
{
    const struct xt_rpfilter_info *m = info;
    enum truth loosely = m->flags & XT_RPFILTER_LOOSE ? TRUTH_MAYBE : TRUTH_NO;
    return truth_unless(
        m->flags & XT_RPFILTER_INVERT, truth_or(p->crossing->has_reverse_path, loosely));
}

static enum truth match_hop_limit(const void *info, struct packet_view *p)
{
    const struct ip6t_hl_info *m = info;
    if (m->mode != IP6T_HL_EQ && m->mode != IP6T_HL_NE)
        return TRUTH_MAYBE;
    return truth_unless(
        m->mode == IP6T_HL_NE, bits_equal(NETWORK(p), HOP_LIMIT_AT, &m->hop_limit, NULL, 1));
}

static const struct {
    const char *name;
    unsigned revision;
    size_t bytes;
    enum truth (*run)(const void *info, struct packet_view *p);
} matches[] = {
    {XTABLES_HEAD4, 0, sizeof(struct ipt_ip), match_head4},
    {XTABLES_HEAD6, 0, sizeof(struct ip6t_ip6), match_head6},
    {"tcp", 0, sizeof(struct xt_tcp), match_tcp},
    {"udp", 0, sizeof(struct xt_udp), match_udp},
    {"multiport", 1, sizeof(struct xt_multiport_v1), match_multiport},
    {"icmp", 0, sizeof(struct ipt_icmp), match_icmp},
    {"icmp6", 0, sizeof(struct ipt_icmp), match_icmp},
    {"state", 0, sizeof(struct xt_state_info), match_state},
    {"conntrack", 3, sizeof(struct xt_conntrack_mtinfo2), match_conntrack},
    {"addrtype", 1, sizeof(struct xt_addrtype_info_v1), match_addrtype},
    {"mark", 1, sizeof(struct xt_mark_mtinfo1), match_mark},
    {"mac", 0, sizeof(struct xt_mac_info), match_mac},
    {"physdev", 0, sizeof(struct xt_physdev_info), match_physdev},
    {"rpfilter", 0, sizeof(struct xt_rpfilter_info), match_rpfilter},
    {"hl", 0, sizeof(struct ip6t_hl_info), match_hop_limit},
};

enum truth xtables_matches(const struct foreign_expr *x, struct packet_view *p)
{
    return matches[x->key].run(x->data, p);
}

/* Decides the test of an interface, and erases it. */
static enum truth take_link(
    const char *name, char *pattern, unsigned char *mask, uint8_t *inverted, uint8_t flag)
{
    enum truth t = truth_unless(*inverted & flag, name_matches(name, pattern, mask));
    memset(pattern, 0, IFNAME_BYTES);
    memset(mask, 0, IFNAME_BYTES);
    *inverted &= (uint8_t)~flag;
    return t;
}

enum truth xtables_match_link(const struct foreign_expr *x, const char *name, bool is_output,
    uint8_t ret_rest[XTABLES_REST_BYTES])
{
    static const uint8_t zero[XTABLES_REST_BYTES];
    union {
        struct ipt_ip v4;
        struct ip6t_ip6 v6;
        uint8_t bytes[XTABLES_REST_BYTES];
    } m = {.bytes = {0}};
    enum truth t = TRUTH_MAYBE;
    memcpy(&m, x->data, matches[x->key].bytes < sizeof(m) ? matches[x->key].bytes : sizeof(m));
    if (matches[x->key].run == match_head4)
        t = take_link(name, is_output ? m.v4.outiface : m.v4.iniface,
            is_output ? m.v4.outiface_mask : m.v4.iniface_mask, &m.v4.invflags,
            is_output ? IPT_INV_VIA_OUT : IPT_INV_VIA_IN);
    if (matches[x->key].run == match_head6)
        t = take_link(name, is_output ? m.v6.outiface : m.v6.iniface,
            is_output ? m.v6.outiface_mask : m.v6.iniface_mask, &m.v6.invflags,
            is_output ? IP6T_INV_VIA_OUT : IP6T_INV_VIA_IN);
    memcpy(ret_rest, &m, sizeof(m));
    return truth_and(t, memcmp(m.bytes, zero, sizeof(zero)) == 0 ? TRUTH_YES : TRUTH_MAYBE);
}

void xtables_each_port(
    const struct foreign_expr *x, void (*fn)(void *ctx, uint16_t port), void *ctx)
{
    const void *info = x->data;
    const struct xt_multiport_v1 *several = info;
    if (matches[x->key].run == match_tcp)
        fn(ctx, ((const struct xt_tcp *)info)->dpts[0]);
    else if (matches[x->key].run == match_udp)
        fn(ctx, ((const struct xt_udp *)info)->dpts[0]);
    else if (matches[x->key].run == match_multiport)
        for (size_t i = 0; i < several->count && i < XT_MULTI_PORTS; i++)
            fn(ctx, several->ports[i]);
}

struct foreign_expr xtables_match(const char *name, unsigned revision, const void *info, size_t n)
{
    for (uint32_t i = 0; i < ARRAY_LEN(matches); i++)
        if (strcmp(name, matches[i].name) == 0 && revision == matches[i].revision &&
            n >= matches[i].bytes)
            return (struct foreign_expr){
                OP_MATCH, .key = i, .data = mem_dup(info, matches[i].bytes)};
    if (strcmp(name, "comment") == 0)
        return foreign_act(ACT_CONTINUE);
    /* The packets have no extension headers. */
    return (struct foreign_expr){NAME_IS(name, "rt", "frag", "hbh", "dst") ? OP_NEVER : OP_OPAQUE};
}

struct foreign_expr xtables_target(const char *name, unsigned revision, const void *info, size_t n)
{
    union {
        struct xt_mark_tginfo2 mark;
        struct xt_ct_target_info ct;
    } u = {0};
    memcpy(&u, info, n < sizeof(u) ? n : sizeof(u));
    if (strcmp(name, "MARK") == 0 && revision == 2)
        return (struct foreign_expr){OP_EDIT_MARK, .key = u.mark.mark, .argument = u.mark.mask};
    if (NAME_IS(name, "MARK", "CONNMARK", "HMARK"))
        return (struct foreign_expr){OP_FORGET_MARK};
    if (strcmp(name, "NOTRACK") == 0 || (strcmp(name, "CT") == 0 && u.ct.flags & XT_CT_NOTRACK))
        return (struct foreign_expr){OP_NOTRACK};
    if (strcmp(name, "CT") == 0 && (u.ct.zone != 0 || u.ct.flags & XT_CT_ZONE_MARK))
        return (struct foreign_expr){OP_SET_ZONE, .argument = u.ct.flags == 0 ? u.ct.zone : 0};
    if (NAME_IS(name, "LOG", "NFLOG", "AUDIT", "TRACE", "TCPMSS", "CHECKSUM", "CLASSIFY", "DSCP",
            "TOS", "CT", "SET", "TEE", "SECMARK", "CONNSECMARK"))
        return foreign_act(ACT_CONTINUE);
    if (NAME_IS(name, "MASQUERADE", "SNAT"))
        return foreign_act(ACT_ACCEPT);
    return foreign_act(strcmp(name, "REJECT") == 0 ? ACT_DROP : ACT_DIVERT);
}
