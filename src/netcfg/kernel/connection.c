/* connection.c: see kernel/connection.h. */
#include "netcfg/kernel/connection.h"

static bool is_inside(const struct exit_zone *z, const struct ip *ip)
{
    for (size_t i = 0; i < z->subnets.n; i++)
        if (prefix_contains(&z->subnets.v[i], ip))
            return true;
    return false;
}

static bool is_own(const struct exit_zone *z, const struct ip *ip)
{
    for (size_t i = 0; i < z->addresses.n; i++)
        if (ip_cmp(&z->addresses.v[i].ip, ip) == 0)
            return true;
    return false;
}

static bool is_stale_in(const struct exit_zone *z, const struct connection *c)
{
    if (c->snat || c->dnat)
        return (c->snat && !is_own(z, &c->reply_destination)) ||
               (c->dnat && !is_own(z, &c->destination));
    return is_inside(z, &c->source) && !is_inside(z, &c->destination) &&
           (z->nat || is_own(z, &c->destination));
}

bool connection_is_stale(const struct stale_filter *f, const struct connection *c)
{
    for (size_t i = 0; i < f->n; i++)
        if (f->v[i].zone == c->zone)
            return is_stale_in(&f->v[i], c);
    return false;
}
