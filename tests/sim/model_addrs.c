/* model_addrs.c: the host's own addresses. Each belongs to an interface, and is on it or, while the
 * interface is the uplink of a switch of ours, on the switch. */
#include "model.h"

bool model_kernels_own(const struct netaddr *a)
{
    return a->prefix.ip.family == 6 && a->prefix.ip.b[0] == 0xfe && a->prefix.ip.b[1] == 0x80;
}

/* The link that has the addresses of this interface. */
static const char *place_of(const struct netstate *s, const char *home)
{
    const struct netif *l = netstate_link(s, home);
    const struct netif *master = l != NULL ? netstate_link(s, netif_name(l, NA_MASTER)) : NULL;
    return master != NULL && master->ours ? master->name : home;
}

static bool is_at(const struct netstate *s, const struct netaddr *a, const char *link)
{
    for (size_t i = 0; i < s->addrs.n; i++)
        if (strcmp(s->addrs.v[i].link, link) == 0 && netaddr_same_anywhere(&s->addrs.v[i], a))
            return true;
    return false;
}

static bool check_address(struct model *m, const struct netstate *s, const struct netaddr *a)
{
    const char *place = place_of(s, a->link);
    char text[PREFIX_TEXT];
    if (!is_at(s, a, place))
        return model_fail(m, "%s of %s is not on %s%s", prefix_format(&a->prefix, text), a->link,
            place, is_at(s, a, a->link) ? "" : ", and not on the interface either");
    return true;
}

static bool is_expected(const struct model *m, const struct netstate *s, const struct netaddr *a)
{
    return is_at(&m->foreign, a, a->link) && strcmp(place_of(s, a->link), a->link) == 0;
}

bool check_addresses(struct model *m, const struct netstate *s)
{
    char text[PREFIX_TEXT];
    for (size_t i = 0; i < m->foreign.addrs.n; i++)
        if (!model_kernels_own(&m->foreign.addrs.v[i]) &&
            !check_address(m, s, &m->foreign.addrs.v[i]))
            return false;
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netaddr *a = &s->addrs.v[i];
        const struct netif *l = netstate_link(s, a->link);
        if (a->proto == NET_PROTO || model_kernels_own(a) || l == NULL || l->ours ||
            model_is_peer(s, l))
            continue;
        if (!is_expected(m, s, a))
            return model_fail(
                m, "address %s is left over on %s", prefix_format(&a->prefix, text), a->link);
    }
    return true;
}

/* Its owner took it off the interface, or off the switch. While it moves it is on both: then it
 * goes on from the other. */
void foreign_address_taken(struct model *m, const struct netaddr *a)
{
    struct netstate s = model_kernel(m);
    for (size_t i = 0; i < m->foreign.addrs.n;) {
        struct netaddr *f = &m->foreign.addrs.v[i];
        const char *place = place_of(&s, f->link);
        bool same = netaddr_same_anywhere(f, a) &&
                    (strcmp(a->link, f->link) == 0 || strcmp(a->link, place) == 0);
        if (same && !is_at(&s, a, f->link) && !is_at(&s, a, place))
            *f = m->foreign.addrs.v[--m->foreign.addrs.n];
        else
            i++;
    }
    netstate_sort(&m->foreign);
    netstate_done(&s);
}
