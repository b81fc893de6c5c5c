/* kernel_nl_look.c: a few links, read by themselves.
 *
 * Happy path: notifications are taken in, the links are asked for by name, all in one datagram, and
 * what hangs on them comes out of the cache, which reads it again where it may have changed. What
 * else moved is known from the notifications.
 * Failure modes: answers that were lost, or a cache that knows nothing: the whole state is read. */
#include <errno.h>
#include <linux/if.h>
#include <linux/if_link.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <netlink/socket.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum {
    LINKS_ASKED_AT_ONCE = 32, /* their answers, some KiB each, fit the smallest receive buffer */
    LOOK_TRIES = 3,
};

/* --- links by themselves ---------------------------------------------------------------------- */

struct reading {
    struct kernel_nl *k;
    const char *const *names; /* NULL: by index */
    const uint32_t *indices;
    uint32_t first; /* number of the first request that is under way */
    size_t n;       /* how many are */
    struct link_set *ret_found;
    bool news;
};

static bool is_a_name(const char *name)
{
    size_t n = strlen(name);
    return n > 0 && n < IFNAMSIZ;
}

/* One datagram of questions. */
static int links_ask(struct reading *g, size_t from, struct err *e)
{
    struct kernel_nl *k = g->k;
    struct buf out = {0};
    g->first = k->seq + 1;
    for (size_t i = from; i < from + g->n; i++) {
        struct nl_msg *m = message_link(RTM_GETLINK, 0, g->names != NULL ? 0 : g->indices[i]);
        struct nlmsghdr *h = nlmsg_hdr(m);
        if (g->names != NULL) /* the kernel refuses what is no name */
            nla_put_string(m, IFLA_IFNAME, is_a_name(g->names[i]) ? g->names[i] : "");
        nla_put_u32(m, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
        h->nlmsg_seq = ++k->seq;
        h->nlmsg_pid = nl_socket_get_local_port(k->ask);
        buf_add(&out, h, NLMSG_ALIGN(h->nlmsg_len));
        nlmsg_free(m);
    }
    int r = nl_sendto(k->ask, out.p, out.n);
    buf_done(&out);
    return r >= 0 ? 0
                  : err_set(e, ERR_KERNEL, what("cannot read an interface from the kernel"),
                        why("%s", nl_geterror(r)), NULL);
}

/* By one of its alternative names the kernel finds a link, too: that is not the one asked for. */
static void link_take(struct reading *g, size_t i, struct nlmsghdr *h)
{
    struct kernel_cache *c = &g->k->cache;
    struct link_row row;
    if (h->nlmsg_type != RTM_NEWLINK || !link_decode(h, &row))
        return;
    if (g->names != NULL && strcmp(row.link.name, g->names[i]) != 0)
        return;
    bool known = link_set_has(&c->again[CLASS_LINK], row.link.index);
    if (kernel_cache_put(c, &row) && !known)
        g->news = true;
    if (g->ret_found != NULL)
        link_set_add(g->ret_found, row.link.index);
}

/* Each question has one answer, a link or an error. */
static int links_collect(struct reading *g, size_t from, struct err *e)
{
    struct kernel_nl *k = g->k;
    for (size_t answered = 0; answered < g->n;) {
        ssize_t n = recv(nl_socket_get_fd(k->ask), k->in, NL_RECEIVE_BYTES, MSG_TRUNC);
        if (n < 0 && errno == EINTR)
            continue;
        if (n < 0 && errno == ENOBUFS) {
            k->cache.dirty[CLASS_LINK] = true;
            return err_set(e, ERR_BUSY, what("netlink replies were lost"), NULL, NULL);
        }
        if (n <= 0 || n > NL_RECEIVE_BYTES)
            return err_set(e, ERR_KERNEL, what("the kernel did not report the requested interface"),
                why("%s", n < 0 ? strerror(errno) : "the netlink reply has an invalid length"),
                NULL);
        int left = (int)n;
        for (struct nlmsghdr *h = (struct nlmsghdr *)k->in; nlmsg_ok(h, left);
             h = nlmsg_next(h, &left)) {
            size_t i = h->nlmsg_seq - g->first;
            if (i >= g->n)
                continue;
            answered++;
            link_take(g, from + i, h);
        }
    }
    return 0;
}

int links_read(struct kernel_nl *k, const char *const *names, const uint32_t *indices, size_t n,
    struct link_set *ret_found, struct err *e)
{
    struct reading g = {.k = k, .names = names, .indices = indices, .ret_found = ret_found};
    int r = 0;
    for (size_t from = 0; from < n && r == 0; from += g.n) {
        g.n = n - from < LINKS_ASKED_AT_ONCE ? n - from : LINKS_ASKED_AT_ONCE;
        r = links_ask(&g, from, e);
        if (r == 0)
            r = links_collect(&g, from, e);
    }
    return r == 0 ? g.news : r;
}

/* --- the look --------------------------------------------------------------------------------- */

/* Until no notification was older than what was read, which it would have taken back. */
static int links_asked(struct kernel_nl *k, const char *const *names, size_t n,
    struct link_set *ret_found, struct err *e)
{
    int r = 0;
    for (int i = 0; i < LOOK_TRIES && r == 0; i++) {
        unsigned seen = notifications_drain(k);
        k->unreported |= seen;
        if (k->cache.dirty[CLASS_LINK])
            return -ERR_BUSY;
        if (i > 0 && seen == 0)
            break;
        ret_found->n = 0;
        r = links_read(k, names, NULL, n, ret_found, e);
        if (r > 0)
            k->unreported |= 1U << KERNEL_CHANGED;
        r = r < 0 ? r : 0;
    }
    struct link_set *again = &k->cache.again[CLASS_LINK];
    for (size_t i = 0; i < ret_found->n && r == 0; i++)
        link_set_drop(again, ret_found->v[i]);
    if (r == 0 && again->n > 0) /* whether they moved must be known */
        r = links_read(k, NULL, again->v, again->n, NULL, e);
    if (r >= 0)
        again->n = 0;
    return r < 0 ? r : 0;
}

/* A class that must be listed as a whole waits for a dump. */
static int rows_current(
    struct kernel_nl *k, unsigned class, const struct link_set *found, struct err *e)
{
    if (k->cache.dirty[class] && found->n <= LINKS_AGAIN_MAX &&
        class_refresh_of(k, class, found, e) == 0)
        return 0;
    return class_current(k, class, e);
}

/* All are listed, so it is known whether others changed. */
static int whole_current(
    struct kernel_nl *k, enum row_kind kind, const char *const *names, size_t n, struct err *e)
{
    struct kernel_cache *c = &k->cache;
    bool any = c->moved.any;
    struct netstate all[2] = {0}, others[2];
    if (!c->dirty[kind] && !row_nls[kind]->in_doubt(c)) {
        c->again[kind].n = 0;
        return 0;
    }
    kernel_cache_rows(c, kind, &all[0]);
    int r = class_current(k, kind, e);
    kernel_cache_rows(c, kind, &all[1]);
    for (size_t i = 0; i < 2; i++) {
        kernel_select(&all[i], names, n, true, &others[i]);
        netstate_done(&all[i]);
    }
    c->moved.any = any || !netstate_equal(&others[0], &others[1]);
    netstate_done(&others[0]);
    netstate_done(&others[1]);
    return r;
}

/* What the cache had, right or not, was told or noted as moved since. */
static int look_at_all(struct kernel_nl *k, const char *const *names, size_t n,
    struct netstate *ret, bool *ret_more, struct err *e)
{
    struct kernel_cache *c = &k->cache;
    struct netstate had, have, others[2];
    struct link_set of = {0};
    state_of_cache(k, NULL, &had);
    kernel_select(&had, names, n, false, ret);
    for (size_t i = 0; i < ret->links.n; i++)
        link_set_add(&of, ret->links.v[i].index);
    netstate_done(ret);
    bool more = c->moved.readings == 0 || kernel_cache_others_moved(c, &of, names, n);
    free(of.v);
    int r = state_read(k, false, &have, e);
    if (r == 0) {
        kernel_select(&had, names, n, true, &others[0]);
        kernel_select(&have, names, n, true, &others[1]);
        *ret_more = more || !netstate_equal(&others[0], &others[1]);
        kernel_select(&have, names, n, false, ret);
        netstate_done(&others[0]);
        netstate_done(&others[1]);
        netstate_done(&have);
    }
    netstate_done(&had);
    return r;
}

static int look_at_few(struct kernel_nl *k, const char *const *names, size_t n,
    const struct link_set *found, struct netstate *ret, bool *ret_more, struct err *e)
{
    int r = 0;
    for (enum row_kind kind = 0; kind < ROW_KINDS && r == 0; kind++)
        if (row_nls[kind] != NULL)
            r = row_nls[kind]->in_doubt != NULL ? whole_current(k, kind, names, n, e)
                                                : rows_current(k, kind, found, e);
    if (r != 0)
        return r;
    state_of_cache(k, found, ret);
    *ret_more = kernel_cache_others_moved(&k->cache, found, names, n);
    return 0;
}

int kernel_nl_look(struct kernel *base, const char *const *names, size_t n, struct netstate *ret,
    bool *ret_more, struct err *e)
{
    struct kernel_nl *k = (struct kernel_nl *)base;
    struct link_set found = {0};
    unsigned unreported = k->unreported;
    int r = links_asked(k, names, n, &found, e);
    if (r == 0)
        r = look_at_few(k, names, n, &found, ret, ret_more, e);
    else if (r == -ERR_BUSY)
        r = look_at_all(k, names, n, ret, ret_more, e);
    free(found.v);
    if (r != 0)
        return r;
    if (*ret_more)
        k->unreported |= 1U << KERNEL_CHANGED;
    else if (k->applied) /* late echoes of our operations, such as the carrier of a new bridge */
        k->unreported = unreported;
    k->applied = false;
    kernel_cache_told(&k->cache);
    return 0;
}
