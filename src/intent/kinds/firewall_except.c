/* firewall_except.c: see intent/kinds/firewall_except.h. */
#include "intent/kinds/firewall_except.h"

#include <stdlib.h>

#include "base/mem.h"

int firewall_outermost_first(const void *a, const void *b)
{
    const struct prefix *x = a, *y = b;
    int r = ip_cmp(&x->ip, &y->ip);
    return r != 0 ? r : x->len - y->len;
}

struct firewall_prefixes firewall_exceptions_of(const struct firewall_rule *rule)
{
    struct firewall_prefixes all = {0};
    struct prefix p;
    size_t kept = 0;
    for (size_t i = 0; rule->except && i < rule->except->n; i++)
        if (prefix_parse(rule->except->v[i]->s, &p) == 0)
            VEC_PUSH(&all, prefix_network(&p));
    if (all.n > 1)
        qsort(all.v, all.n, sizeof(*all.v), firewall_outermost_first);
    for (size_t i = 0; i < all.n; i++)
        if (kept == 0 || !prefix_contains(&all.v[kept - 1], &all.v[i].ip))
            all.v[kept++] = all.v[i];
    all.n = kept;
    return all;
}

/* The first exception that contains `ip` or lies above it; NULL: none. */
static const struct prefix *exception_from(
    const struct firewall_prefixes *except, const struct ip *ip)
{
    size_t low = 0, high = except->n;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (ip_cmp(&except->v[middle].ip, ip) < 0 && !prefix_contains(&except->v[middle], ip))
            low = middle + 1;
        else
            high = middle;
    }
    return low < except->n ? &except->v[low] : NULL;
}

/* A prefix that contains an exception is halved, so the recursion is at most 128 deep. */
void firewall_subtract(const struct prefix *peer, const struct firewall_prefixes *except,
    size_t max, struct firewall_prefixes *to)
{
    const struct prefix *x = exception_from(except, &peer->ip);
    if (to->n >= max || (x && x->len <= peer->len && prefix_contains(x, &peer->ip)))
        return;
    if (!x || !prefix_contains(peer, &x->ip)) {
        VEC_PUSH(to, *peer);
        return;
    }
    struct prefix half = {peer->ip, (uint8_t)(peer->len + 1)};
    firewall_subtract(&half, except, max, to);
    half.ip.b[peer->len / 8] |= (uint8_t)(0x80 >> peer->len % 8);
    firewall_subtract(&half, except, max, to);
}
