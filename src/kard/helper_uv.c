/* helper_uv.c: one connection to the root helper for each request.
 *
 * Happy path: connect, write the line, read until the helper exits.
 * Failure modes: no socket; no answer in time, or one that is too long. Each fails the request.
 *
 * The loop may turn in the middle of the agent's work, so callbacks only take notes, and the agent
 * hears of them in helper_uv_work. */
#include "kard/helper_uv.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "agent/host/dns.h"
#include "agent/host/root_helper.h"
#include "base/mem.h"

enum {
    ANSWER_BYTES_MAX = 1 << 20,
    ANSWER_TIMEOUT_MS = 600000, /* RuntimeMaxSec of its unit */
    RESOLVER_POLL_MS = 2000,
};

struct helper_uv {
    uv_loop_t *loop;
    struct agent *agent;
    const char *root;
    enum { IDLE, ASKING, HANGING_UP, OVER } state;
    uv_pipe_t pipe;
    uv_connect_t connect;
    uv_write_t write;
    uv_timer_t timeout, poll;
    int handles; /* open ones */
    int connect_error;
    struct buf request, answer;
    bool poll_due, closing;
};

static void on_closed(uv_handle_t *handle)
{
    struct helper_uv *h = handle->data;
    if (handle == (uv_handle_t *)&h->pipe)
        h->state = OVER;
    if (--h->handles > 0 || !h->closing)
        return;
    buf_done(&h->request);
    buf_done(&h->answer);
    free(h);
}

static void hang_up(struct helper_uv *h)
{
    if (h->state != ASKING)
        return;
    h->state = HANGING_UP;
    uv_timer_stop(&h->timeout);
    uv_close((uv_handle_t *)&h->pipe, on_closed);
}

static void on_room(uv_handle_t *handle, size_t wanted, uv_buf_t *ret)
{
    struct helper_uv *h = handle->data;
    buf_reserve(&h->answer, wanted);
    *ret = uv_buf_init((char *)h->answer.p + h->answer.n, (unsigned)wanted);
}

static void on_bytes(uv_stream_t *s, ssize_t n, const uv_buf_t *buf)
{
    struct helper_uv *h = s->data;
    (void)buf;
    h->answer.n += n > 0 ? (size_t)n : 0;
    if (n < 0 || h->answer.n > ANSWER_BYTES_MAX)
        hang_up(h);
}

static void on_connected(uv_connect_t *c, int status)
{
    struct helper_uv *h = c->handle->data;
    uv_buf_t line = uv_buf_init((char *)h->request.p, (unsigned)h->request.n);
    h->connect_error = status;
    if (status < 0 || uv_write(&h->write, c->handle, &line, 1, NULL) < 0 ||
        uv_read_start(c->handle, on_room, on_bytes) < 0)
        hang_up(h);
}

static void on_timeout(uv_timer_t *t)
{
    hang_up(t->data);
}

static void send_request(struct helper_uv *h, const char *request)
{
    buf_clear(&h->request);
    buf_clear(&h->answer);
    buf_printf(&h->request, "%s\n", request);
    h->state = ASKING;
    h->handles++;
    uv_pipe_init(h->loop, &h->pipe, 0);
    h->pipe.data = h;
    uv_pipe_connect(&h->connect, &h->pipe, what("%s/run/kard-helper.sock", h->root), on_connected);
    uv_update_time(h->loop);
    uv_timer_start(&h->timeout, on_timeout, ANSWER_TIMEOUT_MS, 0);
}

static void tell_answer(struct helper_uv *h)
{
    struct err e;
    h->state = IDLE;
    if (h->connect_error == 0) {
        helper_answered(h->agent, buf_cstr(&h->answer), h->answer.n);
        return;
    }
    err_set(&e, ERR_UNREACHABLE, what("the root helper cannot be reached"),
        why("%s/run/kard-helper.sock: %s", h->root, uv_strerror(h->connect_error)),
        fix("enable the helper: systemctl enable --now kard-helper.socket"));
    helper_failed(h->agent, &e);
}

/* --- the resolver ----------------------------------------------------------------------------- */

static bool stat_below(const char *root, const char *path, struct stat *ret)
{
    char real[PATH_MAX];
    snprintf(real, sizeof(real), "%s%s", root, path);
    return stat(real, ret) == 0;
}

/* systemd-resolved touches its directories at each start and each change of an interface. They are
 * polled, since they come and go and kard may not read all of them. */
static void tell_resolver(const struct helper_uv *h)
{
    static const char *const paths[] = {
        "/etc/resolv.conf", "/run/systemd/resolve", "/run/systemd/resolve/netif"};
    struct stat s;
    uint64_t stamp = 0;
    for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
        stamp *= 1000003;
        if (stat_below(h->root, paths[i], &s))
            stamp += s.st_ino + (uint64_t)s.st_mtim.tv_sec * 1000000000 +
                     (uint64_t)s.st_mtim.tv_nsec;
    }
    dns_resolver_is(
        h->agent, stamp, stat_below(h->root, "/run/systemd/resolve/io.systemd.Resolve", &s));
}

static void on_poll(uv_timer_t *t)
{
    struct helper_uv *h = t->data;
    h->poll_due = true;
}

/* --- life ------------------------------------------------------------------------------------- */

struct helper_uv *helper_uv_open(uv_loop_t *loop, struct agent *agent, const char *root)
{
    struct helper_uv *h = MEM_NEW(struct helper_uv);
    *h = (struct helper_uv){.loop = loop, .agent = agent, .root = root, .handles = 2};
    uv_timer_init(loop, &h->timeout);
    uv_timer_init(loop, &h->poll);
    h->timeout.data = h->poll.data = h;
    helper_attach(agent);
    tell_resolver(h);
    return h;
}

bool helper_uv_work(struct helper_uv *h)
{
    bool told = h->state == OVER || h->poll_due;
    if (h->state == OVER)
        tell_answer(h);
    if (h->poll_due)
        tell_resolver(h);
    h->poll_due = false;
    if (dns_is_in_use(h->agent) && !uv_is_active((uv_handle_t *)&h->poll))
        uv_timer_start(&h->poll, on_poll, RESOLVER_POLL_MS, 0);
    if (h->state == IDLE && helper_next(h->agent))
        send_request(h, helper_next(h->agent));
    return told;
}

void helper_uv_close(struct helper_uv *h)
{
    hang_up(h);
    h->closing = true;
    uv_close((uv_handle_t *)&h->timeout, on_closed);
    uv_close((uv_handle_t *)&h->poll, on_closed);
}
