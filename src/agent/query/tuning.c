/* tuning.c: see query/tuning.h. */
#include "agent/query/tuning.h"

#include <string.h>

#include "agent/health/tunnel_inner.h"
#include "agent/host.h"
#include "agent/overlay/bond_hash.h"
#include "agent/query/objects.h"
#include "intent/ifname.h"
#include "intent/words.h"
#include "netcfg/host/management.h"
#include "netcfg/host/nic.h"

bool tuning_read(struct agent *a, const struct netif *l, struct device_report *ret)
{
    return nic_is(l) && l->kind != LINK_BOND && a->kernel->ops->device &&
           a->kernel->ops->device(a->kernel, l, ret, NULL) == 0;
}

struct value *tuning_describe(struct agent *a, const struct netif *l)
{
    struct device_report d;
    if (!tuning_read(a, l, &d))
        return NULL;
    struct value *v = device_to_value(&d, l);
    netstate_done(&d.state);
    return v;
}

/* On a routed underlay, the routes to the remote endpoints choose the interfaces. */
static bool carries(const struct netstate *s, const struct mesh *m, const struct netif *l)
{
    bool found = m->transport.under[0] && management_uses(s, m->transport.under, l->name);
    for (size_t i = 0; !found && i < m->ends.n; i++)
        found = m->ends.v[i].path->host->route_link == l->index;
    return found;
}

/* The device sees no tunnel header of an encrypted overlay, so that offload does not apply. */
static const struct object *overlay_above(
    const struct agent *a, const struct netstate *s, const struct netif *l)
{
    for (size_t i = 0; i < a->tunnels->meshes.n; i++) {
        const struct mesh *m = a->tunnels->meshes.v[i];
        if (!m->transport.encrypted && carries(s, m, l))
            return intent_get(a->intent, &m->tunnels.v[0]->overlay);
    }
    return NULL;
}

/* WireGuard has one pair of ports, and GRE none. */
static const char *udp_overlay_above(const struct agent *a, const struct netstate *s,
    const struct netif *l, uint8_t family, char ret_title[OBJECT_TITLE])
{
    for (size_t i = 0; i < a->tunnels->meshes.n; i++) {
        const struct mesh *m = a->tunnels->meshes.v[i];
        const struct object *overlay = intent_get(a->intent, &m->tunnels.v[0]->overlay);
        if (overlay && !m->transport.encrypted && m->transport.kind != LINK_GRETAP &&
            m->transport.local.family == family && carries(s, m, l))
            return object_title(overlay, ret_title);
    }
    return NULL;
}

static void check_nic(
    struct agent *a, const struct netstate *s, const struct netif *l, struct checks *ret)
{
    const struct object *overlay = overlay_above(a, s, l);
    const char *name = what("tuning: %s", l->name);
    const char *encapsulation = overlay ? value_get_text(overlay->spec, "encapsulation") : NULL;
    char title[OBJECT_TITLE], udp4[OBJECT_TITLE], udp6[OBJECT_TITLE];
    struct device_report d;
    struct errs advice = {0};
    struct nic nic;
    if ((!overlay && !agent_nic_is_used(a, s, l)) || !tuning_read(a, l, &d))
        return;
    nic_read(a->kernel, s, l, &nic);
    const struct device_use use = {.settings = ifname_nic(a->intent, a->node, l->name),
        .node = a->node,
        .physical = nic.physical,
        .speed_mbps = nic.speed_mbps,
        .overlay = overlay ? object_title(overlay, title) : NULL,
        .gre = encapsulation && strcmp(encapsulation, "gretap") == 0,
        .udp4_overlay = udp_overlay_above(a, s, l, 4, udp4),
        .udp6_overlay = udp_overlay_above(a, s, l, 6, udp6)};
    device_advise(&d, l, &use, &advice);
    for (size_t i = 0; i < advice.n; i++)
        checks_add_err(ret, name, CHECK_WARN, &advice.v[i]);
    if (advice.n == 0 && overlay)
        checks_add(ret, name, CHECK_OK,
            device_segments_tunnel(&d, l, use.gre)
                ? what("%s segments the packets of %s", l->name, use.overlay)
                : what("%s has no tunnel offload in use, so the CPU segments the packets of %s",
                      l->name, use.overlay),
            NULL, NULL);
    errs_done(&advice);
    netstate_done(&d.state);
}

static void check_bond(
    struct agent *a, const struct netstate *s, const struct netif *l, struct checks *ret)
{
    for (size_t i = 0; i < a->tunnels->meshes.n; i++) {
        const struct mesh *m = a->tunnels->meshes.v[i];
        const struct object *overlay = intent_get(a->intent, &m->tunnels.v[0]->overlay);
        struct err advice = {0};
        if (overlay && carries(s, m, l) && bond_hash_advise(a, s, l, overlay, &advice)) {
            checks_add_err(ret, what("tuning: %s", l->name), CHECK_WARN, &advice);
            return;
        }
    }
}

void tuning_checks(struct agent *a, const struct netstate *s, struct checks *ret)
{
    for (size_t i = 0; a->founded && i < s->links.n; i++)
        if (s->links.v[i].kind == LINK_BOND)
            check_bond(a, s, &s->links.v[i], ret);
        else if (nic_is(&s->links.v[i]) && s->links.v[i].carrier)
            check_nic(a, s, &s->links.v[i], ret);
}
