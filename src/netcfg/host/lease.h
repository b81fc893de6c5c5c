/* lease.h: the DHCP leases of kar's interfaces. Pure.
 *
 * The client is a separate process (kard/dhcp_uv.c) that implements RFC 2131. Each of its events
 * arrives as one line, and the leases are an input of rendering, like the intent. */
#ifndef KAR_NETCFG_LEASE_H
#define KAR_NETCFG_LEASE_H

#include "base/addr.h"
#include "base/buf.h"
#include "base/err.h"
#include "base/time.h"

enum {
    LEASE_NAME_SERVERS_MAX = 8, /* further servers, domains and routes are ignored */
    LEASE_DOMAINS_MAX = 6,
    LEASE_ROUTES_MAX = 32,
    LEASE_DOMAIN_BYTES = 254,
    LEASE_LINE_BYTES = 4000, /* below PIPE_BUF: a line is written in one piece */
};

struct lease_route {
    struct prefix dst;
    struct ip via; /* family 0: the destination is on the link */
};

/* What a server sends in addition to address and router. */
struct lease_options {
    struct ip name_servers[LEASE_NAME_SERVERS_MAX];      /* option 6 */
    char domains[LEASE_DOMAINS_MAX][LEASE_DOMAIN_BYTES]; /* options 119 and 15; valid DNS names */
    struct lease_route routes[LEASE_ROUTES_MAX];         /* option 121, without its default route */
    uint8_t name_servers_n, domains_n, routes_n;
    uint16_t mtu; /* option 26; 0: none, or too small for IPv6 */
};

struct lease {
    char link[IFNAME_BYTES];
    struct prefix address;
    struct ip gateway; /* of option 121, else of option 3; family 0: none offered */
    struct lease_options options;
    int64_t duration_s;   /* as granted */
    bool confirmed;       /* granted to the client that runs now, not to one before it */
    time_ms expires_wall; /* set by the caller: a client that restarts must not lose it earlier */
    /* Of a lease that moved here from the host's own client, whose address is never given up: */
    bool lapsed;       /* it has expired or was refused, and the server has granted no other */
    struct ip offered; /* the server grants this address instead; family 0: it does not */
    /* What the host's routes may still refer to; family 0: unchanged so far. */
    struct prefix former_address;
    struct ip former_gateway;
};

struct leases { /* one a link, at most */
    struct lease *v;
    size_t n, cap;
    bool no_client; /* the program that asks for them is not installed here */
};

/* bound: holds this one; lost: holds none; failed: no server answers, whatever it held goes on. */
enum lease_event { LEASE_BOUND, LEASE_LOST, LEASE_FAILED };

/* A client's line for `link`, hostile: "bound 10.0.0.5 24 10.0.0.1 3600" (address, length or -,
 * gateway or -, seconds), "renew …", "deconfig", "leasefail", "nak". ret_lease is filled for
 * LEASE_BOUND. An address whose server gives no subnet mask (option 1) has the length of its class.
 * Options may follow as "dns=IP,IP", "search=NAME,NAME", "mtu=1400" and "routes=NET,VIA,NET,VIA";
 * invalid items in them are ignored. Errors: ERR_SYNTAX. */
int lease_from_line(const char *link, const char *line, enum lease_event *ret_event,
    struct lease *ret_lease, struct err *e);

/* Appends the options as words of such a line, and reads them. false: a word is no option. */
void lease_options_format(const struct lease *l, struct buf *ret);
bool lease_options_parse(const char *words, struct lease *l);

const struct lease *leases_find(const struct leases *l, const char *link); /* NULL: none */
/* Both return whether anything changed. */
bool leases_set(struct leases *l, const struct lease *lease);
bool leases_drop(struct leases *l, const char *link);
void leases_done(struct leases *l);

#endif
