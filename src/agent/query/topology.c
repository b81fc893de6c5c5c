/* topology.c: see query/topology.h. Writes this node's report, whose format is in
 * query/topology_graph.h. */
#include "agent/query/topology.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/self.h"
#include "agent/converge/converge.h"
#include "agent/converge/management.h"
#include "agent/host/cabled_nics.h"
#include "agent/peers/survey.h"
#include "agent/probe/neighbors.h"
#include "agent/query/cabling_check.h"
#include "agent/query/macs.h"
#include "agent/query/topology_graph.h"
#include "agent/requests/reply.h"
#include "base/mem.h"
#include "netcfg/host/management.h"

enum { STACK_DEPTH_MAX = 6 }; /* NIC, bond, bond, VLAN, VLAN, bridge */

struct mac_list {
    struct mac *v;
    size_t n, cap;
};

struct evidence { /* of one NIC; the first member of a bond has that of the bond */
    const struct cabled_nic *nic;
    struct mac_list own, neighbours, learned;
};

struct report {
    const struct netstate *s;
    struct evidence nics[TOPOLOGY_NICS_MAX];
    size_t n;
    struct path { /* of each link: the NIC through which it reaches the physical network */
        struct evidence *nic;
        bool bridged;   /* through a bridge, so its neighbours may be local guests */
        bool ambiguous; /* a bridge with several NICs */
    } * paths;
};

static struct path *path_of(const struct report *r, const char *name)
{
    const struct netif *l = name[0] ? netstate_link(r->s, name) : NULL;
    return l ? &r->paths[l - r->s->links.v] : NULL;
}

static struct evidence *nic_below(const struct path *p)
{
    return p && !p->ambiguous ? p->nic : NULL;
}

static void paths_find(struct report *r)
{
    for (size_t i = 0; i < r->n; i++) {
        struct path *p = path_of(r, r->nics[i].nic->name);
        if (p && r->nics[i].nic->link)
            p->nic = &r->nics[i];
    }
    for (int depth = 0; depth < STACK_DEPTH_MAX; depth++) {
        for (size_t i = 0; i < r->s->links.n; i++) {
            const struct netif *l = &r->s->links.v[i];
            const struct path *parent = l->kind == LINK_VLAN ? path_of(r, netif_name(l, NA_PARENT))
                                                             : NULL;
            struct path *p = &r->paths[i];
            if (parent)
                *p = *parent;
            struct path *master = p->nic ? path_of(r, netif_name(l, NA_MASTER)) : NULL;
            if (!master)
                continue;
            bool is_bond = r->s->links.v[master - r->paths].kind == LINK_BOND;
            if (!master->nic)
                *master = (struct path){p->nic, p->bridged || !is_bond, p->ambiguous};
            master->ambiguous |= !is_bond && master->nic != p->nic;
        }
    }
}

static void own_add(struct evidence *nic, const struct mac *mac)
{
    if (!nic || nic->own.n == TOPOLOGY_OWN_MAX)
        return;
    for (size_t i = 0; i < nic->own.n; i++)
        if (memcmp(&nic->own.v[i], mac, sizeof(*mac)) == 0)
            return;
    VEC_PUSH(&nic->own, *mac);
}

/* A table that cannot be read only leaves NICs without a segment. */
static void tables_read(struct agent *a, struct report *r)
{
    struct neighbours neighbours = {0};
    struct learned_macs macs = {0};
    for (size_t i = 0; i < r->s->links.n; i++) {
        const struct netif *l = &r->s->links.v[i];
        if (!l->member.is && netif_has(l, NA_MAC))
            own_add(nic_below(&r->paths[i]), &l->attr[NA_MAC].mac);
    }
    if (a->kernel->ops->neighbours &&
        a->kernel->ops->neighbours(a->kernel, &neighbours, NULL) == 0) {
        for (size_t i = 0; i < neighbours.n; i++) {
            const struct path *p = path_of(r, neighbours.v[i].link);
            if (nic_below(p) && !p->bridged && mac_is_unicast(&neighbours.v[i].mac))
                VEC_PUSH(&p->nic->neighbours, neighbours.v[i].mac);
        }
        free(neighbours.v);
    }
    if (!a->kernel->ops->macs || a->kernel->ops->macs(a->kernel, NULL, &macs, NULL) < 0)
        return;
    for (size_t i = 0; i < macs.n; i++) {
        const struct learned_mac *m = &macs.v[i];
        const struct netif *port = netstate_link(r->s, m->port);
        struct evidence *nic = nic_below(path_of(r, m->port));
        if (nic)
            VEC_PUSH(&nic->learned, m->mac);
        else if (port && mac_from_port(a, r->s, port) == MAC_FROM_PORT)
            own_add(nic_below(path_of(r, m->bridge)), &m->mac); /* a guest */
    }
    free(macs.v);
}

static struct value *nic_value(const struct agent *a, const struct report *r, struct evidence *x)
{
    const struct netif *l = netstate_link(r->s, x->nic->name);
    const char *management = management_current(a, r->s);
    const struct lldp *neighbors[NEIGHBORS_MAX];
    struct value *v = value_map(), *own = value_list(), *heard = value_list(), *list = value_list();
    char text[IP_TEXT];
    value_set_text(v, "name", x->nic->name);
    value_set_text(v, "mac", mac_format(&x->nic->mac, text));
    value_set_text(v, "role", l ? cabled_nics_role(a, l) : NULL);
    value_set_text(v, "bond", x->nic->bond);
    value_set_bool(v, "link", x->nic->link);
    value_set_bool(v, "management", management && management_uses(r->s, management, x->nic->name));
    for (size_t i = 0, n = neighbors_of(a, x->nic->index, neighbors); i < n; i++) {
        struct value *neighbor = value_add(list, value_map());
        value_set_text(neighbor, "chassis", neighbors[i]->chassis);
        value_set_text(neighbor, "port", neighbors[i]->port);
        value_set_text(neighbor, "system", neighbors[i]->system);
        if (neighbors[i]->address.family)
            value_set_text(neighbor, "address", ip_format(&neighbors[i]->address, text));
    }
    for (size_t i = 0; i < x->own.n; i++)
        value_add(own, value_text(mac_format(&x->own.v[i], text)));
    topology_sample(x->neighbours.v, x->neighbours.n, &x->nic->mac, heard);
    topology_sample(x->learned.v, x->learned.n, &x->nic->mac, heard);
    value_set(v, "neighbors", list);
    value_set(v, "own", own);
    value_set(v, "heard", heard);
    return v;
}

static struct value *report_here(struct agent *a, const struct value *params)
{
    struct report r = {0};
    struct value *v = value_map(), *nics = value_set(v, "nics", value_list());
    const struct cabled_nic *nic;
    char text[MAC_TEXT];
    (void)params;
    if (converge_actual(a, &r.s, NULL) < 0)
        return v;
    for (int link = 1; link >= 0; link--) /* if there are too many, those with a link matter */
        for (size_t i = 0; r.n < TOPOLOGY_NICS_MAX && (nic = cabled_nics_at(a, i)); i++)
            if (nic->link == link)
                r.nics[r.n++].nic = nic;
    r.paths = mem_alloc((r.s->links.n + 1) * sizeof(*r.paths));
    paths_find(&r);
    tables_read(a, &r);
    value_set_text(v, "chassis", mac_format(cabled_nics_chassis(a), text));
    for (size_t i = 0; i < r.n; i++) {
        value_add(nics, nic_value(a, &r, &r.nics[i]));
        free(r.nics[i].own.v);
        free(r.nics[i].neighbours.v);
        free(r.nics[i].learned.v);
    }
    free(r.paths);
    return v;
}

/* --- all nodes -------------------------------------------------------------------------------- */

struct collection {
    struct agent *agent;
    struct topology *graph;
    char node[NODE_NAME_MAX + 1]; /* "": all */
};

static void take(void *ctx, const char *node, const struct value *report)
{
    const struct collection *c = ctx;
    topology_add(c->graph, node, cabling_rack(c->agent, node), report);
}

static struct value *end(void *ctx, struct survey *s, struct err *e)
{
    const struct collection *c = ctx;
    struct value *silent = survey_silent(s);
    (void)e;
    for (size_t i = 0; silent && i < silent->n; i++)
        topology_add(c->graph, value_get_text(silent->v[i], "node"), NULL, NULL);
    struct value *v = topology_result(c->graph, c->node[0] ? c->node : NULL);
    value_set(v, "silent", silent);
    return v;
}

static void collection_free(void *ctx)
{
    struct collection *c = ctx;
    topology_free(c->graph);
    free(c);
}

struct agent_task *agent_topology(
    void *ctx, const char *node, bool here, const struct agent_sink *sink)
{
    static const struct survey_form form = {.method = "topology",
        .here = report_here,
        .take = take,
        .end = end,
        .free = collection_free};
    struct agent *a = ctx;
    struct node_names nodes = {0};
    struct err e;
    uint64_t seed;
    if (agent_founded(a, &e) < 0 || agent_node_known(a, node, &e) < 0)
        return sink_fail(sink, &e);
    if (here) {
        sink->done(sink->ctx, report_here(a, NULL));
        return NULL;
    }
    struct collection *c = MEM_NEW(struct collection);
    struct value *params = value_map();
    a->opt.clock.random(a->opt.clock.ctx, &seed, sizeof(seed));
    *c = (struct collection){.agent = a, .graph = topology_new(seed)};
    snprintf(c->node, sizeof(c->node), "%s", node ? intent_node(a->intent, node)->name : "");
    survey_everyone(a, &nodes); /* also for one node: the others identify its neighbors */
    struct agent_task *task = survey_start(a, &form, c, params, &nodes, sink);
    node_names_done(&nodes);
    value_free(params);
    return task;
}
