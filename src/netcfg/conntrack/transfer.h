/* transfer.h: the tracked connections that move to another node with an exit or a guest, and their
 * encoding. Pure.
 *
 * The sender selects entries by its scope, and the receiver checks each against its own. A zone
 * number and the admission by a firewall are local to a node, and are never sent. */
#ifndef KAR_NETCFG_CONNTRACK_TRANSFER_H
#define KAR_NETCFG_CONNTRACK_TRANSFER_H

#include "intent/intent.h"
#include "netcfg/kernel/connection.h"
#include "netcfg/state/netstate.h"

enum {
    CONNECTION_BYTES_MAX = 80,
    CONNECTION_KEY_AT = 7,                      /* the bytes from here on identify a connection */
    CONNECTION_TIMEOUT_MAX_S = 5 * 24 * 60 * 60 /* the kernel's default for TCP */
};

struct prefix_set {
    struct prefix *v; /* sorted; none contains another */
    size_t n, cap;
};

struct transfer_scope {
    uint16_t zone;
    enum { TRANSFER_EXIT, TRANSFER_CLIENT } type;
    bool nat;
    struct prefix_set inside;    /* the networks of the router, its guests and its peers */
    struct prefix_set addresses; /* of the exit, or of the client */
};

/* The connections through a router's exit switch, or those of a port's guest to load balancers.
 * false: this node has none such. ret is the caller's in any case. */
bool transfer_scope_of(const struct intent *in, const struct object *router_or_port,
    const struct netstate *actual, struct transfer_scope *ret);
void transfer_scope_done(struct transfer_scope *s);
bool transfer_covers(const struct transfer_scope *s, const struct connection *c);

/* Returns the number of bytes. */
size_t connection_encode(const struct connection *c, uint8_t ret[CONNECTION_BYTES_MAX]);
/* The bytes are untrusted. false: they are malformed, or the scope does not cover the entry. */
bool connection_decode(
    const struct transfer_scope *s, const uint8_t *p, size_t n, struct connection *ret);
bool connection_is_closed(const struct connection *c);

/* Whether two entries treat the same packets in the same way. */
bool connection_is_same(const struct connection *a, const struct connection *b);
/* The admissions that `c` takes over from the entries that tracked its client's packets and its
 * server's until now. Either may be zeroed. */
uint32_t connection_inherited_labels(const struct connection *c, const struct connection *of_client,
    const struct connection *of_server);
/* For a node that no longer translates a connection: adds an untranslated entry for each end that
 * a firewall here has admitted, except a client that has left. */
void connection_add_admitted_ends(
    const struct transfer_scope *s, const struct connection *c, struct connections_list *to);

#endif
