/* cmd_change.c: plan, diff, apply, create, set, delete, undo: sends the request, shows its
 * progress, and asks for confirmation if kard warns.
 *
 *   build ──> send ──> events: plan, progress… ──> result   exit by the states of the nodes
 *               ^  └─> error                                 exit by its code, nothing changed
 *               └──── confirm-needed, a terminal, "y"
 *
 * consent.c shows and asks what has to be decided before the request is sent. */
#include <stdlib.h>
#include <string.h>

#include "cli/change.h"
#include "cli/confirm.h"
#include "cli/consent.h"
#include "cli/errors.h"
#include "cli/hint.h"
#include "cli/interrupt.h"
#include "cli/names.h"
#include "cli/report.h"
#include "cli/views/view_change.h"

/* Beyond the time that kard itself waits for the nodes. */
enum { ANSWER_MARGIN_MS = 15000 };

/* Turns the request into its dry run. */
static void make_dry(struct request *r)
{
    if (strcmp(r->method, "change.apply") == 0)
        r->method = "change.plan";
    else
        value_set_bool(r->params, "dry_run", true);
    value_set(r->params, "wait", NULL);
    value_set(r->params, "timeout_ms", NULL);
}

static time_ms answer_wait(const struct request *r)
{
    time_ms wait = request_wait(r);

    return (wait > CLIENT_WAIT_MS ? wait : CLIENT_WAIT_MS) + ANSWER_MARGIN_MS;
}

/* --- warnings -------------------------------------------------------------------------------- */

/* kard warned. True: the operator accepts it and the request goes out again. */
static bool confirmed(struct cli *c, struct request *r, struct value *error)
{
    struct value *warnings = value_get(error, "warnings");

    fflush(c->out.f);
    if (!cli_speaks_json(c)) {
        value_make_printable(warnings);
        warnings_print(&c->err, warnings);
    }
    if (!cli_is_asked(c) || !cli_ask(c, "continue?"))
        return false;
    r->warned = true;
    value_set_bool(r->params, "yes", true);
    return true;
}

static int not_confirmed(struct cli *c, const struct value *error)
{
    const struct value *warnings = value_get(error, "warnings");
    size_t n = value_is(warnings, VALUE_LIST) ? warnings->n : 0;
    struct err e;

    if (cli_is_asked(c)) {
        screen_printf(&c->err, "nothing was changed\n");
        return EXIT_REJECTED;
    }
    if (cli_speaks_json(c))
        return cli_fail_answer(c, NULL, error);
    err_set(&e, ERR_CONFIRM_NEEDED, "not confirmed, nothing was changed",
        n ? why("%zu warning%s above", n, n == 1 ? "" : "s") : NULL,
        fix("%s", n == 1 ? "add --yes to accept it" : "add --yes to accept them"));
    return cli_fail(c, &e);
}

static int rejected(struct cli *c, const struct request *r, const struct value *error)
{
    const char *name = value_get_text(error, "code");
    int code = cli_fail_answer(c, r, error);

    const char *detail = value_get_text(error, "detail");
    bool committed = detail && strcmp(detail, "committed") == 0;

    if (c->output->is_for_people && name && err_code_from_text(name) != ERR_INTERNAL && !committed)
        screen_printf(&c->err, "nothing was changed\n");
    return code;
}

/* --- what it would do ------------------------------------------------------------------------ */

int change_plan(
    struct cli *c, struct client *client, const struct request *r, struct value **ret_plan)
{
    struct request dry = {.method = r->method, .params = value_clone(r->params)};
    struct answer a;
    struct err e;
    int code = EXIT_DONE;

    make_dry(&dry);
    if (client_call(client, dry.method, dry.params, answer_wait(r), &a, &e) < 0)
        code = cli_fail(c, &e);
    else if (a.error)
        code = rejected(c, r, a.error);
    else
        *ret_plan = value_clone(a.result);
    answer_done(&a);
    value_free(dry.params);
    return code;
}

/* --- the answer ------------------------------------------------------------------------------ */

/* An undo does not restore a removed node, and an unconfirmed change is rolled back instead. A
 * project cannot undo. */
static bool is_undone(const struct cli *c, const struct request *r)
{
    return !c->project[0] && strcmp(r->method, "node.replace") != 0 &&
           !value_get(r->params, "confirm_s");
}

static void after_words(struct cli *c, const struct request *r, const struct value *result)
{
    const char *change = value_get_text(result, "change");
    char id[16];

    fflush(c->out.f);
    if (value_get_bool(result, "timed_out", false))
        hint_print(
            &c->err, what("not finished %s; kard continues in the background: karctl status\n",
                         value_get(r->params, "timeout_ms")
                             ? what("after %lld s", (long long)request_wait(r) / 1000)
                             : "in time"));
    if (change && c->out.is_terminal && is_undone(c, r)) {
        screen_style(&c->err, STYLE_DIM, "to undo: karctl undo %s", id_short(change, id));
        screen_printf(&c->err, "\n");
    }
}

static bool was_shown(const struct value *shown, const struct value *warning)
{
    for (size_t i = 0; i < shown->n; i++)
        if (strcmp(reason_what(shown->v[i]), reason_what(warning)) == 0)
            return true;
    return false;
}

/* The warnings of an accepted change's plan or result that the operator has not seen. */
static void new_warnings_print(
    struct cli *c, const struct request *r, struct report *report, struct value *answer)
{
    const struct value *all = value_get(answer, "warnings");
    struct value *fresh = value_list();

    consent_mark_accepted(answer);
    for (size_t i = 0; value_is(all, VALUE_LIST) && i < all->n; i++) {
        const char *detail = value_get_text(all->v[i], "detail");
        bool is_late = detail &&
                       (strcmp(detail, "unasked") == 0 || strcmp(detail, "not-active") == 0);
        if ((!r->warned || is_late) && !was_shown(report->warnings, all->v[i]))
            value_add(fresh, value_clone(all->v[i]));
    }
    fflush(c->out.f);
    warnings_print(&c->err, fresh);
    for (size_t i = 0; i < fresh->n; i++)
        value_add(report->warnings, value_clone(fresh->v[i]));
    value_free(fresh);
}

/* A lease that the command goes on to wait for is no fault yet. `v` is an event or a result. */
static void excuse_leases(struct value *v)
{
    const struct value *nodes = value_get(v, "nodes"), *objects = value_get(v, "objects");
    const char *detail = value_get_text(value_get(v, "reason"), "detail");
    const char *state = value_get_text(v, "state");
    bool only_leases = value_is(objects, VALUE_LIST) && objects->n > 0;

    for (size_t i = 0; value_is(nodes, VALUE_LIST) && i < nodes->n; i++)
        excuse_leases(nodes->v[i]);
    for (size_t i = 0; value_is(objects, VALUE_LIST) && i < objects->n; i++) {
        excuse_leases(objects->v[i]);
        only_leases &= !state_is_failure(value_get_text(objects->v[i], "state"));
    }
    if (detail && strcmp(detail, "no-lease") == 0) {
        struct value *reason = value_map();
        value_set_text(reason, "what", reason_what(value_get(v, "reason")));
        value_set(v, "reason", reason);
        value_set_text(v, "state", "waiting");
    } else if (only_leases && state && strcmp(state, "degraded") == 0) {
        value_set_text(v, "state", "waiting");
    }
}

static int finished(struct cli *c, struct request *r, struct report *report, struct value *result)
{
    consent_notify(c, r, result);
    if (!c->output->is_for_people) {
        c->output->print(&c->out, &view_apply, result);
        return view_apply.exit(result);
    }
    value_make_printable(result);
    if (r->awaits_leases)
        excuse_leases(result);
    if (!report->started && !value_get_text(result, "change")) {
        screen_printf(&c->out, "nothing to change\n");
        new_warnings_print(c, r, report, result);
        return view_apply.exit(result);
    }
    if (value_get_bool(result, "repeated", false))
        screen_printf(
            &c->out, "this idempotency key was used before; the result of that request:\n");
    report_finish(report, result);
    guests_print(&c->out, value_get(result, "guests"));
    new_warnings_print(c, r, report, result);
    if (!r->previewed)
        notes_print(&c->err, report->planned);
    confirm_print(&c->out, value_get(result, "confirm"));
    after_words(c, r, result);
    return view_apply.exit(result);
}

/* The change is durable, and proceeds without the client. */
static void interrupt_of(const struct cli *c, const struct request *r, const struct value *plan)
{
    const char *change = value_get_text(plan, "change");
    char id[16];
    struct err_text undo = {{0}}, text;

    if (is_undone(c, r))
        err_text_format(&undo, "to undo: karctl undo %s\n",
            change ? id_short(change, id) : "CHANGE (karctl history shows it)");
    char *hint = hint_text(&c->err,
        err_text_format(&text,
            "\nthe change continues in the background; to follow it: karctl status\n%s", undo.s));
    interrupt_says(hint);
    free(hint);
}

/* One request and all of its answers. ret_again: the warnings were accepted. */
static int attempt(struct cli *c, struct client *client, struct request *r, bool *ret_again)
{
    struct report report;
    struct answer a = {0};
    struct err e;
    int code = -1, got;

    *ret_again = false;
    report_init(&report, &c->out);
    report.headless = r->previewed;
    interrupt_says(
        what("\ninterrupted during validation; to see whether the change was accepted: %s\n",
            c->project[0] || c->servers ? "repeat the command with --dry-run" : "karctl history"));
    got = client_send(client, r->method, r->params, &e);
    while (got == 0 && code < 0) {
        answer_done(&a);
        got = client_receive(client, answer_wait(r), &a, &e);
        if (got < 0)
            break;
        if (a.event && c->output->is_for_people) {
            value_make_printable(a.event);
            if (r->awaits_leases)
                excuse_leases(a.event);
            if (!report.started) { /* now: the change may cut this session off */
                new_warnings_print(c, r, &report, a.event);
                consent_notify(c, r, a.event);
                interrupt_of(c, r, a.event);
            }
            report_event(&report, a.event);
        } else if (a.result) {
            code = finished(c, r, &report, a.result);
        } else if (a.error) {
            const char *error = value_get_text(a.error, "code");
            report_abandon(&report);
            if (!error || strcmp(error, err_code_text(ERR_CONFIRM_NEEDED)) != 0)
                code = rejected(c, r, a.error);
            else if ((*ret_again = confirmed(c, r, a.error)))
                code = EXIT_DONE;
            else
                code = not_confirmed(c, a.error);
        }
    }
    if (got < 0) {
        report_abandon(&report);
        code = cli_fail(c, &e);
    }
    interrupt_says(NULL);
    answer_done(&a);
    report_done(&report);
    return code;
}

static int plan_only(
    struct cli *c, const struct invocation *in, struct client *client, const struct request *r)
{
    struct value *plan = NULL;
    int code = change_plan(c, client, r, &plan);

    if (code == EXIT_DONE)
        code = cli_print(
            c, command_takes(in->command, O_CONFIRM) ? &view_plan : &view_plan_untimed, plan);
    value_free(plan);
    return code;
}

int change_make(struct cli *c, struct client *client, struct request *r, enum change_shown shown)
{
    bool again = false;
    int code = consent_to_change(c, client, r, shown);

    if (code != CONSENT_GIVEN)
        return code;
    if (c->output->is_for_people)
        value_set_bool(r->params, "progress", true);
    code = attempt(c, client, r, &again);
    return again ? attempt(c, client, r, &again) : code;
}

/* Programs get the answer of a change that changes nothing. */
static void nothing_selected(struct cli *c, const char *text)
{
    struct value *result = value_map();

    value_set(result, "change", value_null());
    value_set(result, "docs", value_list());
    value_set(result, "nodes", value_list());
    value_set(result, "warnings", value_list());
    if (c->output->is_for_people)
        screen_printf(&c->out, "%s\n", text);
    else
        c->output->print(&c->out, &view_apply, result);
    value_free(result);
}

int change_make_or_plan(struct cli *c, const struct invocation *in, struct client *client,
    struct request *r, enum change_shown shown)
{
    return given(in, O_DRY_RUN) ? plan_only(c, in, client, r) : change_make(c, client, r, shown);
}

int run_change(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct client client;
    int code = cli_open(c, in, &r, &client);

    if (code != EXIT_DONE)
        return code;
    bool patterns = r.wants_unused || names_are_patterns(&r);
    bool deletes_unnamed = patterns || given(in, O_PRUNE) || given(in, O_WITH_MEMBERS);
    if (r.wants_unused)
        code = names_of_unused(c, &client, &r);
    else if (patterns)
        code = names_expand(c, &client, &r);
    if (code == EXIT_DONE && patterns && value_get(r.params, "docs")->n == 0)
        nothing_selected(c, r.wants_unused ? "no vale is unused" : "nothing to change");
    else if (code == EXIT_DONE)
        code = change_make_or_plan(c, in, &client, &r,
            in->command->plan_first ? SHOWN_PLAN
            : deletes_unnamed       ? SHOWN_DELETED
                                    : SHOWN_NOTHING);
    client_close(&client);
    request_done(&r);
    return code;
}
