/* overlay_encapsulation.c: see netcfg/kinds/overlay_encapsulation.h. */
#include "netcfg/kinds/overlay_encapsulation.h"

#include <string.h>

#include "intent/kinds/encapsulation.h"
#include "intent/kinds/encryption.h"
#include "schema/action.h"

/* With 0 a gretap copies the guest's TTL, and link-local protocols would not cross a router. */
enum { GRE_TTL_DEFAULT = 64 };

bool overlay_group(const struct object *o, struct ip *ret)
{
    const char *text = object_text(o, "group", NULL);
    return text != NULL && ip_parse(text, ret) == 0;
}

void fill_group_and_source_ports(const struct object *o, struct netif *l)
{
    const char *text = object_text(o, "source_ports", NULL);
    struct uint_range ports;
    struct ip group;
    if (overlay_group(o, &group))
        netif_set_ip(l, NA_VX_REMOTE, &group);
    if (text != NULL && schema_range_parse(text, 1, UINT16_MAX, &ports) == 0)
        netif_set_uint(l, NA_VX_SOURCE_PORTS, ports.first << 16 | ports.last);
}

/* Without the field a tunnel has the kernel's default, as those of earlier versions do. */
void fill_udp_checksum(const struct object *o, const struct ip *local, struct netif *l)
{
    const char *asked = object_text(o, "udp_checksum", NULL);
    if (local->family == 4 && !overlay_is_encrypted(o))
        netif_set_uint(l, NA_VX_UDP_CSUM, asked ? strcmp(asked, "on") == 0 : overlay_is_vxlan(o));
}

void fill_geneve(
    const struct renderer *r, const struct object *o, const struct ip *local, struct netif *l)
{
    fill_udp_checksum(o, local, l); /* Linux takes the address itself from the route */
    netif_set_uint(l, NA_VX_ID, ledger_vni_of(r->l, o));
    netif_set_uint(l, NA_VX_PORT, object_uint(o, "port", NULL));
    netif_set_uint(l, NA_VX_TTL, object_uint(o, "ttl", NULL));
    netif_set_uint(l, NA_VX_TOS, object_uint(o, "tos", NULL));
}

void fill_gretap(
    const struct renderer *r, const struct object *o, const struct ip *local, struct netif *l)
{
    uint64_t ttl = object_uint(o, "ttl", NULL);
    netif_set_uint(l, NA_VX_ID, ledger_vni_of(r->l, o));
    netif_set_ip(l, NA_VX_LOCAL, local);
    netif_set_uint(l, NA_GRE_TTL, ttl != 0 ? ttl : GRE_TTL_DEFAULT);
    netif_set_uint(l, NA_GRE_TOS, object_uint(o, "tos", NULL));
}

bool encapsulation_fits(struct renderer *r, const struct object *o, const struct ip *local,
    bool is_routed, bool has_own_switch)
{
    struct ip group;
    bool has_group = overlay_is_vxlan(o) && overlay_group(o, &group);
    const char *reason = NULL;
    if (overlay_is_encrypted(o) && (has_group || !overlay_is_vxlan(o)))
        reason = "only VXLAN without a multicast group can be encrypted";
    else if (has_group && (!ip_is_multicast(&group) || group.family != local->family))
        reason = "its group is not a multicast address of the endpoint's IP family";
    else if (has_group && is_routed)
        reason = "a multicast group cannot be joined on a loopback interface";
    else if (overlay_is_gretap(o) && local->family != 4)
        reason = "gretap does not support IPv6 endpoints";
    else if (overlay_has_device_per_end(o) && !has_own_switch)
        reason = "an overlay with one interface per remote endpoint cannot be a switch's uplink";
    return reason == NULL ||
           render_note(r, o, RENDER_BLOCKED, ERR_FIELD_CONFLICT,
               what("%s cannot be configured on %s", TITLE_OF(o), r->host->node), reason,
               offer(fix("change the conflicting setting"), action_show(o)));
}
