/* overlay_rivals.c: see netcfg/kinds/overlay_rivals.h. */
#include "netcfg/kinds/overlay_rivals.h"

#include "intent/kinds/encryption.h"
#include "intent/ledger/vni_set.h"
#include "netcfg/state/linkkind.h"
#include "netcfg/state/tunnels.h"
#include "schema/command_line.h"

enum { VNI_BITS = 24 };

static bool is_foreign(const struct netif *l)
{
    return linkkind_is_tunnel(l->kind) && !l->ours;
}

/* An "external" one takes every VNI that arrives at its port, and says that its own is 0. */
static bool is_external(const struct netif *l)
{
    return l->kind != LINK_GRETAP && netif_uint(l, NA_VX_ID) == 0;
}

/* Whether the link leaves no room on this UDP port: an external one shares it with no other
 * (vxlan_sock_add), and one encapsulation shares it with no other encapsulation. */
static bool takes_port(const struct netif *l, enum linkkind kind, uint64_t port)
{
    return netif_has(l, NA_VX_PORT) && netif_uint(l, NA_VX_PORT) == port &&
           (l->kind != kind || (is_foreign(l) && is_external(l)));
}

/* The kernel tells tunnels apart by port, IP family and VNI (vxlan_vni_in_use). */
static bool shares_port(const struct netif *l, enum linkkind kind, uint64_t port, uint8_t family)
{
    bool v6 = l->attr[NA_VX_LOCAL].ip.family == 6 || l->attr[NA_VX_REMOTE].ip.family == 6;
    return is_foreign(l) && l->kind == kind && netif_uint(l, NA_VX_PORT) == port &&
           (family == 0 || v6 == (family == 6));
}

/* Inside WireGuard, tunnels run over IPv6. */
static uint8_t tunnel_family(const struct object *o, uint8_t of_endpoint)
{
    return overlay_is_encrypted(o) ? 6 : of_endpoint;
}

static const char *vni_use(const struct netif *l, struct err_text *ret)
{
    if (l->kind == LINK_GRETAP)
        return err_text_format(ret, "%s, which kar does not manage, uses this GRE key", l->name);
    return err_text_format(ret, "%s, which kar does not manage, uses this VNI on UDP port %u",
        l->name, (unsigned)netif_uint(l, NA_VX_PORT));
}

bool overlay_has_no_rival(
    struct renderer *r, const struct object *o, enum linkkind kind, uint8_t family)
{
    const struct netstate *s = r->host->actual;
    uint64_t port = object_uint(o, "port", r->host->node);
    uint32_t vni = ledger_vni_of(r->l, o);
    struct err_text use;
    if (netstate_tunnel(s, o) != NULL)
        return true;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        if (!shares_port(l, kind, port, tunnel_family(o, family)) || netif_uint(l, NA_VX_ID) != vni)
            continue;
        r->notes->live = true;
        return render_note(r, o, RENDER_BLOCKED, ERR_VNI_TAKEN,
            what("VNI %u is taken by %s on %s", vni, l->name, r->host->node), vni_use(l, &use),
            fix("stop the program that created the interface, then delete it: ip link delete %s",
                SHELL_WORD(l->name)));
    }
    return true;
}

static unsigned port_without_rival(const struct here *h, enum linkkind kind, unsigned port)
{
    for (size_t i = 0; i < h->actual->links.n && port < UINT16_MAX;) {
        const struct netif *l = &h->actual->links.v[i++];
        if (takes_port(l, kind, port) || shares_port(l, kind, port, 0)) {
            port++;
            i = 0;
        }
    }
    return port;
}

static void refuse_port(struct here *h, const struct netif *l, enum linkkind kind, unsigned port)
{
    here_refuse(h, "/spec/port", ERR_IN_USE, what("UDP port %u is taken on %s", port, h->node),
        l->kind != kind
            ? why("%s receives %s packets on this port", l->name, linkkinds[l->kind].name)
            : why("%s, which kar does not manage, receives every VNI on this port (external mode)",
                  l->name),
        fix("give %s another UDP port, such as %u", TITLE_OF(h->o),
            port_without_rival(h, kind, port + 1)));
}

static void refuse_vni(struct here *h, const struct netif *l, uint32_t vni, unsigned port)
{
    bool drawn = !value_is(object_value(h->o, "vni", NULL), VALUE_INT);
    struct err_text use;
    here_refuse(h, "/spec/vni", ERR_VNI_TAKEN, what("VNI %u is taken on %s", vni, h->node),
        vni_use(l, &use),
        drawn       ? fix("try again, so that another VNI is chosen, or specify a VNI")
        : port == 0 ? fix("choose another VNI or auto")
                    : fix("choose another VNI or auto, or give %s another UDP port, such as %u",
                          TITLE_OF(h->o), port_without_rival(h, l->kind, port + 1)));
}

void overlay_check_rivals(struct here *h, enum linkkind kind, uint8_t family)
{
    unsigned port = (unsigned)object_uint(h->o, "port", h->node);
    uint32_t vni = ledger_vni_of(h->site.ledger, h->o);
    for (size_t i = 0; i < h->actual->links.n; i++) {
        const struct netif *l = &h->actual->links.v[i];
        if (takes_port(l, kind, port) && (!l->ours || intent_get(h->in, &l->owner) != NULL)) {
            refuse_port(h, l, kind, port);
            return;
        }
        if (vni != 0 && shares_port(l, kind, port, tunnel_family(h->o, family)) &&
            netif_uint(l, NA_VX_ID) == vni) {
            refuse_vni(h, l, vni, port);
            return;
        }
    }
}

void validate_foreign_vnis(const struct netstate *actual, struct vni_set *ret)
{
    for (size_t i = 0; i < actual->links.n; i++) {
        uint64_t vni = netif_uint(&actual->links.v[i], NA_VX_ID);
        if (is_foreign(&actual->links.v[i]) && vni != 0 && vni >> VNI_BITS == 0)
            vni_set_take(ret, (uint32_t)vni);
    }
}
