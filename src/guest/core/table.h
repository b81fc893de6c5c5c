/* table.h: the tenants, segments and ports that kard-guest serves. Each change and each lookup of
 * a port costs the same for any number of ports. */
#ifndef KAR_GUEST_CORE_TABLE_H
#define KAR_GUEST_CORE_TABLE_H

#include "base/budget.h"
#include "base/map.h"
#include "guest/config.h"
#include "guest/core/upstream.h"

enum {
    TABLE_SEGMENTS_MAX = 16384,
    TABLE_PORTS_MAX = 1 << 20,
    STRANGER_SLOTS = 64, /* sources that are no port's share as many rate limits per segment */
    FORMER_MAX = 8,
};

enum guest_protocol { PROTOCOL_DHCP, PROTOCOL_RA, PROTOCOL_DNS, PROTOCOL_COUNT };
enum port_key { BY_MAC, BY_ADDRESS4, BY_ADDRESS6, BY_NAME, PORT_KEYS };

struct tenant { /* a router; exists while it has a segment */
    object_id id;
    struct {
        struct segment **v;
        size_t n, cap;
    } segments;
    uint64_t counters[GUEST_COUNTER_COUNT];
    bool counted; /* since kard last asked */
};

struct former {         /* an IPv6 prefix or name server that guests may still have */
    struct ip ip;       /* family 0: unused */
    uint8_t prefix_len; /* 0: it is a name server */
    time_ms until;      /* 0: not withdrawn yet */
};

struct segment {
    struct guest_segment is;
    struct tenant *tenant;
    uint64_t generation;
    struct budget strangers[PROTOCOL_COUNT], stranger[STRANGER_SLOTS][PROTOCOL_COUNT];
    time_ms advertise_at, advertised_at; /* multicast */
    unsigned advertisements;             /* since it changed */
    struct former former[FORMER_MAX];    /* the latest first */
    struct upstreams upstreams;
    struct listener *listener; /* its sockets, which the core does not know; or NULL */
};

struct port {
    struct guest_port is;
    struct guest_boot *boot; /* owned; NULL: that of its segment */
    uint64_t generation;
    struct budget budgets[PROTOCOL_COUNT];
    struct port *next[PORT_KEYS]; /* with the same key: ports of different nodes share names */
};

struct table {
    struct map tenants, segments, ports; /* by id */
    struct map index;                    /* segment and key → first port */
    struct map events;                   /* guest/core/lease_events.h */
    uint64_t generation, seed;
    /* Called before a segment with a listener is deleted (`next` is NULL) or needs other sockets.
     */
    void (*close_sockets)(void *ctx, struct segment *s, const struct guest_segment *next);
    void *ctx;
};

void table_init(struct table *t, uint64_t seed);
void table_done(struct table *t);
/* Carries out begin, commit, segment or ports (guest/config.h). false: it is none of them. */
bool table_apply(struct table *t, const struct value *message);
void table_delete_segment(struct table *t, struct segment *s);

struct segment *table_segment(const struct table *t, const object_id *id);
/* NULL: there is none. Names compare without regard to case. */
struct port *table_by_mac(const struct table *t, const struct segment *s, const struct mac *mac);
struct port *table_by_address(const struct table *t, const struct segment *s, const struct ip *ip);
struct port *table_by_name(const struct table *t, const struct segment *s, const char *name);
/* Whether DNS gives its name to this port. A lease yields to the tenant's ports and earlier leases.
 */
bool table_has_name(const struct table *t, const struct tenant *tenant, const struct port *p);

void segment_count(const struct segment *s, enum guest_counter which);
/* ROUTER.internal, in lower case. */
enum { SEGMENT_DOMAIN_BYTES = GUEST_NAME_BYTES + sizeof(GUEST_TOP_DOMAIN) };
char *segment_domain(const struct segment *s, char ret[SEGMENT_DOMAIN_BYTES]);
/* Appends that domain as DNS labels. Nothing if it is no valid name. */
void segment_domain_labels(const struct segment *s, struct buf *ret);
/* The name servers of one family that its guests are told. */
struct guest_servers segment_name_servers(const struct segment *s, int family);

#endif
