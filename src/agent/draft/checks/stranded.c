/* stranded.c: finds host configuration that cannot move with an interface into a switch or bond.
 * Such a change is rejected; --force accepts the loss, unless Linux rejects it too. */
#include <string.h>

#include "agent/draft/checks/checks.h"
#include "agent/state.h"
#include "intent/words.h"
#include "netcfg/host/advertised.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/state/tunnels.h"
#include "schema/action.h"

struct move {
    struct agent *agent;
    struct draft *draft;
    const struct netstate *actual;
    const struct netif *link; /* that gets a master */
    const struct object *into;
    size_t doc;
};

static void refuse(
    const struct move *m, const char *what_, const char *why_, const struct fix *fix_)
{
    struct err *e = errs_add(&m->draft->errs);
    err_set(e, ERR_IN_USE, what_, why_, fix_);
    err_at(e, "/docs/%zu", m->doc);
}

static void refuse_stacked(const struct move *m, const char *name, const char *kind, bool elsewhere)
{
    refuse(m,
        what("%s on %s is in use by the %s interface %s%s", m->link->name, m->agent->node, kind,
            name, elsewhere ? " of a container" : ""),
        why("Linux does not allow an interface with a %s on it to join %s", kind,
            TITLE_OF(m->into)),
        fix("stop the guest or delete %s; afterwards attach it to %s instead", name,
            m->into->name));
}

static void check_links(const struct move *m)
{
    for (size_t i = 0; i < m->actual->links.n; i++) {
        const struct netif *l = &m->actual->links.v[i];
        if (l->ours || l == m->link || l->parent_index != m->link->index || l->parent_index == 0)
            continue;
        bool is_tunnel = linkkind_is_tunnel(l->kind) || (l->kind == LINK_OTHER && l->kind_text[0]);
        if (link_kind_claims_parent(l->kind_text))
            refuse_stacked(m, l->name, l->kind_text, false);
        else if (is_tunnel && !m->draft->forced)
            refuse(m, what("%s on %s is bound to %s", l->name, m->agent->node, m->link->name),
                why("the addresses and routes of %s move to %s, which leaves %s without them",
                    m->link->name, TITLE_OF(m->into), l->name),
                offer(fix("override this check to accept the interruption, then bind %s to %s",
                          l->name, m->into->name),
                    action_repeat("force")));
    }
}

static bool route_uses(const struct netroute *r, const char *link)
{
    for (size_t i = 0; i <= r->more_n; i++)
        if (strcmp(hostrow_link(ROW_ROUTE, r, i), link) == 0)
            return true;
    return false;
}

static void check_routes(const struct move *m)
{
    const struct netroute *immovable = NULL;
    size_t n = 0;
    char text[PREFIX_TEXT];
    for (size_t i = 0; i < m->actual->routes.n; i++) {
        const struct netroute *r = &m->actual->routes.v[i];
        bool uses = route_uses(r, m->link->name);
        n += uses;
        immovable = uses && r->immovable ? r : immovable;
    }
    if (immovable != NULL)
        refuse(m,
            what("the route to %s on %s cannot move with %s", prefix_format(&immovable->dst, text),
                m->agent->node, m->link->name),
            why("one of its next hops is down, or it has more than %d next hops or %d bytes of "
                "attributes",
                MORE_HOPS_MAX + 1, NETMESSAGE_BYTES),
            offer(
                fix("override this check to accept the loss of the route, then add it again on %s",
                    m->into->name),
                action_repeat("force")));
    if (n > HOSTROWS_MAX)
        refuse(m, what("%s on %s has %zu static routes", m->link->name, m->agent->node, n),
            why("kar moves at most %d routes with an interface", HOSTROWS_MAX),
            fix("delete the routes, and add them on %s afterwards", m->into->name));
}

static void check_addresses(const struct move *m)
{
    char text[IP_TEXT];
    ROWS_OF_LINK(m->actual->addrs, i, m->link->name)
    {
        const struct netaddr *a = &m->actual->addrs.v[i];
        if (netaddr_is_advertised(a) && a->prefix.len == ip_bits(&a->prefix.ip))
            refuse(m,
                what("the DHCPv6 address %s on %s would expire", ip_format(&a->prefix.ip, text),
                    m->agent->node),
                why("the address moves to %s, where the client on %s cannot renew it",
                    TITLE_OF(m->into), m->link->name),
                offer(fix("override this check, then run the DHCPv6 client on %s", m->into->name),
                    action_repeat("force")));
    }
}

/* An interface that the kernel cannot be asked about passes: the change itself will tell. */
static void check_dependents(const struct move *m)
{
    struct kernel *k = m->agent->kernel;
    struct link_dependents found;
    if (k->ops->dependents == NULL || k->ops->dependents(k, m->link, &found, NULL) < 0)
        return;
    if (found.stacked[0])
        refuse_stacked(m, found.stacked, found.stacked_kind, true);
    if (found.daemon_routes > 0)
        refuse(m,
            what("%zu %s of a routing daemon on %s cannot move with %s", found.daemon_routes,
                found.daemon_routes == 1 ? "route" : "routes", m->agent->node, m->link->name),
            why("only the daemon can add its routes on %s; to list them: ip route show table all "
                "proto %u",
                TITLE_OF(m->into), found.daemon_protocol),
            offer(fix("configure the daemon for %s, and override this check to accept the "
                      "interruption",
                      m->into->name),
                action_repeat("force")));
}

/* The operation of the change that is about this object; ops_n: none. */
static size_t op_of(const struct draft *d, const object_id *id)
{
    size_t i = 0;
    while (i < d->change->ops_n && !ID_EQ(&d->change->ops[i].object->id, id))
        i++;
    return i;
}

/* Adds an error to the draft for each such thing. */
void stranded_check(struct agent *a, struct draft *d, struct draft_plan *p)
{
    for (size_t i = 0; i < p->plan->n; i++) {
        const struct kop *op = &p->plan->v[i];
        const char *name = op->type == KOP_LINK_SET ? netif_name(op->link, NA_MASTER) : "";
        const struct netif *master = name[0] ? netstate_link(p->desired, name) : NULL;
        const struct netif *link = master ? netstate_link(p->actual, op->link->name) : NULL;
        size_t of = link && !netif_name(link, NA_MASTER)[0] ? op_of(d, &master->owner)
                                                            : d->change->ops_n;
        if (of == d->change->ops_n)
            continue;
        const struct move m = {a, d, p->actual, link, d->change->ops[of].object, d->doc_of_op[of]};
        check_links(&m);
        if (d->forced)
            continue;
        check_routes(&m);
        check_addresses(&m);
        check_dependents(&m);
    }
}
