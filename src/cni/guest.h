/* guest.h: the network settings of a container, from its port and overlay, and as a CNI result.
 * Pure. */
#ifndef KAR_CNI_GUEST_H
#define KAR_CNI_GUEST_H

#include "cni/request.h"
#include "intent/kinds/router.h"

struct guest_address {
    struct prefix prefix;
    struct ip gateway; /* family 0: the overlay has no router */
};

struct guest {
    struct mac mac;
    struct guest_address addresses[2]; /* IPv4 first */
    size_t addresses_n;
    char router[OBJECT_NAME_MAX + 1]; /* "": none */
    struct ip name_servers[ROUTER_DNS_MAX];
    size_t name_servers_n;
    struct container_routes routes; /* through its interface; owned */
};

/* `port` and `overlay` are as the API shows them. Errors: ERR_FIELD_MISSING: the port has no
 * address. */
int guest_read(
    const struct value *port, const struct value *overlay, struct guest *ret, struct err *e);
void guest_done(struct guest *g);
/* NULL: it has no address of this IP family. */
const struct guest_address *guest_address_of(const struct guest *g, uint8_t family);
/* Whether the interface reaches this address without a gateway. */
bool guest_is_neighbor(const struct guest *g, const struct ip *ip);

/* The result of ADD, which extends the request's prevResult. The caller's. */
struct value *guest_result(const struct cni_request *r, const struct guest *g);
/* Keeps those addresses that the request's prevResult lists, and reads the interface's routes from
 * it. Errors: ERR_STALE: it lists none of them. */
int guest_as_added(const struct cni_request *r, struct guest *g, struct err *e);

#endif
