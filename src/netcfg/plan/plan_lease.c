/* plan_lease.c: a route of the host's whose router a DHCP server has changed (render_lease.c). */
#include <string.h>

#include "netcfg/host/hostrows.h"
#include "netcfg/plan/plan_parts.h"

bool plan_route_has_new_router(const struct planner *p, const struct netroute *have)
{
    const struct netroute *same = netstate_route(p->want, have);
    if (!netroute_is_hosts(have) || (same != NULL && netroute_same_hops(same, have)))
        return false;
    for (size_t i = 0; have->via.family == 4 && i < p->want->routes.n; i++) {
        const struct netroute *w = &p->want->routes.v[i];
        if (w->replaces && w->home[0] && netroute_same_place(w, have) &&
            strcmp(w->link, have->link) == 0)
            return true;
    }
    return false;
}
