/* overlay_static.c: see rules/kinds/overlay_static.h. */
#include "rules/kinds/overlay_static.h"

#include <stdlib.h>
#include <string.h>

#include "intent/kinds/static_entries.h"

#define IP_OF(ip) ip_format(ip, (char[IP_TEXT]){0})
#define MAC_OF(mac) mac_format(mac, (char[MAC_TEXT]){0})
#define ENTRY_AT(cursor, member) what("/spec/static/%zu/%s", (cursor)-1, member)

/* --- static entries --- */

/* 0: no endpoint has a configured address. */
static uint8_t family_of_ends(const struct rules *r)
{
    struct ends ends;
    uint8_t family = 0;
    ends_of(r->in, r->o, &ends);
    ends_add_static(r->o, &ends);
    for (size_t i = 0; i < ends.n && family == 0; i++)
        family = ends.v[i].address.family;
    ends_done(&ends);
    return family;
}

static void check_family(
    struct rules *r, size_t cursor, const struct static_entry *x, uint8_t family)
{
    if (x->endpoint.family != family)
        rule_refuse(r, ENTRY_AT(cursor, "endpoint"), ERR_OVERLAY_ENDS,
            what("the endpoint %s of a static entry is not an IPv%u address", IP_OF(&x->endpoint),
                family),
            why("the other endpoints of %s use IPv%u", TITLE_OF(r->o), family),
            fix("use the same IP family for all endpoints"));
}

/* The first entry with this key; `x` is kept if it is the first. */
static const struct static_entry *first_with(
    struct map *seen, const void *key, size_t n, const struct static_entry *x)
{
    const struct static_entry *first = map_get(seen, key, n);
    if (!first)
        map_set(seen, key, n, mem_dup(x, sizeof(*x)));
    return first ? first : x;
}

static void check_unique(struct rules *r, size_t cursor, const struct static_entry *x,
    struct map *macs, struct map *addresses)
{
    const struct static_entry *first = first_with(macs, &x->mac, sizeof(x->mac), x);
    if (ip_cmp(&first->endpoint, &x->endpoint) != 0)
        rule_refuse(r, ENTRY_AT(cursor, "endpoint"), ERR_FIELD_CONFLICT,
            what("%s has two endpoints in %s", MAC_OF(&x->mac), TITLE_OF(r->o)),
            why("static entries place it behind both %s and %s", IP_OF(&first->endpoint),
                IP_OF(&x->endpoint)),
            fix("use the same endpoint in all entries of a MAC address"));
    first = x->address.family ? first_with(addresses, &x->address, sizeof(x->address), x) : x;
    if (memcmp(&first->mac, &x->mac, sizeof(x->mac)) != 0)
        rule_refuse(r, ENTRY_AT(cursor, "address"), ERR_FIELD_CONFLICT,
            what("%s has two MAC addresses in %s", IP_OF(&x->address), TITLE_OF(r->o)),
            why("static entries assign it to both %s and %s", MAC_OF(&first->mac), MAC_OF(&x->mac)),
            fix("remove the IP address from one of the entries"));
}

void rule_overlay_static(struct rules *r)
{
    const struct value *list = object_value(r->o, "static", NULL);
    struct map macs = MAP_INIT, addresses = MAP_INIT;
    struct static_entry x;
    if (!list)
        return;
    uint8_t family = family_of_ends(r);
    for (size_t i = 0; static_entries_each(r->o, &i, &x);) {
        check_family(r, i, &x, family);
        check_unique(r, i, &x, &macs, &addresses);
    }
    uint64_t limit = object_uint(r->o, "limit", NULL); /* flooding takes one entry of it */
    bool too_long = list->n > STATIC_ENTRIES_MAX;
    if (too_long || (limit != 0 && macs.n >= limit))
        rule_refuse(r, "/spec/static", ERR_LIMIT,
            what("%s has too many static entries", TITLE_OF(r->o)),
            too_long ? why("an overlay can have at most %d", STATIC_ENTRIES_MAX)
                     : why("its MAC table limit must exceed the %zu static addresses", macs.n),
            fix("remove some entries%s", too_long ? "" : ", or raise the limit"));
    else if (addresses.n > 0 && strcmp(object_text(r->o, "learning", NULL), "gossip") != 0)
        rule_warn(r, "/spec/static", ERR_FIELD_CONFLICT,
            what("%s does not forward gratuitous ARP between nodes", TITLE_OF(r->o)),
            why("Linux suppresses address announcements on a tunnel for which it answers ARP, so "
                "guests notice an IP failover late"),
            fix("if guests share an address, omit the IP addresses from the static entries"));
    map_done_with(&macs, free);
    map_done_with(&addresses, free);
}

/* --- UDP ports of external VTEPs --- */

static void check_member_ports(struct rules *r)
{
    const struct value *list = object_value(r->o, "endpoints", NULL);
    for (size_t i = 0; list && i < list->n; i++) {
        const char *node = value_get_text(list->v[i], "node");
        if (node && value_get(list->v[i], "port"))
            rule_refuse(r, what("/spec/endpoints/%zu/port", i), ERR_FIELD_CONFLICT,
                what("the endpoint of %s on %s has a UDP port", TITLE_OF(r->o), node),
                why("all nodes listen on the port of the overlay"),
                fix("remove the endpoint's port, or set the port of the overlay"));
    }
}

static void check_static_ports(struct rules *r, const struct ends *ends, unsigned usual)
{
    struct map by_address = MAP_INIT;
    struct static_entry x;
    for (size_t i = 0; i < ends->n; i++)
        map_set(&by_address, &ends->v[i].address, sizeof(struct ip), &ends->v[i]);
    for (size_t i = 0; static_entries_each(r->o, &i, &x);) {
        const struct end *e = map_get(&by_address, &x.endpoint, sizeof(x.endpoint));
        unsigned port = e->port ? e->port : usual;
        if (x.port != 0 && x.port != port)
            rule_refuse(r, ENTRY_AT(i, "port"), ERR_FIELD_CONFLICT,
                what("the endpoint %s has two UDP ports", IP_OF(&x.endpoint)),
                why("the static entry for %s has port %u, but the endpoint listens on %u",
                    MAC_OF(&x.mac), x.port, port),
                fix("use the same port in all entries of an endpoint"));
    }
    map_done(&by_address);
}

void rule_overlay_remote_port(struct rules *r)
{
    unsigned usual = (unsigned)object_uint(r->o, "port", NULL);
    bool learns = strcmp(object_text(r->o, "learning", NULL), "flood") == 0;
    struct ends ends;
    if (!value_get(r->o->spec, "static") && !value_get(r->o->spec, "endpoints"))
        return;
    check_member_ports(r);
    ends_of(r->in, r->o, &ends);
    ends_add_static(r->o, &ends);
    check_static_ports(r, &ends, usual);
    for (size_t i = 0; learns && i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if (e->port == 0 || e->port == usual)
            continue;
        rule_refuse(r, "/spec/learning", ERR_FIELD_CONFLICT,
            what("%s cannot learn addresses behind UDP port %u of %s", TITLE_OF(r->o), e->port,
                IP_OF(&e->address)),
            why("the kernel sends frames for learned addresses to the overlay's port, %u", usual),
            fix("turn learning off, or use one port for all endpoints"));
        break;
    }
    ends_done(&ends);
}
