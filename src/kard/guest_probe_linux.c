/* guest_probe_linux.c: see kard/guest_probe_linux.h.
 *
 * Only a socket for all protocols sees a frame on its port, before the bridge and the packet filter
 * do. A socket filter keeps the guests' other traffic out of it. */
#include "kard/guest_probe_linux.h"

#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/mem.h"

enum { ARP_OPERATION_AT = 20, ARP_REPLY = 2, ICMPV6_TYPE_AT = 54, ND_ADVERTISEMENT = 136 };

static int open_filtered(void)
{
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_PKTTYPE)),
        BPF_JUMP(BPF_JMP | BPF_JEQ, PACKET_HOST, 0, 8),
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 2 * ETH_ALEN),
        BPF_JUMP(BPF_JMP | BPF_JEQ, ETH_P_ARP, 0, 2),
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, ARP_OPERATION_AT),
        BPF_JUMP(BPF_JMP | BPF_JEQ, ARP_REPLY, 3, 4),
        BPF_JUMP(BPF_JMP | BPF_JEQ, ETH_P_IPV6, 0, 3),
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, ICMPV6_TYPE_AT),
        BPF_JUMP(BPF_JMP | BPF_JEQ, ND_ADVERTISEMENT, 0, 1),
        BPF_STMT(BPF_RET, GUEST_FRAME_MAX),
        BPF_STMT(BPF_RET, 0),
    };
    struct sock_fprog program = {.len = ARRAY_LEN(code), .filter = code};
    struct sockaddr_ll all = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
    int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0)
        return -1;
    if (setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) == 0 &&
        bind(fd, (struct sockaddr *)&all, sizeof(all)) == 0)
        return fd;
    close(fd);
    return -1;
}

static bool send_frame(void *ctx, const struct guest_frame *f)
{
    struct guest_probe_linux *p = ctx;
    struct sockaddr_ll to = {.sll_family = AF_PACKET, .sll_ifindex = (int)f->link};
    memcpy(&to.sll_protocol, f->bytes + (size_t)2 * ETH_ALEN, sizeof(to.sll_protocol));
    if (p->fd < 0)
        p->fd = open_filtered();
    return p->fd >= 0 && sendto(p->fd, f->bytes, f->n, 0, (struct sockaddr *)&to, sizeof(to)) > 0;
}

static bool receive(void *ctx, struct guest_frame *ret)
{
    const struct guest_probe_linux *p = ctx;
    struct sockaddr_ll from = {0};
    socklen_t from_n = sizeof(from);
    if (p->fd < 0)
        return false;
    ssize_t n = recvfrom(
        p->fd, ret->bytes, sizeof(ret->bytes), 0, (struct sockaddr *)&from, &from_n);
    ret->n = n < 0 ? 0 : (size_t)n;
    ret->link = (uint32_t)from.sll_ifindex;
    return n >= 0;
}

static void close_socket(void *ctx)
{
    struct guest_probe_linux *p = ctx;
    if (p->fd >= 0)
        close(p->fd);
    p->fd = -1;
}

const struct guest_wire *guest_probe_linux_init(struct guest_probe_linux *p)
{
    *p = (struct guest_probe_linux){.wire = {p, send_frame, receive, close_socket}, .fd = -1};
    return &p->wire;
}
