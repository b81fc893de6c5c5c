/* agent_boot.h: loads an agent from its database. */
#ifndef KAR_KARD_AGENT_BOOT_H
#define KAR_KARD_AGENT_BOOT_H

struct agent;
struct err;

/* Loads all state, and starts converge and the protocol. Errors: ERR_STORE_*, ERR_KERNEL. */
int agent_load(struct agent *a, struct err *e);

#endif
