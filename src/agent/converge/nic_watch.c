/* nic_watch.c: notifies watchers when a NIC appears, disappears or changes its link state. */

#include "agent/requests/watch.h"
#include "agent/state.h"
#include "netcfg/host/nic.h"

/* Excludes all of kar's links, even one without an object of its own (a veth's peer). */
static bool is_nic(const struct netif *l)
{
    return !l->ours && nic_is(l);
}

static bool nic_up(const struct netif *l)
{
    return l && netif_has(l, NA_UP) && l->attr[NA_UP].u && l->carrier;
}

static void on_change(struct agent *a, const struct delta *d)
{
    const struct netstate *before = d->before, *after = d->actual;
    if (!watch_wants_nics(a))
        return;
    for (size_t i = 0; i < after->links.n; i++) {
        const struct netif *is = &after->links.v[i], *was = netstate_link(before, is->name);
        if (is_nic(is) && (!was || nic_up(was) != nic_up(is) || was->carrier != is->carrier))
            watch_nic(a, is->name, nic_up(is) ? "active" : "inactive", is->carrier);
    }
    for (size_t i = 0; i < before->links.n; i++) {
        const struct netif *was = &before->links.v[i];
        if (is_nic(was) && !netstate_link(after, was->name))
            watch_nic(a, was->name, "gone", false);
    }
}

const struct component nic_watch_component = {
    .inputs = INPUT_KERNEL,
    .changed = on_change,
};
