/* api_change.c: plan, apply and undo: the methods that change what is wanted. */
#include "api/api_change.h"

#include <string.h>

#include "api/project_methods.h"
#include "schema/action.h"

enum {
    WAIT_MS_DEFAULT = 30000,
    IDEMPOTENCY_KEY_MAX = 255,
    PREFIX_MIN = 4, /* hexadecimal digits of a change's id */
    PREFIX_MAX = 2 * HASH_BYTES,
    CHECK_TEXTS_MAX = 1024,    /* of up to VALUE_TEXT_MAX: more than the longest change */
    CHECK_PORTS_MAX = 256,     /* the same (GUESTS_ASKED_MAX) */
    CHECK_RECENT_IDS_MAX = 16, /* as many as a node names (CHECK_RECENT_MAX) */
};

#define PARAMS_OF_A_CHANGE                                                       \
    PARAMS_OF_FRESHNESS,                                                         \
        {"idempotency_key", VALUE_TEXT, false, 1, IDEMPOTENCY_KEY_MAX,           \
            "unique text; a repeated request with it returns the first result"}, \
        PARAM_DETAILS, PARAMS_OF_A_ROLLOUT

static const struct method_param docs_params[] = {
    {"docs", VALUE_LIST, true, 1, CHANGE_OPS_MAX, "the documents of the change"},
    PARAMS_OF_A_CHANGE,
    PARAM_PROJECT,
    {NULL},
};

static const struct method_param undo_params[] = {
    {"change", VALUE_TEXT, true, PREFIX_MIN, PREFIX_MAX,
        "ID of the change to undo, or a prefix of it"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "return the plan and change nothing"},
    PARAMS_OF_A_CHANGE,
    {NULL},
};

bool api_details(struct api_call *call, const struct value *params, const struct value **ret)
{
    const struct agent_api *a = api_agent(call);
    const struct value *details = value_get(params, "details");
    struct err e;
    *ret = value_is(details, VALUE_LIST) ? details : NULL;
    for (size_t i = 0; *ret && i < details->n; i++) {
        const char *name = value_is(details->v[i], VALUE_TEXT) ? details->v[i]->s : NULL;
        if (name && (strcmp(name, DETAILS_ALL) == 0 || intent_node(a->intent(a->ctx), name)))
            continue;
        if (name)
            err_set(&e, ERR_NODE_UNKNOWN, what("there is no node %.64s", name), NULL,
                offer(fix("check the name of the node"), action_list(KIND_NODE, NULL)));
        else
            err_set(&e, ERR_FIELD_TYPE, what("an entry of details is not a string"), NULL,
                fix("list the names of nodes"));
        err_at(&e, "/details/%zu", i);
        api_fail(call, &e);
        return false;
    }
    return true;
}

void api_run_change(struct api_call *call, struct value *params, bool dry)
{
    struct agent_api *a = api_agent(call);
    const char *author = value_get_text(params, "author");
    const struct project_scope *project = api_project(call);
    const struct value *details;
    unsigned retry_s = 0;
    struct err e;
    if (!api_details(call, params, &details))
        return;
    if (project && a->project_admit(a->ctx, &project->id,
                       dry ? ALLOWANCE_DRY_RUNS : ALLOWANCE_CHANGES, &retry_s, &e) < 0) {
        api_fail_for_now(call, &e, retry_s);
        return;
    }
    struct agent_change_ask ask = {
        .docs = api_take(params, "docs"),
        .undo = value_get_text(params, "change"),
        .dry = dry,
        .idempotency_key = value_get_text(params, "idempotency_key"),
        .message = value_get_text(params, "message"),
        .author = author ? author : api_peer(call)->user,
        .force = value_get_bool(params, "force", false),
        .yes = value_get_bool(params, "yes", false),
        .provisional = value_get_bool(params, "provisional", false),
        .confirm_s = value_get_int(params, "confirm_s", 0),
        .wait = value_get_bool(params, "wait", true),
        .progress = value_get_bool(params, "progress", false),
        .timeout_ms = value_get_int(params, "timeout_ms", WAIT_MS_DEFAULT),
        .awaits_checks = !value_get(params, "timeout_ms"),
        .project = project ? project->id : (object_id){{0}},
        .summarizes = true,
        .details = details,
    };
    struct agent_sink sink = api_sink(call);
    api_wait(call, a->change(a->ctx, &ask, &sink));
}

static void run_plan(struct api_call *call, struct value *params)
{
    api_run_change(call, params, true);
}

static void run_apply(struct api_call *call, struct value *params)
{
    api_run_change(call, params, false);
}

static void run_undo(struct api_call *call, struct value *params)
{
    api_run_change(call, params, value_get_bool(params, "dry_run", false));
}

const struct method method_change_plan = {
    .name = "change.plan",
    .help = "validate documents and return the plan, without changing anything",
    .params = docs_params,
    .run = run_plan,
};

const struct method method_change_apply = {
    .name = "change.apply",
    .writes = true,
    .help = "apply documents as one change",
    .params = docs_params,
    .run = run_apply,
};

const struct method method_change_undo = {
    .name = "change.undo",
    .writes = true,
    .help = "revert a change by applying its inverse",
    .params = undo_params,
    .run = run_undo,
};

/* --- what another node is going to change ------------------------------------------------------
 */

static const struct method_param check_params[] = {
    {"change", VALUE_LIST, true, 1, CHECK_TEXTS_MAX,
        "the encoded change without its signature, in base64, split into strings"},
    {"force", VALUE_BOOL, false, 0, 0, "override safety checks"},
    {"recent", VALUE_LIST, false, 0, CHECK_RECENT_IDS_MAX,
        "IDs of changes that this node must have first"},
    {"ports", VALUE_LIST, false, 0, CHECK_PORTS_MAX, "local ports whose VMs are to be identified"},
    {"slot", VALUE_INT, false, 0, INT64_MAX, "ledger entry that this node must have first"},
    {"summary", VALUE_BOOL, false, 0, 0, "summarize the plan"},
    {NULL},
};

static void run_check(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    const struct api_peer *peer = api_peer(call);
    if (!peer->is_node) {
        struct err e;
        err_set(&e, ERR_DENIED, what("change.check is only available between nodes"), NULL,
            fix("call change.plan, which validates a change on all affected nodes"));
        api_fail(call, &e);
        return;
    }
    struct agent_check_ask ask = {
        .from = &peer->node,
        .change = value_get(params, "change"),
        .recent = value_get(params, "recent"),
        .ports = value_get(params, "ports"),
        .slot = (uint64_t)value_get_int(params, "slot", 0),
        .force = value_get_bool(params, "force", false),
        .summary = value_get_bool(params, "summary", false),
    };
    struct agent_sink sink = api_sink(call);
    api_wait(call, a->change_check(a->ctx, &ask, &sink));
}

const struct method method_change_check = {
    .name = "change.check",
    .help = "validate another node's change against this node's kernel",
    .params = check_params,
    .run = run_check,
};

/* --- how far a change is ---------------------------------------------------------------------- */

static const struct method_param state_params[] = {
    {"change", VALUE_TEXT, true, 2 * HASH_BYTES, 2 * HASH_BYTES, "full ID of the change"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "node to query; default: this node"},
    {"timeout_ms", VALUE_INT, false, 0, WAIT_MS_MAX, "maximum time to wait; default: 0"},
    PARAM_PROJECT,
    {NULL},
};

static void run_state(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    api_wait(call, a->change_state(a->ctx, value_get_text(params, "change"),
                       value_get_int(params, "timeout_ms", 0), &sink));
}

const struct method method_change_state = {
    .name = "change.state",
    .at = AT_NODE,
    .help = "show the progress of a change on one node",
    .params = state_params,
    .run = run_state,
};
