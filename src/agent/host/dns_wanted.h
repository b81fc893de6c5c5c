/* dns_wanted.h: the name servers that each interface of this node should have. Pure. */
#ifndef KAR_AGENT_HOST_DNS_WANTED_H
#define KAR_AGENT_HOST_DNS_WANTED_H

#include "intent/intent.h"
#include "netcfg/host/lease.h"
#include "netcfg/state/netstate.h"

enum {
    DNS_LINKS_MAX = 64, /* in the request to the root helper, whose size is limited */
    DNS_VALUES_MAX = 8, /* of each field */
};

struct dns_link {
    char link[IFNAME_BYTES];
    uint32_t index;
    object_id object;      /* whose state shows a failure */
    struct buf settings;   /* " server=IP search=NAME", as the root helper takes them */
    struct buf inherited;  /* " from=eth0": ports whose settings in systemd-resolved follow to it */
    size_t values_ignored; /* beyond DNS_VALUES_MAX */
    bool has_field, has_server_field;
    bool is_left_out; /* of the request, beyond DNS_LINKS_MAX; set by dns.c */
};

struct dns_links { /* those with fields first: the order is that of /etc/resolv.conf */
    struct dns_link *v;
    size_t n, cap;
};

/* ret is the caller's (dns_links_done). */
void dns_wanted(const struct intent *in, const char *node, const struct netstate *actual,
    const struct leases *leases, struct dns_links *ret);
void dns_links_done(struct dns_links *l);

/* The names of the interfaces that an object puts into itself, its uplink or its members: number i,
 * or NULL after the last. */
const char *dns_port_of(
    const struct intent *in, const struct object *o, const char *node, size_t i);
/* Whether an interface has an address from which it can ask a name server. */
bool dns_link_has_address(const struct netstate *s, const char *link);
/* The field on this node; NULL if it is unset or the kind lacks it. */
const struct value *dns_field(const struct object *o, const char *field, const char *node);

#endif
