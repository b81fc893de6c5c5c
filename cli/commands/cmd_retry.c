/* cmd_retry.c: `node retry`, which waits for the result of the new connectivity check. */
#include <poll.h>

#include "base/time.h"
#include "cli/cli.h"
#include "cli/consent.h"

enum { RETRY_POLL_MS = 300 };

/* Adds `remaining`, the objects that were rolled back again, or `timed_out`. Another node may be
 * unreachable meanwhile. */
static void await_check(struct client *client, struct request *r, struct value *result)
{
    time_ms until = clock_monotonic() + value_get_int(result, "check_ms", 0);
    struct answer a;
    struct err e;

    value_set_bool(r->params, "dry_run", true);
    while (!value_get(result, "remaining") && clock_monotonic() < until) {
        poll(NULL, 0, RETRY_POLL_MS);
        if (client_call(client, r->method, r->params, CLIENT_WAIT_MS, &a, &e) < 0)
            break;
        const struct value *objects = value_get(a.result, "objects");
        if (value_is(objects, VALUE_LIST) && !value_get_bool(a.result, "checking", true))
            value_set(result, "remaining", value_clone(objects));
        answer_done(&a);
    }
    value_set(result, "checking", NULL);
    value_set_bool(result, "timed_out", !value_get(result, "remaining"));
}

static int retry(struct cli *c, struct client *client, struct request *r)
{
    struct answer a;
    struct err e;

    if (client_call(client, r->method, r->params, CLIENT_WAIT_MS, &a, &e) < 0)
        return cli_fail(c, &e);
    if (value_get(a.result, "check_ms")) {
        if (c->output->is_for_people)
            screen_printf(&c->err, "waiting for the connectivity check\n");
        await_check(client, r, a.result);
    }
    int code = a.error ? cli_fail_answer(c, r, a.error) : cli_print(c, &view_retried, a.result);
    answer_done(&a);
    return code;
}

int run_retry(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct client client;
    struct value *risks = NULL;

    if (given(in, O_NO_WAIT) || given(in, O_FORCE))
        return run_read(c, in);
    int code = cli_open(c, in, &r, &client);
    if (code != EXIT_DONE)
        return code;
    code = consent_to_call(c, &client, &r, &risks);
    if (code == CONSENT_GIVEN) {
        value_free(risks);
        code = retry(c, &client, &r);
    }
    client_close(&client);
    request_done(&r);
    return code;
}
