/* mtu.h: warns of guests whose MTU exceeds that of their switch.
 *
 * An overlay's switch usually has an MTU below 1500. The large packets of such a guest are dropped
 * silently, so transfers start and then hang. There is no router on the path to send an ICMP error
 * (a VXLAN device does so only for offloaded segments), so the guest's MTU has to be set. */
#ifndef KAR_AGENT_DRAFT_MTU_H
#define KAR_AGENT_DRAFT_MTU_H

#include "agent/host.h"
#include "base/map.h"
#include "netcfg/state/netstate.h"
#include "schema/object.h"

struct agent;
struct plan;
struct vale_source;
struct value;

/* What the guest behind a port may send, {mtu, fix}; NULL when that is all it can send. */
struct value *mtu_of_guest(
    const struct agent *a, const struct netstate *actual, const struct netif *port);
/* Notes for the ports that a plan makes, each {what, why, fix}. NULL: there are none. `after` is
 * NULL if the change reaches no fast switch. */
struct value *mtu_notes(const struct agent *a, const struct plan *plan,
    const struct netstate *desired, const struct vale_source *after);
void mtu_doctor(const struct agent *a, const struct netstate *actual, struct checks *ret);

/* The MTUs that a plan lowers. */
struct mtu_plan {
    const struct netstate *host;
    const struct vale_source *vales; /* may be NULL */
    struct map links;                /* name → its new MTU */
    struct map limits;               /* bridge → the new MTU of itself or of its tunnel */
};
struct mtu_plan mtu_plan_of(
    const struct plan *plan, const struct netstate *host, const struct vale_source *vales);
void mtu_plan_done(struct mtu_plan *m);

struct mtu_drop {
    unsigned from, to; /* to 0: the guest's MTU still fits */
    bool is_of_port;   /* it is the port's own, and a router announces that of the switch */
};
/* For the guest behind an interface. `port` is as the change leaves it, or NULL. */
struct mtu_drop mtu_drop_of(
    const struct agent *a, const struct mtu_plan *m, const char *ifname, const struct object *port);
/* For a guest that migrates into this node's switch of an overlay. */
struct mtu_drop mtu_drop_at_arrival(const struct agent *a, const struct mtu_plan *m,
    const struct object *overlay, const struct object *port);

#endif
