/* static_entries.c: see intent/kinds/static_entries.h. */
#include "intent/kinds/static_entries.h"

#include "base/map.h"
#include "base/mem.h"

static bool entry_read(const struct value *row, struct static_entry *ret)
{
    const char *mac = value_get_text(row, "mac"), *endpoint = value_get_text(row, "endpoint");
    const char *address = value_get_text(row, "address");
    *ret = (struct static_entry){.port = (uint16_t)value_get_int(row, "port", 0)};
    return mac && mac_parse(mac, &ret->mac) == 0 && mac_is_unicast(&ret->mac) && endpoint &&
           ip_parse(endpoint, &ret->endpoint) == 0 &&
           (!address || ip_parse(address, &ret->address) == 0);
}

bool static_entries_each(const struct object *overlay, size_t *cursor, struct static_entry *ret)
{
    const struct value *list = value_get(overlay->spec, "static");
    while (value_is(list, VALUE_LIST) && *cursor < list->n && *cursor < STATIC_ENTRIES_MAX)
        if (entry_read(list->v[(*cursor)++], ret))
            return true;
    return false;
}

void ends_add_static(const struct object *overlay, struct ends *ends)
{
    struct map places = MAP_INIT; /* address → 1 + its index in `ends` */
    struct static_entry x;
    if (!value_get(overlay->spec, "static"))
        return;
    for (size_t i = 0; i < ends->n; i++)
        map_set(&places, &ends->v[i].address, sizeof(struct ip), (void *)(uintptr_t)(i + 1));
    for (size_t i = 0; static_entries_each(overlay, &i, &x);) {
        size_t place = (uintptr_t)map_get(&places, &x.endpoint, sizeof(x.endpoint));
        if (place == 0) {
            const struct end e = {.address = x.endpoint, .given = true, .index = ENDS_UNLISTED};
            VEC_PUSH(ends, e);
            place = ends->n;
            map_set(&places, &x.endpoint, sizeof(x.endpoint), (void *)(uintptr_t)place);
        }
        struct end *e = &ends->v[place - 1];
        if (!e->node && e->port == 0)
            e->port = x.port;
    }
    map_done(&places);
}
