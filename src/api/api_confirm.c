/* api_confirm.c: keeps, prolongs or puts back a change that waits for confirmation. */
#include "api/methods.h"

enum { PREFIX_MIN = 4, ACTION_MAX = 16, WAIT_MS = 20000 };

static const struct method_param confirm_params[] = {
    {"change", VALUE_TEXT, false, PREFIX_MIN, 2 * HASH_BYTES, "default: the one that waits"},
    {"action", VALUE_TEXT, false, 1, ACTION_MAX, "keep (default), prolong or put-back"},
    {"for_s", VALUE_INT, false, 1, CONFIRM_S_MAX, "prolong: by how much"},
    {"force", VALUE_BOOL, false, 0, 0, "also while a touched node does not answer"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "only say what would be done"},
    {"message", VALUE_TEXT, false, 0, CHANGE_MESSAGE_MAX, "why; kept in history"},
    {"author", VALUE_TEXT, false, 1, CHANGE_AUTHOR_MAX, "who; default: the caller's user"},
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
        err_set(&e, ERR_FIELD_RANGE, what("change.confirm has no action %s", action), NULL,
            fix("choose keep, prolong or put-back"));
        err_at(&e, "/action");
        api_fail(call, &e);
        return;
    }
    struct agent_sink sink = api_sink(call);
    api_wait(call, a->confirm(a->ctx, &ask, &sink));
}

const struct method method_change_confirm = {
    .name = "change.confirm",
    .writes = true,
    .help = "keep, prolong or put back a change that waits for confirmation",
    .params = confirm_params,
    .run = run_confirm,
};
