/* validate_plan.h: what the kernel would reject of a plan because of what else it has: a full
 * bridge, or addresses, routes and rules that exclude each other. Pure.
 *
 * It judges the state after the plan. The kernel checks a next hop only when its route is added, so
 * a later address or rule that invalidates it would pass now and fail at the next boot. */
#ifndef KAR_NETCFG_VALIDATE_VALIDATE_PLAN_H
#define KAR_NETCFG_VALIDATE_VALIDATE_PLAN_H

#include "netcfg/plan/plan.h"

enum { BRIDGE_PORTS_MAX = 1023 }; /* port numbers have 10 bits, and 0 is not used */

struct plan_check {
    const char *node;
    const struct plan *plan;
    const struct netstate *desired;
    const struct netstate *host; /* the whole state, also where the plan was made from a part */
    void (*refuse)(void *ctx, const object_id *cause, const struct err *e);
    void *ctx;
};

void validate_plan_ports(const struct plan_check *c);
void validate_plan_ip(const struct plan_check *c);

/* Of an operation that adds one of kar's routes to the host, its destination, table, metric and
 * object. false: it is another operation. */
bool added_route_place(const struct kop *op, struct netroute *ret);
/* `other` completes "the kernel has a route". */
void refuse_taken_place(
    const struct plan_check *c, const struct netroute *place, const char *other);

#endif
