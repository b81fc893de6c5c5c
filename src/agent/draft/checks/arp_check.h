/* arp_check.h: warns if another host has an IPv4 address that a change gives to this node. */
#ifndef KAR_AGENT_DRAFT_CHECKS_ARP_CHECK_H
#define KAR_AGENT_DRAFT_CHECKS_ARP_CHECK_H

#include "agent/draft/draft.h"

struct arp_check;

/* `warnings` is the caller's until the end; at = "/docs/<operation>…". `done` is called once,
 * later. NULL: there is nothing to probe, and done is not called. */
struct arp_check *arp_check_start(struct agent *a, const struct draft *d,
    const struct netstate *actual, struct errs *warnings, void (*done)(void *ctx), void *ctx);
/* done is not called any more. NULL is fine. */
void arp_check_forget(struct arp_check *c);

#endif
