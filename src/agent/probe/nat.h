/* nat.h: finds NAT between this node and another one, and explains what a tunnel needs to cross it.
 *
 * Each of the two tells the other from which address its cluster packets arrive (node.observe). A
 * host that does not have this address is behind NAT. */
#ifndef KAR_AGENT_PROBE_NAT_H
#define KAR_AGENT_PROBE_NAT_H

#include "api/agent.h"
#include "base/addr.h"
#include "schema/object.h"

struct agent;

/* The addresses into which the packets of the two nodes are translated. Family 0: they are not. */
struct nat_evidence {
    struct ip own, far;
};

/* Sends the request, whose result is for nat_read. NULL: the node is unreachable or too old, and
 * the sink is not called. */
struct agent_task *nat_ask(struct agent *a, const char *node, const struct agent_sink *sink);
struct nat_evidence nat_read(const struct agent *a, const struct value *result);
/* The method node.observe. The result is the caller's. */
struct value *agent_node_observe(void *ctx, const node_id *from, const struct ip *address);

/* Of an overlay that need not exist yet. */
struct nat_overlay {
    object_id id;
    bool is_encrypted, can_encrypt;
};
struct nat_overlay nat_overlay_of(const struct object *overlay);

/* Explains why the overlay's tunnel to the node fails, with `whom` as the subject. false: the
 * evidence shows no NAT that the configuration ignores. */
bool nat_explain(const struct agent *a, const struct nat_overlay *overlay, const char *node,
    const struct nat_evidence *seen, const char *whom, enum err_code code, struct err *ret);
/* The same for a tunnel that is configured to cross NAT, and carries nothing. */
void nat_explain_silence(
    const struct agent *a, const char *node, uint8_t family, const char *whom, struct err *ret);

#endif
