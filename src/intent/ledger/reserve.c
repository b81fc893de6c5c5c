/* reserve.c: the member `reserve` of a change, {overlay: [address…]}, and the size of reserves. */
#include "intent/ledger/reserve.h"

#include "intent/kinds/router.h"

void reserve_release(struct change *c, const char *overlay, const struct ip *ip)
{
    const struct port_claim claim = port_claim_of(overlay, &(struct ip){0});
    struct op *first = c->ops;
    first->reserve = first->reserve ? first->reserve : value_map();
    struct value *list = value_get(first->reserve, claim.network);
    list = list ? list : value_set(first->reserve, claim.network, value_list());
    if (ip)
        value_add(list, value_text(ip_format(ip, (char[IP_TEXT]){0})));
}

void reserve_add_placeholder(struct change *c, const object_id *id)
{
    change_add_delete(c, id, KIND_PORT, "(address reserve)", NULL, 0)->reserve = value_map();
}

bool change_each_release(const struct change *c, struct release_cursor *i, struct port_claim *ret)
{
    const struct value *all = change_has_reserve(c) ? c->ops[0].reserve : NULL;
    struct ip ip;
    for (; all && i->overlay < all->n; i->overlay++, i->address = 0) {
        const struct value *list = all->v[i->overlay];
        while (value_is(list, VALUE_LIST) && i->address < list->n) {
            const struct value *v = list->v[i->address++];
            if (!ifname_valid(all->keys[i->overlay]) || !value_is(v, VALUE_TEXT) ||
                ip_parse(v->s, &ip) < 0 || ip.family != 4)
                continue;
            *ret = port_claim_of(all->keys[i->overlay], &ip);
            ret->use = ADDRESS_RESERVED;
            ret->node = c->origin;
            return true;
        }
    }
    return false;
}

uint32_t reserve_size(const struct intent *in, const struct guest_pool *p, uint32_t used)
{
    uint32_t capacity = guest_pool_capacity(p), size = RESERVE_MAX;
    uint64_t nodes = 0;
    for (size_t i = 0; intent_each_node_of(in, p->overlay, &i);)
        nodes++;
    while (size && used + size * nodes * RESERVE_SHARE > capacity)
        size /= 2;
    return size;
}

bool reserves_are_wanted(const struct guest_pool *p, uint32_t used)
{
    return used > 0 || overlay_is_routed(p->overlay);
}
