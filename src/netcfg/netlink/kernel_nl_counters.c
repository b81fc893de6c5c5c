/* kernel_nl_counters.c: the counters of links by RTM_GETSTATS, whose messages are much smaller
 * than RTM_GETLINK's. The adapter's cache is not touched. */
#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl.h"

static void take_counters(void *ctx, struct nlmsghdr *h)
{
    struct link_counters *list = ctx;
    struct link_counter c;
    if (h->nlmsg_type != RTM_NEWSTATS || !nlmsg_valid_hdr(h, sizeof(struct if_stats_msg)))
        return;
    const struct if_stats_msg *head = nlmsg_data(h);
    c.index = head->ifindex;
    if (stats_decode(nlmsg_find_attr(h, sizeof(*head), IFLA_STATS_LINK_64), &c.stats))
        VEC_PUSH(list, c);
}

int kernel_nl_counters(struct kernel *base, uint32_t of, struct link_counters *ret, struct err *e)
{
    struct kernel_nl *k = (struct kernel_nl *)base;
    struct if_stats_msg head = {
        .ifindex = of, .filter_mask = IFLA_STATS_FILTER_BIT(IFLA_STATS_LINK_64)};
    struct link_counters list = {0};
    struct nl_msg *m = message_new(RTM_GETSTATS, 0);
    nlmsg_append(m, &head, sizeof(head), NLMSG_ALIGNTO);
    int r = 0;
    if (of == 0)
        r = dump_ask(k, m, take_counters, &list, e);
    else /* a link that is gone is left out */
        (void)nl_client_request(k->ask, m, take_counters, &list);
    if (r < 0 && r != -ERR_BUSY) { /* an interrupted list only lacks some links */
        free(list.v);
        return r;
    }
    if (list.n > 1)
        qsort(list.v, list.n, sizeof(*list.v), link_counter_cmp);
    *ret = list;
    return 0;
}
