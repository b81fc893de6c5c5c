/* ra.c: see guest/core/ra.h. */
#include "guest/core/ra.h"

#include "guest/core/limit.h"
#include "guest/core/wire.h"

enum { SOLICITATION = 133, ADVERTISEMENT = 134, SOLICITATION_BYTES = 8, HOP_LIMIT = 255 };
enum { OPTION_SOURCE = 1, OPTION_PREFIX = 3, OPTION_MTU = 5, OPTION_RDNSS = 25, OPTION_DNSSL = 31 };
enum { OPTION_UNIT = 8, ON_LINK = 0x80, AUTONOMOUS = 0x40 };

/* RFC 4861, 6.2.1 and 10. Lifetimes are long, so that guests outlast an outage of this service. */
enum {
    ROUTER_LIFETIME_S = 9000,
    PREFIX_LIFETIME_S = 86400,
    INITIAL_COUNT = 3,
    GAP_MS = 3000,
    INTERVAL_MIN_MS = 200000,
    INTERVAL_MAX_MS = 600000,
};

/* An option whose first eight bytes end in a number. */
static void add_option(struct buf *b, uint8_t type, uint32_t number, const struct buf *rest)
{
    size_t units = 1 + (rest->n + OPTION_UNIT - 1) / OPTION_UNIT, end = b->n + units * OPTION_UNIT;
    buf_add(b, (uint8_t[]){type, (uint8_t)units, 0, 0}, 4);
    wire_add32(b, number);
    if (rest->n)
        buf_add(b, rest->p, rest->n);
    wire_pad(b, end);
}

static void add_prefix(struct buf *b, const struct prefix *p, uint32_t lifetime)
{
    buf_add(b, (uint8_t[]){OPTION_PREFIX, 4, p->len, ON_LINK | AUTONOMOUS}, 4);
    wire_add32(b, lifetime); /* valid */
    wire_add32(b, lifetime); /* preferred */
    wire_add32(b, 0);
    buf_add(b, p->ip.b, sizeof(p->ip.b));
}

static bool is_current(
    const struct former *f, const struct prefix *prefix, const struct guest_servers *servers)
{
    for (size_t i = 0; i < servers->n; i++)
        if (ip_cmp(&f->ip, &servers->v[i]) == 0)
            return true;
    return ip_cmp(&f->ip, &prefix->ip) == 0;
}

/* RFC 9096, 3.5. Guests deprecate their addresses at once, and keep them for up to two hours. */
static void add_withdrawals(struct buf *b, const struct segment *s, const struct prefix *prefix,
    const struct guest_servers *servers)
{
    struct buf list = BUF_INIT;
    for (const struct former *f = s->former; f < s->former + FORMER_MAX; f++) {
        if (!f->ip.family || is_current(f, prefix, servers))
            continue;
        if (f->prefix_len)
            add_prefix(b, &(struct prefix){f->ip, f->prefix_len}, 0);
        else
            buf_add(&list, f->ip.b, sizeof(f->ip.b));
    }
    if (list.n)
        add_option(b, OPTION_RDNSS, 0, &list);
    buf_done(&list);
}

void ra_write(const struct segment *s, bool withdraws, struct buf *ret)
{
    const struct prefix prefix = prefix_network(&s->is.gateway6);
    const struct guest_servers servers = segment_name_servers(s, 6);
    uint32_t lifetime = withdraws ? 0 : PREFIX_LIFETIME_S;
    struct buf rest = BUF_INIT;
    buf_add(ret, (uint8_t[]){ADVERTISEMENT, 0, 0, 0, 0, 0}, 6);
    wire_add16(ret, withdraws || s->is.is_not_router ? 0 : ROUTER_LIFETIME_S);
    wire_add32(ret, 0); /* reachable time and retransmission timer: the guest's own */
    wire_add32(ret, 0);
    add_withdrawals(ret, s, &prefix, &servers);
    add_prefix(ret, &prefix, lifetime);
    if (s->is.mtu >= IPV6_MTU_MIN)
        add_option(ret, OPTION_MTU, s->is.mtu, &rest);
    for (size_t i = 0; i < servers.n; i++)
        buf_add(&rest, servers.v[i].b, sizeof(servers.v[i].b));
    if (rest.n)
        add_option(ret, OPTION_RDNSS, lifetime, &rest);
    buf_clear(&rest);
    segment_domain_labels(s, &rest);
    if (rest.n)
        add_option(ret, OPTION_DNSSL, lifetime, &rest);
    buf_done(&rest);
}

/* RFC 4861, 6.1.1. */
static bool is_valid(bool unspecified, int hop_limit, const uint8_t *p, size_t n)
{
    if (hop_limit != HOP_LIMIT || n < SOLICITATION_BYTES || n % OPTION_UNIT != 0 ||
        p[0] != SOLICITATION || p[1] != 0)
        return false;
    for (size_t at = SOLICITATION_BYTES; at < n; at += (size_t)p[at + 1] * OPTION_UNIT)
        if (p[at + 1] == 0 || (size_t)p[at + 1] * OPTION_UNIT > n - at ||
            (unspecified && p[at] == OPTION_SOURCE))
            return false;
    return true;
}

bool ra_solicited(const struct table *t, struct segment *s, const struct ip *from, int hop_limit,
    const uint8_t *p, size_t n, time_ms now)
{
    bool unspecified = hex_is_zero(from->b, sizeof(from->b));
    struct client c;
    if (!is_valid(unspecified, hop_limit, p, n) ||
        !(client_by_address(t, s, from, &c) || unspecified)) {
        segment_count(s, GUEST_RA_INVALID);
        return false;
    }
    if (!client_admit(&c, PROTOCOL_RA, now))
        return false;
    if (unspecified && s->advertise_at > s->advertised_at + GAP_MS)
        s->advertise_at = s->advertised_at + GAP_MS;
    segment_count(s, GUEST_RA_ANSWERED);
    return !unspecified;
}

/* A guest that was suspended or missed a packet needs the withdrawal until the lifetime ends. */
static void expire_withdrawals(struct segment *s, time_ms now)
{
    for (struct former *f = s->former; f < s->former + FORMER_MAX; f++)
        if (f->until == 0)
            f->until = now + (time_ms)PREFIX_LIFETIME_S * 1000;
        else if (f->until <= now)
            *f = (struct former){0};
}

/* Sending fails while the bridge has no carrier, which it gets with its first guest. */
void ra_schedule(struct segment *s, bool sent, uint32_t random, time_ms now)
{
    expire_withdrawals(s, now);
    s->advertisements += sent && s->advertisements < INITIAL_COUNT;
    s->advertised_at = now;
    s->advertise_at = now + GAP_MS;
    if (sent && s->advertisements == INITIAL_COUNT)
        s->advertise_at = now + INTERVAL_MIN_MS + random % (INTERVAL_MAX_MS - INTERVAL_MIN_MS);
}
