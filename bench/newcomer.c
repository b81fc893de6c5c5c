/* newcomer.c: how long a new node takes to get 100,000 objects, and how much memory.
 *
 *   bench_newcomer [changes|snapshot OBJECTS-PER-CHANGE…]…
 *
 * n1 holds the history (newcomer_past.c). n2, n3 and n4 join one after the other, so they have one,
 * two and three nodes to pull from. A row shows the worst of the three:
 *
 *   join     from the start of `karctl join` until `karctl port show` has shown the last object
 *   floor    as many bytes sent over TCP, written to a file and synced
 *   verify   libsodium alone, for one signature a change
 *   memory   peak resident set (VmHWM: heap, code, mapped store) less VmRSS of the idle kard
 *   held     the longest wait for an answer meanwhile: agent.info every 2 ms, at times status
 *   start    it is then killed, and started while the others are frozen; it must have all objects
 *
 * Real processes on loopback, in a network namespace. Exits with 1 when a limit is missed. */
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "bench.h"
#include "intent/change.h"
#include "newcomer_past.h"

enum {
    NODES = 4,
    ASK_EVERY_US = 2000,
    STATUS_EVERY = 20,
    COMPACT_WAIT_S = 60,
    JOIN_MAX_S = 5,
    MEMORY_MAX_MIB = 64,
    HELD_MAX_MS = 50
};

struct figures {
    double join_s, memory_mib, held_ms, start_s;
};

static pid_t pids[NODES + 1]; /* by the node's number */

/* The working directory is the lab. */
#define PATH_OF(node, below) path_of(node, below, (char[64]){0})
#define SOCKET_OF(node) PATH_OF(node, "run/kard/kard.sock")
static char *path_of(int node, const char *below, char ret[64])
{
    snprintf(ret, 64, "n%d/%s", node, below);
    return ret;
}

static double now_s(void)
{
    return (double)clock_monotonic_ns() / 1e9;
}

static void keep_worst(double *worst, double x)
{
    if (x > *worst)
        *worst = x;
}

/* --- kard and karctl --- */

static void kard_start(int node)
{
    char *config = mem_printf("node: n%d\nlisten: [127.0.0.%d]\n", node, node + 10);
    run((const char *[]){"mkdir", "-p", PATH_OF(node, "etc/kard"), NULL});
    write_text(PATH_OF(node, "etc/kard/kard.yaml"), config);
    unlink(SOCKET_OF(node));
    pids[node] = spawn_to(
        (const char *[]){KARD, "--root", PATH_OF(node, ""), NULL}, PATH_OF(node, "log"));
    await_socket(pids[node], SOCKET_OF(node));
    free(config);
}

static double memory_mib(int node, const char *field)
{
    char line[256], *path = mem_printf("/proc/%d/status", pids[node]);
    FILE *f = fopen(path, "r");
    do {
        if (!f || !fgets(line, sizeof(line), f))
            die(path);
    } while (strncmp(line, field, strlen(field)) != 0);
    fclose(f);
    free(path);
    return strtod(line + strlen(field), NULL) / 1024;
}

static double round_trip_ms(int fd, const char *method)
{
    char answer[4096];
    double from = now_s();
    ssize_t n = dprintf(fd, "{\"id\": 1, \"method\": \"%s\"}\n", method);
    while (n > 0 && (n = read(fd, answer, sizeof(answer))) > 0)
        if (answer[n - 1] == '\n')
            return (now_s() - from) * 1000;
    die(method);
}

/* Runs karctl, its output into the file "out". Returns the longest that the loop was held. */
#define KARCTL_ON(node, ...) \
    karctl(node, (const char *[]){KARCTL, "--socket", SOCKET_OF(node), __VA_ARGS__, NULL})
static double karctl(int node, const char *const *argv)
{
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    int status = -1, fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    double held_ms = 0;
    snprintf(at.sun_path, sizeof(at.sun_path), "%s", SOCKET_OF(node));
    for (int tries = 0; connect(fd, (struct sockaddr *)&at, sizeof(at)) < 0; usleep(ASK_EVERY_US))
        if (++tries == 1000) /* the socket exists a moment before kard listens */
            die(at.sun_path);
    pid_t pid = spawn_to(argv, "out");
    for (int n = 0; waitpid(pid, &status, WNOHANG) == 0; usleep(ASK_EVERY_US))
        keep_worst(&held_ms, round_trip_ms(fd, ++n % STATUS_EVERY ? "agent.info" : "status"));
    spawn_forget(pid);
    close(fd);
    if (status != 0) {
        fprintf(stderr, "bench_newcomer: karctl %s failed on n%d: see %s/out\n", argv[3], node,
            getcwd((char[256]){0}, 256));
        exit(2);
    }
    return held_ms;
}

/* How many lines of karctl's output begin so; the rest of the last one goes to ret_rest. */
static size_t lines_out(const char *prefix, char ret_rest[1024])
{
    char line[1024];
    size_t n = 0;
    FILE *f = fopen("out", "r");
    if (!f)
        die("out");
    while (fgets(line, sizeof(line), f)) {
        if (strncmp(line, prefix, strlen(prefix)) != 0)
            continue;
        line[strcspn(line, "\n")] = '\0';
        snprintf(ret_rest, sizeof(line), "%s", line + strlen(prefix));
        n++;
    }
    fclose(f);
    return n;
}

/* --- the floor --- */

static double signatures_s(size_t n)
{
    enum { SAMPLES = 2000 };
    struct key_public pub;
    struct key_secret sec;
    uint8_t header[140] = {0}, signature[SIGNATURE_BYTES];
    crypto_keypair(&pub, &sec);
    crypto_sign_message(&sec, header, sizeof(header), signature);
    double from = now_s();
    for (int i = 0; i < SAMPLES; i++)
        if (!crypto_verify(&pub, header, sizeof(header), signature))
            die("signature");
    return (now_s() - from) / SAMPLES * (double)n;
}

static void copy_bytes(int from, int to, size_t bytes)
{
    static char piece[256 * 1024];
    while (bytes > 0) {
        ssize_t n = read(from, piece, bytes < sizeof(piece) ? bytes : sizeof(piece));
        if (n <= 0 || write(to, piece, (size_t)n) != n)
            die("floor");
        bytes -= (size_t)n;
    }
}

static double floor_s(size_t bytes)
{
    struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct sockaddr *to = (struct sockaddr *)&at;
    socklen_t n = sizeof(at);
    int listener = socket(AF_INET, SOCK_STREAM, 0), out = socket(AF_INET, SOCK_STREAM, 0);
    int store = open(PATH_OF(1, "var/lib/kard/kard.mdb"), O_RDONLY), copy = creat("floor", 0600);
    if (listener < 0 || out < 0 || store < 0 || copy < 0 || bind(listener, to, n) < 0 ||
        listen(listener, 1) < 0 || getsockname(listener, to, &n) < 0 || connect(out, to, n) < 0)
        die("floor");
    int in = accept(listener, NULL, NULL);
    pid_t sender = fork();
    if (in < 0 || sender < 0)
        die("floor");
    if (sender == 0) {
        copy_bytes(store, out, bytes);
        _exit(0);
    }
    double from = now_s();
    copy_bytes(in, copy, bytes);
    if (fdatasync(copy) < 0)
        die("floor");
    double took = now_s() - from;
    waitpid(sender, NULL, 0);
    const int fds[] = {listener, out, in, store, copy};
    for (size_t i = 0; i < ARRAY_LEN(fds); i++)
        close(fds[i]);
    return took;
}

/* --- a row --- */

static void check_durable(int node, struct figures *worst)
{
    char line[1024];
    kill(pids[node], SIGKILL);
    reap(pids[node]);
    for (int other = 1; other < node; other++)
        kill(pids[other], SIGSTOP);
    double from = now_s();
    kard_start(node);
    keep_worst(&worst->start_s, now_s() - from);
    KARCTL_ON(node, "export");
    for (int other = 1; other < node; other++)
        kill(pids[other], SIGCONT);
    size_t n = lines_out("kind:", line) - lines_out("kind: node", line) -
               lines_out("kind: cluster", line);
    if (n != PAST_OBJECTS) {
        fprintf(stderr, "bench_newcomer: n%d has stored only %zu objects\n", node, n);
        exit(1);
    }
}

static void join(int node, struct figures *worst)
{
    char token[1024];
    kard_start(node);
    KARCTL_ON(1, "token", "create", "-o", "name");
    lines_out("", token);
    sleep(1); /* the others find each other again */
    double idle_mib = memory_mib(node, "VmRSS:"), from = now_s();
    keep_worst(&worst->held_ms, KARCTL_ON(node, "join", token));
    keep_worst(&worst->held_ms, KARCTL_ON(node, "port", "show", PAST_LAST_PORT));
    keep_worst(&worst->join_s, now_s() - from);
    keep_worst(&worst->memory_mib, memory_mib(node, "VmHWM:") - idle_mib);
    check_durable(node, worst);
}

/* 0 until n1 has compacted. */
static size_t snapshot_bytes(void)
{
    char rest[1024];
    KARCTL_ON(1, "status", "-o", "yaml");
    bool idle = lines_out("  state: idle", rest) && lines_out("  snapshot_bytes:", rest);
    return idle ? strtoul(rest, NULL, 10) : 0;
}

/* Leaves n1 stopped. Returns the bytes of its history. */
static size_t found(bool snapshot, size_t per_change)
{
    const char *store = PATH_OF(1, "var/lib/kard");
    kard_start(1);
    KARCTL_ON(1, "init");
    KARCTL_ON(1, "cluster", "set", "--switches-per-node-max", "200");
    reap(pids[1]);
    if (!snapshot)
        return past_write(store, per_change);
    size_t bytes;
    past_write_old(store, per_change);
    kard_start(1);
    for (int waited_s = 0; (bytes = snapshot_bytes()) == 0; sleep(1)) {
        errno = ETIMEDOUT;
        if (++waited_s == COMPACT_WAIT_S)
            die("compaction");
    }
    reap(pids[1]);
    past_write_hosts(store);
    return bytes;
}

static bool row(bool snapshot, size_t per_change)
{
    char lab[] = "/tmp/kar-bench-newcomer-XXXXXX";
    struct figures f = {0};
    if (!mkdtemp(lab) || chdir(lab) < 0)
        die(lab);
    size_t bytes = found(snapshot, per_change);
    double floor = floor_s(bytes), verify = snapshot ? 0 : signatures_s(PAST_OBJECTS / per_change);
    kard_start(1);
    for (int node = 2; node <= NODES; node++)
        join(node, &f);
    for (int node = 1; node <= NODES; node++)
        reap(pids[node]);
    run((const char *[]){"rm", "-rf", lab, NULL});
    bool kept = f.join_s <= JOIN_MAX_S && f.memory_mib <= MEMORY_MAX_MIB &&
                f.held_ms <= HELD_MAX_MS;
    printf("%-8s %10zu %6.1f %7.2f %8.3f %6.0f %9.2f %11.1f %8.0f %8.2f%s\n",
        snapshot ? "snapshot" : "changes", per_change, (double)bytes / 1e6, f.join_s, floor,
        f.join_s / floor, verify, f.memory_mib, f.held_ms, f.start_s, kept ? "" : "  MISSED");
    return kept;
}

int main(int argc, char **argv)
{
    static const char *const usual[] = {
        "changes", "20000", "1000", "10", "1", "snapshot", "20000", "10", "1", NULL};
    bool kept = true, snapshot = false;
    if (crypto_init() < 0)
        die("libsodium");
    setlinebuf(stdout);
    enter_namespace();
    printf("a newcomer takes %d objects; limits: join %d s, memory %d MiB, held %d ms\n",
        PAST_OBJECTS, JOIN_MAX_S, MEMORY_MAX_MIB, HELD_MAX_MS);
    printf("         per change     MB  join s  floor s  ratio  verify s  memory MiB  held ms  "
           "start s\n");
    for (const char *const *w = argc > 1 ? (const char *const *)argv + 1 : usual; *w; w++) {
        size_t per_change = strtoul(*w, NULL, 10);
        if (strcmp(*w, "snapshot") == 0 || strcmp(*w, "changes") == 0) {
            snapshot = strcmp(*w, "snapshot") == 0;
        } else if (per_change >= 1 && per_change <= CHANGE_OPS_MAX) {
            kept &= row(snapshot, per_change);
        } else {
            fprintf(stderr, "usage: bench_newcomer [changes|snapshot 1-%d…]…\n", CHANGE_OPS_MAX);
            return 2;
        }
    }
    return kept ? 0 : 1;
}
