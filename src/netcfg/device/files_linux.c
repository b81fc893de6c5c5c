/* files_linux.c: the settings of a device that are files in /sys and /proc/irq.
 *
 * They belong to root, and are read-only in kard's sandbox. What kard may not write goes to
 * kard-helper in one request. /sys may show another network namespace: it counts only if it has the
 * link's index and MAC address. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/mem.h"
#include "netcfg/device/io.h"

enum {
    FILE_TEXT = 4096,
    HELPER_WAIT_S = 120,
    HELPER_ARGS_MAX = 200, /* of one request, which then fits the helper's limit */
    HELPER_ANSWER_MAX = 1 << 16,
};

#define SYS(l, format, ...) what("/sys/class/net/%s/" format, (l)->name, __VA_ARGS__)

/* The first line; "" if there is none. */
static const char *line_of(const char *path, char ret[FILE_TEXT])
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t n = fd >= 0 ? read(fd, ret, FILE_TEXT - 1) : -1;
    if (fd >= 0)
        close(fd);
    ret[n > 0 ? n : 0] = '\0';
    ret[strcspn(ret, "\n")] = '\0';
    return ret;
}

/* -1 if there is none. */
static long number_of(const char *path)
{
    char text[FILE_TEXT];
    return line_of(path, text)[0] ? strtol(text, NULL, 10) : -1;
}

static bool is_shown(const struct netif *l)
{
    char text[FILE_TEXT], mac[MAC_TEXT];
    return number_of(SYS(l, "%s", "ifindex")) == (long)l->index &&
           (!netif_has(l, NA_MAC) || strcmp(line_of(SYS(l, "%s", "address"), text),
                                         mac_format(&l->attr[NA_MAC].mac, mac)) == 0);
}

/* A virtio NIC is a child of its PCI function. */
static const char *bus_folder(const struct netif *l)
{
    char target[FILE_TEXT] = "";
    ssize_t n = readlink(SYS(l, "%s", "device"), target, sizeof(target) - 1);
    return n > 0 && strstr(target, "/virtio") != NULL ? "device/.." : "device";
}

/* --- interrupts ------------------------------------------------------------------------------- */

struct irqs {
    long *v;
    size_t n, cap;
};

static int irq_cmp(const void *a, const void *b)
{
    long x = *(const long *)a, y = *(const long *)b;
    return (x > y) - (x < y);
}

/* Their numbers change with each boot, so a row's index is the place in this list. */
static struct irqs irqs_of(const struct netif *l)
{
    struct irqs irqs = {0};
    DIR *dir = opendir(SYS(l, "%s/msi_irqs", bus_folder(l)));
    for (const struct dirent *d; dir != NULL && (d = readdir(dir)) != NULL;)
        if (d->d_name[0] != '.' && irqs.n <= SETTING_INDEX_MAX)
            VEC_PUSH(&irqs, strtol(d->d_name, NULL, 10));
    if (dir != NULL)
        closedir(dir);
    long line = irqs.n == 0 ? number_of(SYS(l, "%s/irq", bus_folder(l))) : -1;
    if (line > 0)
        VEC_PUSH(&irqs, line);
    if (irqs.n > 1)
        qsort(irqs.v, irqs.n, sizeof(*irqs.v), irq_cmp);
    return irqs;
}

/* --- reading ---------------------------------------------------------------------------------- */

static bool read_mask(const struct netif *l, enum setting_id id, unsigned index, const char *path,
    struct netstate *ret)
{
    char text[FILE_TEXT];
    struct setting_value cpus;
    bool valid = setting_from_hex(line_of(path, text), &cpus);
    if (valid)
        device_row(ret, l, id, index)->value = cpus;
    return valid;
}

static void read_online(const struct netif *l, struct netstate *ret)
{
    char text[FILE_TEXT], *rest = text;
    struct setting_value *cpus = &device_row(ret, l, SET_ONLINE_CPUS, 0)->value;
    line_of("/sys/devices/system/cpu/online", text);
    while (rest != NULL)
        (void)cpus_add_range(cpus, strsep(&rest, ","));
    if (cpus_count(cpus) == 0)
        ret->settings.n--;
}

static void read_queues(const struct netif *l, struct device_report *ret)
{
    unsigned i = 0;
    while (i <= SETTING_INDEX_MAX &&
           read_mask(l, SET_RPS, i, SYS(l, "queues/rx-%u/rps_cpus", i), &ret->state))
        i++;
    for (i = 0; i <= SETTING_INDEX_MAX && access(SYS(l, "queues/tx-%u", i), F_OK) == 0; i++) {
        long inflight = number_of(SYS(l, "queues/tx-%u/byte_queue_limits/inflight", i));
        ret->inflight_bytes += inflight > 0 ? (uint64_t)inflight : 0;
        read_mask(l, SET_XPS, i, SYS(l, "queues/tx-%u/xps_cpus", i), &ret->state);
    }
}

void device_files_read(const struct netif *l, struct device_report *ret)
{
    read_online(l, &ret->state);
    if (!is_shown(l))
        return;
    read_queues(l, ret);
    struct irqs irqs = irqs_of(l);
    for (unsigned i = 0; i < irqs.n; i++)
        read_mask(l, SET_IRQ, i, what("/proc/irq/%ld/smp_affinity", irqs.v[i]), &ret->state);
    free(irqs.v);
    ret->numa_node = (int)number_of(SYS(l, "%s/numa_node", bus_folder(l)));
    if (ret->numa_node >= 0)
        read_mask(l, SET_LOCAL_CPUS, 0, SYS(l, "%s/local_cpus", bus_folder(l)), &ret->state);
    long count = number_of(SYS(l, "device/%s", "sriov_numvfs"));
    long most = number_of(SYS(l, "device/%s", "sriov_totalvfs"));
    if (count >= 0 && most != 0) {
        struct netsetting *x = device_row(&ret->state, l, SET_VF_COUNT, 0);
        x->value.w[0] = (uint32_t)count;
        x->max = most > 0 ? (uint32_t)most : 0;
    }
}

/* --- the helper ------------------------------------------------------------------------------- */

struct delegated {
    struct buf args;
    struct kop_result *results[HELPER_ARGS_MAX];
    size_t n;
};

/* NULL: there is no answer. */
static struct value *helper_call(const char *root, struct buf *line)
{
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    const struct timeval wait = {.tv_sec = HELPER_WAIT_S};
    struct buf answer = BUF_INIT;
    struct value *v = NULL;
    char block[FILE_TEXT];
    ssize_t n;
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return NULL;
    snprintf(to.sun_path, sizeof(to.sun_path), "%s/run/kard-helper.sock", root);
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof(wait));
    (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &wait, sizeof(wait));
    if (connect(fd, (const struct sockaddr *)&to, sizeof(to)) == 0 &&
        send(fd, line->p, line->n, MSG_NOSIGNAL) == (ssize_t)line->n)
        while (answer.n < HELPER_ANSWER_MAX && (n = read(fd, block, sizeof(block))) > 0)
            buf_add(&answer, block, (size_t)n);
    close(fd);
    if (answer.n > 0 && value_from_json(buf_cstr(&answer), answer.n, &v, NULL) < 0)
        v = NULL;
    buf_done(&answer);
    return v;
}

static void helper_flush(const struct netif *l, const char *root, struct delegated *d)
{
    struct buf line = BUF_INIT;
    if (d->n == 0)
        return;
    buf_printf(&line, "tune link=%s%s\n", l->name, buf_cstr(&d->args));
    struct value *answer = helper_call(root, &line);
    const struct value *errors = value_get(value_get(answer, "result"), "errors");
    const char *refusal = value_get_text(value_get(answer, "error"), "what");
    for (size_t i = 0; i < d->n; i++) {
        if (!value_is(errors, VALUE_LIST) || errors->n != d->n)
            device_fail(d->results[i], EACCES,
                refusal != NULL ? refusal
                                : "this needs root, and kard-helper.socket does not respond");
        else if (value_is(errors->v[i], VALUE_TEXT))
            device_fail(d->results[i], EIO, errors->v[i]->s);
    }
    value_free(answer);
    buf_done(&line);
    buf_done(&d->args);
    d->n = 0;
}

/* --- writing ---------------------------------------------------------------------------------- */

/* Returns 0 or an errno; EACCES stands for every refusal to open the file. */
static int write_text(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    if (fd < 0)
        return errno == EROFS || errno == EPERM ? EACCES : errno;
    int failed = write(fd, text, strlen(text)) < 0 ? errno : 0;
    close(fd);
    return failed;
}

/* The kernel changes the number only from or to 0. */
static int write_vf_count(const struct netif *l, uint32_t count, struct err_text *ret_arg)
{
    const char *path = SYS(l, "device/%s", "sriov_numvfs");
    err_text_format(ret_arg, "vfs=%u", count);
    if (number_of(path) == (long)count)
        return 0;
    int failed = write_text(path, "0");
    return failed != 0 || count == 0 ? failed : write_text(path, what("%u", count));
}

/* A queue or interrupt that went with a channel has nothing to set. */
static int write_mask(const struct netif *l, const struct netsetting *x, struct err_text *ret_arg)
{
    char mask[SETTING_TEXT];
    struct irqs irqs = x->id == SET_IRQ ? irqs_of(l) : (struct irqs){0};
    int failed = 0;
    setting_to_hex(&x->value, mask);
    if (x->id != SET_IRQ) {
        const char *name = setting_infos[x->id].name;
        err_text_format(ret_arg, "%s=%u:%s", name, x->index, mask);
        failed = write_text(
            SYS(l, "queues/%cx-%u/%s_cpus", x->id == SET_RPS ? 'r' : 't', x->index, name), mask);
    } else if (x->index < irqs.n) {
        err_text_format(ret_arg, "irq=%ld:%s", irqs.v[x->index], mask);
        failed = write_text(what("/proc/irq/%ld/smp_affinity", irqs.v[x->index]), mask);
    }
    free(irqs.v);
    return failed == ENOENT ? 0 : failed;
}

void device_files_write(const struct netif *l, const char *root, const struct kop *ops, size_t n,
    struct kop_result *ret_results)
{
    struct delegated d = {0};
    bool shown = is_shown(l);
    for (size_t i = 0; i < n; i++) {
        const struct netsetting *x = &ops[i].setting;
        struct err_text arg = {{0}};
        int failed = !shown                  ? ENODEV
                     : x->id == SET_VF_COUNT ? write_vf_count(l, x->value.w[0], &arg)
                                             : write_mask(l, x, &arg);
        if (failed != EACCES) {
            device_fail(&ret_results[i], failed, NULL);
            continue;
        }
        buf_printf(&d.args, " %s", arg.s);
        d.results[d.n++] = &ret_results[i];
        if (d.n == HELPER_ARGS_MAX || x->id == SET_VF_COUNT)
            helper_flush(l, root, &d);
    }
    helper_flush(l, root, &d);
}
