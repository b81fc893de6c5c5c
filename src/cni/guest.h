/* guest.h: the network settings of a container, from its port and overlay, and as a CNI result.
 * Pure. */
#ifndef KAR_CNI_GUEST_H
#define KAR_CNI_GUEST_H

#include "cni/request.h"
#include "intent/kinds/router.h"

struct guest_address {
    struct prefix prefix;
    struct ip gateway;      /* family 0: the overlay has no router */
    bool has_default_route; /* by that gateway; another network of the container may have it */
};

struct guest {
    struct mac mac;
    struct guest_address addresses[2]; /* IPv4 first */
    size_t addresses_n;
    char router[OBJECT_NAME_MAX + 1]; /* "": none */
    struct ip name_servers[ROUTER_DNS_MAX];
    size_t name_servers_n;
};

/* `port` and `overlay` are as the API shows them. Errors: ERR_FIELD_MISSING: the port has no
 * address. */
int guest_read(
    const struct value *port, const struct value *overlay, struct guest *ret, struct err *e);
/* The result of ADD, which extends the request's prevResult. The caller's. */
struct value *guest_result(const struct cni_request *r, const struct guest *g);
/* Keeps those addresses and default routes that the request's prevResult lists.
 * Errors: ERR_STALE: it lists none of them. */
int guest_as_added(const struct cni_request *r, struct guest *g, struct err *e);

#endif
