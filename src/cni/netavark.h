/* netavark.h: the requests and answers of netavark's plug-in API 1.0.0, which Podman uses. Pure. */
#ifndef KAR_CNI_NETAVARK_H
#define KAR_CNI_NETAVARK_H

#include "cni/guest.h"

enum netavark_command { NETAVARK_CREATE, NETAVARK_SETUP, NETAVARK_TEARDOWN };

struct netavark_request {
    struct value *input;
    struct attachment attachment; /* create has no port, and teardown no spec */
    bool reports_dns;
    bool publishes_ports;
};

/* `netns` is the argument of setup. Call netavark_request_done in any case.
 * Errors: ERR_SYNTAX, ERR_USAGE, and those of schema_check. */
int netavark_request_parse(enum netavark_command command, const char *netns, const char *input,
    size_t n, struct netavark_request *ret, struct err *e);
void netavark_request_done(struct netavark_request *r);

/* Podman's reload and restore ask for all former addresses. Behind a router, a port cannot be given
 * an IPv6 address, so this drops one that the port gets anyway. `overlay` is as the API shows it.
 */
void netavark_drop_derived_address(struct netavark_request *r, const struct value *overlay);

/* The answers to create and to setup. The caller's. */
struct value *netavark_network(const struct netavark_request *r);
struct value *netavark_status(const struct netavark_request *r, const struct guest *g);

#endif
