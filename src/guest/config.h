/* config.h: what kard tells kard-guest, over the control socket of service/control_unix.h. Pure.
 *
 *   "op"      beside it
 *   begin     {protocol, revision}       kard is about to send everything; the old table serves
 *   commit                               whatever was not sent since `begin` is deleted
 *   segment   a guest_segment, or {id}   creates or replaces it, or deletes it
 *   ports     {ports: [...]}             the same for each guest_port, with its own `boot`, if any
 *   sockets   {id, link, which}          with descriptors; `which` is their set (enum guest_socket)
 *   poll                                 the only request that is answered:
 *             {protocol, revision, version, needs: [ids of segments that lack a socket],
 *              held: [for each of those, the set of sockets that it has],
 *              dead_upstreams: [ids of routers whose upstream servers ignore kard-guest's probe],
 *              counters: {router id: [enum guest_counter]}, of routers whose counters changed}
 *
 * After `commit`, kard-guest also sends on its own, if `begin` had a revision of 2 or more:
 *
 *   leases    {events: [...]}            each a guest_lease_event
 *
 * Both sides ignore unknown members, so a new one needs only a new revision. */
#ifndef KAR_GUEST_CONFIG_H
#define KAR_GUEST_CONFIG_H

#include "base/addr.h"
#include "base/id.h"
#include "schema/value.h"

#define GUEST_SOCKET_DEFAULT "/run/kard-guest.sock"
#define GUEST_TOP_DOMAIN "internal" /* reserved for private use */

enum {
    GUEST_PROTOCOL = 1,
    GUEST_REVISION = 3, /* 1: `ntp` and `boot`; 2: leases and `router4`; 3: `is_steered` */
    GUEST_REVISION_LEASES = 2,
    GUEST_REVISION_STEERING = 3,
    GUEST_NAME_BYTES = 64,
    GUEST_BOOT_FILE_BYTES = 255, /* a DHCP option */
    GUEST_SERVERS_MAX = 8,
    GUEST_NEEDS_MAX = 1024, /* in one answer, */
    GUEST_DEAD_MAX = 512,
    GUEST_COUNTERS_MAX = 256, /* so that it fits a message */
    GUEST_EVENTS_MAX = 128,
};

struct guest_servers {
    struct ip v[GUEST_SERVERS_MAX];
    uint8_t n;
};

struct guest_retry { /* the options of resolv.conf(5) */
    uint8_t timeout_s, attempts;
    bool rotate;
};
#define GUEST_RETRY_DEFAULT ((struct guest_retry){.timeout_s = 5, .attempts = 2})

enum { GUEST_BOOT_DEFAULT, GUEST_BOOT_UEFI, GUEST_BOOT_HTTP, GUEST_BOOT_IPXE, GUEST_BOOT_FILES };

struct guest_boot {
    struct ip server;                                    /* of TFTP; family 0: none */
    char files[GUEST_BOOT_FILES][GUEST_BOOT_FILE_BYTES]; /* padded with zeros; "": none */
};

/* A routed overlay, or a switch, which is its own `router`. This and guest_port have no padding:
 * memcmp compares them. */
struct guest_segment {
    object_id id, router;
    uint32_t link; /* interface index of its bridge; 0: there is none */
    uint32_t mtu;
    char router_name[GUEST_NAME_BYTES];
    struct prefix gateway4, gateway6; /* family 0: it has no such subnet */
    struct ip router4;                /* the site's router; family 0: the gateway, if it routes */
    bool is_not_router;               /* the gateway only serves addresses and names */
    bool has_leases;                  /* kard gives addresses to guests without a port */
    bool is_steered;                  /* its sockets have the ports of base/guest_ports.h */
    struct guest_servers announced;   /* name servers for guests; none: the gateway */
    struct guest_servers upstream;    /* none: other names are refused */
    bool upstream_is_hosts;           /* they know the names of the host's own network */
    struct guest_retry retry;
    struct guest_servers ntp;
    struct guest_boot boot; /* for ports without their own */
};

/* A set of them is 1 << enum guest_socket. */
enum guest_socket {
    GUEST_SOCKET_DHCP,
    GUEST_SOCKET_UDP4,
    GUEST_SOCKET_TCP4,
    GUEST_SOCKET_RA,
    GUEST_SOCKET_UDP6,
    GUEST_SOCKET_TCP6,
    GUEST_SOCKET_COUNT
};

/* A port, or a lease. */
struct guest_port {
    object_id id, segment;
    uint32_t lease_s;            /* 0: it is configured, and no dynamic lease */
    uint32_t named_at;           /* of several leases with one name, the earliest has it */
    char name[GUEST_NAME_BYTES]; /* "": none */
    struct mac mac;
    struct ip address4, address6; /* the port's; one that its guest uses. Family 0: none */
};

/* The latest that a guest without a port has asked of a segment with leases. */
enum lease_event_type {
    LEASE_WANTED,    /* it has none; `address` is a wish */
    LEASE_REQUESTED, /* the same, but it is using that address already */
    LEASE_USED,      /* it has accepted or renewed `address` */
    LEASE_RELEASED,
    LEASE_DECLINED, /* another machine has `address` */
    LEASE_EVENT_TYPES
};

struct guest_lease_event {
    object_id segment;
    struct mac mac;
    enum lease_event_type type;
    struct ip address;           /* family 0: none */
    char name[GUEST_NAME_BYTES]; /* a valid host name in lower case, or "" */
};

/* name, the metric's labels `protocol` and `result`. New ones come last. */
#define GUEST_COUNTERS(X)                \
    X(DHCP_ANSWERED, "dhcp", "answered") \
    X(DHCP_UNKNOWN, "dhcp", "unknown")   \
    X(DHCP_DECLINED, "dhcp", "declined") \
    X(DHCP_INVALID, "dhcp", "invalid")   \
    X(DHCP_LIMITED, "dhcp", "limited")   \
    X(RA_ANSWERED, "ra", "answered")     \
    X(RA_INVALID, "ra", "invalid")       \
    X(RA_LIMITED, "ra", "limited")       \
    X(DNS_ANSWERED, "dns", "answered")   \
    X(DNS_RELAYED, "dns", "relayed")     \
    X(DNS_FAILED, "dns", "failed")       \
    X(DNS_REFUSED, "dns", "refused")     \
    X(DNS_INVALID, "dns", "invalid")     \
    X(DNS_LIMITED, "dns", "limited")     \
    X(BOOT_ANSWERED, "boot", "answered") \
    X(BOOT_NO_FILE, "boot", "no_file")   \
    X(BOOT_TOO_LONG, "boot", "too_long")

enum guest_counter {
#define X(name, protocol, result) GUEST_##name,
    GUEST_COUNTERS(X)
#undef X
        GUEST_COUNTER_COUNT
};

/* {id}: what deletes a segment or a port. */
struct value *guest_id_to_value(const object_id *id);
bool guest_id_from_text(const char *text, object_id *ret);
/* Readers return false for a deletion and for anything invalid; ret->id is set if it is valid. */
struct value *guest_segment_to_value(const struct guest_segment *s);
bool guest_segment_from_value(const struct value *v, struct guest_segment *ret);
struct value *guest_port_to_value(const struct guest_port *p);
bool guest_port_from_value(const struct value *v, struct guest_port *ret);
struct value *guest_lease_event_to_value(const struct guest_lease_event *x);
bool guest_lease_event_from_value(const struct value *v, struct guest_lease_event *ret);
/* Whether a guest may give itself this name. Some names make other guests trust their owner. */
bool guest_may_claim_name(const char *name);
/* The member `boot` of a segment or a port. The writer omits an empty one. The reader skips invalid
 * parts, and returns false if there is no such member. */
void guest_boot_to_value(const struct guest_boot *boot, struct value *to);
bool guest_boot_from_value(const struct value *from, struct guest_boot *ret);

/* Brings the numbers into the ranges of resolv.conf(5). */
struct guest_retry guest_retry_of(int64_t timeout_s, int64_t attempts, bool rotate);
/* Ignores NULL, and a name that is too long: a part of it would be another file. */
void guest_boot_set_file(struct guest_boot *boot, size_t which, const char *file);
/* Ignores it if the list is full or has it. */
void guest_servers_add(struct guest_servers *l, const struct ip *server);
/* The set of sockets that serve its subnets. */
unsigned guest_segment_sockets(const struct guest_segment *s);
/* Whether the sockets of one serve the other. */
bool guest_segment_same_sockets(const struct guest_segment *a, const struct guest_segment *b);

#endif
