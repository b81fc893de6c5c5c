/* readiness.h: whether a load balancer should send API requests to this node. */
#ifndef KAR_AGENT_CLUSTER_READINESS_H
#define KAR_AGENT_CLUSTER_READINESS_H

/* For the API: NULL if it should, else the reason as one word. Reads only memory. */
const char *agent_unready(void *ctx);

#endif
