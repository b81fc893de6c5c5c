/* selector.h: which meters a reader of rates asks for: KIND/NAME@NODE, each of which may be a star.
 * Without @NODE the nodes are summed. The total of a node has no name: node@n1. Pure. */
#ifndef KAR_AGENT_MONITOR_SELECTOR_H
#define KAR_AGENT_MONITOR_SELECTOR_H

#include "schema/object.h"

struct selector {
    char kind[16], name[OBJECT_NAME_MAX + 1], node[NODE_NAME_MAX + 1]; /* "": not given */
};

/* Errors: ERR_SYNTAX, ERR_KIND_UNKNOWN. */
int selector_parse(const char *text, struct selector *ret, struct err *e);
bool selector_has_node(const struct selector *s, const char *node);
/* Whether it means the meter of this key ("vlan/storage") on some node. */
bool selector_has_key(const struct selector *s, const char *key);

#endif
