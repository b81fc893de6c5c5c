/* gossip_serf.c: serf in the rig, with its default LAN profile and encryption.
 *
 * A change is a user event, which serf keeps in memory. Deaths are read from its log, because its
 * member events are coalesced and come a second later. */
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "gossip_rig.h"

enum { SERF_RPC_PORT = 7373 };

static int connect_rpc(const char *ip)
{
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_port = htons(SERF_RPC_PORT)};
    inet_pton(AF_INET, ip, &a.sin_addr);
    return connect_soon((struct sockaddr *)&a, sizeof(a), "serf agent");
}

/* serf's RPC: a map {Command, Seq} in msgpack, then the command's own map. */
static void rpc_text(struct buf *b, const char *s)
{
    buf_add_byte(b, (uint8_t)(0xa0 | strlen(s))); /* shorter than 32 */
    buf_add_str(b, s);
}

static void rpc_head(struct buf *b, const char *command, uint8_t seq, uint8_t members)
{
    buf_add_byte(b, 0x82);
    rpc_text(b, "Command");
    rpc_text(b, command);
    rpc_text(b, "Seq");
    buf_add_byte(b, seq);
    buf_add_byte(b, 0x80 | members);
}

static void rpc_hello(int fd)
{
    struct buf b = BUF_INIT;
    rpc_head(&b, "handshake", 1, 1);
    rpc_text(&b, "Version");
    buf_add_byte(&b, 1);
    send_all(fd, b.p, b.n);
    buf_done(&b);
}

static void start(struct rig *r, size_t i, bool first)
{
    char name[32], bind[48], rpc[64], ip[32];
    struct rig_node *x = &r->node[i];
    struct buf b = BUF_INIT;
    (void)first; /* it joins at every start */
    snprintf(name, sizeof(name), "-node=n%zu", i);
    snprintf(ip, sizeof(ip), "127.0.1.%zu", i + 10);
    snprintf(bind, sizeof(bind), "-bind=%s", ip);
    snprintf(rpc, sizeof(rpc), "-rpc-addr=%s:%d", ip, SERF_RPC_PORT);
    x->pid = spawn((const char *const[]){r->program, "agent", name, bind, rpc,
        "-encrypt=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", "-retry-join=127.0.1.10",
        "-retry-interval=1s", "-log-level=err", NULL});
    x->ask = connect_rpc(ip);
    x->watch = connect_rpc(ip);
    rpc_hello(x->ask);
    rpc_hello(x->watch);
    rpc_head(&b, "stream", 2, 1);
    rpc_text(&b, "Type");
    rpc_text(&b, "user");
    rpc_head(&b, "monitor", 3, 1);
    rpc_text(&b, "LogLevel");
    rpc_text(&b, "INFO");
    send_all(x->watch, b.p, b.n);
    buf_done(&b);
}

static void change(struct rig *r, size_t i, size_t number)
{
    char name[32];
    struct buf b = BUF_INIT;
    snprintf(name, sizeof(name), "bench-%zu.", number);
    rpc_head(&b, "event", 3, 3);
    rpc_text(&b, "Name");
    rpc_text(&b, name);
    rpc_text(&b, "Payload");
    buf_add_byte(&b, 0xa0);
    rpc_text(&b, "Coalesce");
    buf_add_byte(&b, 0xc2);
    send_all(r->node[i].ask, b.p, b.n);
    buf_done(&b);
}

const struct product serf_product = {"serf", start, change,
    {{"bench-", "."}, {"EventMemberFailed: n", " "}, {"EventMemberJoin: n", " "}}};
