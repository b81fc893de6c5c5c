/* actions_trace.c: the actions that `karctl why FROM TO` offers (actions.h). */
#include "actions.h"

#define TENANT(router_options)                                                  \
    "router create red" router_options,                                         \
        "overlay create web --underlay eth2 --router red --subnet 10.1.0.0/24", \
        "port create a --switch web --address 10.1.0.11",                       \
        "port create b --switch web --address 10.1.0.12"

#define GUESTS(options) "switch create guests --subnet 10.30.0.0/24" options

static void many_rules(struct cluster *c, struct cnode *n)
{
    struct buf command = BUF_INIT;
    (void)n;
    buf_add_str(&command, "firewall set db");
    for (int i = 0; i < 12; i++)
        buf_printf(&command, " --in tcp=%d,from=198.51.100.0/24", 8000 + i);
    must(c, buf_cstr(&command));
    buf_done(&command);
}

static const struct action_row rows[] = {
    {"allow-connection", .nodes = 2,
        .setup = {TENANT(""), "firewall create db --in tcp=22,80", "port set b --firewall db"},
        .ask = "why a b 5432", .code = "blocked"},
    {"allow-connection", .nodes = 2,
        .setup = {TENANT(""), "firewall create db --out to=none", "port set a --firewall db"},
        .ask = "why a b", .code = "blocked"},
    {"allow-connection", .nodes = 2,
        .setup = {TENANT(""), "firewall create db", "port set b --firewall db"},
        .prepare = many_rules, .ask = "why a b udp/53", .code = "blocked"},
    {"share-address", .nodes = 2, .setup = {TENANT("")}, .ask = "why a@10.1.0.99 b",
        .code = "blocked"},
    {"add-exit", .nodes = 2, .setup = {TENANT("")}, .ask = "why a 203.0.113.9 443",
        .code = "blocked"},
    {"add-forward", .nodes = 2, .setup = {TENANT(" --exit host")}, .ask = "why 203.0.113.9 b 443",
        .code = "blocked"},
    {"add-nat", .setup = {GUESTS("")}, .ask = "why 10.30.0.5 203.0.113.9 443", .code = "blocked"},
    {"reach-nodes", .nodes = 2, .setup = {GUESTS(" --nat")}, .ask = "why 10.30.0.5 10.50.0.2 22",
        .code = "blocked"},
    {"end-isolation", .setup = {GUESTS(" --isolate")}, .ask = "why 10.30.0.5 10.30.0.6",
        .code = "blocked"},
};
ACTION_ROWS(rows)
