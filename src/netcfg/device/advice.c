/* advice.c: the tuning advice of report.h. It names only what a field of the nic object can change.
 */
#include <string.h>

#include "base/mem.h"
#include "netcfg/device/report.h"
#include "schema/action.h"

enum {
    MISSED_ONE_IN = 10000, /* fewer losses than this are bursts that no ring would hold */
    CHANNELS_ENOUGH = 8,   /* many drivers stop here by default, for good reasons */
    ONE_CPU_MBPS = 10000,  /* from this speed on, one CPU cannot receive at line rate */
};

struct adviser {
    const struct device_report *d;
    const char *link;
    const struct device_use *use;
    struct errs *out;
};

static const struct netsetting *find(const struct adviser *a, enum setting_id id)
{
    return setting_find(&a->d->state, a->link, id, 0);
}

static const struct value *asked(const struct adviser *a, const char *field)
{
    return a->use->settings != NULL ? object_value(a->use->settings, field, a->use->node) : NULL;
}

static void advise(
    struct adviser *a, const char *field, const char *value, const char *what_, const char *why_)
{
    struct err *e = errs_add(a->out);
    err_set(e, ERR_FIELD_RANGE, what_, why_,
        offer(fix("set %s of nic %s to %s", field, a->link, value),
            action_nic(a->link, a->use->node)));
    err_detail(e, field);
}

bool device_segments_tunnel(const struct device_report *d, const struct netif *l, bool gre)
{
    const struct netsetting *x = setting_find(
        &d->state, l->name, gre ? SET_GRE : SET_UDP_TUNNEL, 0);
    return x != NULL && x->active;
}

static void advise_offloads(struct adviser *a)
{
    static const char *const useful[] = {
        "scatter_gather", "rx_checksum", "tx_checksum", "tso", "gso", "gro"};
    for (size_t i = 0; a->use->physical && i < ARRAY_LEN(useful); i++) {
        struct offload o = offload_of(&a->d->state, a->link, useful[i]);
        if (o.changeable && !o.requested && asked(a, useful[i]) == NULL)
            advise(a, useful[i], "on", what("%s is off on %s", useful[i], a->link),
                "the device has this offload, which saves CPU time for each packet");
    }
    const struct netsetting *tunnel = find(a, a->use->gre ? SET_GRE : SET_UDP_TUNNEL);
    if (a->use->overlay != NULL && tunnel != NULL && !tunnel->active &&
        asked(a, "tunnel_offload") == NULL)
        advise(a, "tunnel_offload", "on", what("the tunnel offload is off on %s", a->link),
            why("%s runs over this interface, so the CPU segments its packets", a->use->overlay));
}

/* Another program or the driver keeps off what the object turns on. */
static void advise_inactive(struct adviser *a)
{
    const char *last = "";
    for (enum setting_id id = 0; setting_infos[id].class == SC_FEATURE; id++) {
        const char *field = setting_infos[id].field;
        struct offload o = offload_of(&a->d->state, a->link, field);
        if (strcmp(field, last) != 0 && o.requested && !o.on && asked(a, field) != NULL)
            advise(a, field, "off", what("%s is requested on %s, but inactive", field, a->link),
                "the driver or an interface above this one keeps the offload off");
        last = field;
    }
}

static void advise_ring(struct adviser *a)
{
    const struct netsetting *ring = find(a, SET_RX_RING);
    if (a->d->rx_missed > a->d->rx_packets / MISSED_ONE_IN && ring != NULL &&
        ring->value.w[0] < ring->max)
        advise(a, "rx_ring", what("a larger size, at most %u", ring->max),
            what("%s has missed %llu packets", a->link, (unsigned long long)a->d->rx_missed),
            why("its receive ring of %u entries was full", ring->value.w[0]));
}

static void advise_queues(struct adviser *a)
{
    const struct netsetting *online = find(a, SET_ONLINE_CPUS), *rps = find(a, SET_RPS);
    const struct netsetting *channels = find(a, SET_CHANNELS);
    unsigned cpus = online != NULL ? cpus_count(&online->value) : 1;
    channels = channels != NULL ? channels : find(a, SET_RX_CHANNELS);
    unsigned n = channels != NULL ? channels->value.w[0] : 1;
    if (channels != NULL && n < channels->max && 2 * n <= cpus && n < CHANNELS_ENOUGH) {
        if (asked(a, "channels") == NULL)
            advise(a, "channels", "auto",
                what("%s uses %u of %u channels", a->link, n, channels->max),
                why("the host has %u CPUs, and each channel is served by one", cpus));
    } else if (rps != NULL && setting_find(&a->d->state, a->link, SET_RPS, 1) == NULL && cpus > 1 &&
               a->use->speed_mbps >= ONE_CPU_MBPS && cpus_count(&rps->value) == 0 &&
               asked(a, "rps") == NULL) {
        advise(a, "rps", "local", what("one CPU receives all packets of %s", a->link),
            "the device has one receive queue, and RPS is off");
    }
}

/* The packets of a tunnel from one node differ only in their UDP source ports. */
static void advise_flow_hash(struct adviser *a)
{
    for (enum setting_id id = SET_UDP4_HASH; id <= SET_UDP6_HASH; id++) {
        const char *overlay = id == SET_UDP4_HASH ? a->use->udp4_overlay : a->use->udp6_overlay;
        const struct netsetting *hash = find(a, id);
        if (overlay == NULL || hash == NULL || hash->value.w[0] != 0 ||
            asked(a, "udp_port_hash") != NULL)
            continue;
        advise(a, "udp_port_hash", "on",
            what("%s receives all tunnel traffic from a node in one queue", a->link),
            why("%s runs over this interface, whose receive hash (rx-flow-hash udp%d) omits the "
                "ports",
                overlay, id == SET_UDP4_HASH ? 4 : 6));
        return;
    }
}

static void advise_interrupts(struct adviser *a)
{
    const struct netsetting *local = find(a, SET_LOCAL_CPUS);
    unsigned all = 0, remote = 0;
    for (size_t i = 0; local != NULL && i < a->d->state.settings.n; i++) {
        const struct netsetting *x = &a->d->state.settings.v[i];
        uint32_t common = 0;
        for (size_t k = 0; k < ARRAY_LEN(x->value.w); k++)
            common |= x->value.w[k] & local->value.w[k];
        all += x->id == SET_IRQ;
        remote += x->id == SET_IRQ && common == 0;
    }
    if (all > 0 && remote == all && asked(a, "irq_affinity") == NULL)
        advise(a, "irq_affinity", "local",
            what("the interrupts of %s are handled on another NUMA node", a->link),
            why("the device is on NUMA node %d, so each packet crosses the interconnect",
                a->d->numa_node));
}

void device_advise(const struct device_report *d, const struct netif *l,
    const struct device_use *use, struct errs *ret)
{
    struct adviser a = {d, l->name, use, ret};
    advise_offloads(&a);
    advise_inactive(&a);
    if (!use->physical)
        return;
    advise_ring(&a);
    advise_queues(&a);
    advise_flow_hash(&a);
    advise_interrupts(&a);
}
