/* checks.c: the table of a draft's checks. Errors and warnings are listed in its order. */
#include "agent/draft/checks/checks.h"

#include "agent/draft/adoption.h"
#include "agent/draft/draft_routers.h"
#include "agent/health/filter_gaps.h"
#include "agent/health/host_ports.h"
#include "agent/health/switch_mtu.h"
#include "agent/overlay/bond_hash.h"
#include "base/mem.h"

/* --- checks that share their code with another job ----------------------- */

static void routers(struct agent *a, struct draft *d)
{
    draft_routers_warn(a, d);
}

static void bond_hash(struct agent *a, struct draft *d)
{
    bond_hash_warn(a, d->after, d->change, d->doc_of_op, &d->warnings);
}

static void adoption(struct agent *a, struct draft *d, struct draft_plan *p)
{
    adoption_drop_warnings(a, d, p->plan, p->host);
}

static void guests(struct agent *a, struct draft *d, struct draft_plan *p)
{
    p->vms = guests_warn(a, d, p->plan, p->actual);
}

static void host_ports(struct agent *a, struct draft *d, struct draft_plan *p)
{
    if (!p->incremental || d->has_tenants)
        host_ports_warn(a, p->incremental ? d->before : intent_in_effect(a), d->after,
            draft_self(a, d), &d->warnings);
}

static void switch_mtu(struct agent *a, struct draft *d, struct draft_plan *p)
{
    switch_mtu_warn(d->after, draft_self(a, d), p->plan, p->host, &d->warnings);
}

void draft_advise(struct draft *d, const char *what_, const char *why_, const struct fix *fix_)
{
    if (d->warnings.n >= ERRS_MAX)
        return;
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_CONFIRM_NEEDED, what_, why_, fix_);
    err_detail(w, DETAIL_ADVISORY);
}

static void filter_gaps(struct agent *a, struct draft *d)
{
    filter_gaps_warn(a->intent, d->after, d->change, &d->warnings);
}

static void bridge_gaps(struct agent *a, struct draft *d, struct draft_plan *p)
{
    filter_gaps_warn_on(a->intent, d->after, d->change, draft_self(a, d), p->host, &d->warnings);
}

static const struct {
    enum check_stage stage;
    draft_check *run; /* one of these two */
    draft_plan_check *with_plan;
} checks[] = {
    {CHECK_DOCUMENTS, encrypt_check},
    {CHECK_VALID, routers},
    {CHECK_VALID, draft_firewalls_warn},
    {CHECK_VALID, hook_ports_warn},
    {CHECK_VALID, draft_boot_warn},
    {CHECK_VALID, draft_bgp_warn},
    {CHECK_VALID, draft_access_warn},
    {CHECK_VALID, bond_hash},
    {CHECK_VALID, filter_gaps},
    {CHECK_PLAN, draft_leases_warn},
    {CHECK_PLAN, .with_plan = adoption},
    {CHECK_PLAN, .with_plan = inherited_objects_warn},
    {CHECK_PLAN, .with_plan = interruptions_warn},
    {CHECK_PLAN, .with_plan = guests},
    {CHECK_PLAN, .with_plan = stacked_warn},
    {CHECK_PLAN, .with_plan = inherited_guests_warn},
    {CHECK_PLAN, .with_plan = moved_addresses_warn},
    {CHECK_PLAN, .with_plan = route_order_warn},
    {CHECK_PLAN, .with_plan = stp_warn},
    {CHECK_PLAN, taken_links_warn},
    {CHECK_PLAN, .with_plan = host_ports},
    {CHECK_PLAN, .with_plan = member_speeds_warn},
    {CHECK_PLAN, .with_plan = switch_mtu},
    {CHECK_PLAN, .with_plan = bridge_gaps},
    {CHECK_PLAN, .with_plan = stranded_check},
    {CHECK_PLAN, .with_plan = fit_check},
    {CHECK_PLAN, .with_plan = kernel_limits_check},
    {CHECK_PLAN, .with_plan = next_hops_check},
    {CHECK_PLAN, .with_plan = routed_subnets_check},
    {CHECK_PLAN, underlay_vlans_check},
    {CHECK_PREVIEW, .with_plan = subnets_warn},
};

void draft_checks_run(
    enum check_stage stage, struct agent *a, struct draft *d, struct draft_plan *p)
{
    for (size_t i = 0; i < ARRAY_LEN(checks); i++) {
        if (checks[i].stage != stage)
            continue;
        if (checks[i].run)
            checks[i].run(a, d);
        else
            checks[i].with_plan(a, d, p);
    }
}
