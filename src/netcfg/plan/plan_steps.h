/* plan_steps.h: a plan as sentences for operators: "Create VLAN 110 on eth1 as storage". Pure.
 *
 * Steps describe the net effect. A deletion and a creation of one link are one step, an address
 * that changes its interface is moved, and details that follow from another step (ownership tags,
 * flood entries, filter entries, defaults of a new link) are left out. Every object that has an
 * operation has at least one step. Links are referred to by their titles (state/link_title.h). */
#ifndef KAR_NETCFG_PLAN_STEPS_H
#define KAR_NETCFG_PLAN_STEPS_H

#include "netcfg/plan/plan.h"

enum { STEP_LINKS_MAX = 3 }; /* "Move A from B to C" */

/* A link that the text of a step names. */
struct step_link {
    object_id owner; /* zero: kar did not create it */
    char name[IFNAME_BYTES];
};

struct plan_step {
    object_id object; /* zero for none */
    bool disruptive;
    bool internal;     /* how kar implements the object, rather than an effect for its user */
    bool host_wide;    /* it concerns the host, although one object causes it */
    bool lacks_object; /* no link names the object, so the reader of the intent appends " of …" */
    /* Apart from `links`, the text has only what the object's project can read. */
    bool is_readable;
    struct step_link links[STEP_LINKS_MAX];
    size_t links_n;
    char *text;
};
struct plan_steps {
    struct plan_step *v;
    size_t n, cap;
};

/* `actual` is the sorted state that the plan starts from. ret is the caller's (plan_steps_done). */
void plan_steps(const struct plan *p, const struct netstate *actual, struct plan_steps *ret);
void plan_steps_done(struct plan_steps *s);

#endif
