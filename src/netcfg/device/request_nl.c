/* request_nl.c: the rows and results of requests to a device. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/device/io.h"
#include "netlink/client.h"

struct netsetting *device_row(
    struct netstate *s, const struct netif *l, enum setting_id id, unsigned index)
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

void device_request(struct nl_client *s, struct nl_msg *m, struct kop_result *ret)
{
    int r = nl_client_request(s, m, NULL, NULL);
    device_fail(ret, r, nl_client_strerror(s, r));
}
