/* hostrows.c: which of the host's own addresses and routes moved to switches, kept in the
 * store under META "hostrows".
 *
 * What is about to move is there before the plan that moves it is carried out. A reboot forgets it:
 * then the host's own configuration has spoken again. */
#include "agent/converge/hostrows.h"

#include <string.h>

#include "agent/converge/converge_inner.h"
#include "agent/state.h"

static const char KEY[] = "hostrows";

int hostrows_load(struct agent *a, struct err *e)
{
    struct buf b = BUF_INIT;
    struct value *v = NULL;
    int r = a->store->ops->get(a->store, STORE_META, KEY, strlen(KEY), &b, e);
    if (r == 0)
        r = value_from_msgpack(b.p, b.n, &v, e);
    const char *boot = r == 0 ? value_get_text(v, "boot") : NULL;
    if (boot != NULL && strcmp(boot, agent_boot(a)) == 0)
        r = hostrows_from_value(v, &a->converge->hostrows, e);
    value_free(v);
    buf_done(&b);
    if (r == 0 || r == -ERR_NOT_FOUND)
        return 0;
    agent_log(a, LOG_WARN, "cannot read the record of host addresses that moved to switches: %s",
        e->what);
    return 0;
}

static void put(struct agent *a, struct store_batch *b, const struct hostrows *h)
{
    struct buf bytes = BUF_INIT;
    struct value *v = hostrows_to_value(h);
    value_set_text(v, "boot", agent_boot(a));
    value_to_msgpack(v, &bytes);
    store_put(b, STORE_META, KEY, strlen(KEY), bytes.p, bytes.n);
    buf_done(&bytes);
    value_free(v);
}

void hostrows_journal(struct agent *a, struct store_batch *b)
{
    struct converge *g = a->converge;
    struct hostrows wanted;
    hostrows_of(reconcile_desired(g->reconcile), &wanted);
    hostrows_done(&g->hostrows_new);
    hostrows_merge(&g->hostrows_new, &g->hostrows);
    hostrows_merge(&g->hostrows_new, &wanted);
    hostrows_done(&wanted);
    if (!hostrows_equal(&g->hostrows_new, &g->hostrows))
        put(a, b, &g->hostrows_new);
}

void hostrows_journalled(struct agent *a)
{
    struct converge *g = a->converge;
    hostrows_done(&g->hostrows);
    g->hostrows = g->hostrows_new;
    g->hostrows_new = (struct hostrows){0};
}

static void on_forgotten(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    converge_commit_ended(a);
    if (result < 0 && !a->closing)
        agent_log(
            a, LOG_WARN, "cannot record which host addresses have moved: %s", e ? e->what : "?");
}

static void commit(struct agent *a, struct store_batch *b)
{
    a->converge->waiting++;
    a->store->ops->commit(a->store, b, on_forgotten, a);
}

void hostrows_rest(struct agent *a)
{
    struct store_batch b = {0};
    if (!reconcile_converged(a->converge->reconcile))
        return;
    hostrows_settle(a, &b);
    if (b.n > 0)
        commit(a, &b);
}

void hostrows_renewed(struct agent *a, const char *link, int64_t duration_s)
{
    struct netaddr *l = (struct netaddr *)hostrows_lease(&a->converge->hostrows, link);
    if (l != NULL)
        l->valid_s = l->preferred_s = duration_s < UINT32_MAX ? (uint32_t)duration_s : 0;
}

void hostrows_settle(struct agent *a, struct store_batch *b)
{
    struct converge *g = a->converge;
    struct hostrows wanted;
    hostrows_of(reconcile_desired(g->reconcile), &wanted);
    bool same = hostrows_equal(&wanted, &g->hostrows);
    hostrows_done(&g->hostrows);
    g->hostrows = wanted;
    if (!same)
        put(a, b, &wanted);
}
