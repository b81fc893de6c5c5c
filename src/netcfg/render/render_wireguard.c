/* render_wireguard.c: the WireGuard interface below the tunnels of encrypted overlays, with a peer
 * for each of their other nodes (docs/adr/0047). It belongs to one of these overlays. */
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/public_address.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/render/render_parts.h"
#include "netcfg/state/netattr.h"
#include "schema/action.h"

enum { VXLAN6_OVERHEAD = 70 };

static const struct object *object_with_the_name(const struct renderer *r)
{
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        const struct object *o = schema_kinds[k].is_interface
                                     ? intent_find(r->in, k, WIREGUARD_LINK, r->host->node, NULL)
                                     : NULL;
        if (o != NULL && intent_on_node(r->in, o, r->host->node))
            return o;
    }
    return NULL;
}

bool render_can_encrypt(struct renderer *r, const struct object *o)
{
    const char *obstacle = encryption_obstacle(o);
    const struct object *rival = object_with_the_name(r);
    if (obstacle != NULL) /* the rules refuse it, but another node may not have applied them */
        return render_note(r, o, RENDER_BLOCKED, ERR_FIELD_CONFLICT,
            what("%s cannot be encrypted", TITLE_OF(o)),
            why("its field %s cannot be combined with encryption", obstacle),
            offer(fix("change one of the two fields"), action_show(o)));
    if (rival != NULL)
        return render_note(r, o, RENDER_BLOCKED, ERR_NAME_TAKEN,
            what("the name %s is taken on %s", WIREGUARD_LINK, r->host->node),
            why("%s has the name of the WireGuard interface", TITLE_OF(rival)),
            offer(fix("rename %s", TITLE_OF(rival)), action_show(rival)));
    return render_needs(r, o, KF_WIREGUARD) && render_needs(r, o, KF_IPV6) &&
           render_name_is_free(r, o, WIREGUARD_LINK);
}

void render_encrypted_tunnel(struct renderer *r, struct netif *tunnel)
{
    struct ip local = wireguard_address(r->in, r->host->node);
    netif_set_name(tunnel, NA_PARENT, WIREGUARD_LINK);
    netif_set_ip(tunnel, NA_VX_LOCAL, &local);
    tunnel->encrypted = true;
}

/* --- peers ------------------------------------------------------------------------------------ */

static enum render_key key_of(const struct renderer *r, const char *name, struct netwireguard *ret)
{
    const struct object *node = name != NULL ? intent_node(r->in, name) : NULL;
    if (node == NULL)
        return KEY_REVOKED;
    return r->host->key_of != NULL ? r->host->key_of(r->host->key_ctx, node, ret->key)
                                   : KEY_MISSING;
}

static void note_missing_key(
    struct renderer *r, const struct object *o, const char *node, enum render_key key)
{
    render_note(r, o, key == KEY_EXPECTED ? RENDER_ASKED : RENDER_WAITING, ERR_OVERLAY_ENDS,
        what("%s has not published its WireGuard key yet", node),
        why("%s exchanges no frames with that node until it has", TITLE_OF(o)),
        offer(fix("check that kard is running on %s and can reach the cluster", node),
            action_list(KIND_NODE, NULL)));
}

/* A peer without a public address may have an underlay address that is reachable. If not, it starts
 * the handshake itself, and WireGuard replies to its source. */
static void set_endpoint(const struct renderer *r, const struct end *e, struct netwireguard *peer)
{
    const struct object *node = intent_node(r->in, e->node);
    struct ip public = node_public_address(node, e->address.family);
    peer->endpoint = e->address;
    if (!nodes_cross_nat(intent_node(r->in, r->host->node), node, e->address.family))
        return;
    peer->keepalive_s = WIREGUARD_KEEPALIVE_S;
    if (public.family == 0)
        return;
    peer->endpoint = public;
    peer->port = node_public_port(node);
}

/* `added`: the nodes that are peers already. If overlays disagree about an address, the first one
 * decides. */
static void add_peers(
    struct renderer *r, const struct object *o, const struct netwireguard *own, struct map *added)
{
    struct ends ends;
    bool noted = false;
    ends_of(r->in, o, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if (e->node == NULL || e->address.family == 0 || strcmp(e->node, r->host->node) == 0 ||
            map_get_str(added, e->node) != NULL)
            continue;
        struct netwireguard peer = *own;
        enum render_key key = key_of(r, e->node, &peer);
        if ((key == KEY_MISSING || key == KEY_EXPECTED) && !noted) {
            note_missing_key(r, o, e->node, key);
            noted = true;
        }
        if (key != KEY_KNOWN || memcmp(peer.key, own->key, sizeof(peer.key)) == 0)
            continue;
        peer.is_peer = true;
        set_endpoint(r, e, &peer);
        peer.allowed = wireguard_address(r->in, e->node);
        VEC_PUSH(&r->out->wireguards, peer);
        map_set_str(added, e->node, added);
    }
    ends_done(&ends);
}

/* --- the interface ---------------------------------------------------------------------------- */

/* The encrypted tunnel as it will be; NULL if the link is none. That of an object which is left out
 * stays only if it is encrypted already (plan_make.c). */
static const struct netif *encrypted_tunnel(const struct renderer *r, const struct netif *l)
{
    if (l->encrypted && l->set == 0)
        l = render_live(r, l->name);
    else if (!l->encrypted)
        return NULL;
    return l != NULL && strcmp(netif_name(l, NA_PARENT), WIREGUARD_LINK) == 0 ? l : NULL;
}

static void add_interface(struct renderer *r, const struct object *owner, uint64_t mtu)
{
    struct netaddr address = {.link = WIREGUARD_LINK,
        .owner = owner->id,
        .prefix = {wireguard_address(r->in, r->host->node), WIREGUARD_PREFIX_LEN},
        .proto = NET_PROTO};
    struct netif *l = render_link(r, owner, WIREGUARD_LINK, LINK_WIREGUARD, "wg");
    netif_set_name(l, NA_MASTER, "");
    netif_set_uint(l, NA_MTU, mtu);
    VEC_PUSH(&r->out->addrs, address);
}

void render_wireguard(struct renderer *r)
{
    struct netwireguard own = {.link = WIREGUARD_LINK, .port = WIREGUARD_PORT};
    const struct netif *owner = NULL;
    struct map added = MAP_INIT;
    uint64_t mtu = IPV6_MTU_MIN;
    for (size_t i = 0; i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i], *tunnel = encrypted_tunnel(r, l);
        if (tunnel == NULL)
            continue;
        uint64_t needed = netif_uint(tunnel, NA_MTU) + VXLAN6_OVERHEAD;
        mtu = needed > mtu ? needed : mtu;
        if (netif_is_transit(l)) /* its router's overlays have the same peers */
            continue;
        if (owner == NULL || (owner->set == 0 && l->set != 0))
            owner = l;
    }
    if (owner == NULL || render_find(r, WIREGUARD_LINK) != NULL)
        return;
    own.owner = owner->owner;
    add_interface(r, intent_get(r->in, &own.owner), mtu);
    if (key_of(r, r->host->node, &own) != KEY_KNOWN)
        return;
    VEC_PUSH(&r->out->wireguards, own);
    for (size_t i = 0; i < r->out->links.n; i++)
        if (encrypted_tunnel(r, &r->out->links.v[i]) != NULL &&
            !netif_is_transit(&r->out->links.v[i]))
            add_peers(r, intent_get(r->in, &r->out->links.v[i].owner), &own, &added);
    map_done(&added);
}
