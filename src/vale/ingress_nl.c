/* ingress_nl.c: a cls_bpf filter by netlink. Its handle marks it as ours, and records whether we
 * created the qdisc. libbpf's tc calls support neither classic BPF nor the filters of others. */
#include "vale/ingress_nl.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/pkt_cls.h>
#include <linux/rtnetlink.h>
#include <stdio.h>

enum {
    PRIORITY = 1,
    HANDLE_FOREIGN_QDISC = 0x6b617200 /* "kar" */,
    HANDLE_OWN_QDISC,
    HANDLE_EGRESS
};

struct filters {
    uint32_t handle; /* of our ingress filter; 0: none */
    bool has_egress, others, priority_taken;
};

static void filters_reset(void *filters)
{
    *(struct filters *)filters = (struct filters){0};
}

static void on_filter(void *context, struct nlmsghdr *h)
{
    struct filters *f = context;
    if (!nlmsg_valid_hdr(h, sizeof(struct tcmsg)))
        return;
    const struct tcmsg *t = nlmsg_data(h);
    if (t->tcm_handle == HANDLE_FOREIGN_QDISC || t->tcm_handle == HANDLE_OWN_QDISC) {
        f->handle = t->tcm_handle;
    } else if (t->tcm_handle == HANDLE_EGRESS) {
        f->has_egress = true;
    } else if (t->tcm_handle != 0) { /* 0 heads the filters of a priority */
        f->others = true;
        f->priority_taken |= t->tcm_info >> 16 == PRIORITY;
    }
}

/* Frees the message. The rows of a dump go to `found`. */
static int request(struct nl_msg *m, struct filters *found, char ret_text[NL_ERROR_TEXT])
{
    struct nl_client *c = nl_client_open(NETLINK_ROUTE, NL_CLIENT_PARTIAL_DUMPS);
    if (!c) {
        nlmsg_free(m);
        return -EIO;
    }
    int r = found ? nl_client_dump(c, m, on_filter, filters_reset, found)
                  : nl_client_request(c, m, NULL, NULL);
    if (ret_text)
        snprintf(ret_text, NL_ERROR_TEXT, "%s", nl_client_text(c));
    nl_client_close(c);
    return -r;
}

/* A message has room for a page, so the few attributes here always fit. */
static struct nl_msg *message(int type, int flags, uint32_t ifindex, struct tcmsg head)
{
    head.tcm_ifindex = (int)ifindex;
    return nl_request_new(type, flags, &head, sizeof(head));
}

static int list_filters(
    uint32_t ifindex, uint32_t direction, struct filters *ret, char ret_text[NL_ERROR_TEXT])
{
    struct tcmsg head = {.tcm_parent = TC_H_MAKE(TC_H_CLSACT, direction)};
    *ret = (struct filters){0};
    return request(message(RTM_GETTFILTER, NLM_F_DUMP, ifindex, head), ret, ret_text);
}

static int change_qdisc(int type, int flags, uint32_t ifindex, char ret_text[NL_ERROR_TEXT])
{
    struct tcmsg head = {.tcm_parent = TC_H_CLSACT, .tcm_handle = TC_H_MAJ(TC_H_CLSACT)};
    struct nl_msg *m = message(type, flags, ifindex, head);
    nla_put_string(m, TCA_KIND, "clsact");
    return request(m, NULL, ret_text);
}

static struct nl_msg *filter_message(int type, int flags, uint32_t ifindex, uint32_t handle)
{
    struct tcmsg head = {
        .tcm_parent = TC_H_MAKE(
            TC_H_CLSACT, handle == HANDLE_EGRESS ? TC_H_MIN_EGRESS : TC_H_MIN_INGRESS),
        .tcm_handle = handle,
        .tcm_info = (uint32_t)PRIORITY << 16 | htons(ETH_P_ALL),
    };
    struct nl_msg *m = message(type, flags, ifindex, head);
    nla_put_string(m, TCA_KIND, "bpf");
    return m;
}

static int put_filter(
    uint32_t ifindex, uint32_t handle, int program_fd, char ret_text[NL_ERROR_TEXT])
{
    static const struct sock_filter discard = BPF_STMT(BPF_RET | BPF_K, TC_ACT_STOLEN);
    struct nl_msg *m = filter_message(RTM_NEWTFILTER, NLM_F_CREATE, ifindex, handle);
    struct nlattr *options = nla_nest_start(m, TCA_OPTIONS);
    if (program_fd == INGRESS_DISCARD) {
        nla_put_u16(m, TCA_BPF_OPS_LEN, 1);
        nla_put(m, TCA_BPF_OPS, sizeof(discard), &discard);
    } else {
        nla_put_u32(m, TCA_BPF_FD, (uint32_t)program_fd);
        nla_put_string(m, TCA_BPF_NAME, "kar");
    }
    nla_put_u32(m, TCA_BPF_FLAGS, TCA_BPF_FLAG_ACT_DIRECT);
    nla_nest_end(m, options);
    return request(m, NULL, ret_text);
}

int ingress_set(uint32_t ifindex, int program_fd, char ret_text[NL_ERROR_TEXT])
{
    struct filters f;
    int r = list_filters(ifindex, TC_H_MIN_INGRESS, &f, ret_text);
    if (r < 0)
        return r;
    if (f.handle != 0)
        return put_filter(ifindex, f.handle, program_fd, ret_text);
    if (f.priority_taken)
        return -EBUSY;

    r = change_qdisc(RTM_NEWQDISC, NLM_F_CREATE | NLM_F_EXCL, ifindex, ret_text);
    if (r < 0)
        return r == -EEXIST ? put_filter(ifindex, HANDLE_FOREIGN_QDISC, program_fd, ret_text) : r;
    r = put_filter(ifindex, HANDLE_OWN_QDISC, program_fd, ret_text);
    if (r < 0)
        change_qdisc(RTM_DELQDISC, 0, ifindex, NULL);
    return r;
}

/* The qdisc "ingress" answers with its one list for both directions. */
int ingress_set_egress(uint32_t ifindex, int program_fd, char ret_text[NL_ERROR_TEXT])
{
    struct filters f;
    int r = list_filters(ifindex, TC_H_MIN_EGRESS, &f, ret_text);
    if (r < 0)
        return r;
    bool is_free = f.handle == 0 && (f.has_egress || !f.priority_taken);
    return is_free ? put_filter(ifindex, HANDLE_EGRESS, program_fd, ret_text) : -EBUSY;
}

bool ingress_is_set(uint32_t ifindex)
{
    struct filters f;
    return list_filters(ifindex, TC_H_MIN_INGRESS, &f, NULL) == 0 && f.handle != 0;
}

int ingress_remove(uint32_t ifindex, char ret_text[NL_ERROR_TEXT])
{
    struct filters in, out;
    int r = list_filters(ifindex, TC_H_MIN_INGRESS, &in, ret_text);
    if (r < 0 || in.handle == 0)
        return r;
    r = list_filters(ifindex, TC_H_MIN_EGRESS, &out, ret_text);
    if (r < 0)
        return r;
    if (in.handle == HANDLE_OWN_QDISC && !in.others && !out.others)
        return change_qdisc(RTM_DELQDISC, 0, ifindex, ret_text);
    if (out.has_egress)
        r = request(filter_message(RTM_DELTFILTER, 0, ifindex, HANDLE_EGRESS), NULL, ret_text);
    return r < 0 ? r
                 : request(filter_message(RTM_DELTFILTER, 0, ifindex, in.handle), NULL, ret_text);
}
