/* management.h: detects the management interface of this node. */
#ifndef KAR_AGENT_CONVERGE_MANAGEMENT_H
#define KAR_AGENT_CONVERGE_MANAGEMENT_H

#include "base/addr.h"

struct agent;
struct netif;
struct netstate;
struct value;

/* The name to put into our node object: the interface that has the address of the login from which
 * this node was set up, else the one of the default route, else the one where other nodes reach us.
 * false: none is known yet. */
bool management_find(struct agent *a, char ret_name[IFNAME_BYTES]);

/* The one that our node object names, as the host calls it. NULL: it names none. */
const char *management_named(const struct agent *a);
/* management_now() of this node: use this to ask what the management interface is. */
const char *management_current(const struct agent *a, const struct netstate *s);
/* The interface that has the address now, unless the node object names that one. Else NULL. */
const char *management_moved(const struct agent *a);

enum { MANAGEMENT_MTU_DEFAULT = 1500 };
/* For the published state: the MTU of the interface with this node's first address. NULL: it is
 * the default, or unknown. */
struct value *management_mtu_fact(const struct agent *a);

/* The API's function: an address of this host at which whoever sets it up is logged in. */
void agent_logged_in(void *ctx, const char *address);

#endif
