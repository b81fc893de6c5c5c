/* lease_table.c: see tenant/lease_table.h. */
#include "agent/tenant/lease_table.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"

void lease_table_init(struct lease_table *t, uint64_t seed)
{
    t->by_mac = t->by_address = t->changed = MAP_INIT_SEEDED(seed);
}

void lease_table_done(struct lease_table *t)
{
    map_done_with(&t->by_mac, free);
    map_done(&t->by_address);
    map_done(&t->changed);
}

struct guest_lease *lease_by_mac(const struct lease_table *t, const struct mac *mac)
{
    return map_get(&t->by_mac, mac, sizeof(*mac));
}

struct guest_lease *lease_by_address(const struct lease_table *t, const struct ip *address)
{
    return map_get(&t->by_address, address, sizeof(*address));
}

struct guest_lease *lease_table_each(const struct lease_table *t, size_t *cursor)
{
    void *l;
    return map_each(&t->by_mac, cursor, NULL, NULL, &l) ? l : NULL;
}

/* --- merging ---------------------------------------------------------------------------------- */

void lease_table_touch(struct lease_table *t, const struct guest_lease *l)
{
    map_set(&t->changed, &l->mac, sizeof(l->mac), t);
}

void lease_table_remove(struct lease_table *t, struct guest_lease *l)
{
    lease_table_touch(t, l);
    map_remove(&t->by_mac, &l->mac, sizeof(l->mac));
    map_remove(&t->by_address, &l->address, sizeof(l->address));
    free(l);
}

static bool is_later_update(const struct guest_lease *a, const struct guest_lease *b)
{
    return a->updated != b->updated ? a->updated > b->updated
                                    : memcmp(&a->node, &b->node, sizeof(a->node)) > 0;
}

static bool is_later_grant(const struct guest_lease *a, const struct guest_lease *b)
{
    return a->granted != b->granted ? a->granted > b->granted
                                    : memcmp(&a->mac, &b->mac, sizeof(a->mac)) > 0;
}

struct guest_lease *lease_table_merge(struct lease_table *t, const struct guest_lease *x)
{
    struct guest_lease *own = lease_by_mac(t, &x->mac), *holder;
    if (own && !is_later_update(x, own))
        return NULL;
    if (own)
        lease_table_remove(t, own);
    if ((holder = lease_by_address(t, &x->address))) {
        if (!is_later_grant(x, holder))
            return NULL;
        lease_table_remove(t, holder);
    }
    own = mem_dup(x, sizeof(*x));
    map_set(&t->by_mac, &own->mac, sizeof(own->mac), own);
    map_set(&t->by_address, &own->address, sizeof(own->address), own);
    lease_table_touch(t, own);
    return own;
}

/* --- values ----------------------------------------------------------------------------------- */

enum {
    AT_MAC,
    AT_ADDRESS,
    AT_GRANTED,
    AT_UPDATED,
    AT_EXPIRES,
    AT_NAMED,
    AT_NAME,
    AT_PORT,
    AT_NODE
};

static const int64_t TIME_MAX = INT64_C(1) << 52;

static struct value *bytes_value(const uint8_t *p, size_t n)
{
    int64_t x = 0;
    for (size_t i = 0; i < n; i++)
        x = x << 8 | p[i];
    return value_int(x);
}

static bool number_at(const struct value *list, size_t i, int64_t max, int64_t *ret)
{
    const struct value *v = value_is(list, VALUE_LIST) && i < list->n ? list->v[i] : NULL;
    *ret = value_is(v, VALUE_INT) ? v->i : -1;
    return *ret >= 0 && *ret <= max;
}

static bool bytes_at(const struct value *list, size_t i, uint8_t *ret, size_t n)
{
    int64_t x;
    if (!number_at(list, i, (INT64_C(1) << 8 * n) - 1, &x))
        return false;
    for (; n-- > 0; x >>= 8)
        ret[n] = (uint8_t)x;
    return true;
}

static const char *text_at(const struct value *list, size_t i)
{
    return i < list->n && value_is(list->v[i], VALUE_TEXT) ? list->v[i]->s : NULL;
}

struct value *lease_mac_value(const struct mac *mac)
{
    return bytes_value(mac->b, sizeof(mac->b));
}

struct value *lease_address_value(const struct ip *ip)
{
    return bytes_value(ip->b, ip->family == 4 ? 4 : 0);
}

bool lease_mac_at(const struct value *list, size_t i, struct mac *ret)
{
    return bytes_at(list, i, ret->b, sizeof(ret->b)) && mac_is_unicast(ret);
}

bool lease_address_at(const struct value *list, size_t i, struct ip *ret)
{
    *ret = (struct ip){0};
    bool is_valid = bytes_at(list, i, ret->b, 4);
    ret->family = hex_is_zero(ret->b, 4) ? 0 : 4;
    return is_valid;
}

struct value *lease_to_value(const struct guest_lease *l, const node_id *usual)
{
    struct value *v = value_list();
    value_add(v, lease_mac_value(&l->mac));
    value_add(v, lease_address_value(&l->address));
    value_add(v, value_int(l->granted));
    value_add(v, value_int(l->updated));
    value_add(v, value_int(l->expires));
    value_add(v, value_int(l->named_at));
    value_add(v, value_text(l->name));
    value_add(v, value_text(l->port));
    if (!usual || !ID_EQ(&l->node, usual))
        value_add(v, value_text(ID_TEXT(&l->node)));
    return v;
}

bool lease_from_value(const struct value *v, const node_id *usual, struct guest_lease *ret)
{
    int64_t named_at;
    *ret = (struct guest_lease){0};
    if (!lease_mac_at(v, AT_MAC, &ret->mac) || !lease_address_at(v, AT_ADDRESS, &ret->address) ||
        !number_at(v, AT_GRANTED, TIME_MAX, &ret->granted) ||
        !number_at(v, AT_UPDATED, TIME_MAX, &ret->updated) ||
        !number_at(v, AT_EXPIRES, TIME_MAX, &ret->expires) ||
        !number_at(v, AT_NAMED, UINT32_MAX, &named_at))
        return false;
    const char *name = text_at(v, AT_NAME), *port = text_at(v, AT_PORT),
               *node = text_at(v, AT_NODE);
    if (!name || (name[0] && !guest_may_claim_name(name)) || !port || strlen(port) > IFNAME_MAX ||
        (node ? hex_decode(node, ret->node.b, sizeof(ret->node.b)) != 0 : !usual))
        return false;
    ret->named_at = (uint32_t)named_at;
    ret->node = node ? ret->node : *usual;
    snprintf(ret->name, sizeof(ret->name), "%s", name);
    snprintf(ret->port, sizeof(ret->port), "%s", port);
    return ret->address.family == 4;
}

/* --- homes ------------------------------------------------------------------------------------ */

/* Rendezvous hashing. */
struct address_home address_home_of(const node_id *nodes, size_t n, const struct ip *address)
{
    const uint64_t seed = map_hash(0, address->b, 4);
    struct address_home x = {0};
    uint64_t first = 0, second = 0;
    for (size_t i = 0; i < n; i++) {
        uint64_t weight = map_hash(seed, nodes[i].b, sizeof(nodes[i].b));
        if (weight >= first) {
            x = (struct address_home){(uint16_t)i, i > 0 ? x.home : 0};
            second = first;
            first = weight;
        } else if (weight >= second) {
            x.successor = (uint16_t)i;
            second = weight;
        }
    }
    return x;
}
