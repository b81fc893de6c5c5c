/* forwarding_frr.c: gives FRR the IPv6 forwarding that its configuration asks for.
 *
 * Before Linux 6.17 kar borrows the setting of the whole host. zebra then finds it on and writes
 * nothing, so the fence would stay. Only kard-helper may read FRR's files. */
#include "agent/converge/converge.h"
#include "agent/host/root_helper.h"
#include "netcfg/host/forwarding.h"

enum { POLL_MS = 1000, RETRY_MS = 30000 };

struct forwarding_frr {
    uint64_t stamp;  /* of the state of FRR that has been dealt with */
    time_ms poll_at; /* 0: the setting is not borrowed */
    bool is_wanted;
};

static void on_kernel(struct agent *a, const struct delta *d)
{
    struct forwarding_frr *f = a->forwarding_frr;
    if (!d->all || !a->opt.host->frr_stamp)
        return;
    const struct netforwarding *is = forwarding_find(d->actual, FORWARDING_HOST, 6, "");
    if (is && is->borrowed) {
        f->poll_at = f->poll_at ? f->poll_at : agent_now(a);
        return;
    }
    if (is) /* FRR does not restore a setting that is turned off later */
        *f = (struct forwarding_frr){a->opt.host->frr_stamp(a->opt.host->ctx)};
    f->poll_at = 0;
}

static void on_answer(struct agent *a, void *ctx, const struct value *result, const struct err *e)
{
    struct forwarding_frr *f = ctx;
    if (!f->poll_at)
        return;
    if (e)
        *f = (struct forwarding_frr){.poll_at = agent_now(a) + RETRY_MS};
    f->is_wanted = !e && value_get_bool(result, "ipv6", false);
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
    const uint64_t stamp = a->opt.host->frr_stamp(a->opt.host->ctx);
    f->poll_at = (agent_now(a) / POLL_MS + 1) * POLL_MS; /* when other polls wake kard, too */
    if (stamp == 0 || stamp == f->stamp)
        return false;
    f->stamp = stamp;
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
    .runs = RUNS_AS_MEMBER,
    .work = work,
    .deadline = deadline,
    .inputs = INPUT_KERNEL,
    .changed = on_kernel,
    .render_inputs = add_render_inputs,
};
