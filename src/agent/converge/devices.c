/* devices.c: see converge/devices.h. */
#include "agent/converge/devices.h"

#include "agent/converge/converge.h"
#include "intent/kinds/nic.h"
#include "intent/kinds/role.h"
#include "netcfg/state/altname.h"

void devices_watch(struct agent *a, const struct intent *in, const char *node)
{
    const struct borrowed *loans = converge_loans(a);
    const struct object *o;
    if (!a->kernel->ops->watch)
        return;
    for (size_t i = 0; i < loans->n; i++)
        if (loan_is_setting(&loans->v[i]))
            a->kernel->ops->watch(a->kernel, loans->v[i].link);
    for (size_t i = 0; in && (o = intent_each_on(in, node, KIND_NIC, &i));)
        if (nic_is_tuned(o))
            a->kernel->ops->watch(a->kernel, role_target(intent_node(in, node), o->name));
}

/* NULL: no role refers to a device that is present. */
static struct value *devices_of(const struct agent *a, const struct value *spec)
{
    const struct value *roles = value_get(spec, "roles");
    struct value *list = NULL;
    struct map seen = MAP_INIT;
    for (size_t i = 0; value_is(roles, VALUE_MAP) && i < roles->n; i++) {
        const char *address = value_is(roles->v[i], VALUE_TEXT) ? roles->v[i]->s : "";
        const struct netif *l = role_is_device(address)
                                    ? netstate_named(converge_last_actual(a), address)
                                    : NULL;
        if (!l || !ifname_valid(l->name) || map_set_str(&seen, address, &seen))
            continue;
        list = list ? list : value_list();
        value_add(list, value_printf("%s=%s", address, l->name));
    }
    map_done(&seen);
    return list;
}

void devices_publish(const struct agent *a, struct value *spec)
{
    value_set(spec, "devices", devices_of(a, spec));
}

bool devices_are_stale(const struct agent *a)
{
    const struct object *o = a->founded ? intent_node(a->intent, ID_TEXT(&a->identity.self)) : NULL;
    if (!o || converge_last_actual(a)->links.n == 0)
        return false;
    struct value *now = devices_of(a, o->spec);
    const struct value *said = value_get(o->spec, "devices");
    bool stale = now && said ? !value_equal(now, said) : now != said;
    value_free(now);
    return stale;
}
