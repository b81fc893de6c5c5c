/* project_limits.h: limits how many requests a project makes to this node, so that one tenant
 * cannot fill the job queue, the history or the log. Also reports the metrics of projects. */
#ifndef KAR_AGENT_CHANGES_PROJECT_LIMITS_H
#define KAR_AGENT_CHANGES_PROJECT_LIMITS_H

#include "agent/state.h"

enum {
    PROJECT_JOBS_MAX = 32,
    /* Of all projects. The last quarter of that is kept for those without a job. */
    PROJECTS_JOBS_MAX = AGENT_JOBS_MAX / 2,
    /* With more projects, only voting nodes report quotas, and only those that are in use. */
    PROJECTS_FULLY_REPORTED_MAX = 256,
};

/* The API handlers. */
int agent_project_admit(
    void *ctx, const object_id *project, enum allowance of, unsigned *ret_retry_s, struct err *e);
void agent_project_count(void *ctx, const object_id *project, enum project_result result);

#endif
