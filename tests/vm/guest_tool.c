/* guest_tool.c: traffic for tests with QEMU guests. guests.sh links it statically, so the same
 * program runs in a guest and beside it. */
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { CHUNK_BYTES = 32768, UNREAD_BYTES = 4 * CHUNK_BYTES };

static volatile sig_atomic_t ending;

static long must(long result, const char *call)
{
    if (result < 0)
        err(1, "%s", call);
    return result;
}

static long number(const char *text)
{
    return strtol(text, NULL, 10);
}

static void set_option(int fd, int name, int value)
{
    must(setsockopt(fd, SOL_SOCKET, name, &value, sizeof(value)), "setsockopt");
}

static struct sockaddr_in endpoint(const char *address, const char *port)
{
    return (struct sockaddr_in){AF_INET, htons((uint16_t)number(port)), {inet_addr(address)}};
}

/* Every word of the stream differs from all others, so data from another position is wrong too. */
static void fill(uint64_t *chunk, uint64_t position)
{
    for (size_t i = 0; i < CHUNK_BYTES / sizeof(*chunk); i++)
        chunk[i] = (position + i * sizeof(*chunk) + 1) * UINT64_C(0x9e3779b97f4a7c15);
}

static void on_sigterm(int signal_number)
{
    ending = signal_number;
}

/* send ADDRESS PORT BYTES_PER_SECOND: until SIGTERM. Prints the number of bytes. */
static void stream_send(char **args)
{
    static uint64_t chunk[CHUNK_BYTES / sizeof(uint64_t)];
    struct sockaddr_in to = endpoint(args[0], args[1]);
    uint64_t sent = 0;
    int fd;
    signal(SIGTERM, on_sigterm);
    for (;; usleep(100000)) {
        fd = (int)must(socket(AF_INET, SOCK_STREAM, 0), "socket");
        if (connect(fd, (struct sockaddr *)&to, sizeof(to)) == 0)
            break;
        if (ending)
            err(1, "connect");
        close(fd);
    }
    set_option(fd, SO_SNDBUF, UNREAD_BYTES);
    for (; !ending; sent += CHUNK_BYTES) {
        fill(chunk, sent);
        for (long done = 0; done < CHUNK_BYTES;)
            done += must(
                send(fd, (char *)chunk + done, (size_t)(CHUNK_BYTES - done), MSG_NOSIGNAL), "send");
        usleep((useconds_t)(CHUNK_BYTES * INT64_C(1000000) / number(args[2])));
    }
    printf("%" PRIu64 "\n", sent);
}

static void report(const char *path, uint64_t bytes, uint64_t wrong)
{
    char next[64];
    snprintf(next, sizeof(next), "%s.new", path);
    int fd = (int)must(creat(next, 0644), next);
    dprintf(fd, "%" PRIu64 " bytes, %" PRIu64 " wrong\n", bytes, wrong);
    close(fd);
    must(rename(next, path), path);
}

/* receive PORT: verifies one stream, and prints "N bytes, N wrong" at its end. /tmp/stream.PORT has
 * that line so far. The newest bytes are left unread in the buffers that the switch wrote, so that
 * a migration which fails to copy those is always noticed. */
static void stream_receive(char **args)
{
    static uint64_t chunk[CHUNK_BYTES / sizeof(uint64_t)], expected[CHUNK_BYTES / sizeof(uint64_t)];
    struct sockaddr_in at = endpoint("0.0.0.0", args[0]);
    int listener = (int)must(socket(AF_INET, SOCK_STREAM, 0), "socket");
    uint64_t bytes = 0, wrong = 0;
    char path[32];
    snprintf(path, sizeof(path), "/tmp/stream.%s", args[0]);
    report(path, bytes, wrong);
    set_option(listener, SO_REUSEADDR, 1);
    set_option(listener, SO_RCVBUFFORCE, 16 * UNREAD_BYTES);
    must(bind(listener, (struct sockaddr *)&at, sizeof(at)), "bind");
    must(listen(listener, 1), "listen");
    int fd = (int)must(accept(listener, NULL, NULL), "accept");
    set_option(fd, SO_RCVLOWAT, UNREAD_BYTES + CHUNK_BYTES);
    for (long n = 1; n;) {
        must(poll(&(struct pollfd){fd, POLLIN}, 1, -1), "poll");
        n = must(recv(fd, chunk, CHUNK_BYTES, MSG_WAITALL), "recv");
        fill(expected, bytes);
        if (memcmp(chunk, expected, (size_t)n) != 0)
            for (long i = 0; i < n; i++)
                wrong += ((uint8_t *)chunk)[i] != ((uint8_t *)expected)[i];
        report(path, bytes += (uint64_t)n, wrong);
    }
    printf("%" PRIu64 " bytes, %" PRIu64 " wrong\n", bytes, wrong);
}

/* burst ADDRESS COUNT: datagrams, without waiting for the NIC. */
static void burst(char **args)
{
    struct sockaddr_in to = endpoint(args[0], "9");
    int fd = (int)must(socket(AF_INET, SOCK_DGRAM, 0), "socket");
    set_option(fd, SO_SNDBUFFORCE, 4 << 20);
    for (long i = number(args[1]); i > 0; i--)
        must(sendto(fd, "x", 1, MSG_DONTWAIT, (struct sockaddr *)&to, sizeof(to)), "sendto");
}

/* announcements: prints "RARP MAC" or "ARP MAC" for each RARP request and gratuitous ARP. */
static void announcements(char **args)
{
    enum { SENDER_IP = 28, TARGET_IP = 38 };
    int fd = (int)must(socket(AF_PACKET, SOCK_RAW, htons(ETH_P_ALL)), "socket");
    uint8_t f[TARGET_IP + 4];
    (void)args;
    set_option(fd, SO_RCVBUFFORCE, 4 << 20);
    for (;;) {
        if (must(recv(fd, f, sizeof(f), 0), "recv") < (long)sizeof(f))
            continue;
        int type = f[12] << 8 | f[13];
        if (type == ETH_P_RARP ||
            (type == ETH_P_ARP && memcmp(f + SENDER_IP, f + TARGET_IP, 4) == 0))
            dprintf(STDOUT_FILENO, "%s %02x:%02x:%02x:%02x:%02x:%02x\n",
                type == ETH_P_RARP ? "RARP" : "ARP", f[6], f[7], f[8], f[9], f[10], f[11]);
    }
}

/* xdp INTERFACE: attaches a program that passes everything. A child process keeps it attached. */
static void xdp(char **args)
{
    static const struct bpf_insn pass[] = {
        {.code = BPF_ALU64 | BPF_MOV | BPF_K, .imm = XDP_PASS}, {.code = BPF_JMP | BPF_EXIT}};
    static union bpf_attr load, link;
    load.prog_type = BPF_PROG_TYPE_XDP;
    load.insn_cnt = 2;
    load.insns = (uintptr_t)pass;
    load.license = (uintptr_t) "";
    link.link_create.prog_fd = (uint32_t)must(
        syscall(SYS_bpf, BPF_PROG_LOAD, &load, sizeof(load)), "load");
    link.link_create.target_ifindex = if_nametoindex(args[0]);
    link.link_create.attach_type = BPF_XDP;
    must(syscall(SYS_bpf, BPF_LINK_CREATE, &link, sizeof(link)), "attach");
    if (must(fork(), "fork") == 0)
        pause();
}

int main(int argc, char **argv)
{
    static const struct {
        const char *name;
        int arguments;
        void (*run)(char **args);
    } commands[] = {{"send", 3, stream_send}, {"receive", 1, stream_receive}, {"burst", 2, burst},
        {"announcements", 0, announcements}, {"xdp", 1, xdp}};
    for (size_t i = 0; i < sizeof(commands) / sizeof(*commands); i++)
        if (argc == 2 + commands[i].arguments && strcmp(argv[1], commands[i].name) == 0) {
            commands[i].run(argv + 2);
            return 0;
        }
    errx(2, "unknown command; see tests/vm/guest_tool.c");
}
