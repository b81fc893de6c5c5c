/* sweep.c: see conntrack/sweep.h. */
#include <stdlib.h>

#include "netcfg/conntrack/sweep_parts.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/rows/row.h"

struct sweep *sweep_new(void)
{
    return MEM_NEW(struct sweep);
}

void sweep_free(struct sweep *s)
{
    if (s == NULL)
        return;
    map_done_with(&s->flags, free);
    map_done(&s->deleted);
    for (size_t i = 0; i < s->reroutings.n; i++)
        free(s->reroutings.v[i].prefixes.v);
    free(s->reroutings.v);
    free(s->withdrawn.v);
    sweep_nat_done(s);
    free(s);
}

/* --- flags ------------------------------------------------------------------------------------ */

struct flag_key {
    uint8_t zone[2];
    struct ip ip;
};

static struct flag_key key_of(uint16_t zone, const struct ip *ip)
{
    return (struct flag_key){
        {(uint8_t)(zone >> 8), (uint8_t)zone}, ip != NULL ? *ip : (struct ip){0}};
}

void sweep_flag(struct sweep *s, uint16_t zone, const struct ip *ip, unsigned flags)
{
    const struct flag_key key = key_of(zone, ip);
    unsigned *known = map_get(&s->flags, &key, sizeof(key));
    if (known == NULL) {
        known = MEM_NEW(unsigned);
        map_set(&s->flags, &key, sizeof(key), known);
    }
    *known |= flags;
    s->any_flags |= flags;
    s->due = true;
}

void sweep_list_new(struct sweep *s)
{
    struct {
        uint16_t *v;
        size_t n, cap;
    } zones = {0};
    const void *key;
    void *flags;
    for (size_t i = 0; map_each(&s->flags, &i, &key, NULL, &flags);) {
        const uint8_t *zone = ((const struct flag_key *)key)->zone;
        if (!(*(unsigned *)flags & SWEEP_NEW))
            continue;
        *(unsigned *)flags |= SWEEP_LISTED;
        VEC_PUSH(&zones, (uint16_t)(zone[0] << 8 | zone[1]));
    }
    for (size_t i = 0; i < zones.n; i++)
        sweep_flag(s, zones.v[i], NULL, SWEEP_LISTED);
    free(zones.v);
}

unsigned sweep_flags(const struct sweep *s, uint16_t zone, const struct ip *ip)
{
    const struct flag_key key = key_of(zone, ip);
    const unsigned *known = map_get(&s->flags, &key, sizeof(key));
    return known != NULL ? *known : 0;
}

/* --- changes ---------------------------------------------------------------------------------- */

void sweep_note_start(struct sweep *s, const struct netstate *actual)
{
    if (conntrack_is_used(actual))
        s->due = s->everything = true;
    s->after_upgrade = actual->rulesets.n > 0 && !actual->rulesets.v[0].intact;
    for (const struct netelement *e = actual->elements.v; e < VEC_END(&actual->elements); e++)
        if (e->part == PART_FIREWALL && e->set == FW_ARRIVED)
            sweep_firewall_added(s, e, actual, actual);
}

void sweep_note_plan(struct sweep *s, const struct plan *plan, const struct netstate *actual,
    const struct netstate *desired)
{
    s->after_upgrade &= conntrack_is_used(desired);
    for (const struct kop *op = plan->v; op < VEC_END(plan); op++) {
        if (op->type != KOP_ELEMENT_ADD && op->type != KOP_ELEMENT_DELETE)
            continue;
        const struct netelement *e = &op->element;
        if (e->part == PART_NAT)
            sweep_nat_note_switch(s, op);
        /* After a flush or an upgrade, the table may have entries of unknown rules. */
        if (!conntrack_is_used(actual) && conntrack_is_used(desired))
            s->due = s->everything = s->after_gap = true;
        else if (e->part == PART_EXIT)
            sweep_nat_note(s, e, kop_adds(op) ? desired : actual);
        else if (e->part == PART_BALANCER)
            sweep_balancer_note(s, e);
        else if (e->part == PART_FIREWALL && kop_adds(op))
            sweep_firewall_added(s, e, actual, desired);
        else if (e->part == PART_FIREWALL)
            sweep_firewall_removed(s, op, actual);
    }
}

void sweep_note_release(struct sweep *s, uint16_t zone, const struct ip *ip)
{
    sweep_flag(s, zone, ip, SWEEP_RELEASED);
}

void sweep_note_rerouting(struct sweep *s, uint16_t zone, const struct rerouted_prefixes *l)
{
    const struct rerouting copy = {zone, {mem_dup(l->v, l->n * sizeof(*l->v)), l->n, l->n}};
    VEC_PUSH(&s->reroutings, copy);
    s->due = true;
}

void sweep_note_departure(struct sweep *s, uint16_t zone, const struct ip *ip)
{
    sweep_flag(s, zone, ip, SWEEP_DEPARTED);
}

void sweep_note_arrival(struct sweep *s, uint16_t zone, const struct ip *ip)
{
    sweep_flag(s, zone, ip, SWEEP_MOVED_IN);
}

void sweep_note_deletion(struct sweep *s, const struct sweep_port *port)
{
    map_set(&s->deleted, &port->id, sizeof(port->id), s);
    map_set(&s->deleted, &port->mac, sizeof(port->mac), s);
    for (size_t i = 0; i < ARRAY_LEN(port->ips); i++)
        map_set(&s->deleted, &port->ips[i], sizeof(port->ips[i]), s);
    s->due = true;
}

bool sweep_is_due(const struct sweep *s)
{
    return s->due;
}

/* --- connections ------------------------------------------------------------------------------ */

/* Zone 0 is shared with the host, where the address may be that of another network. */
static bool is_released(const struct sweep *s, const struct connection *c)
{
    unsigned flags = sweep_flags(s, c->zone, &c->client.ip) |
                     sweep_flags(s, c->zone, &c->server.ip);
    return flags & SWEEP_RELEASED && (c->zone != 0 || c->labels & FW_BITS);
}

static bool has_moved(const struct rerouted_prefixes *l, const struct ip *ip)
{
    const struct rerouted_prefix *longest = NULL;
    for (const struct rerouted_prefix *p = l->v; p < VEC_END(l); p++)
        if ((longest == NULL || p->prefix.len > longest->prefix.len) &&
            prefix_contains(&p->prefix, ip))
            longest = p;
    return longest != NULL && longest->has_moved;
}

static bool is_rerouted(const struct sweep *s, const struct connection *c)
{
    for (const struct rerouting *r = s->reroutings.v; r < VEC_END(&s->reroutings); r++)
        if (r->zone == c->zone &&
            (has_moved(&r->prefixes, &c->client.ip) || has_moved(&r->prefixes, &c->server.ip)))
            return true;
    return false;
}

/* The clients of a target whose port is deleted get a reset, like those of a removed one. */
static bool resets_client(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit)
{
    struct connection_edit reset = *edit;
    if (sweep_flags(s, c->zone, &c->client.ip) & SWEEP_RELEASED ||
        !sweep_balancer_visit(s, c, &reset) || reset.resets_in == NULL)
        return false;
    *edit = reset;
    return true;
}

static void visit(const void *sweep, const struct connection *c, struct connection_edit *edit)
{
    if (is_released(sweep, c) && resets_client(sweep, c, edit))
        return;
    if (is_released(sweep, c) || is_rerouted(sweep, c))
        edit->action = CONNECTION_DELETE;
    else
        sweep_nat_visit(sweep, c, edit);
    if (edit->action == CONNECTION_KEEP)
        sweep_firewall_visit(sweep, c, edit);
}

struct connection_visitor sweep_prepare(struct sweep *s, const struct netstate *actual)
{
    sweep_nat_prepare(s, actual);
    sweep_firewall_prepare(s, actual);
    return (struct connection_visitor){visit, s};
}
