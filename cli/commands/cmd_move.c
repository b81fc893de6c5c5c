/* cmd_move.c: `karctl port move`: sends the request, and shows its steps and its result. */
#include "cli/commands/cmd_move.h"

#include "cli/errors.h"
#include "cli/interrupt.h"
#include "cli/views/view_change.h"

void build_move(const struct invocation *in, struct request *r)
{
    build_show(in, r);
    value_set(r->params, "kind", NULL);
    request_set_consent(in, r);
    value_set_text(r->params, "to", given_text(in, O_TO));
    if (!given(in, O_TIMEOUT)) /* kard's default, which is longer than that of a change */
        value_set(r->params, "timeout_ms", NULL);
    if (given(in, O_DRY_RUN))
        value_set_bool(r->params, "dry_run", true);
    if (!given(in, O_TO))
        err_set(errs_add(&r->errs), ERR_USAGE, "karctl port move needs --to", NULL,
            fix("name the new node: karctl port move %.64s --to NODE", argument(in, 0)));
}

static const char *text_of(const struct value *v, const char *member)
{
    const char *text = value_get_text(v, member);

    return text ? text : "";
}

static void print_dry_run(struct screen *s, const struct value *result)
{
    struct buf from = BUF_INIT;

    if (value_get(result, "plan"))
        view_plan_untimed.print(s, value_get(result, "plan"));
    value_to_words(value_get(result, "from"), ", ", &from);
    if (value_get(result, "waiting"))
        screen_printf(s, "the move waits for the guest on %s, then removes the port from %s\n",
            text_of(result, "to"), buf_cstr(&from));
    buf_done(&from);
}

static void print_moved(struct screen *s, const struct value *result)
{
    const struct value *nodes = value_get(result, "nodes"), *waiting = value_get(result, "waiting");
    const struct value *changes = value_get(result, "changes");
    const char *port = text_of(result, "port"), *to = text_of(result, "to");

    for (size_t i = 0; value_is(nodes, VALUE_LIST) && i < nodes->n; i++)
        node_result_print(s, nodes->v[i], node_name_width(nodes), NULL);
    if (waiting) {
        screen_style(s, STYLE_WARN, "port %s has not moved%s: %s\n", port,
            value_get_bool(result, "timed_out", false) ? " in time" : " yet", reason_what(waiting));
        reason_print(s, waiting, 2);
    } else if (value_is(changes, VALUE_LIST) && changes->n > 0) {
        screen_printf(s, "port %s has moved to %s\n", port, to);
    } else {
        screen_printf(s, "nothing to change: port %s is on %s\n", port, to);
    }
}

static void remark_moved(struct screen *s, const struct value *result)
{
    warnings_print(s, value_get(result, "warnings"));
}

static int exit_of_moved(const struct value *result)
{
    return view_apply.exit(result);
}

static const struct view view_dry_run = {.print = print_dry_run};
const struct view view_moved = {
    .print = print_moved, .remark = remark_moved, .exit = exit_of_moved};

/* kard ends the wait, and may be silent until then. */
static int follow(struct cli *c, struct client *client, struct request *r, const struct view *v)
{
    struct answer a = {0};
    struct err e;
    int got = client_send(client, r->method, r->params, &e), code;

    while (got == 0 && (got = client_receive(client, TIME_NEVER, &a, &e)) == 0 && a.event) {
        value_make_printable(a.event);
        screen_printf(&c->err, "%s\n", text_of(a.event, "text"));
        answer_done(&a);
    }
    if (got < 0)
        code = cli_fail(c, &e);
    else
        code = a.error ? cli_fail_answer(c, NULL, a.error) : cli_print(c, v, a.result);
    answer_done(&a);
    return code;
}

int run_move(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct client client;
    int code = cli_open(c, in, &r, &client);

    if (code != EXIT_DONE)
        return code;
    if (c->output->is_for_people)
        value_set_bool(r.params, "progress", true);
    interrupt_says("\nthe move is interrupted, and the port may be on both nodes; repeat the "
                   "command to finish it\n");
    code = follow(c, &client, &r, given(in, O_DRY_RUN) ? &view_dry_run : &view_moved);
    interrupt_says(NULL);
    client_close(&client);
    request_done(&r);
    return code;
}
