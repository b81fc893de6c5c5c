/* in_place_nl.c: takes intact tables to other parts, uses and rows, one transaction at a time. */
#include "base/point.h"
#include "netcfg/nftables/driver_inner.h"
#include "netcfg/nftables/element_order.h"
#include "netlink/client.h"

/* `rows` has the elements of new parts. Their late ones are the caller's to send. */
static void reshape(struct nft_driver *d, struct ruleset_shape *shape, struct ruleset_shape to,
    const struct netstate *rows, struct kop_result *ret)
{
    struct buf script = BUF_INIT;
    const bool own = nft_socket_tables(d->socket).owned != 0;
    if (ret->code != 0 || (shape->parts == to.parts && shape->uses == to.uses))
        return;
    ruleset_reshape(*shape, to, rows, own, &script);
    nft_driver_run_script(d, &script, own, false, ret);
    (void)nft_socket_changed(d->socket); /* as in install */
    d->stale = true;
    *shape = to;
    POINT("ruleset-reshaped");
}

static void edit_parts(struct nft_driver *d, uint32_t parts, const struct table_change *c,
    const struct map *unused_links, struct kop_result *ret)
{
    struct netstate deleted, added;
    if (ret->code != 0)
        return;
    netstate_copy(&deleted, &c->deleted);
    netstate_copy(&added, &c->added);
    nft_driver_keep_parts(&deleted, parts);
    nft_driver_keep_parts(&added, parts);
    const struct nft_change elements = {&added, &deleted, unused_links};
    nft_driver_fail(d, ret, slices_change(d, &elements, c->is_prepared), c);
    netstate_done(&deleted);
    netstate_done(&added);
}

static void add_parts(struct nft_driver *d, struct ruleset_shape *shape, struct ruleset_shape to,
    const struct table_change *c, struct kop_result *ret)
{
    struct netstate rows = {0}, omitted = {0};
    for (size_t i = 0; i < c->added.elements.n; i++)
        if (to.parts & ~shape->parts & 1U << c->added.elements.v[i].part)
            VEC_PUSH(&rows.elements, c->added.elements.v[i]);
    elements_take_late(&rows, &omitted);
    nft_driver_find_omitted(&rows, &omitted);
    reshape(d, shape, to, &rows, ret);
    if (ret->code == 0)
        nft_driver_fail(d, ret, nft_socket_change(d->socket, &(struct nft_change){&omitted}), c);
    netstate_done(&omitted);
    netstate_done(&rows);
}

/* The step between these parts alone and connection tracking in bridges (part_zones.c). */
static struct ruleset_shape exempting(uint32_t parts, uint64_t uses)
{
    parts |= 1U << PART_ZONES;
    return (struct ruleset_shape){
        parts, uses & nft_uses_possible(parts) & ~(uint64_t)USE_BRIDGE_TRACKING};
}

/* The kernel frees deleted rules in the background, and waits for that when a socket is closed. The
 * rules that end an exemption go last, since an exempted frame may still be on its way to them. */
static void end_tracking(
    struct nft_driver *d, struct ruleset_shape *shape, uint32_t kept, struct kop_result *ret)
{
    if (!has_zones(shape->parts & ~kept))
        return;
    reshape(d, shape, exempting(kept, shape->uses), &(struct netstate){0}, ret);
    nl_client_close(nl_client_open(NETLINK_NETFILTER, 0));
    reshape(d, shape, exempting(kept, shape->uses & ~(uint64_t)USE_UNTRACKED_FRAMES),
        &(struct netstate){0}, ret);
}

static struct ruleset_shape shape_of(const struct nft_driver *d)
{
    return (struct ruleset_shape){netstate_parts(&d->cache), nft_socket_tables(d->socket).uses};
}

void in_place_change(
    struct nft_driver *d, uint32_t parts, const struct table_change *c, struct kop_result *ret)
{
    struct ruleset_shape shape = shape_of(d);
    struct uses_change after = nft_uses_after(parts, &d->cache, &c->deleted, &c->added);
    const uint32_t kept = shape.parts & parts;
    const uint64_t both = shape.uses | (after.uses & ~(uint64_t)USES_WITHOUT_LOOKUP);
    end_tracking(d, &shape, kept, ret);
    reshape(d, &shape, (struct ruleset_shape){kept, both & nft_uses_possible(kept)},
        &(struct netstate){0}, ret);
    edit_parts(d, kept, c, &after.unused_links, ret);
    if (has_zones(parts & ~kept))
        add_parts(d, &shape, exempting(kept, after.uses), c, ret);
    add_parts(d, &shape, (struct ruleset_shape){parts, after.uses}, c, ret);
    map_done(&after.unused_links);
}

void in_place_end_tracking(struct nft_driver *d)
{
    struct ruleset_shape shape = shape_of(d);
    end_tracking(d, &shape, 0, &(struct kop_result){0});
}
