/* learning.c: see intent/kinds/learning.h. */
#include "intent/kinds/learning.h"

#include <string.h>

#include "intent/kinds/router.h"
#include "intent/kinds/static_entries.h"

bool learning_is_gossip(const struct object *overlay)
{
    const char *learning = value_get_text(overlay->spec, "learning");
    return learning ? strcmp(learning, "gossip") == 0 : overlay_is_routed(overlay);
}

static bool has_static_entry(const struct object *overlay, const struct ip *endpoint)
{
    struct static_entry x;
    for (size_t i = 0; static_entries_each(overlay, &i, &x);)
        if (ip_cmp(&x.endpoint, endpoint) == 0)
            return true;
    return false;
}

struct ip learning_unmapped_endpoint(const struct object *overlay)
{
    const struct value *list = value_get(overlay->spec, "endpoints");
    struct ip ip;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        const char *address = value_get_text(list->v[i], "address");
        if (address && !value_get(list->v[i], "node") && ip_parse(address, &ip) == 0 &&
            !has_static_entry(overlay, &ip))
            return ip;
    }
    return (struct ip){0};
}
