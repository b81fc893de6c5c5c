/* take_over.c: an interface always has a program that configures it at boot.
 *
 *     take-over:  objects are applied ──► the manager is told
 *     release:    the manager's files are restored ──► objects are deleted ──► hand-back
 *
 * karctl takes these steps. Deleting an object may remove the address over which it was reached, so
 * the agent does the hand-back itself if karctl does not ask for it. */
#include "agent/membership/take_over.h"

#include "agent/confirmation.h"
#include "agent/converge/converge.h"
#include "agent/converge/pause.h"
#include "agent/reply.h"
#include "agent/root_helper.h"
#include "agent/state.h"

enum { HAND_BACK_AFTER_MS = 60000, LINKS_MAX = 2048 };

/* kar alone will configure the links, so it must have all that it needs for that, for good. */
static int check_ready(struct agent *a, const struct value *links, struct err *e)
{
    int r = agent_is_member(a, e);
    if (r < 0)
        return r;
    if (confirmation_waiting(a))
        return err_set(e, ERR_BUSY, what("a change is waiting for its confirmation"),
            why("a rollback could leave the interfaces without any configuration"),
            fix("karctl confirm, then try again"));
    for (size_t i = 0; links && i < links->n; i++)
        if (!netstate_link(converge_desired(a), links->v[i]->s))
            return err_set(e, ERR_NOT_FOUND, what("no object configures %s", links->v[i]->s),
                why("it would stay down after a reboot"), fix("karctl import --take-over"));
    return 0;
}

static int add_links(const struct value *links, struct buf *request, struct err *e)
{
    if (links && links->n > LINKS_MAX)
        return err_set(e, ERR_LIMIT, what("there are too many interfaces"),
            why("the limit is %d", LINKS_MAX), NULL);
    for (size_t i = 0; links && i < links->n; i++) {
        if (!value_is(links->v[i], VALUE_TEXT) || !ifname_valid(links->v[i]->s))
            return err_set(e, ERR_NAME_INVALID, what("item %zu is not an interface name", i + 1),
                NULL, fix("karctl nic list shows the interfaces"));
        buf_printf(request, " link=%s", links->v[i]->s);
    }
    return 0;
}

static void on_answer(struct agent *a, void *ctx, const struct value *result, const struct err *e)
{
    (void)a;
    if (e)
        errand_fail(ctx, e);
    else
        errand_done(ctx, value_clone(result));
}

struct agent_task *agent_take_over(void *ctx, enum agent_take_over_step step,
    const struct value *links, const struct agent_sink *sink)
{
    static const char *const verbs[] = {
        [STEP_CHECK] = "take-over-check",
        [STEP_TAKE_OVER] = "take-over",
        [STEP_RELEASE] = "release",
        [STEP_HAND_BACK] = "hand-back",
    };
    struct agent *a = ctx;
    struct buf request = BUF_INIT;
    struct err e = {0};
    buf_add_str(&request, verbs[step]);
    int r = add_links(links, &request, &e);
    if (r == 0 && (step == STEP_TAKE_OVER || step == STEP_RELEASE) && agent_paused(a))
        r = err_set(&e, ERR_PAUSED, what("this node is paused"), agent_paused(a)->what,
            fix("karctl node resume"));
    if (r == 0 && step == STEP_TAKE_OVER)
        r = check_ready(a, links, &e);
    struct errand *errand = errand_new(a, sink);
    if (r == 0)
        r = helper_ask(a, buf_cstr(&request), on_answer, errand, &e);
    buf_done(&request);
    if (r < 0) {
        errand_fail(errand, &e);
        return NULL;
    }
    if (step == STEP_RELEASE)
        a->hand_back_at = agent_now(a) + HAND_BACK_AFTER_MS;
    return errand_task(errand);
}

static void on_handed_back(
    struct agent *a, void *ctx, const struct value *result, const struct err *e)
{
    (void)ctx, (void)result;
    if (e && e->code != ERR_UNREACHABLE)
        agent_log(
            a, LOG_WARN, "released interfaces were not handed back: %s (%s)", e->what, e->why);
}

/* hand_back_at is 0 after a start. With nothing released, the helper does nothing. */
time_ms take_over_deadline(const struct agent *a)
{
    return helper_is_attached(a) && converge_at_rest(a) ? a->hand_back_at : TIME_NEVER;
}

bool take_over_work(struct agent *a)
{
    time_ms due = take_over_deadline(a);
    if (due == TIME_NEVER || due > agent_now(a))
        return false;
    a->hand_back_at = helper_ask(a, "hand-back", on_handed_back, NULL, NULL) < 0
                          ? agent_now(a) + HAND_BACK_AFTER_MS
                          : TIME_NEVER;
    return true;
}
