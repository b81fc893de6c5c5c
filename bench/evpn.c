/* evpn.c: how long a control plane takes to tell a third node of MAC addresses (bench/evpn).
 *
 *     bench_evpn FIRST SECOND THIRD MOVES
 *
 * The first two network namespaces have the guests' interfaces guest0 to guest9. An address has
 * arrived when a VXLAN device in the third one sends it to 198.51.100.1 or .2. Prints the median
 * and the worst time of a move, and the time for 10,000 new addresses, in milliseconds. */
#include <fcntl.h>
#include <linux/if_packet.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/time.h"
#include "kard/learning_message.h"

enum { PORTS = 10, ADDRESSES = 10000, MOVES_MAX = 200, PATIENCE_MS = 120000, REST_US = 400000 };

static int guests[2][PORTS], notifications;

static void require(bool ok, const char *text)
{
    if (!ok) {
        perror(text);
        exit(1);
    }
}

static void enter(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    require(fd >= 0 && setns(fd, CLONE_NEWNET) == 0, path);
    close(fd);
}

static int guest_open(unsigned port)
{
    char name[IF_NAMESIZE];
    snprintf(name, sizeof(name), "guest%u", port % PORTS);
    const struct sockaddr_ll at = {
        .sll_family = AF_PACKET, .sll_ifindex = (int)if_nametoindex(name)};
    int fd = socket(AF_PACKET, SOCK_RAW, 0);
    require(fd >= 0 && bind(fd, (const struct sockaddr *)&at, sizeof(at)) == 0, name);
    return fd;
}

static int notifications_open(void)
{
    const struct sockaddr_nl group = {.nl_family = AF_NETLINK, .nl_groups = RTMGRP_NEIGH};
    const int bytes = 128 << 20;
    int fd = socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE);
    require(fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof(bytes)) == 0 &&
                bind(fd, (const struct sockaddr *)&group, sizeof(group)) == 0,
        "netlink");
    return fd;
}

/* A frame to its own sender is learned, and forwarded nowhere. */
static void appear(unsigned node, unsigned address)
{
    uint8_t frame[60] = {2, 0xbe, 0, 0, (uint8_t)(address >> 8), (uint8_t)address};
    memcpy(frame + 6, frame, 6);
    memcpy(frame + 12, (uint8_t[]){0x88, 0xb7}, 2);
    require(send(guests[node][address % PORTS], frame, sizeof(frame), 0) > 0, "send");
}

/* Milliseconds from the first frame until all n addresses have arrived. */
static double measure(unsigned node, unsigned first, unsigned n)
{
    bool arrived[ADDRESSES] = {false};
    struct pollfd wait = {.fd = notifications, .events = POLLIN};
    int64_t began = clock_monotonic_ns();
    for (unsigned i = 0; i < n; i++)
        appear(node, first + i);
    for (unsigned left = n; left > 0;) {
        struct nlmsghdr message[64];
        struct table_entry e;
        ssize_t got = recv(notifications, message, sizeof(message), MSG_DONTWAIT);
        if (got < 0) {
            require(poll(&wait, 1, PATIENCE_MS) == 1, "addresses never arrived");
            continue;
        }
        if (!nlmsg_ok(message, (int)got) || !learning_message_read(message, &e) || e.deleted ||
            e.table != TABLE_OF_TUNNEL || e.mac.b[1] != 0xbe || e.ip.b[3] != node + 1)
            continue;
        unsigned i = (unsigned)(e.mac.b[4] << 8 | e.mac.b[5]) - first;
        if (i < n && !arrived[i]) {
            arrived[i] = true;
            left--;
        }
    }
    return (double)(clock_monotonic_ns() - began) / 1e6;
}

static int double_cmp(const void *x, const void *y)
{
    const double *a = x, *b = y;
    return (*a > *b) - (*a < *b);
}

int main(int argc, char **argv)
{
    static double moves[MOVES_MAX];
    unsigned n = argc == 5 ? (unsigned)strtoul(argv[4], NULL, 10) : 0;
    if (n == 0 || n > MOVES_MAX) { /* the ports have room for so many beside the new addresses */
        fputs("usage: bench_evpn FIRST SECOND THIRD MOVES (1 to 200)\n", stderr);
        return 2;
    }
    for (unsigned node = 0; node < 2; node++) {
        enter(argv[1 + node]);
        for (unsigned port = 0; port < PORTS; port++)
            guests[node][port] = guest_open(port);
    }
    enter(argv[3]);
    notifications = notifications_open();
    for (unsigned i = 0; i < n; i++) {
        (void)measure(0, i, 1);
        usleep(REST_US);
        moves[i] = measure(1, i, 1);
        usleep(REST_US);
    }
    qsort(moves, n, sizeof(*moves), double_cmp);
    printf("%.2f %.2f %.1f\n", moves[n / 2], moves[n - 1], measure(0, MOVES_MAX, ADDRESSES));
    return 0;
}
