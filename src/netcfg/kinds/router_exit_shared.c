/* router_exit_shared.c: the elements that all exits of a node share: the destinations that they
 * block. These belong to the oldest router with an exit. The hosts' networks are listed even while
 * no router blocks them, so that one can begin to without a full render.
 *
 * A scope lacks most overlays and routers, so it renders only placeholders that tell the owners.
 * exits_complete_scope then replaces them by the elements that differ. */
#include <linux/netfilter.h>
#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/kinds/router_exit_parts.h"
#include "netcfg/nftables/part_exit.h"
#include "netcfg/rows/row.h"

static struct element destination_of(
    enum exit_set set, const object_id *owner, const struct prefix *p)
{
    const struct prefix any = {.ip.family = p->ip.family};
    return (struct element){PART_EXIT, exit_set_of(set, &p->ip), ELEMENTS_OF_EXITS, owner,
        .key = {datum_prefix(&any), datum_prefix(p)}};
}

static void add_destinations(struct renderer *r, const object_id *owner, enum exit_set set,
    void (*find)(const struct intent *in, struct blocked_prefixes *ret))
{
    struct blocked_prefixes all;
    find(r->in, &all);
    for (size_t i = 0; i < all.n; i++) {
        const struct element e = destination_of(set, owner, &all.v[i].prefix);
        element_add(r->out, &e);
    }
    free(all.v);
}

static void add_public(const struct intent *in, const object_id *owner, struct netstate *to)
{
    const struct object *router;
    struct ip ip;
    for (size_t i = 0; (router = intent_each(in, KIND_ROUTER, &i));)
        for (size_t k = 0; router_each_outside_address(router, &k, &ip);)
            element_add(to, &(struct element){PART_EXIT, exit_set_of(EXIT_PUBLIC, &ip),
                                ELEMENTS_OF_EXITS, owner, .key = {datum_ip(&ip)}});
}

void exit_render_blocked(struct renderer *r, const object_id *owner)
{
    static const uint8_t families[] = {NFPROTO_IPV4, NFPROTO_IPV6};
    for (size_t i = 0; i < ARRAY_LEN(families); i++)
        element_add(r->out, &(struct element){PART_EXIT, EXIT_READY, ELEMENTS_OF_EXITS, owner,
                                .key = {datum_number(families[i])}});
    if (r->host->scope != NULL)
        return;
    add_destinations(r, owner, EXIT_BLOCKED, exit_blocked_prefixes);
    add_destinations(r, owner, EXIT_HOST_NETWORKS, exit_host_networks);
    add_public(r->in, owner, r->out);
}

/* --- scopes ----------------------------------------------------------------------------------- */

/* NULL: the state has no exit. */
static const object_id *owner_of(const struct netstate *s)
{
    ROWS_OF_LINK(s->elements, i, ELEMENTS_OF_EXITS)
    if (s->elements.v[i].part == PART_EXIT && s->elements.v[i].set == EXIT_READY)
        return &s->elements.v[i].owner;
    return NULL;
}

static bool lists(const struct blocked_prefixes *l, const struct prefix *p)
{
    for (const struct blocked_prefix *x = l->v; x < VEC_END(l); x++)
        if (x->prefix.len <= p->len && prefix_contains(&x->prefix, &p->ip))
            return true;
    return false;
}

static bool is_blocked(const struct netstate *whole, const struct prefix *p)
{
    for (int len = p->len; len >= 0; len--) {
        const struct prefix around = prefix_network(&(struct prefix){p->ip, (uint8_t)len});
        const struct element e = destination_of(EXIT_BLOCKED, NULL, &around);
        const struct netelement row = element_row(&e);
        if (rows_find(whole, ROW_ELEMENT, &row) != NULL)
            return true;
    }
    return false;
}

static bool have_same_overlays(const struct intent *a, const struct intent *b)
{
    const struct object *o;
    size_t i = 0, k = 0;
    while ((o = intent_each(a, KIND_OVERLAY, &i)) == intent_each(b, KIND_OVERLAY, &k))
        if (o == NULL)
            return true;
    return false;
}

/* The nodes report the subnets of their underlays, so those of an overlay rarely add anything. */
static bool blocks_the_same(const struct scope_states *s)
{
    struct blocked_prefixes was, is;
    bool is_same = true;
    if (have_same_overlays(s->intent_before, s->intent_after))
        return true;
    exit_blocked_prefixes(s->intent_before, &was);
    exit_blocked_prefixes(s->intent_after, &is);
    for (size_t i = 0; is_same && i < is.n; i++)
        is_same = (i < was.n && prefix_cmp(&was.v[i].prefix, &is.v[i].prefix) == 0) ||
                  is_blocked(s->whole, &is.v[i].prefix);
    for (size_t i = 0; is_same && i < was.n; i++)
        is_same = (i < is.n && prefix_cmp(&was.v[i].prefix, &is.v[i].prefix) == 0) ||
                  lists(&is, &was.v[i].prefix);
    free(was.v);
    free(is.v);
    return is_same;
}

static void drop_placeholders(struct netstate *s)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->elements.n; i++)
        if (strcmp(s->elements.v[i].link, ELEMENTS_OF_EXITS) != 0)
            s->elements.v[kept++] = s->elements.v[i];
    s->elements.n = kept;
}

bool exits_complete_scope(const struct scope_states *s)
{
    const object_id *owner = owner_of(s->whole);
    if (!scope_keeps_owner(s, owner, owner_of(s->before), owner_of(s->after)) ||
        (owner != NULL && !blocks_the_same(s)))
        return false;
    drop_placeholders(s->before);
    drop_placeholders(s->after);
    if (owner != NULL) {
        add_public(s->intent_before, owner, s->before);
        add_public(s->intent_after, owner, s->after);
    }
    return true;
}
