/* underlays.c: see overlay/underlays.h. An interface that has lost its address keeps its entry, so
 * that a reboot changes nothing. */
#include "agent/overlay/underlays.h"

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "intent/kinds/ends.h"
#include "netcfg/host/floating.h"

enum { UNDERLAYS_MAX = 256 };

/* Adds interface → entry. Returns whether the address is not published yet. */
static bool add_end(const struct agent *a, const struct end *e, struct value *entries)
{
    char text[IP_TEXT];
    if (!end_uses_host_address(a->intent, e))
        return false;
    const char *link = intent_ifname(a->intent, a->node, e->under);
    if (!ifname_valid(link) || value_get(entries, link) || entries->n == UNDERLAYS_MAX)
        return false;
    struct ip ip = host_underlay_address(converge_last_actual(a), link, &e->address);
    ip = ip.family ? ip : e->address;
    if (ip.family)
        value_set(entries, link, value_printf("%s=%s", link, ip_format(&ip, text)));
    return ip.family && !e->address.family;
}

static bool add_overlay(const struct agent *a, const struct object *o, struct value *entries)
{
    struct ends ends;
    bool missing = false;
    if (o->kind != KIND_OVERLAY || nodes_is_local(&o->nodes))
        return false;
    ends_of_node(a->intent, o, a->node, &ends);
    for (size_t i = 0; i < ends.n; i++)
        missing |= add_end(a, &ends.v[i], entries);
    ends_done(&ends);
    return missing;
}

/* NULL: there is nothing to list. */
static struct value *list_now(const struct agent *a)
{
    struct value *entries = value_map();
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, KIND_OVERLAY, &i));)
        add_overlay(a, o, entries);
    struct value *list = entries->n ? value_list() : NULL;
    for (size_t i = 0; i < entries->n; i++)
        value_add(list, value_clone(entries->v[i]));
    value_free(entries);
    return list;
}

bool underlay_is_missing(const struct agent *a, const struct object *o)
{
    struct value *entries = value_map();
    bool missing = add_overlay(a, o, entries);
    value_free(entries);
    return missing;
}

bool underlays_are_stale(const struct agent *a)
{
    const struct object *self = intent_node(a->intent, ID_TEXT(&a->identity.self));
    struct value *now = list_now(a);
    bool stale = self && !value_equal(now, value_get(self->spec, UNDERLAYS_FIELD));
    value_free(now);
    return stale;
}

void underlays_publish(const struct agent *a, struct value *spec)
{
    value_set(spec, UNDERLAYS_FIELD, list_now(a));
}

bool underlays_are_awaited(const struct agent *a, const struct object *o)
{
    struct ends ends;
    bool awaited = false;
    if (o->kind != KIND_OVERLAY || nodes_is_local(&o->nodes))
        return false;
    ends_of(a->intent, o, &ends);
    for (size_t i = 0; i < ends.n && !awaited; i++) {
        const struct end *e = &ends.v[i];
        const struct cluster_member *m = !e->address.family && end_uses_host_address(a->intent, e)
                                             ? members_named(a->members, e->node)
                                             : NULL;
        awaited = m && member_is_reached(m);
    }
    ends_done(&ends);
    return awaited;
}
