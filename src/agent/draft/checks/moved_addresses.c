/* moved_addresses.c: warns of what stops working when the host's addresses change their interface.
 * The connectivity check notices only a loss of the paths to the host and its gateway, and only in
 * this boot. */
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/hostrows.h"
#include "agent/draft/checks/checks.h"
#include "agent/health/host_rules.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/uplinks.h"
#include "intent/words.h"
#include "netcfg/foreign/crossing.h"
#include "netcfg/state/vrf.h"

/* One of the host's addresses that moved from this interface; NULL: none did. */
static const struct netaddr *address_from(const struct agent *a, const char *home)
{
    const struct hostrows *h = converge_hostrows(a);
    for (const struct netaddr *x = h->addrs.v; x < VEC_END(&h->addrs); x++)
        if (strcmp(x->home, home) == 0 && !ip_is_link_local(&x->prefix.ip))
            return x;
    return NULL;
}

/* A bond keeps the addresses. A switch does not, because its other uplinks may lead elsewhere. */
static void warn_of_leaving(
    struct agent *a, struct draft *d, const struct draft_plan *p, const struct netif *nic)
{
    const struct netif *from = netstate_link(p->host, netif_name(nic, NA_MASTER));
    const struct object *o = from ? intent_get(d->after, &from->owner) : NULL;
    const struct netaddr *x = o ? address_from(a, nic->name) : NULL;
    char text[PREFIX_TEXT];
    if (!x)
        return;
    prefix_format(&x->prefix, text);
    if (from->kind == LINK_BOND && !x->joined_later)
        draft_advise(d,
            what("the next boot of %s may put %s on %s again", a->node, text, nic->name),
            why("the address came from %s, which leaves %s, and kar does not edit the host's own "
                "configuration",
                nic->name, TITLE_OF(o)),
            fix("before a reboot, configure the address on a remaining member, or in kar"));
    else if (uplinks_each(o, draft_self(a, d), &(size_t){0}))
        draft_advise(d,
            what("%s on %s returns from %s to %s", text, a->node, TITLE_OF(o), nic->name),
            why("the host's addresses and routes follow the uplink that they came from, and then "
                "depend on the cable of %s",
                nic->name),
            fix("to keep them on the switch, give it its own address and gateway first"));
}

/* --- the host's firewall ---------------------------------------------------------------------- */

struct moves {
    struct agent *agent;
    struct draft *draft;
    const struct draft_plan *plan;
    struct map leaving; /* struct ip → the struct netif that loses it */
    struct map seen;    /* pairs of names */
};

/* The interface that has this name after the plan, with its index if it exists already. */
static struct netif link_after(const struct draft_plan *p, const char *name)
{
    const struct netif *present = netstate_link(p->host, name);
    for (const struct kop *op = p->plan->v; op < VEC_END(p->plan); op++)
        if (op->type == KOP_LINK_RENAME && strcmp(op->new_name, name) == 0)
            present = netstate_link(p->host, op->link->name);
    struct netif l = {.index = present ? present->index : 0};
    ifname_copy(l.name, name);
    return l;
}

/* The warning needs consent, because the filter may open. */
static void warn_of_rules(struct moves *m, const struct netif *from, const char *to)
{
    struct agent *a = m->agent;
    char pair[2][IFNAME_BYTES] = {"", ""};
    if (!from || strcmp(from->name, to) == 0)
        return;
    ifname_copy(pair[0], from->name);
    ifname_copy(pair[1], to);
    if (map_set(&m->seen, pair, sizeof(pair), m) || netstate_in_vrf(m->plan->host, from->name))
        return;
    if (m->seen.n == 1)
        (void)host_rules_refresh(a, NULL); /* after an error, the rules of the last read count */
    const struct netif after = link_after(m->plan, to);
    const struct foreign_chain *c = chain_that_tells_apart(
        host_rules_site(a, m->plan->host).rules, from, &after);
    if (c)
        err_set(errs_add(&m->draft->warnings), ERR_CONFIRM_NEEDED,
            what("the firewall of %s treats %s differently from %s", a->node, to, from->name),
            why("the host's IP traffic moves from %s to %s, so chain %s in table %s may pass "
                "packets that it drops today, or the reverse",
                from->name, to, c->name, c->table->name),
            fix("make the host's firewall treat %s like %s first", to, from->name));
}

static bool has_address(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->addrs, i, link)
    {
        if (!ip_is_link_local(&s->addrs.v[i].prefix.ip))
            return true;
    }
    return false;
}

static void note_leaving(struct moves *m, const struct netaddr *x)
{
    struct netif *l = netstate_link(m->plan->host, x->link);
    if (l && !ip_is_link_local(&x->prefix.ip))
        map_set(&m->leaving, &x->prefix.ip, sizeof(x->prefix.ip), l);
}

static const char *topmost_master(const struct netstate *desired, const char *name)
{
    enum { DEPTH_MAX = 4 };
    const struct netif *l = netstate_link(desired, name);
    for (int i = 0; l && i < DEPTH_MAX && netif_name(l, NA_MASTER)[0]; i++)
        l = netstate_link(desired, name = netif_name(l, NA_MASTER));
    return l ? l->name : name;
}

/* IP traffic changes its interface if an address moves, or if the interface of one is renamed or
 * gets a master. */
static void warn_of_firewall(struct agent *a, struct draft *d, const struct draft_plan *p)
{
    struct moves m = {a, d, p, MAP_INIT, MAP_INIT};
    for (const struct kop *op = p->plan->v; op < VEC_END(p->plan); op++) {
        if (op->type == KOP_ADDR_DELETE)
            note_leaving(&m, &op->addr);
        if (op->type != KOP_LINK_DELETE)
            continue;
        ROWS_OF_LINK(p->host->addrs, i, op->link->name)
        note_leaving(&m, &p->host->addrs.v[i]);
    }
    for (const struct kop *op = p->plan->v; op < VEC_END(p->plan); op++) {
        const char *to = op->type == KOP_LINK_RENAME ? op->new_name
                         : op->type == KOP_LINK_SET  ? netif_name(op->link, NA_MASTER)
                                                     : "";
        if (op->type == KOP_ADDR_ADD)
            warn_of_rules(&m, map_get(&m.leaving, &op->addr.prefix.ip, sizeof(op->addr.prefix.ip)),
                op->addr.link);
        else if (to[0] && has_address(p->host, op->link->name))
            warn_of_rules(
                &m, netstate_link(p->host, op->link->name), topmost_master(p->desired, to));
    }
    map_done(&m.leaving);
    map_done(&m.seen);
}

void moved_addresses_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    warn_of_firewall(a, d, p);
    for (const struct kop *op = p->plan->v; op < VEC_END(p->plan); op++) {
        const struct netif *nic = op->type == KOP_LINK_SET && netif_has(op->link, NA_MASTER)
                                      ? netstate_link(p->host, op->link->name)
                                      : NULL;
        const struct netif *wanted = nic ? netstate_link(p->desired, nic->name) : NULL;
        if (nic && !netif_name(op->link, NA_MASTER)[0] &&
            !(wanted && netif_name(wanted, NA_MASTER)[0]))
            warn_of_leaving(a, d, p, nic);
    }
}
