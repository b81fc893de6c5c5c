/* row_sysctl_nl.c: copies per-interface sysctls through /proc/sys, which has them all by name;
 * netlink can set only those of IPv4. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { NAME_BYTES = 48, VALUE_BYTES = 48, PATH_BYTES = 128 };

static const char *const folders[] = {"ipv4/conf", "ipv6/conf", "ipv4/neigh", "ipv6/neigh"};
enum { IPV6_CONF = 1 };

/* Read-only ones, old names for other entries, and the choice of the link-local address, which is
 * an attribute of the link. */
static const char *const skipped[] = {"mc_forwarding", "base_reachable_time", "retrans_time",
    "unres_qlen", "addr_gen_mode", "stable_secret"};

struct setting {
    char link[IFNAME_BYTES], name[NAME_BYTES], value[VALUE_BYTES];
    size_t folder;
};

static int setting_open(const char *link, size_t folder, const char *name, int mode)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), "/proc/sys/net/%s/%s/%s", folders[folder], link, name);
    return open(path, mode | O_CLOEXEC);
}

static bool setting_read(const char *link, size_t folder, const char *name, char ret[VALUE_BYTES])
{
    int fd = setting_open(link, folder, name, O_RDONLY);
    ssize_t n = fd >= 0 ? read(fd, ret, VALUE_BYTES - 1) : -1;
    if (fd >= 0)
        close(fd);
    ret[n > 0 ? n : 0] = '\0';
    ret[strcspn(ret, "\n")] = '\0';
    return n > 0;
}

/* Returns 0 or an errno. A link without this family has nothing to set. */
static int setting_write(const char *link, size_t folder, const char *name, const char *value)
{
    char now[VALUE_BYTES];
    if (!setting_read(link, folder, name, now) || strcmp(now, value) == 0)
        return 0;
    int fd = setting_open(link, folder, name, O_WRONLY);
    int failed = fd < 0 || write(fd, value, strlen(value)) < 0 ? errno : 0;
    if (fd >= 0)
        close(fd);
    return failed;
}

static bool is_copied(const char *name)
{
    for (size_t i = 0; i < ARRAY_LEN(skipped); i++)
        if (strcmp(name, skipped[i]) == 0)
            return false;
    return name[0] != '.' && strlen(name) < NAME_BYTES;
}

static uint64_t link_mtu(const struct kernel_nl *k, const char *link)
{
    const struct link_row *l = kernel_cache_link(&k->cache, link_index(link));
    return l != NULL ? netif_uint(&l->link, NA_MTU) : 0;
}

/* Appends a struct setting for each. The IPv6 MTU counts only where it is below the link's. */
static void settings_read(const struct kernel_nl *k, const char *link, struct buf *ret)
{
    for (size_t folder = 0; folder < ARRAY_LEN(folders); folder++) {
        int fd = setting_open(link, folder, "", O_RDONLY | O_DIRECTORY);
        DIR *dir = fd >= 0 ? fdopendir(fd) : NULL;
        for (const struct dirent *d; dir != NULL && (d = readdir(dir)) != NULL;) {
            struct setting s = {.folder = folder};
            if (!is_copied(d->d_name) || !setting_read(link, folder, d->d_name, s.value) ||
                (strcmp(d->d_name, "mtu") == 0 && strtoull(s.value, NULL, 10) >= link_mtu(k, link)))
                continue;
            memcpy(s.link, link, strlen(link));
            memcpy(s.name, d->d_name, strlen(d->d_name));
            buf_add(ret, &s, sizeof(s));
        }
        if (dir != NULL)
            closedir(dir);
        else if (fd >= 0)
            close(fd);
    }
}

static const struct setting *setting_at(const struct buf *settings, size_t i)
{
    return i < settings->n / sizeof(struct setting) ? (const struct setting *)settings->p + i
                                                    : NULL;
}

/* Replaces the saved settings of a link by those that a new link would not have. They stay after
 * they were restored, in case the plan is undone. */
static void settings_save(struct kernel_nl *k, const char *link)
{
    struct buf kept = BUF_INIT, now = BUF_INIT;
    const struct setting *s;
    char initial[VALUE_BYTES];
    for (size_t i = 0; (s = setting_at(&k->sysctls, i)) != NULL; i++)
        if (strcmp(s->link, link) != 0)
            buf_add(&kept, s, sizeof(*s));
    settings_read(k, link, &now);
    for (size_t i = 0; (s = setting_at(&now, i)) != NULL; i++)
        if (!setting_read("default", s->folder, s->name, initial) || strcmp(initial, s->value) != 0)
            buf_add(&kept, s, sizeof(*s));
    buf_done(&now);
    buf_done(&k->sysctls);
    k->sysctls = kept;
}

static void fail(struct kop_result *ret, int errno_, const char *name)
{
    char text[sizeof(ret->text)];
    snprintf(text, sizeof(text), "cannot set %s in /proc/sys/net: %s", name, strerror(errno_));
    if (errno_ != 0 && ret->code == 0)
        kop_result_set(ret, errno_, text);
}

/* A network manager that handles advertisements itself has turned them off in the kernel, and does
 * not listen on the new link. A link that was up without a link-local address gets one only when
 * addr_gen_mode changes. */
static void accept_advertisements(const struct netsysctl *x, struct kop_result *ret)
{
    const char *link = x->link;
    char metric[VALUE_BYTES], accept[VALUE_BYTES], forwarding[VALUE_BYTES];
    if (!setting_read(link, IPV6_CONF, "accept_ra", accept) ||
        !setting_read(link, IPV6_CONF, "forwarding", forwarding))
        return;
    snprintf(metric, sizeof(metric), "%u", x->metric);
    if (strcmp(accept, "0") == 0 && x->metric != 0)
        fail(ret, setting_write(link, IPV6_CONF, "ra_defrtr_metric", metric), "ra_defrtr_metric");
    if (strcmp(accept, "0") == 0 || strcmp(forwarding, "0") != 0)
        fail(ret, setting_write(link, IPV6_CONF, "accept_ra", "2"), "accept_ra");
    if (setting_write(link, IPV6_CONF, "addr_gen_mode", "1") == 0)
        (void)setting_write(link, IPV6_CONF, "addr_gen_mode", "0");
}

/* Without the token the host gets a new address and keeps the old one for its lifetime. */
static int token_set(struct kernel_nl *k, const struct netsysctl *x, uint32_t index, size_t i,
    struct kop_result *results, struct err *e)
{
    static const int refused[REQUEST_TOLERATED] = {EINVAL, EAFNOSUPPORT};
    struct nl_msg *m = message_link(RTM_SETLINK, 0, index);
    struct nlattr *spec = nla_nest_start(m, IFLA_AF_SPEC), *six = nla_nest_start(m, AF_INET6);
    nla_put(m, IFLA_INET6_TOKEN, sizeof(x->token.b), x->token.b);
    nla_nest_end(m, six);
    nla_nest_end(m, spec);
    return request_add(k, m, i, refused, results, e);
}

/* Copies or restores the setting with this name, or with NULL all. */
static void settings_write(
    const struct kernel_nl *k, const struct netsysctl *x, const char *name, struct kop_result *ret)
{
    struct buf settings = BUF_INIT;
    const struct setting *s;
    bool restores = strcmp(x->from, x->link) == 0;
    if (!restores)
        settings_read(k, x->from, &settings);
    for (size_t n = 0; (s = setting_at(restores ? &k->sysctls : &settings, n)) != NULL; n++) {
        if (strcmp(s->link, x->from) != 0 || (name != NULL && strcmp(s->name, name) != 0))
            continue;
        int failed = setting_write(x->link, s->folder, s->name, s->value);
        fail(ret, failed == EINVAL ? 0 : failed, s->name); /* an MTU above the link's */
    }
    buf_done(&settings);
}

static int sysctl_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netsysctl *x = &op->sysctl;
    uint32_t index = row_link_index(op, &results[i]);
    int r = index != 0 ? links_refresh(k, e) : 0;
    if (index == 0 || r != 0)
        return r;
    if (!kop_adds(op)) {
        settings_save(k, x->link);
        return 0;
    }
    settings_write(k, x, NULL, &results[i]);
    if (x->advertised)
        accept_advertisements(x, &results[i]);
    return x->token.family == 6 ? token_set(k, x, index, i, results, e) : 0;
}

/* In a handover the files are written before the link gets its ports and its MTU, which resets the
 * IPv6 MTU. */
static int sysctl_after(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    int r = 0;
    for (size_t i = 0; i < n && r == 0; i++) {
        if (!ops[i].joined)
            continue;
        r = links_refresh(k, e);
        settings_write(k, &ops[i].sysctl, "mtu", &results[i]);
    }
    return r;
}

static int sysctl_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    (void)k, (void)of, (void)e;
    return 0;
}

const struct row_nl row_sysctl_nl = {
    .bytes = sizeof(struct sysctl_row),
    .list = sysctl_list,
    .decode_many = rows_none_listed,
    .change = sysctl_change,
    .after = sysctl_after,
};
