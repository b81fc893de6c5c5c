/* large_rig.c: starts the kards, runs karctl, and times their answers meanwhile. */
#include "large_rig.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/time.h"
#include "bench.h"
#include "large_past.h"

enum { ASK_EVERY_US = 2000, STATUS_EVERY = 20, COMPACT_WAIT_S = 60, WORDS_MAX = 16 };

#define SOCKET_OF(node) PATH_OF(node, "run/kard/kard.sock")

static char *lab;
static pid_t pids[RIG_NODES + 1]; /* by the node's number; 0: it does not run */
static const char *queued_method;
static struct rig_waits waits;

double now_s(void)
{
    return (double)clock_monotonic_ns() / 1e9;
}

void keep_worst(double *worst, double x)
{
    if (x > *worst)
        *worst = x;
}

/* --- kard --- */

char *rig_path(int node, const char *below, char ret[64])
{
    snprintf(ret, 64, "n%d/%s", node, below);
    return ret;
}

void rig_start(int node)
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

static void stop(int node)
{
    if (pids[node])
        reap(pids[node]);
    pids[node] = 0;
}

void rig_signal(int node, int signal)
{
    kill(pids[node], signal);
}

void rig_kill(int node)
{
    rig_signal(node, SIGKILL);
    stop(node);
}

double rig_memory_mib(int node, const char *field)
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

/* --- asking --- */

static int reach(int node)
{
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    snprintf(at.sun_path, sizeof(at.sun_path), "%s", SOCKET_OF(node));
    for (int tries = 0; connect(fd, (struct sockaddr *)&at, sizeof(at)) < 0; usleep(ASK_EVERY_US))
        if (++tries == 1000) /* the socket exists a moment before kard listens */
            die(at.sun_path);
    return fd;
}

static void request(int fd, const char *method)
{
    dprintf(fd, "{\"id\": 1, \"method\": \"%s\"}\n", method);
}

/* Reads the whole answer. false: it is no result. */
static bool receive(int fd)
{
    static const char result[] = "{\"id\":1,\"result\":";
    char answer[64 * 1024];
    ssize_t n = read(fd, answer, sizeof(answer));
    bool is_result = n >= (ssize_t)strlen(result) && memcmp(answer, result, strlen(result)) == 0;
    while (n > 0 && answer[n - 1] != '\n')
        n = read(fd, answer, sizeof(answer));
    return is_result && n > 0;
}

static bool ask(int fd, const char *method)
{
    request(fd, method);
    return receive(fd);
}

static double cpu_ms(int node)
{
    clockid_t clock;
    struct timespec t;
    if (clock_getcpuclockid(pids[node], &clock) != 0 || clock_gettime(clock, &t) < 0)
        die("the processor time of a kard");
    return (double)t.tv_sec * 1e3 + (double)t.tv_nsec / 1e6;
}

/* Keeps one request outstanding. *sent_s is 0 while there is none. */
static void follow_queued(int fd, double *sent_s, bool sends)
{
    if (*sent_s > 0)
        keep_worst(&waits.queued_ms, (now_s() - *sent_s) * 1000);
    if (*sent_s > 0 && poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, 0) == 1) {
        if (!receive(fd))
            die(queued_method);
        *sent_s = 0;
    } else if (*sent_s == 0 && sends) {
        *sent_s = now_s();
        request(fd, queued_method);
    }
}

void rig_queue(const char *method)
{
    queued_method = method;
}

struct rig_waits rig_waits(void)
{
    return waits;
}

/* Until the process ends. */
static double longest_wait_ms(int node, pid_t pid, const char *what, int also)
{
    int status = -1, fds[RIG_NODES], n = 0;
    int queued = queued_method ? reach(node) : -1;
    double held_ms = 0, sent_s = 0;
    waits = (struct rig_waits){0};
    for (int i = node; i <= RIG_NODES && pids[i]; i++)
        fds[n++] = reach(i);
    for (int turn = 1; waitpid(pid, &status, WNOHANG) == 0; turn++, usleep(ASK_EVERY_US)) {
        for (int i = 0; i < n; i++) {
            double from = now_s(), from_cpu_ms = cpu_ms(node + i);
            if (!ask(fds[i], turn % STATUS_EVERY ? "agent.info" : "status"))
                die("a kard does not answer");
            keep_worst(&held_ms, (now_s() - from) * 1000);
            keep_worst(&waits.cpu_ms, cpu_ms(node + i) - from_cpu_ms);
        }
        if (queued >= 0)
            follow_queued(queued, &sent_s, turn % STATUS_EVERY == 1);
    }
    spawn_forget(pid);
    if (queued >= 0)
        close(queued);
    while (n > 0)
        close(fds[--n]);
    if (status != 0 && !(WIFEXITED(status) && WEXITSTATUS(status) == also)) {
        fprintf(stderr, "%s: %s failed on n%d: see %s/out\n", program_invocation_short_name, what,
            node, lab);
        exit(2);
    }
    return held_ms;
}

double rig_karctl(int node, const char *const *words, int also)
{
    const char *argv[WORDS_MAX] = {KARCTL, "--socket", SOCKET_OF(node)};
    for (size_t i = 0; words[i] && i + 4 < WORDS_MAX; i++)
        argv[i + 3] = words[i];
    close(reach(node));
    return longest_wait_ms(node, spawn_to(argv, "out"), words[0], also);
}

double rig_call(int node, const char *method)
{
    int fd = reach(node);
    pid_t pid = fork();
    if (pid < 0)
        die("fork");
    if (pid == 0)
        _exit(ask(fd, method) ? 0 : 1);
    close(fd);
    return longest_wait_ms(node, pid, method, 0);
}

double rig_idle(int node, unsigned seconds)
{
    char text[16];
    snprintf(text, sizeof(text), "%u", seconds);
    return longest_wait_ms(node, spawn((const char *[]){"sleep", text, NULL}), "sleep", 0);
}

size_t rig_lines(const char *prefix, char ret_rest[RIG_LINE])
{
    char line[RIG_LINE];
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

/* --- the lab --- */

/* 0 until n1 has compacted. */
static size_t snapshot_bytes(void)
{
    char rest[RIG_LINE];
    KARCTL_ON(1, "status", "-o", "yaml");
    bool idle = rig_lines("  state: idle", rest) && rig_lines("  snapshot_bytes:", rest);
    return idle ? strtoul(rest, NULL, 10) : 0;
}

size_t rig_open(bool snapshot, size_t objects_per_change)
{
    const char *store = PATH_OF(1, "var/lib/kard");
    lab = mem_strdup("/tmp/kar-bench-large-XXXXXX");
    if (!mkdtemp(lab) || chdir(lab) < 0)
        die(lab);
    rig_start(1);
    KARCTL_ON(1, "init");
    KARCTL_ON(1, "cluster", "set", "--switches-per-node-max", "200");
    stop(1);
    if (!snapshot)
        return past_write(store, objects_per_change);
    size_t bytes;
    past_write_old(store, objects_per_change);
    rig_start(1);
    for (int waited_s = 0; (bytes = snapshot_bytes()) == 0; sleep(1)) {
        errno = ETIMEDOUT;
        if (++waited_s == COMPACT_WAIT_S)
            die("compaction");
    }
    stop(1);
    past_write_hosts(store);
    return bytes;
}

void rig_close(void)
{
    for (int node = 1; node <= RIG_NODES; node++)
        stop(node);
    run((const char *[]){"rm", "-rf", lab, NULL});
    free(lab);
}
