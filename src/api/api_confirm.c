/* api_confirm.c: confirms or rolls back an unconfirmed change, or extends its timer. */
#include "api/api_change.h"

enum { PREFIX_MIN = 4, ACTION_MAX = 16, WAIT_MS = 20000 };

static const struct method_param confirm_params[] = {
    {"change", VALUE_TEXT, false, PREFIX_MIN, 2 * HASH_BYTES,
        "ID of the change, or a prefix of it; default: the unconfirmed change"},
    {"action", VALUE_TEXT, false, 1, ACTION_MAX, "what to do with the change; default: keep"},
    {"for_s", VALUE_INT, false, 1, CONFIRM_S_MAX,
        "time by which the timer is extended; default: 60"},
    {"force", VALUE_BOOL, false, 0, 0, "also if an affected node does not respond"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "return the plan and change nothing"},
    PARAM_DETAILS,
    {"message", VALUE_TEXT, false, 0, CHANGE_MESSAGE_MAX,
        "reason for the change, kept in the history"},
    {"author", VALUE_TEXT, false, 1, CHANGE_AUTHOR_MAX,
        "author in the history; default: the caller's user name"},
    {NULL},
};

static void run_confirm(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    const char *action = value_get_text(params, "action");
    const char *author = value_get_text(params, "author");
    struct agent_confirm_ask ask = {
        .change = value_get_text(params, "change"),
        .action = action ? confirm_action_parse(action) : CONFIRM_KEEP,
        .for_s = value_get_int(params, "for_s", CONFIRM_PROLONG_S),
        .force = value_get_bool(params, "force", false),
        .dry = value_get_bool(params, "dry_run", false),
        .message = value_get_text(params, "message"),
        .author = author ? author : api_peer(call)->user,
        .timeout_ms = WAIT_MS,
    };
    if (ask.action != CONFIRM_KEEP && ask.action != CONFIRM_PROLONG && ask.action != CONFIRM_BACK) {
        struct err e;
        err_set(&e, ERR_FIELD_RANGE, what("unknown action %s for change.confirm", action), NULL,
            fix("set action to %s, %s or %s", "keep", "prolong", "put-back"));
        err_at(&e, "/action");
        api_fail(call, &e);
        return;
    }
    if (!api_details(call, params, &ask.details))
        return;
    struct agent_sink sink = api_sink(call);
    api_wait(call, a->confirm(a->ctx, &ask, &sink));
}

const struct method method_change_confirm = {
    .name = "change.confirm",
    .writes = true,
    .help = "confirm or roll back an unconfirmed change, or extend its timer",
    .params = confirm_params,
    .run = run_confirm,
};
