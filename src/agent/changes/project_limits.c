/* project_limits.c: see changes/project_limits.h. */
#include "agent/changes/project_limits.h"

#include <inttypes.h>
#include <stdlib.h>

#include "agent/changes/job.h"
#include "agent/cluster/quorum.h"
#include "api/leaky_bucket.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/project/quota.h"

enum { SECOND_US = 1000000, MINUTE_US = 60 * SECOND_US };

static const struct {
    const char *nouns;
    int64_t per_change, per_minute_min;
} allowances[ALLOWANCES] = {
    [ALLOWANCE_CHANGES] = {"changes", 1, 1},
    [ALLOWANCE_DRY_RUNS] = {"dry runs", 5, 5},
    [ALLOWANCE_HTTP] = {"requests", 20, 2400}, /* the minimum keeps the web UI usable */
};

struct account {
    object_id project;
    int64_t empty_at_us[ALLOWANCES];
    uint64_t requests[PROJECT_RESULTS];
};

struct project_limits {
    struct map accounts; /* by the project's ID */
};

static void drop_deleted(struct agent *a)
{
    struct map kept = MAP_INIT;
    void *p;
    for (size_t i = 0; map_each(&a->project_limits->accounts, &i, NULL, NULL, &p);) {
        struct account *x = p;
        if (intent_get(a->intent, &x->project))
            map_set(&kept, x->project.b, ID_BYTES, x);
        else
            free(x);
    }
    map_done(&a->project_limits->accounts);
    a->project_limits->accounts = kept;
}

static struct account *account_of(struct agent *a, const object_id *project)
{
    struct map *accounts = &a->project_limits->accounts;
    struct account *x = map_get(accounts, project->b, ID_BYTES);
    if (x)
        return x;
    if (accounts->n >= 2 * (size_t)PROJECTS_MAX)
        drop_deleted(a);
    x = MEM_NEW(struct account);
    x->project = *project;
    map_set(accounts, project->b, ID_BYTES, x);
    return x;
}

/* --- admission -------------------------------------------------------------------------------- */

static int check_jobs(const struct agent *a, const struct object *project, struct err *e)
{
    size_t own = 0, all = 0;
    for (size_t i = 0; i < a->jobs->n; i++) {
        own += ID_EQ(&a->jobs->v[i]->ask.project, &project->id);
        all += !ID_IS_ZERO(&a->jobs->v[i]->ask.project);
    }
    if (own >= PROJECT_JOBS_MAX)
        return err_set(e, ERR_BUSY,
            what("project %s already has %d changes in progress", project->name, PROJECT_JOBS_MAX),
            "that is the limit on each node", fix("try again when one of them has finished"));
    if (all >= (own ? PROJECTS_JOBS_MAX / 4 * 3 : PROJECTS_JOBS_MAX))
        return err_set(e, ERR_BUSY, "too many changes of projects are in progress",
            "all projects share a part of this node's queue", fix("try again in a moment"));
    return 0;
}

/* The allowance of a whole minute may be used at once. */
static int check_rate(struct agent *a, const struct object *project, enum allowance of,
    unsigned *ret_retry_s, struct err *e)
{
    struct account *x = account_of(a, &project->id);
    int64_t per_minute = (int64_t)object_uint(project, "changes_per_minute", a->node) *
                         allowances[of].per_change;
    if (per_minute < allowances[of].per_minute_min)
        per_minute = allowances[of].per_minute_min;
    const int64_t cost_us = MINUTE_US / per_minute;
    int64_t wait_us = leaky_bucket_add(
        &x->empty_at_us[of], agent_now(a) * 1000, cost_us, cost_us * per_minute);
    if (wait_us == 0)
        return 0;
    *ret_retry_s = (unsigned)((wait_us + SECOND_US - 1) / SECOND_US);
    return err_set(e, ERR_LIMIT,
        what("project %s has made too many %s", project->name, allowances[of].nouns),
        why("the limit is %" PRId64 " per minute on each node", per_minute),
        fix("try again in %u s, or ask the operator for a higher limit", *ret_retry_s));
}

int agent_project_admit(
    void *ctx, const object_id *project, enum allowance of, unsigned *ret_retry_s, struct err *e)
{
    struct agent *a = ctx;
    const struct object *o = project_with_id(a->intent, project);
    if (!o)
        return 0; /* drafting refuses it */
    int r = of == ALLOWANCE_HTTP ? 0 : check_jobs(a, o, e);
    if (r < 0)
        *ret_retry_s = 1;
    else
        r = check_rate(a, o, of, ret_retry_s, e);
    if (r < 0)
        err_detail(e, DETAIL_RATE);
    return r;
}

/* --- metrics ---------------------------------------------------------------------------------- */

METRIC(project_usage, gauge, "project resource", "How much of a resource a project uses.");
METRIC(project_quota, gauge, "project resource", "How much of a resource a project may use.");
METRIC(project_requests, counter, "project result",
    "Requests in a project to this node: accepted, denied or limited.");

void agent_project_count(void *ctx, const object_id *project, enum project_result result)
{
    account_of(ctx, project)->requests[result]++;
}

static void sample_quotas(
    const struct agent *a, const struct object *project, bool with_unused, struct exposition *x)
{
    struct project p = project_open(a->intent, project);
    const struct project_usage used = project_usage_of(&p);
    for (enum quota q = 0; q < QUOTAS; q++) {
        if (!with_unused && used.of[q] == 0)
            continue;
        exposition_add(x, M_project_usage, used.of[q], LABELS(p.name, quota_name(q)));
        exposition_add(x, M_project_quota, quota_limit(project, q), LABELS(p.name, quota_name(q)));
    }
    project_close(&p);
}

static void sample(struct agent *a, struct exposition *x)
{
    static const char *const results[PROJECT_RESULTS] = {"accepted", "denied", "limited"};
    const bool are_few = !intent_each(
        a->intent, KIND_PROJECT, &(size_t){PROJECTS_FULLY_REPORTED_MAX});
    const bool reports_quotas = are_few || agent_is_acceptor(a);
    const struct object *o;
    for (size_t i = 0; (o = intent_each(a->intent, KIND_PROJECT, &i));) {
        yield();
        if (project_find(a->intent, o->name) != o)
            continue; /* its name means another project */
        if (reports_quotas)
            sample_quotas(a, o, are_few, x);
        const struct account *account = map_get(&a->project_limits->accounts, o->id.b, ID_BYTES);
        for (enum project_result r = 0; account && r < PROJECT_RESULTS; r++)
            exposition_add(
                x, M_project_requests, account->requests[r], LABELS(o->name, results[r]));
    }
}

static void done(struct agent *a)
{
    map_done_with(&a->project_limits->accounts, free);
}

const struct component project_limits_component = {
    .state_bytes = sizeof(struct project_limits),
    .done = done,
    .metrics = METRIC_LIST(M_project_usage, M_project_quota, M_project_requests),
    .sample = sample,
};
