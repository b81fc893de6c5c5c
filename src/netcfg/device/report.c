/* report.c: a device's report as the API shows it. */
#include "netcfg/device/report.h"

#include <string.h>

static struct value *member(struct value *map, const char *key, struct value *(*make)(void))
{
    struct value *v = value_get(map, key);
    return v != NULL ? v : value_set(map, key, make());
}

static struct value *plain(const struct netsetting *x)
{
    char text[SETTING_TEXT];
    return setting_infos[x->id].form == FORM_NUMBER
               ? value_int(x->value.w[0])
               : value_text(setting_format(x->id, &x->value, text));
}

static void add_offload(struct value *v, const struct netstate *s, const struct netsetting *x)
{
    const char *field = setting_infos[x->id].field;
    struct value *all = member(v, "offloads", value_map);
    struct offload o = offload_of(s, x->link, field);
    if (value_get(all, field) != NULL)
        return;
    value_set_bool(all, field, o.on);
    if (!o.changeable)
        value_add(member(v, "fixed_offloads", value_list), value_text(field));
}

static void add_vf(struct value *v, const struct netsetting *x)
{
    struct value *all = member(v, "vfs", value_list);
    while (all->n <= x->index) {
        struct value *vf = value_add(all, value_map());
        value_set_int(vf, "index", (int64_t)all->n - 1);
    }
    value_set(all->v[x->index], setting_infos[x->id].name, plain(x));
}

struct value *device_to_value(const struct device_report *d, const struct netif *l)
{
    struct value *v = value_map();
    value_set_text(v, "pci", l->pci[0] ? l->pci : NULL);
    if (d->numa_node >= 0)
        value_set_int(v, "numa_node", d->numa_node);
    for (size_t i = 0; i < d->state.settings.n; i++) {
        const struct netsetting *x = &d->state.settings.v[i];
        const struct setting_info *info = &setting_infos[x->id];
        if (info->class == SC_FEATURE)
            add_offload(v, &d->state, x);
        else if (info->class == SC_VF)
            add_vf(v, x);
        else if (info->class == SC_STEERING)
            value_add(member(v, info->name, value_list), plain(x));
        else if (info->class == SC_FLOW_HASH)
            value_set_bool(member(v, info->field, value_map),
                x->id == SET_UDP4_HASH ? "ipv4" : "ipv6", x->value.w[0] != 0);
        else if (x->id == SET_LOCAL_CPUS)
            value_set(v, info->name, plain(x));
        else if (info->form == FORM_NUMBER)
            value_set(member(v, "settings", value_map), info->name, plain(x));
        else if (info->form == FORM_SWITCH)
            value_set_bool(
                member(v, "adaptive", value_map), strchr(info->name, '_') + 1, x->value.w[0] != 0);
        if (x->max != 0)
            value_set_int(member(v, "maxima", value_map), info->name, x->max);
    }
    struct value *queues = value_set(v, "queues", value_map());
#define SET_FIGURE(name) value_set_int(queues, #name, (int64_t)d->name);
    DEVICE_FIGURES(SET_FIGURE)
    return v;
}
