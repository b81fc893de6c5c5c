/* port_address.h: the IPv4 addresses of an overlay's guests: which there are, who names one, and
 * their claims in the ledger. Pure.
 *
 * The claims are of type CLAIM_ADDRESS, in the scope of the overlay's name:
 *
 *   "net.web 10.1.0.12 port"           held by the port that has the address
 *   "net.web 10.1.0.9 shared-PORTID"   held by a port that shares it; excludes only the other two
 *   "net.web 10.1.0.128 reserve-NODE"  held by the overlay for that node (reserve.h)
 *
 * The scope is a name and not an id, because that is how ports refer to their overlay: they keep
 * their addresses when it is deleted and restored. */
#ifndef KAR_INTENT_LEDGER_PORT_ADDRESS_H
#define KAR_INTENT_LEDGER_PORT_ADDRESS_H

#include "intent/ifname.h"
#include "intent/ledger/ledger.h"

/* --- claims --- */

enum address_use { ADDRESS_OF_PORT, ADDRESS_SHARED, ADDRESS_RESERVED };

struct port_claim {
    char network[IFNAME_BYTES]; /* the overlay's name in lower case */
    struct ip ip;
    enum address_use use;
    object_id port; /* ADDRESS_SHARED */
    node_id node;   /* ADDRESS_RESERVED */
};

/* `overlay` is a valid interface name. The use is ADDRESS_OF_PORT. */
struct port_claim port_claim_of(const char *overlay, const struct ip *ip);
char *port_claim_key(const struct port_claim *c, char ret[CLAIM_KEY_MAX + 1]);
#define PORT_CLAIM_KEY(c) port_claim_key(c, (char[CLAIM_KEY_MAX + 1]){0})
/* false: it is another claim. */
bool port_claim_parse(const struct claim *c, struct port_claim *ret);
bool port_claim_key_is_shared(const char *key);

/* for (size_t i = 0; port_each_claim(o, &i, &c);): its own IPv4 address and the shared ones,
 * whether or not its switch is an overlay. None for other kinds. */
bool port_each_claim(const struct object *o, size_t *cursor, struct port_claim *ret);
bool port_has_claim(const struct object *o, const struct port_claim *c);

/* --- who names an address --- */

/* The keys under which the intent indexes a port's IP and MAC addresses. */
char *port_index_key(const char *network, const char *address, char ret[IFNAME_KEY]);
void port_index_keys(const struct object *o, void (*fn)(void *ctx, const char *key), void *ctx);

/* The first port on the switch or overlay `network` that names this IP or MAC address (as text),
 * and that `accept` accepts; NULL accepts all. Pending and concurrent revisions count, rejected
 * ones do not. */
typedef bool (*port_filter)(const struct object *port, const void *ctx);
const struct object *port_naming(const struct intent *in, const char *network, const char *address,
    port_filter accept, const void *ctx);
/* The port that has this IPv4 address, or one that shares it. NULL: none. */
const struct object *port_with_address(
    const struct intent *in, const struct object *overlay, const struct ip *ip);

/* Whether the object is a port that was created while another change gave its overlay a router, and
 * so got no addresses. Fills *e with the reason if so. */
bool port_lacks_addresses(const struct intent *in, const struct object *o, struct err *e);

/* --- the addresses that ports may get --- */

struct guest_pool {
    const struct object *overlay;
    struct prefix subnet;
    uint32_t first, size; /* the host addresses of the subnet, as numbers */
    struct map own;       /* of these, the overlay's: gateway, endpoints, static entries, leases */
};

/* false: the overlay (may be NULL) has no IPv4 subnet. guest_pool_done is allowed in any case. */
bool guest_pool_init(struct guest_pool *p, const struct object *overlay);
void guest_pool_done(struct guest_pool *p);
bool guest_pool_has(const struct guest_pool *p, const struct ip *ip);
uint32_t guest_pool_capacity(const struct guest_pool *p);

enum availability {
    ADDRESS_TAKEN,
    ADDRESS_RELEASED, /* free, but a guest that had it may not have stopped yet */
    ADDRESS_FREE,
};
typedef enum availability (*availability_fn)(void *ctx, const struct ip *ip);
/* Finds the next available address at or after the position *cursor, which it advances. Position 0
 * is the middle of the subnet, away from the addresses that operators name and endpoints get.
 * false: all are taken. */
bool guest_pool_pick(
    const struct guest_pool *p, uint32_t *cursor, availability_fn fn, void *ctx, struct ip *ret);
/* The position that follows this address; 0 if the pool lacks it. */
uint32_t guest_pool_position_after(const struct guest_pool *p, const struct ip *ip);

/* --- ledger_port.c --- */

/* The claim of a port or a reserve on this address. NULL: none, or only shared ones. */
const struct claim *ledger_address_holder(const struct ledger *l, const struct port_claim *c);
/* By the ledger alone. */
enum availability ledger_address_availability(const struct ledger *l, const struct port_claim *c);
/* The number of addresses that ports hold in the overlay. */
uint32_t ledger_addresses_used(const struct ledger *l, const char *overlay);

#endif
