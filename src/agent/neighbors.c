/* neighbors.c: see neighbors.h. Needs no timer: expired entries are skipped when the table is read.
 */
#include "agent/neighbors.h"

#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/host/nic.h"

struct neighbor {
    struct lldp said;
    time_ms heard;
};

struct port {
    uint32_t link;
    bool carrier;
    struct neighbor *v;
    size_t n, cap;
};

struct neighbors {
    struct port *v;
    size_t n, cap;
};

void neighbors_make(struct agent *a)
{
    a->neighbors = PART_NEW(a, struct neighbors);
}

static void ports_done(struct neighbors *l)
{
    for (size_t i = 0; i < l->n; i++)
        free(l->v[i].v);
    free(l->v);
}

void neighbors_free(struct agent *a)
{
    ports_done(a->neighbors);
}

static struct port *port_find(const struct neighbors *l, uint32_t link)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].link == link)
            return &l->v[i];
    return NULL;
}

/* Takes over what was heard on the link. Returns whether the link was known. */
static bool port_add(struct neighbors *l, const struct netlink *link, struct neighbors *before)
{
    struct port *was = port_find(before, link->index), p = {.link = link->index};
    if (was && (link->carrier || !was->carrier)) {
        p = *was;
        was->v = NULL;
    }
    p.carrier = link->carrier;
    VEC_PUSH(l, p);
    return was != NULL;
}

void neighbors_kernel(struct agent *a, const struct netstate *actual)
{
    struct neighbors now = {0};
    struct lldp_link links[LLDP_LINKS_MAX];
    bool same = true;
    if (!a->opt.lldp)
        return;
    /* Veths last: containers may have thousands. Frames of a member pass through its bond. */
    for (int veths = 0; veths <= 1; veths++) {
        for (size_t i = 0; i < actual->links.n && now.n < LLDP_LINKS_MAX; i++) {
            const struct netlink *l = &actual->links.v[i];
            if ((l->kind == LINK_VETH) != veths || (!nic_is(l) && l->kind != LINK_BOND))
                continue;
            links[now.n] = (struct lldp_link){l->index, l->kind == LINK_OTHER};
            same &= port_add(&now, l, a->neighbors);
        }
    }
    if (!same || now.n != a->neighbors->n)
        a->opt.lldp->listen(a->opt.lldp->ctx, links, now.n);
    ports_done(a->neighbors);
    *a->neighbors = now;
}

void agent_lldp_frame(struct agent *a, uint32_t link, const uint8_t *frame, size_t n)
{
    struct port *p = port_find(a->neighbors, link);
    struct neighbor x = {.heard = agent_now(a)};
    size_t oldest = 0;
    if (!p || !lldp_parse(frame, n, &x.said))
        return;
    for (size_t i = 0; i < p->n; i++) {
        const struct lldp *known = &p->v[i].said;
        if (strcmp(known->chassis, x.said.chassis) == 0 && strcmp(known->port, x.said.port) == 0) {
            p->v[i] = x;
            return;
        }
        oldest = p->v[i].heard < p->v[oldest].heard ? i : oldest;
    }
    if (p->n < NEIGHBORS_MAX)
        VEC_PUSH(p, x);
    else if (x.said.ttl_s)
        p->v[oldest] = x;
}

static struct value *neighbor_value(const struct lldp *x, time_ms age)
{
    char text[IP_TEXT];
    struct value *v = value_map();
    value_set_text(v, "chassis", x->chassis);
    value_set_text(v, "port", x->port);
    value_set_text(v, "system", x->system[0] ? x->system : NULL);
    value_set_text(v, "port_description", x->port_description[0] ? x->port_description : NULL);
    value_set_text(v, "description", x->description[0] ? x->description : NULL);
    value_set_text(v, "address", x->address.family ? ip_format(&x->address, text) : NULL);
    if (x->vlan)
        value_set_int(v, "vlan", x->vlan);
    struct value *vlans = x->vlans_n ? value_set(v, "vlans", value_list()) : NULL;
    for (size_t i = 0; i < x->vlans_n; i++)
        value_add(vlans, value_int(x->vlans[i]));
    value_set_int(v, "ttl_s", x->ttl_s);
    value_set_int(v, "age_s", age / 1000);
    return v;
}

struct value *neighbors_value(const struct agent *a, uint32_t link)
{
    const struct port *p = port_find(a->neighbors, link);
    struct value *list = NULL;
    for (size_t i = 0; p && i < p->n; i++) {
        time_ms age = agent_now(a) - p->v[i].heard;
        if (age / 1000 >= p->v[i].said.ttl_s)
            continue;
        list = list ? list : value_list();
        value_add(list, neighbor_value(&p->v[i].said, age));
    }
    return list;
}
