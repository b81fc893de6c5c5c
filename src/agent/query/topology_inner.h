/* topology_inner.h: the graph that topology_graph.c builds and topology_result.c describes. */
#ifndef KAR_AGENT_QUERY_TOPOLOGY_INNER_H
#define KAR_AGENT_QUERY_TOPOLOGY_INNER_H

#include "agent/host/cabling.h"
#include "agent/query/topology_graph.h"

struct topology_neighbor {
    char chassis[CABLING_TEXT], port[CABLING_TEXT], system[CABLING_TEXT];
    struct ip address;
    /* Set by topology_connect: */
    struct topology_node *node; /* NULL: it is not a member */
    struct topology_nic *nic;   /* NULL: not known */
};

struct topology_nic {
    struct topology_node *node;
    char name[IFNAME_BYTES], bond[IFNAME_BYTES], role[CABLING_TEXT];
    struct mac mac;
    bool link, is_management;
    struct {
        struct topology_neighbor *v;
        size_t n, cap;
    } neighbors;
    struct topology_macs {
        struct mac *v;
        size_t n, cap;
    } own, heard;
    /* Set by topology_connect. At most one of the first three is set. */
    const struct topology_nic *peer;        /* a cable to a node that responded */
    const struct topology_neighbor *device; /* a cable to anything else */
    size_t segment;                         /* from 1 */
    struct topology_set {                   /* a disjoint-set forest */
        struct topology_set *parent;        /* NULL: the root, which has the other members */
        size_t nics, number;
        bool has_devices;
    } by_lldp, by_macs;
};

struct topology_node {
    char name[NODE_NAME_MAX + 1], rack[CABLING_TEXT];
    struct mac chassis;
    bool responded;
    struct topology_nic *v;
    size_t n, cap;
};

struct topology {
    struct topology_node **v;
    size_t n, cap;
    size_t segments;
    uint64_t seed;
};

/* for each NIC `x` of each node */
#define TOPOLOGY_EACH(t, x)                                                        \
    for (size_t node_i = 0; node_i < (t)->n; node_i++)                             \
        for (struct topology_nic * (x) = topology_next((t)->v[node_i], NULL); (x); \
             (x) = topology_next((t)->v[node_i], x))

static inline struct topology_nic *topology_next(struct topology_node *node, struct topology_nic *x)
{
    size_t i = x ? (size_t)(x - node->v) + 1 : 0;
    return i < node->n ? &node->v[i] : NULL;
}

/* Sorts nodes and NICs by name, and finds what each NIC is connected to. */
void topology_connect(struct topology *t);

#endif
