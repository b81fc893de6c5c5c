/* count_limit.h: the limits on the number of switches, overlays and routers. Pure. */
#ifndef KAR_INTENT_KINDS_COUNT_LIMIT_H
#define KAR_INTENT_KINDS_COUNT_LIMIT_H

#include "intent/intent.h"

/* Each switch or overlay of a node counts towards one of two limits. */
enum switch_class { SWITCH_PLAIN, SWITCH_ROUTED, SWITCH_CLASSES };

struct switch_limit {
    const char *field; /* of the cluster */
    const char *noun, *nouns;
    enum kind kind; /* whose list shows them */
};
extern const struct switch_limit switch_limits[SWITCH_CLASSES];

/* `o` may be NULL, which is plain. */
enum switch_class switch_class_of(const struct object *o);
/* UINT64_MAX: there is no cluster yet. */
uint64_t switch_limit_of(const struct intent *in, enum switch_class which);
/* Whether the operation adds a switch or overlay to its class on the node. */
bool switch_is_added(const struct intent *before, const struct op *op, const char *node);
/* The node's switches and overlays of a class once the change is applied. */
size_t switches_after(
    const struct intent *before, const struct change *c, const char *node, enum switch_class which);

/* The routers of which the node is an exit node. */
size_t routers_of_exit_node(const struct intent *in, const char *node);

/* false: the change exceeds none of these limits, so validating it needs no count. */
bool change_may_exceed_count(const struct intent *before, const struct change *c);

#endif
