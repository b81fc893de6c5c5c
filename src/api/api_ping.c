/* api_ping.c: ICMP echo from any node. */
#include "api/methods.h"

enum { COUNT = 5, INTERVAL_MS = 200, INTERVAL_MS_MIN = 10, INTERVAL_MS_MAX = 1000, TO_MAX = 255 };
enum { PACKET_BYTES_MIN = 80, PACKET_BYTES_MAX = 65535 };

static const struct method_param ping_params[] = {
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "node that sends; default: this node"},
    {"from", VALUE_TEXT, false, 1, OBJECT_NAME_MAX,
        "source interface or object; default: chosen by the routing table"},
    {"to", VALUE_TEXT, false, 1, TO_MAX, "IPv4 or IPv6 address; default: the gateway"},
    {"count", VALUE_INT, false, 1, API_PING_COUNT_MAX, "number of echo requests; default: 5"},
    {"interval_ms", VALUE_INT, false, INTERVAL_MS_MIN, INTERVAL_MS_MAX,
        "time between requests; default: 200"},
    {"size", VALUE_INT, false, PACKET_BYTES_MIN, PACKET_BYTES_MAX,
        "size of each IP packet in bytes; packets are not fragmented"},
    {NULL},
};

static void run_ping(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct agent_sink sink = api_sink(call);
    struct agent_ping_ask ask = {
        .node = value_get_text(params, "node"),
        .from = value_get_text(params, "from"),
        .to = value_get_text(params, "to"),
        .count = (unsigned)value_get_int(params, "count", COUNT),
        .size = (uint16_t)value_get_int(params, "size", 0),
    };
    time_ms longest = API_PING_MS_MAX / ask.count;
    ask.interval_ms = value_get_int(
        params, "interval_ms", longest < INTERVAL_MS ? longest : INTERVAL_MS);
    if (ask.interval_ms > longest) {
        struct err e;
        err_set(&e, ERR_LIMIT,
            what("%u echo requests at intervals of %lld ms take too long", ask.count,
                (long long)ask.interval_ms),
            why("a ping may last at most %d s", API_PING_MS_MAX / 1000),
            fix("lower the count or the interval"));
        api_fail(call, &e);
        return;
    }
    api_wait(call, a->ping(a->ctx, &ask, &sink));
}

const struct method method_ping = {
    .name = "ping",
    .at = AT_NODE,
    .help = "measure loss and round-trip time from a node to its gateway or any address",
    .params = ping_params,
    .run = run_ping,
};
