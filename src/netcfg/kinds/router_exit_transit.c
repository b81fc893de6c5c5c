/* router_exit_transit.c: the VXLAN device over which other nodes reach a router's active exit node.
 *
 * It has the router's VNI, and the underlay, UDP port and encryption of the router's overlays.
 * Nothing is learned or flooded on it. Replies return by the guest's overlay. */
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"
#include "netcfg/kinds/router_exit_parts.h"

/* The tunnel of an overlay as it will be; NULL: it has none here. */
static const struct netif *tunnel_of(const struct renderer *r, const struct object *overlay)
{
    char name[IFNAME_BYTES];
    render_overlay_device(&overlay->id, name);
    const struct netif *l = render_find(r, name);
    if (l != NULL && l->set == 0) /* its overlay is left out */
        l = render_live(r, name);
    return l != NULL && l->kind == LINK_VXLAN ? l : NULL;
}

/* Returns the oldest overlay that has a tunnel, and that tunnel with the largest MTU of all. */
static const struct object *find_model(const struct exit_site *s, struct netif *ret)
{
    const struct object *first = NULL, *o;
    for (size_t i = 0; (o = router_each_overlay(s->r->in, s->router, &i));) {
        const struct netif *l = tunnel_of(s->r, o);
        if (l != NULL && first == NULL) {
            first = o;
            *ret = *l;
        }
        if (l != NULL && netif_uint(l, NA_MTU) > netif_uint(ret, NA_MTU))
            netif_set_uint(ret, NA_MTU, netif_uint(l, NA_MTU));
    }
    return first;
}

static void render_device(const struct exit_site *s, const struct netif *model, bool encrypted)
{
    static const enum netattr copied[] = {NA_MTU, NA_VX_PORT, NA_VX_TTL, NA_VX_TOS};
    struct renderer *r = s->r;
    struct mac mac = exit_link_mac(r->in, &s->router->id, r->host->node, EXIT_TRANSIT);
    struct netif *l = render_link(r, s->router, s->transit, LINK_VXLAN, "transit");
    for (size_t i = 0; i < ARRAY_LEN(copied); i++)
        netif_set_uint(l, copied[i], netif_uint(model, copied[i]));
    netif_set_mac(l, &mac);
    netif_set_name(l, NA_PARENT, netif_name(model, NA_PARENT));
    netif_set_ip(l, NA_VX_LOCAL, &model->attr[NA_VX_LOCAL].ip);
    netif_set_uint(l, NA_VX_ID, ledger_vni_of(r->l, s->router));
    netif_set_uint(l, NA_VX_LEARNING, 0);
    if (r->host->features->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1);
    if (encrypted)
        render_encrypted_tunnel(r, l);
    exit_join_vrf(s, l);
}

/* An exit node answers the probes of every node. */
static void render_ends(const struct exit_site *s, const struct object *overlay, uint8_t family)
{
    struct renderer *r = s->r;
    bool is_exit_node = exit_node_index(&s->x, r->host->node) >= 0;
    struct ends ends;
    ends_of(r->in, overlay, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const char *node = ends.v[i].node;
        struct netfdb f = {
            .owner = s->router->id, .dst = ends_tunnel_address(r->in, overlay, &ends.v[i])};
        if (node == NULL || strcmp(node, r->host->node) == 0 || f.dst.family != family ||
            intent_node(r->in, node) == NULL || (!is_exit_node && exit_node_index(&s->x, node) < 0))
            continue;
        f.mac = exit_link_mac(r->in, &s->router->id, node, EXIT_TRANSIT);
        memcpy(f.link, s->transit, sizeof(f.link));
        VEC_PUSH(&r->out->fdb, f);
    }
    ends_done(&ends);
}

static void render_routes(const struct exit_site *s)
{
    /* The reverse path filter rejects everything on an interface without an address. */
    exit_add_address(s, s->transit, (struct prefix){{4, {169, 254, 0, 2}}, 32});
    if (s->is_active)
        exit_add_address(s, s->transit, (struct prefix){exit_probe_address(), 32});
    if (s->is_active || s->active == NULL)
        return;
    struct mac mac = exit_link_mac(s->r->in, &s->router->id, s->active, EXIT_TRANSIT);
    for (uint8_t family = 4; family <= 6; family += 2)
        if (exit_has_family(s->r->in, s->router, family))
            exit_add_next_hop(s, s->transit, family, &mac);
}

bool exit_render_transit(const struct exit_site *s)
{
    struct netif model = {0};
    const struct object *overlay = find_model(s, &model);
    if (overlay == NULL || render_vni_is_released(s->r, s->router) ||
        !render_name_is_free(s->r, s->router, s->transit) ||
        !render_vni_is_free(s->r, s->router, netstate_link(s->r->host->actual, s->transit)))
        return false;
    render_device(s, &model, overlay_is_encrypted(overlay));
    render_ends(s, overlay, render_find(s->r, s->transit)->attr[NA_VX_LOCAL].ip.family);
    render_routes(s);
    return true;
}
