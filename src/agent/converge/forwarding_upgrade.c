/* forwarding_upgrade.c: at start, completes the saved values from which the forwarding of version
 * 0.5 is ended (netcfg/host/forwarding_upgrade.c). */
#include "agent/converge/converge_inner.h"
#include "base/mem.h"
#include "base/name.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/host/maker.h"

/* They describe the kernel of an earlier boot. */
static void forget_saved(struct converge *g)
{
    for (size_t i = g->loans.n; i-- > 0;) {
        const struct loan l = g->loans.v[i];
        if (l.attr < LOAN_FORWARDING4)
            continue;
        borrowed_add(&g->loans_over, &l);
        borrowed_remove(&g->loans, l.link, l.attr);
    }
}

static bool is_proxmox_bridge(
    const struct host_files *files, const struct netstate *s, const struct netif *l)
{
    struct made made = {0};
    if (l->kind == LINK_BRIDGE && netstate_address(s, l->name).family != 0)
        maker_find(files, l, &made);
    return made.by == MAKER_PROXMOX || (made.by == MAKER_IFUPDOWN && maker_host_is_proxmox(files));
}

/* Proxmox VE turns forwarding on for each of its bridges that has an address. */
static void note_proxmox_bridges(struct agent *a, const struct netstate *actual)
{
    struct host_files files = {0};
    a->opt.host->files(a->opt.host->ctx, &files);
    for (const struct netif *l = actual->links.v; l < VEC_END(&actual->links); l++) {
        struct loan on = {.attr = LOAN_FORWARDING4};
        ifname_copy(on.link, l->name);
        if (is_proxmox_bridge(&files, actual, l) && !maker_stops_forwarding(&files, l->name))
            borrowed_add(&a->converge->loans, &on);
    }
    host_files_done(&files);
}

/* It is stored, since a VPN's interface is gone while the VPN restarts. */
static void keep_if_used(struct agent *a, const struct netstate *actual, uint8_t family)
{
    const struct loan kept = {
        OLD_FORWARDING_KEPT_LINK, family == 4 ? LOAN_FORWARDING4 : LOAN_FORWARDING6};
    if (old_forwarding_of(actual, &a->converge->loans, family) != OLD_FORWARDING_ENDS ||
        !old_forwarding_may_be_used(actual))
        return;
    journal_note_loan(a, &kept);
}

void forwarding_upgrade(struct agent *a, const struct netstate *actual)
{
    if (converge_is_new_boot(actual))
        forget_saved(a->converge);
    for (uint8_t family = 4; family <= 6; family += 2)
        keep_if_used(a, actual, family);
    if (a->opt.host->files && old_forwarding_of(actual, &a->converge->loans, 4))
        note_proxmox_bridges(a, actual);
}
