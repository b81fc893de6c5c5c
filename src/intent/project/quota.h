/* quota.h: what a project uses, and how much it may use. Pure. */
#ifndef KAR_INTENT_PROJECT_QUOTA_H
#define KAR_INTENT_PROJECT_QUOTA_H

#include "intent/project/project.h"

enum quota {
    QUOTA_ROUTERS,
    QUOTA_OVERLAYS,
    QUOTA_PORTS,
    QUOTA_FIREWALLS,
    QUOTA_RULES,
    QUOTA_MATCHES,
    QUOTA_FORWARDS,
    QUOTA_ROUTES,
    QUOTA_ADDRESSES,
    QUOTAS
};

struct project_usage {
    uint64_t of[QUOTAS];
};

/* Its key in the field `quota`. */
const char *quota_name(enum quota q);
/* QUOTAS: there is none of this name. */
enum quota quota_named(const char *name);
uint64_t quota_limit(const struct object *project, enum quota q);
struct project_usage project_usage_of(struct project *p);
/* Adds an error for each quota that the change would exceed. A project that is above a quota may
 * still make changes that do not use more. Returns 0 or -ERR_LIMIT. */
int project_quota_check(struct project *p, const struct change *c, struct errs *errs);
/* {routers: {used, limit}, …}. The caller's. */
struct value *project_usage_value(struct project *p);

#endif
