/* neighbors.c: see neighbors.h. Needs no timer: expired entries are skipped on reading.  */
#include "agent/probe/neighbors.h"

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
    bool has_new; /* until neighbors_take_new */
    struct neighbor *v;
    size_t n, cap;
};

struct neighbors {
    struct port *v;
    size_t n, cap;
    uint64_t changes;
};

static void ports_done(struct neighbors *l)
{
    for (size_t i = 0; i < l->n; i++)
        free(l->v[i].v);
    free(l->v);
}

static void neighbors_free(struct agent *a)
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

/* Keeps the link's neighbors unless it lost its carrier. Returns whether the link was known. */
static bool port_add(struct neighbors *l, const struct netif *link, struct neighbors *before)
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

/* Frames of a member pass through its bond. */
static bool has_neighbors(const struct netif *l)
{
    return nic_is(l) || l->kind == LINK_BOND;
}

static bool has_lost_carrier(const struct neighbors *l, const struct netstate *actual)
{
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netif *link = &actual->links.v[i];
        if (link->carrier || !has_neighbors(link))
            continue;
        const struct port *p = port_find(l, link->index);
        if (p && p->carrier)
            return true;
    }
    return false;
}

void neighbors_kernel(struct agent *a, const struct netstate *actual)
{
    struct lldp_link links[LLDP_LINKS_MAX];
    bool same = true;
    if (!a->opt.lldp)
        return;
    /* A frame that is still queued would bring back the neighbor of a pulled cable. */
    if (has_lost_carrier(a->neighbors, actual))
        a->opt.lldp->receive(a->opt.lldp->ctx);
    struct neighbors now = {.changes = a->neighbors->changes};
    /* Veths last: containers may have thousands. */
    for (int veths = 0; veths <= 1; veths++) {
        for (size_t i = 0; i < actual->links.n && now.n < LLDP_LINKS_MAX; i++) {
            const struct netif *l = &actual->links.v[i];
            if ((l->kind == LINK_VETH) != veths || !has_neighbors(l))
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

static bool is_current(const struct neighbor *x, time_ms now)
{
    return (now - x->heard) / 1000 < x->said.ttl_s;
}

/* The entry of this sender, else a new one, else the oldest. NULL: there is nothing to store. */
static struct neighbor *entry_for(struct port *p, const struct lldp *said)
{
    size_t oldest = 0;
    for (size_t i = 0; i < p->n; i++) {
        const struct lldp *known = &p->v[i].said;
        if (strcmp(known->chassis, said->chassis) == 0 && strcmp(known->port, said->port) == 0)
            return &p->v[i];
        oldest = p->v[i].heard < p->v[oldest].heard ? i : oldest;
    }
    if (!said->ttl_s)
        return NULL;
    if (p->n == NEIGHBORS_MAX)
        return &p->v[oldest];
    VEC_PUSH(p, (struct neighbor){0});
    return &p->v[p->n - 1];
}

void agent_lldp_frame(struct agent *a, uint32_t link, const uint8_t *frame, size_t n)
{
    struct port *p = port_find(a->neighbors, link);
    struct neighbor x = {.heard = agent_now(a)};
    struct neighbor *entry = p && lldp_parse(frame, n, &x.said) ? entry_for(p, &x.said) : NULL;
    if (!entry)
        return;
    /* One that displaces another is not new: on a crowded segment, every frame would be. */
    if (is_current(entry, x.heard) != is_current(&x, x.heard)) {
        p->has_new |= x.said.ttl_s != 0;
        a->neighbors->changes++;
    }
    *entry = x;
}

uint64_t neighbors_changes(const struct agent *a)
{
    return a->neighbors->changes;
}

bool neighbors_take_new(struct agent *a, uint32_t link)
{
    struct port *p = port_find(a->neighbors, link);
    bool has_new = p && p->has_new;
    if (p)
        p->has_new = false;
    return has_new;
}

size_t neighbors_of(const struct agent *a, uint32_t link, const struct lldp *ret[NEIGHBORS_MAX])
{
    const struct port *p = port_find(a->neighbors, link);
    size_t n = 0;
    for (size_t i = 0; p && i < p->n; i++)
        if (is_current(&p->v[i], agent_now(a)))
            ret[n++] = &p->v[i].said;
    return n;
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
        if (!is_current(&p->v[i], agent_now(a)))
            continue;
        list = list ? list : value_list();
        value_add(list, neighbor_value(&p->v[i].said, age));
    }
    return list;
}

const struct component neighbors_component = {
    .state_bytes = sizeof(struct neighbors),
    .done = neighbors_free,
    .survives_leave = true,
};
