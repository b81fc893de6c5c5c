/* port.h: the port objects of containers on this node, through the agent's API. */
#ifndef KAR_CNI_PORT_H
#define KAR_CNI_PORT_H

#include "cli/client_request.h"
#include "cni/request.h"

struct agent_session {
    struct client client;
    char path[128];
    char *node;
};

/* Call session_close in any case. Errors: those of client_open, ERR_NO_CLUSTER. */
int session_open(const struct cni_request *r, struct agent_session *ret, struct err *e);
void session_close(struct agent_session *s);

/* Objects are as the API shows them, and the caller's. */
int overlay_get(struct agent_session *s, const char *name, struct value **ret, struct err *e);
/* Errors: ERR_NOT_FOUND; ERR_EXISTS: a port of that name is not the attachment's. */
int port_get(
    struct agent_session *s, const struct cni_attachment *a, struct value **ret, struct err *e);
/* Whether it can carry traffic. Errors: the reason of its state. */
int port_works(const struct agent_session *s, const struct value *port, struct err *e);
int port_create(struct agent_session *s, const struct cni_request *r, struct err *e);
/* It is no error if there is none. */
int port_delete(struct agent_session *s, const struct cni_attachment *a, struct err *e);
/* Deletes the ports of the request's network whose attachments it does not list as valid. */
int ports_collect(struct agent_session *s, const struct cni_request *r, struct err *e);

#endif
