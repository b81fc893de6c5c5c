/* server_unix_uv.c: the API on a unix socket, over libuv.
 *
 * Happy path: a connection is accepted, SO_PEERCRED and SO_PEERGROUPS say who it is, its bytes are
 * cut into lines, each line goes to api_line, answers are queued on the connection.
 *
 * Failure modes, each with its bound:
 *   - no right to ask: one error line, closed;
 *   - too many connections: one error line, closed; the last places are kept for who may write;
 *   - a line beyond API_LINE_MAX: one error line, closed when it is out;
 *   - too many calls not answered: that call fails, the connection stays;
 *   - a reader slower than its answers: requests are not read until it caught up; events beyond
 *     API_EVENTS_BYTES_MAX are refused to who sends them (a watch then ends with an error);
 *   - all connections together beyond SERVER_BYTES_MAX: the one that goes beyond is closed;
 *   - the peer is gone: its calls are cancelled. A peer that only finished writing still gets its
 *     answers; a watch ends, since nothing would tell us of its leaving. */
#include "api/server_unix_uv.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uv.h>

#include "api/turns.h"
#include "api/unix_socket.h"
#include "base/log.h"
#include "base/mem.h"

enum {
    LISTEN_BACKLOG = 128,
    PLACES_FOR_WRITERS = 32,      /* of API_CONNECTIONS_MAX: readers cannot lock an operator out */
    READ_BYTES = 64 * 1024,       /* one read; shared by all connections */
    PAUSE_BYTES = 4 << 20,        /* queued on one connection before we stop reading from it */
    SERVER_BYTES_MAX = 256 << 20, /* in and out of all connections: the largest answer is ~30 MiB */
};

struct conn_call {
    struct conn *conn;
    struct api_call *call; /* NULL while api_line runs */
    struct conn_call *next, **link;
    bool over;
};

struct conn {
    uv_pipe_t pipe;
    struct server_unix *server;
    struct conn *next, **link;
    struct api_peer peer;
    struct buf in;
    size_t scanned; /* bytes of `in` known to hold no newline */
    struct conn_call *calls;
    size_t calls_n;
    size_t out_bytes;
    bool paused;        /* not read from until its queue is empty */
    bool ending;        /* nothing more is read; closed when answers are out */
    bool closing;       /* uv_close was called */
    struct turn turn;   /* while it is queued, the connection is not read from */
    bool has_turn;      /* its next line is run */
    bool ended, closed; /* by the peer, by us: the agent hears of it in server_unix_work */
};

struct server_unix {
    uv_pipe_t pipe;
    uv_loop_t *loop;
    struct agent_api *agent;
    struct unix_socket socket;
    struct conn *conns;
    size_t conns_n;
    size_t bytes; /* in and out, all connections */
    bool closing;
    bool in_turns;
    struct turns turns;
    size_t late; /* connections with `ended` or `closed` */
    char read_space[READ_BYTES];
};

/* A line on its way out. */
struct out {
    uv_write_t req;
    struct conn *conn;
    struct buf line;
};

static void conn_close(struct conn *c);

/* --- lines out -------------------------------------------------------------------------------- */

static void conn_settle(struct conn *c)
{
    if (c->closing)
        return;
    if (c->ending && c->calls_n == 0 && c->out_bytes == 0)
        conn_close(c);
}

static void resumed(struct conn *c);

static void on_written(uv_write_t *req, int status)
{
    struct out *o = (struct out *)req;
    struct conn *c = o->conn;
    c->out_bytes -= o->line.n;
    c->server->bytes -= o->line.n;
    buf_done(&o->line);
    free(o);
    if (c->closing)
        return;
    if (status < 0)
        conn_close(c);
    else if (c->paused && c->out_bytes == 0)
        resumed(c);
    conn_settle(c);
}

/* Takes the bytes of `line` over. */
static void conn_write(struct conn *c, struct buf *line)
{
    if (c->closing) {
        buf_done(line);
        return;
    }
    if (c->server->bytes + line->n > SERVER_BYTES_MAX) {
        log_line(LOG_WARN, "closing a connection of %s: too much output is waiting to be read",
            c->peer.user);
        buf_done(line);
        conn_close(c);
        return;
    }
    struct out *o = MEM_NEW(struct out);
    o->conn = c;
    o->line = *line;
    *line = BUF_INIT;
    c->out_bytes += o->line.n;
    c->server->bytes += o->line.n;
    uv_buf_t b = uv_buf_init((char *)o->line.p, (unsigned)o->line.n);
    if (uv_write(&o->req, (uv_stream_t *)&c->pipe, &b, 1, on_written) < 0) {
        c->out_bytes -= o->line.n;
        c->server->bytes -= o->line.n;
        buf_done(&o->line);
        free(o);
        conn_close(c);
    }
}

static void conn_error(struct conn *c, const struct err *e)
{
    struct buf line = BUF_INIT;
    api_error_line(e, &line);
    conn_write(c, &line);
}

/* --- calls ------------------------------------------------------------------------------------ */

static void call_unlink(struct conn_call *k)
{
    *k->link = k->next;
    if (k->next)
        k->next->link = k->link;
    k->conn->calls_n--;
    free(k);
}

static bool call_line(void *ctx, struct buf *line, bool last)
{
    struct conn_call *k = ctx;
    struct conn *c = k->conn;
    if (!last && (c->closing || c->out_bytes > API_EVENTS_BYTES_MAX))
        return false;
    conn_write(c, line);
    if (last && !k->call) {
        k->over = true; /* inside api_line: conn_call unlinks */
    } else if (last) {
        call_unlink(k);
        conn_settle(c);
    }
    return true;
}

static void conn_call(struct conn *c, const char *line, size_t n)
{
    struct conn_call *k = MEM_NEW(struct conn_call);
    k->conn = c;
    k->link = &c->calls;
    k->next = c->calls;
    if (k->next)
        k->next->link = &k->next;
    c->calls = k;
    c->calls_n++;
    struct api_call *call = api_line(c->server->agent, &c->peer, line, n, call_line, k);
    if (k->over)
        call_unlink(k);
    else
        k->call = call;
}

static void calls_cancel(struct conn *c, bool endless_only)
{
    struct conn_call *next;
    for (struct conn_call *k = c->calls; k; k = next) {
        next = k->next;
        if (endless_only && !api_is_endless(k->call))
            continue;
        api_cancel(k->call);
        call_unlink(k);
    }
}

/* --- bytes in --------------------------------------------------------------------------------- */

static void conn_end(struct conn *c)
{
    c->ending = true;
    uv_read_stop((uv_stream_t *)&c->pipe);
    c->server->bytes -= c->in.n;
    buf_done(&c->in);
    c->scanned = 0;
    conn_settle(c);
}

static void line_too_long(struct conn *c)
{
    struct err e;
    err_set(&e, ERR_LIMIT, what("the request exceeds the limit of %d bytes", API_LINE_MAX),
        why("a request is one line, and no newline came within the limit"),
        fix("send fewer documents at once"));
    conn_error(c, &e);
    if (!c->closing)
        conn_end(c);
}

/* Whether the line has to wait: none is answered in a callback of the loop. */
static bool waits_for_turn(struct conn *c, const char *line, size_t n)
{
    struct server_unix *s = c->server;
    if (!s->in_turns)
        return false;
    if (c->has_turn) {
        c->has_turn = false;
        return false;
    }
    turns_add(&s->turns, &c->turn, api_line_is_quick(line, n));
    uv_read_stop((uv_stream_t *)&c->pipe);
    return true;
}

/* Runs every whole line that has come, unless the connection's answers are in the way. */
static void conn_lines(struct conn *c)
{
    size_t done = 0;
    while (!c->closing && !c->ending && !c->paused) {
        const char *from = (const char *)c->in.p + done;
        const char *look = (const char *)c->in.p + (c->scanned > done ? c->scanned : done);
        size_t left = c->in.n - (size_t)(look - (const char *)c->in.p);
        const char *end = left ? memchr(look, '\n', left) : NULL;
        if (!end) {
            c->scanned = c->in.n;
            break;
        }
        size_t n = (size_t)(end - from);
        if (waits_for_turn(c, from, n)) {
            c->scanned = done;
            break;
        }
        done += n + 1;
        c->scanned = done;
        if (n > API_LINE_MAX) {
            line_too_long(c);
            return;
        }
        if (c->calls_n >= API_CALLS_MAX) {
            struct err e;
            err_set(&e, ERR_LIMIT,
                what("this connection already has %d pending calls", API_CALLS_MAX), NULL,
                fix("wait for a response, or open another connection"));
            conn_error(c, &e);
        } else {
            conn_call(c, from, n);
        }
        if (!c->closing && c->out_bytes > PAUSE_BYTES) {
            c->paused = true;
            uv_read_stop((uv_stream_t *)&c->pipe);
        }
    }
    if (c->closing || c->ending)
        return;
    buf_drop(&c->in, done);
    c->scanned -= done;
    c->server->bytes -= done;
    if (c->in.n == 0 && c->in.cap > READ_BYTES)
        buf_done(&c->in);
    if (!c->paused && !c->turn.number && c->in.n > API_LINE_MAX)
        line_too_long(c);
}

static void on_space(uv_handle_t *h, size_t suggested, uv_buf_t *ret)
{
    (void)suggested;
    struct conn *c = h->data;
    *ret = uv_buf_init(c->server->read_space, READ_BYTES);
}

/* The peer will not write any more: gone, or only done asking? */
static void on_eof(struct conn *c)
{
    if (c->closing)
        return;
    int fd = -1;
    uv_fileno((uv_handle_t *)&c->pipe, &fd);
    struct pollfd p = {.fd = fd, .events = POLLOUT};
    if (poll(&p, 1, 0) == 1 && (p.revents & (POLLHUP | POLLERR))) {
        conn_close(c);
        return;
    }
    calls_cancel(c, true);
    conn_end(c);
}

/* A callback can run in the middle of the agent's work, where no call may be cancelled. Without
 * calls, a connection is released at once, so that finished clients do not fill the limit. */
static bool must_defer_release(const struct conn *c)
{
    return c->server->in_turns && c->calls_n > 0;
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *b)
{
    struct conn *c = stream->data;
    if (n == 0)
        return;
    if (n == UV_EOF && must_defer_release(c)) {
        uv_read_stop(stream);
        c->ended = true;
        c->server->late++;
        return;
    }
    if (n == UV_EOF) {
        on_eof(c);
        return;
    }
    if (n < 0) {
        conn_close(c);
        return;
    }
    if (c->server->bytes + (size_t)n > SERVER_BYTES_MAX) {
        struct err e;
        err_set(&e, ERR_LIMIT, what("the agent is overloaded"),
            why("requests and responses of other connections fill the agent's buffers"),
            fix("try again in a moment"));
        conn_error(c, &e);
        if (!c->closing)
            conn_end(c);
        return;
    }
    c->server->bytes += (size_t)n;
    buf_add(&c->in, b->base, (size_t)n);
    conn_lines(c);
}

static void conn_go_on(struct conn *c)
{
    conn_lines(c);
    if (!c->closing && !c->ending && !c->paused && !c->turn.number &&
        uv_read_start((uv_stream_t *)&c->pipe, on_space, on_read) < 0)
        conn_close(c);
}

static void conn_take_turn(void *ctx)
{
    struct conn *c = ctx;
    c->has_turn = true;
    conn_go_on(c);
}

static void resumed(struct conn *c)
{
    c->paused = false;
    if (!c->turn.number && !c->ended)
        conn_go_on(c);
}

/* --- connections ------------------------------------------------------------------------------ */

static void conn_free(struct conn *c)
{
    struct server_unix *s = c->server;
    calls_cancel(c, false);
    turns_remove(&s->turns, &c->turn);
    if (c->ended)
        s->late--;
    s->bytes -= c->in.n;
    buf_done(&c->in);
    *c->link = c->next;
    if (c->next)
        c->next->link = c->link;
    s->conns_n--;
    free(c);
    if (s->closing && s->conns_n == 0 && !uv_is_active((uv_handle_t *)&s->pipe) &&
        s->pipe.data == NULL)
        free(s);
}

static void on_conn_closed(uv_handle_t *h)
{
    struct conn *c = h->data;
    if (!must_defer_release(c) || c->server->closing) {
        conn_free(c);
        return;
    }
    c->closed = true;
    c->server->late++;
}

/* The calls are cancelled when the loop has closed the handle, never here: an answer that breaks
 * the connection comes out of the agent, which must not lose the call under its feet. */
static void conn_close(struct conn *c)
{
    if (c->closing)
        return;
    c->closing = true;
    uv_close((uv_handle_t *)&c->pipe, on_conn_closed);
}

/* One line straight into the socket's own buffer, then closed: nothing is queued for strangers. */
static void conn_refuse(struct conn *c, const struct err *e)
{
    struct buf line = BUF_INIT;
    api_error_line(e, &line);
    uv_buf_t b = uv_buf_init((char *)line.p, (unsigned)line.n);
    uv_try_write((uv_stream_t *)&c->pipe, &b, 1);
    buf_done(&line);
    conn_close(c);
}

static int conn_admit(struct conn *c, struct err *e)
{
    struct server_unix *s = c->server;
    int fd = -1;
    uv_fileno((uv_handle_t *)&c->pipe, &fd);
    if (!unix_socket_peer(&s->socket, fd, &c->peer))
        return err_set(
            e, ERR_DENIED, what("cannot read the credentials of the socket's peer"), NULL, NULL);
    if (!c->peer.may_read)
        return err_set(e, ERR_DENIED, what("%s has no permission to use this agent", c->peer.user),
            why("access requires root or membership in the group kard"),
            fix("run usermod -aG kard %s, then log in again", c->peer.user));
    size_t places = c->peer.may_write ? API_CONNECTIONS_MAX
                                      : API_CONNECTIONS_MAX - PLACES_FOR_WRITERS;
    if (s->conns_n > places)
        return err_set(e, ERR_BUSY, what("the agent already has %zu connections", s->conns_n - 1),
            why("the agent accepts at most %d connections", API_CONNECTIONS_MAX),
            fix("close unused connections; ss -xp | grep kard.sock lists them"));
    return 0;
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct server_unix *s = listener->data;
    if (status < 0 || s->closing) {
        if (status < 0)
            log_line(LOG_WARN, "cannot accept a connection: %s", uv_strerror(status));
        return;
    }
    struct conn *c = MEM_NEW(struct conn);
    c->server = s;
    c->turn = (struct turn){.run = conn_take_turn, .ctx = c};
    c->link = &s->conns;
    c->next = s->conns;
    if (c->next)
        c->next->link = &c->next;
    s->conns = c;
    s->conns_n++;
    uv_pipe_init(s->loop, &c->pipe, 0);
    c->pipe.data = c;
    if (uv_accept(listener, (uv_stream_t *)&c->pipe) < 0) {
        conn_close(c);
        return;
    }
    struct err e;
    if (conn_admit(c, &e) < 0)
        conn_refuse(c, &e);
    else if (uv_read_start((uv_stream_t *)&c->pipe, on_space, on_read) < 0)
        conn_close(c);
}

/* --- turns ------------------------------------------------------------------------------------ */

/* What their callers' leaving means to the agent. */
static void see_to_late(struct server_unix *s)
{
    struct conn *next;
    for (struct conn *c = s->conns; c && s->late; c = next) {
        bool was_closed = c->closed;
        if (was_closed) {
            s->late--;
            calls_cancel(c, false);
        } else if (c->ended) {
            c->ended = false;
            s->late--;
            on_eof(c);
        }
        next = c->next; /* only now: if the agent yielded, other connections may have been freed */
        if (was_closed)
            conn_free(c);
    }
}

bool server_unix_work(struct server_unix *s)
{
    if (s->late)
        see_to_late(s);
    return turns_run_one(&s->turns);
}

void server_unix_work_quick(struct server_unix *s)
{
    turns_run_quick(&s->turns);
}

bool server_unix_waits(const struct server_unix *s)
{
    return s->turns.first || s->late;
}

/* --- life ------------------------------------------------------------------------------------ */

static void on_server_closed(uv_handle_t *h)
{
    struct server_unix *s = h->data;
    h->data = NULL;
    if (s->conns_n == 0)
        free(s);
}

void server_unix_close(struct server_unix *s)
{
    if (!s || s->closing)
        return;
    s->closing = true;
    unix_socket_remove(&s->socket);
    see_to_late(s);
    for (struct conn *c = s->conns; c; c = c->next)
        conn_close(c);
    uv_close((uv_handle_t *)&s->pipe, on_server_closed);
}

int server_unix_open(struct uv_loop_s *loop, const struct server_unix_options *opt,
    struct agent_api *agent, struct server_unix **ret, struct err *e)
{
    struct server_unix *s = MEM_NEW(struct server_unix);
    s->loop = loop;
    s->agent = agent;
    s->in_turns = opt->in_turns;
    int fd = -1;
    int r = unix_socket_open(&s->socket, opt->path, opt->group, opt->read_group, &fd, e);
    if (r < 0) {
        free(s);
        return r;
    }
    uv_pipe_init(loop, &s->pipe, 0);
    s->pipe.data = s;
    r = uv_pipe_open(&s->pipe, fd);
    if (r < 0)
        close(fd);
    else
        r = uv_listen((uv_stream_t *)&s->pipe, LISTEN_BACKLOG, on_connection);
    if (r < 0) {
        err_set(e, ERR_IO, what("cannot listen on %s", opt->path), why("%s", uv_strerror(r)), NULL);
        server_unix_close(s);
        return -ERR_IO;
    }
    *ret = s;
    return 0;
}
