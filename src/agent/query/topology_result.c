/* topology_result.c: describes the graph of query/topology_inner.h as the result of `topology`. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/query/topology_inner.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/yield.h"
#include "schema/err_value.h"

enum { SEGMENT_NAME_BYTES = 32, SEGMENT_NEIGHBORS_MAX = 8 };

struct result {
    struct topology *t;
    const char *only;                  /* a node; NULL: all */
    char (*names)[SEGMENT_NAME_BYTES]; /* of the segments, by number */
};

static bool is_shown(const struct result *r, const char *node)
{
    return !r->only || strcmp(r->only, node) == 0;
}

static void set_unless_empty(struct value *v, const char *member, const char *text)
{
    value_set_text(v, member, text[0] ? text : NULL);
}

static const char *device_name(const struct topology_neighbor *x)
{
    return x->node ? x->node->name : x->system[0] ? x->system : x->chassis;
}

static struct value *peer_value(const char *type, const char *name, const char *port)
{
    struct value *v = value_map();
    value_set_text(v, "type", type);
    value_set_text(v, "name", name);
    value_set_text(v, "port", port);
    return v;
}

static struct value *device_value(const struct topology_neighbor *x)
{
    return peer_value(x->node ? "node" : "switch", device_name(x), x->port);
}

static struct value *nodes_value(const struct result *r)
{
    struct value *list = value_list();
    char text[MAC_TEXT];
    for (size_t i = 0; i < r->t->n; i++) {
        const struct topology_node *node = r->t->v[i];
        if (!node->responded || !is_shown(r, node->name))
            continue;
        struct value *row = value_add(list, value_map()), *nics = value_list();
        value_set_text(row, "name", node->name);
        set_unless_empty(row, "rack", node->rack);
        value_set(row, "nics", nics);
        for (size_t k = 0; k < node->n; k++) {
            const struct topology_nic *x = &node->v[k];
            struct value *v = value_add(nics, value_map());
            value_set_text(v, "name", x->name);
            value_set_text(v, "mac", mac_format(&x->mac, text));
            value_set_bool(v, "link", x->link);
            set_unless_empty(v, "role", x->role);
            set_unless_empty(v, "bond", x->bond);
            if (x->peer)
                value_set(v, "peer", peer_value("node", x->peer->node->name, x->peer->name));
            else if (x->device)
                value_set(v, "peer", device_value(x->device));
            else if (x->segment)
                value_set(v, "peer", peer_value("segment", r->names[x->segment], NULL));
        }
    }
    return list;
}

/* --- switches and segments -------------------------------------------------------------------- */

static void member_add(struct value *device, const struct topology_nic *x, const char *port)
{
    struct value *v = value_add(value_get(device, "nics"), value_map());
    value_set_text(v, "port", port);
    value_set_text(v, "node", x->node->name);
    value_set_text(v, "nic", x->name);
}

static int member_cmp(const void *x, const void *y)
{
    static const char *const order[] = {"port", "name", "chassis", "node", "nic"};
    int c = 0;
    for (size_t i = 0; c == 0 && i < ARRAY_LEN(order); i++) {
        const char *a = value_get_text(*(struct value *const *)x, order[i]);
        const char *b = value_get_text(*(struct value *const *)y, order[i]);
        c = strverscmp(a ? a : "", b ? b : "");
    }
    return c;
}

static void sort(struct value *list)
{
    if (list->n > 1)
        qsort(list->v, list->n, sizeof(*list->v), member_cmp);
}

static struct value *switches_value(const struct result *r)
{
    struct value *list = value_list();
    struct map known = MAP_INIT_SEEDED(r->t->seed);
    char text[IP_TEXT];
    TOPOLOGY_EACH(r->t, x)
    {
        const struct topology_neighbor *d = x->device;
        if (!d || d->node || !is_shown(r, x->node->name) || map_get_str(&known, d->chassis))
            continue;
        struct value *v = value_add(list, value_map());
        value_set_text(v, "name", device_name(d));
        value_set_text(v, "chassis", d->chassis);
        value_set_text(v, "address", d->address.family ? ip_format(&d->address, text) : NULL);
        value_set(v, "nics", value_list());
        map_set_str(&known, d->chassis, v);
    }
    TOPOLOGY_EACH(r->t, x)
    {
        struct value *v = x->device ? map_get_str(&known, x->device->chassis) : NULL;
        if (v)
            member_add(v, x, x->device->port);
    }
    map_done(&known);
    for (size_t i = 0; i < list->n; i++)
        sort(value_get(list->v[i], "nics"));
    sort(list);
    return list;
}

/* The other LLDP speakers on a segment, such as the next switch. */
static void devices_add(struct value *segment, const struct topology_nic *x)
{
    struct value *list = value_get(segment, "neighbors");
    for (size_t i = 0; i < x->neighbors.n && list->n < SEGMENT_NEIGHBORS_MAX; i++) {
        struct value *v = x->neighbors.v[i].nic ? NULL : device_value(&x->neighbors.v[i]);
        size_t k = 0;
        while (v && k < list->n && !value_equal(list->v[k], v))
            k++;
        if (v && k == list->n)
            value_add(list, v);
        else
            value_free(v);
    }
}

static struct value *segments_value(const struct result *r)
{
    struct value *list = value_list();
    struct value **shown = mem_alloc((r->t->segments + 1) * sizeof(*shown));
    TOPOLOGY_EACH(r->t, x)
    {
        if (!x->segment || shown[x->segment] || !is_shown(r, x->node->name))
            continue;
        struct value *v = shown[x->segment] = value_add(list, value_map());
        value_set_text(v, "name", r->names[x->segment]);
        value_set(v, "nics", value_list());
        value_set(v, "neighbors", value_list());
    }
    TOPOLOGY_EACH(r->t, x)
    {
        if (!shown[x->segment])
            continue;
        member_add(shown[x->segment], x, NULL);
        devices_add(shown[x->segment], x);
    }
    free(shown);
    sort(list);
    return list;
}

/* --- differences ------------------------------------------------------------------------------ */

static void host_fill(
    const struct result *r, const struct topology_node *node, struct cabled_host *ret)
{
    ret->name = node->name;
    ret->rack = node->rack[0] ? node->rack : NULL;
    for (size_t i = 0; i < node->n; i++) {
        const struct topology_nic *x = &node->v[i];
        struct cable_end end = {.nic = x->name,
            .role = x->role,
            .bond = x->bond,
            .is_management = x->is_management,
            .is_segment = x->segment != 0};
        end.name = x->peer      ? x->peer->node->name
                   : x->device  ? device_name(x->device)
                   : x->segment ? r->names[x->segment]
                                : NULL;
        end.device = x->device && !x->device->node ? x->device->chassis : end.name;
        if (end.name)
            cabling_add(ret, &end);
    }
}

static void differences_set(const struct result *r, struct value *ret)
{
    struct cabled_host *hosts = mem_alloc((r->t->n + 1) * sizeof(*hosts));
    struct value *list = value_set(ret, "differences", value_list());
    int64_t total = 0;
    struct err e;
    for (size_t i = 0; i < r->t->n; i++)
        host_fill(r, r->t->v[i], &hosts[i]);
    for (size_t i = 0; i < r->t->n; i++) {
        yield();
        if (!is_shown(r, hosts[i].name) || !cabling_differs(hosts, r->t->n, i, r->only != NULL, &e))
            continue;
        if (total++ < TOPOLOGY_DIFFERENCES_MAX)
            value_set(value_add(list, err_to_value(&e)), "code", NULL);
    }
    value_set_int(ret, "differences_total", total);
    free(hosts);
}

struct value *topology_result(struct topology *t, const char *node)
{
    struct value *v = value_map();
    struct result r = {.t = t, .only = node};
    topology_connect(t);
    r.names = mem_alloc((t->segments + 1) * sizeof(*r.names));
    for (size_t i = 1; i <= t->segments; i++)
        snprintf(r.names[i], sizeof(r.names[i]), "segment %zu", i);
    value_set(v, "nodes", nodes_value(&r));
    value_set(v, "switches", switches_value(&r));
    value_set(v, "segments", segments_value(&r));
    differences_set(&r, v);
    free(r.names);
    return v;
}
