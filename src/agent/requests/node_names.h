/* node_names.h: a list of node names, which owns its strings. */
#ifndef KAR_AGENT_REQUESTS_NODE_NAMES_H
#define KAR_AGENT_REQUESTS_NODE_NAMES_H

#include <stdbool.h>
#include <stddef.h>

struct node_names {
    char **v;
    size_t n, cap;
};
void node_names_add(struct node_names *l, const char *name);
bool node_names_have(const struct node_names *l, const char *name);
/* As a list, sorted by name; NULL if there are none. */
struct value *node_names_value(const struct node_names *l);
void node_names_done(struct node_names *l);

#endif
