/* foreign_qdiscs.c: leaves the qdiscs of a guest's interface to another program that uses them.
 *
 * An interface has one root qdisc and one for its ingress, so two rate limits cannot be combined.
 * The port keeps its other settings, and is degraded.
 *
 * A hypervisor deletes both qdiscs when it sets a limit, Proxmox VE also whenever it attaches an
 * interface, and then adds its own. A guest does not start if kar's are back by then, so kar waits
 * for that to end. */
#include <stdlib.h>
#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/hypervisor.h"
#include "intent/words.h"
#include "netcfg/rows/row.h"

enum {
    SETTLE_MS = 2000,
    OWN_ROOTS = 1U << TRAFFIC_LIMIT | 1U << TRAFFIC_QDISC,
};

struct record {
    uint32_t index;
    char link[IFNAME_BYTES], bridge[IFNAME_BYTES];
    unsigned roles;     /* of its rows, a bit each */
    unsigned taken;     /* as renders see it; it changes only together with a full render */
    time_ms settles_at; /* 0: it has */
};

struct foreign_qdiscs {
    struct map links; /* name → struct record, for those of Proxmox VE and those with a qdisc */
    time_ms due;      /* 0: never */
};

static bool is_plugged_by_proxmox(const char *link)
{
    return link[0] != 'f' && proxmox_nic_parse(link, NULL);
}

static unsigned taken_on(void *ctx, const char *link)
{
    const struct record *x = map_get_str(&((struct foreign_qdiscs *)ctx)->links, link);
    return x ? x->taken : is_plugged_by_proxmox(link) ? TRAFFIC_FOREIGN_ROLES : 0;
}

static unsigned taken_now(const struct record *x)
{
    return x->settles_at ? TRAFFIC_FOREIGN_ROLES : x->roles & TRAFFIC_FOREIGN_ROLES;
}

static unsigned roles_of(const struct netstate *s, const char *link)
{
    unsigned roles = 0;
    ROWS_OF_LINK(s->traffics, i, link)
    roles |= 1U << s->traffics.v[i].role;
    return roles;
}

/* The field of the link's port that needs one of these qdiscs; NULL: none does. */
static const char *field_needing(const struct object *port, unsigned taken)
{
    if (!port || !taken)
        return NULL;
    if (object_uint(port, "rate_mbit", NULL))
        return "rate_mbit";
    if (taken & 1U << TRAFFIC_FOREIGN_INGRESS && value_get(port->spec, "mirror"))
        return "mirror";
    return taken & 1U << TRAFFIC_FOREIGN_ROOT && value_get(port->spec, "qdisc") ? "qdisc" : NULL;
}

static void take_effect(struct agent *a, struct record *x)
{
    if (x->taken != taken_now(x) && field_needing(attached_port(a, x->link), TRAFFIC_FOREIGN_ROLES))
        converge_invalidate(a, FULL_HOST);
    x->taken = taken_now(x);
}

/* `was` is NULL for a new link. */
static bool is_being_changed(struct agent *a, const struct record *was, const struct record *is)
{
    const unsigned lost = was ? was->roles & ~is->roles : 0;
    if (lost & 1U << TRAFFIC_FOREIGN_ROOT ||
        lost & OWN_ROOTS & roles_of(converge_desired(a), is->link))
        return true;
    return is_plugged_by_proxmox(is->link) &&
           (!was || was->index != is->index || strcmp(was->bridge, is->bridge) != 0);
}

/* NULL: the link needs no record. */
static struct record *note_link(
    struct agent *a, const struct netstate *s, const struct netif *l, bool settles)
{
    struct foreign_qdiscs *q = a->foreign_qdiscs;
    const struct record *was = map_get_str(&q->links, l->name);
    struct record is = {l->index, .roles = roles_of(s, l->name), .taken = taken_on(q, l->name)};
    if (!was && !is.taken && !is.roles)
        return NULL;
    ifname_copy(is.link, l->name);
    ifname_copy(is.bridge, netif_name(l, NA_MASTER));
    health_changed_if(a, ((was ? was->roles : 0) ^ is.roles) & TRAFFIC_FOREIGN_ROLES);
    is.settles_at = was ? was->settles_at : 0;
    if (settles && is_being_changed(a, was, &is))
        is.settles_at = agent_now(a) + SETTLE_MS;
    const time_ms due = is.taken != taken_now(&is) ? agent_now(a) : is.settles_at;
    if (due && (!q->due || due < q->due))
        q->due = due;
    free(map_set_str(&q->links, l->name, mem_dup(&is, sizeof(is))));
    return map_get_str(&q->links, l->name);
}

static void start(struct agent *a, struct startup *s)
{
    struct record *x;
    for (const struct netif *l = s->actual->links.v; l < VEC_END(&s->actual->links); l++)
        if ((x = note_link(a, s->actual, l, false)))
            x->taken = taken_now(x);
}

static void on_kernel(struct agent *a, const struct delta *d)
{
    for (size_t i = 0; d->before && i < d->before->links.n; i++) {
        const char *name = d->before->links.v[i].name;
        if (a->foreign_qdiscs->links.n > 0 && !netstate_link(d->actual, name))
            free(map_remove(&a->foreign_qdiscs->links, name, strlen(name)));
    }
    for (const struct netif *l = d->actual->links.v; l < VEC_END(&d->actual->links); l++) {
        struct record *x = note_link(a, d->actual, l, true);
        if (x && d->all) /* the render of this dump follows */
            take_effect(a, x);
    }
}

static time_ms deadline(const struct agent *a)
{
    return a->foreign_qdiscs->due ? a->foreign_qdiscs->due : TIME_NEVER;
}

static bool work(struct agent *a)
{
    struct foreign_qdiscs *q = a->foreign_qdiscs;
    struct record *x;
    if (deadline(a) > agent_now(a))
        return false;
    q->due = 0;
    for (size_t i = 0; map_each(&q->links, &i, NULL, NULL, (void **)&x);) {
        if (x->settles_at <= agent_now(a))
            x->settles_at = 0;
        else if (!q->due || x->settles_at < q->due)
            q->due = x->settles_at;
        take_effect(a, x);
    }
    return true;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->qdiscs_taken = taken_on;
    host->qdiscs_ctx = a->foreign_qdiscs;
}

static void note_faults(struct agent *a)
{
    const struct record *x;
    struct err e;
    for (size_t i = 0; map_each(&a->foreign_qdiscs->links, &i, NULL, NULL, (void **)&x);) {
        const unsigned taken = x->roles & TRAFFIC_FOREIGN_ROLES;
        const struct object *port = taken ? attached_port(a, x->link) : NULL;
        const char *field = field_needing(port, taken);
        if (!field)
            continue;
        err_set(&e, ERR_BLOCKED, what("the %s of %s is not in effect", field, TITLE_OF(port)),
            why("another program has its own qdisc on %s, such as for a hypervisor's rate limit",
                x->link),
            fix("remove that limit in the guest's configuration, or unset the port's %s", field));
        health_note(a, &port->id, OBJ_DEGRADED, &e);
    }
}

static void done(struct agent *a)
{
    map_done_with(&a->foreign_qdiscs->links, free);
}

const struct component foreign_qdiscs_component = {
    .state_bytes = sizeof(struct foreign_qdiscs),
    .survives_leave = true,
    .start = start,
    .done = done,
    .runs = RUNS_UNTIL_STOP,
    .work = work,
    .deadline = deadline,
    .inputs = INPUT_KERNEL,
    .changed = on_kernel,
    .render_inputs = add_render_inputs,
    .faults = note_faults,
    .fault_rank = RANK_SWITCHING,
};
