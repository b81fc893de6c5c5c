/* agent_faults.h: real faults in the cluster of agent_cluster.h, as many as a test likes: ports on
 * a foreign bridge, which then disappears. */
#ifndef KAR_TEST_AGENT_FAULTS_H
#define KAR_TEST_AGENT_FAULTS_H

#include "agent_cluster.h"

static inline void bridge_add(unsigned node, const char *name)
{
    struct netstate *s = kernel_fake_state(c.node[node].t.kernel);
    struct netif *l = netstate_add_link(s, name, LINK_BRIDGE);
    netif_set_uint(l, NA_UP, 1);
    netif_set_uint(l, NA_MTU, 1500);
    netstate_sort(s);
}

static inline void bridge_remove(unsigned node, const char *name)
{
    struct netstate *s = kernel_fake_state(c.node[node].t.kernel);
    for (size_t i = 0; i < s->links.n; i++)
        if (strcmp(netif_name(&s->links.v[i], NA_MASTER), name) == 0)
            netif_set_name(&s->links.v[i], NA_MASTER, "");
    netstate_remove_link(s, name);
}

/* PREFIX0, PREFIX1, … on the node. */
static inline void ports_create(unsigned node, const char *prefix, unsigned n, const char *bridge)
{
    struct buf docs = BUF_INIT;
    buf_add_str(&docs, "{'yes':true,'docs':[");
    for (unsigned i = 0; i < n; i++)
        buf_printf(&docs, "%s{'kind':'port','name':'%s%u','nodes':['n%u'],'spec':{'switch':'%s'}}",
            i ? "," : "", prefix, i, node + 1, bridge);
    buf_add_str(&docs, "]}");
    does(node, "change.apply", buf_cstr(&docs));
    buf_done(&docs);
}

#endif
