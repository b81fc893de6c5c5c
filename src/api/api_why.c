/* api_why.c: the path to an address or object, and that of a packet between two endpoints. */
#include "api/methods.h"
#include "api/project_methods.h"
#include "base/addr.h"

static const struct method_param why_params[] = {
    {"what", VALUE_TEXT, true, 1, API_WHY_MAX,
        "a MAC or IP address, a VNI, or the name of an object, interface, guest or node"},
    {"mac", VALUE_TEXT, false, 1, MAC_TEXT, "only between nodes: the target's MAC address"},
    {"segment", VALUE_TEXT, false, 1, ID_HEX,
        "only between nodes: ID of the target's switch or overlay"},
    {NULL},
};

static void run_why(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    bool is_node = api_peer(call)->is_node;
    struct agent_why_ask ask = {
        .what = value_get_text(params, "what"),
        .mac = is_node ? value_get_text(params, "mac") : NULL,
        .segment = is_node ? value_get_text(params, "segment") : NULL,
        .here = is_node,
    };
    api_wait(call, a->way_to(a->ctx, &ask, &sink));
}

const struct method method_why = {
    .name = "why",
    .help = "trace the path to an address or object, and find where it fails",
    .params = why_params,
    .run = run_why,
};

static const struct method_param trace_params[] = {
    {"from", VALUE_TEXT, true, 1, API_WHY_MAX,
        "the source: an IP address, or the name of a port or guest"},
    {"to", VALUE_TEXT, true, 1, API_WHY_MAX, "the destination, written like the source"},
    {"port", VALUE_TEXT, false, 1, 32,
        "protocol and destination port: 443, tcp/443, udp/53, esp, protocol/50 or ping (the "
        "default); tcp6, udp6, esp6 "
        "and ping6 select IPv6"},
    {"checks", VALUE_LIST, false, 0, 64, "only between nodes: the steps to verify"},
    PARAM_PROJECT,
    {NULL},
};

static void run_trace(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    value_set_text(params, "project", api_project(call) ? api_project(call)->name : NULL);
    api_wait(call, a->trace(a->ctx, params, api_peer(call)->is_node, &sink));
}

const struct method method_trace = {
    .name = "trace",
    .help = "follow a packet between two endpoints, and find the rule or fault that stops it",
    .params = trace_params,
    .run = run_trace,
};
