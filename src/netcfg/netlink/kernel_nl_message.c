/* kernel_nl_message.c: the kernel's messages about other programs' rows, kept and sent again, as
 * `ip route save` and `restore` do. Attributes that kar does not know travel unchanged. */
#include <poll.h>
#include <string.h>
#include <time.h>

#include "netcfg/netlink/kernel_nl_row.h"

static uint32_t now_s(void)
{
    struct timespec t = {0};
    (void)clock_gettime(CLOCK_MONOTONIC, &t);
    return (uint32_t)t.tv_sec;
}

static bool is_in(uint64_t set, int type)
{
    return type < 64 && (set & ATTRIBUTE_BIT(type)) != 0;
}

bool message_keep(struct netmessage *m, uint16_t type, const void *data, size_t n)
{
    const struct nlattr head = {.nla_len = (uint16_t)(sizeof(head) + n), .nla_type = type};
    size_t total = (size_t)nla_total_size((int)n);
    if (total > sizeof(m->b) - m->n)
        return false;
    memset(m->b + m->n, 0, total);
    memcpy(m->b + m->n, &head, sizeof(head));
    if (n > 0)
        memcpy(m->b + m->n + sizeof(head), data, n);
    m->n += (uint32_t)total;
    return true;
}

bool message_save(struct nlmsghdr *h, size_t header_bytes, uint64_t dropped, struct netmessage *ret)
{
    struct nlattr *a;
    int left;
    bool fits = true;
    *ret = (struct netmessage){.n = (uint32_t)header_bytes, .read_s = now_s()};
    memcpy(ret->b, nlmsg_data(h), header_bytes);
    nlmsg_for_each_attr(a, h, (int)header_bytes, left)
    {
        if (fits && !is_in(dropped, nla_type(a)))
            fits = message_keep(ret, a->nla_type, nla_data(a), (size_t)nla_len(a));
    }
    ret->n = fits ? ret->n : 0;
    return fits;
}

const struct nlattr *message_each(const struct netmessage *m, size_t header_bytes, size_t *cursor)
{
    size_t at = *cursor != 0 ? *cursor : header_bytes;
    if (at >= m->n)
        return NULL;
    const struct nlattr *a = (const void *)(m->b + at);
    if (!nla_ok(a, (int)(m->n - at)))
        return NULL;
    *cursor = at + (size_t)nla_total_size(nla_len(a));
    return a;
}

const struct nlattr *message_find(const struct netmessage *m, size_t header_bytes, int type)
{
    const struct nlattr *a;
    for (size_t at = 0; (a = message_each(m, header_bytes, &at)) != NULL;)
        if (nla_type(a) == type)
            return a;
    return NULL;
}

void message_replay(
    struct nl_msg *to, const struct netmessage *m, size_t header_bytes, uint64_t skipped)
{
    const struct nlattr *a;
    for (size_t at = 0; (a = message_each(m, header_bytes, &at)) != NULL;)
        if (!is_in(skipped, nla_type(a)))
            nla_put(to, a->nla_type, nla_len(a), nla_data(a));
}

uint32_t message_lifetime(const struct netmessage *m, uint32_t seconds)
{
    uint32_t now = now_s(), passed = m->read_s != 0 && now > m->read_s ? now - m->read_s : 0;
    if (seconds == 0 || seconds == UINT32_MAX)
        return seconds;
    return seconds > passed ? seconds - passed : 1;
}

void kernel_pause(void)
{
    (void)poll(NULL, 0, KERNEL_PAUSE_MS);
}
