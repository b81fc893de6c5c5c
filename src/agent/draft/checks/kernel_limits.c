/* kernel_limits.c: refuses a change whose plan the kernel would reject (validate/validate_plan.h).
 */
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/draft/checks/checks.h"
#include "base/mem.h"
#include "netcfg/host/routing.h"
#include "netcfg/validate/validate_plan.h"

enum { REFUSALS_MAX = 8 };

struct refusals {
    const struct agent *a;
    struct draft *d;
};

/* An object outside the change that has failed, or waits in a pause, is no reason to refuse it. */
static bool is_older_fault(const struct agent *a, const object_id *id)
{
    const struct plan *pending = converge_pending(a);
    for (size_t i = 0; pending && i < pending->n; i++)
        if (ID_EQ(&pending->v[i].object, id))
            return true;
    return converge_state(a, id, NULL, NULL) == OBJ_FAILED;
}

static void refuse(void *ctx, const object_id *cause, const struct err *e)
{
    const struct refusals *r = ctx;
    const struct change *c = r->d->change;
    size_t op = 0;
    for (size_t i = 0; i < r->d->errs.n; i++)
        if (i + 1 >= REFUSALS_MAX || strcmp(r->d->errs.v[i].what, e->what) == 0)
            return;
    while (op < c->ops_n && !ID_EQ(&c->ops[op].object->id, cause))
        op++;
    if (op == c->ops_n && (op == 0 || is_older_fault(r->a, cause)))
        return;
    struct err *added = errs_add(&r->d->errs);
    *added = *e;
    if (r->d->doc_of_op)
        err_at(added, "/docs/%zu", r->d->doc_of_op[op < c->ops_n ? op : 0]);
}

struct places {
    struct netroute *v; /* sorted by netroute_place_cmp */
    size_t n, cap;
};

static void note_daemon_route(void *ctx, const struct listed_route *r)
{
    const struct places *l = ctx;
    if (!r->is_unread || r->is_selective)
        return;
    const struct netroute key = {.dst = r->dst, .table = r->table, .metric = r->metric};
    struct netroute *found = bsearch(&key, l->v, l->n, sizeof(key), netroute_place_cmp);
    if (found)
        found->proto = r->proto;
}

static void check_daemon_routes(struct kernel *k, const struct plan_check *c)
{
    struct places places = {0};
    struct netroute place;
    for (size_t i = 0; k->ops->routes && i < c->plan->n; i++)
        if (added_route_place(&c->plan->v[i], &place))
            VEC_PUSH(&places, place);
    if (places.n == 0)
        return;
    qsort(places.v, places.n, sizeof(place), netroute_place_cmp);
    (void)k->ops->routes(k, note_daemon_route, &places, NULL);
    for (size_t i = 0; i < places.n; i++)
        if (places.v[i].proto != NET_PROTO)
            refuse_taken_place(
                c, &places.v[i], what("of a routing daemon (protocol %u)", places.v[i].proto));
    free(places.v);
}

/* `host` is the whole state, also where the plan was made from a part of it. */
void kernel_limits_check(struct agent *a, struct draft *d, struct draft_plan *p)
{
    const struct plan_check c = {
        a->node, p->plan, p->desired, p->host, refuse, &(struct refusals){a, d}};
    validate_plan_ports(&c);
    validate_plan_ip(&c);
    check_daemon_routes(a->kernel, &c);
}
