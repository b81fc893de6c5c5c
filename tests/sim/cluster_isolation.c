/* cluster_isolation.c: no two overlays share a VNI in devices that can reach each other.
 *
 * Only the kernels are looked at, also those of stopped nodes. Cuts of the simulated network do not
 * count: the underlay may work where the agents' network does not. */
#include "agent/converge/converge.h"
#include "agent/converge/pause.h"
#include "cluster.h"
#include "netcfg/state/netattr.h"

struct device {
    const struct cnode *n;
    const struct netif *link;
};

static bool sends_to(struct device from, struct device to)
{
    const struct netstate *s = kernel_fake_state(from.n->t.kernel);
    for (size_t i = 0; i < s->fdb.n; i++)
        if (strcmp(s->fdb.v[i].link, from.link->name) == 0 &&
            ip_cmp(&s->fdb.v[i].dst, &to.link->attr[NA_VX_LOCAL].ip) == 0)
            return true;
    return false;
}

/* A provisional overlay runs on a VNI that nobody has granted, at its operator's risk. That ends
 * when its node knows of another holder: the node must then be removing the tunnel. */
static bool is_provisional(struct device d)
{
    if (!d.n->c->provisional || !strstr(d.link->alias, "overlay/pv"))
        return false;
    const struct agent *a = d.n->t.agent;
    if (d.n->dead || d.n->full || agent_paused(a) || !converge_at_rest(a) ||
        !netstate_link(converge_desired(a), d.link->name))
        return true;
    const object_id *holder = ledger_vni_owner(a->ledger, (uint32_t)d.link->attr[NA_VX_ID].u);
    return !holder || ID_EQ(holder, &d.link->owner);
}

/* Nobody waits for a removed node, and a clone confirms for its original. A store that is restored
 * without --restored brings its old tunnels back until the node has heard the others. */
static bool is_covered(const struct cnode *n)
{
    if (!n->member || n->copy_of || has_copy(n) || (n->restored && !n->t.restored))
        return false;
    for (const struct cnode *m = n->c->node; m < n->c->node + n->c->net.n; m++)
        if (!m->dead && m->t.agent && ledger_removed_by(m->t.agent->ledger, &n->id))
            return false;
    return true;
}

static bool check_pair(struct device a, struct device b)
{
    if (a.link->attr[NA_VX_ID].u != b.link->attr[NA_VX_ID].u ||
        ID_EQ(&a.link->owner, &b.link->owner) || (!sends_to(a, b) && !sends_to(b, a)) ||
        !is_covered(a.n) || !is_covered(b.n) || is_provisional(a) || is_provisional(b))
        return true;
    return cluster_fail(a.n->c, "%s on %s and %s on %s share VNI %llu", a.link->alias, a.n->name,
        b.link->alias, b.n->name, (unsigned long long)a.link->attr[NA_VX_ID].u);
}

bool check_isolation(struct cluster *c)
{
    struct {
        struct device *v;
        size_t n, cap;
    } all = {0};
    bool good = true;
    for (struct cnode *n = c->node; n < c->node + c->net.n; n++) {
        const struct netstate *s = kernel_fake_state(n->t.kernel);
        if (!n->dead && n->t.agent && n->t.agent->founded)
            n->id = n->t.agent->identity.self;
        for (size_t i = 0; i < s->links.n; i++)
            if (s->links.v[i].kind == LINK_VXLAN)
                VEC_PUSH(&all, ((struct device){n, &s->links.v[i]}));
    }
    for (size_t i = 0; good && i < all.n; i++)
        for (size_t k = 0; good && k < i; k++)
            good = check_pair(all.v[i], all.v[k]);
    free(all.v);
    return good;
}
