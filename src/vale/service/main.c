/* main.c: kard-vale, the process that forwards the frames of a host's fast switches. */
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/crypto.h"
#include "base/file.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/sd_notify.h"
#include "base/version.h"
#include "vale/control_unix.h"
#include "vale/service/service.h"

static const char usage[] =
    "usage: kard-vale [--dir DIR] [--controller USER]\n"
    "\n"
    "Forwards the frames of this host's fast switches. kard configures them:\n"
    "see `karctl vale create --help`.\n"
    "\n"
    "  --dir DIR          directory for its sockets and state (" VALE_DIR_DEFAULT ")\n"
    "  --controller USER  user allowed to control it, besides root and its own (kard)\n"
    "  --version\n";

static atomic_bool stopping;

static void on_stop(int signal_number)
{
    (void)signal_number;
    stopping = true;
}

/* An exit code, or -1 to go on. */
static int read_options(struct service *s, int argc, char **argv)
{
    static const struct option options[] = {{"dir", required_argument, NULL, 'd'},
        {"controller", required_argument, NULL, 'c'}, {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'V'}, {0}};
    const char *controller = NULL;
    int c;
    while ((c = getopt_long(argc, argv, "h", options, NULL)) == 'd' || c == 'c')
        *(c == 'd' ? &s->dir : &controller) = optarg;
    if (c == 'h' || c == 'V') {
        if (c == 'h')
            fputs(usage, stdout);
        else
            fprintf(stdout, "kard-vale %s\n", kar_version);
        return EXIT_DONE;
    }
    if (c != -1 || optind < argc) {
        fputs(usage, stderr);
        return EXIT_USAGE;
    }
    const struct passwd *user = getpwnam(controller ? controller : "kard");
    if (!user && controller) {
        fprintf(stderr, "kard-vale: there is no user %s; specify the user that runs kard\n",
            controller);
        return EXIT_USAGE;
    }
    s->controller = user ? user->pw_uid : 0;
    return -1;
}

/* The lock is held until the process ends. */
static int take_directory(const char *dir, struct err *e)
{
    char *ports = mem_printf("%s/ports", dir), *lock = mem_printf("%s/lock", dir);
    int r = file_mkdirs(ports, 0755, e);
    int fd = r < 0 ? -1 : open(lock, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (r == 0 && (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) < 0)) {
        const char *reason = errno == EWOULDBLOCK ? "another kard-vale uses this directory"
                                                  : strerror(errno);
        r = err_set(e, ERR_BUSY, what("cannot use %s", dir), reason,
            fix("choose another directory with --dir"));
    }
    free(ports);
    free(lock);
    return r;
}

/* The seals leave this mapping the only one that can write. */
static bool share_counters(struct service *s)
{
    int fd = s->counters_fd = memfd_create("vale-counters", MFD_CLOEXEC | MFD_ALLOW_SEALING);
    if (fd < 0 || ftruncate(fd, VALE_COUNTERS_BYTES) < 0)
        return false;
    s->counters = mmap(NULL, VALE_COUNTERS_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    return s->counters != MAP_FAILED &&
           fcntl(fd, F_ADD_SEALS,
               F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_FUTURE_WRITE | F_SEAL_SEAL) == 0;
}

static int service_open(struct service *s, struct err *e)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) == 0)
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
    signal(SIGPIPE, SIG_IGN);
    sigaction(SIGTERM, &(struct sigaction){.sa_handler = on_stop}, NULL);
    sigaction(SIGINT, &(struct sigaction){.sa_handler = on_stop}, NULL);
    int r = take_directory(s->dir, e);
    if (r < 0)
        return r;
    s->epoll = epoll_create1(EPOLL_CLOEXEC);
    s->spare = dup(s->epoll);
    if (s->spare < 0 || !share_counters(s) || crypto_init() < 0)
        return err_set(
            e, ERR_IO, "cannot set up its counters and its event loop", strerror(errno), NULL);
    if ((r = sandbox_enter(e)) < 0)
        return r;
    state_load(s);
    return requests_listen(s, e);
}

static void tick(struct service *s)
{
    struct service_switch *sw;
    for (size_t i = 0; map_each(&s->switches, &i, NULL, NULL, (void **)&sw);)
        switches_watch(sw);
    ports_tick(s);
    state_save(s);
}

/* One event at a time: handling it may free the watch of another. */
static void serve(struct service *s)
{
    enum { IDLE_TICK_MS = 1000 };
    time_ms ticked = 0, watchdog_at = sd_watchdog_ms() ? 0 : TIME_NEVER;
    while (!stopping) {
        struct epoll_event event;
        if (epoll_wait(s->epoll, &event, 1,
                s->switches.n || s->unsaved ? WORKER_WATCH_MS : IDLE_TICK_MS) == 1) {
            struct watch *w = event.data.ptr;
            w->readable(s, w->ctx);
        }
        time_ms now = clock_monotonic();
        if (now - ticked >= WORKER_WATCH_MS) {
            ticked = now;
            tick(s);
        }
        if (now >= watchdog_at) {
            watchdog_at = now + sd_watchdog_ms();
            sd_notify_send("WATCHDOG=1");
        }
        requests_announce(s);
    }
}

static void service_close(struct service *s)
{
    void *sw;
    state_save(s);
    for (size_t i = 0; map_each(&s->switches, &i, NULL, NULL, &sw);)
        switches_delete(s, sw);
    map_done(&s->switches);
    map_done(&s->ports);
}

int main(int argc, char **argv)
{
    struct service s = {.dir = VALE_DIR_DEFAULT};
    struct err e;
    int r = read_options(&s, argc, argv);
    if (r >= 0)
        return r;
    log_set_journal(getenv("JOURNAL_STREAM") != NULL);
    if ((r = service_open(&s, &e)) < 0) {
        log_err(LOG_ERROR, "kard-vale cannot start", &e);
    } else {
        log_line(LOG_NOTE, "kard-vale %s serves %s", kar_version, s.dir);
        sd_notify_send("READY=1");
        serve(&s);
    }
    service_close(&s);
    return r < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}
