/* socket_nl.c: kar's nftables tables over netlink: listings, notifications and set elements.
 *
 * Happy path: one socket sends and one listens. A transaction is one datagram, which the kernel
 * commits or discards before send returns.
 * Failure modes: a listing that another transaction interrupts is ERR_BUSY; lost notifications
 * count as a change; without the privilege for a large buffer, a transaction that exceeds
 * net.core.wmem_max is split. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/sockopt.h"
#include "netcfg/nftables/element_nl.h"
#include "netcfg/nftables/listing.h"
#include "netcfg/nftables/nft.h"
#include "netlink/client.h"

enum {
    QUEUE_BYTES = 1 << 20,
    TRANSACTION_BYTES = 128 << 20, /* a limit, not an allocation: two million elements */
    MESSAGE_BYTES_MAX = 640,
};

struct nft_socket {
    struct nl_client *ask, *listen;
    uint64_t generation;
    bool changed;                 /* a notification of the current drain concerns kar's tables */
    struct kernel_tables tables;  /* that the last listing found */
    struct host_links host_links; /* that the kernel has */
    size_t transaction_bytes_max;
};

/* --- opening and closing ---------------------------------------------------------------------- */

static void configure_ask(struct nft_socket *s)
{
    int fd = nl_client_fd(s->ask), bytes = 0;
    socklen_t size = sizeof(bytes);
    sockopt_buffer(fd, SO_SNDBUF, TRANSACTION_BYTES);
    (void)getsockopt(fd, SOL_SOCKET, SO_SNDBUF, &bytes, &size);
    s->transaction_bytes_max = (size_t)bytes - 2 * (size_t)MESSAGE_BYTES_MAX;
}

/* The echoes of this socket's own transactions are dropped in the kernel. Returns 0 or an errno. */
static int configure_listen(struct nft_socket *s)
{
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct nlmsghdr, nlmsg_pid)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, htonl(nl_client_port(s->ask)), 0, 1),
        BPF_STMT(BPF_RET | BPF_K, 0),
        BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
    };
    (void)sockopt_filter(nl_client_fd(s->listen), code, ARRAY_LEN(code));
    sockopt_buffer(nl_client_fd(s->listen), SO_RCVBUF, QUEUE_BYTES);
    return nl_client_join(s->listen, NFNLGRP_NFTABLES);
}

int nft_socket_open(struct nft_socket **ret, struct err *e)
{
    struct nft_socket *s = MEM_NEW(struct nft_socket);
    s->ask = nl_client_open(NETLINK_NETFILTER, 0);
    s->listen = s->ask != NULL ? nl_client_open(NETLINK_NETFILTER, 0) : NULL;
    int r = s->listen != NULL ? configure_listen(s) : errno;
    if (r != 0) {
        nft_socket_close(s);
        return err_set(
            e, ERR_KERNEL, what("cannot open a netfilter socket"), why("%s", strerror(r)), NULL);
    }
    configure_ask(s);
    *ret = s;
    return 0;
}

void nft_socket_close(struct nft_socket *s)
{
    if (s == NULL)
        return;
    nl_client_close(s->ask);
    nl_client_close(s->listen);
    free(s->host_links.v);
    free(s);
}

static void discard(void *ctx, struct nlmsghdr *h)
{
    (void)ctx, (void)h;
}

/* This also ends an unfinished dump, which would make the next one fail. */
void nft_socket_discard_replies(struct nft_socket *s)
{
    (void)nl_client_drain(s->ask, discard, NULL);
}

bool nft_socket_use(struct nft_socket *s, int fd)
{
    struct nl_client *ask = nl_client_adopt(fcntl(fd, F_DUPFD_CLOEXEC, 0), 0);
    if (ask == NULL)
        return false;
    nl_client_close(s->ask);
    s->ask = ask;
    /* systemd closes a socket that reports an error. A transaction's first reply is never lost. */
    (void)sockopt_set(fd, SOL_NETLINK, NETLINK_NO_ENOBUFS, 1);
    nft_socket_discard_replies(s);
    configure_ask(s);
    (void)configure_listen(s);
    return true;
}

bool nft_socket_uses(const struct nft_socket *s, int fd)
{
    struct sockaddr_nl at = {0};
    return fd >= 0 && getsockname(fd, (struct sockaddr *)&at, &(socklen_t){sizeof(at)}) == 0 &&
           at.nl_pid == nl_client_port(s->ask);
}

int nft_socket_request_fd(const struct nft_socket *s)
{
    return nl_client_fd(s->ask);
}

int nft_socket_fd(const struct nft_socket *s)
{
    return nl_client_fd(s->listen);
}

const char *nft_socket_strerror(const struct nft_socket *s, int error)
{
    return nl_client_strerror(s != NULL ? s->ask : NULL, error);
}

/* --- messages --------------------------------------------------------------------------------- */

static struct nl_msg *message(uint16_t type, uint16_t flags, uint8_t family)
{
    bool is_batch = type == NFNL_MSG_BATCH_BEGIN || type == NFNL_MSG_BATCH_END;
    struct nfgenmsg head = {family, NFNETLINK_V0, is_batch ? htons(NFNL_SUBSYS_NFTABLES) : 0};
    struct nl_msg *m = nlmsg_alloc_size(MESSAGE_BYTES_MAX);
    if (m == NULL)
        abort(); /* as base/mem: docs/adr/0001 */
    nlmsg_put(m, 0, 0, type, 0, NLM_F_REQUEST | flags);
    nlmsg_append(m, &head, sizeof(head), NLMSG_ALIGNTO);
    return m;
}

/* About one of kar's tables, or about something in it. */
static struct nl_msg *table_message(uint8_t type, uint16_t flags, enum ruleset_table t)
{
    struct nl_msg *m = message(
        (uint16_t)(NFNL_SUBSYS_NFTABLES << 8 | type), flags, ruleset_families[t].number);
    nla_put_string(m, NFTA_TABLE_NAME, RULESET_TABLE);
    return m;
}

static void take_notification(void *ctx, struct nlmsghdr *h)
{
    struct nft_socket *s = ctx;
    s->generation++;
    s->changed |= listing_is_ours(h);
}

bool nft_socket_changed(struct nft_socket *s)
{
    s->changed = false;
    bool lost = nl_client_drain(s->listen, take_notification, s) == ENOBUFS;
    s->generation += lost;
    return s->changed || lost;
}

uint64_t nft_socket_generation(const struct nft_socket *s)
{
    return s->generation;
}

/* --- listing ---------------------------------------------------------------------------------- */

static void take_listed(void *listing, struct nlmsghdr *h)
{
    listing_take(listing, h);
}

static int dump(struct nft_socket *s, struct nl_msg *m, struct listing *l)
{
    return nl_client_dump(s->ask, m, take_listed, NULL, l);
}

int nft_socket_list_chains(struct nft_socket *s, nft_take_fn take, void *ctx)
{
    return nl_client_dump(s->ask,
        message(NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETCHAIN, NLM_F_DUMP, NFPROTO_UNSPEC), take,
        NULL, ctx);
}

int nft_socket_list_set(
    struct nft_socket *s, const char *inet_table, const char *set, nft_take_fn take, void *ctx)
{
    struct nl_msg *m = message(
        NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETSETELEM, NLM_F_DUMP, NFPROTO_INET);
    nla_put_string(m, NFTA_SET_ELEM_LIST_TABLE, inet_table);
    nla_put_string(m, NFTA_SET_ELEM_LIST_SET, set);
    return nl_client_dump(s->ask, m, take, NULL, ctx);
}

static struct nl_msg *elements_request(enum ruleset_table t, const char *set)
{
    struct nl_msg *m = table_message(NFT_MSG_GETSETELEM, NLM_F_DUMP, t);
    nla_put_string(m, NFTA_SET_ELEM_LIST_SET, set);
    return m;
}

static int dump_table(struct nft_socket *s, enum ruleset_table t, struct listing *l)
{
    static const uint8_t objects[] = {NFT_MSG_GETSET, NFT_MSG_GETCHAIN, NFT_MSG_GETRULE};
    int r = dump(s, table_message(NFT_MSG_GETTABLE, NLM_F_DUMP, t), l);
    for (size_t i = 0; i < ARRAY_LEN(objects) && r == 0 && l->tables & 1U << t; i++)
        r = dump(s, table_message(objects[i], NLM_F_DUMP, t), l);
    return r;
}

static int dump_elements(struct nft_socket *s, struct listing *l)
{
    int r = dump(s, elements_request(TABLE_INET, GUEST_LINKS), l);
    if (r == 0)
        r = dump(s, elements_request(TABLE_INET, HOST_LINKS), l);
    for (size_t i = 0; i < RULESET_SETS && r == 0; i++)
        r = dump(s, elements_request(ruleset_sets[i].table, ruleset_sets[i].name), l);
    for (enum nft_part_id p = 0; p < PARTS; p++) {
        for (size_t i = 0; l->parts & 1U << p && i < nft_part(p)->sets_n && r == 0; i++) {
            const struct nft_set *set = &nft_part(p)->sets[i];
            if (!(set->flags & NFT_DYNAMIC))
                r = dump(s, elements_request(set->table, set->name), l);
        }
    }
    return r;
}

static void take_counts(void *counts, struct nlmsghdr *h)
{
    listing_take_counts(counts, h);
}

int nft_socket_list_counts(
    struct nft_socket *s, const struct nft_set *set, struct element_counts *ret)
{
    return nl_client_dump(s->ask, elements_request(set->table, set->name), take_counts, NULL, ret);
}

int nft_socket_get_count(
    struct nft_socket *s, const struct netelement *row, struct element_counts *ret)
{
    struct nl_msg *m = table_message(NFT_MSG_GETSETELEM, 0, nft_set_of(row)->table);
    nla_put_string(m, NFTA_SET_ELEM_LIST_SET, nft_set_of(row)->name);
    struct nlattr *list = nla_nest_start(m, NLA_F_NESTED | NFTA_SET_ELEM_LIST_ELEMENTS);
    struct nlattr *element = nla_nest_start(m, NLA_F_NESTED | NFTA_LIST_ELEM);
    element_encode(row, false, m);
    nla_nest_end(m, element);
    nla_nest_end(m, list);
    return nl_client_request(s->ask, m, take_counts, ret);
}

struct kernel_tables nft_socket_tables(const struct nft_socket *s)
{
    return s->tables;
}

int nft_socket_list(struct nft_socket *s, struct netstate *ret, struct err *e)
{
    struct listing l = {.port = nl_client_port(s->ask)};
    struct netstate rows;
    int r = 0;
    for (enum ruleset_table t = 0; t < RULESET_TABLES && r == 0; t++)
        r = dump_table(s, t, &l);
    if (r == 0 && l.tables != 0)
        r = dump_elements(s, &l);
    l.damaged |= r == ENOENT; /* a set is missing */
    struct kernel_tables tables = {l.tables, l.owned, l.foreign, l.uses};
    free(s->host_links.v);
    s->host_links = l.host_links;
    l.host_links = (struct host_links){0};
    host_links_sort(&s->host_links);
    listing_finish(&l, &rows);
    if (r == 0 || r == ENOENT) {
        s->tables = tables;
        *ret = rows;
        return 0;
    }
    netstate_done(&rows);
    return err_set(e, r == EAGAIN ? ERR_BUSY : ERR_KERNEL, what("cannot list the nftables rules"),
        why("%s", nft_socket_strerror(s, r)), NULL);
}

/* --- transactions ----------------------------------------------------------------------------- */

struct transaction {
    struct nft_socket *s;
    struct buf out;
    int errno_; /* the first one */
};

/* No message asks for an acknowledgement: the kernel answers only those that it refuses. */
static void commit(struct transaction *t)
{
    if (t->out.n == 0)
        return;
    nl_batch_add(&t->out, message(NFNL_MSG_BATCH_END, 0, AF_UNSPEC));
    t->errno_ = nl_client_batch(t->s->ask, &t->out, NULL, NULL);
    buf_done(&t->out);
}

static void add(struct transaction *t, struct nl_msg *m)
{
    if (t->out.n >= t->s->transaction_bytes_max)
        commit(t);
    if (t->errno_ != 0) {
        nlmsg_free(m);
        return;
    }
    if (t->out.n == 0)
        nl_batch_add(&t->out, message(NFNL_MSG_BATCH_BEGIN, 0, AF_UNSPEC));
    nl_batch_add(&t->out, m);
}

/* A message about one element, whose attributes the caller appends. */
struct element_message {
    struct nl_msg *m;
    struct nlattr *list, *element;
};

/* An addition is exclusive: an element that two rows shared would be deleted with the first. */
enum verb { DELETE, ADD, ADD_IF_MISSING };

static struct element_message element_begin(enum ruleset_table t, const char *set, enum verb verb)
{
    struct element_message e = {.m = verb == DELETE
                                         ? table_message(NFT_MSG_DELSETELEM, 0, t)
                                         : table_message(NFT_MSG_NEWSETELEM,
                                               NLM_F_CREATE | (verb == ADD ? NLM_F_EXCL : 0), t)};
    nla_put_string(e.m, NFTA_SET_ELEM_LIST_SET, set);
    e.list = nla_nest_start(e.m, NLA_F_NESTED | NFTA_SET_ELEM_LIST_ELEMENTS);
    e.element = nla_nest_start(e.m, NLA_F_NESTED | NFTA_LIST_ELEM);
    return e;
}

static void element_end(struct transaction *t, const struct element_message *e)
{
    nla_nest_end(e->m, e->element);
    nla_nest_end(e->m, e->list);
    add(t, e->m);
}

static void add_entry(
    struct transaction *t, const struct ruleset_set *set, const struct netfilter *f, enum verb verb)
{
    uint8_t key[RULESET_KEY_MAX];
    struct element_message e = element_begin(set->table, set->name, verb);
    struct nlattr *data = nla_nest_start(e.m, NLA_F_NESTED | NFTA_SET_ELEM_KEY);
    size_t key_bytes = ruleset_key_write(set, f, key);
    nla_put(e.m, NFTA_DATA_VALUE, (int)key_bytes, key);
    nla_nest_end(e.m, data);
    if (verb != DELETE && f->role != FILTER_ISOLATE)
        comment_encode(NFTA_SET_ELEM_USERDATA, f->link, e.m);
    element_end(t, &e);
}

static void add_element(struct transaction *t, const struct netelement *row, enum verb verb)
{
    struct element_message e = element_begin(nft_set_of(row)->table, nft_set_of(row)->name, verb);
    element_encode(row, verb != DELETE, e.m);
    element_end(t, &e);
}

static void add_key(
    struct transaction *t, const char *set, const void *key, size_t n, enum verb verb)
{
    struct element_message e = element_begin(TABLE_INET, set, verb);
    struct nlattr *data = nla_nest_start(e.m, NLA_F_NESTED | NFTA_SET_ELEM_KEY);
    nla_put(e.m, NFTA_DATA_VALUE, (int)n, key);
    nla_nest_end(e.m, data);
    element_end(t, &e);
}

static void add_flush(struct transaction *t, enum ruleset_table table, const char *set)
{
    struct nl_msg *m = table_message(NFT_MSG_DELSETELEM, 0, table);
    nla_put_string(m, NFTA_SET_ELEM_LIST_SET, set);
    add(t, m);
}

static void add_guest_links(struct transaction *t, const struct map *names, enum verb verb)
{
    const void *name;
    for (size_t i = 0; map_each(names, &i, &name, NULL, NULL);) {
        char key[IFNAME_BYTES] = "";
        memcpy(key, name, strnlen(name, IFNAME_MAX));
        add_key(t, GUEST_LINKS, key, sizeof(key), verb);
    }
}

static void add_rows(struct transaction *t, const struct netstate *rows, enum verb verb)
{
    for (size_t i = 0; i < rows->filters.n; i++)
        for (size_t s = 0; s < RULESET_SETS; s++)
            if (ruleset_set_has(&ruleset_sets[s], &rows->filters.v[i]))
                add_entry(t, &ruleset_sets[s], &rows->filters.v[i], verb);
    for (size_t i = 0; i < rows->elements.n; i++) {
        if (verb == DELETE && nft_set_of(&rows->elements.v[i])->flags & NFT_TIMEOUTS)
            add_element(t, &rows->elements.v[i], ADD_IF_MISSING); /* it may have expired */
        add_element(t, &rows->elements.v[i], verb);
    }
}

/* Guest links come first and leave last, because a large transaction may be split. */
int nft_socket_change(struct nft_socket *s, const struct nft_change *c)
{
    struct transaction t = {.s = s};
    struct map guest_links = MAP_INIT;
    guest_links_collect(c->added, &guest_links);
    add_guest_links(&t, &guest_links, ADD_IF_MISSING);
    map_done(&guest_links);
    if (c->deleted != NULL)
        add_rows(&t, c->deleted, DELETE);
    add_rows(&t, c->added, ADD);
    if (c->unused_links != NULL)
        add_guest_links(&t, c->unused_links, DELETE);
    if (c->flushed != NULL)
        add_flush(&t, c->flushed->table, c->flushed->name);
    commit(&t);
    return t.errno_;
}

int nft_socket_fill(
    struct nft_socket *s, const struct element_count *v, size_t n, const char *suffix)
{
    struct transaction t = {.s = s};
    char name[NFT_NAME];
    for (const struct element_count *c = v; c < ARRAY_END(v, n); c++) {
        const struct nft_set *set = nft_set_of(&c->element);
        snprintf(name, sizeof(name), "%s%s", set->name, suffix);
        struct element_message e = element_begin(set->table, name, ADD_IF_MISSING);
        element_encode_count(c, e.m);
        element_end(&t, &e);
    }
    commit(&t);
    return t.errno_;
}

int nft_socket_set_host_links(struct nft_socket *s, const struct host_links *l)
{
    struct transaction t = {.s = s};
    if (host_links_equal(l, &s->host_links))
        return 0;
    add_flush(&t, TABLE_INET, HOST_LINKS);
    s->host_links.n = 0;
    for (size_t i = 0; i < l->n; i++) {
        add_key(&t, HOST_LINKS, &l->v[i], sizeof(l->v[i]), ADD);
        VEC_PUSH(&s->host_links, l->v[i]);
    }
    commit(&t);
    return t.errno_;
}

int nft_socket_delete_tables(struct nft_socket *s)
{
    struct transaction t = {.s = s};
    for (enum ruleset_table table = RULESET_TABLES; table-- > 0;) {
        if (!(s->tables.existing & 1U << table))
            continue;
        add(&t, table_message(NFT_MSG_NEWTABLE, 0, table)); /* so that the deletion finds one */
        add(&t, table_message(NFT_MSG_DELTABLE, 0, table));
    }
    commit(&t);
    return t.errno_;
}

int nft_socket_delete_inet_table(struct nft_socket *s, const char *table)
{
    struct transaction t = {.s = s};
    struct nl_msg *m = message(NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_DELTABLE, 0, NFPROTO_INET);
    nla_put_string(m, NFTA_TABLE_NAME, table);
    add(&t, m);
    commit(&t);
    return t.errno_ == ENOENT ? 0 : t.errno_;
}
