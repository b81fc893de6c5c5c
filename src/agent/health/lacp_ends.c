/* lacp_ends.c: see health/lacp_ends.h. In the fact: "lacp": [[bond, its address, its
 * partner's]…]. */
#include "agent/health/lacp_ends.h"

#include <string.h>

#include "agent/cluster/members.h"

bool lacp_ends_take(struct lacp_ends *l, const struct netstate *s)
{
    struct lacp_ends now = {0};
    for (size_t i = 0; i < s->links.n && now.n < LACP_ENDS_MAX; i++) {
        const struct netif *bond = &s->links.v[i];
        if (bond->ours && bond->lacp.aggregator && netif_has(bond, NA_MAC))
            now.v[now.n++] = (struct lacp_end){
                .bond = bond->owner, .mac = bond->attr[NA_MAC].mac, .partner = bond->lacp.partner};
    }
    bool news = memcmp(&now, l, sizeof(now)) != 0;
    *l = now;
    return news;
}

struct value *lacp_ends_value(const struct lacp_ends *l)
{
    struct value *list = l->n ? value_list() : NULL;
    char text[MAC_TEXT];
    for (size_t i = 0; i < l->n; i++) {
        struct value *v = value_add(list, value_list());
        value_add(v, value_text(ID_TEXT(&l->v[i].bond)));
        value_add(v, value_text(mac_format(&l->v[i].mac, text)));
        value_add(v, value_text(mac_format(&l->v[i].partner, text)));
    }
    return list;
}

/* Hostile: another node's word. */
static bool end_read(const struct value *v, struct lacp_end *ret)
{
    if (!value_is(v, VALUE_LIST) || v->n < 3)
        return false;
    for (size_t i = 0; i < 3; i++)
        if (!value_is(v->v[i], VALUE_TEXT))
            return false;
    return hex_decode(v->v[0]->s, ret->bond.b, sizeof(ret->bond.b)) >= 0 &&
           mac_parse(v->v[1]->s, &ret->mac) >= 0 && mac_parse(v->v[2]->s, &ret->partner) >= 0;
}

bool lacp_others_each(const struct agent *a, size_t *cursor, struct lacp_other *ret)
{
    for (;; ++*cursor) {
        size_t member = *cursor / LACP_ENDS_MAX, i = *cursor % LACP_ENDS_MAX;
        if (member >= a->members->n)
            return false;
        const struct cluster_member *m = a->members->v[member];
        const struct value *list = value_get(m->fact, "lacp");
        if (m->is.removed || !value_is(list, VALUE_LIST) || i >= list->n ||
            !end_read(list->v[i], &ret->end))
            continue;
        ret->node = m->name;
        ++*cursor;
        return true;
    }
}

bool lacp_far_end(const struct agent *a, const object_id *bond, struct lacp_other *ret)
{
    const struct lacp_ends *l = lacp_ends_here(a);
    size_t i = 0;
    while (i < l->n && !ID_EQ(&l->v[i].bond, bond))
        i++;
    if (i == l->n || !mac_is_unicast(&l->v[i].partner))
        return false;
    for (size_t k = 0; lacp_others_each(a, &k, ret);)
        if (memcmp(&ret->end.mac, &l->v[i].partner, sizeof(ret->end.mac)) == 0)
            return true;
    return false;
}

bool lacp_is_passive(const struct object *o, const char *node)
{
    bool speaks = o && schema_field(schema_kinds[o->kind].fields, "lacp");
    const char *side = speaks ? object_text(o, "lacp", node) : NULL;
    return side && strcmp(side, "passive") == 0;
}
