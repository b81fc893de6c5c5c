/* firewall_lists.c: see firewall_lists.h.
 *
 * A list has the layers that depend on its network, followed by those that all networks share.
 * These elements belong to no interface, so their `link` is a tag: a hash of what they stand for.
 */
#include "netcfg/kinds/firewall_lists.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/ip_step.h"
#include "base/mem.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router.h"
#include "netcfg/kinds/port_firewall.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/rows/row.h"

struct list {
    struct firewall_lists *all;
    const struct object *firewall; /* NULL: it is empty */
    enum firewall_direction direction;
    const struct firewall_network *network; /* NULL: the part that all networks share */
    uint64_t hash;
};

/* --- tags and numbers ------------------------------------------------------------------------- */

/* No object has a name that begins with an underscore. */
static struct firewall_tag tag_of(uint64_t hash)
{
    struct firewall_tag tag;
    snprintf(tag.s, sizeof(tag.s), "_%014" PRIx64, hash >> 8);
    return tag;
}

static uint64_t hash_number(uint64_t hash, uint64_t n)
{
    return map_hash(hash, &n, sizeof(n));
}

static uint64_t hash_object(uint64_t hash, const struct object *o)
{
    return o != NULL ? map_hash(hash, o->id.b, ID_BYTES) : hash;
}

static struct firewall_tag members_tag(
    const struct object *firewall, const struct firewall_network *network)
{
    return tag_of(hash_object(network->key, firewall));
}

struct firewall_tag firewall_rule_tag(
    const struct object *firewall, enum firewall_direction d, const struct firewall_rule *rule)
{
    struct buf text = BUF_INIT;
    firewall_rule_text(rule, d, &text);
    uint64_t hash = map_hash(hash_object(d, firewall), text.p, text.n);
    buf_done(&text);
    return tag_of(hash);
}

/* A layer keeps its number, and so its counters, when others come and go. */
static uint32_t new_layer(struct firewall_lists *all, uint64_t hash)
{
    uint32_t n = (uint32_t)hash;
    while (n == 0 || map_set(&all->layers, &n, sizeof(n), all) != NULL)
        n++;
    return n;
}

/* --- layers ----------------------------------------------------------------------------------- */

static void render_match(const struct list *l, uint32_t layer, const struct firewall_match *m,
    struct datum peers, struct firewall_tag *tags)
{
    struct firewall_rule rule;
    unsigned set = m->type == MATCH_ANY       ? FW_RULES_ANY
                   : m->type == MATCH_MEMBERS ? FW_RULES_MEMBERS
                   : m->prefix.ip.family == 4 ? FW_RULES4
                                              : FW_RULES6;
    if (tags[m->rule].s[0] == '\0' &&
        firewall_each_rule(l->firewall, l->direction, &(size_t){m->rule}, &rule))
        tags[m->rule] = firewall_rule_tag(l->firewall, l->direction, &rule);
    struct element e = {PART_FIREWALL, set, tags[m->rule].s, &l->firewall->id,
        .key = {datum_number(layer),
            datum_range(m->protocol, m->protocol ? m->protocol : UINT8_MAX),
            datum_range(m->first, m->last), peers}};
    element_add(l->all->r->out, &e);
}

struct address_run {
    const struct firewall_match *first;
    struct datum peers;
};

static bool run_continues(const struct address_run *run, const struct firewall_match *m)
{
    struct ip next = run->peers.last_ip;
    ip_step(&next, true);
    return ip_cmp(&next, &m->prefix.ip) == 0;
}

/* The matches of one layer, by ascending address. An exception leaves up to 128 adjacent prefixes.
 * They become one element, because the kernel rewrites the whole set for each that it deletes. */
static void render_matches(const struct list *l, uint32_t layer, const struct firewall_match *v,
    size_t n, struct firewall_tag *tags)
{
    struct map runs = MAP_INIT; /* the latest of each rule and service */
    struct address_run *run;
    for (const struct firewall_match *m = v; m < ARRAY_END(v, n); m++) {
        const struct datum peers = m->prefix.ip.family ? datum_prefix(&m->prefix)
                                                       : (struct datum){0};
        const size_t key[] = {m->rule, m->protocol, m->first, m->last};
        if (!m->is_split) {
            render_match(l, layer, m, peers, tags);
        } else if ((run = map_get(&runs, key, sizeof(key))) == NULL) {
            map_set(
                &runs, key, sizeof(key), mem_dup(&(struct address_run){m, peers}, sizeof(*run)));
        } else if (run_continues(run, m)) {
            run->peers.last_ip = peers.last_ip;
        } else {
            render_match(l, layer, run->first, run->peers, tags);
            *run = (struct address_run){m, peers};
        }
    }
    for (size_t i = 0; map_each(&runs, &i, NULL, NULL, (void **)&run);)
        render_match(l, layer, run->first, run->peers, tags);
    map_done_with(&runs, free);
}

static void render_next(const struct list *l, uint32_t layer, uint32_t next,
    struct firewall_tag tag, struct netstate *to)
{
    element_add(
        to, &(struct element){PART_FIREWALL, FW_NEXT, tag.s, l->firewall ? &l->firewall->id : NULL,
                .key = {datum_number(layer)}, .data = {datum_number(next)}});
}

static uint32_t layer_of(const struct list *l, const struct firewall_match *m)
{
    uint64_t hash = hash_number(l->hash, (uint64_t)m->type << 8 | m->depth);
    return new_layer(l->all, hash_object(hash, m->members));
}

/* Renders the matches from number `first` on in front of the layer `next`, and returns the first
 * layer. */
static uint32_t render_layers(const struct list *l, const struct firewall_table *t, size_t first,
    uint32_t next, struct firewall_tag *tags)
{
    for (size_t end = t->n; end > first;) {
        const struct firewall_match *last = &t->v[end - 1];
        uint32_t layer = layer_of(l, last);
        struct firewall_tag tag = last->members ? members_tag(last->members, l->network)
                                                : tag_of(hash_number(l->hash, layer));
        render_next(l, layer, next, tag, l->all->r->out);
        if (last->members != NULL)
            render_next(l, layer, next, tag, &l->all->groups);
        while (end > first && firewall_same_layer(&t->v[end - 1], last))
            end--;
        render_matches(l, layer, &t->v[end], (size_t)(last - &t->v[end]) + 1, tags);
        next = layer;
    }
    return next;
}

/* The first layer of a network's list is that of the overlays, even if it is empty: a port refers
 * to it, and is not touched when rules change. */
static uint32_t render_list(const struct list *l, uint32_t next)
{
    struct firewall_table t = {0};
    size_t overlays = 0, rules = 0;
    if (l->firewall != NULL)
        t = firewall_table_of(l->all->r->in, l->firewall, l->direction, l->network);
    for (size_t i = 0; i < t.n; i++)
        rules = t.v[i].rule >= rules ? t.v[i].rule + 1 : rules;
    struct firewall_tag *tags = mem_alloc((rules + 1) * sizeof(*tags));
    uint32_t head = l->network != NULL ? new_layer(l->all, l->hash) : 0;
    while (overlays < t.n && t.v[overlays].type == MATCH_OVERLAY &&
           firewall_same_layer(&t.v[0], &t.v[overlays]))
        overlays++;
    if (overlays > 0)
        render_matches(l, head, t.v, overlays, tags);
    next = render_layers(l, &t, overlays, next, tags);
    if (head != 0)
        render_next(l, head, next, tag_of(l->hash), l->all->r->out);
    free(tags);
    free(t.v);
    return head != 0 ? head : next;
}

static uint32_t render_once(const struct list *l, uint32_t next)
{
    uint32_t *head = map_get(&l->all->heads, &l->hash, sizeof(l->hash));
    if (head == NULL) {
        head = MEM_NEW(uint32_t);
        *head = render_list(l, next);
        map_set(&l->all->heads, &l->hash, sizeof(l->hash), head);
    }
    return *head;
}

uint32_t firewall_list(struct firewall_lists *all, const struct object *firewall,
    enum firewall_direction d, const struct firewall_network *network, uint16_t vlan)
{
    const struct list shared = {all, firewall, d, NULL, hash_object(d, firewall)};
    const struct list own = {
        all, firewall, d, network, hash_number(hash_number(shared.hash, network->key), vlan)};
    if (render_has_networks(all->r))
        return render_once(&own, render_once(&shared, 0));
    const struct firewall_tag tag = tag_of(own.hash);
    const struct netelement *head = (const void *)rows_each_on(
        all->r->host->scope->desired, ROW_ELEMENT, tag.s, &(size_t){0});
    return head != NULL ? element_field(head, 0).number : 0;
}

void firewall_render_shared(
    const struct intent *in, const struct object *firewall, struct netstate *to)
{
    struct renderer r = {.in = in, .out = to};
    struct firewall_lists all = {.r = &r};
    for (enum firewall_direction d = FIREWALL_IN; d <= FIREWALL_OUT; d++)
        if (d == FIREWALL_IN || value_get(firewall->spec, "out") != NULL)
            render_once(&(struct list){&all, firewall, d, NULL, hash_object(d, firewall)}, 0);
    firewall_lists_done(&all);
}

/* --- members ---------------------------------------------------------------------------------- */

void firewall_add_shared(struct netstate *to, struct element shared)
{
    shared.link = "";
    struct netelement e = element_row(&shared);
    snprintf(e.link, sizeof(e.link), "%s", tag_of(map_hash(e.set, e.key, sizeof(e.key))).s);
    VEC_PUSH(&to->elements, e);
}

static void render_addresses_of(struct renderer *r, const struct object *port,
    const struct object *firewall, struct datum layer)
{
    const struct object *overlay = firewall_overlay_of(r->in, port);
    struct element e = {PART_FIREWALL, .owner = &firewall->id, .key = {layer}};
    struct ip ips[FIREWALL_MEMBER_IPS_MAX];
    struct mac mac;
    for (size_t i = 0, n = firewall_member_ips(r->in, port, ips); i < n; i++) {
        e.set = ips[i].family == 4 ? FW_MEMBERS4 : FW_MEMBERS6;
        e.key[1] = datum_ip(&ips[i]);
        firewall_add_shared(r->out, e);
    }
    /* The MAC address of a port with routes would also admit the addresses behind it. */
    if (!port_guest_mac(port, &mac) || port_has_routes(port))
        return;
    e.set = overlay_is_routed(overlay) ? FW_ROUTED_MACS : FW_MEMBER_MACS;
    e.key[1] = datum_mac(&mac);
    e.key[2] = datum_name(overlay != NULL ? overlay->name : "");
    firewall_add_shared(r->out, e);
}

void firewall_render_members(struct firewall_lists *all)
{
    struct renderer *r = all->r;
    const struct netstate *groups = render_has_networks(r) ? &all->groups : r->host->scope->desired;
    const struct object *port;
    netstate_sort(&all->groups);
    for (size_t i = 0; groups->elements.n > 0 && (port = intent_each(r->in, KIND_PORT, &i));) {
        const struct port_firewalls l = port_firewalls_of(r->in, port);
        if (l.n == 0)
            continue;
        const struct firewall_network network = firewall_network_of_port(r->in, port);
        for (size_t k = 0; k < l.n; k++) {
            const struct firewall_tag tag = members_tag(l.v[k], &network);
            ROWS_OF_LINK(groups->elements, e, tag.s)
            render_addresses_of(r, port, l.v[k], element_field(&groups->elements.v[e], 0));
        }
    }
}

void firewall_lists_done(struct firewall_lists *all)
{
    map_done(&all->layers);
    map_done_with(&all->heads, free);
    netstate_done(&all->groups);
}
