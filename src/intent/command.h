/* command.h: objects as the karctl commands that make them, for the fix of a message. */
#ifndef KAR_INTENT_COMMAND_H
#define KAR_INTENT_COMMAND_H

#include "base/buf.h"
#include "base/err.h"
#include "schema/command_line.h"
#include "schema/object.h"

/* "karctl vlan create storage --node n1 --parent eth1 --tag 110": every field that is set and that
 * users set; quoted for a shell where needed. */
void command_create(const struct object *o, struct buf *ret);

/* What to do in place of a second tunnel between two ends: the same network as a mesh, which shares
 * its ends with others, as a command where the ends allow one; or other ends. `vni`: whether the
 * one that it names is free. or_delete: ", or: karctl overlay delete blue", or "". */
const char *command_instead_of_pair(
    const struct object *overlay, bool vni, const char *or_delete, struct err_text *ret);

#endif
