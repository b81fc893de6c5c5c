/* frr.c: see cli/views/frr.h.
 *
 * A tag selects the redistributed routes, because a route from another peer may have their metric.
 * Listed prefixes have the next tag, so that other peers can be denied both.
 * eBGP replaces any next hop that the outbound route map does not set. */
#include "cli/views/frr.h"

#include <string.h>

#include "intent/kinds/router_announce.h"

#define IP_OF(ip) ip_format(ip, (char[IP_TEXT]){0})

enum { LISTED_TAG = ANNOUNCE_METRIC + 1 };

struct writer {
    struct buf *out;
    struct buf networks[2];
    struct frr_counts counts;
    unsigned sequence; /* of the last entry of the outbound route map */
};

bool frr_has_peer(const struct frr_session *s, uint8_t family)
{
    for (size_t i = 0; i < s->peers_n; i++)
        if (s->peers[i].family == family || s->peers[i].family == 0)
            return true;
    return false;
}

static void write_router(struct writer *w, const struct value *announced, uint8_t family)
{
    const char *ip = family == 4 ? "ip" : "ipv6";
    char text[PREFIX_TEXT];
    struct ip hop = {0};
    struct prefix p;
    unsigned n = 0;
    for (size_t i = 0; value_is(announced, VALUE_LIST) && i < announced->n; i++) {
        const char *prefix = value_get_text(announced->v[i], "prefix");
        const char *via = value_get_text(announced->v[i], "next_hop");
        const char *by = value_get_text(announced->v[i], "by");
        if (!prefix || !via || !by || prefix_parse(prefix, &p) < 0 || p.ip.family != family ||
            ip_parse(via, &hop) < 0)
            continue;
        w->counts.prefixes[family == 6]++;
        if (strcmp(by, "kernel") == 0)
            continue;
        buf_printf(w->out, "%s prefix-list kar-%s seq %u permit %s\n", ip, IP_OF(&hop), ++n,
            prefix_format(&p, text));
        buf_printf(&w->networks[family == 6], "  network %s route-map kar-listed\n", text);
    }
    w->counts.listed += n;
    if (n > 0)
        buf_printf(w->out,
            "route-map kar-out permit %u\n match %s address prefix-list kar-%s\n set %s next-hop "
            "%s%s\nexit\n",
            ++w->sequence, ip, IP_OF(&hop), ip, family == 6 ? "global " : "", IP_OF(&hop));
}

static void write_family(struct writer *w, const struct frr_session *s, uint8_t family)
{
    buf_printf(w->out,
        " address-family ipv%u unicast\n%s  redistribute kernel route-map kar-kernel\n", family,
        buf_cstr(&w->networks[family == 6]));
    for (size_t i = 0; i < s->peers_n; i++) {
        const char *peer = s->peers[i].name;
        if (s->peers[i].family == 6 ||
            (s->peers[i].family == 0 &&
                family == 6)) /* FRR activates every peer for IPv4, and none for IPv6 */
            buf_printf(w->out, "  %sneighbor %s activate\n", family == 4 ? "no " : "", peer);
        if (s->peers[i].family == family || s->peers[i].family == 0)
            buf_printf(w->out,
                "  neighbor %s route-map kar-in in\n  neighbor %s route-map kar-out out\n", peer,
                peer);
    }
    buf_add_str(w->out, " exit-address-family\n");
    buf_done(&w->networks[family == 6]);
}

struct frr_counts frr_write(
    const struct frr_session *s, const struct value *routers, struct buf *ret)
{
    struct writer w = {ret, .sequence = 1};
    buf_printf(ret,
        "! For the exit nodes, from karctl export --for frr. It accepts no routes from the peers.\n"
        "! Other peers of this FRR get these prefixes too, unless they have: route-map kar-others "
        "out\n"
        "! Proxmox VE rewrites frr.conf, so add this to frr.conf.local there.\n"
        "route-map kar-others deny 1\n match tag %d\nexit\n"
        "route-map kar-others deny 2\n match tag %d\nexit\n"
        "route-map kar-others permit 3\nexit\n"
        "route-map kar-listed permit 1\n set tag %d\nexit\n"
        "route-map kar-in deny 1\nexit\n"
        "route-map kar-kernel permit 1\n match metric %d\n set tag %d\nexit\n"
        "route-map kar-out permit 1\n match tag %d\nexit\n",
        ANNOUNCE_METRIC, LISTED_TAG, LISTED_TAG, ANNOUNCE_METRIC, ANNOUNCE_METRIC, ANNOUNCE_METRIC);
    for (size_t i = 0; value_is(routers, VALUE_LIST) && i < routers->n; i++)
        for (uint8_t family = 4; family <= 6; family += 2)
            write_router(&w, value_get(routers->v[i], "announced"), family);
    buf_printf(
        ret, "router bgp %u\n%s", s->asn, w.counts.listed ? " no bgp network import-check\n" : "");
    for (size_t i = 0; i < s->peers_n; i++) {
        const char *peer = s->peers[i].name;
        buf_printf(ret,
            " neighbor %s %sremote-as %s\n neighbor %s timers 3 9\n neighbor %s timers connect 5\n",
            peer, s->peers[i].family ? "" : "interface ",
            s->peer_asn ? what("%u", s->peer_asn) : "external", peer, peer);
    }
    write_family(&w, s, 4);
    write_family(&w, s, 6);
    buf_add_str(ret, "exit\n");
    return w.counts;
}
