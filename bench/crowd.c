/* crowd.c: the other nodes of bench/monitoring.sh.
 *
 *     bench_crowd STORE HOSTS
 *
 * Adds the hosts, from 10.51.0.1 on, to the store of a stopped kard that has been alone. Then it
 * prints "ready" and plays their tunnel endpoints: each returns that kard's keepalives as its own,
 * with its own delay. All addresses must be local in this network namespace. */
#include <arpa/inet.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "agent/probe/hello.h"
#include "base/mem.h"
#include "base/sockopt.h"
#include "large_past.h"

enum { FIRST_ADDRESS = 0x0a330001, VXLAN_PORT = 4789, VXLAN_BYTES = 8, TICK_MS = 20 };

struct reply {
    int64_t due_ms; /* 0: none */
    struct sockaddr_in to;
    uint8_t vxlan[VXLAN_BYTES];
    struct hello_frame frame;
};

union control {
    struct cmsghdr head;
    char bytes[CMSG_SPACE(sizeof(struct in_pktinfo))];
};

static int64_t now_ms(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void reply_send(int fd, struct reply *r, uint32_t host)
{
    struct iovec io[] = {{r->vxlan, VXLAN_BYTES}, {r->frame.b, r->frame.n}};
    struct in_pktinfo from = {.ipi_spec_dst = {htonl(FIRST_ADDRESS + host)}};
    union control control = {
        .head = {
            .cmsg_len = CMSG_LEN(sizeof(from)), .cmsg_level = SOL_IP, .cmsg_type = IP_PKTINFO}};
    memcpy(CMSG_DATA(&control.head), &from, sizeof(from));
    r->to.sin_port = htons(VXLAN_PORT);
    (void)sendmsg(fd, &(struct msghdr){&r->to, sizeof(r->to), io, 2, &control, sizeof(control)}, 0);
    r->due_ms = 0;
}

/* false: no packet is waiting. */
static bool keepalive_receive(int fd, struct reply *replies, const node_id *ids, uint32_t hosts)
{
    struct reply r;
    struct hello h;
    struct in_pktinfo to;
    union control control;
    struct iovec io[] = {{r.vxlan, VXLAN_BYTES}, {r.frame.b, sizeof(r.frame.b)}};
    ssize_t n = recvmsg(
        fd, &(struct msghdr){&r.to, sizeof(r.to), io, 2, &control, sizeof(control)}, MSG_DONTWAIT);
    if (n < VXLAN_BYTES)
        return false;
    memcpy(&to, CMSG_DATA(&control.head), sizeof(to));
    uint32_t host = ntohl(to.ipi_addr.s_addr) - FIRST_ADDRESS;
    r.frame.n = (uint16_t)(n - VXLAN_BYTES);
    if (host >= hosts || !hello_read(&r.frame, &h) || !h.in_turn)
        return true;
    if (replies[host].due_ms)
        reply_send(fd, &replies[host], host);
    h.from = ids[host];
    h.mac = (struct mac){{2, 0, 0, 0, (uint8_t)(host >> 8), (uint8_t)host}};
    h.unheard_n = h.unheard_here = 0;
    hello_write(&h, 0, &r.frame);
    r.due_ms = now_ms() + (int64_t)h.step_ms * host / hosts;
    replies[host] = r;
    return true;
}

int main(int argc, char **argv)
{
    uint32_t hosts = argc == 3 ? (uint32_t)strtoul(argv[2], NULL, 10) : 0;
    const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(VXLAN_PORT)};
    int fd = socket(AF_INET, SOCK_DGRAM, 0);
    if (hosts == 0 || !sockopt_set(fd, SOL_IP, IP_PKTINFO, 1) ||
        bind(fd, (const struct sockaddr *)&any, sizeof(any)) < 0) {
        fprintf(stderr, "usage: bench_crowd STORE HOSTS, with UDP port %d free\n", VXLAN_PORT);
        return 2;
    }
    node_id *ids = mem_alloc(hosts * sizeof(*ids));
    struct reply *replies = mem_alloc(hosts * sizeof(*replies));
    sockopt_buffer(fd, SO_RCVBUF, 16 << 20);
    past_write_crowd(argv[1], hosts, FIRST_ADDRESS, ids);
    puts("ready");
    fflush(stdout);
    for (;;) {
        (void)poll(NULL, 0, TICK_MS);
        while (keepalive_receive(fd, replies, ids, hosts))
            ;
        int64_t now = now_ms();
        for (uint32_t host = 0; host < hosts; host++)
            if (replies[host].due_ms && replies[host].due_ms <= now)
                reply_send(fd, &replies[host], host);
    }
}
