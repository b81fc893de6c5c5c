/* row_sysctl.c: per-interface sysctls of the host.
 *
 * They are copied once, when the host's addresses arrive on a switch or bond, and kept across the
 * recreation of a link. No state has such rows: later changes belong to the administrator. */
#include <string.h>

#include "netcfg/host/advertised.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

/* --- plan ------------------------------------------------------------------------------------- */

static bool has_address(const struct netstate *s, const char *link, bool of_host)
{
    ROWS_OF_LINK(s->addrs, i, link)
    {
        const struct netaddr *a = &s->addrs.v[i];
        if (!ip_is_link_local(&a->prefix.ip) && (!of_host || netaddr_is_hosts(a)))
            return true;
    }
    return false;
}

static bool is_saved(const struct planner *p, uint32_t h)
{
    return h != LINK_NONE && p->have_fate[h] == HAVE_RECREATE && p->want_of[h] != LINK_NONE &&
           want_will_be(p, p->want_of[h]) && has_address(p->have, p->have->links.v[h].name, false);
}

static struct netsysctl *add(struct planner *p, enum kop_type type, const struct netif *l,
    const char *from, const char *reason)
{
    struct netsysctl *x = &plan_add(p->out, type, &l->owner, "%s: %s", l->name, reason)->sysctl;
    memcpy(x->link, l->name, sizeof(x->link));
    memcpy(x->from, from, sizeof(x->from));
    return x;
}

void plan_sysctls_save(struct planner *p)
{
    for (uint32_t h = 0; p->doomed && h < p->have->links.n; h++)
        if (is_saved(p, h))
            add(p, KOP_SYSCTL_DELETE, &p->have->links.v[h], p->have->links.v[h].name,
                "the link is recreated");
}

/* The link from which the host's first address comes to this one; NULL: none comes. */
static const char *source_of(const struct planner *p, const char *link, bool fresh)
{
    const struct netaddr *first = NULL;
    if (!fresh && has_address(p->have, link, true))
        return NULL;
    ROWS_OF_LINK(p->want->addrs, i, link)
    {
        const struct netaddr *a = &p->want->addrs.v[i];
        if (!a->home[0] || strcmp(a->home, link) == 0)
            continue;
        if (!fresh && netstate_addr(p->have, a) != NULL)
            return NULL; /* a lease that is there already */
        first = first != NULL ? first : a;
    }
    for (size_t i = 0; first != NULL && i < p->have->addrs.n; i++) {
        const struct netaddr *old = &p->have->addrs.v[i];
        uint32_t h = netaddr_same_anywhere(old, first) ? plan_link_index(p->have, old->link)
                                                       : LINK_NONE;
        if (h != LINK_NONE && p->have->links.v[h].ours && !have_is_doomed(p, h))
            return old->link; /* a bond, say, on which they were changed since */
    }
    return first != NULL ? first->home : NULL;
}

void plan_sysctls_copy(struct planner *p)
{
    for (size_t i = 0; i < p->want->addrs.n; i++) {
        const char *link = p->want->addrs.v[i].link;
        uint32_t w;
        bool fresh;
        if (!p->want->addrs.v[i].home[0])
            continue;
        while (i + 1 < p->want->addrs.n && strcmp(p->want->addrs.v[i + 1].link, link) == 0)
            i++;
        const struct netif *l = plan_wanted_link(p, link, &w, &fresh);
        const char *from = l != NULL && !is_saved(p, p->have_of[w]) ? source_of(p, link, fresh)
                                                                    : NULL;
        if (from != NULL)
            advertised_settings(
                p->want, l, add(p, KOP_SYSCTL_ADD, l, from, "the host's addresses move here"));
    }
    for (uint32_t h = 0; p->doomed && h < p->have->links.n; h++) {
        const struct netif *l = is_saved(p, h) ? &p->want->links.v[p->want_of[h]] : NULL;
        if (l != NULL)
            advertised_settings(
                p->want, l, add(p, KOP_SYSCTL_ADD, l, l->name, "the link was recreated"));
    }
}

static void sysctl_invert(struct inverter *v, const struct netstate *before, const struct kop *op)
{
    (void)before;
    if (!kop_adds(op))
        undo_add(v, UNDO_AFTER_LINKS, KOP_SYSCTL_ADD, op, *op);
}

/* --- journal and messages --------------------------------------------------------------------- */

static int sysctl_cmp(const void *x, const void *y)
{
    return strcmp(((const struct netsysctl *)x)->link, ((const struct netsysctl *)y)->link);
}

static void sysctl_to_value(const void *row, struct value *v)
{
    const struct netsysctl *x = row;
    char token[IP_TEXT];
    value_set_text(v, "from", x->from);
    value_set_bool(v, "advertised", x->advertised);
    value_set_int(v, "metric", x->metric);
    if (x->token.family != 0)
        value_set_text(v, "token", ip_format(&x->token, token));
}

static int sysctl_from_value(const struct value *v, void *row, struct err *e)
{
    struct netsysctl *x = row;
    int code = netvalue_name(v, "from", x->from, e);
    x->metric = (uint32_t)value_get_int(v, "metric", 0);
    x->advertised = value_get_bool(v, "advertised", false);
    return code == 0 && value_get(v, "token") != NULL ? netvalue_ip(v, "token", &x->token, e)
                                                      : code;
}

static void sysctl_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct netsysctl *x = &op->sysctl;
    if (strcmp(x->from, x->link) != 0)
        kop_text_add(text, "copy the sysctls of %s to %s", x->from, x->link);
    else
        kop_text_add(text, "%s the sysctls of %s", kop_adds(op) ? "restore" : "save", x->link);
}

static bool sysctl_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    (void)op, (void)verified, (void)actual;
    return true;
}

static int sysctl_model(struct netstate *s, const struct kop *op)
{
    (void)s, (void)op;
    return 0;
}

const struct row_type row_sysctl = {
    .purpose = "the IP settings",
    .cmp = sysctl_cmp,
    .invert = sysctl_invert,
    .to_value = sysctl_to_value,
    .from_value = sysctl_from_value,
    .format = sysctl_format,
    .is_side_effect = sysctl_is_side_effect,
    .model = sysctl_model,
};
