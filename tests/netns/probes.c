/* probes.c: sends crafted frames from network namespaces and records where they arrive. It is one
 * process, because starting processes is what costs time in an emulated machine.
 *
 * Usage: probes SECONDS <LINES. Namespaces are those of ip-netns(8).
 *
 *     watch NS                                 frames that arrive on eth0 of NS
 *     listen NS PORT                           datagrams that a UDP socket in NS receives
 *     WHERE | FROM | NAME | LAYER…             a frame that is sent on eth0 of FROM
 *     WHERE | FROM | NAME | tcp:ADDRESS,PORT   a connection
 *
 * WHERE lists the namespaces that the probe must reach, or is "-". It has "answer" if an echo
 * request or a connection must be answered. A place after "?" may be reached. All probes are
 * repeated until those have arrived, at most for SECONDS, and then two more times. Prints each
 * arrival that is missing or not expected.
 *
 * Layers: eth:DST,SRC vlan:ID ethertype:HEX arp:MAC,SENDER,TARGET ip:SRC,DST options fragment
 * udp:SRC,DST dhcp:MAC vxlan:VNI icmp:TYPE nd:TYPE[,TARGET] lladdr:TYPE,MAC nonce */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "base/addr.h"

enum { PLACES = 31, ANSWER = PLACES, PROBES = 4000, FRAME = 1024, TOKEN = 8, PASS_MS = 300 };
enum { LAYERS = 16, LAST_PASSES = 2, PROBES_AT_ONCE = 16 };

static struct place {
    char name[32];
    int namespace, packets;
    bool watched;
} places[PLACES];
static struct probe {
    char name[96];
    size_t from, bytes;
    uint32_t expected, optional, arrived; /* 1 << place, 1 << ANSWER */
    uint8_t frame[FRAME];
    struct ip tcp;
    uint16_t tcp_port;
    int connection;
} probes[PROBES];
static struct pollfd sockets[2 * PLACES];
static size_t place_of_socket[2 * PLACES], places_n, probes_n, sockets_n;
static uint8_t magic[TOKEN - 2] = {
    'p', 'r'}; /* and random bytes, against frames of an earlier run */

static void must(bool ok, const char *text)
{
    if (ok)
        return;
    printf("probes: %s: %s\n", text, strerror(errno));
    exit(1);
}

/* --- namespaces ------------------------------------------------------------------------------- */

static size_t place(const char *name)
{
    char path[64];
    for (size_t i = 0; i < places_n; i++)
        if (strcmp(places[i].name, name) == 0)
            return i;
    must(places_n < PLACES, "too many namespaces");
    struct place *p = &places[places_n];
    snprintf(p->name, sizeof(p->name), "%s", name);
    snprintf(path, sizeof(path), "/run/netns/%s", name);
    p->namespace = open(path, O_RDONLY);
    must(p->namespace >= 0, path);
    return places_n++;
}

static int socket_in(size_t at, int family, int type)
{
    must(setns(places[at].namespace, CLONE_NEWNET) == 0, "setns");
    int fd = socket(family, type | SOCK_NONBLOCK, 0);
    must(fd >= 0, "socket");
    return fd;
}

static void receive_on(int fd, size_t at, const void *address, socklen_t bytes)
{
    must(sockets_n < 2 * PLACES && bind(fd, address, bytes) == 0, places[at].name);
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &(int){4 << 20}, sizeof(int));
    place_of_socket[sockets_n] = at;
    sockets[sockets_n++] = (struct pollfd){.fd = fd, .events = POLLIN};
}

static void open_packets(size_t at)
{
    if (places[at].packets != 0)
        return;
    int fd = places[at].packets = socket_in(at, AF_PACKET, SOCK_RAW);
    struct sockaddr_ll eth0 = {AF_PACKET, htons(ETH_P_ALL), (int)if_nametoindex("eth0")};
    must(eth0.sll_ifindex != 0, "eth0");
    must(setsockopt(fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, &(int){1}, sizeof(int)) == 0, "eth0");
    receive_on(fd, at, &eth0, sizeof(eth0));
}

/* --- frames ----------------------------------------------------------------------------------- */

/* What a layer knows of those outside it, and tells them. */
struct context {
    uint16_t id;
    struct ip source, destination;
    unsigned protocol; /* of the layer that was built last: an EtherType or an IP protocol */
};

static void put16(uint8_t *p, size_t n)
{
    p[0] = (uint8_t)(n >> 8);
    p[1] = (uint8_t)n;
}

static void put_mac(uint8_t *p, const char *text)
{
    struct mac mac;
    must(mac_parse(text, &mac) == 0, text);
    memcpy(p, mac.b, sizeof(mac.b));
}

static struct ip ip_of(const char *text)
{
    struct ip ip;
    must(ip_parse(text, &ip) == 0, text);
    return ip;
}

static size_t sum(const uint8_t *p, size_t n)
{
    size_t total = 0;
    for (size_t i = 0; i < n; i++)
        total += (size_t)p[i] << (i % 2 ? 0 : 8);
    return total;
}

/* With a context, of its pseudo-header, too. */
static void put_checksum(uint8_t *p, size_t n, size_t at, const struct context *c)
{
    size_t total = sum(p, n);
    if (c != NULL)
        total += sum(c->source.b, 16) + sum(c->destination.b, 16) + c->protocol + n;
    while (total > 0xffff)
        total = (total & 0xffff) + (total >> 16);
    put16(p + at, total == 0xffff ? total : ~total);
}

static size_t build(char **layers, uint8_t *p, struct context *c);

/* Neighbour discovery has no room for a token, so the flow label has the probe's number, too. */
static size_t build_ip(char **inner, uint8_t *p, struct context *outer, struct context c)
{
    bool v4 = c.source.family == 4;
    size_t head = v4 ? 20 : 40, n = build(inner, p + head, &c), bytes = v4 ? 4 : 16;
    p[0] = v4 ? 0x45 : 0x60;
    p[1] = v4 ? 0 : 8 | (magic[2] & 7);
    put16(p + 2, v4 ? head + n : 0xe000U | c.id);
    put16(p + 4, v4 ? c.id : n);
    p[v4 ? 9 : 6] = (uint8_t)c.protocol;
    p[v4 ? 8 : 7] = 255;
    memcpy(p + head - 2 * bytes, c.source.b, bytes);
    memcpy(p + head - bytes, c.destination.b, bytes);
    if (v4)
        put_checksum(p, head, 10, NULL);
    outer->protocol = v4 ? ETH_P_IP : ETH_P_IPV6;
    return head + n;
}

static size_t build_icmp(char **inner, uint8_t *p, struct context *c, size_t head, bool token)
{
    size_t n = head + (token || *inner != NULL ? build(inner, p + head, c) : 0);
    c->protocol = c->source.family == 4 ? IPPROTO_ICMP : IPPROTO_ICMPV6;
    put_checksum(p, n, 2, c->source.family == 4 ? NULL : c);
    return n;
}

/* A header that names the protocol after it: in one byte at its beginning, or two at its end. */
static size_t build_chained(char **inner, uint8_t *p, struct context *c, size_t head, unsigned own)
{
    size_t n = build(inner, p + head, c);
    if (own < ETH_P_802_3_MIN)
        p[0] = (uint8_t)c->protocol;
    else
        put16(p + head - 2, c->protocol);
    c->protocol = own;
    return head + n;
}

/* Writes the layers and the token to zeroed memory, and returns their length. */
static size_t build(char **layers, uint8_t *p, struct context *c)
{
    char kind[16], a[64] = "", b[64] = "", d[64] = "";
    if (*layers == NULL) {
        memcpy(p, magic, sizeof(magic));
        put16(p + sizeof(magic), c->id);
        return TOKEN;
    }
    must(sscanf(*layers++, "%15[^:]:%63[^,],%63[^,],%63s", kind, a, b, d) >= 1, "a layer");
    size_t number = strtoul(a, NULL, 0), n = 0;
    if (strcmp(kind, "eth") == 0) {
        put_mac(p, a);
        put_mac(p + ETH_ALEN, b);
        n = build_chained(layers, p, c, ETH_HLEN, ETH_P_TEB);
    } else if (strcmp(kind, "vlan") == 0) {
        put16(p, number);
        n = build_chained(layers, p, c, 4, ETH_P_8021Q);
    } else if (strcmp(kind, "ethertype") == 0) {
        n = build(layers, p, c);
        c->protocol = (unsigned)number;
    } else if (strcmp(kind, "arp") == 0) {
        memcpy(p, (uint8_t[]){0, 1, 8, 0, 6, 4, 0, 1}, 8);
        put_mac(p + 8, a);
        memcpy(p + 14, ip_of(b).b, 4);
        memcpy(p + 24, ip_of(d).b, 4);
        n = 28 + build(layers, p + 28, c);
        c->protocol = ETH_P_ARP;
    } else if (strcmp(kind, "ip") == 0) {
        n = build_ip(layers, p, c, (struct context){c->id, ip_of(a), ip_of(b), 0});
    } else if (strcmp(kind, "options") == 0) {
        n = build_chained(layers, p, c, 8, IPPROTO_DSTOPTS);
    } else if (strcmp(kind, "fragment") == 0) { /* the only one of its packet */
        n = build_chained(layers, p, c, 8, IPPROTO_FRAGMENT);
    } else if (strcmp(kind, "udp") == 0) {
        n = 8 + build(layers, p + 8, c);
        put16(p, number);
        put16(p + 2, strtoul(b, NULL, 0));
        put16(p + 4, n);
        c->protocol = IPPROTO_UDP;
        put_checksum(p, n, 6, c);
    } else if (strcmp(kind, "dhcp") == 0) {
        put_mac(p + 28, a);
        n = 240 + build(layers, p + 240, c);
    } else if (strcmp(kind, "vxlan") == 0) {
        p[0] = 8;
        put16(p + 4, number >> 8);
        p[6] = (uint8_t)number;
        n = 8 + build(layers, p + 8, c);
    } else if (strcmp(kind, "icmp") == 0 || strcmp(kind, "nd") == 0) {
        p[0] = (uint8_t)number;
        if (b[0] != '\0')
            memcpy(p + 8, ip_of(b).b, 16);
        n = build_icmp(layers, p, c, b[0] != '\0' ? 24 : 8, kind[0] == 'i');
    } else {
        must(strcmp(kind, "lladdr") == 0 || strcmp(kind, "nonce") == 0, kind);
        p[0] = kind[0] == 'n' ? 14 : (uint8_t)number;
        p[1] = 1;
        put_mac(p + 2, kind[0] == 'n' ? "01:02:03:04:05:06" : b);
        n = 8 + (*layers != NULL ? build(layers, p + 8, c) : 0);
    }
    return n;
}

static void parse_probe(char *line)
{
    char where[128], from[32], rest[512], address[IP_TEXT], *layers[LAYERS + 1] = {0}, *at;
    struct probe *p = &probes[probes_n];
    must(probes_n < PROBES &&
             sscanf(line, " %127[^|]| %31s | %95[^|]| %511[^\n]", where, from, p->name, rest) == 4,
        line);
    p->name[strlen(p->name) - 1] = '\0';
    p->from = place(from);
    for (char *w = strtok_r(where, " -", &at); w != NULL; w = strtok_r(NULL, " -", &at)) {
        uint32_t *set = *w == '?' ? &p->optional : &p->expected;
        w += *w == '?';
        *set |= 1U << (strcmp(w, "answer") == 0 ? ANSWER : place(w));
    }
    if (sscanf(rest, "tcp:%45[^,],", address) == 1) {
        p->tcp = ip_of(address);
        p->tcp_port = (uint16_t)strtoul(strchr(rest, ',') + 1, NULL, 10);
    } else {
        for (size_t i = 0; i < LAYERS; i++)
            layers[i] = strtok_r(i == 0 ? rest : NULL, " ", &at);
        p->bytes = build(layers, p->frame, &(struct context){.id = (uint16_t)probes_n});
        open_packets(p->from);
    }
    probes_n++;
}

static void parse(char *line)
{
    char name[32], port[8];
    if (sscanf(line, " watch %31s", name) == 1) {
        places[place(name)].watched = true;
        open_packets(place(name));
    } else if (sscanf(line, " listen %31s %7s", name, port) == 2) {
        struct sockaddr_in6 any = {AF_INET6, htons((uint16_t)strtoul(port, NULL, 10))};
        receive_on(socket_in(place(name), AF_INET6, SOCK_DGRAM), place(name), &any, sizeof(any));
    } else if (line[strspn(line, " \n")] != '\0') {
        parse_probe(line);
    }
}

/* --- sending and receiving -------------------------------------------------------------------- */

static void try_connection(struct probe *p)
{
    struct sockaddr_in6 to = {AF_INET6, htons(p->tcp_port)}, peer;
    struct pollfd done = {.fd = p->connection, .events = POLLOUT};
    if (p->connection != 0 && poll(&done, 1, 0) == 0)
        return;
    if (p->connection != 0 &&
        getpeername(p->connection, (struct sockaddr *)&peer, &(socklen_t){sizeof(peer)}) == 0)
        p->arrived |= 1U << ANSWER;
    if (p->connection != 0)
        close(p->connection);
    p->connection = 0;
    if (p->arrived != 0)
        return;
    put16(to.sin6_addr.s6_addr + 10, 0xffff);
    memcpy(to.sin6_addr.s6_addr + (p->tcp.family == 4 ? 12 : 0), p->tcp.b, ip_bits(&p->tcp) / 8);
    p->connection = socket_in(p->from, AF_INET6, SOCK_STREAM);
    (void)connect(p->connection, (struct sockaddr *)&to, sizeof(to));
}

/* ICMP errors quote a probe, and are neither an arrival nor an answer. */
static void record(size_t at, bool is_frame, const uint8_t *p, size_t n)
{
    const uint8_t *token = memmem(p, n, magic, sizeof(magic));
    bool v4 = is_frame && n > 34 && p[12] == 0x08 && p[13] == 0 && p[23] == IPPROTO_ICMP;
    bool v6 = is_frame && n > 54 && p[12] == 0x86 && p[20] == IPPROTO_ICMPV6;
    bool labelled = is_frame && n > 54 && p[12] == 0x86 && p[15] == (8 | (magic[2] & 7)) &&
                    p[16] >> 4 == 0xe;
    size_t id = PROBES;
    if (token != NULL && token + TOKEN <= p + n)
        id = (size_t)(token[TOKEN - 2] << 8 | token[TOKEN - 1]);
    else if (labelled)
        id = (size_t)((p[16] & 0xf) << 8 | p[17]);
    if (id >= probes_n || (v4 && (p[34] == 3 || p[34] == 11)) || (v6 && p[54] < 128))
        return;
    if (token == NULL && (n != probes[id].bytes || memcmp(p, probes[id].frame, n) != 0))
        return; /* the label of another flow */
    if ((v4 && p[34] == 0) || (v6 && p[54] == 129))
        probes[id].arrived |= 1U << ANSWER;
    else if (!is_frame || (places[at].watched && at != probes[id].from))
        probes[id].arrived |= 1U << at;
}

static int64_t now_ms(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void receive_for(int ms)
{
    uint8_t in[2 * FRAME];
    for (int64_t end = now_ms() + ms; poll(sockets, sockets_n, ms > 0 ? ms : 0) > 0;
         ms = (int)(end - now_ms())) {
        for (size_t i = 0; i < sockets_n; i++) {
            size_t at = place_of_socket[i];
            for (ssize_t n; sockets[i].revents && (n = recv(sockets[i].fd, in, sizeof(in), 0)) > 0;)
                record(at, sockets[i].fd == places[at].packets, in, (size_t)n);
        }
    }
}

/* Returns whether all that is expected has arrived. */
static bool pass(void)
{
    bool complete = true;
    for (size_t i = 0; i < probes_n; i++) {
        if (probes[i].tcp.family != 0)
            try_connection(&probes[i]);
        else
            (void)send(places[probes[i].from].packets, probes[i].frame, probes[i].bytes, 0);
        if (i % PROBES_AT_ONCE == 0)
            receive_for(1);
    }
    receive_for(PASS_MS);
    for (size_t i = 0; i < probes_n; i++)
        complete &= (probes[i].expected & ~probes[i].arrived) == 0;
    return complete;
}

int main(int argc, char **argv)
{
    char line[1024];
    must(argc == 2 && getentropy(magic + 2, sizeof(magic) - 2) == 0, "usage: probes SECONDS");
    (void)setpriority(PRIO_PROCESS, 0, 19); /* ksoftirqd delivers a probe before the next is sent */
    (void)setrlimit(RLIMIT_NOFILE, &(struct rlimit){PROBES + 96, PROBES + 96});
    while (fgets(line, sizeof(line), stdin) != NULL)
        parse(line);
    must(probes_n > 0, "no probes");
    for (int64_t end = now_ms() + 1000 * strtol(argv[1], NULL, 10); !pass() && now_ms() < end;)
        continue;
    for (int i = 0; i < LAST_PASSES; i++)
        (void)pass();
    for (const struct probe *p = probes; p < probes + probes_n; p++)
        for (size_t at = 0; at <= ANSWER; at++)
            if ((p->expected ^ p->arrived) & ~p->optional & 1U << at)
                printf("%s, from %s: %s %s\n", p->name, places[p->from].name,
                    p->arrived & 1U << at ? "unexpected:" : "missing:",
                    at == ANSWER ? "answer" : places[at].name);
    return 0;
}
