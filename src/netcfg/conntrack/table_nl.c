/* table_nl.c: edits the connection tracking table.
 *
 * Happy path: one socket lists the table, and a second one edits each entry as it is listed.
 * Kernels before 6.8 cannot filter the listing by zone.
 * Failure modes: an entry that has expired meanwhile is no error, nor is one that a packet has
 * created before its replacement. */
#include <arpa/inet.h>
#include <errno.h>
#include <limits.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>

#include "base/mem.h"
#include "netcfg/conntrack/tickle.h"
#include "netcfg/conntrack/transfer.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/kinds/router.h"
#include "netcfg/nftables/labels.h"
#include "netlink/client.h"

/* Longer than TCP waits between retransmissions. The client's packets extend it. */
enum { REPLACEMENT_TIMEOUT_S = 180 };
/* Of creating an entry whose tuple packets keep taking. */
enum { TRIES = 8 };

struct table_walk {
    const struct connection_visitor *visitor;
    struct nl_client *list, *edit;
    struct err *e;
    int result; /* of the first failure */
};

/* The kernel's bitmap. kar's labels are the highest bits of its last word. */
enum { LABEL_WORD_BITS = sizeof(unsigned long) * CHAR_BIT, LABEL_WORDS = 128 / LABEL_WORD_BITS };
_Static_assert(LABEL_FIRST + LABELS == 128, "see above");

/* --- reading ---------------------------------------------------------------------------------- */

static struct nlattr *member(const struct nlattr *a, int type)
{
    return a != NULL ? nla_find(nla_data(a), nla_len(a), type) : NULL;
}

/* Both return 0 for a missing attribute. */
static uint16_t read16(const struct nlattr *a)
{
    uint16_t n;
    return nl_attr_read(a, &n, sizeof(n)) ? ntohs(n) : 0;
}

static uint32_t read32(const struct nlattr *a)
{
    uint32_t n;
    return nl_attr_read(a, &n, sizeof(n)) ? ntohl(n) : 0;
}

static uint32_t labels_read(const struct nlattr *a)
{
    unsigned long words[LABEL_WORDS];
    return nl_attr_read(a, words, sizeof(words))
               ? (uint32_t)(words[LABEL_WORDS - 1] >> (LABEL_WORD_BITS - LABELS))
               : 0;
}

static bool address_read(const struct nlattr *v4, const struct nlattr *v6, struct ip *ret)
{
    *ret = (struct ip){.family = v4 != NULL ? 4 : 6};
    return nl_attr_read(v4, ret->b, 4) || nl_attr_read(v6, ret->b, 16);
}

static bool tuple_read(const struct nlattr *tuple, uint8_t *ret_protocol,
    struct connection_end *ret_from, struct connection_end *ret_to)
{
    const struct nlattr *ip = member(tuple, CTA_TUPLE_IP), *proto = member(tuple, CTA_TUPLE_PROTO);
    ret_from->port = read16(member(proto, CTA_PROTO_SRC_PORT));
    ret_to->port = read16(member(proto, CTA_PROTO_DST_PORT));
    return nl_attr_read(member(proto, CTA_PROTO_NUM), ret_protocol, 1) &&
           address_read(member(ip, CTA_IP_V4_SRC), member(ip, CTA_IP_V6_SRC), &ret_from->ip) &&
           address_read(member(ip, CTA_IP_V4_DST), member(ip, CTA_IP_V6_DST), &ret_to->ip);
}

/* false also for an entry whose zone covers one direction, as only other programs make them. */
static bool connection_read(struct nlattr **tb, struct connection *ret)
{
    const struct nlattr *tcp = member(tb[CTA_PROTOINFO], CTA_PROTOINFO_TCP);
    struct nf_ct_tcp_flags flags = {0};
    uint32_t status = read32(tb[CTA_STATUS]);
    (void)nl_attr_read(member(tcp, CTA_PROTOINFO_TCP_FLAGS_ORIGINAL), &flags, sizeof(flags));
    *ret = (struct connection){.zone = read16(tb[CTA_ZONE]),
        .labels = labels_read(tb[CTA_LABELS]),
        .mark = read32(tb[CTA_MARK]),
        .answered = (status & IPS_SEEN_REPLY) != 0,
        .mid_stream = (flags.flags & IP_CT_TCP_FLAG_BE_LIBERAL) != 0,
        .expected = (status & IPS_EXPECTED) != 0,
        .timeout_s = read32(tb[CTA_TIMEOUT])};
    (void)nl_attr_read(member(tcp, CTA_PROTOINFO_TCP_STATE), &ret->tcp_state, 1);
    /* An entry of version 0.5 has no room for this label, and recreating it could reset it. */
    if (status & IPS_DST_NAT && ret->zone >= ROUTER_ZONE_BASE && tb[CTA_LABELS] == NULL)
        ret->labels = labels_in_old_mark(ret->mark) & BALANCED_BIT;
    return member(tb[CTA_TUPLE_ORIG], CTA_TUPLE_ZONE) == NULL &&
           member(tb[CTA_TUPLE_REPLY], CTA_TUPLE_ZONE) == NULL &&
           tuple_read(tb[CTA_TUPLE_ORIG], &ret->protocol, &ret->client, &ret->destination) &&
           tuple_read(tb[CTA_TUPLE_REPLY], &ret->protocol, &ret->server, &ret->source);
}

/* --- writing; every request fits into its page ------------------------------------------------ */

static struct nl_msg *request(int type, int flags, uint8_t family)
{
    struct nfgenmsg head = {family, NFNETLINK_V0, 0};
    return nl_request_new(NFNL_SUBSYS_CTNETLINK << 8 | type, flags, &head, sizeof(head));
}

/* NULL: the tuple is too long. A deletion without one would flush the whole table. */
static struct nl_msg *request_for(
    int type, int flags, const struct nlattr *tuple, const struct connection *c)
{
    struct nl_msg *m = request(type, flags, c->client.ip.family == 4 ? AF_INET : AF_INET6);
    if (nla_put(m, CTA_TUPLE_ORIG | NLA_F_NESTED, nla_len(tuple), nla_data(tuple)) == 0 &&
        nla_put_u16(m, CTA_ZONE, htons(c->zone)) == 0)
        return m;
    nlmsg_free(m);
    return NULL;
}

static void put_address(struct nl_msg *m, int v4, int v6, const struct ip *ip)
{
    nla_put(m, ip->family == 4 ? v4 : v6, ip->family == 4 ? 4 : 16, ip->b);
}

static void put_tuple(struct nl_msg *m, int type, uint8_t protocol,
    const struct connection_end *from, const struct connection_end *to)
{
    struct nlattr *tuple = nla_nest_start(m, type), *ip = nla_nest_start(m, CTA_TUPLE_IP);
    put_address(m, CTA_IP_V4_SRC, CTA_IP_V6_SRC, &from->ip);
    put_address(m, CTA_IP_V4_DST, CTA_IP_V6_DST, &to->ip);
    nla_nest_end(m, ip);
    struct nlattr *proto = nla_nest_start(m, CTA_TUPLE_PROTO);
    nla_put_u8(m, CTA_PROTO_NUM, protocol);
    nla_put_u16(m, CTA_PROTO_SRC_PORT, htons(from->port));
    nla_put_u16(m, CTA_PROTO_DST_PORT, htons(to->port));
    nla_nest_end(m, proto);
    nla_nest_end(m, tuple);
}

static void put_untranslated_reply(struct nl_msg *m, const struct connection *c)
{
    put_tuple(m, CTA_TUPLE_REPLY, c->protocol, &c->destination, &c->client);
}

/* `type`: CTA_NAT_SRC or CTA_NAT_DST. */
static void put_translation(struct nl_msg *m, int type, const struct connection_end *to)
{
    struct nlattr *nat = nla_nest_start(m, type);
    put_address(m, CTA_NAT_V4_MINIP, CTA_NAT_V6_MINIP, &to->ip);
    struct nlattr *ports = nla_nest_start(m, CTA_NAT_PROTO);
    nla_put_u16(m, CTA_PROTONAT_PORT_MIN, htons(to->port));
    nla_nest_end(m, ports);
    nla_nest_end(m, nat);
}

/* `state` 0 leaves the state as it is. */
static void put_no_window_check(struct nl_msg *m, uint8_t state)
{
    const struct nf_ct_tcp_flags flags = {IP_CT_TCP_FLAG_BE_LIBERAL, IP_CT_TCP_FLAG_BE_LIBERAL};
    struct nlattr *info = nla_nest_start(m, CTA_PROTOINFO),
                  *tcp = nla_nest_start(m, CTA_PROTOINFO_TCP);
    if (state != 0)
        nla_put_u8(m, CTA_PROTOINFO_TCP_STATE, state);
    nla_put(m, CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, sizeof(flags), &flags);
    nla_put(m, CTA_PROTOINFO_TCP_FLAGS_REPLY, sizeof(flags), &flags);
    nla_nest_end(m, tcp);
    nla_nest_end(m, info);
}

/* `type`: CTA_LABELS or CTA_LABELS_MASK. */
static void put_labels(struct nl_msg *m, int type, uint32_t labels)
{
    unsigned long words[LABEL_WORDS] = {0};
    words[LABEL_WORDS - 1] = (unsigned long)labels << (LABEL_WORD_BITS - LABELS);
    nla_put(m, type, sizeof(words), words);
}

/* Only the labels that differ are written, because packets set others meanwhile. */
static struct nl_msg *update(
    const struct nlattr *tuple, const struct connection *c, const struct connection_edit *edit)
{
    struct nl_msg *m = request_for(IPCTNL_MSG_CT_NEW, 0, tuple, c);
    uint32_t changed = c->labels ^ edit->labels;
    if (m == NULL)
        return NULL;
    if (changed != 0) {
        put_labels(m, CTA_LABELS, edit->labels & changed);
        put_labels(m, CTA_LABELS_MASK, changed);
    }
    if (edit->skip_window_check)
        put_no_window_check(m, 0);
    return m;
}

static struct nl_msg *replacement(
    const struct nlattr *tuple, const struct connection *c, const struct connection_end *server)
{
    struct nl_msg *m = request_for(IPCTNL_MSG_CT_NEW, NLM_F_CREATE | NLM_F_EXCL, tuple, c);
    if (m == NULL)
        return NULL;
    put_untranslated_reply(m, c);
    nla_put_u32(m, CTA_TIMEOUT, htonl(REPLACEMENT_TIMEOUT_S));
    if (!connection_end_equal(server, &c->destination))
        put_translation(m, CTA_NAT_DST, server);
    if (c->protocol == IPPROTO_TCP)
        put_no_window_check(m, 0);
    return m;
}

static struct nl_msg *direct_deletion(
    const struct connection *c, const struct connection_end *server)
{
    struct nl_msg *m = request(
        IPCTNL_MSG_CT_DELETE, 0, c->client.ip.family == 4 ? AF_INET : AF_INET6);
    struct connection direct = *c;
    direct.destination = *server;
    put_untranslated_reply(m, &direct);
    nla_put_u16(m, CTA_ZONE, htons(c->zone));
    return m;
}

/* A new entry would take a segment of the server for invalid. */
static struct nl_msg *establishment(
    const struct nlattr *tuple, const struct connection *c, uint32_t labels)
{
    struct nl_msg *m = request_for(IPCTNL_MSG_CT_NEW, 0, tuple, c);
    if (m == NULL)
        return NULL;
    put_labels(m, CTA_LABELS, labels);
    put_labels(m, CTA_LABELS_MASK, labels);
    put_no_window_check(m, TCP_CONNTRACK_ESTABLISHED);
    return m;
}

/* The kernel finds an entry by either of its directions. */
static struct nl_msg *request_by(int type, int flags, const struct connection *c, bool by_reply)
{
    struct nl_msg *m = request(type, flags, c->client.ip.family == 4 ? AF_INET : AF_INET6);
    put_tuple(m, CTA_TUPLE_ORIG, c->protocol, by_reply ? &c->server : &c->client,
        by_reply ? &c->source : &c->destination);
    nla_put_u16(m, CTA_ZONE, htons(c->zone));
    return m;
}

static void put_progress(struct nl_msg *m, const struct connection *c)
{
    nla_put_u32(m, CTA_TIMEOUT, htonl(c->timeout_s));
    if (c->protocol == IPPROTO_TCP)
        put_no_window_check(m, c->tcp_state);
}

/* Without a source port, the kernel would choose another one to avoid a clash. */
static struct nl_msg *creation(const struct connection *c)
{
    struct nl_msg *m = request_by(IPCTNL_MSG_CT_NEW, NLM_F_CREATE | NLM_F_EXCL, c, false);
    put_untranslated_reply(m, c);
    if (connection_is_translated(c)) {
        put_translation(m, CTA_NAT_DST, &c->server);
        put_translation(m, CTA_NAT_SRC, &c->source);
    }
    nla_put_u32(
        m, CTA_STATUS, htonl(IPS_CONFIRMED | (c->answered ? IPS_SEEN_REPLY | IPS_ASSURED : 0)));
    nla_put_u32(m, CTA_MARK, htonl(c->mark));
    put_labels(m, CTA_LABELS, c->labels);
    put_progress(m, c);
    return m;
}

/* --- the walk --------------------------------------------------------------------------------- */

static void note_error(struct table_walk *w, const struct nl_client *c, int error)
{
    if (error != 0 && w->result == 0)
        w->result = err_set(w->e, ERR_KERNEL, what("cannot update the tracked connections"),
            why("%s", nl_client_strerror(c, error)),
            fix("load the kernel module nf_conntrack_netlink"));
}

/* Returns an errno. ENOSPC: the entry has no room for labels, but has taken the rest of the edit.
 */
static int send_edit(struct table_walk *w, struct nl_msg *m)
{
    int r = m != NULL ? nl_client_request(w->edit, m, NULL, NULL) : EMSGSIZE;
    if (r != ENOENT && r != EEXIST && r != ENOSPC)
        note_error(w, w->edit, r);
    return r;
}

/* A packet of the old server may take the tuple between the two requests. A deletion finds an entry
 * by either of its directions. */
static void replace(struct table_walk *w, const struct nlattr *tuple, const struct connection *c,
    const struct connection_end *server)
{
    for (int i = 0; i < TRIES; i++) {
        (void)send_edit(w, request_for(IPCTNL_MSG_CT_DELETE, 0, tuple, c));
        if (send_edit(w, replacement(tuple, c, server)) != EEXIST)
            return;
    }
}

static void apply_edit(struct table_walk *w, const struct nlattr *tuple, struct connection c,
    const struct connection_edit *edit)
{
    if (send_edit(w, update(tuple, &c, edit)) != ENOSPC || !(edit->labels & HAS_ROOM_BIT) ||
        (c.protocol != IPPROTO_TCP && c.protocol != IPPROTO_UDP))
        return;
    c.labels = edit->labels;
    for (int i = 0; i < TRIES; i++) {
        for (int by_reply = 0; by_reply <= 1; by_reply++)
            (void)send_edit(w, request_by(IPCTNL_MSG_CT_DELETE, 0, &c, by_reply));
        if (send_edit(w, creation(&c)) != EEXIST)
            return;
    }
}

static void entry_listed(void *walk, struct nlmsghdr *h)
{
    struct table_walk *w = walk;
    struct nlattr *tb[CTA_MAX + 1];
    struct connection c;
    if (nlmsg_parse(h, sizeof(struct nfgenmsg), tb, CTA_MAX, NULL) < 0 || !connection_read(tb, &c))
        return;
    struct connection_edit edit = {.labels = c.labels};
    w->visitor->visit(w->visitor->ctx, &c, &edit);
    if (edit.action == CONNECTION_DELETE && edit.server.ip.family != 0)
        (void)send_edit(w, direct_deletion(&c, &edit.server));
    if (edit.action == CONNECTION_DELETE)
        (void)send_edit(w, request_for(IPCTNL_MSG_CT_DELETE, 0, tb[CTA_TUPLE_ORIG], &c));
    else if (edit.action == CONNECTION_REPLACE)
        replace(w, tb[CTA_TUPLE_ORIG], &c, &edit.server);
    else if (edit.labels != c.labels || edit.skip_window_check)
        apply_edit(w, tb[CTA_TUPLE_ORIG], c, &edit);
    if (edit.action == CONNECTION_REPLACE && edit.resets_in != NULL) {
        (void)send_edit(w, establishment(tb[CTA_TUPLE_ORIG], &c, edit.labels));
        tickle_send(edit.resets_in, &edit.server, &c.client);
    }
}

int conntrack_edit(struct kernel *k, const struct connection_visitor *f, struct err *e)
{
    struct table_walk w = {.visitor = f, .e = e};
    (void)k;
    w.list = nl_client_open(NETLINK_NETFILTER, NL_CLIENT_PARTIAL_DUMPS);
    w.edit = w.list != NULL ? nl_client_open(NETLINK_NETFILTER, 0) : NULL;
    int r = errno;
    if (w.edit != NULL)
        r = nl_client_dump(
            w.list, request(IPCTNL_MSG_CT_GET, 0, AF_UNSPEC), entry_listed, NULL, &w);
    note_error(&w, w.list, r);
    nl_client_close(w.list);
    nl_client_close(w.edit);
    return w.result;
}

/* --- imports ---------------------------------------------------------------------------------- */

static void entry_found(void *ret, struct nlmsghdr *h)
{
    struct nlattr *tb[CTA_MAX + 1];
    if (nlmsg_parse(h, sizeof(struct nfgenmsg), tb, CTA_MAX, NULL) < 0 || !connection_read(tb, ret))
        *(struct connection *)ret = (struct connection){0};
}

/* Its protocol is 0 if there is none. */
static struct connection entry_at(struct nl_client *nl, const struct connection *c, bool by_reply)
{
    struct connection found = {0};
    (void)nl_client_request(nl, request_by(IPCTNL_MSG_CT_GET, 0, c, by_reply), entry_found, &found);
    return found;
}

/* Returns an errno. A packet may take a tuple between a deletion and the next attempt. */
static int import_one(struct nl_client *nl, struct connection c, const struct connection_import *x)
{
    int r = nl_client_request(nl, creation(&c), NULL, NULL);
    for (int i = 0; r == EEXIST && i < TRIES; i++) {
        const struct connection local[] = {entry_at(nl, &c, false), entry_at(nl, &c, true)};
        if (connection_is_same(&c, &local[0])) {
            struct nl_msg *m = request_by(IPCTNL_MSG_CT_NEW, 0, &c, false);
            put_progress(m, c.tcp_state >= local[0].tcp_state ? &c : &local[0]);
            return nl_client_request(nl, m, NULL, NULL);
        }
        if (x->clashes != NULL) {
            VEC_PUSH(x->clashes, c);
            return 0;
        }
        c.labels |= connection_inherited_labels(&c, &local[0], &local[1]);
        for (size_t k = 0; k < ARRAY_LEN(local); k++)
            (void)nl_client_request(nl, request_by(IPCTNL_MSG_CT_DELETE, 0, &c, k), NULL, NULL);
        r = nl_client_request(nl, creation(&c), NULL, NULL);
        if (r == 0 && x->tickles_in != NULL && c.protocol == IPPROTO_TCP)
            tickle_send(x->tickles_in, &c.server, &c.source);
    }
    return r;
}

int conntrack_import(struct kernel *k, struct connection_import *x, struct err *e)
{
    struct table_walk w = {.edit = nl_client_open(NETLINK_NETFILTER, 0), .e = e};
    (void)k;
    note_error(&w, NULL, w.edit != NULL ? 0 : errno);
    x->failed = w.edit != NULL ? 0 : x->entries->n;
    for (size_t i = 0; w.edit != NULL && i < x->entries->n; i++) {
        int r = import_one(w.edit, x->entries->v[i], x);
        note_error(&w, w.edit, r);
        x->failed += r != 0;
    }
    nl_client_close(w.edit);
    return w.result;
}
