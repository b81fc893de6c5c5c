/* newcomer.c: how long a new node takes to get 100,000 objects, and how much memory.
 *
 *   bench_newcomer [changes|snapshot OBJECTS-PER-CHANGE…]…
 *
 * n1 holds the history (large_past.c). n2, n3 and n4 join one after the other, so they have one,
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
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "bench.h"
#include "intent/history/change.h"
#include "large_past.h"
#include "large_rig.h"

enum { JOIN_MAX_S = 5, MEMORY_MAX_MIB = 64 };

struct figures {
    double join_s, memory_mib, held_ms, start_s;
};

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
    char line[RIG_LINE];
    rig_kill(node);
    for (int other = 1; other < node; other++)
        rig_signal(other, SIGSTOP);
    double from = now_s();
    rig_start(node);
    keep_worst(&worst->start_s, now_s() - from);
    KARCTL_ON(node, "export");
    for (int other = 1; other < node; other++)
        rig_signal(other, SIGCONT);
    size_t n = rig_lines("kind:", line) - rig_lines("kind: node", line) -
               rig_lines("kind: cluster", line);
    if (n != PAST_OBJECTS) {
        fprintf(stderr, "bench_newcomer: n%d has stored only %zu objects\n", node, n);
        exit(1);
    }
}

static void join(int node, struct figures *worst)
{
    char token[RIG_LINE];
    rig_start(node);
    KARCTL_ON(1, "token", "create", "-o", "name");
    rig_lines("", token);
    sleep(1); /* the others find each other again */
    double idle_mib = rig_memory_mib(node, "VmRSS:"), from = now_s();
    keep_worst(&worst->held_ms, KARCTL_ON(node, "join", token));
    keep_worst(&worst->held_ms, KARCTL_ON(node, "port", "show", PAST_LAST_PORT));
    keep_worst(&worst->join_s, now_s() - from);
    keep_worst(&worst->memory_mib, rig_memory_mib(node, "VmHWM:") - idle_mib);
    check_durable(node, worst);
}

static bool row(bool snapshot, size_t per_change)
{
    struct figures f = {0};
    size_t bytes = rig_open(snapshot, per_change);
    double floor = floor_s(bytes), verify = snapshot ? 0 : signatures_s(PAST_OBJECTS / per_change);
    rig_start(1);
    for (int node = 2; node <= RIG_NODES; node++)
        join(node, &f);
    rig_close();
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
