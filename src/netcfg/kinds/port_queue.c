/* port_queue.c: see netcfg/kinds/port_queue.h. */
#include "netcfg/kinds/port_queue.h"

#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "netcfg/kinds/port_existing.h"

/* QDISCS: kar sets none. A rate limit is the root qdisc itself; a project can give a port one. */
static enum qdisc qdisc_of(const struct object *port)
{
    const char *name = object_text(port, "qdisc", NULL);
    enum qdisc q = name != NULL && object_uint(port, "rate_mbit", NULL) == 0 ? 0 : QDISCS;
    while (q < QDISCS && strcmp(qdisc_name(q), name) != 0)
        q++;
    return q;
}

/* KF_COUNT: none; the other qdiscs are built in. */
static enum kernel_feature feature_of(const struct object *port)
{
    enum qdisc q = qdisc_of(port);
    return q == QDISC_FQ_CODEL ? KF_FQ_CODEL : q == QDISC_FQ ? KF_FQ : KF_COUNT;
}

bool port_queue_is_possible(struct renderer *r, const struct object *port)
{
    return feature_of(port) == KF_COUNT || render_needs(r, port, feature_of(port));
}

void port_queue_needs(struct here *h)
{
    if (feature_of(h->o) != KF_COUNT)
        here_need(h, feature_of(h->o), "/spec/qdisc");
}

bool port_qdisc_is_taken(const struct renderer *r, const struct object *port, unsigned roles)
{
    const struct render_host *h = r->host;
    return h->qdiscs_taken != NULL &&
           h->qdiscs_taken(h->qdiscs_ctx, IFNAME_OF(render_port_ifname(r, port))) & roles;
}

/* Without the fields kar leaves both alone: hosts set them with udev rules and hooks. */
void render_port_queue(struct renderer *r, const struct object *port)
{
    uint64_t length = object_uint(port, "queue_length", NULL);
    struct nettraffic t = {.owner = port->id, .role = TRAFFIC_QDISC, .qdisc = qdisc_of(port)};
    struct netif *l = length != 0 || t.qdisc != QDISCS ? render_find(r, render_port_ifname(r, port))
                                                       : NULL;
    if (l == NULL || l->kind != LINK_TAP)
        return;
    if (length != 0)
        netif_set_uint(l, NA_TUN_QUEUE_LENGTH, length);
    ifname_copy(t.link, l->name);
    if (t.qdisc != QDISCS && !port_qdisc_is_taken(r, port, 1U << TRAFFIC_FOREIGN_ROOT))
        VEC_PUSH(&r->out->traffics, t);
}
