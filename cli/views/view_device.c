/* view_device.c: see view_device.h. */
#include "cli/views/view_device.h"

#include <string.h>

#include "base/mem.h"

static size_t count(const struct value *v, enum value_type type)
{
    return value_is(v, type) ? v->n : 0;
}

static void line_of(struct table *t, const char *label, struct buf *text)
{
    line_add(t, label, STYLE_PLAIN, buf_cstr(text));
    buf_done(text);
}

static void line_of_switches(struct table *t, const char *label, const struct value *map, bool on)
{
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < count(map, VALUE_MAP); i++)
        if (value_get_bool(map, map->keys[i], false) == on)
            buf_printf(&b, "%s%s", b.n ? ", " : "", map->keys[i]);
    line_of(t, label, &b);
}

static void lines_of_settings(struct table *t, const struct value *device)
{
    const struct value *map = value_get(device, "settings");
    for (size_t i = 0; i < count(map, VALUE_MAP); i++) {
        long long most = value_get_int(value_get(device, "maxima"), map->keys[i], 0);
        long long n = value_get_int(map, map->keys[i], 0);
        line_add(t, map->keys[i], STYLE_PLAIN,
            most ? what("%lld (at most %lld)", n, most) : what("%lld", n));
    }
}

/* One value if all queues have it, else each in brackets. */
static void line_of_cpus(struct table *t, const struct value *device, const char *member)
{
    const struct value *list = value_get(device, member);
    struct buf b = BUF_INIT;
    bool same = true;
    for (size_t i = 1; i < count(list, VALUE_LIST); i++)
        same &= value_equal(list->v[0], list->v[i]);
    for (size_t i = 0; i < count(list, VALUE_LIST) && (i == 0 || !same); i++)
        if (value_is(list->v[i], VALUE_TEXT))
            buf_printf(&b, "%s%s%s", same ? "" : i ? " [" : "[", list->v[i]->s, same ? "" : "]");
    line_of(t, member, &b);
}

static void lines_of_vfs(struct table *t, const struct value *list)
{
    for (size_t i = 0; i < count(list, VALUE_LIST); i++) {
        struct value *vf = value_clone(list->v[i]);
        if (value_is(vf, VALUE_MAP))
            value_set(vf, "index", NULL);
        line_value(t, what("vf %zu", i), vf, NULL);
        value_free(vf);
    }
}

void lines_of_device(struct table *t, const struct value *device)
{
    static const char *const steering[] = {"rps", "xps", "irq_affinity"};
    const struct value *queues = value_get(device, "queues");
    if (!device)
        return;
    line_value(t, "pci", value_get(device, "pci"), NULL);
    line_value(t, "numa node", value_get(device, "numa_node"), NULL);
    line_value(t, "local cpus", value_get(device, "local_cpus"), NULL);
    line_of_switches(t, "offloads on", value_get(device, "offloads"), true);
    line_of_switches(t, "offloads off", value_get(device, "offloads"), false);
    line_value(t, "offloads fixed", value_get(device, "fixed_offloads"), NULL);
    lines_of_settings(t, device);
    line_of_switches(t, "adaptive", value_get(device, "adaptive"), true);
    line_of_switches(t, "udp ports hashed", value_get(device, "udp_port_hash"), true);
    line_of_switches(t, "udp ports not hashed", value_get(device, "udp_port_hash"), false);
    for (size_t i = 0; i < ARRAY_LEN(steering); i++)
        line_of_cpus(t, device, steering[i]);
    lines_of_vfs(t, value_get(device, "vfs"));
    line_add(t, "transmit queue", STYLE_PLAIN,
        what("%lld of %lld packets, %lld dropped; %lld bytes in the rings",
            (long long)value_get_int(queues, "queued_packets", 0),
            (long long)value_get_int(queues, "queue_limit", 0),
            (long long)value_get_int(queues, "queue_drops", 0),
            (long long)value_get_int(queues, "inflight_bytes", 0)));
    line_value(t, "receive missed", value_get(queues, "rx_missed"), "packets");
}
