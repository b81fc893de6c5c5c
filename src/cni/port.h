/* port.h: the port objects of containers on this node, through the agent's API. */
#ifndef KAR_CNI_PORT_H
#define KAR_CNI_PORT_H

#include "base/addr.h"
#include "cli/client_request.h"
#include "cni/attachment.h"

struct agent_session {
    struct client client;
    char path[128];
    char *node;
    enum protocol protocol; /* the author of its changes */
};

/* Call session_close in any case. Errors: those of client_open, ERR_NO_CLUSTER. */
int session_open(const struct attachment *a, struct agent_session *ret, struct err *e);
void session_close(struct agent_session *s);

/* Objects are as the API shows them, and the caller's. */
int overlay_get(struct agent_session *s, const char *name, struct value **ret, struct err *e);
int router_networks_get(
    struct agent_session *s, const char *router, struct router_networks *ret, struct err *e);
/* Errors: ERR_NOT_FOUND; ERR_EXISTS: a port of that name is not the attachment's. */
int port_get(
    struct agent_session *s, const struct attachment *a, struct value **ret, struct err *e);
/* Whether it can carry traffic. Errors: the reason of its state. */
int port_works(const struct agent_session *s, const struct value *port, struct err *e);
/* The name of the port's peer, before it moves into the container. */
char *port_peer(const struct value *port, char ret[IFNAME_BYTES]);
/* Whether the peer is in this network namespace, and so in no container. */
bool port_is_vacant(const struct value *port);
/* Whether its own interface is in this network namespace. */
bool port_exists(const struct value *port);
int port_create(struct agent_session *s, const struct attachment *a, struct err *e);
/* It is no error if there is none. */
int port_delete(struct agent_session *s, const struct attachment *a, struct err *e);
/* Deletes those ports of this node for which `is_lost` is true. */
int ports_collect(struct agent_session *s, bool (*is_lost)(const struct value *port, void *context),
    void *context, struct err *e);

#endif
