/* forwarding_left.c: warns when kar's last user of IP forwarding goes, but forwarding stays on for
 * another program. kar's rule against routing between the host's networks goes with that user. */
#include "agent/converge/converge.h"
#include "agent/draft/checks/checks.h"
#include "agent/state.h"
#include "netcfg/host/forwarding.h"

void forwarding_left_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    const struct forwarding_view after = {p->desired, p->host, converge_loans(a)};
    for (unsigned family = 4; !p->incremental && family <= 6; family += 2) {
        if (!forwarding_is_unused(&after, family) || forwarding_is_due_off(&after, family) ||
            d->warnings.n >= ERRS_MAX)
            continue;
        struct err *w = errs_add(&d->warnings);
        err_set(w, ERR_IN_USE, what("IPv%u forwarding stays on at node %s", family, a->node),
            why("another program has added a NAT bridge, and kar no longer keeps the host from "
                "routing between its other networks"),
            fix("filter forwarded packets in the host's firewall"));
        err_detail(w, DETAIL_ADVISORY);
    }
}
