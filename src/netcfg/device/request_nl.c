/* request_nl.c: one netlink request at a time, with its whole answer. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

#include "base/mem.h"
#include "netcfg/device/io.h"

struct netsetting *device_row(
    struct netstate *s, const struct netlink *l, enum setting_id id, unsigned index)
{
    struct netsetting x = {.id = (uint16_t)id, .index = (uint16_t)index};
    memcpy(x.link, l->name, sizeof(x.link));
    VEC_PUSH(&s->settings, x);
    return &s->settings.v[s->settings.n - 1];
}

void device_fail(struct kop_result *ret, int errno_, const char *text)
{
    if (errno_ == 0)
        return;
    ret->code = errno_ == EOPNOTSUPP ? -ERR_KERNEL_LACKS : -ERR_KERNEL;
    ret->errno_ = errno_;
    snprintf(ret->text, sizeof(ret->text), "%.159s", text != NULL ? text : strerror(errno_));
}

struct nl_sock *device_socket(int protocol)
{
    const int on = 1;
    struct nl_sock *s = nl_socket_alloc();
    if (s == NULL)
        mem_exhausted();
    if (nl_connect(s, protocol) < 0) {
        nl_socket_free(s);
        return NULL;
    }
    nl_socket_enable_msg_peek(s);
    (void)setsockopt(nl_socket_get_fd(s), SOL_NETLINK, NETLINK_EXT_ACK, &on, sizeof(on));
    (void)setsockopt(nl_socket_get_fd(s), SOL_NETLINK, NETLINK_CAP_ACK, &on, sizeof(on));
    return s;
}

struct nl_msg *device_message(int type, int flags, const void *header, size_t bytes)
{
    struct nl_msg *m = nlmsg_alloc_simple(type, flags);
    if (m == NULL || nlmsg_append(m, (void *)(uintptr_t)header, bytes, NLMSG_ALIGNTO) < 0)
        mem_exhausted();
    return m;
}

static void take_error(struct nlmsghdr *h, struct kop_result *ret)
{
    const struct nlmsgerr *e = nlmsg_data(h);
    char text[sizeof(ret->text)] = "";
    if (!nlmsg_valid_hdr(h, sizeof(*e)))
        return;
    const struct nlattr *said = h->nlmsg_flags & NLM_F_ACK_TLVS
                                    ? nlmsg_find_attr(h, sizeof(*e), NLMSGERR_ATTR_MSG)
                                    : NULL;
    if (said != NULL)
        nla_strlcpy(text, said, sizeof(text));
    device_fail(ret, -e->error, text[0] ? text : NULL);
}

void device_request(struct nl_sock *s, struct nl_msg *m, void (*each)(struct nlmsghdr *, void *),
    void *ctx, struct kop_result *ret)
{
    int n = s != NULL ? nl_send_auto(s, m) : -NLE_BAD_SOCK;
    uint32_t seq = nlmsg_hdr(m)->nlmsg_seq;
    nlmsg_free(m);
    for (bool done = false; n > 0 && !done;) {
        struct sockaddr_nl from;
        unsigned char *bytes = NULL;
        int left = n = nl_recv(s, &from, &bytes, NULL);
        for (struct nlmsghdr *h = (struct nlmsghdr *)bytes; n > 0 && nlmsg_ok(h, left);
             h = nlmsg_next(h, &left)) {
            if (from.nl_pid != 0 || h->nlmsg_seq != seq)
                continue;
            done = h->nlmsg_type == NLMSG_ERROR || h->nlmsg_type == NLMSG_DONE;
            if (h->nlmsg_type == NLMSG_ERROR)
                take_error(h, ret);
            else if (!done && each != NULL)
                each(h, ctx);
        }
        free(bytes);
    }
    if (n <= 0)
        device_fail(ret, EIO, nl_geterror(n));
}
