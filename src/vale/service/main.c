/* main.c: kard-vale, the process that forwards the frames of a host's fast switches. */
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/crypto.h"
#include "base/file.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/sd_notify.h"
#include "base/version.h"
#include "vale/control_unix.h"
#include "vale/service/service.h"

#define PORTS_FORMAT "%s/ports"

static const char usage[] =
    "usage: kard-vale [--dir DIR] [--controller USER] [--replace] [--background]\n"
    "\n"
    "Forwards the frames of this host's fast switches. kard configures them:\n"
    "see `karctl vale create --help`.\n"
    "\n"
    "  --dir DIR          directory for its sockets and state (" VALE_DIR_DEFAULT ")\n"
    "  --controller USER  user allowed to control it, besides root and its own (kard)\n"
    "  --replace          take over from the running kard-vale without disconnecting guests\n"
    "  --background       return once it serves, and keep running in the background\n"
    "  --version\n";

struct options {
    bool replace, background;
};

static atomic_bool stopping;

static void on_stop(int signal_number)
{
    (void)signal_number;
    stopping = true;
}

/* An exit code, or -1 to go on. */
static int read_options(struct service *s, struct options *o, int argc, char **argv)
{
    static const struct option options[] = {{"dir", required_argument, NULL, 'd'},
        {"controller", required_argument, NULL, 'c'}, {"help", no_argument, NULL, 'h'},
        {"replace", no_argument, NULL, 'r'}, {"background", no_argument, NULL, 'b'},
        {"version", no_argument, NULL, 'V'}, {0}};
    const char *controller = NULL;
    int c;
    while ((c = getopt_long(argc, argv, "h", options, NULL)) > 0 && strchr("dcrb", c))
        if (c == 'd' || c == 'c')
            *(c == 'd' ? &s->dir : &controller) = optarg;
        else
            *(c == 'r' ? &o->replace : &o->background) = true;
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
    return control_user("kard-vale", controller, &s->controller) ? -1 : EXIT_USAGE;
}

/* The process that is to serve gets -1, and a pipe on which to report that it does. The caller's
 * own process gets its exit code.
 *
 * systemd waits for a main process to exit only if that is its child. Hence the second fork, whose
 * orphan systemd adopts. */
static int go_to_background(int *ret_ready)
{
    int ends[2];
    char ready;
    pid_t child = pipe2(ends, O_CLOEXEC) < 0 ? -1 : fork();
    if (child > 0) {
        close(ends[1]);
        return read(ends[0], &ready, 1) == 1 ? EXIT_SUCCESS : EXIT_FAILURE;
    }
    pid_t parent = getpid();
    if (child < 0 || setsid() < 0 || (child = fork()) < 0) {
        log_line(LOG_ERROR, "kard-vale cannot start a background process: %s", strerror(errno));
        return EXIT_FAILURE;
    }
    if (child > 0)
        _exit(EXIT_SUCCESS);
    while (getppid() == parent)
        poll(NULL, 0, 1);
    close(ends[0]);
    *ret_ready = ends[1];
    return -1;
}

/* The lock is held until the process ends. Errors: ERR_BUSY if another kard-vale has it, ERR_IO. */
static int take_directory(struct service *s, struct err *e)
{
    char *ports = mem_printf(PORTS_FORMAT, s->dir), *lock = mem_printf("%s/lock", s->dir);
    int r = file_mkdirs(ports, 0755, e);
    int fd = s->lock = r < 0 ? -1 : open(lock, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (r == 0 && (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) < 0)) {
        bool busy = errno == EWOULDBLOCK;
        r = err_set(e, busy ? ERR_BUSY : ERR_IO, what("cannot use %s", s->dir),
            busy ? "another kard-vale uses this directory" : strerror(errno),
            fix("choose another directory with --dir%s",
                busy ? ", or take over with --replace" : ""));
    }
    if (r < 0 && fd >= 0)
        close(fd);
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

/* All that is slow or may fail comes before the running process is asked to stop. */
static int service_open(struct service *s, bool replace, struct parcel *saved, struct err *e)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) == 0)
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
    signal(SIGPIPE, SIG_IGN);
    sigaction(SIGTERM, &(struct sigaction){.sa_handler = on_stop}, NULL);
    sigaction(SIGINT, &(struct sigaction){.sa_handler = on_stop}, NULL);
    takeover_fetch(saved);
    int r = take_directory(s, e);
    bool asks = replace && r == -ERR_BUSY;
    if (r < 0 && !asks)
        return r;
    s->epoll = epoll_create1(EPOLL_CLOEXEC);
    s->spare = dup(s->epoll);
    if (s->spare < 0 || !share_counters(s) || crypto_init() < 0)
        return err_set(
            e, ERR_IO, "cannot set up its counters and its event loop", strerror(errno), NULL);
    if ((r = vale_sandbox_enter(e)) < 0 || (asks && (r = takeover_ask(s, saved, e)) < 0))
        return r;
    takeover_finish(s, saved);
    return requests_listen(s, e);
}

/* Files in the directory may have been deleted. */
static void check_directory(struct service *s)
{
    char *ports = mem_printf(PORTS_FORMAT, s->dir);
    bool listened = s->listener.fd >= 0;
    struct err e;
    mode_t mask = umask(0);
    s->unsaved |= mkdir(ports, 0755) == 0;
    umask(mask);
    if (requests_listen(s, &e) < 0 && listened)
        log_err(LOG_ERROR, "kard cannot reach kard-vale", &e);
    free(ports);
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
    time_ms ticked = 0, checked = 0, watchdog_at = s->watchdog_ms > 0 ? 0 : TIME_NEVER;
    while (!stopping) {
        struct epoll_event event;
        if (epoll_wait(s->epoll, &event, 1,
                s->switches.n || s->unsaved ? WORKER_WATCH_MS : SERVICE_CHECK_MS) == 1) {
            struct watch *w = event.data.ptr;
            w->readable(s, w->ctx);
        }
        if (s->replaced)
            return;
        time_ms now = clock_monotonic();
        if (now - checked >= SERVICE_CHECK_MS) {
            checked = now;
            check_directory(s);
        }
        if (now - ticked >= WORKER_WATCH_MS) {
            ticked = now;
            tick(s);
        }
        if (now >= watchdog_at) {
            watchdog_at = now + s->watchdog_ms;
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
    struct service s = {
        .dir = VALE_DIR_DEFAULT, .watchdog_ms = sd_watchdog_ms(), .predecessor = -1};
    struct options o = {0};
    struct parcel saved = {0};
    struct err e;
    int ready = -1, r = read_options(&s, &o, argc, argv);
    log_set_journal(getenv("JOURNAL_STREAM") != NULL);
    if (r >= 0 || (o.background && (r = go_to_background(&ready)) >= 0))
        return r;
    requests_init(&s);
    if ((r = service_open(&s, o.replace, &saved, &e)) < 0) {
        log_err(LOG_ERROR, "kard-vale cannot start", &e);
    } else {
        log_line(LOG_NOTE, "kard-vale %s serves %s", kar_version, s.dir);
        sd_notify_send("READY=1");
        if (ready >= 0 && write(ready, "", 1) == 1)
            close(ready);
        serve(&s);
        if (s.replaced || takeover_store(&s))
            _exit(EXIT_SUCCESS);
    }
    parcel_done(&saved);
    service_close(&s);
    return r < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}
