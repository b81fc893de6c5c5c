/* guest_query_linux.c: see guest_query_linux.h.
 *
 * Happy path: connect to the helper's socket, write a line, read a line. A kard that has the
 * helper's privileges starts it itself, so it needs no systemd and may be in any network namespace.
 * Failure modes: no socket or program; no answer, or one that is cut short or too long. */
#include "kard/guest_query_linux.h"

#include <errno.h>
#include <limits.h>
#include <linux/capability.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/yield.h"
#include "kard/privileges.h"
#include "schema/err_value.h"

enum { ANSWER_BYTES_MAX = 8 << 20, GIVE_UP_MS = 60000 /* RuntimeMaxSec of its unit */ };

static int connect_helper(struct guest_query *q, const char *root, struct err *e)
{
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    snprintf(to.sun_path, sizeof(to.sun_path), "%s/run/kard-helper-guests.sock", root);
    q->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (q->fd >= 0 && connect(q->fd, (const struct sockaddr *)&to, sizeof(to)) == 0)
        return 0;
    int failure = errno;
    return err_set(e, ERR_UNREACHABLE, what("kard-helper cannot be reached"),
        why("%s: %s", to.sun_path, strerror(failure)),
        fix("enable the helper: systemctl enable --now kard-helper-guests.socket"));
}

/* Returns 0 or an errno. */
static int spawn(struct guest_query *q, const char *program)
{
    const char *const argv[] = {program, "--read-only", NULL};
    posix_spawn_file_actions_t files;
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
        return errno;
    q->fd = ends[0];
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, ends[1], STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&files, ends[1], STDOUT_FILENO);
    int failure = posix_spawn(&q->child, program, &files, NULL, (char *const *)argv, environ);
    posix_spawn_file_actions_destroy(&files);
    close(ends[1]);
    if (failure)
        q->child = 0;
    return failure;
}

static int spawn_helper(struct guest_query *q, struct err *e)
{
    static const char name[] = "kard-helper";
    char program[PATH_MAX + sizeof(name)] = "";
    char *slash = readlink("/proc/self/exe", program, PATH_MAX) > 0 ? strrchr(program, '/') : NULL;
    if (slash)
        memcpy(slash + 1, name, sizeof(name));
    int failure = slash ? spawn(q, program) : ENOENT;
    if (!failure)
        return 0;
    return err_set(e, ERR_UNREACHABLE, what("kard-helper cannot be started"),
        why("%s: %s", program, strerror(failure)),
        fix("install kard-helper in the same directory as kard"));
}

int guest_query_start(struct guest_query *q, const char *root, const char *line, struct err *e)
{
    *q = (struct guest_query){.pending = true, .since = clock_monotonic(), .fd = -1};
    int r = privileges_has(CAP_SYS_PTRACE) ? spawn_helper(q, e) : connect_helper(q, root, e);
    if (r < 0)
        guest_query_done(q);
    else if (send(q->fd, line, strlen(line), MSG_DONTWAIT | MSG_NOSIGNAL) < (ssize_t)strlen(line))
        shutdown(q->fd, SHUT_WR); /* the helper's answer has the reason */
    return r;
}

/* true: nothing more will come. */
static bool receive(struct guest_query *q)
{
    char block[16384];
    ssize_t n;
    while ((n = recv(q->fd, block, sizeof(block), MSG_DONTWAIT)) > 0) {
        buf_add(&q->answer, block, (size_t)n);
        if (block[n - 1] == '\n' || q->answer.n > ANSWER_BYTES_MAX)
            return true;
    }
    return n == 0 || (errno != EAGAIN && errno != EINTR);
}

/* Serves other nodes and `status` until fd is readable or `ms` have passed. false: it cannot. */
static bool yield_for(int fd, time_ms ms)
{
    const struct itimerspec once = {.it_value = {ms / 1000, ms % 1000 * 1000000}};
    struct epoll_event readable = {.events = EPOLLIN};
    int either = epoll_create1(EPOLL_CLOEXEC), timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    bool ok = either >= 0 && timer >= 0 && timerfd_settime(timer, 0, &once, NULL) == 0 &&
              epoll_ctl(either, EPOLL_CTL_ADD, timer, &readable) == 0 &&
              epoll_ctl(either, EPOLL_CTL_ADD, fd, &readable) == 0;
    if (ok)
        yield_until_readable(either);
    if (either >= 0)
        close(either);
    if (timer >= 0)
        close(timer);
    return ok;
}

static int no_answer(struct err *e, enum err_code code, const char *what_)
{
    return err_set(e, code, what_, NULL,
        fix("look for the cause in the log: journalctl -u kard -u 'kard-helper-guests*'"));
}

static int parse_answer(struct buf *json, struct value **ret_result, struct err *e)
{
    struct value *answer = NULL;
    (void)value_from_json(buf_cstr(json), json->n, &answer, NULL);
    const struct value *result = value_get(answer, "result"), *error = value_get(answer, "error");
    int r = 0;
    if (value_is(result, VALUE_MAP)) {
        *ret_result = value_clone(result);
    } else if (error) {
        err_from_value(error, e);
        r = -ERR_IO;
    } else {
        r = no_answer(e, ERR_IO, "kard-helper ended without a valid answer");
    }
    value_free(answer);
    return r;
}

/* A child stays pending until it has died, which a hung file system can delay. */
static void give_up(struct guest_query *q)
{
    if (q->child)
        kill(q->child, SIGKILL);
    else
        guest_query_done(q);
}

int guest_query_wait(
    struct guest_query *q, time_ms wait_ms, struct value **ret_result, struct err *e)
{
    time_ms until = clock_monotonic() + wait_ms;
    while (!receive(q)) {
        time_ms left = until - clock_monotonic();
        if (left > 0 && yield_for(q->fd, left))
            continue;
        if (until >= q->since + GIVE_UP_MS)
            give_up(q);
        return no_answer(e, ERR_TIMEOUT, "kard-helper did not answer in time");
    }
    if (q->child && kill(q->child, SIGKILL) == 0) /* it has done its work, and is exiting */
        while (waitpid(q->child, NULL, 0) < 0 && errno == EINTR)
            continue;
    q->child = 0;
    int r = parse_answer(&q->answer, ret_result, e);
    guest_query_done(q);
    return r;
}

void guest_query_done(struct guest_query *q)
{
    if (q->child)
        kill(q->child, SIGKILL);
    if (q->pending && q->fd >= 0)
        close(q->fd);
    buf_done(&q->answer);
    *q = (struct guest_query){0};
}
