/* lost_nic.c: detects ports whose device was recreated while a guest used it. The guest still runs,
 * and is attached to a device that no longer exists.
 *
 * A guest that stops leaves its TAP in place, so a TAP that disappears while it has a carrier was
 * taken from a running guest. A veth also disappears with its container's network namespace; it
 * counts only while that namespace exists.
 *
 * META "lost_nics" keeps the list across a restart of kard, but not across a reboot. */
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "intent/words.h"
#include "schema/action.h"
#include "schema/value.h"

enum { LOST_NICS_EACH_MS = 2000 }; /* while a container lacks its veth */

static const char KEY[] = "lost_nics";

struct lost_nic {
    object_id port;
    uint32_t index, peer_netns; /* of the lost device; index 0: lost before kard started */
    bool confirmed;             /* another device has taken its place */
};

struct lost_nics {
    struct lost_nic *v;
    size_t n, cap;
    bool loaded;
    time_ms at;
};

/* --- the record ------------------------------------------------------------------------------- */

static void load(struct agent *a)
{
    struct buf bytes = BUF_INIT;
    struct value *v = NULL;
    struct err e;
    if (a->store->ops->get(a->store, STORE_META, KEY, strlen(KEY), &bytes, &e) == 0)
        (void)value_from_msgpack(bytes.p, bytes.n, &v, NULL);
    const char *boot = value_get_text(v, "boot");
    const struct value *ports = value_get(v, "ports");
    bool same_boot = boot && a->opt.boot && strcmp(boot, a->opt.boot) == 0;
    for (size_t i = 0; same_boot && value_is(ports, VALUE_MAP) && i < ports->n; i++) {
        struct lost_nic x = {
            .peer_netns = (uint32_t)value_get_int(ports, ports->keys[i], 0), .confirmed = true};
        if (hex_decode(ports->keys[i], x.port.b, sizeof(x.port.b)) == 0)
            VEC_PUSH(a->lost_nics, x);
    }
    value_free(v);
    buf_done(&bytes);
}

static void on_stored(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    converge_commit_ended(a);
    if (result < 0 && !a->closing)
        agent_log(a, LOG_WARN, "cannot record which guests lost a NIC: %s", e ? e->what : "?");
}

static void store(struct agent *a)
{
    const struct lost_nics *l = a->lost_nics;
    struct value *v = value_map(), *ports = value_set(v, "ports", value_map());
    struct store_batch b = {0};
    struct buf bytes = BUF_INIT;
    value_set_text(v, "boot", a->opt.boot);
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].confirmed)
            value_set_int(ports, ID_TEXT(&l->v[i].port), l->v[i].peer_netns);
    value_to_msgpack(v, &bytes);
    store_put(&b, STORE_META, KEY, strlen(KEY), bytes.p, bytes.n);
    value_free(v);
    buf_done(&bytes);
    converge_commit_began(a);
    a->store->ops->commit(a->store, &b, on_stored, a);
}

/* --- watching --------------------------------------------------------------------------------- */

static bool has_guest(const struct netif *l)
{
    return l->ours && l->carrier && (l->kind == LINK_TAP || l->peer_netns != 0);
}

/* A device is set down before it is deleted, and a read may fall in between. */
static void lost_nics_kernel(
    struct agent *a, const struct netstate *before, const struct netstate *after)
{
    struct lost_nics *l = a->lost_nics;
    for (size_t i = 0; i < before->links.n; i++) {
        const struct netif *was = &before->links.v[i];
        if (!has_guest(was))
            continue;
        const struct netif *is = netstate_link(after, was->name);
        if (is && is->index == was->index && netif_uint(is, NA_UP))
            continue;
        VEC_PUSH(l, ((struct lost_nic){was->owner, was->index, was->peer_netns, false}));
        l->at = agent_now(a);
    }
}

enum verdict_of_port { PORT_FINE, PORT_UNDECIDED, PORT_LOST };

static enum verdict_of_port verdict_of(const struct agent *a, const struct lost_nic *x)
{
    const struct host *host = a->opt.host;
    const struct object *o = intent_get(intent_in_effect(a), &x->port);
    if (!o || !intent_on_node(intent_in_effect(a), o, a->node) ||
        (x->peer_netns &&
            !(host->netns_exists && host->netns_exists(host->ctx, x->peer_netns - 1))))
        return PORT_FINE;
    const struct netif *l = netstate_link(converge_last_actual(a), o->name);
    if (!l || !netif_uint(l, NA_UP))
        return netstate_link(converge_desired(a), o->name) ? PORT_UNDECIDED : PORT_FINE;
    return l->carrier || l->index == x->index ? PORT_FINE : PORT_LOST;
}

/* Converge must be idle. true: the faults have changed. */
static bool lost_nics_look(struct agent *a)
{
    struct lost_nics *l = a->lost_nics;
    size_t kept = 0;
    bool news = false;
    bool first = !l->loaded;
    if (first)
        load(a);
    l->loaded = true;
    for (size_t i = 0; i < l->n; i++) {
        struct lost_nic x = l->v[i];
        enum verdict_of_port verdict = verdict_of(a, &x);
        news |= x.confirmed ? verdict == PORT_FINE : verdict == PORT_LOST;
        x.confirmed |= verdict == PORT_LOST;
        if (verdict != PORT_FINE)
            l->v[kept++] = x;
    }
    l->n = kept;
    l->at = TIME_NEVER; /* only the deletion of a namespace has to be polled */
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].peer_netns)
            l->at = agent_now(a) + LOST_NICS_EACH_MS;
    if (news)
        store(a);
    return health_changed_if(a, news || (first && l->n > 0));
}

static time_ms lost_nics_deadline(const struct agent *a)
{
    return a->lost_nics->n && converge_at_rest(a) ? a->lost_nics->at : TIME_NEVER;
}

static void lost_nics_judge(struct agent *a)
{
    const struct lost_nics *l = a->lost_nics;
    for (size_t i = 0; i < l->n; i++) {
        const struct object *o = l->v[i].confirmed ? intent_get(intent_in_effect(a), &l->v[i].port)
                                                   : NULL;
        struct err e;
        if (!o)
            continue;
        err_set(&e, ERR_NOT_FOUND, what("the guest of %s has lost its NIC", o->name),
            why("the interface was deleted while the guest was using it, and its replacement is "
                "not attached to the guest"),
            offer(fix("attach the NIC to the guest again or restart the guest, or delete the port "
                      "if it is not needed"),
                action_delete("delete-lost-port", o)));
        health_note(a, &o->id, OBJ_NO_CONNECTIVITY, &e);
    }
}

static void lost_nics_done(struct agent *a)
{
    free(a->lost_nics->v);
}

static bool lost_nics_work(struct agent *a)
{
    return lost_nics_deadline(a) <= agent_now(a) && lost_nics_look(a);
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (!component_runs(a, &lost_nics_component))
        return;
    if (d->input == INPUT_KERNEL)
        lost_nics_kernel(a, d->before, d->actual);
    else if (d->all || a->lost_nics->n > 0)
        lost_nics_look(a);
}

const struct component lost_nics_component = {
    .state_bytes = sizeof(struct lost_nics),
    .done = lost_nics_done,
    .runs = RUNS_AS_MEMBER,
    .work = lost_nics_work,
    .deadline = lost_nics_deadline,
    .inputs = INPUT_KERNEL | INPUT_LINKS,
    .changed = on_change,
    .faults = lost_nics_judge,
    .fault_rank = RANK_OBJECT,
};
