/* forwarding_reload.c: completes a reload of Proxmox VE's network on a bridge whose forwarding is
 * kar's.
 *
 * ifupdown2 turns forwarding on for each bridge with an address, but writes nothing if it finds it
 * on. So kar writes that value once a reload has ended, unless the bridge's stanza or the reload
 * itself turns it off. A run of ifupdown2 for another interface looks like a reload.
 *
 * A setting that is off during a reload is left to it for a while. META "reload" keeps the last run
 * that needs nothing more, so that kard notices one while it was stopped.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/record.h"
#include "agent/converge/converge_inner.h"
#include "base/mem.h"
#include "base/name.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/host/maker.h"
#include "netcfg/rows/row.h"

enum {
    POLL_MS = 200,
    QUIET_POLLS = 3, /* by then kar has seen the last writes of the reload */
    AWAIT_MS = 5000,
};

static const char KEY[] = "reload";

struct bridge {
    char name[IFNAME_BYTES];
    bool is_proxmox, is_borrowed, was_reset;
};

struct forwarding_reload {
    struct map bridges;  /* name → struct bridge, for those that have been borrowed or reset */
    struct map restored; /* a set of names */
    struct map awaited;  /* the same */
    unsigned polls_left; /* 0: no reload has been seen */
    time_ms poll_at;     /* 0: no bridge is watched */
    time_ms awaited_until;
    time_ms started, stored; /* the last run of the manager, and that in the store */
    bool has_looked;         /* at the kernel, since the start of kard */
};

static int load(struct agent *a, struct err *e)
{
    struct forwarding_reload *r = a->forwarding_reload;
    struct value *record = NULL;
    const int result = meta_get_value(a->store, KEY, &record, e);
    r->started = r->stored = value_get_int(record, "completed", 0);
    value_free(record);
    return result;
}

static void store_if_completed(struct agent *a)
{
    struct forwarding_reload *r = a->forwarding_reload;
    struct store_batch b = {0};
    if (r->stored == r->started || r->polls_left > 0 || r->restored.n > 0)
        return;
    struct value *record = value_map();
    r->stored = r->started;
    value_set_int(record, "completed", r->started);
    meta_put_value(&b, KEY, record);
    converge_store_note(a, &b);
}

bool converge_is_proxmox_bridge(
    const struct host_files *files, const struct netstate *s, const struct netif *l)
{
    struct made made = {0};
    if (l->kind == LINK_BRIDGE && netstate_address(s, l->name).family != 0)
        maker_find(files, l, &made);
    return made.by == MAKER_PROXMOX || (made.by == MAKER_IFUPDOWN && maker_host_is_proxmox(files));
}

static bool has_static_address(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->addrs, i, link)
    if (s->addrs.v[i].prefix.ip.family == 4 && !s->addrs.v[i].dynamic)
        return true;
    return false;
}

static struct bridge *bridge_of(struct agent *a, const struct netstate *s, const struct netif *l)
{
    struct bridge *b = map_get_str(&a->forwarding_reload->bridges, l->name);
    struct host_files files = {0};
    if (b)
        return b;
    a->opt.host->files(a->opt.host->ctx, &files);
    b = MEM_NEW(struct bridge);
    ifname_copy(b->name, l->name);
    b->is_proxmox = converge_is_proxmox_bridge(&files, s, l);
    map_set_str(&a->forwarding_reload->bridges, l->name, b);
    host_files_done(&files);
    return b;
}

/* A reload may begin and end between two polls. Returns whether one is running. */
static bool notice_reload(struct agent *a)
{
    struct forwarding_reload *r = a->forwarding_reload;
    const struct host *h = a->opt.host;
    const time_ms started = h->manager_started(h->ctx);
    const bool is_running = h->manager_is_running(h->ctx);
    if (((r->poll_at || !r->has_looked) && started != r->started) || is_running)
        r->polls_left = QUIET_POLLS + 1;
    r->started = started;
    r->has_looked = true;
    return is_running;
}

static bool stanza_stops_forwarding(const struct agent *a, const struct bridge *b)
{
    struct host_files files = {0};
    a->opt.host->files(a->opt.host->ctx, &files);
    const bool stops = maker_stops_forwarding(&files, b->name);
    host_files_done(&files);
    return stops;
}

static void on_kernel(struct agent *a, const struct delta *d)
{
    struct forwarding_reload *r = a->forwarding_reload;
    bool is_watching = false;
    if (!d->all || !a->opt.host->files || !a->opt.host->manager_started)
        return;
    const bool is_running = notice_reload(a);
    for (const struct netif *l = d->actual->links.v; l < VEC_END(&d->actual->links); l++) {
        if (l->kind != LINK_BRIDGE || l->ours)
            continue;
        const struct netforwarding *f = forwarding_find(d->actual, FORWARDING_LINK, 4, l->name);
        const bool has_address = has_static_address(d->actual, l->name);
        const bool is_borrowed = has_address && f && f->borrowed;
        const bool is_reset = has_address && !f && r->polls_left > 0;
        struct bridge *b = is_borrowed || is_reset ? bridge_of(a, d->actual, l)
                                                   : map_get_str(&r->bridges, l->name);
        if (!b || !b->is_proxmox)
            continue;
        if (is_reset && is_running && !b->was_reset) {
            map_set_str(&r->awaited, b->name, b);
            r->awaited_until = agent_now(a) + AWAIT_MS;
            converge_invalidate(a, FULL_HOST);
        }
        b->was_reset |= is_reset;
        b->is_borrowed = is_borrowed;
        is_watching |= is_borrowed || b->was_reset;
        if (!is_borrowed && map_remove(&r->restored, l->name, strlen(l->name)))
            converge_invalidate(a, FULL_HOST);
    }
    r->poll_at = !is_watching ? 0 : r->poll_at ? r->poll_at : agent_now(a);
    r->polls_left = is_watching ? r->polls_left : 0;
    store_if_completed(a);
}

static time_ms deadline(const struct agent *a)
{
    return a->forwarding_reload->poll_at ? a->forwarding_reload->poll_at : TIME_NEVER;
}

static bool work(struct agent *a)
{
    struct forwarding_reload *r = a->forwarding_reload;
    struct bridge *b;
    if (deadline(a) > agent_now(a))
        return false;
    r->poll_at = agent_now(a) + POLL_MS;
    if ((!notice_reload(a) || agent_now(a) >= r->awaited_until) && r->awaited.n > 0) {
        map_done(&r->awaited);
        converge_invalidate(a, FULL_HOST);
    }
    if (r->polls_left == 0 || --r->polls_left > 0)
        return false;
    for (size_t i = 0; map_each(&r->bridges, &i, NULL, NULL, (void **)&b);) {
        if (b->is_borrowed && !b->was_reset && !stanza_stops_forwarding(a, b)) {
            map_set_str(&r->restored, b->name, b);
            converge_invalidate(a, FULL_HOST);
        }
        b->was_reset = false;
    }
    store_if_completed(a);
    return true;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->restored_forwarding = &a->forwarding_reload->restored;
    host->awaited_forwarding = &a->forwarding_reload->awaited;
}

static bool reports(const struct agent *a, enum condition c)
{
    return c == COND_UNCONVERGED && a->forwarding_reload->awaited.n > 0;
}

static void done(struct agent *a)
{
    map_done_with(&a->forwarding_reload->bridges, free);
    map_done(&a->forwarding_reload->restored);
    map_done(&a->forwarding_reload->awaited);
}

const struct component forwarding_reload_component = {
    .state_bytes = sizeof(struct forwarding_reload),
    .load = load,
    .done = done,
    .runs = RUNS_AS_MEMBER,
    .work = work,
    .deadline = deadline,
    .inputs = INPUT_KERNEL,
    .changed = on_kernel,
    .reports = reports,
    .render_inputs = add_render_inputs,
};
