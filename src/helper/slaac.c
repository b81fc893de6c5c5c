/* slaac.c: accept_ra of the links that are taken over, now and after a reboot. */
#include "helper/slaac.h"

#include <linux/if_addr.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/addr.h"
#include "helper/system.h"

/* udev applies it to each interface that appears, so also to those that kar creates. */
static const char SYSCTL_CONF[] = "/etc/sysctl.d/90-kar.conf";

#define SETTING(link) what("-net/ipv6/conf/%s/accept_ra = ", link)
#define PROC_FILE(link) what("/proc/sys/net/ipv6/conf/%s/accept_ra", link)

struct dynamic {
    bool any;
    bool not_from_mac; /* stable privacy (RFC 7217) or DHCPv6, instead of EUI-64 */
};

static struct dynamic dynamic_addresses(const char *link)
{
    struct dynamic d = {0};
    char *text = system_text("/proc/net/if_inet6"), address[33], name[IFNAME_BYTES];
    unsigned scope, flags;
    for (const char *p = text ? text : ""; *p; p += text_line_bytes(p)) {
        if (sscanf(p, "%32s %*x %*x %x %x %15s", address, &scope, &flags, name) != 4 ||
            strlen(address) != 32 || strcmp(name, link) != 0 || scope != 0 ||
            (flags & (IFA_F_PERMANENT | IFA_F_TEMPORARY)))
            continue;
        d.any = true;
        d.not_from_mac |= !text_starts(address + 22, "fffe");
    }
    free(text);
    return d;
}

static bool has_advertised_route(const char *link)
{
    enum { ROUTE_EXPIRES = 0x400000 }; /* RTF_EXPIRES */
    char *text = system_text("/proc/net/ipv6_route"), name[IFNAME_BYTES];
    unsigned length, flags;
    bool has = false;
    for (const char *p = text ? text : ""; *p && !has; p += text_line_bytes(p))
        has = sscanf(p, "%*s %x %*s %*s %*s %*s %*s %*s %x %15s", &length, &flags, name) == 3 &&
              length == 0 && (flags & ROUTE_EXPIRES) && strcmp(name, link) == 0;
    free(text);
    return has;
}

void slaac_inspect(const struct strings *links, struct findings *ret)
{
    for (size_t i = 0; i < links->n; i++) {
        if (system_exists(PROC_FILE(links->v[i])))
            strings_add(&ret->files, SYSCTL_CONF);
        if (dynamic_addresses(links->v[i]).not_from_mac)
            strings_add(&ret->warnings,
                what("%s has a dynamic IPv6 address that is not derived from its MAC address; the "
                     "kernel may replace it with one that is",
                    links->v[i]));
    }
}

/* '\0': the link has no IPv6. */
static char value_needed(const char *link)
{
    char *now = system_text(PROC_FILE(link)), value = now ? now[0] : '\0';
    free(now);
    return value == '0' && (dynamic_addresses(link).any || has_advertised_route(link)) ? '2'
                                                                                       : value;
}

int slaac_keep(const struct strings *links, struct err *e)
{
    struct buf text = BUF_INIT;
    char *old = system_text(SYSCTL_CONF);
    buf_add_str(&text, MANAGER_FILE_HEAD);
    size_t empty = text.n;
    for (size_t i = 0; i < links->n; i++) {
        const char *kept = text_after(old, SETTING(links->v[i]));
        char value = kept ? kept[0] : value_needed(links->v[i]);
        if (value >= '0' && value <= '2')
            buf_printf(&text, "%s%c\n", SETTING(links->v[i]), value);
    }
    int r = text.n > empty ? system_write(SYSCTL_CONF, buf_cstr(&text), e)
                           : system_remove(SYSCTL_CONF, e);
    buf_done(&text);
    free(old);
    return r;
}

/* systemd-networkd leaves its default route behind, with the metric 1024. The kernel would fail to
 * add its own, and then ignore the prefixes of the advertisement: the address would expire. */
static int avoid_managers_route(const char *link, struct err *e)
{
    const char *path = what("/proc/sys/net/ipv6/conf/%s/ra_defrtr_metric", link);
    char *accepts = system_text(PROC_FILE(link));
    bool off = accepts && accepts[0] == '0';
    free(accepts);
    return off && system_exists(path) ? system_sysctl(path, "1025\n", e) : 0;
}

int slaac_apply(const struct strings *links, struct err *e)
{
    char *text = system_text(SYSCTL_CONF);
    int r = 0;
    for (size_t i = 0; r == 0 && i < links->n; i++) {
        const char *value = text_after(text, SETTING(links->v[i]));
        if (value && value[0] != '0')
            r = avoid_managers_route(links->v[i], e);
        if (r == 0 && value && system_exists(PROC_FILE(links->v[i])))
            r = system_sysctl(PROC_FILE(links->v[i]), what("%c\n", value[0]), e);
    }
    free(text);
    return r;
}
