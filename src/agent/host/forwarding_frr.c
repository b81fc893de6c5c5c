/* forwarding_frr.c: gives FRR the IPv6 forwarding that its configuration asks for.
 *
 * Before Linux 6.17 kar borrows the setting of the whole host. zebra then finds it on and writes
 * nothing, so the fence would stay. Only kard-helper may read FRR's files.
 *
 * FRR does not restore a setting that is turned off after it has applied its configuration, and
 * neither may a restart of kard. So META "frr" keeps the time of the change that was applied. */
#include "agent/cluster/record.h"
#include "agent/converge/converge.h"
#include "agent/host/root_helper.h"
#include "netcfg/host/forwarding.h"

enum {
    POLL_MS = 1000,
    RETRY_MS = 30000,
    APPLIED_MS = 15000, /* after its start, FRR has loaded its configuration */
};

static const char KEY[] = "frr";

struct forwarding_frr {
    time_ms applied; /* FRR's last change that needs nothing more (host.h) */
    time_ms asked;   /* the one for which kard-helper has been asked */
    time_ms poll_at; /* 0: the setting is not borrowed */
    bool is_wanted;
};

static int load(struct agent *a, struct err *e)
{
    struct value *record = NULL;
    const int r = meta_get_value(a->store, KEY, &record, e);
    a->forwarding_frr->applied = value_get_int(record, "applied", 0);
    value_free(record);
    return r;
}

static void set_applied(struct agent *a, time_ms changed)
{
    struct store_batch b = {0};
    struct value *record = value_map();
    a->forwarding_frr->applied = changed;
    value_set_int(record, "applied", changed);
    meta_put_value(&b, KEY, record);
    converge_store_note(a, &b);
}

static void on_kernel(struct agent *a, const struct delta *d)
{
    struct forwarding_frr *f = a->forwarding_frr;
    if (!d->all || !a->opt.host->frr_changed)
        return;
    const struct netforwarding *is = forwarding_find(d->actual, FORWARDING_HOST, 6, "");
    if (is && is->borrowed) {
        f->poll_at = f->poll_at ? f->poll_at : agent_now(a);
        return;
    }
    const time_ms changed = a->opt.host->frr_changed(a->opt.host->ctx);
    if (changed != f->applied && (is || agent_wall(a) - changed > APPLIED_MS))
        set_applied(a, changed);
    *f = (struct forwarding_frr){f->applied};
}

static void on_answer(struct agent *a, void *ctx, const struct value *result, const struct err *e)
{
    struct forwarding_frr *f = ctx;
    if (!f->poll_at)
        return;
    if (e)
        *f = (struct forwarding_frr){f->applied, .poll_at = agent_now(a) + RETRY_MS};
    f->is_wanted = !e && value_get_bool(result, "ipv6", false) &&
                   (value_get_int(result, "started", 0) > f->applied ||
                       value_get_int(result, "saved", 0) > f->applied);
    if (f->is_wanted)
        converge_invalidate(a, FULL_HOST);
}

static time_ms deadline(const struct agent *a)
{
    return a->forwarding_frr->poll_at ? a->forwarding_frr->poll_at : TIME_NEVER;
}

static bool work(struct agent *a)
{
    struct forwarding_frr *f = a->forwarding_frr;
    struct err e;
    if (deadline(a) > agent_now(a))
        return false;
    const time_ms changed = a->opt.host->frr_changed(a->opt.host->ctx);
    f->poll_at = (agent_now(a) / POLL_MS + 1) * POLL_MS; /* when other polls wake kard, too */
    if (changed == 0 || changed == f->applied || changed == f->asked)
        return false;
    f->asked = changed;
    if (helper_ask(a, "frr-forwarding", on_answer, f, &e) < 0)
        on_answer(a, f, NULL, &e);
    return true;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->restores_ipv6_forwarding = a->forwarding_frr->is_wanted;
}

const struct component forwarding_frr_component = {
    .state_bytes = sizeof(struct forwarding_frr),
    .load = load,
    .runs = RUNS_AS_MEMBER,
    .work = work,
    .deadline = deadline,
    .inputs = INPUT_KERNEL,
    .changed = on_kernel,
    .render_inputs = add_render_inputs,
};
