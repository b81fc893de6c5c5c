/* compaction.c: a store that had a million changes, beside one that only ever had their result.
 *
 *   bench_compaction [CHANGES [OBJECTS]]
 *
 * old_history.c writes the changes; a real kard reads and compacts them. The objects stand on a
 * node that is no member, so the kernel plays no part. `held` is the longest wait for agent.info,
 * which is asked every 2 ms while kard compacts. Exits with 1 when a limit is missed. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/time.h"
#include "bench.h"
#include "schema/value.h"

enum { ASK_EVERY_US = 2000, STATUS_EVERY = 50, HELD_MAX_MS = 50, WAIT_MAX_MS = 600000, TRIM_S = 6 };
static const double SIZE_MAX_RATIO = 1.25;

/* The working directory is kard's root. */
#define SOCKET "run/kard/kard.sock"
#define KARCTL_TO(...) run((const char *[]){KARCTL, "--socket", SOCKET, __VA_ARGS__, NULL})

struct kard {
    pid_t pid;
    FILE *api;
    time_ms start_ms;
};

/* The whole answer, which is the caller's. */
static struct value *ask(const struct kard *k, const char *method)
{
    struct value *v;
    char *line = NULL;
    size_t room = 0;
    dprintf(fileno(k->api), "{\"id\": 1, \"method\": \"%s\"}\n", method);
    ssize_t n = getline(&line, &room, k->api);
    if (n <= 0 || value_from_json(line, (size_t)n, &v, NULL) < 0)
        die(method);
    free(line);
    return v;
}

static struct kard start(void)
{
    const struct sockaddr_un at = {.sun_family = AF_UNIX, .sun_path = SOCKET};
    time_ms from = clock_monotonic();
    struct kard k = {.pid = spawn_to((const char *[]){KARD, "--root", ".", NULL}, "log")};
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    for (; connect(fd, (const struct sockaddr *)&at, sizeof(at)) < 0; usleep(ASK_EVERY_US))
        if (clock_monotonic() - from > WAIT_MAX_MS)
            die("kard");
    k.api = fdopen(fd, "r");
    value_free(ask(&k, "agent.info"));
    k.start_ms = clock_monotonic() - from;
    return k;
}

static void stop(struct kard *k)
{
    fclose(k->api);
    reap(k->pid);
}

static struct kard start_with(const char *changes, const char *objects)
{
    run((const char *[]){"rm", "-rf", "var", NULL});
    struct kard k = start();
    KARCTL_TO("init");
    KARCTL_TO("cluster", "set", "--history-days", "1000");
    stop(&k);
    run((const char *[]){OLD_HISTORY, "var/lib/kard", "elsewhere", objects, changes, NULL});
    return start();
}

/* Returns the size of the store. */
static double row(const char *name, const struct kard *k, bool started)
{
    char line[256], *path = mem_printf("/proc/%d/status", k->pid);
    FILE *f = fopen(path, "r");
    struct stat st;
    do {
        if (!f || !fgets(line, sizeof(line), f) || stat("var/lib/kard/kard.mdb", &st) < 0)
            die(path);
    } while (strncmp(line, "RssAnon:", 8) != 0);
    printf(
        "%-24s %10.2f %9.1f", name, (double)st.st_size / (1 << 20), strtod(line + 8, NULL) / 1024);
    if (started)
        printf(" %9lld", (long long)k->start_ms);
    printf("\n");
    fclose(f);
    free(path);
    return (double)st.st_size;
}

/* Returns the longest that the loop was held. */
static time_ms await_compaction(const struct kard *k, int64_t changes)
{
    time_ms from = clock_monotonic(), held = 0;
    for (bool done = false; !done;) {
        if (clock_monotonic() - from > WAIT_MAX_MS)
            die("compaction");
        for (int i = 0; i <= STATUS_EVERY; i++, usleep(ASK_EVERY_US)) {
            time_ms asked = clock_monotonic();
            struct value *v = ask(k, i ? "agent.info" : "status");
            time_ms waited = clock_monotonic() - asked;
            const struct value *x = value_get(value_get(v, "result"), "compaction");
            held = waited > held ? waited : held;
            done |= value_get_int(x, "collected", 0) == changes &&
                    strcmp(value_get_text(x, "state"), "idle") == 0;
            value_free(v);
        }
    }
    return held;
}

int main(int argc, char **argv)
{
    const char *changes = argc > 1 ? argv[1] : "1000000", *objects = argc > 2 ? argv[2] : "2000";
    char lab[] = "/tmp/kar-bench-compaction-XXXXXX";
    setlinebuf(stdout);
    enter_namespace();
    if (!mkdtemp(lab) || chdir(lab) < 0)
        die(lab);
    printf("%s changes leave %s objects\n%-24s  store MiB  heap MiB  start ms\n", changes, objects,
        "");
    struct kard k = start_with(objects, objects);
    double live = row("only the live objects", &k, true);
    stop(&k);
    k = start_with(changes, objects);
    row("whole history", &k, true);
    KARCTL_TO("cluster", "set", "--history-days", "90", "--no-wait");
    time_ms from = clock_monotonic(), held = await_compaction(&k, strtoll(changes, NULL, 10));
    double took_s = (double)(clock_monotonic() - from) / 1000;
    sleep(TRIM_S); /* kard gives free memory back a little later */
    row("compacted", &k, false);
    stop(&k);
    k = start();
    double ratio = row("compacted, started again", &k, true) / live;
    stop(&k);
    run((const char *[]){"rm", "-rf", lab, NULL});
    printf("compacted in %.1f s to %.2f x the store of the live objects (limit %.2f); held %lld ms "
           "(limit %d)\n",
        took_s, ratio, SIZE_MAX_RATIO, (long long)held, HELD_MAX_MS);
    return ratio > SIZE_MAX_RATIO || held > HELD_MAX_MS;
}
