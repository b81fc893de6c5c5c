/* api_node.c: what is done to members as such; their settings are objects like others. */
#include "api/methods.h"
#include "intent/change.h"

enum { NODE_WAIT_MS = 20000, NODE_WAIT_MS_MAX = 3600000 };

#define PARAMS_OF_ANY                                                                        \
    {"message", VALUE_TEXT, false, 0, CHANGE_MESSAGE_MAX, "why; kept in history"},           \
    {                                                                                        \
        "author", VALUE_TEXT, false, 1, CHANGE_AUTHOR_MAX, "who; default: the caller's user" \
    }

static const struct method_param rename_params[] = {
    {"name", VALUE_TEXT, true, 1, NODE_NAME_MAX, "the member, or its id"},
    {"to", VALUE_TEXT, true, 1, NODE_NAME_MAX, "its name from now on"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "only say what would be done"},
    PARAMS_OF_ANY,
    {NULL},
};

static const struct method_param remove_params[] = {
    {"name", VALUE_TEXT, true, 1, NODE_NAME_MAX, "the member, or its id"},
    {"force", VALUE_BOOL, false, 0, 0, "also when a tunnel between two nodes ends there"},
    {"also", VALUE_LIST, false, 1, 64, "further members"},
    {"lost", VALUE_BOOL, false, 0, 0,
        "go on without the nodes that decide, most of which are lost"},
    {"with_admitted", VALUE_BOOL, false, 0, 0,
        "and every node that it let in, and those that they did"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "only say what would be done"},
    PARAMS_OF_ANY,
    {NULL},
};

#define PARAMS_OF_A_PAUSE                                                                      \
    {"name", VALUE_TEXT, false, 1, NODE_NAME_MAX, "the member, or its id; default: this one"}, \
        {"force", VALUE_BOOL, false, 0, 0, "also when this node's clock is off"},              \
        {"dry_run", VALUE_BOOL, false, 0, 0, "only say what would be done"},                   \
    {                                                                                          \
        "timeout_ms", VALUE_INT, false, 0, NODE_WAIT_MS_MAX,                                   \
            "how long to wait until the node has done it"                                      \
    }

static const struct method_param pause_params[] = {
    PARAMS_OF_A_PAUSE,
    {"for_s", VALUE_INT, false, 1, INT64_MAX, "how long; default: an hour"},
    PARAMS_OF_ANY,
    {NULL},
};

static const struct method_param resume_params[] = {
    PARAMS_OF_A_PAUSE,
    PARAMS_OF_ANY,
    {NULL},
};

static const struct method_param retry_params[] = {
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "the member; default: this one"},
    {"force", VALUE_BOOL, false, 0, 0, "keep the change even if it cuts the node off"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "only say what would be done"},
    {NULL},
};

static const struct method_param replace_params[] = {
    {"name", VALUE_TEXT, true, 1, NODE_NAME_MAX, "the member that is gone, or its id"},
    {"by", VALUE_TEXT, false, 1, NODE_NAME_MAX, "who takes its place; default: this one"},
    {"force", VALUE_BOOL, false, 0, 0, "also when this node's clock is off"},
    {"yes", VALUE_BOOL, false, 0, 0, "accept the warnings"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "only say what would be done"},
    {"wait", VALUE_BOOL, false, 0, 0, "answer when every touched node is done"},
    {"timeout_ms", VALUE_INT, false, 0, NODE_WAIT_MS_MAX, "how long to wait"},
    {"progress", VALUE_BOOL, false, 0, 0, "stream plan and progress events"},
    PARAMS_OF_ANY,
    {NULL},
};

static struct agent_node_ask ask_of(struct api_call *call, const struct value *params)
{
    const char *author = value_get_text(params, "author"), *by = value_get_text(params, "by");
    return (struct agent_node_ask){
        .name = value_get_text(params, "name"),
        .to = by ? by : value_get_text(params, "to"),
        .author = author ? author : api_peer(call)->user,
        .message = value_get_text(params, "message"),
        .force = value_get_bool(params, "force", false),
        .yes = value_get_bool(params, "yes", false),
        .wait = value_get_bool(params, "wait", true),
        .progress = value_get_bool(params, "progress", false),
        .also = value_get(params, "also"),
        .lost = value_get_bool(params, "lost", false),
        .with_admitted = value_get_bool(params, "with_admitted", false),
        .dry = value_get_bool(params, "dry_run", false),
        .for_s = value_get_int(params, "for_s", 0),
        .timeout_ms = value_get_int(params, "timeout_ms", NODE_WAIT_MS),
    };
}

static void run_rename(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    struct agent_node_ask ask = ask_of(call, params);
    api_wait(call, a->node_rename(a->ctx, &ask, &sink));
}

static void run_remove(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    struct agent_node_ask ask = ask_of(call, params);
    api_wait(call, a->node_remove(a->ctx, &ask, &sink));
}

static void run_pause(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    struct agent_node_ask ask = ask_of(call, params);
    api_wait(call, a->node_pause(a->ctx, &ask, &sink));
}

static void run_resume(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    struct agent_node_ask ask = ask_of(call, params);
    api_wait(call, a->node_resume(a->ctx, &ask, &sink));
}

static void run_replace(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    struct agent_node_ask ask = ask_of(call, params);
    api_wait(call, a->node_replace(a->ctx, &ask, &sink));
}

static void run_retry(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct value *result = NULL;
    struct err e = {0};
    if (a->node_retry(a->ctx, value_get_text(params, "node"),
            value_get_bool(params, "force", false), value_get_bool(params, "dry_run", false),
            &result, &e) < 0)
        api_fail(call, &e);
    else
        api_reply(call, result);
}

const struct method method_node_retry = {
    .name = "node.retry",
    .writes = true,
    .at = AT_NODE,
    .help = "apply the changes again that a member has rolled back",
    .params = retry_params,
    .run = run_retry,
};

const struct method method_node_replace = {
    .name = "node.replace",
    .writes = true,
    .help = "give a member the place of one that is gone: its name and objects",
    .params = replace_params,
    .run = run_replace,
};

const struct method method_node_pause = {
    .name = "node.pause",
    .writes = true,
    .help = "leave a member's kernel as it is for a while",
    .params = pause_params,
    .run = run_pause,
};

const struct method method_node_resume = {
    .name = "node.resume",
    .writes = true,
    .help = "end a pause now: what waits is applied",
    .params = resume_params,
    .run = run_resume,
};

const struct method method_node_rename = {
    .name = "node.rename",
    .writes = true,
    .help = "give a member another name, everywhere",
    .params = rename_params,
    .run = run_rename,
};

const struct method method_node_remove = {
    .name = "node.remove",
    .writes = true,
    .help = "take a member out of the cluster, also a lost one",
    .params = remove_params,
    .run = run_remove,
};
