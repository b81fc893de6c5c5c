/* layout.h: the nodes and underlying interfaces of all objects, grouped to avoid repetition
 * across nodes. Pure; valid while the intent does not change. */
#ifndef KAR_AGENT_MONITOR_LAYOUT_H
#define KAR_AGENT_MONITOR_LAYOUT_H

#include "base/map.h"
#include "intent/intent.h"
#include "intent/ledger/ledger.h"

struct node_set {
    struct layout_node **v;
    size_t n, cap;
    int64_t number;
    struct {
        const struct object **v;
        size_t n, cap;
    } objects; /* that stand on exactly these nodes */
};

struct layout {
    const struct intent *intent;
    struct {
        struct layout_node {
            const struct object *object;
            int64_t objects;     /* that stand on it */
            struct node_set **v; /* that it is in */
            size_t n, cap;
        } * v;
        size_t n, cap;
    } nodes;         /* in natural order */
    struct map sets; /* `nodes` of an object as text → the nodes that it means */
};

void layout_init(struct layout *l, const struct intent *in);
void layout_done(struct layout *l);
/* Sets `sets` and `objects` of the method `summary` in the map `to`. */
void layout_describe(struct layout *l, const struct ledger *ledger, struct value *to);

#endif
