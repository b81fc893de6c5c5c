/* port_drop_log.c: see port_drop_log.h. */
#include "netcfg/kinds/port_drop_log.h"

#include "intent/kinds/firewall.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/nftables/part_drop_log.h"
#include "netcfg/rows/row.h"

bool port_logs_drops(const struct intent *in, const struct object *port)
{
    return port->kind == KIND_PORT && value_get(port->spec, "switch") != NULL &&
           (port_is_guarded(in, port) || port_firewalls_of(in, port).filters_in);
}

uint32_t port_drop_log_number(const struct object *port)
{
    return nft_checksum(NFT_CHECKSUM_START, ID_TEXT(&port->id)) & ~(uint32_t)DROP_CAUSE_MASK;
}

/* Without nft(8), the part could not be removed. */
static void keep_element(struct renderer *r, const struct netif *l)
{
    const struct netstate *s = r->host->actual;
    r->notes->live = true;
    ROWS_OF_LINK(s->elements, i, l->name)
    if (s->elements.v[i].part == PART_DROP_LOG)
        rows_push(r->out, ROW_ELEMENT, &s->elements.v[i])->owner = l->owner;
}

static bool is_port_link(const struct object *o, const struct netif *l)
{
    return o->kind == KIND_PORT && l->role[0] == '\0' && l->kind != LINK_BRIDGE;
}

/* Whether the object installs the rules of guards or firewalls, even if no port has a list. The log
 * is installed with them, or else the first and the last such port would need a full render. */
static bool installs_filter(struct renderer *r, const struct object *o, const struct netif *l)
{
    if (o->kind == KIND_PORT)
        return is_port_link(o, l) && value_get(o->spec, "switch") != NULL &&
               port_flood_pps(r->in, o) != 0;
    return (overlay_is_routed(o) || value_get(o->spec, "firewall") != NULL) &&
           (l->kind == LINK_BRIDGE || render_uplink(r, l->name) != NULL);
}

void render_drop_logs(struct renderer *r)
{
    for (size_t i = 0; i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        const struct object *o = intent_get(r->in, &l->owner);
        if (o == NULL)
            continue;
        bool has_list = is_port_link(o, l) && port_logs_drops(r->in, o);
        if (!has_list && !installs_filter(r, o, l))
            continue;
        struct element e = {PART_DROP_LOG, has_list ? DROP_LOG_PORTS : DROP_LOG_STANDBY, l->name,
            &o->id, {datum_name(l->name)}};
        if (has_list)
            e.data[0] = datum_number(port_drop_log_number(o));
        if (!r->host->features->has[KF_NFTABLES])
            keep_element(r, l);
        else if (kernel_feature_require(r->host->features, KF_NFT_DROP_LOG))
            element_add(r->out, &e);
    }
}
