/* forwarding.c: see netcfg/host/forwarding.h. */
#include "netcfg/host/forwarding.h"

#include <string.h>

#include "netcfg/rows/row.h"

static const struct netforwarding *row_of(const struct netstate *s, unsigned family)
{
    for (size_t i = 0; i < s->forwardings.n; i++)
        if (s->forwardings.v[i].family == family)
            return &s->forwardings.v[i];
    return NULL;
}

static unsigned attr_of(unsigned family)
{
    return family == 4 ? LOAN_FORWARDING4 : LOAN_FORWARDING6;
}

static const struct loan *saved(const struct forwarding_view *v, const char *link, unsigned attr)
{
    return v->loans != NULL ? borrowed_find(v->loans, link, attr) : NULL;
}

bool netstate_is_nat_bridge(const struct netstate *s, const struct netif *l)
{
    if (l->ours || l->kind != LINK_BRIDGE || netstate_address(s, l->name).family == 0)
        return false;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *port = &s->links.v[i];
        if (port->kind != LINK_TAP && port->kind != LINK_VETH &&
            strcmp(netif_name(port, NA_MASTER), l->name) == 0)
            return false;
    }
    return true;
}

static uint64_t nat_bridges(const struct netstate *s)
{
    uint64_t n = 0;
    for (size_t i = 0; i < s->links.n; i++)
        n += netstate_is_nat_bridge(s, &s->links.v[i]);
    return n;
}

/* A router that is left as it is does not say what it needs. */
static bool has_preserved_router(const struct netstate *desired)
{
    for (size_t i = 0; i < desired->links.n; i++)
        if (desired->links.v[i].kind == LINK_VRF && desired->links.v[i].set == 0)
            return true;
    return false;
}

bool forwarding_is_borrowed(const struct forwarding_view *v, unsigned family)
{
    const struct netforwarding *want = row_of(v->desired, family);
    return want != NULL && want->temporary &&
           (row_of(v->actual, family) == NULL || saved(v, "all", attr_of(family)) != NULL);
}

bool forwarding_is_unused(const struct forwarding_view *v, unsigned family)
{
    return saved(v, "all", attr_of(family)) != NULL && row_of(v->desired, family) == NULL &&
           row_of(v->actual, family) != NULL && !has_preserved_router(v->desired);
}

/* A program that has added a NAT bridge meanwhile found forwarding on, and relies on it. */
bool forwarding_is_due_off(const struct forwarding_view *v, unsigned family)
{
    return forwarding_is_unused(v, family) &&
           nat_bridges(v->actual) <= saved(v, "all", attr_of(family))->prior.u;
}

bool accept_ra_is_due_back(const struct forwarding_view *v, const struct netaccept_ra *have)
{
    return have != NULL && have->always && saved(v, have->interface, LOAN_ACCEPT_RA) != NULL &&
           row_of(v->desired, 6) == NULL &&
           (row_of(v->actual, 6) == NULL || forwarding_is_due_off(v, 6));
}

void forwarding_loans_missing(const struct forwarding_view *v, struct borrowed *ret)
{
    for (unsigned family = 4; family <= 6; family += 2) {
        struct loan l = {.link = "all", .attr = attr_of(family)};
        if (!forwarding_is_borrowed(v, family) || saved(v, l.link, l.attr) != NULL)
            continue;
        l.prior.u = nat_bridges(v->actual);
        borrowed_add(ret, &l);
    }
    for (size_t i = 0; i < v->actual->accept_ras.n && forwarding_is_borrowed(v, 6); i++) {
        const struct netaccept_ra *have = &v->actual->accept_ras.v[i];
        struct loan l = {.attr = LOAN_ACCEPT_RA, .prior.u = 1};
        memcpy(l.link, have->interface, sizeof(l.link));
        if (!have->always && saved(v, l.link, l.attr) == NULL)
            borrowed_add(ret, &l);
    }
}

bool forwarding_loan_is_settled(const struct forwarding_view *v, const struct loan *l)
{
    unsigned family = l->attr == LOAN_FORWARDING4 ? 4 : 6;
    const struct netforwarding *want = row_of(v->desired, family);
    struct netaccept_ra key = {0};
    memcpy(key.interface, l->link, sizeof(key.interface));
    if (want != NULL)
        return !want->temporary;
    if (has_preserved_router(v->desired))
        return false;
    return l->attr == LOAN_ACCEPT_RA
               ? !accept_ra_is_due_back(v, rows_find(v->actual, ROW_ACCEPT_RA, &key))
               : !forwarding_is_due_off(v, family);
}
