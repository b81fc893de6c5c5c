/* table.c: see guest/core/table.h. Ports name their segment by id, so messages may come in any
 * order. */
#include "guest/core/table.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"

struct key {
    object_id segment;
    uint8_t which;
    uint8_t bytes[GUEST_NAME_BYTES];
};

void table_init(struct table *t, uint64_t seed)
{
    *t = (struct table){.seed = seed};
    t->tenants = t->segments = t->ports = t->index = t->events = MAP_INIT_SEEDED(seed);
}

/* --- outdated advertisements ------------------------------------------------------------------ */

static void add_former(struct segment *s, struct ip ip, uint8_t prefix_len)
{
    size_t i = 0;
    while (i < FORMER_MAX - 1 && ip_cmp(&s->former[i].ip, &ip) != 0)
        i++;
    memmove(s->former + 1, s->former, i * sizeof(*s->former));
    s->former[0] = (struct former){ip, prefix_len};
}

/* Guests of `s` have received the advertisements of `was`. Either may be NULL. */
static void readvertise(struct segment *s, const struct segment *was)
{
    if (!s || !was)
        return;
    s->advertise_at = s->advertisements = 0;
    if (!was->is.gateway6.ip.family)
        return;
    const struct guest_servers servers = segment_name_servers(was, 6);
    for (size_t i = 0; i < servers.n; i++)
        add_former(s, servers.v[i], 0);
    add_former(s, prefix_network(&was->is.gateway6).ip, was->is.gateway6.len);
}

/* --- ports ------------------------------------------------------------------------------------ */

/* Returns the key's length; 0: the port has no such key. */
static size_t key_of(const struct guest_port *p, enum port_key which, struct key *ret)
{
    const struct ip *ip = which == BY_ADDRESS4 ? &p->address4 : &p->address6;
    size_t n = 0;
    ret->segment = p->segment;
    ret->which = (uint8_t)which;
    if (which == BY_NAME)
        for (; p->name[n]; n++)
            ret->bytes[n] = (uint8_t)tolower((unsigned char)p->name[n]);
    else if (which == BY_MAC)
        memcpy(ret->bytes, &p->mac, n = sizeof(p->mac));
    else if (ip->family)
        memcpy(ret->bytes, ip, n = sizeof(*ip));
    return n ? offsetof(struct key, bytes) + n : 0;
}

static struct port *find(const struct table *t, const struct guest_port *like, enum port_key which)
{
    struct key key;
    size_t n = key_of(like, which, &key);
    return n ? map_get(&t->index, &key, n) : NULL;
}

static void index_add(struct table *t, struct port *p)
{
    struct key key;
    for (enum port_key i = 0; i < PORT_KEYS; i++) {
        size_t n = key_of(&p->is, i, &key);
        p->next[i] = n ? map_set(&t->index, &key, n, p) : NULL;
    }
}

static void index_remove(struct table *t, struct port *p)
{
    struct key key;
    for (enum port_key i = 0; i < PORT_KEYS; i++) {
        size_t n = key_of(&p->is, i, &key);
        struct port *first = n ? map_get(&t->index, &key, n) : NULL, **at = &first;
        if (!first)
            continue;
        while (*at != p)
            at = &(*at)->next[i];
        *at = p->next[i];
        if (first)
            map_set(&t->index, &key, n, first);
        else
            map_remove(&t->index, &key, n);
    }
}

static void delete_port(struct table *t, struct port *p)
{
    index_remove(t, p);
    map_remove(&t->ports, &p->is.id, sizeof(p->is.id));
    free(p->boot);
    free(p);
}

static void set_port(struct table *t, const struct value *v)
{
    struct guest_port is;
    struct guest_boot boot;
    bool exists = guest_port_from_value(v, &is);
    struct port *p = map_get(&t->ports, &is.id, sizeof(is.id));
    if (p && !exists)
        delete_port(t, p);
    if (!exists || (!p && t->ports.n >= TABLE_PORTS_MAX))
        return;
    if (p && !ID_EQ(&p->is.segment, &is.segment))
        readvertise(table_segment(t, &is.segment), table_segment(t, &p->is.segment));
    if (p) {
        index_remove(t, p);
    } else {
        p = MEM_NEW(struct port);
        map_set(&t->ports, &is.id, sizeof(is.id), p);
    }
    p->is = is;
    free(p->boot);
    p->boot = guest_boot_from_value(v, &boot) ? mem_dup(&boot, sizeof(boot)) : NULL;
    p->generation = t->generation;
    index_add(t, p);
}

struct port *table_by_mac(const struct table *t, const struct segment *s, const struct mac *mac)
{
    return find(t, &(struct guest_port){.segment = s->is.id, .mac = *mac}, BY_MAC);
}

struct port *table_by_address(const struct table *t, const struct segment *s, const struct ip *ip)
{
    const struct guest_port like = {.segment = s->is.id, .address4 = *ip, .address6 = *ip};
    return find(t, &like, ip->family == 4 ? BY_ADDRESS4 : BY_ADDRESS6);
}

struct port *table_by_name(const struct table *t, const struct segment *s, const char *name)
{
    struct guest_port like = {.segment = s->is.id};
    bool fits = snprintf(like.name, sizeof(like.name), "%s", name) < GUEST_NAME_BYTES;
    return fits ? find(t, &like, BY_NAME) : NULL;
}

static bool precedes(const struct guest_port *a, const struct guest_port *b)
{
    return !a->lease_s || a->named_at < b->named_at ||
           (a->named_at == b->named_at && memcmp(&a->mac, &b->mac, sizeof(a->mac)) < 0);
}

bool table_has_name(const struct table *t, const struct tenant *tenant, const struct port *p)
{
    for (size_t i = 0; p->is.lease_s && i < tenant->segments.n; i++)
        for (const struct port *other = table_by_name(t, tenant->segments.v[i], p->is.name); other;
             other = other->next[BY_NAME])
            if (precedes(&other->is, &p->is))
                return false;
    return p->is.name[0] != '\0';
}

/* --- segments --------------------------------------------------------------------------------- */

struct segment *table_segment(const struct table *t, const object_id *id)
{
    return map_get(&t->segments, id, sizeof(*id));
}

static void tenant_join(struct table *t, struct segment *s)
{
    s->tenant = map_get(&t->tenants, &s->is.router, sizeof(s->is.router));
    if (!s->tenant) {
        s->tenant = MEM_NEW(struct tenant);
        s->tenant->id = s->is.router;
        map_set(&t->tenants, &s->is.router, sizeof(s->is.router), s->tenant);
    }
    VEC_PUSH(&s->tenant->segments, s);
}

static void tenant_leave(struct table *t, struct segment *s)
{
    struct tenant *tenant = s->tenant;
    size_t i = 0;
    while (tenant->segments.v[i] != s)
        i++;
    tenant->segments.v[i] = tenant->segments.v[--tenant->segments.n];
    s->tenant = NULL;
    if (tenant->segments.n > 0)
        return;
    map_remove(&t->tenants, &tenant->id, sizeof(tenant->id));
    free(tenant->segments.v);
    free(tenant);
}

void table_delete_segment(struct table *t, struct segment *s)
{
    if (s->listener)
        t->close_sockets(t->ctx, s, NULL);
    tenant_leave(t, s);
    map_remove(&t->segments, &s->is.id, sizeof(s->is.id));
    free(s);
}

static void set_segment(struct table *t, const struct value *v)
{
    struct guest_segment is;
    bool exists = guest_segment_from_value(v, &is);
    struct segment *s = table_segment(t, &is.id);
    if (s && !exists)
        table_delete_segment(t, s);
    if (!exists || (!s && t->segments.n >= TABLE_SEGMENTS_MAX))
        return;
    if (!s) {
        s = MEM_NEW(struct segment);
        map_set(&t->segments, &is.id, sizeof(is.id), s);
    }
    if (s->listener && !guest_segment_same_sockets(&s->is, &is))
        t->close_sockets(t->ctx, s, &is);
    if (s->tenant && !ID_EQ(&s->is.router, &is.router))
        tenant_leave(t, s);
    if (memcmp(&s->is, &is, sizeof(is)) != 0)
        readvertise(s, s);
    if (memcmp(&s->is.upstream, &is.upstream, sizeof(is.upstream)) != 0)
        s->upstreams = (struct upstreams){0};
    s->is = is;
    s->generation = t->generation;
    if (!s->tenant)
        tenant_join(t, s);
}

void segment_count(const struct segment *s, enum guest_counter which)
{
    s->tenant->counters[which]++;
    s->tenant->counted = true;
}

char *segment_domain(const struct segment *s, char ret[SEGMENT_DOMAIN_BYTES])
{
    snprintf(ret, SEGMENT_DOMAIN_BYTES, "%s." GUEST_TOP_DOMAIN, s->is.router_name);
    for (char *c = ret; *c; c++)
        *c = (char)tolower((unsigned char)*c);
    return ret;
}

void segment_domain_labels(const struct segment *s, struct buf *ret)
{
    char domain[SEGMENT_DOMAIN_BYTES];
    segment_domain(s, domain);
    if (domain[0] == '.' || strstr(domain, ".."))
        return;
    for (const char *label = domain; *label; label += *label == '.') {
        size_t n = strcspn(label, ".");
        buf_add_byte(ret, (uint8_t)n);
        buf_add(ret, label, n);
        label += n;
    }
    buf_add_byte(ret, 0);
}

struct guest_servers segment_name_servers(const struct segment *s, int family)
{
    struct guest_servers l = {0};
    for (size_t i = 0; i < s->is.announced.n; i++)
        if (s->is.announced.v[i].family == family)
            guest_servers_add(&l, &s->is.announced.v[i]);
    if (s->is.announced.n == 0)
        guest_servers_add(&l, family == 4 ? &s->is.gateway4.ip : &s->is.gateway6.ip);
    return l;
}

/* --- messages --------------------------------------------------------------------------------- */

static void sweep(struct table *t)
{
    void *p;
    for (size_t i = 0; map_each(&t->segments, &i, NULL, NULL, &p);)
        if (((struct segment *)p)->generation != t->generation)
            table_delete_segment(t, p);
    for (size_t i = 0; map_each(&t->ports, &i, NULL, NULL, &p);)
        if (((struct port *)p)->generation != t->generation)
            delete_port(t, p);
}

bool table_apply(struct table *t, const struct value *message)
{
    const char *op = value_get_text(message, "op");
    const struct value *ports = value_get(message, "ports");
    if (!op)
        return false;
    if (strcmp(op, "begin") == 0)
        t->generation++;
    else if (strcmp(op, "commit") == 0)
        sweep(t);
    else if (strcmp(op, "segment") == 0)
        set_segment(t, message);
    else if (strcmp(op, "ports") == 0 && value_is(ports, VALUE_LIST))
        for (size_t i = 0; i < ports->n; i++)
            set_port(t, ports->v[i]);
    else
        return false;
    return true;
}

void table_done(struct table *t)
{
    t->generation++;
    sweep(t);
    map_done(&t->tenants);
    map_done(&t->segments);
    map_done(&t->ports);
    map_done(&t->index);
    map_done_with(&t->events, free);
}
