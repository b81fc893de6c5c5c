/* api_cluster.c: founding a cluster, joining one, leaving it. */
#include "api/methods.h"
#include "intent/history/change.h"

static void tell_login(struct agent_api *a, const struct value *params)
{
    const char *login = value_get_text(params, "login");
    if (login)
        a->logged_in(a->ctx, login);
}

static const struct method_param init_params[] = {
    {"cluster", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "name of the cluster; default: kar"},
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "name of this node; default: the host name"},
    {"login", VALUE_TEXT, false, 1, IP_TEXT - 1,
        "local address of the caller's login session; selects the management interface"},
    {NULL},
};

static void run_init(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    tell_login(a, params);
    api_wait(call,
        a->init(a->ctx, value_get_text(params, "cluster"), value_get_text(params, "node"), &sink));
}

const struct method method_cluster_init = {
    .name = "cluster.init",
    .writes = true,
    .help = "create a cluster on this node",
    .params = init_params,
    .run = run_init,
};

/* --- join and leave --------------------------------------------------------------------------- */

enum { TOKEN_TEXT_MAX = 1024 };

static const struct method_param join_params[] = {
    {"token", VALUE_TEXT, true, 1, TOKEN_TEXT_MAX, "a join token, from token.create on a member"},
    {"name", VALUE_TEXT, false, 1, NODE_NAME_MAX, "name of this node; default: the host name"},
    {"login", VALUE_TEXT, false, 1, IP_TEXT - 1,
        "local address of the caller's login session; selects the management interface"},
    {"dry_run", VALUE_BOOL, false, 0, 0, "return the plan for this host and change nothing"},
    {NULL},
};

static const struct method_param leave_params[] = {
    {"message", VALUE_TEXT, false, 0, CHANGE_MESSAGE_MAX,
        "reason for the change, kept in the history"},
    {"author", VALUE_TEXT, false, 1, CHANGE_AUTHOR_MAX,
        "author in the history; default: the caller's user name"},
    {"force", VALUE_BOOL, false, 0, 0,
        "also if tunnels are deleted, no member responds, or this is the last node"},
    {NULL},
};

static void run_join(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    tell_login(a, params);
    api_wait(call, a->join(a->ctx, value_get_text(params, "token"), value_get_text(params, "name"),
                       value_get_bool(params, "dry_run", false), &sink));
}

static void run_leave(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    const char *author = value_get_text(params, "author");
    struct agent_node_ask ask = {
        .author = author ? author : api_peer(call)->user,
        .message = value_get_text(params, "message"),
        .force = value_get_bool(params, "force", false),
    };
    api_wait(call, a->leave(a->ctx, &ask, &sink));
}

const struct method method_cluster_join = {
    .name = "cluster.join",
    .writes = true,
    .help = "join a cluster with a token",
    .params = join_params,
    .run = run_join,
};

const struct method method_cluster_leave = {
    .name = "cluster.leave",
    .writes = true,
    .help = "leave the cluster; the host's network is not changed",
    .params = leave_params,
    .run = run_leave,
};
