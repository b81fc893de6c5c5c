/* render_boot.c: leaves out of the desired state the interfaces whose manager has not finished yet
 * (host/bootwait.h). Their switches, bonds and ports are created without them. */
#include <string.h>

#include "netcfg/render/render_parts.h"

static const struct bootwait *awaited(const struct renderer *r, const char *name)
{
    const struct bootwait *w = bootwaits_find(r->host->bootwaits, name);
    return w != NULL && w->waiting ? w : NULL;
}

static const struct bootwait *awaited_object(const struct renderer *r, const struct object *o)
{
    const struct bootwait *w = schema_kinds[o->kind].is_interface ? awaited(r, o->name) : NULL;
    return w != NULL && object_adopts(o) ? w : NULL;
}

static void note_wait(struct renderer *r, const struct object *o, const struct bootwait *w)
{
    const char *missing = bootwait_missing(w);
    const char *manager = w->manager[0] ? w->manager : "the host's network manager";
    r->notes->live = true;
    render_note(r, o, RENDER_UNPLUGGED, ERR_BUSY,
        what("waiting for %s to configure %s on %s", manager, w->name, r->host->node),
        missing != NULL ? why("%s is still missing", missing)
                        : why("the configuration of %s has just changed", w->name),
        fix("check the log of %s; kar waits at most for boot_wait_s, which is set in kard.yaml",
            manager));
}

static void preserve_interfaces_of(struct renderer *r, const struct object *o)
{
    void *v;
    for (size_t i = 0; map_each(&r->uplinks, &i, NULL, NULL, &v);) {
        struct uplink *u = v;
        if (u->by == o)
            u->held = u->awaited = true;
    }
}

/* All members of a bond wait together: the bond uses the MAC address of one, and its link partner
 * would stop serving the member that is still outside. */
void render_boot_preserve(struct renderer *r)
{
    const struct bootwaits *l = r->host->bootwaits;
    for (size_t i = 0; l != NULL && i < l->n; i++) {
        const struct uplink *u = l->v[i].waiting ? render_uplink(r, l->v[i].name) : NULL;
        if (u == NULL || u->held)
            continue;
        if (awaited_object(r, u->by) == NULL)
            note_wait(r, u->by, &l->v[i]);
        preserve_interfaces_of(r, u->by);
    }
    void *v;
    for (size_t i = 0; l != NULL && l->n > 0 && map_each(&r->uplinks, &i, NULL, NULL, &v);) {
        struct uplink *u = v;
        u->held |= awaited_object(r, u->by) != NULL;
    }
}

bool render_boot_waits(struct renderer *r, const struct object *o, const struct object *adopted)
{
    const struct bootwait *w = awaited_object(r, adopted);
    if (w != NULL)
        note_wait(r, o, w);
    return w != NULL;
}

static bool is_left_alone(const struct renderer *r, const char *name)
{
    const struct uplink *u = render_uplink(r, name);
    const struct netif *l = netstate_link(r->host->actual, name);
    return u != NULL && u->awaited && (l == NULL || netif_name(l, NA_MASTER)[0] == '\0');
}

/* An override from the last boot is not undone either. */
static void want_nothing(const struct renderer *r, struct netif *l)
{
    const struct borrowed *loans = r->host->loans;
    const struct netif *is = netstate_link(r->host->actual, l->name);
    l->set = 0;
    for (enum netattr a = 0; is != NULL && loans != NULL && a < NA_COUNT; a++) {
        if (!netif_has(is, a) || borrowed_find(loans, l->name, a) == NULL)
            continue;
        l->attr[a] = is->attr[a];
        l->set |= 1ULL << a;
    }
}

/* The ports of an awaited adopted interface are its manager's, too. */
static void leave_ports_alone(struct renderer *r)
{
    const struct netstate *s = r->host->actual;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        const struct uplink *u = l->ours ? NULL : render_uplink(r, l->name);
        if (u != NULL && awaited_object(r, u->by) != NULL)
            want_nothing(r, render_borrow(r, u->by, l->name));
    }
}

static void leave_alone(struct renderer *r)
{
    struct netstate *s = r->out;
    size_t addrs = 0, routes = 0;
    for (size_t i = 0; i < s->links.n; i++)
        if (s->links.v[i].borrowed && is_left_alone(r, s->links.v[i].name))
            want_nothing(r, &s->links.v[i]);
    for (size_t i = 0; i < s->addrs.n; i++)
        if (!is_left_alone(r, s->addrs.v[i].link))
            s->addrs.v[addrs++] = s->addrs.v[i];
    for (size_t i = 0; i < s->routes.n; i++)
        if (!netroute_is_gateway(&s->routes.v[i]) || !is_left_alone(r, s->routes.v[i].link))
            s->routes.v[routes++] = s->routes.v[i];
    s->addrs.n = addrs;
    s->routes.n = routes;
}

void render_boot(struct renderer *r)
{
    const struct bootwaits *l = r->host->bootwaits;
    bool waiting = false;
    for (size_t i = 0; l != NULL && i < l->n; i++) {
        const struct bootwait *w = &l->v[i];
        struct netif *above = w->fallback[1] ? render_find(r, render_ip_link(r, w->name)) : NULL;
        if (above != NULL && netif_has(above, NA_ADDRGENMODE))
            netif_set_uint(above, NA_ADDRGENMODE, 0); /* to solicit the routers */
        waiting |= w->waiting;
    }
    if (!waiting)
        return;
    leave_ports_alone(r);
    leave_alone(r);
}

void render_boot_host_links(const struct renderer *r, struct map *ret)
{
    const struct bootwaits *l = r->host->bootwaits;
    for (size_t i = 0; l != NULL && i < l->n; i++) {
        const struct bootwait *w = &l->v[i];
        bool dynamic = w->expected.dynamic[0] || w->expected.dynamic[1];
        if (w->fallback[0] || w->fallback[1] || (w->waiting && w->adopted && dynamic))
            map_set_str(ret, render_ip_link(r, w->name), ret);
    }
}
