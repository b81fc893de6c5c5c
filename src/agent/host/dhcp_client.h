/* dhcp_client.h: the identifiers of kar's DHCP clients. A client that takes over a lease of the
 * host's own client uses that client's identifier. Stored under META "dhcp-client/<link>". */
#ifndef KAR_AGENT_HOST_DHCP_CLIENT_H
#define KAR_AGENT_HOST_DHCP_CLIENT_H

#include "agent/agent.h"
#include "netcfg/host/dhcp_identity.h"

struct dhcp_client {
    char link[IFNAME_BYTES];
    struct dhcp_id id;
    /* The lease of the host's client, until the server has confirmed it; family 0: none. */
    struct prefix inherited;
    time_ms inherited_until; /* wall */
    bool is_static;          /* its address has no lifetime in the kernel, and is never replaced */
    /* If the server does not know `id`, these are tried from the last to the first. */
    struct dhcp_id guesses[2];
    uint8_t guesses_n;
    bool waits;             /* for the root helper; not stored */
    struct dhcp_id partial; /* what the helper's answer completes */
};

struct dhcp_clients {
    struct dhcp_client *v;
    size_t n, cap;
};

/* NULL: there is none. Valid until the next one is put or dropped. */
struct dhcp_client *dhcp_client_of(const struct agent *a, const char *link);
/* Adds or replaces it, durably. */
void dhcp_client_put(struct agent *a, const struct dhcp_client *c);
void dhcp_client_drop(struct agent *a, const char *link);

/* Records that `link` continues the lease of the host's client for `address` on `from`. This must
 * precede the move: a client may forget its lease when its interface joins a bond. An address
 * without a lifetime counts only if a client is found that configures such addresses. */
void dhcp_client_inherit(
    struct agent *a, const char *link, const struct netif *from, const struct netaddr *address);
/* The server gave another address than the inherited one. false: no identifier is left to try. */
bool dhcp_client_try_next(struct agent *a, const char *link);

/* Errors: ERR_STORE_*. */
int dhcp_clients_load(struct agent *a, struct err *e);

#endif
