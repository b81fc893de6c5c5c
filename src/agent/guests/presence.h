/* presence.h: whether the guest of a port is on a node.
 *
 * Each node publishes this for its ports on several nodes. It says nothing about MAC or IP
 * addresses, and changes nothing in the kernel (docs/adr/0054). */
#ifndef KAR_AGENT_GUESTS_PRESENCE_H
#define KAR_AGENT_GUESTS_PRESENCE_H

#include "agent/state.h"

enum presence { /* ordered by how surely the guest is there */
    PRESENCE_NONE,
    PRESENCE_UNKNOWN,
    PRESENCE_STANDBY, /* a hypervisor is attached, but its guest does not receive frames */
    PRESENCE_RUNNING,
    PRESENCES
};

bool port_spans_nodes(const struct object *o);
/* For another node, known only if the port spans nodes and that node is reachable. */
enum presence presence_on(const struct agent *a, const struct object *port, const char *node);
/* The node that runs the guest of a port that spans nodes. NULL: none, or several. */
const char *presence_guest_node(const struct agent *a, const struct object *port);

/* The API's function. */
int agent_port_connections(
    void *ctx, const node_id *from, const struct value *params, struct value **ret, struct err *e);

const char *presence_text(enum presence p);
/* PRESENCE_UNKNOWN for any other text, and for NULL. */
enum presence presence_from_text(const char *text);

#endif
