/* driver_nl.c: the driver of the row type wireguard, over generic netlink.
 *
 * The kernel does not announce changes of WireGuard settings, so nothing is cached, and the agent
 * polls (converge/encryption.c). Requests and dumps contain the private key: their buffers are
 * wiped. A host without WireGuard has no rows and lacks KF_WIREGUARD. */
#include <errno.h>
#include <linux/genetlink.h>
#include <linux/wireguard.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/map.h"
#include "base/mem.h"
#include "intent/encryption.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/netlink/kernel_nl.h"
#include "netcfg/rows/row.h"
#include "netcfg/wireguard/message.h"

enum { DUMP_TRIES = 10 };

struct wireguard_driver {
    struct kernel base;
    int fd;
    uint16_t family; /* of generic netlink; 0: this kernel has no WireGuard */
    uint32_t seq;
    struct dh_secret key;
    bool has_key;
    struct map configured; /* public key → the peer's row as it was last set */
    struct kernel_features features;
};

/* --- requests --------------------------------------------------------------------------------- */

static struct nl_msg *request_new(uint16_t family, uint8_t command, uint16_t flags)
{
    struct nl_msg *m = message_new(family, flags);
    struct genlmsghdr head = {.cmd = command, .version = WG_GENL_VERSION};
    nlmsg_append(m, &head, sizeof(head), NLMSG_ALIGNTO);
    return m;
}

struct answer {
    void (*take)(struct nlmsghdr *h, void *ctx); /* may be NULL */
    void *ctx;
    bool ended;
    int failed; /* an errno; EAGAIN: a change interrupted the dump */
};

static void answer_read(uint32_t seq, void *bytes, int left, struct answer *a)
{
    for (struct nlmsghdr *h = bytes; !a->ended && nlmsg_ok(h, left); h = nlmsg_next(h, &left)) {
        int code = 0;
        if (h->nlmsg_seq != seq)
            continue;
        if (h->nlmsg_flags & NLM_F_DUMP_INTR)
            a->failed = EAGAIN;
        a->ended = h->nlmsg_type == NLMSG_DONE || h->nlmsg_type == NLMSG_ERROR;
        if (a->ended && nlmsg_datalen(h) >= (int)sizeof(code))
            memcpy(&code, nlmsg_data(h), sizeof(code));
        if (code < 0)
            a->failed = -code;
        if (!a->ended && a->take != NULL)
            a->take(h, a->ctx);
    }
}

/* Frees the request. Returns 0 or an errno. */
static int ask(struct wireguard_driver *d, struct nl_msg *m, struct answer a)
{
    struct nlmsghdr *h = nlmsg_hdr(m);
    h->nlmsg_seq = ++d->seq;
    int failed = send(d->fd, h, h->nlmsg_len, 0) < 0 ? errno : 0;
    crypto_wipe(h, h->nlmsg_len);
    nlmsg_free(m);
    void *in = mem_resize(NULL, NL_RECEIVE_BYTES);
    while (failed == 0 && !a.ended) {
        ssize_t n = recv(d->fd, in, NL_RECEIVE_BYTES, 0);
        if (n < 0 && errno != EINTR)
            failed = errno == EAGAIN ? ETIMEDOUT : errno;
        if (n <= 0)
            continue;
        answer_read(d->seq, in, (int)n, &a);
        crypto_wipe(in, (size_t)n);
    }
    free(in);
    return failed != 0 ? failed : a.failed;
}

/* --- reading ---------------------------------------------------------------------------------- */

static void take_rows(struct nlmsghdr *h, void *state)
{
    wireguard_decode(h, state);
}

/* WireGuard follows a peer to the address from which its last authentic packet came. That is not
 * drift, so a peer's endpoint reads as it was set. */
static void complete(const struct wireguard_driver *d, struct netstate *s)
{
    for (size_t i = 0; i < s->wireguards.n; i++) {
        struct netwireguard *w = &s->wireguards.v[i];
        const struct netwireguard *set = map_get(&d->configured, w->key, sizeof(w->key));
        if (!w->is_peer) {
            w->altered |= !wireguard_has_ipv6(w->link);
        } else if (set != NULL && w->endpoint.family != 0) {
            w->endpoint = set->endpoint;
            w->port = set->port;
        }
    }
    netstate_sort(s);
    rows_drop_duplicates(s, ROW_WIREGUARD);
}

static int driver_read(struct kernel *base, struct netstate *ret, struct err *e)
{
    struct wireguard_driver *d = (struct wireguard_driver *)base;
    int failed = d->family != 0 ? EAGAIN : 0;
    *ret = (struct netstate){0};
    for (int i = 0; failed == EAGAIN && i < DUMP_TRIES; i++) {
        struct nl_msg *m = request_new(d->family, WG_CMD_GET_DEVICE, NLM_F_DUMP);
        nla_put_string(m, WGDEVICE_A_IFNAME, WIREGUARD_LINK);
        failed = ask(d, m, (struct answer){.take = take_rows, .ctx = ret});
        if (failed != 0)
            netstate_done(ret);
    }
    complete(d, ret);
    /* There is no such interface, or it is of another type, or the module was unloaded. */
    if (failed == 0 || failed == ENODEV || failed == EOPNOTSUPP || failed == ENOENT)
        return 0;
    return err_set(e, ERR_KERNEL, what("cannot read the WireGuard settings of " WIREGUARD_LINK),
        why("%s", strerror(failed)), NULL);
}

static int driver_dump(struct kernel *base, bool with_stats, struct netstate *ret, struct err *e)
{
    (void)with_stats;
    if (link_index(WIREGUARD_LINK) != 0)
        return driver_read(base, ret, e);
    *ret = (struct netstate){0};
    return 0;
}

static int driver_look(struct kernel *base, const char *const *names, size_t n,
    struct netstate *ret, bool *ret_more, struct err *e)
{
    *ret_more = false;
    for (size_t i = 0; i < n; i++)
        if (strcmp(names[i], WIREGUARD_LINK) == 0)
            return driver_dump(base, false, ret, e);
    *ret = (struct netstate){0};
    return 0;
}

/* --- changing --------------------------------------------------------------------------------- */

static void take_family(struct nlmsghdr *h, void *driver)
{
    uint64_t id;
    if (nlmsg_valid_hdr(h, GENL_HDRLEN) &&
        take_uint(nlmsg_find_attr(h, GENL_HDRLEN, CTRL_ATTR_FAMILY_ID), 2, &id))
        ((struct wireguard_driver *)driver)->family = (uint16_t)id;
}

/* Loads the module. One that is loaded again gets another number. */
static void find_family(struct wireguard_driver *d)
{
    struct nl_msg *m = request_new(GENL_ID_CTRL, CTRL_CMD_GETFAMILY, NLM_F_ACK);
    nla_put_string(m, CTRL_ATTR_FAMILY_NAME, WG_GENL_NAME);
    d->family = 0;
    (void)ask(d, m, (struct answer){.take = take_family, .ctx = d});
}

static void change(struct wireguard_driver *d, const struct kop *op, struct kop_result *ret)
{
    const struct netwireguard *w = &op->wireguard;
    if (!w->is_peer) {
        find_family(d);
        wireguard_enable_ipv6(w->link);
    }
    if (d->family == 0 || (!w->is_peer && !d->has_key)) {
        kop_result_set(ret, ENOKEY, d->family == 0 ? "this kernel lacks WireGuard" : "");
        return;
    }
    struct nl_msg *m = request_new(d->family, WG_CMD_SET_DEVICE, NLM_F_ACK);
    wireguard_encode(op, &d->key, m);
    int failed = ask(d, m, (struct answer){0});
    if (failed != 0 && (kop_adds(op) || failed != ENODEV)) {
        kop_result_set(ret, failed, "");
        return;
    }
    free(map_remove(&d->configured, w->key, sizeof(w->key)));
    if (w->is_peer && kop_adds(op))
        map_set(&d->configured, w->key, sizeof(w->key), mem_dup(w, sizeof(*w)));
}

static int driver_apply(struct kernel *base, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    (void)e;
    memset(ret_results, 0, n * sizeof(*ret_results));
    for (size_t i = 0; i < n; i++)
        change((struct wireguard_driver *)base, &ops[i], &ret_results[i]);
    return 0;
}

static void driver_key(struct kernel *base, const struct dh_secret *key)
{
    struct wireguard_driver *d = (struct wireguard_driver *)base;
    d->key = *key;
    d->has_key = true;
}

/* --- life ------------------------------------------------------------------------------------- */

static int driver_fd(struct kernel *base)
{
    (void)base;
    return -1;
}

static unsigned driver_events(struct kernel *base)
{
    (void)base;
    return 0;
}

static const struct kernel_features *driver_features(struct kernel *base)
{
    return &((struct wireguard_driver *)base)->features;
}

static void driver_close(struct kernel *base)
{
    struct wireguard_driver *d = (struct wireguard_driver *)base;
    if (d->fd >= 0)
        close(d->fd);
    map_done_with(&d->configured, free);
    crypto_wipe(&d->key, sizeof(d->key));
    free(d);
}

int wireguard_driver_open(struct kernel **ret, struct err *e)
{
    static const struct kernel_ops ops = {
        .dump = driver_dump,
        .look = driver_look,
        .apply = driver_apply,
        .fd = driver_fd,
        .events = driver_events,
        .features = driver_features,
        .close = driver_close,
        .wireguard = driver_read,
        .wireguard_key = driver_key,
    };
    const struct timeval timeout = {.tv_sec = NL_TIMEOUT_S};
    struct wireguard_driver *d = MEM_NEW(struct wireguard_driver);
    (void)e; /* kard runs without WireGuard */
    d->base.ops = &ops;
    d->fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_GENERIC);
    if (d->fd >= 0 && setsockopt(d->fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout)) == 0)
        find_family(d);
    d->features.has[KF_WIREGUARD] = d->family != 0;
    *ret = &d->base;
    return 0;
}
