/* alert_uv.c: see kard/alert_uv.h.
 *
 * The child reads the alert, or curl's configuration, from its standard input. It has its own
 * process group, which is killed at the timeout. Callbacks only take notes, because the loop may
 * turn in the middle of the agent's work. */
#include "kard/alert_uv.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/monitor/alert_hook.h"
#include "base/mem.h"
#include "kard/alert_child.h"
#include "kard/alert_request_gnutls.h"

enum { TIMEOUT_MS = 10000, OUTPUT_BYTES_MAX = 256, HANDLES = 4 };

struct alert_uv {
    uv_loop_t *loop;
    struct agent *agent;
    const struct config_alert *config;
    bool busy;
    int handles; /* open ones; 0 while busy: the run is over */
    uv_process_t process;
    uv_pipe_t in, out;
    uv_timer_t timeout;
    uv_write_t write;
    struct buf input;
    struct {
        int spawn_error, signal;
        int64_t status;
        bool timed_out;
        char output[OUTPUT_BYTES_MAX]; /* the start of what curl prints */
        size_t output_n;
    } run;
};

static bool is_webhook(const struct alert_uv *h)
{
    return h->config->webhook[0] != '\0';
}

/* --- the child -------------------------------------------------------------------------------- */

static void on_closed(uv_handle_t *handle)
{
    struct alert_uv *h = handle->data;
    h->handles--;
}

static void close_once(void *handle)
{
    if (!uv_is_closing(handle))
        uv_close(handle, on_closed);
}

/* When the child has exited and its output has ended. */
static void close_rest(struct alert_uv *h)
{
    if (!uv_is_closing((uv_handle_t *)&h->process) || !uv_is_closing((uv_handle_t *)&h->out))
        return;
    close_once(&h->in);
    close_once(&h->timeout);
}

static void on_child_exit(uv_process_t *p, int64_t status, int signal_)
{
    struct alert_uv *h = p->data;
    h->run.status = status;
    h->run.signal = signal_;
    close_once(p);
    close_rest(h);
}

static void on_room(uv_handle_t *handle, size_t wanted, uv_buf_t *ret)
{
    static char chunk[OUTPUT_BYTES_MAX];
    (void)handle, (void)wanted;
    *ret = uv_buf_init(chunk, sizeof(chunk));
}

static void on_output(uv_stream_t *s, ssize_t n, const uv_buf_t *buf)
{
    struct alert_uv *h = s->data;
    for (ssize_t i = 0; i < n && h->run.output_n < OUTPUT_BYTES_MAX - 1; i++) {
        char c = buf->base[i];
        h->run.output[h->run.output_n++] = (char)(c == '\n' || (c >= ' ' && c <= '~') ? c : '?');
    }
    if (n < 0) {
        close_once(s);
        close_rest(h);
    }
}

static void on_written(uv_write_t *w, int status)
{
    (void)status;
    close_once(w->handle);
}

static void on_timeout(uv_timer_t *t)
{
    struct alert_uv *h = t->data;
    h->run.timed_out = true;
    if (!uv_is_closing((uv_handle_t *)&h->process))
        kill(-h->process.pid, SIGKILL);
    close_once(&h->out);
    close_rest(h);
}

/* A command's output goes to kard's log. curl's is read. */
static int spawn_with(struct alert_uv *h, int input, int output)
{
    const char *command[] = {h->config->command, NULL};
    const char *curl[] = {"curl", "--disable", "--config", "-", NULL};
    const char *env[] = {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        ALERT_CHILD_VARIABLE "=1", NULL};
    uv_stdio_container_t io[] = {
        {.flags = UV_INHERIT_FD, .data.fd = input},
        {.flags = UV_INHERIT_FD, .data.fd = output},
        {.flags = UV_INHERIT_FD, .data.fd = output},
    };
    uv_process_options_t opt = {.file = "/proc/self/exe",
        .args = (char **)(is_webhook(h) ? curl : command),
        .env = (char **)env,
        .cwd = "/",
        .flags = UV_PROCESS_DETACHED,
        .exit_cb = on_child_exit,
        .stdio_count = ARRAY_LEN(io),
        .stdio = io};
    return uv_spawn(h->loop, &h->process, &opt);
}

/* UV_CREATE_PIPE would make a socket, which a command could not open as /dev/stdin. */
static int open_pipes(const struct alert_uv *h, uv_file input[2], uv_file output[2])
{
    int r = uv_pipe(input, 0, UV_NONBLOCK_PIPE);
    if (r == 0 && is_webhook(h) && (r = uv_pipe(output, UV_NONBLOCK_PIPE, 0)) < 0) {
        close(input[0]);
        close(input[1]);
    }
    return r;
}

static int spawn(struct alert_uv *h)
{
    uv_file input[2], output[2] = {-1, STDERR_FILENO};
    int r = open_pipes(h, input, output);
    if (r < 0)
        return r;
    memset(&h->run, 0, sizeof(h->run));
    uv_pipe_init(h->loop, &h->in, 0);
    uv_pipe_init(h->loop, &h->out, 0);
    uv_timer_init(h->loop, &h->timeout);
    h->run.spawn_error = spawn_with(h, input[0], output[1]);
    h->process.data = h->in.data = h->out.data = h->timeout.data = h;
    h->handles = HANDLES;
    h->busy = true;
    close(input[0]);
    if (uv_pipe_open(&h->in, input[1]) < 0)
        close(input[1]);
    if (is_webhook(h))
        close(output[1]);
    if (!is_webhook(h) || uv_pipe_open(&h->out, output[0]) < 0 ||
        uv_read_start((uv_stream_t *)&h->out, on_room, on_output) < 0)
        close_once(&h->out);
    if (h->run.spawn_error < 0) {
        close_once(&h->process);
        close_once(&h->out);
        close_rest(h);
        return 0;
    }
    uv_buf_t text = uv_buf_init((char *)h->input.p, (unsigned)h->input.n);
    if (uv_write(&h->write, (uv_stream_t *)&h->in, &text, 1, on_written) < 0)
        close_once(&h->in);
    uv_update_time(h->loop);
    uv_timer_start(&h->timeout, on_timeout, TIMEOUT_MS, 0);
    return 0;
}

/* --- results ---------------------------------------------------------------------------------- */

/* `reason` is shown to API users, so it has neither the URL's path nor a command's output. */
static void fail(struct alert_uv *h, const char *reason)
{
    struct err e;
    err_set(&e, ERR_IO,
        what("the alert %s of %s failed", is_webhook(h) ? "webhook" : "command", h->agent->node),
        reason,
        is_webhook(h) ? fix("check the receiver, and the alert settings in kard.yaml; then send a "
                            "test alert")
                      : fix("look for the command's output in the log (journalctl -u kard); then "
                            "send a test alert"));
    alert_hook_result(h->agent, &e);
}

static void finish(struct alert_uv *h)
{
    const char *program = is_webhook(h) ? "curl" : h->config->command, *said = h->run.output;
    h->busy = false;
    if (h->run.spawn_error < 0)
        fail(h, why("cannot start %s: %s", program, uv_strerror(h->run.spawn_error)));
    else if (h->run.timed_out)
        fail(h, why("the delivery did not finish within %d s", TIMEOUT_MS / 1000));
    else if (h->run.signal)
        fail(h, why("%s was killed by signal %d", program, h->run.signal));
    else if (h->run.status == ALERT_CHILD_NO_PROGRAM)
        fail(h, why("%s, or a program that it needs, is missing or not executable", program));
    else if (h->run.status && strstr(said, "curl: ("))
        fail(h, why("%.*s", (int)strcspn(strstr(said, "curl: ("), "\n"), strstr(said, "curl: (")));
    else if (h->run.status)
        fail(h, why("%s exited with status %lld", program, (long long)h->run.status));
    else if (is_webhook(h) && said[0] != '2')
        fail(h, why("the receiver responded with HTTP status %.3s", said));
    else
        alert_hook_result(h->agent, NULL);
}

/* A user who can edit the command could run any code as kard. */
static int command_check(const char *path, struct err *e)
{
    struct stat s;
    if (stat(path, &s) == 0 &&
        (s.st_mode & (S_IWGRP | S_IWOTH) || (s.st_uid != 0 && s.st_uid != geteuid())))
        return err_set(e, ERR_DENIED,
            what("%s must belong to root, and only its owner may write to it", path), NULL, NULL);
    return 0;
}

/* false: it has failed already. */
static bool start(struct alert_uv *h, const char *body)
{
    struct err e = {0};
    buf_clear(&h->input);
    if (!is_webhook(h))
        buf_printf(&h->input, "%s\n", body);
    int r = is_webhook(h) ? alert_request_write(h->config, body, clock_wall(), &h->input, &e)
                          : command_check(h->config->command, &e);
    if (r < 0)
        fail(h, why("%s%s%s", e.what, e.why[0] ? ": " : "", e.why));
    else if ((r = spawn(h)) < 0)
        fail(h, why("cannot create a pipe: %s", uv_strerror(r)));
    return r == 0;
}

/* --- life ------------------------------------------------------------------------------------- */

struct alert_uv *alert_uv_open(
    uv_loop_t *loop, struct agent *agent, const struct config_alert *config)
{
    if (!config->command[0] && !config->webhook[0])
        return NULL;
    struct alert_uv *h = MEM_NEW(struct alert_uv);
    *h = (struct alert_uv){.loop = loop, .agent = agent, .config = config};
    alert_hook_attach(
        agent, is_webhook(h) ? "webhook" : "command", config->delay_s * INT64_C(1000));
    return h;
}

bool alert_uv_work(struct alert_uv *h, bool stopping)
{
    if (!h || h->handles > 0)
        return false;
    if (h->busy) {
        finish(h);
        return true;
    }
    const char *body = stopping ? NULL : alert_hook_next(h->agent);
    return body && !start(h, body);
}

bool alert_uv_is_busy(const struct alert_uv *h)
{
    return h && (h->busy || (h->agent->alert_hook->unsaved && !h->agent->join.wiping));
}

void alert_uv_free(struct alert_uv *h)
{
    if (h)
        buf_done(&h->input);
    free(h);
}
