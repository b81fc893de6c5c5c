/* uplinks.h: the uplinks of a switch. The field is one name, or a list of several.
 *
 * An overlay is always the only uplink of its switch, so code that looks for one can read the field
 * with object_text. */
#ifndef KAR_INTENT_UPLINKS_H
#define KAR_INTENT_UPLINKS_H

#include "intent/intent.h"

enum { NATIVE_VLAN_NONE = 0, NATIVE_VLAN_DEFAULT = 1 };

/* The names as the object has them: for (size_t i = 0; (name = uplinks_each(o, node, &i));)
 * `o` may be NULL or of any kind. */
const char *uplinks_each(const struct object *o, const char *node, size_t *cursor);
size_t uplinks_count(const struct object *o, const char *node);

/* Whether the switch has several uplinks and no STP. */
bool uplinks_may_loop(const struct object *o, const char *node);
/* The field `native_vlan` of a switch, or its default. */
uint16_t uplinks_native_vlan(const struct object *o);

#endif
