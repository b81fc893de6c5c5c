/* vnis.h: tracks the VNIs that other programs use on any node, so that none is allocated to an
 * overlay. Docker Swarm, for example, starts at the same VNI as kar.
 *
 * Each node publishes the VNIs in its kernel. A VNI that was set explicitly, or allocated before it
 * was known to be in use, is rejected by the node itself (netcfg/kinds/kind_overlay.c). */
#ifndef KAR_AGENT_CONVERGE_VNIS_H
#define KAR_AGENT_CONVERGE_VNIS_H

struct agent;
struct ledger;
struct netstate;
struct value;

enum {
    VNIS_MAX = 256, /* that a node tells of */
    VNIS_BYTES = 5 * VNIS_MAX + 16,
};

void agent_vnis_make(struct agent *a);
/* Those of this node, for its fact; NULL: none. */
struct value *agent_vnis_value(const struct agent *a);
/* The kernel was looked at. */
void agent_vnis_kernel(struct agent *a, const struct netstate *actual);
/* Another node's fact changed; NULL: it had none, or has none. */
void agent_vnis_heard(struct agent *a, const struct value *before, const struct value *after);
void agent_vnis_done(struct agent *a);

#endif
