/* presence.h: whether the guest of a port is on a node.
 *
 * Each node publishes this for its ports on several nodes. It says nothing about MAC or IP
 * addresses, and changes nothing in the kernel (docs/adr/0054). */
#ifndef KAR_AGENT_CONVERGE_PRESENCE_H
#define KAR_AGENT_CONVERGE_PRESENCE_H

#include "agent/state.h"

enum presence { /* ordered by how surely the guest is there */
    PRESENCE_NONE,
    PRESENCE_UNKNOWN,
    PRESENCE_STANDBY, /* a hypervisor is attached, but its guest does not receive frames */
    PRESENCE_RUNNING,
    PRESENCES
};

void presence_make(struct agent *a);
bool presence_work(struct agent *a);
time_ms presence_deadline(const struct agent *a);
void presence_done(struct agent *a);

/* Any object may have changed; only this one has; a link, a socket or a node's report has. */
void presence_touch(struct agent *a);
void presence_touch_object(struct agent *a, const object_id *id);
void presence_refresh(struct agent *a);

/* This node's part of its published status, the caller's; NULL: it has no such guest. */
struct value *presence_fact(const struct agent *a);
size_t presence_fact_bytes(const struct agent *a);

bool port_spans_nodes(const struct object *o);
/* Of another node it is known only for a port that spans nodes, and while that node is reached. */
enum presence presence_on(const struct agent *a, const struct object *port, const char *node);
/* Of a port that spans nodes: the node on which its guest runs. NULL: none, or several. */
const char *presence_guest_node(const struct agent *a, const struct object *port);

const char *presence_text(enum presence p);
/* PRESENCE_UNKNOWN for any other text, and for NULL. */
enum presence presence_from_text(const char *text);

#endif
