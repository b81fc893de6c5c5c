/* topology_graph.c: see query/topology_graph.h.
 *
 * LLDP comes first: a NIC with one neighbor has a cable to it, and NICs with several share a
 * segment on a switch that floods LLDP. Of the other NICs, those share a segment that have each
 * other's addresses in their tables. One direction is not enough, since it may be a stale entry. */
#include "agent/query/topology_graph.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/query/topology_inner.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/yield.h"

static int address_cmp(const void *x, const void *y)
{
    return memcmp(x, y, sizeof(struct mac));
}

void topology_sample(struct mac *v, size_t n, const struct mac *own, struct value *ret)
{
    size_t distinct = 0, below = 0;
    char text[MAC_TEXT];
    if (n > 1)
        qsort(v, n, sizeof(*v), address_cmp);
    for (size_t i = 0; i < n; i++) {
        if (distinct && address_cmp(&v[distinct - 1], &v[i]) == 0)
            continue;
        below += address_cmp(&v[i], own) < 0;
        v[distinct++] = v[i];
    }
    size_t first = distinct > TOPOLOGY_SAMPLE_MAX ? distinct + below - TOPOLOGY_SAMPLE_MAX / 2 : 0;
    for (size_t i = 0; i < distinct && i < TOPOLOGY_SAMPLE_MAX; i++)
        value_add(ret, value_text(mac_format(&v[(first + i) % distinct], text)));
}

struct topology *topology_new(uint64_t seed)
{
    struct topology *t = MEM_NEW(struct topology);
    t->seed = seed;
    return t;
}

void topology_free(struct topology *t)
{
    TOPOLOGY_EACH(t, x)
    {
        free(x->neighbors.v);
        free(x->own.v);
        free(x->heard.v);
    }
    for (size_t i = 0; i < t->n; i++) {
        free(t->v[i]->v);
        free(t->v[i]);
    }
    free(t->v);
    free(t);
}

/* --- reading reports -------------------------------------------------------------------------- */

#define TEXT_READ(from, member, ret) cabling_text(value_get_text(from, member), ret, sizeof(ret))

static bool address_read(const struct value *v, struct mac *ret)
{
    return value_is(v, VALUE_TEXT) && mac_parse(v->s, ret) == 0 && mac_is_unicast(ret);
}

static void macs_read(const struct value *list, size_t *room, struct topology_macs *ret)
{
    struct mac mac;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && *room; i++, --*room)
        if (address_read(list->v[i], &mac))
            VEC_PUSH(ret, mac);
}

static void neighbors_read(const struct value *list, size_t *room, struct topology_nic *ret)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && *room; i++, --*room) {
        struct topology_neighbor x = {0};
        const char *address = value_get_text(list->v[i], "address");
        TEXT_READ(list->v[i], "chassis", x.chassis);
        TEXT_READ(list->v[i], "port", x.port);
        TEXT_READ(list->v[i], "system", x.system);
        if (address && ip_parse(address, &x.address) < 0)
            x.address = (struct ip){0};
        if (x.chassis[0] && x.port[0])
            VEC_PUSH(&ret->neighbors, x);
    }
}

static struct topology_nic *nic_named(const struct topology_node *node, const char *name)
{
    for (size_t i = 0; i < node->n; i++)
        if (strcmp(node->v[i].name, name) == 0)
            return &node->v[i];
    return NULL;
}

void topology_add(
    struct topology *t, const char *name, const char *rack, const struct value *report)
{
    struct topology_node *node = MEM_NEW(struct topology_node);
    const struct value *nics = value_get(report, "nics");
    size_t macs = TOPOLOGY_MACS_MAX, neighbors = TOPOLOGY_NEIGHBORS_MAX;
    snprintf(node->name, sizeof(node->name), "%s", name);
    cabling_text(rack, node->rack, sizeof(node->rack));
    node->responded = report != NULL;
    address_read(value_get(report, "chassis"), &node->chassis);
    for (size_t i = 0; value_is(nics, VALUE_LIST) && i < nics->n && i < TOPOLOGY_NICS_MAX; i++) {
        const struct value *v = nics->v[i];
        struct topology_nic x = {.node = node,
            .link = value_get_bool(v, "link", false),
            .is_management = value_get_bool(v, "management", false)};
        TEXT_READ(v, "name", x.name);
        TEXT_READ(v, "bond", x.bond);
        TEXT_READ(v, "role", x.role);
        if (!x.name[0] || nic_named(node, x.name) || !address_read(value_get(v, "mac"), &x.mac))
            continue;
        if (x.link) {
            neighbors_read(value_get(v, "neighbors"), &neighbors, &x);
            macs_read(value_get(v, "own"), &macs, &x.own);
            macs_read(value_get(v, "heard"), &macs, &x.heard);
        }
        VEC_PUSH(node, x);
    }
    VEC_PUSH(t, node);
}

/* --- sets and owners -------------------------------------------------------------------------- */

static struct topology_set *root_of(struct topology_set *s)
{
    while (s->parent) {
        s->parent = s->parent->parent ? s->parent->parent : s->parent;
        s = s->parent;
    }
    return s;
}

static void unite(struct topology_set *x, struct topology_set *y)
{
    x = root_of(x);
    y = root_of(y);
    if (x != y)
        x->parent = y;
}

static char ambiguous; /* the owner of an address that several claim */

static void owner_set(struct map *m, const struct mac *mac, void *owner)
{
    const void *before = map_get(m, mac, sizeof(*mac));
    map_set(m, mac, sizeof(*mac), before && before != owner ? &ambiguous : owner);
}

static void *owner_of(const struct map *m, const struct mac *mac)
{
    void *owner = map_get(m, mac, sizeof(*mac));
    return owner == &ambiguous ? NULL : owner;
}

/* --- LLDP ------------------------------------------------------------------------------------- */

struct directory {
    struct map nodes, nics; /* by MAC address */
    struct map silent;      /* by name */
};

/* kard and lldpd use the address of a NIC as the chassis ID. The port ID is the name of the NIC, or
 * with lldpd its address. */
static void identify(const struct directory *d, struct topology_neighbor *x)
{
    struct mac mac;
    if (mac_parse(x->port, &mac) == 0)
        x->nic = owner_of(&d->nics, &mac);
    if (x->nic)
        x->node = x->nic->node;
    else if (mac_parse(x->chassis, &mac) == 0 && (x->node = owner_of(&d->nodes, &mac)))
        x->nic = nic_named(x->node, x->port);
    else
        x->node = map_get_str(&d->silent, x->system);
    if (x->nic && !x->nic->link)
        x->nic = NULL;
}

static void neighbors_identify(struct topology *t)
{
    const struct map empty = MAP_INIT_SEEDED(t->seed);
    struct directory d = {empty, empty, empty};
    for (size_t i = 0; i < t->n; i++) {
        if (!t->v[i]->responded)
            map_set_str(&d.silent, t->v[i]->name, t->v[i]);
        else if (mac_is_unicast(&t->v[i]->chassis))
            owner_set(&d.nodes, &t->v[i]->chassis, t->v[i]);
    }
    TOPOLOGY_EACH(t, x)
    {
        owner_set(&d.nodes, &x->mac, x->node);
        owner_set(&d.nics, &x->mac, x);
    }
    TOPOLOGY_EACH(t, x)
    {
        for (size_t i = 0; i < x->neighbors.n; i++) {
            identify(&d, &x->neighbors.v[i]);
            if (x->neighbors.v[i].nic)
                unite(&x->by_lldp, &x->neighbors.v[i].nic->by_lldp);
        }
    }
    map_done(&d.nodes);
    map_done(&d.nics);
    map_done(&d.silent);
}

static void cables_find(struct topology *t)
{
    TOPOLOGY_EACH(t, x)
    {
        struct topology_set *set = root_of(&x->by_lldp);
        set->nics++;
        for (size_t i = 0; i < x->neighbors.n; i++)
            set->has_devices |= !x->neighbors.v[i].nic;
    }
    TOPOLOGY_EACH(t, x)
    {
        const struct topology_set *set = root_of(&x->by_lldp);
        if (set->nics == 1 && x->neighbors.n == 1 && set->has_devices)
            x->device = &x->neighbors.v[0];
        for (size_t i = 0; set->nics == 2 && !set->has_devices && i < x->neighbors.n; i++) {
            struct topology_nic *other = x->neighbors.v[i].nic;
            if (other && other != x) {
                x->peer = other;
                other->peer = x; /* it may not announce, or not have listened yet */
            }
        }
    }
}

/* --- segments --------------------------------------------------------------------------------- */

static bool hears(const struct map *owners, const struct topology_nic *x, const void *other)
{
    for (size_t i = 0; i < x->heard.n; i++)
        if (owner_of(owners, &x->heard.v[i]) == other)
            return true;
    return false;
}

static void macs_unite(struct topology *t)
{
    struct map owners = MAP_INIT_SEEDED(t->seed);
    TOPOLOGY_EACH(t, x)
    {
        for (size_t i = 0; i < x->own.n; i++)
            owner_set(&owners, &x->own.v[i], x);
    }
    TOPOLOGY_EACH(t, x)
    {
        for (size_t i = 0; i < x->heard.n; i++) {
            struct topology_nic *y = owner_of(&owners, &x->heard.v[i]);
            if (y && root_of(&x->by_macs) != root_of(&y->by_macs) && hears(&owners, y, x))
                unite(&x->by_macs, &y->by_macs);
        }
        yield();
    }
    map_done(&owners);
}

/* The set that may be its segment; NULL: it has a cable, or no link. */
static struct topology_set *segment_of(struct topology_nic *x)
{
    struct topology_set *by_lldp = root_of(&x->by_lldp);
    if (x->peer || x->device || !x->link)
        return NULL;
    return by_lldp->nics > 1 || by_lldp->has_devices ? by_lldp : root_of(&x->by_macs);
}

static void segments_find(struct topology *t)
{
    macs_unite(t);
    TOPOLOGY_EACH(t, x) /* before bonds are united: a bond alone is no segment */
    {
        if (segment_of(x) == root_of(&x->by_macs))
            root_of(&x->by_macs)->nics++;
    }
    TOPOLOGY_EACH(t, x)
    {
        /* The tables do not say which member of a bond received a frame. */
        for (size_t i = 0; x->bond[0] && root_of(&x->by_macs)->nics > 1 && i < x->node->n; i++)
            if (strcmp(x->node->v[i].bond, x->bond) == 0)
                unite(&x->node->v[i].by_macs, &x->by_macs);
    }
    TOPOLOGY_EACH(t, x)
    {
        struct topology_set *set = segment_of(x);
        if (!set || (set->nics < 2 && !set->has_devices))
            continue;
        set->number = set->number ? set->number : ++t->segments;
        x->segment = set->number;
    }
}

static int node_cmp(const void *x, const void *y)
{
    return strverscmp(
        (*(struct topology_node *const *)x)->name, (*(struct topology_node *const *)y)->name);
}

static int nic_cmp(const void *x, const void *y)
{
    return strverscmp(
        ((const struct topology_nic *)x)->name, ((const struct topology_nic *)y)->name);
}

void topology_connect(struct topology *t)
{
    if (t->n > 1)
        qsort(t->v, t->n, sizeof(*t->v), node_cmp);
    for (size_t i = 0; i < t->n; i++)
        if (t->v[i]->n > 1)
            qsort(t->v[i]->v, t->v[i]->n, sizeof(*t->v[i]->v), nic_cmp);
    neighbors_identify(t);
    cables_find(t);
    segments_find(t);
}
