/* reconcile_fail.c: an object is whole or not there: when one of its operations failed, everything
 * that was done for it in this plan is undone, and it is left alone for a while. */
#include <errno.h>
#include <string.h>

#include "base/map.h"
#include "base/yield.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/plan/kop_describe.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/reconcile/reconcile_cycle.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/link_title.h"
#include "schema/action.h"

struct failures {
    const struct reconcile *r;
    struct map not_made; /* links that could not be made: name → its operation, from 1 */
    struct map late;     /* objects of which an operation came too late */
    struct map whole;    /* objects with a failure that undoes their other operations */
    struct map alone;    /* and those with one that does not */
};

static size_t not_made_before(const struct failures *f, size_t i, enum netattr ref)
{
    const char *name = netif_name(f->r->plan.v[i].link, ref);
    size_t place = (size_t)(uintptr_t)map_get_str(&f->not_made, name);
    return place <= i ? place : 0;
}

/* What the operation stands on, if that was to be made by one that failed. */
static const char *failed_below(const struct failures *f, size_t i)
{
    const struct plan *p = &f->r->plan;
    if (f->not_made.n == 0 || p->v[i].type > KOP_LINK_SET)
        return NULL;
    size_t parent = not_made_before(f, i, NA_PARENT), master = not_made_before(f, i, NA_MASTER);
    size_t first = parent == 0 || (master > 0 && master < parent) ? master : parent;
    return first > 0 ? p->v[first - 1].link->name : NULL;
}

/* Whether the operation only came too late: what it names was there when we looked, and is gone.
 * The first time that is not the object's failure: it is undone as any other, and the look that
 * follows plans anew, at once. Should the next plan end so too, the object has failed. */
static bool came_too_late(const struct failures *f, size_t i)
{
    const struct reconcile *r = f->r;
    int errno_ = r->results[i].errno_;
    bool left = errno_ == EOPNOTSUPP && r->plan.v[i].type == KOP_VLAN_ADD; /* its bridge */
    return r->round == 0 && r->results[i].code != 0 && (errno_ == ENODEV || left) &&
           failed_below(f, i) == NULL;
}

static bool fails_alone(const struct kop *op)
{
    return kop_is_row(op) && row_type(kop_row_kind(op))->fails_alone;
}

static void failures_find(const struct reconcile *r, struct failures *ret)
{
    *ret = (struct failures){.r = r};
    for (size_t i = 0; i < r->plan.n; i++) {
        const struct kop *op = &r->plan.v[i];
        if (r->results[i].code != 0 && op->type == KOP_LINK_CREATE &&
            map_get_str(&ret->not_made, op->link->name) == NULL)
            map_set_str(&ret->not_made, op->link->name, (void *)(uintptr_t)(i + 1));
    }
    for (size_t i = 0; i < r->plan.n; i++) {
        if (!ID_IS_ZERO(&r->plan.v[i].object) && came_too_late(ret, i))
            map_set(&ret->late, r->plan.v[i].object.b, ID_BYTES, ret);
        if (r->results[i].code != 0)
            map_set(fails_alone(&r->plan.v[i]) ? &ret->alone : &ret->whole, r->plan.v[i].object.b,
                ID_BYTES, ret);
    }
}

static void failures_done(struct failures *f)
{
    map_done(&f->not_made);
    map_done(&f->late);
    map_done(&f->whole);
    map_done(&f->alone);
}

static void hold(struct reconcile *r, const struct failures *f, size_t i, time_ms now)
{
    const struct kop *op = &r->plan.v[i];
    const char *below = failed_below(f, i);
    struct err_text text;
    const char *title = below != NULL ? link_title(&r->desired, below, &text) : NULL;
    struct held_one *h = held_add(
        &r->held, &op->object, below != NULL ? OBJ_BLOCKED : OBJ_FAILED, now);
    h->fingerprint = netstate_fingerprint(&r->desired, &op->object);
    if (below != NULL)
        err_set(&h->reason, ERR_BLOCKED, what("the required interface %s is missing", title),
            why("the kernel could not create %s", title),
            offer(fix("repair %s first", title), action_call(NULL, "status", NULL, NULL)));
    else
        err_set(&h->reason, (enum err_code) - r->results[i].code,
            what("cannot %s: %s",
                kop_describe(
                    op, netstate_link(&r->desired, kop_link(op)) ? &r->desired : &r->actual, &text),
                r->results[i].text),
            why("the kernel rejected the operation; the object's other operations %s",
                fails_alone(op) ? "stay in effect" : "were undone"),
            fix("change the object, or wait for the automatic retry"));
}

static bool has_ipv4(const struct netstate *s, const char *link)
{
    for (size_t i = 0; i < s->addrs.n; i++)
        if (strcmp(s->addrs.v[i].link, link) == 0 && s->addrs.v[i].prefix.ip.family == 4)
            return true;
    return false;
}

/* An address that is undone may have been the only IPv4 address of its interface: the kernel takes
 * all IPv4 routes there with it. Those of others come again. */
static void routes_again(const struct netstate *before, struct plan *way_back)
{
    size_t n = way_back->n;
    for (size_t i = 0; i < n; i++) {
        const struct netaddr a = way_back->v[i].addr;
        if (way_back->v[i].type != KOP_ADDR_DELETE || a.prefix.ip.family != 4 ||
            has_ipv4(before, a.link))
            continue;
        for (size_t k = 0; k < before->routes.n; k++) {
            const struct netroute *r = &before->routes.v[k];
            if (strcmp(r->link, a.link) == 0 && r->dst.ip.family == 4 &&
                hostrow_is_carried(ROW_ROUTE, r))
                plan_add(way_back, KOP_ROUTE_ADD, &way_back->v[i].object,
                    "%s: the host's route is removed with an address, and restored", r->link)
                    ->route = *r;
        }
    }
}

/* Somebody made an interface of this name after we looked (kernel_taken.c): nothing was done to it.
 */
static bool is_a_strangers(const struct failures *f, const struct kop *op)
{
    size_t made = (size_t)(uintptr_t)map_get_str(&f->not_made, kop_link(op));
    return made > 0 && f->r->results[made - 1].errno_ == EEXIST;
}

static bool outlives_failure(const struct kop *op)
{
    const struct row_type *t = kop_is_row(op) && kop_adds(op) ? row_type(kop_row_kind(op)) : NULL;
    return t != NULL && t->outlives_failure != NULL && t->outlives_failure(&op->row);
}

bool reconcile_fail(struct reconcile *r, time_ms now)
{
    struct plan theirs = {0};
    struct failures f;
    failures_find(r, &f);
    for (size_t i = 0; i < r->plan.n; i++) {
        const object_id *object = &r->plan.v[i].object;
        yield();
        if (r->results[i].code == 0)
            continue;
        if (ID_IS_ZERO(object))
            r->trouble = true;
        else if (!came_too_late(&f, i) && !held_is(&r->held, object))
            hold(r, &f, i, now);
    }
    for (size_t i = 0; i < r->plan.n; i++) {
        const object_id *object = &r->plan.v[i].object;
        if (map_get(&f.alone, object->b, ID_BYTES) && !map_get(&f.whole, object->b, ID_BYTES))
            continue;
        if ((held_is(&r->held, object) || map_get(&f.late, object->b, ID_BYTES) != NULL) &&
            !is_a_strangers(&f, &r->plan.v[i]) && !outlives_failure(&r->plan.v[i]))
            plan_add_copy(&theirs, &r->plan.v[i]);
    }
    failures_done(&f);
    bool any = theirs.n > 0;
    plan_done(&r->way_back);
    if (any) {
        plan_invert(&theirs, &r->actual, &r->way_back);
        routes_again(&r->actual, &r->way_back);
    }
    plan_done(&theirs);
    return any;
}
