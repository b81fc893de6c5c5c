/* client.c: see netlink/client.h.
 *
 * libnl's sockets are not used: they map several errnos to one code, and allocate a buffer for each
 * datagram, which they free without wiping it. */
#include "netlink/client.h"

#include <errno.h>
#include <linux/genetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "base/sockopt.h"

enum { RECEIVE_BYTES = 64 * 1024, TIMEOUT_S = 10, DUMP_TRIES = 10 };
enum { SMALL_BYTES = 512, SMALL_BATCH = 64 };

struct nl_client {
    int fd;
    unsigned flags;
    uint32_t seq;
    uint8_t *in;
    size_t in_bytes;
    bool overrun; /* notifications were dropped, and older ones are still queued */
    char text[NL_ERROR_TEXT];
};

/* --- the socket ------------------------------------------------------------------------------- */

struct nl_client *nl_client_open(int protocol, unsigned flags)
{
    return nl_client_adopt(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol), flags);
}

/* Connecting assigns a port, and keeps other processes from sending to it. */
struct nl_client *nl_client_adopt(int fd, unsigned flags)
{
    const struct sockaddr_nl kernel = {.nl_family = AF_NETLINK};
    const struct timeval timeout = {.tv_sec = TIMEOUT_S};
    if (fd < 0)
        return NULL;
    if (connect(fd, (const struct sockaddr *)&kernel, sizeof(kernel)) < 0) {
        int error = errno;
        close(fd);
        errno = error;
        return NULL;
    }
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    (void)sockopt_set(fd, SOL_NETLINK, NETLINK_EXT_ACK, 1);
    (void)sockopt_set(fd, SOL_NETLINK, NETLINK_CAP_ACK, 1);
    if (flags & NL_CLIENT_STRICT)
        (void)sockopt_set(fd, SOL_NETLINK, NETLINK_GET_STRICT_CHK, 1);
    struct nl_client *c = MEM_NEW(struct nl_client);
    *c = (struct nl_client){
        .fd = fd, .flags = flags, .in = mem_resize(NULL, RECEIVE_BYTES), .in_bytes = RECEIVE_BYTES};
    return c;
}

void nl_client_close(struct nl_client *c)
{
    if (c == NULL)
        return;
    close(c->fd);
    free(c->in);
    free(c);
}

int nl_client_fd(const struct nl_client *c)
{
    return c->fd;
}

uint32_t nl_client_port(const struct nl_client *c)
{
    struct sockaddr_nl own = {0};
    (void)getsockname(c->fd, (struct sockaddr *)&own, &(socklen_t){sizeof(own)});
    return own.nl_pid;
}

/* Returns the full length of the datagram, even if it was truncated. */
static ssize_t read_datagram(struct nl_client *c, int flags)
{
    ssize_t n;
    do
        n = recv(c->fd, c->in, c->in_bytes, flags | MSG_TRUNC);
    while (n < 0 && errno == EINTR);
    return n;
}

/* Passes the messages of one datagram to `take`. */
static int receive(struct nl_client *c, int flags, nl_message_fn take, void *ctx)
{
    ssize_t n = c->flags & NL_CLIENT_LARGE ? read_datagram(c, flags | MSG_PEEK) : 0;
    if (n > (ssize_t)c->in_bytes) {
        c->in_bytes = (size_t)n;
        c->in = mem_resize(c->in, c->in_bytes);
    }
    if (n >= 0)
        n = read_datagram(c, flags);
    if (n < 0)
        return errno;
    bool fits = (size_t)n <= c->in_bytes;
    int left = fits ? (int)n : 0;
    for (struct nlmsghdr *h = (void *)c->in; nlmsg_ok(h, left); h = nlmsg_next(h, &left))
        take(ctx, h);
    if (c->flags & NL_CLIENT_SECRET)
        crypto_wipe(c->in, fits ? (size_t)n : c->in_bytes);
    return fits ? 0 : EMSGSIZE;
}

/* --- errors ----------------------------------------------------------------------------------- */

static bool is_final(const struct nlmsghdr *h)
{
    return h->nlmsg_type == NLMSG_ERROR || h->nlmsg_type == NLMSG_DONE;
}

int nl_ack_errno(const struct nlmsghdr *h)
{
    int error = 0;
    if (is_final(h) && nlmsg_valid_hdr(h, sizeof(error)))
        memcpy(&error, nlmsg_data(h), sizeof(error));
    return error < 0 ? -error : 0;
}

/* With NETLINK_CAP_ACK, no copy of the request's payload precedes the attributes. */
const char *nl_ack_text(const struct nlmsghdr *h)
{
    int header = h->nlmsg_type == NLMSG_DONE ? sizeof(int) : sizeof(struct nlmsgerr);
    if (!is_final(h) || !(h->nlmsg_flags & NLM_F_ACK_TLVS) || !nlmsg_valid_hdr(h, header))
        return "";
    const struct nlattr *a = nla_find(
        nlmsg_attrdata(h, header), nlmsg_attrlen(h, header), NLMSGERR_ATTR_MSG);
    return a != NULL && memchr(nla_data(a), 0, (size_t)nla_len(a)) != NULL ? nla_data(a) : "";
}

const char *nl_client_text(const struct nl_client *c)
{
    return c->text;
}

const char *nl_client_strerror(const struct nl_client *c, int error)
{
    return c != NULL && c->text[0] != '\0' ? c->text : strerror(error);
}

/* Keeps the first error of an exchange, and its text. */
static void note_error(struct nl_client *c, const struct nlmsghdr *h, int *error)
{
    if (*error != 0 || nl_ack_errno(h) == 0)
        return;
    *error = nl_ack_errno(h);
    snprintf(c->text, sizeof(c->text), "%s", nl_ack_text(h));
}

/* --- requests and dumps ----------------------------------------------------------------------- */

struct nl_msg *nl_request_new(int type, int flags, const void *header, size_t bytes)
{
    struct nl_msg *m = nlmsg_alloc_simple(type, NLM_F_REQUEST | flags);
    if (m == NULL ||
        (bytes > 0 && nlmsg_append(m, (void *)(uintptr_t)header, bytes, NLMSG_ALIGNTO) < 0))
        mem_exhausted();
    return m;
}

struct exchange {
    struct nl_client *c;
    nl_message_fn take;
    void *ctx;
    bool ended, interrupted;
    int error;
};

static void exchange_take(void *ctx, struct nlmsghdr *h)
{
    struct exchange *x = ctx;
    if (x->ended || h->nlmsg_seq != x->c->seq)
        return;
    x->interrupted |= (h->nlmsg_flags & NLM_F_DUMP_INTR) != 0;
    x->ended = is_final(h);
    if (!x->ended && x->take != NULL)
        x->take(x->ctx, h);
    else if (h->nlmsg_type == NLMSG_ERROR || !(x->c->flags & NL_CLIENT_PARTIAL_DUMPS))
        note_error(x->c, h, &x->error);
}

static int exchange(struct nl_client *c, struct nlmsghdr *h, nl_message_fn take, void *ctx)
{
    struct exchange x = {.c = c, .take = take, .ctx = ctx};
    c->text[0] = '\0';
    h->nlmsg_seq = ++c->seq;
    int r = send(c->fd, h, h->nlmsg_len, 0) < 0 ? errno : 0;
    while (r == 0 && !x.ended)
        r = receive(c, 0, exchange_take, &x);
    if (r != 0)
        return r == EAGAIN ? ETIMEDOUT : r;
    return x.interrupted ? EAGAIN : x.error;
}

static void request_free(const struct nl_client *c, struct nl_msg *m)
{
    if (c->flags & NL_CLIENT_SECRET)
        crypto_wipe(nlmsg_hdr(m), nlmsg_hdr(m)->nlmsg_len);
    nlmsg_free(m);
}

int nl_client_request(struct nl_client *c, struct nl_msg *m, nl_message_fn take, void *ctx)
{
    nlmsg_hdr(m)->nlmsg_flags |= NLM_F_ACK;
    int r = exchange(c, nlmsg_hdr(m), take, ctx);
    request_free(c, m);
    return r;
}

int nl_client_dump(
    struct nl_client *c, struct nl_msg *m, nl_message_fn take, void (*reset)(void *ctx), void *ctx)
{
    nlmsg_hdr(m)->nlmsg_flags |= NLM_F_DUMP;
    int r = exchange(c, nlmsg_hdr(m), take, ctx);
    for (int i = 1; r == EAGAIN && reset != NULL && i < DUMP_TRIES; i++) {
        reset(ctx);
        r = exchange(c, nlmsg_hdr(m), take, ctx);
    }
    request_free(c, m);
    return r;
}

/* --- batches ---------------------------------------------------------------------------------- */

void nl_batch_add(struct buf *batch, struct nl_msg *m)
{
    buf_add(batch, nlmsg_hdr(m), NLMSG_ALIGN(nlmsg_hdr(m)->nlmsg_len));
    nlmsg_free(m);
}

struct batch_replies {
    struct nl_client *c;
    nl_reply_fn take;
    void *ctx;
    uint32_t first; /* sequence number */
    int error;
};

static void batch_take(void *ctx, struct nlmsghdr *h)
{
    struct batch_replies *b = ctx;
    uint32_t request = h->nlmsg_seq - b->first;
    if (request > b->c->seq - b->first)
        return;
    note_error(b->c, h, &b->error);
    if (b->take != NULL)
        b->take(b->ctx, request, h);
}

/* The kernel handles the requests within send(), so all replies are queued when it returns. */
int nl_client_batch(struct nl_client *c, struct buf *batch, nl_reply_fn take, void *ctx)
{
    struct batch_replies b = {.c = c, .take = take, .ctx = ctx, .first = c->seq + 1};
    int left = (int)batch->n;
    c->text[0] = '\0';
    if (left == 0)
        return 0;
    for (struct nlmsghdr *h = (void *)batch->p; nlmsg_ok(h, left); h = nlmsg_next(h, &left))
        h->nlmsg_seq = ++c->seq;
    int r = send(c->fd, batch->p, batch->n, 0) < 0 ? errno : 0;
    buf_clear(batch);
    if (r != 0)
        return r == ENOBUFS ? ENOMEM : r; /* ENOBUFS is reserved for lost replies */
    r = nl_client_drain(c, batch_take, &b);
    return take == NULL && b.error != 0 ? b.error : r;
}

/* --- attributes and generic netlink ----------------------------------------------------------- */

bool nl_attr_read(const struct nlattr *a, void *ret, size_t bytes)
{
    if (a == NULL || (size_t)nla_len(a) != bytes)
        return false;
    memcpy(ret, nla_data(a), bytes);
    return true;
}

static void take_family(void *ctx, struct nlmsghdr *h)
{
    struct nl_family *f = ctx;
    struct nlattr *tb[CTRL_ATTR_MAX + 1], *group[CTRL_ATTR_MCAST_GRP_MAX + 1];
    if (nlmsg_parse(h, GENL_HDRLEN, tb, CTRL_ATTR_MAX, NULL) < 0)
        return;
    (void)nl_attr_read(tb[CTRL_ATTR_FAMILY_ID], &f->id, sizeof(f->id));
    const struct nlattr *groups = tb[CTRL_ATTR_MCAST_GROUPS];
    if (groups != NULL && nla_ok(nla_data(groups), nla_len(groups)) &&
        nla_parse_nested(group, CTRL_ATTR_MCAST_GRP_MAX, nla_data(groups), NULL) == 0)
        (void)nl_attr_read(group[CTRL_ATTR_MCAST_GRP_ID], &f->group, sizeof(f->group));
}

struct nl_family nl_client_family(struct nl_client *c, const char *name)
{
    const struct genlmsghdr header = {.cmd = CTRL_CMD_GETFAMILY, .version = 1};
    struct nl_family f = {0};
    if (c == NULL)
        return f;
    struct nl_msg *m = nl_request_new(GENL_ID_CTRL, 0, &header, sizeof(header));
    nla_put_string(m, CTRL_ATTR_FAMILY_NAME, name);
    (void)nl_client_request(c, m, take_family, &f);
    return f;
}

/* --- notifications ---------------------------------------------------------------------------- */

int nl_client_join(struct nl_client *c, uint32_t group)
{
    return sockopt_set(c->fd, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, (int)group) ? 0 : errno;
}

int nl_client_drain(struct nl_client *c, nl_message_fn take, void *ctx)
{
    for (int lost = 0;;) {
        int r = receive(c, MSG_DONTWAIT, take, ctx);
        if (r == ENOBUFS || r == EMSGSIZE)
            lost = ENOBUFS;
        else if (r != 0)
            return r == EAGAIN ? lost : r;
    }
}

/* After an overrun the kernel drops notifications silently until the queue is empty. The loss is
 * reported only then, so that the caller's dump comes after the last of them. */
int nl_client_drain_small(struct nl_client *c, size_t max, nl_message_fn take, void *ctx)
{
    struct mmsghdr m[SMALL_BATCH];
    struct iovec io[SMALL_BATCH];
    for (size_t i = 0; i < SMALL_BATCH; i++) {
        io[i] = (struct iovec){c->in + i * SMALL_BYTES, SMALL_BYTES};
        m[i] = (struct mmsghdr){.msg_hdr = {.msg_iov = &io[i], .msg_iovlen = 1}};
    }
    for (size_t read = 0; read < max; read += SMALL_BATCH) {
        int n = recvmmsg(c->fd, m, SMALL_BATCH, MSG_DONTWAIT, NULL);
        if (n < 0 && errno == ENOBUFS) {
            c->overrun = true;
            continue;
        }
        for (int i = 0; i < n; i++)
            if (nlmsg_ok(io[i].iov_base, (int)m[i].msg_len))
                take(ctx, io[i].iov_base);
        if (n < SMALL_BATCH) {
            int r = c->overrun ? ENOBUFS : 0;
            c->overrun = false;
            return r;
        }
    }
    return 0;
}
