/* packets.c: the time of one operation on a packet path, for bench/packets.
 *
 *     bench_packets [-n COUNT] [-p PORT] [-w WORKLOAD,...] LABEL,CLIENT,SERVER,ADDRESS...
 *
 * CLIENT and SERVER are named network namespaces, and the client connects to ADDRESS. One thread
 * owns the sockets of both, so a packet crosses all hosts within its system call. Each operation is
 * timed alone, and the paths take turns. The output is "LABEL WORKLOAD NANOSECONDS" with the
 * median, which interrupts and other processes do not move. A lost packet is an error. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "bench.h"

enum {
    SMALL_BYTES = 18,   /* a frame of 64 bytes with UDP and IPv4 */
    BULK_BYTES = 60000, /* one GSO packet */
    BUFFER_BYTES = 1 << 20,
    TIMEOUT_S = 3,
    WARM_UP_PAUSE_US = 20000,
    FLOWS = 5, /* a single one may collide in a hash table */
    OPERATIONS_PER_TURN = 20,
    COUNT_MAX = 1000000,
    PATHS_MAX = 8,
    WORD_BYTES = 64,
};

struct path {
    char label[WORD_BYTES];
    int client_namespace, server_namespace;
    struct sockaddr_storage destination, wildcard;
    int client, server, listener;
    int64_t *samples;
};

struct workload {
    const char *name;
    void (*open)(struct path *);
    void (*operate)(struct path *);
    int warm_up; /* operations */
};

static char payload[BULK_BYTES];

static void usage(void)
{
    fputs("usage: bench_packets [-n COUNT] [-p PORT] [-w WORKLOAD,...] "
          "LABEL,CLIENT,SERVER,ADDRESS...\n",
        stderr);
    exit(2);
}

static int64_t now_ns(void)
{
    struct timespec t;

    clock_gettime(CLOCK_MONOTONIC, &t);
    return (int64_t)t.tv_sec * 1000000000 + t.tv_nsec;
}

static void enter(int namespace)
{
    if (setns(namespace, CLONE_NEWNET) < 0)
        die("setns");
}

static void option_set(int fd, int level, int name, const void *value, socklen_t size)
{
    if (setsockopt(fd, level, name, value, size) < 0)
        die("setsockopt");
}

/* In a user namespace the size is limited by the host's sysctl. */
static void buffer_enlarge(int fd, int forced_option, int limited_option)
{
    static const int bytes = BUFFER_BYTES;

    if (setsockopt(fd, SOL_SOCKET, forced_option, &bytes, sizeof(bytes)) < 0)
        option_set(fd, SOL_SOCKET, limited_option, &bytes, sizeof(bytes));
}

static int socket_open(const struct path *p, int type)
{
    static const struct timeval timeout = {.tv_sec = TIMEOUT_S};
    static const int on = 1;
    int fd = socket(p->destination.ss_family, type, 0);

    if (fd < 0)
        die("socket");
    option_set(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    option_set(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
    option_set(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    buffer_enlarge(fd, SO_RCVBUFFORCE, SO_RCVBUF);
    buffer_enlarge(fd, SO_SNDBUFFORCE, SO_SNDBUF);
    if (type == SOCK_STREAM) {
        option_set(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
        /* Reno does not pace, so no timer sends a packet outside the system call. */
        option_set(fd, IPPROTO_TCP, TCP_CONGESTION, "reno", strlen("reno"));
    }
    return fd;
}

/* Returns in the client's namespace. */
static int server_open(const struct path *p, int type)
{
    enter(p->server_namespace);
    int fd = socket_open(p, type);
    if (bind(fd, (const struct sockaddr *)&p->wildcard, sizeof(p->wildcard)) < 0)
        die("bind");
    enter(p->client_namespace);
    return fd;
}

static int client_open(const struct path *p, int type)
{
    int fd = socket_open(p, type);

    if (connect(fd, (const struct sockaddr *)&p->destination, sizeof(p->destination)) < 0)
        die(p->label);
    return fd;
}

static void transfer(const struct path *p, int from, int to, size_t bytes)
{
    errno = ETIMEDOUT; /* for a partial transfer */
    if (send(from, payload, bytes, MSG_NOSIGNAL) != (ssize_t)bytes ||
        recv(to, payload, bytes, MSG_WAITALL) != (ssize_t)bytes)
        die(p->label);
}

static void udp_open(struct path *p)
{
    p->listener = -1;
    p->server = server_open(p, SOCK_DGRAM);
    p->client = client_open(p, SOCK_DGRAM);
}

/* One answer makes the flow established for connection tracking. */
static void udp_open_answered(struct path *p)
{
    struct sockaddr_storage from;
    socklen_t size = sizeof(from);

    udp_open(p);
    if (send(p->client, payload, SMALL_BYTES, 0) < 0 ||
        recvfrom(p->server, payload, SMALL_BYTES, 0, (struct sockaddr *)&from, &size) < 0 ||
        sendto(p->server, payload, SMALL_BYTES, 0, (struct sockaddr *)&from, size) < 0 ||
        recv(p->client, payload, SMALL_BYTES, 0) < 0)
        die(p->label);
}

static void tcp_connect(struct path *p)
{
    p->client = client_open(p, SOCK_STREAM);
    p->server = accept(p->listener, NULL, NULL);
    if (p->server < 0)
        die(p->label);
}

static void tcp_open(struct path *p)
{
    p->listener = server_open(p, SOCK_STREAM);
    if (listen(p->listener, SOMAXCONN) < 0)
        die("listen");
    tcp_connect(p);
}

static void path_close(struct path *p)
{
    close(p->client);
    close(p->server);
    if (p->listener >= 0)
        close(p->listener);
}

static void send_small(struct path *p)
{
    transfer(p, p->client, p->server, SMALL_BYTES);
}

static void send_bulk(struct path *p)
{
    transfer(p, p->client, p->server, BULK_BYTES);
}

static void request(struct path *p)
{
    transfer(p, p->client, p->server, SMALL_BYTES);
    transfer(p, p->server, p->client, SMALL_BYTES);
}

static void reconnect(struct path *p)
{
    close(p->client);
    close(p->server);
    tcp_connect(p);
    request(p);
}

static const struct workload workloads[] = {
    {"udp", udp_open_answered, send_small, 8},
    {"oneway", udp_open, send_small, 8},
    {"request", tcp_open, request, 8},
    {"bulk", tcp_open, send_bulk, 8},
    {"connect", tcp_open, reconnect, 1},
};

static void warm_up(struct path *paths, size_t paths_n, const struct workload *w)
{
    for (struct path *p = paths; p < paths + paths_n; p++) {
        enter(p->client_namespace);
        for (int i = 0; i < w->warm_up; i++)
            w->operate(p);
    }
}

/* Takes the samples from `first` to before `end` on one new flow of each path. */
static void flow_measure(
    struct path *paths, size_t paths_n, const struct workload *w, size_t first, size_t end)
{
    for (struct path *p = paths; p < paths + paths_n; p++)
        w->open(p);
    warm_up(paths, paths_n, w);
    usleep(WARM_UP_PAUSE_US); /* lets a daemon install the flows that it has seen */
    warm_up(paths, paths_n, w);
    for (size_t done = first; done < end; done += OPERATIONS_PER_TURN) {
        for (struct path *p = paths; p < paths + paths_n; p++) {
            enter(p->client_namespace);
            for (size_t i = done; i < done + OPERATIONS_PER_TURN && i < end; i++) {
                int64_t began = now_ns();
                w->operate(p);
                p->samples[i] = now_ns() - began;
            }
        }
    }
    for (struct path *p = paths; p < paths + paths_n; p++)
        path_close(p);
}

static void measure(struct path *paths, size_t paths_n, const struct workload *w, size_t count)
{
    size_t flows = count < FLOWS ? count : FLOWS;

    for (size_t i = 0; i < flows; i++)
        flow_measure(paths, paths_n, w, count * i / flows, count * (i + 1) / flows);
    for (struct path *p = paths; p < paths + paths_n; p++)
        printf("%s %s %.0f\n", p->label, w->name, percentile_ms(p->samples, count, 50) * 1e6);
}

static const struct workload *workload_find(const char *name)
{
    for (size_t i = 0; i < sizeof(workloads) / sizeof(workloads[0]); i++)
        if (strcmp(workloads[i].name, name) == 0)
            return &workloads[i];
    fprintf(stderr, "bench_packets: there is no workload %s\n", name);
    exit(2);
}

static int namespace_open(const char *name)
{
    char file[PATH_MAX];

    snprintf(file, sizeof(file), "/run/netns/%s", name);
    int fd = open(file, O_RDONLY);
    if (fd < 0)
        die(file);
    return fd;
}

/* Without a host, the wildcard address of the family. */
static struct sockaddr_storage address_parse(const char *host, const char *port, int family)
{
    const struct addrinfo hints = {
        .ai_family = family, .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV | AI_PASSIVE};
    struct sockaddr_storage address = {0};
    struct addrinfo *found;

    if (getaddrinfo(host, port, &hints, &found) != 0)
        usage();
    memcpy(&address, found->ai_addr, found->ai_addrlen);
    freeaddrinfo(found);
    return address;
}

static void path_parse(struct path *p, const char *text, const char *port, size_t count)
{
    char client[WORD_BYTES], server[WORD_BYTES], address[WORD_BYTES];

    if (sscanf(text, "%63[^,],%63[^,],%63[^,],%63s", p->label, client, server, address) != 4)
        usage();
    p->client_namespace = namespace_open(client);
    p->server_namespace = namespace_open(server);
    p->destination = address_parse(address, port, AF_UNSPEC);
    p->wildcard = address_parse(NULL, port, p->destination.ss_family);
    p->samples = calloc(count, sizeof(p->samples[0]));
    if (!p->samples)
        die("calloc");
}

static size_t count_parse(const char *text)
{
    char *end;
    unsigned long count = strtoul(text, &end, 10);

    if (*end || count == 0 || count > COUNT_MAX)
        usage();
    return count;
}

static void stay_on_this_cpu(void)
{
    int cpu = sched_getcpu();
    cpu_set_t set;

    if (cpu < 0)
        die("sched_getcpu");
    CPU_ZERO(&set);
    CPU_SET((size_t)cpu, &set);
    if (sched_setaffinity(0, sizeof(set), &set) < 0)
        die("sched_setaffinity");
}

int main(int argc, char **argv)
{
    static struct path paths[PATHS_MAX];
    char default_names[] = "request", *names = default_names;
    const char *port = "5201";
    size_t count = 1, paths_n = 0;

    for (int option; (option = getopt(argc, argv, "n:p:w:")) != -1;) {
        if (option == 'n')
            count = count_parse(optarg);
        else if (option == 'p')
            port = optarg;
        else if (option == 'w')
            names = optarg;
        else
            usage();
    }
    if (optind == argc || argc - optind > PATHS_MAX)
        usage();
    while (optind < argc)
        path_parse(&paths[paths_n++], argv[optind++], port, count);
    stay_on_this_cpu();
    while (names)
        measure(paths, paths_n, workload_find(strsep(&names, ",")), count);
    return 0;
}
