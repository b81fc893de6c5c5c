/* lldp_uv.c: one packet socket for the LLDP frames of all NICs (packet(7)).
 *
 * Happy path: the socket is bound to the EtherType, so other traffic costs nothing, and only a
 * frame wakes the agent. Bridges and bonds pass link-local frames up; PACKET_ORIGDEV names the
 * member that received one. A socket filter drops those of guests' ports.
 *
 * Failure modes: without CAP_NET_RAW there are no neighbors or announcements, logged once. During a
 * flood, READS_MAX frames are read every REST_MS, and the kernel drops the rest. */
#include "kard/lldp_uv.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/packet_socket.h"

enum { FRAME_BYTES = 9216, READS_MAX = 64, REST_MS = 100 };

struct lldp_uv {
    struct lldp_wire wire;
    enum config_lldp announce;
    int fd;              /* -1: none */
    struct agent *agent; /* NULL: the handles are not open */
    uv_poll_t poll;
    uv_timer_t rest;
    struct lldp_link links[LLDP_LINKS_MAX];
    size_t links_n;
};

/* The membership ends with the socket or the interface. It fails where a link is not Ethernet. */
static void join_once(const struct lldp_uv *l, uint32_t link)
{
    struct packet_mreq group = {.mr_ifindex = (int)link,
        .mr_type = PACKET_MR_MULTICAST,
        .mr_alen = sizeof(struct mac),
        .mr_address = LLDP_GROUP};
    for (size_t i = 0; i < l->links_n; i++)
        if (l->links[i].index == link)
            return;
    (void)setsockopt(l->fd, SOL_PACKET, PACKET_ADD_MEMBERSHIP, &group, sizeof(group));
}

static void listen_on(void *ctx, const struct lldp_link *v, size_t n)
{
    struct lldp_uv *l = ctx;
    struct sock_filter code[2 * LLDP_LINKS_MAX + 2] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_IFINDEX))};
    size_t code_n = 1;
    if (l->fd < 0)
        return;
    for (size_t i = 0; i < n; i++) {
        code[code_n++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ, v[i].index, 0, 1);
        code[code_n++] = (struct sock_filter)BPF_STMT(BPF_RET, FRAME_BYTES);
        if (v[i].filters)
            join_once(l, v[i].index);
    }
    code[code_n++] = (struct sock_filter)BPF_STMT(BPF_RET, 0);
    if (!sockopt_filter(l->fd, code, code_n))
        log_line(LOG_WARN, "cannot choose the interfaces for LLDP: %s", strerror(errno));
    memcpy(l->links, v, n * sizeof(*v));
    l->links_n = n;
}

/* The frame goes straight to the device, below any bond or bridge. */
static void send_frame(void *ctx, uint32_t link, const uint8_t *frame, size_t n)
{
    const struct lldp_uv *l = ctx;
    (void)packet_socket_send(l->fd, link, frame, n);
}

/* Detects lldpd by its control socket. Unlike the file system, /proc lists only open sockets of
 * this network namespace. */
static bool lldpd_runs(void)
{
    static const char *const paths[] = {
        " /run/lldpd.socket\n", " /var/run/lldpd.socket\n", " /run/lldpd/lldpd.socket\n"};
    FILE *f = fopen("/proc/self/net/unix", "re");
    char line[256];
    bool runs = false;
    while (f && !runs && fgets(line, sizeof(line), f))
        for (size_t i = 0; i < ARRAY_LEN(paths); i++)
            runs |= strstr(line, paths[i]) != NULL;
    if (f)
        fclose(f);
    return runs;
}

static enum lldp_sender sender(void *ctx)
{
    const struct lldp_uv *l = ctx;
    if (l->announce != CONFIG_LLDP_ON && lldpd_runs())
        return LLDP_BY_LLDPD;
    return l->announce == CONFIG_LLDP_OFF || l->fd < 0 ? LLDP_BY_NONE : LLDP_BY_KAR;
}

static void receive(void *ctx)
{
    const struct lldp_uv *l = ctx;
    uint8_t frame[FRAME_BYTES];
    for (int i = 0; l->agent && i < READS_MAX; i++) {
        struct packet_arrival got;
        if (!packet_socket_receive(l->fd, frame, sizeof(frame), &got))
            break;
        if (got.type == PACKET_MULTICAST)
            agent_lldp_frame(l->agent, got.link, frame, got.n);
    }
}

static void on_rested(uv_timer_t *t);

static void on_readable(uv_poll_t *h, int status, int events)
{
    struct lldp_uv *l = h->data;
    (void)status, (void)events;
    receive(l);
    uv_poll_stop(h);
    uv_timer_start(&l->rest, on_rested, REST_MS, 0);
}

static void on_rested(uv_timer_t *t)
{
    struct lldp_uv *l = t->data;
    uv_poll_start(&l->poll, UV_READABLE, on_readable);
}

struct lldp_uv *lldp_uv_new(enum config_lldp announce)
{
    struct lldp_uv *l = MEM_NEW(struct lldp_uv);
    l->wire = (struct lldp_wire){
        .ctx = l, .listen = listen_on, .receive = receive, .send = send_frame, .sender = sender};
    l->announce = announce;
    l->fd = packet_socket_open(&(struct packet_socket_options){.protocol = LLDP_ETHERTYPE});
    if (l->fd < 0 || !sockopt_set(l->fd, SOL_PACKET, PACKET_ORIGDEV, 1))
        log_line(LOG_WARN, "cannot listen for LLDP neighbors: %s", strerror(errno));
    return l;
}

const struct lldp_wire *lldp_uv_wire(const struct lldp_uv *l)
{
    return &l->wire;
}

void lldp_uv_start(struct lldp_uv *l, uv_loop_t *loop, struct agent *agent)
{
    if (l->fd < 0 || uv_poll_init(loop, &l->poll, l->fd) < 0)
        return;
    uv_timer_init(loop, &l->rest);
    l->agent = agent;
    l->poll.data = l->rest.data = l;
    uv_poll_start(&l->poll, UV_READABLE, on_readable);
}

void lldp_uv_stop(struct lldp_uv *l)
{
    if (!l->agent)
        return;
    l->agent = NULL;
    uv_close((uv_handle_t *)&l->poll, NULL);
    uv_close((uv_handle_t *)&l->rest, NULL);
}

void lldp_uv_free(struct lldp_uv *l)
{
    if (l->fd >= 0)
        close(l->fd);
    free(l);
}
