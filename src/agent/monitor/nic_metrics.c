/* nic_metrics.c: see nic_metrics.h. */
#include "agent/monitor/nic_metrics.h"

#include "agent/converge/converge.h"
#include "agent/exposition.h"
#include "agent/monitor/metric_table.h"
#include "agent/query/objects.h"
#include "agent/query/tuning.h"

static void read_nic(const struct device_report *d, const char *name, struct exposition *x)
{
    const struct netsetting *channels = setting_find(&d->state, name, SET_CHANNELS, 0);
    const struct netsetting *rx = setting_find(&d->state, name, SET_RX_RING, 0);
    const struct netsetting *tx = setting_find(&d->state, name, SET_TX_RING, 0);
    channels = channels ? channels : setting_find(&d->state, name, SET_RX_CHANNELS, 0);
    if (d->numa_node >= 0)
        exposition_add(x, M_nic_numa_node, (uint64_t)d->numa_node, LABELS(name));
    if (channels)
        exposition_add(x, M_nic_channels, channels->value.w[0], LABELS(name));
    if (rx)
        exposition_add(x, M_nic_ring_size, rx->value.w[0], LABELS(name, "receive"));
    if (tx)
        exposition_add(x, M_nic_ring_size, tx->value.w[0], LABELS(name, "transmit"));
    exposition_add(x, M_nic_queued_packets, d->queued_packets, LABELS(name));
    exposition_add(x, M_nic_queued_bytes, d->queued_bytes + d->inflight_bytes, LABELS(name));
    exposition_add(x, M_nic_queue_drops, d->queue_drops, LABELS(name));
    exposition_add(x, M_nic_receive_missed, d->rx_missed, LABELS(name));
}

void nic_metrics_read(struct agent *a, struct exposition *x)
{
    const struct netstate *s = converge_last_actual(a);
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        struct device_report d;
        if (!agent_nic_is_used(a, s, l) || !tuning_read(a, l, &d))
            continue;
        read_nic(&d, l->name, x);
        netstate_done(&d.state);
    }
}
