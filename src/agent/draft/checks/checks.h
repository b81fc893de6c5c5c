/* checks.h: the checks of a draft that need more than the configuration, which is all that the
 * rules see: this host's kernel, its guests, or what is known of other nodes.
 *
 * A check adds to d->errs or d->warnings. To add one, write its file in this folder, declare it
 * here, and give it a row in checks.c. */
#ifndef KAR_AGENT_DRAFT_CHECKS_CHECKS_H
#define KAR_AGENT_DRAFT_CHECKS_CHECKS_H

#include "agent/draft/draft.h"

enum check_stage {
    CHECK_DOCUMENTS, /* the documents have become operations; no rule has run */
    CHECK_VALID,     /* the rules have accepted the change; only advisory warnings */
    CHECK_PLAN,      /* on each affected node, with its plan */
    CHECK_PREVIEW,   /* likewise, once d->node exists */
};

/* What a draft does to this node's kernel. */
struct draft_plan {
    const struct plan *plan;
    const struct netstate *desired, *actual; /* the part that the plan was made from */
    const struct netstate *host;             /* the actual state of all links */
    const struct render_notes *notes;
    bool incremental;
    struct value *vms; /* set by a check: the member of that name in d->node */
};

typedef void draft_check(struct agent *a, struct draft *d);
typedef void draft_plan_check(struct agent *a, struct draft *d, struct draft_plan *p);

/* p is NULL before CHECK_PLAN. */
void draft_checks_run(
    enum check_stage stage, struct agent *a, struct draft *d, struct draft_plan *p);

/* Adds a warning that needs no consent. */
void draft_advise(struct draft *d, const char *what_, const char *why_, const struct fix *fix_);

draft_check draft_access_warn, draft_bgp_warn, draft_boot_warn, draft_firewalls_warn,
    draft_leases_warn, encrypt_check, hook_ports_warn, taken_links_warn, underlay_vlans_check;
draft_plan_check fit_check, inherited_guests_warn, inherited_objects_warn, interruptions_warn,
    kernel_limits_check, member_speeds_warn, next_hops_check, moved_addresses_warn,
    route_order_warn, routed_subnets_check, stacked_warn, stp_warn, stranded_check, subnets_warn;

#endif
