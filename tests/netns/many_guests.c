/* many_guests.c: plays many guests, spread in turn over the eth0 of several network namespaces.
 * Guest K has the MAC address 02:aa:00:00:K/256:K%256 and the IP address 10.8.K/256.K%256.
 *
 *     many_guests announce FIRST COUNT NAMESPACE…   each sends a gratuitous ARP
 *     many_guests talk FIRST COUNT NAMESPACE…       each asks for the next one by ARP, then sends
 * it a frame. Prints how many frames arrived
 *
 * It never answers ARP: a reply comes from the switch. The last frame of a talk says LAST-FRAME. */
#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PORTS_MAX = 8, FRAME_BYTES = 60, PATIENCE_MS = 20000, DATA_TYPE = 0x88b7 };
enum { TYPE_AT = 12, OPERATION_AT = 21, SENDER_MAC_AT = 22, SENDER_AT = 28, TARGET_AT = 38 };

static struct pollfd ports[PORTS_MAX];
static unsigned ports_n;

static int port_open(const char *name)
{
    char path[128];
    snprintf(path, sizeof(path), "/run/netns/%s", name);
    int ns = open(path, O_RDONLY | O_CLOEXEC);
    int fd = ns >= 0 && setns(ns, CLONE_NEWNET) == 0 ? socket(AF_PACKET, SOCK_RAW, 0) : -1;
    const struct sockaddr_ll at = {.sll_family = AF_PACKET,
        .sll_protocol = htons(ETH_P_ALL),
        .sll_ifindex = (int)if_nametoindex("eth0")};
    if (fd < 0 || bind(fd, (const struct sockaddr *)&at, sizeof(at)) < 0) {
        perror(name);
        exit(1);
    }
    close(ns);
    return fd;
}

static void put_mac(uint8_t *p, unsigned guest)
{
    memcpy(p, (uint8_t[]){2, 0xaa, 0, 0, (uint8_t)(guest >> 8), (uint8_t)guest}, ETH_ALEN);
}

static void put_ip(uint8_t *p, unsigned guest)
{
    memcpy(p, (uint8_t[]){10, 8, (uint8_t)(guest >> 8), (uint8_t)guest}, 4);
}

static void send_from(unsigned guest, uint8_t frame[FRAME_BYTES], uint16_t type)
{
    put_mac(frame + ETH_ALEN, guest);
    frame[TYPE_AT] = (uint8_t)(type >> 8);
    frame[TYPE_AT + 1] = (uint8_t)type;
    if (send(ports[guest % ports_n].fd, frame, FRAME_BYTES, 0) < 0)
        perror("send");
}

static void ask(unsigned guest, unsigned target)
{
    uint8_t frame[FRAME_BYTES] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff, [15] = 1, 8, 0, 6, 4, 0, 1};
    put_mac(frame + SENDER_MAC_AT, guest);
    put_ip(frame + SENDER_AT, guest);
    put_ip(frame + TARGET_AT, target);
    send_from(guest, frame, ETH_P_ARP);
}

/* Whether the switch has answered for the target, or has passed the request to a target that is on
 * the same node and would answer. */
static bool is_resolved(unsigned port, const uint8_t *frame, unsigned guest, unsigned target)
{
    uint8_t sender[ETH_ALEN + 4];
    put_mac(sender, target);
    put_ip(sender + ETH_ALEN, target);
    if (frame[TYPE_AT] != 8 || frame[TYPE_AT + 1] != 6)
        return false;
    return frame[OPERATION_AT] == 2
               ? port == guest % ports_n &&
                     memcmp(frame + SENDER_MAC_AT, sender, sizeof(sender)) == 0
               : port == target % ports_n && memcmp(frame + TARGET_AT, sender + ETH_ALEN, 4) == 0;
}

static bool is_delivered(unsigned port, const uint8_t *frame, unsigned guest, unsigned target)
{
    uint8_t addresses[2 * ETH_ALEN];
    put_mac(addresses, target);
    put_mac(addresses + ETH_ALEN, guest);
    return port == target % ports_n && memcmp(frame, addresses, sizeof(addresses)) == 0;
}

static bool await(
    bool (*is)(unsigned, const uint8_t *, unsigned, unsigned), unsigned guest, unsigned target)
{
    uint8_t frame[FRAME_BYTES] = {0};
    bool seen = false;
    while (!seen && poll(ports, ports_n, PATIENCE_MS) > 0)
        for (unsigned i = 0; i < ports_n; i++)
            while (recv(ports[i].fd, frame, sizeof(frame), MSG_DONTWAIT) > 0)
                seen |= is(i, frame, guest, target);
    return seen;
}

static unsigned talk(unsigned first, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        unsigned guest = first + i, target = first + (i + 1) % count;
        uint8_t frame[FRAME_BYTES] = {0};
        ask(guest, target);
        if (!await(is_resolved, guest, target))
            return i;
        put_mac(frame, target);
        if (i + 1 == count)
            memcpy(frame + ETH_HLEN, "LAST-FRAME", sizeof("LAST-FRAME"));
        send_from(guest, frame, DATA_TYPE);
        if (!await(is_delivered, guest, target))
            return i;
    }
    return count;
}

int main(int argc, char **argv)
{
    if (argc < 5 || argc > 4 + PORTS_MAX) {
        fputs("usage: many_guests announce|talk FIRST COUNT NAMESPACE...\n", stderr);
        return 2;
    }
    unsigned first = (unsigned)strtoul(argv[2], NULL, 10);
    unsigned count = (unsigned)strtoul(argv[3], NULL, 10);
    for (int i = 4; i < argc; i++)
        ports[ports_n++] = (struct pollfd){.fd = port_open(argv[i]), .events = POLLIN};
    if (strcmp(argv[1], "talk") == 0)
        printf("%u\n", talk(first, count));
    else
        for (unsigned guest = first; guest < first + count; guest++)
            ask(guest, guest);
    return 0;
}
