/* api_port.c: moving a port to another node. */
#include "api/methods.h"
#include "intent/history/change.h"

enum { MOVE_MS_DEFAULT = 600000, MOVE_MS_MAX = 86400000 };

static const struct method_param move_params[] = {
    {"name", VALUE_TEXT, true, 1, OBJECT_NAME_MAX, "name or ID of the port"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX,
        "a node of the port; required if several nodes have a port of that name"},
    {"to", VALUE_TEXT, true, 1, NODE_NAME_MAX, "the port's new node"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "return the plan of the next change, and change nothing"},
    {"message", VALUE_TEXT, false, 0, CHANGE_MESSAGE_MAX,
        "reason for the changes, kept in the history"},
    {"author", VALUE_TEXT, false, 1, CHANGE_AUTHOR_MAX,
        "author in the history; default: the caller's user name"},
    {"force", VALUE_BOOL, false, 0, 0,
        "move the port at once, even if that disconnects a guest; override safety checks"},
    {"yes", VALUE_BOOL, false, 0, 0, "accept warnings that require consent"},
    {"provisional", VALUE_BOOL, false, 0, 0,
        "add the new node without waiting for the quorum to grant the port's name"},
    {"wait", VALUE_BOOL, false, 0, 0, "wait for the guest; default: true"},
    {"timeout_ms", VALUE_INT, false, 0, MOVE_MS_MAX,
        "maximum time to wait for the guest; default: 600000"},
    {"progress", VALUE_BOOL, false, 0, 0, "send an event for each step"},
    {NULL},
};

static void run_move(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    const char *author = value_get_text(params, "author");
    struct agent_move_ask ask = {
        .name = value_get_text(params, "name"),
        .node = value_get_text(params, "node"),
        .to = value_get_text(params, "to"),
        .author = author ? author : api_peer(call)->user,
        .message = value_get_text(params, "message"),
        .dry = value_get_bool(params, "dry_run", false),
        .force = value_get_bool(params, "force", false),
        .yes = value_get_bool(params, "yes", false),
        .provisional = value_get_bool(params, "provisional", false),
        .wait = value_get_bool(params, "wait", true),
        .progress = value_get_bool(params, "progress", false),
        .timeout_ms = value_get_int(params, "timeout_ms", MOVE_MS_DEFAULT),
    };
    struct agent_sink sink = api_sink(call);
    api_wait(call, a->port_move(a->ctx, &ask, &sink));
}

const struct method method_port_move = {
    .name = "port.move",
    .writes = true,
    .help = "move a port to another node, following its guest",
    .params = move_params,
    .run = run_move,
};
