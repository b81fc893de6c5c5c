/* role.h: what the roles of a node stand for. Pure.
 *
 * A role names an interface, or a device by its MAC or PCI address. Only the node itself can tell
 * the name of a device, and publishes it in its field `devices`, so that the rules of every node
 * see that the role and that name are one interface. Its own kernel is configured by the address,
 * which is right also before it has published a new name. */
#ifndef KAR_INTENT_KINDS_ROLE_H
#define KAR_INTENT_KINDS_ROLE_H

#include <string.h>

#include "schema/object.h"

/* No interface name has a colon. */
static inline bool role_is_device(const char *target)
{
    return strchr(target, ':') != NULL;
}
/* `node` is a node object, or NULL. A text that is no role is returned as it is. */
const char *role_target(const struct object *node, const char *name_or_role);
/* The same with the published name of a device; its address while there is none. */
const char *role_ifname(const struct object *node, const char *name_or_role);
/* Whether any role of the node names a device. */
bool roles_name_devices(const struct object *node);

#endif
