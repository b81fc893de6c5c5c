/* foreign_qdiscs.c: leaves the qdiscs of a guest's interface to another program that uses them.
 *
 * An interface has one root qdisc and one for its ingress, so two rate limits cannot be combined.
 * The port keeps its other settings, and is degraded.
 *
 * Proxmox VE deletes both qdiscs whenever it attaches an interface or edits its limit, and then
 * adds its own. A guest does not start if kar's are back by then, so kar waits for that to end. */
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
    ROOTS = 1U << TRAFFIC_LIMIT | 1U << TRAFFIC_FOREIGN_ROOT,
};

struct record {
    uint32_t index;
    char link[IFNAME_BYTES], bridge[IFNAME_BYTES];
    unsigned roles;     /* of its rows, a bit each */
    time_ms settles_at; /* 0: it has */
};

struct foreign_qdiscs {
    struct map
        links;   /* name → struct record, for those of Proxmox VE and those with such a qdisc */
    time_ms due; /* 0: never */
    bool must_render;
};

static bool is_plugged_by_proxmox(const char *link)
{
    return link[0] != 'f' && proxmox_nic_parse(link, NULL);
}

static unsigned taken_on(void *ctx, const char *link)
{
    const struct record *x = map_get_str(&((struct foreign_qdiscs *)ctx)->links, link);
    if (x ? x->settles_at != 0 : is_plugged_by_proxmox(link))
        return TRAFFIC_FOREIGN_ROLES;
    return x ? x->roles & TRAFFIC_FOREIGN_ROLES : 0;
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

static void note_change(struct agent *a, const char *link)
{
    a->foreign_qdiscs->must_render |= field_needing(
                                          attached_port(a, link), TRAFFIC_FOREIGN_ROLES) != NULL;
}

static void note_link(
    struct agent *a, const struct netstate *s, const struct netif *l, bool settles)
{
    struct foreign_qdiscs *q = a->foreign_qdiscs;
    struct record *x = map_get_str(&q->links, l->name), now = {l->index};
    const unsigned was_taken = taken_on(q, l->name);
    ROWS_OF_LINK(s->traffics, i, l->name)
    now.roles |= 1U << s->traffics.v[i].role;
    if (!x && !was_taken && !(now.roles & TRAFFIC_FOREIGN_ROLES))
        return;
    ifname_copy(now.link, l->name);
    ifname_copy(now.bridge, netif_name(l, NA_MASTER));
    now.settles_at = x ? x->settles_at : 0;
    if (settles && is_plugged_by_proxmox(l->name) &&
        (!x || x->index != now.index || strcmp(x->bridge, now.bridge) != 0 ||
            x->roles & ~now.roles & ROOTS)) {
        now.settles_at = agent_now(a) + SETTLE_MS;
        q->due = q->due ? q->due : now.settles_at;
    }
    free(map_set_str(&q->links, l->name, mem_dup(&now, sizeof(now))));
    if (taken_on(q, l->name) != was_taken)
        note_change(a, l->name);
}

static void start(struct agent *a, struct startup *s)
{
    for (const struct netif *l = s->actual->links.v; l < VEC_END(&s->actual->links); l++)
        note_link(a, s->actual, l, false);
}

static void on_kernel(struct agent *a, const struct delta *d)
{
    for (size_t i = 0; d->before && i < d->before->links.n; i++) {
        const char *name = d->before->links.v[i].name;
        if (a->foreign_qdiscs->links.n > 0 && !netstate_link(d->actual, name))
            free(map_remove(&a->foreign_qdiscs->links, name, strlen(name)));
    }
    for (const struct netif *l = d->actual->links.v; l < VEC_END(&d->actual->links); l++)
        note_link(a, d->actual, l, true);
    if (d->all && a->foreign_qdiscs->must_render) /* the render of this dump follows */
        converge_invalidate(a, FULL_HOST);
}

static time_ms deadline(const struct agent *a)
{
    const struct foreign_qdiscs *q = a->foreign_qdiscs;
    return q->must_render ? 0 : q->due ? q->due : TIME_NEVER;
}

static bool work(struct agent *a)
{
    struct foreign_qdiscs *q = a->foreign_qdiscs;
    struct record *x;
    if (deadline(a) > agent_now(a))
        return false;
    q->due = 0;
    for (size_t i = 0; map_each(&q->links, &i, NULL, NULL, (void **)&x);) {
        if (x->settles_at > agent_now(a)) {
            q->due = q->due && q->due < x->settles_at ? q->due : x->settles_at;
        } else if (x->settles_at) {
            x->settles_at = 0;
            note_change(a, x->link);
        }
    }
    if (q->must_render)
        converge_invalidate(a, FULL_HOST);
    health_changed_if(a, q->must_render);
    q->must_render = false;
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
