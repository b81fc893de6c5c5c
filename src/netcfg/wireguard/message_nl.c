/* message_nl.c: see wireguard/message.h. */
#include "netcfg/wireguard/message.h"

#include <linux/genetlink.h>
#include <linux/wireguard.h>
#include <netinet/in.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/encryption.h"
#include "netcfg/netlink/kernel_nl.h"

union endpoint {
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

static const uint8_t no_key[WG_KEY_LEN];

/* --- reading ---------------------------------------------------------------------------------- */

static void take_endpoint(const struct nlattr *a, struct netwireguard *w)
{
    union endpoint at;
    if (nl_attr_read(a, &at.v4, sizeof(at.v4))) {
        w->endpoint.family = 4;
        memcpy(w->endpoint.b, &at.v4.sin_addr, sizeof(at.v4.sin_addr));
        w->port = ntohs(at.v4.sin_port);
    } else if (nl_attr_read(a, &at.v6, sizeof(at.v6))) {
        w->endpoint.family = 6;
        memcpy(w->endpoint.b, &at.v6.sin6_addr, sizeof(at.v6.sin6_addr));
        w->port = ntohs(at.v6.sin6_port);
    }
}

/* kar gives a peer exactly one address. */
static void take_allowed(const struct nlattr *list, struct netwireguard *w)
{
    struct nlattr *a, *tb[WGALLOWEDIP_A_MAX + 1];
    int left;
    nla_for_each_nested(a, list, left)
    {
        uint64_t len;
        w->altered |= w->allowed.family != 0 ||
                      nla_parse_nested(tb, WGALLOWEDIP_A_MAX, a, NULL) < 0 ||
                      !take_ip(tb[WGALLOWEDIP_A_IPADDR], &w->allowed) ||
                      !take_uint(tb[WGALLOWEDIP_A_CIDR_MASK], 1, &len) ||
                      len != ip_bits(&w->allowed);
    }
}

/* A peer with many addresses continues in the next message. */
static void take_peer(struct nlattr *peer, struct netstate *ret)
{
    struct netwireguard row = {.link = WIREGUARD_LINK, .is_peer = true};
    struct nlattr *tb[WGPEER_A_MAX + 1];
    const struct nlattr *psk;
    int64_t handshake[2];
    uint64_t keepalive, received;
    size_t n = ret->wireguards.n;
    if (nla_parse_nested(tb, WGPEER_A_MAX, peer, NULL) < 0 ||
        !nl_attr_read(tb[WGPEER_A_PUBLIC_KEY], row.key, sizeof(row.key)))
        return;
    if (n == 0 || !ret->wireguards.v[n - 1].is_peer ||
        memcmp(ret->wireguards.v[n - 1].key, row.key, sizeof(row.key)) != 0)
        VEC_PUSH(&ret->wireguards, row);
    struct netwireguard *w = &ret->wireguards.v[ret->wireguards.n - 1];
    take_endpoint(tb[WGPEER_A_ENDPOINT], w);
    if (nl_attr_read(tb[WGPEER_A_LAST_HANDSHAKE_TIME], handshake, sizeof(handshake)) &&
        handshake[0] > 0 && handshake[0] <= UINT32_MAX)
        w->handshake_s = (uint32_t)handshake[0];
    if (take_uint(tb[WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL], 2, &keepalive))
        w->keepalive_s = (uint16_t)keepalive;
    if (take_uint(tb[WGPEER_A_RX_BYTES], 8, &received))
        w->received = (uint32_t)received;
    if ((psk = tb[WGPEER_A_PRESHARED_KEY]) != NULL && nla_len(psk) == WG_KEY_LEN)
        w->altered |= !crypto_equal(nla_data(psk), no_key, WG_KEY_LEN);
    if (tb[WGPEER_A_ALLOWEDIPS] != NULL)
        take_allowed(tb[WGPEER_A_ALLOWEDIPS], w);
}

void wireguard_decode(struct nlmsghdr *h, struct netstate *ret)
{
    struct netwireguard own = {.link = WIREGUARD_LINK};
    struct nlattr *peer, *tb[WGDEVICE_A_MAX + 1];
    uint64_t u;
    int left;
    if (nlmsg_parse(h, GENL_HDRLEN, tb, WGDEVICE_A_MAX, NULL) < 0)
        return;
    if (take_uint(tb[WGDEVICE_A_LISTEN_PORT], 2, &u)) { /* only in the first message */
        own.port = (uint16_t)u;
        own.altered = take_uint(tb[WGDEVICE_A_FWMARK], 4, &u) && u != 0;
        (void)nl_attr_read(tb[WGDEVICE_A_PUBLIC_KEY], own.key, sizeof(own.key));
        VEC_PUSH(&ret->wireguards, own);
    }
    if (tb[WGDEVICE_A_PEERS] == NULL)
        return;
    nla_for_each_nested(peer, tb[WGDEVICE_A_PEERS], left)
    {
        take_peer(peer, ret);
    }
}

/* --- writing ---------------------------------------------------------------------------------- */

static void put_endpoint(const struct netwireguard *w, struct nl_msg *m)
{
    union endpoint at;
    memset(&at, 0, sizeof(at));
    if (w->endpoint.family == 4) {
        at.v4.sin_family = AF_INET;
        at.v4.sin_port = htons(w->port);
        memcpy(&at.v4.sin_addr, w->endpoint.b, sizeof(at.v4.sin_addr));
        nla_put(m, WGPEER_A_ENDPOINT, sizeof(at.v4), &at.v4);
    } else if (w->endpoint.family == 6) {
        at.v6.sin6_family = AF_INET6;
        at.v6.sin6_port = htons(w->port);
        memcpy(&at.v6.sin6_addr, w->endpoint.b, sizeof(at.v6.sin6_addr));
        nla_put(m, WGPEER_A_ENDPOINT, sizeof(at.v6), &at.v6);
    }
}

static void put_peer_settings(const struct netwireguard *w, struct nl_msg *m)
{
    put_endpoint(w, m);
    nla_put(m, WGPEER_A_PRESHARED_KEY, sizeof(no_key), no_key);
    nla_put_u16(m, WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL, w->keepalive_s);
    if (w->allowed.family == 0)
        return;
    struct nlattr *list = nla_nest_start(m, WGPEER_A_ALLOWEDIPS | NLA_F_NESTED);
    struct nlattr *one = nla_nest_start(m, NLA_F_NESTED);
    nla_put_u16(m, WGALLOWEDIP_A_FAMILY, w->allowed.family == 4 ? AF_INET : AF_INET6);
    put_ip(m, WGALLOWEDIP_A_IPADDR, WGALLOWEDIP_A_IPADDR, &w->allowed);
    nla_put_u8(m, WGALLOWEDIP_A_CIDR_MASK, (uint8_t)ip_bits(&w->allowed));
    nla_nest_end(m, one);
    nla_nest_end(m, list);
}

void wireguard_encode(const struct kop *op, const struct dh_secret *key, struct nl_msg *ret)
{
    const struct netwireguard *w = &op->wireguard;
    nla_put_string(ret, WGDEVICE_A_IFNAME, w->link);
    if (!w->is_peer) {
        nla_put(ret, WGDEVICE_A_PRIVATE_KEY, sizeof(key->b), key->b);
        nla_put_u16(ret, WGDEVICE_A_LISTEN_PORT, w->port);
        nla_put_u32(ret, WGDEVICE_A_FWMARK, 0);
        return;
    }
    struct nlattr *list = nla_nest_start(ret, WGDEVICE_A_PEERS | NLA_F_NESTED);
    struct nlattr *peer = nla_nest_start(ret, NLA_F_NESTED);
    nla_put(ret, WGPEER_A_PUBLIC_KEY, sizeof(w->key), w->key);
    nla_put_u32(
        ret, WGPEER_A_FLAGS, kop_adds(op) ? WGPEER_F_REPLACE_ALLOWEDIPS : WGPEER_F_REMOVE_ME);
    if (kop_adds(op))
        put_peer_settings(w, ret);
    nla_nest_end(ret, peer);
    nla_nest_end(ret, list);
}
