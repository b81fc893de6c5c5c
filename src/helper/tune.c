/* tune.c: see tune.h. */
#include "helper/tune.h"

#include <stdlib.h>
#include <string.h>

#include "helper/system.h"

/* -1: the file cannot be read. */
static long number_in(const char *path)
{
    char *text = system_text(path);
    long number = text ? strtol(text, NULL, 10) : -1;
    free(text);
    return number;
}

/* A virtio NIC has the interrupts of its parent, the PCI function. */
static bool has_interrupt(const char *link, long irq)
{
    bool virtio = system_exists(what("/sys/class/net/%s/device/features", link));
    const char *bus = what("/sys/class/net/%s/device%s", link, virtio ? "/.." : "");
    return system_exists(what("%s/msi_irqs/%ld", bus, irq)) ||
           (irq > 0 && number_in(what("%s/irq", bus)) == irq);
}

/* The kernel changes the number only from or to 0. */
static int set_vfs(const char *link, long count, struct err *e)
{
    const char *path = what("/sys/class/net/%s/device/sriov_numvfs", link);
    if (number_in(path) == count)
        return 0;
    int r = system_sysctl(path, "0", e);
    return r < 0 || count == 0 ? r : system_sysctl(path, what("%ld", count), e);
}

static int set(const char *link, const struct arg *a, struct err *e)
{
    long number = strtol(a->value, NULL, 10);
    if (a->key == ARG_VFS)
        return set_vfs(link, number, e);
    const char *mask = strchr(a->value, ':') + 1;
    if (a->key == ARG_RPS)
        return system_sysctl(
            what("/sys/class/net/%s/queues/rx-%ld/rps_cpus", link, number), mask, e);
    if (a->key == ARG_XPS)
        return system_sysctl(
            what("/sys/class/net/%s/queues/tx-%ld/xps_cpus", link, number), mask, e);
    if (!has_interrupt(link, number))
        return err_set(
            e, ERR_DENIED, NULL, why("%s does not have interrupt %ld", link, number), NULL);
    return system_sysctl(what("/proc/irq/%ld/smp_affinity", number), mask, e);
}

int verb_tune(const struct request *q, struct value *result, struct err *e)
{
    bool valid = q->n > 0;
    for (size_t i = 0; i < q->n; i++)
        valid &= (q->v[i].key == ARG_LINK) == (i == 0);
    if (!valid)
        return err_set(e, ERR_SYNTAX, what("tune takes one link, as its first argument"), NULL,
            fix("see kard-helper(8)"));
    struct value *errors = value_set(result, "errors", value_list());
    for (size_t i = 1; i < q->n; i++) {
        struct err failure;
        value_add(errors,
            set(q->v[0].value, &q->v[i], &failure) < 0 ? value_text(failure.why) : value_null());
    }
    return 0;
}
