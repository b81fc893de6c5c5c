/* address_order.c: see netcfg/host/address_order.h. */
#include "netcfg/host/address_order.h"

#include <string.h>

#include "base/map.h"
#include "base/mem.h"

/* Ranges of `order`. The kernel's IPv4 ranks are below all of them, and its IPv6 ranks above. */
enum { RECORDED_HERE = 1 << 28, RECORDED_ELSEWHERE = 2 << 28, NEW_SECONDARY = 3 << 28 };

bool netaddrs_are_siblings(const struct netaddr *a, const struct netaddr *b)
{
    return a->prefix.ip.family == b->prefix.ip.family && strcmp(a->link, b->link) == 0;
}

size_t netaddr_siblings_end(const struct netstate *s, size_t first)
{
    size_t end = first + 1;
    while (end < s->addrs.n && netaddrs_are_siblings(&s->addrs.v[first], &s->addrs.v[end]))
        end++;
    return end;
}

struct record {
    const struct netstate *state;
    struct map by_prefix;
};

/* 0: it is not in the record. */
static uint32_t recorded_order(const struct record *r, const struct netaddr *a)
{
    const struct netaddr *was = r->by_prefix.n > 0 ? netstate_addr(r->state, a) : NULL;
    if (was != NULL)
        return RECORDED_HERE + was->order;
    was = map_get(&r->by_prefix, &a->prefix, sizeof(a->prefix));
    return was != NULL ? RECORDED_ELSEWHERE + was->order : 0;
}

/* An unrecorded primary address of the host, such as another lease after a reboot, stays first. */
static void order_siblings(const struct record *r, struct netaddr *v, size_t n)
{
    size_t hosts = 0, recorded = 0;
    for (size_t i = 0; i < n; i++) {
        hosts += v[i].home[0] != '\0';
        recorded += recorded_order(r, &v[i]) != 0;
    }
    if (hosts == n || hosts + recorded == 0)
        return;
    for (struct netaddr *a = v; a < ARRAY_END(v, n); a++) {
        uint32_t order = recorded_order(r, a);
        if (order != 0)
            a->order = order;
        else if (!a->home[0])
            a->order = UINT32_MAX;
        else if (a->secondary && recorded > 0 && a->order < RECORDED_HERE)
            a->order += NEW_SECONDARY;
    }
}

void address_order_apply(struct netstate *desired, const struct netstate *record)
{
    struct record r = {record, MAP_INIT};
    for (size_t i = 0; record != NULL && i < record->addrs.n; i++) {
        struct netaddr *a = &record->addrs.v[i];
        map_set(&r.by_prefix, &a->prefix, sizeof(a->prefix), a);
    }
    for (size_t i = 0, end; i < desired->addrs.n; i = end) {
        end = netaddr_siblings_end(desired, i);
        order_siblings(&r, &desired->addrs.v[i], end - i);
    }
    map_done(&r.by_prefix);
}

bool netaddr_was_before(const struct netaddr *a, const struct netaddr *b)
{
    return a->order >= RECORDED_HERE && a->order < b->order && b->order < RECORDED_ELSEWHERE;
}
