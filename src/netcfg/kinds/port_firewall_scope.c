/* port_firewall_scope.c: checks the firewall elements of a scope against those of the whole node,
 * with which it may share lists and layers. */
#include "base/map.h"
#include "base/mem.h"
#include "netcfg/kinds/firewall_lists.h"
#include "netcfg/kinds/port_firewall.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/rows/row.h"

/* --- the scope of a port ---------------------------------------------------------------------- */

static bool is_list(const struct netelement *e)
{
    return e->part == PART_FIREWALL && e->set == FW_LISTS;
}

/* Whether an element of `s` that `except` lacks has the same list as `of`. */
static bool has_list(
    const struct netstate *s, const struct netelement *of, const struct netstate *except)
{
    for (const struct netelement *e = s->elements.v; e < VEC_END(&s->elements); e++)
        if (is_list(e) && memcmp(e->data, of->data, sizeof(e->data)) == 0 &&
            rows_find(except, ROW_ELEMENT, e) == NULL)
            return true;
    return false;
}

bool firewalls_fit_scope(const struct scope_states *s)
{
    const struct netstate none = {0}, *whole = s->whole, *before = s->before, *after = s->after;
    for (size_t i = 0; i < after->elements.n; i++)
        if (is_list(&after->elements.v[i]) && element_data(&after->elements.v[i], 0).number == 0)
            return false;
    for (size_t i = 0; i < before->elements.n; i++) {
        const struct netelement *e = &before->elements.v[i];
        if (is_list(e) && !has_list(after, e, &none) && !has_list(whole, e, before))
            return false;
    }
    return true;
}

/* --- a tenant scope --------------------------------------------------------------------------- */

static bool is_layer(const struct netelement *e)
{
    return e->part == PART_FIREWALL && e->set == FW_NEXT;
}

static bool is_filtered_link(const struct netelement *e)
{
    return e->part == PART_FIREWALL && (e->set == FW_IN_LINKS || e->set == FW_TUNNELS);
}

/* Whether `s` has a filtered link that `except` lacks. */
static bool has_filtered_link(const struct netstate *s, const struct netstate *except)
{
    for (const struct netelement *e = s->elements.v; e < VEC_END(&s->elements); e++)
        if (is_filtered_link(e) && rows_find(except, ROW_ELEMENT, e) == NULL)
            return true;
    return false;
}

/* All switches of the node have elements as long as any link is filtered. */
static bool ends_filtering(const struct scope_states *s)
{
    const struct netstate none = {0};
    return has_filtered_link(s->before, &none) && !has_filtered_link(s->after, &none) &&
           !has_filtered_link(s->whole, s->before);
}

/* Collects the layers of `s` that `except` lacks. */
static void add_layers(const struct netstate *s, const struct netstate *except, struct netstate *to)
{
    for (const struct netelement *e = s->elements.v; e < VEC_END(&s->elements); e++)
        if (is_layer(e) && rows_find(except, ROW_ELEMENT, e) == NULL)
            VEC_PUSH(&to->elements, *e);
}

/* A layer gets another number than its hash if that is in use, which a scope cannot know. */
static bool has_same_numbers(const struct scope_states *s)
{
    for (const struct netelement *e = s->before->elements.v; e < VEC_END(&s->before->elements); e++)
        if (is_layer(e) && rows_find(s->whole, ROW_ELEMENT, e) == NULL)
            return false;
    return true;
}

/* `numbers`: of the layers that the change adds → those. Returns whether `e` has one of them, and
 * is another layer. */
static bool collides(const struct map *numbers, const struct netelement *e)
{
    const struct netelement *added = map_get(numbers, e->key, sizeof(uint32_t));
    return added != NULL && !row_same(ROW_ELEMENT, added, e);
}

/* Finds the scope's firewalls that networks outside it use. false: a new layer has the number of
 * one of theirs. */
static bool find_shared(const struct scope_states *s, const struct netstate *added, struct map *ret)
{
    struct map numbers = MAP_INIT;
    bool is_free = true;
    for (struct netelement *e = added->elements.v; e < VEC_END(&added->elements); e++)
        map_set(&numbers, e->key, sizeof(uint32_t), e);
    for (const struct netelement *e = s->whole->elements.v; e < VEC_END(&s->whole->elements); e++) {
        bool is_ours = is_layer(e) && intent_get(s->intent_before, &e->owner) != NULL;
        if (!is_layer(e) || (!is_ours && !collides(&numbers, e)) ||
            rows_find(s->before, ROW_ELEMENT, e) != NULL)
            continue;
        is_free &= !collides(&numbers, e);
        if (is_ours)
            map_set(ret, e->owner.b, ID_BYTES, ret);
    }
    map_done(&numbers);
    return is_free;
}

/* A changed firewall has all of its networks in the scope, so none of these may differ. */
static bool add_shared(const struct scope_states *s, const struct map *firewalls)
{
    const void *id;
    for (size_t i = 0; map_each(firewalls, &i, &id, NULL, NULL);) {
        const struct object *was = intent_get(s->intent_before, id);
        if (was != intent_get(s->intent_after, id))
            return false;
        firewall_render_shared(s->intent_before, was, s->before);
        firewall_render_shared(s->intent_after, was, s->after);
    }
    return true;
}

bool firewalls_complete_scope(const struct scope_states *s)
{
    struct netstate added = {0}, removed = {0};
    struct map shared = MAP_INIT;
    if (ends_filtering(s) || !has_same_numbers(s))
        return false;
    add_layers(s->after, s->before, &added);
    add_layers(s->before, s->after, &removed);
    bool fits = added.elements.n + removed.elements.n == 0 ||
                (find_shared(s, &added, &shared) && add_shared(s, &shared));
    netstate_done(&added);
    netstate_done(&removed);
    map_done(&shared);
    return fits;
}
