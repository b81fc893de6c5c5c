/* router_exit_filter.c: the nftables elements of a router's exit (nftables/part_exit.h).
 *
 * The kernel refuses a whole transaction for one duplicate key or overlapping prefix. Rules refuse
 * those too, but concurrent edits can produce them; the first one counts. */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/guest_route.h"
#include "netcfg/kinds/router_exit_parts.h"
#include "netcfg/nftables/part_exit.h"

struct network { /* an overlay of the router that has its switch here */
    const char *bridge;
    struct prefix subnet;
};

struct filter {
    const struct exit_site *s;
    struct {
        struct network *v;
        size_t n, cap;
    } networks;
    struct {
        struct prefix *v;
        size_t n, cap;
    } sources; /* their subnets, and the prefixes behind guests */
    struct {
        const char **v;
        size_t n, cap;
    } entrances; /* the links by which packets enter the VRF */
    struct map keys;
    struct {
        struct router_forward *v;
        size_t n, cap;
    } ranges; /* the forwards of port ranges so far */
};

static void network_add(struct filter *f, const char *bridge, const struct prefix *subnet)
{
    for (size_t i = 0; i < f->networks.n; i++)
        if (prefix_contains(&f->networks.v[i].subnet, &subnet->ip) ||
            prefix_contains(subnet, &f->networks.v[i].subnet.ip))
            return;
    VEC_PUSH(&f->networks, ((struct network){bridge, *subnet}));
    VEC_PUSH(&f->sources, *subnet);
}

static void routes_find(struct filter *f)
{
    struct guest_routes l;
    guest_routes_of(f->s->r->in, f->s->router, &l);
    for (size_t i = 0; i < l.n; i++)
        if (l.v[i].is_outermost)
            VEC_PUSH(&f->sources, l.v[i].prefix);
    guest_routes_done(&l);
}

static void links_find(struct filter *f)
{
    const struct exit_site *s = f->s;
    const struct object *o;
    struct prefix subnet;
    for (size_t i = 0; (o = router_each_overlay(s->r->in, s->router, &i));) {
        const struct netif *bridge = render_find(s->r, o->name);
        if (bridge == NULL || !ID_EQ(&bridge->owner, &o->id))
            continue;
        VEC_PUSH(&f->entrances, o->name);
        for (uint8_t family = 4; family <= 6; family += 2)
            if (overlay_subnet(o, family, &subnet))
                network_add(f, o->name, &subnet);
    }
    if (s->has_veth)
        VEC_PUSH(&f->entrances, s->inner);
    if (s->has_transit)
        VEC_PUSH(&f->entrances, s->transit);
}

/* --- elements of the exit --------------------------------------------------------------------- */

static struct netelement row_of(const struct filter *f, struct element e)
{
    e.part = PART_EXIT;
    e.link = f->s->inner;
    e.owner = &f->s->router->id;
    return element_row(&e);
}

static void add(struct filter *f, struct element e)
{
    struct netelement row = row_of(f, e);
    uint8_t key[1 + ELEMENT_KEY_BYTES] = {row.set};
    memcpy(key + 1, row.key, sizeof(row.key));
    if (map_set(&f->keys, key, sizeof(key), f) == NULL)
        VEC_PUSH(&f->s->r->out->elements, row);
}

const struct ip *exit_own_address(const struct exit_site *s, uint8_t family)
{
    for (size_t i = 0; i < s->addresses.n; i++)
        if (s->addresses.v[i].ip.family == family)
            return &s->addresses.v[i].ip;
    return NULL;
}

static void add_ends(struct filter *f)
{
    const struct exit_site *s = f->s;
    add(f, (struct element){.set = EXIT_INNER_ENDS, .key = {datum_name(s->inner)}});
    if (s->x.type == EXIT_HOST)
        add(f, (struct element){.set = EXIT_HOST_ENDS, .key = {datum_name(s->outer)}});
    else
        add(f, (struct element){.set = EXIT_SWITCH_ENDS, .key = {datum_name(s->inner)}});
    if (exit_closes_host_networks(s->router))
        add(f, (struct element){.set = EXIT_CLOSED_ENDS,
                   .key = {datum_name(s->x.type == EXIT_HOST ? s->outer : s->inner)}});
    if (s->is_active && !s->x.nat)
        add(f, (struct element){.set = EXIT_ROUTED_ENDS, .key = {datum_name(s->inner)}});
}

static void add_sources(struct filter *f)
{
    const struct exit_site *s = f->s;
    const struct datum inner = datum_name(s->inner);
    for (size_t i = 0; i < f->sources.n; i++) {
        const struct prefix *p = &f->sources.v[i];
        add(f, (struct element){
                   .set = exit_set_of(EXIT_SUBNETS, &p->ip), .key = {inner, datum_prefix(p)}});
    }
    for (size_t i = 0; i < s->addresses.n; i++) {
        const struct ip *ip = &s->addresses.v[i].ip;
        add(f,
            (struct element){.set = exit_set_of(EXIT_ADDRESSES, ip), .key = {inner, datum_ip(ip)}});
        if (s->x.nat) /* the first of each family */
            add(f, (struct element){
                       .set = exit_set_of(EXIT_SNAT, ip), .key = {inner}, .data = {datum_ip(ip)}});
    }
}

/* --- forwards --------------------------------------------------------------------------------- */

static struct datum protocol_of(const struct router_forward *w)
{
    return datum_number(w->type == FORWARD_TCP ? IPPROTO_TCP : IPPROTO_UDP);
}

static void add_target(
    struct filter *f, const struct router_forward *w, const char *link, const struct ip *address)
{
    if (w->type == FORWARD_ADDRESS)
        add(f, (struct element){.set = exit_set_of(EXIT_FLOAT_IN, address),
                   .key = {datum_name(link), datum_ip(address)},
                   .data = {datum_ip(&w->to)}});
    else if (forward_is_range(w))
        add(f, (struct element){.set = exit_set_of(EXIT_RANGES, address),
                   .key = {datum_name(link), datum_ip(address), protocol_of(w),
                       datum_range(w->port, w->port_last)},
                   .data = {datum_ip(&w->to)}});
    else
        add(f,
            (struct element){.set = exit_set_of(EXIT_PORTS, address),
                .key = {datum_name(link), datum_ip(address), protocol_of(w), datum_number(w->port)},
                .data = {datum_ip(&w->to), datum_number(w->to_port)}});
}

static void add_hairpin(struct filter *f, const struct network *target, const struct ip *source)
{
    for (size_t i = 0; i < f->sources.n; i++)
        if (f->sources.v[i].ip.family == source->family)
            add(f, (struct element){.set = exit_set_of(EXIT_HAIRPIN, source),
                       .key = {datum_name(target->bridge), datum_prefix(&f->sources.v[i])},
                       .data = {datum_ip(source)}});
}

static void forward_on_switch(struct filter *f, const struct router_forward *w,
    const struct network *target, const struct ip *own)
{
    for (size_t i = 0; i < f->entrances.n; i++)
        add_target(f, w, f->entrances.v[i], &w->address);
    add_hairpin(f, target, own);
    exit_add_hairpin(f->s, w);
    if (w->type == FORWARD_ADDRESS)
        add(f, (struct element){.set = exit_set_of(EXIT_FLOAT_OUT, own),
                   .key = {datum_name(f->s->inner), datum_ip(&w->to)},
                   .data = {datum_ip(&w->address)}});
}

/* Whether two elements for ports of the host have one in common. */
static bool share_host_port(const struct netelement *a, const struct netelement *b)
{
    const struct datum x = element_field(a, 1), y = element_field(b, 1);
    return element_field(a, 0).number == element_field(b, 0).number && x.number <= y.last_number &&
           y.number <= x.last_number;
}

/* The host's ports are shared by all routers. */
bool exit_publish_port(
    const struct exit_site *s, const struct router_forward *w, const struct ip *own)
{
    struct netstate *out = s->r->out;
    unsigned ports = exit_set_of(EXIT_PUBLISHED, own);
    unsigned ranges = exit_set_of(EXIT_PUBLISHED_RANGES, own);
    const struct netelement row = element_row(
        &(struct element){PART_EXIT, forward_is_range(w) ? ranges : ports, s->inner, &s->router->id,
            .key = {protocol_of(w), datum_range(w->port, w->port_last)}, .data = {datum_ip(own)}});
    for (const struct netelement *e = out->elements.v; e < VEC_END(&out->elements); e++)
        if (e->part == PART_EXIT && (e->set == ports || e->set == ranges) &&
            share_host_port(e, &row))
            return false;
    VEC_PUSH(&out->elements, row);
    return true;
}

static void forward_on_host(struct filter *f, const struct router_forward *w, const struct ip *own)
{
    const struct exit_site *s = f->s;
    if (w->type != FORWARD_ADDRESS &&
        exit_forward_is_on(s->r->in, s->router, w, s->r->host->node) &&
        exit_publish_port(s, w, own))
        add_target(f, w, s->inner, own);
}

/* false: it overlaps an earlier range of the router. */
static bool range_add(struct filter *f, const struct router_forward *w)
{
    for (const struct router_forward *x = f->ranges.v; x < VEC_END(&f->ranges); x++)
        if (x->to.family == w->to.family && ip_cmp(&x->address, &w->address) == 0 &&
            forward_ports_overlap(x, w))
            return false;
    VEC_PUSH(&f->ranges, *w);
    return true;
}

static void add_forward(struct filter *f, const struct router_forward *w)
{
    const struct ip *own = exit_own_address(f->s, w->to.family);
    size_t i = 0;
    while (i < f->networks.n && !prefix_contains(&f->networks.v[i].subnet, &w->to))
        i++;
    if (own == NULL || i == f->networks.n || (forward_is_range(w) && !range_add(f, w)))
        return;
    if (f->s->x.type == EXIT_HOST)
        forward_on_host(f, w, own);
    else
        forward_on_switch(f, w, &f->networks.v[i], own);
}

/* --- all -------------------------------------------------------------------------------------- */

void exit_render_filter(const struct exit_site *s)
{
    struct filter f = {.s = s};
    struct router_forward w;
    links_find(&f);
    routes_find(&f);
    if (s->has_veth) {
        add_ends(&f);
        add_sources(&f);
    }
    for (size_t i = 0; s->is_active && router_each_open_forward(s->r->in, s->router, &i, &w);)
        add_forward(&f, &w);
    free(f.networks.v);
    free(f.sources.v);
    free(f.entrances.v);
    free(f.ranges.v);
    map_done(&f.keys);
}
