/* limit.c: see guest/core/limit.h. */
#include "guest/core/limit.h"

#include <stdlib.h>

#include "base/mem.h"

/* A connection buffers up to 64 KiB; each relay and each connection has a descriptor. */
const struct quota_limits QUOTA_RELAYS = {
    .client = 64, .tenant = 512, .reserved = 16, .all = 4096, .strangers = 128};
const struct quota_limits QUOTA_CONNECTIONS = {
    .client = 8, .tenant = 128, .reserved = 4, .all = 512, .strangers = 32};

static const struct {
    unsigned per_s, burst;
    enum guest_counter limited;
} rates[PROTOCOL_COUNT] = {
    [PROTOCOL_DHCP] = {LIMIT_DHCP_PER_S, LIMIT_DHCP_BURST, GUEST_DHCP_LIMITED},
    [PROTOCOL_RA] = {LIMIT_RA_PER_S, LIMIT_RA_BURST, GUEST_RA_LIMITED},
    [PROTOCOL_DNS] = {LIMIT_DNS_PER_S, LIMIT_DNS_BURST, GUEST_DNS_LIMITED},
};

/* The MAC address in a modified EUI-64 interface identifier (RFC 4291, appendix A). */
static struct port *by_interface_id(
    const struct table *t, const struct segment *s, const struct ip *ip)
{
    const uint8_t *b = ip->b + 8;
    const struct mac mac = {{b[0] ^ 2, b[1], b[2], b[5], b[6], b[7]}};
    return b[3] == 0xff && b[4] == 0xfe ? table_by_mac(t, s, &mac) : NULL;
}

bool client_by_address(
    const struct table *t, struct segment *s, const struct ip *from, struct client *ret)
{
    const struct prefix *subnet = from->family == 4 ? &s->is.gateway4 : &s->is.gateway6;
    bool link_local = from->family == 6 && ip_is_link_local(from);
    *ret = (struct client){.segment = s,
        .port = link_local ? by_interface_id(t, s, from) : table_by_address(t, s, from),
        .slot = (uint8_t)(map_hash(t->seed, from, sizeof(*from)) % STRANGER_SLOTS)};
    return link_local || (subnet->ip.family != 0 && prefix_contains(subnet, from));
}

bool client_admit(const struct client *c, enum guest_protocol protocol, time_ms now)
{
    unsigned per_s = rates[protocol].per_s, burst = rates[protocol].burst;
    struct segment *s = c->segment;
    struct budget *own = c->port ? c->port->budgets : s->stranger[c->slot];
    bool admitted = budget_take(&own[protocol], 1, per_s, burst, now) &&
                    (c->port || budget_take(&s->strangers[protocol], 1, LIMIT_STRANGERS * per_s,
                                    LIMIT_STRANGERS * burst, now));
    if (!admitted)
        segment_count(s, rates[protocol].limited);
    return admitted;
}

enum { GROUP_BYTES = offsetof(struct quota_ticket, client) }; /* a tenant's ports or strangers */

static unsigned held(const struct quota *q, const void *key, size_t n)
{
    const unsigned *count = map_get(&q->held, key, n);
    return count ? *count : 0;
}

static void hold(struct quota *q, const void *key, size_t n)
{
    unsigned *count = map_get(&q->held, key, n);
    if (!count) {
        count = MEM_NEW(unsigned);
        map_set(&q->held, key, n, count);
    }
    ++*count;
}

static void release(struct quota *q, const void *key, size_t n)
{
    unsigned *count = map_get(&q->held, key, n);
    if (--*count == 0)
        free(map_remove(&q->held, key, n));
}

bool quota_take(struct quota *q, const struct quota_limits *limits, const struct client *c,
    struct quota_ticket *ret)
{
    const struct guest_segment *s = &c->segment->is;
    *ret = c->port ? (struct quota_ticket){s->router, false, c->port->is.id, 0}
                   : (struct quota_ticket){s->router, true, s->id, c->slot};
    unsigned tenant = held(q, &ret->tenant, sizeof(ret->tenant));
    if (held(q, ret, sizeof(*ret)) >= limits->client || tenant >= limits->tenant ||
        (ret->is_stranger && held(q, ret, GROUP_BYTES) >= limits->strangers) ||
        (tenant >= limits->reserved && q->all >= limits->all))
        return false;
    hold(q, ret, sizeof(*ret));
    hold(q, ret, GROUP_BYTES);
    hold(q, &ret->tenant, sizeof(ret->tenant));
    q->all++;
    return true;
}

void quota_release(struct quota *q, const struct quota_ticket *ticket)
{
    release(q, ticket, sizeof(*ticket));
    release(q, ticket, GROUP_BYTES);
    release(q, &ticket->tenant, sizeof(ticket->tenant));
    q->all--;
}

void quota_done(struct quota *q)
{
    map_done_with(&q->held, free);
}
