/* guest_settings.c: see intent/kinds/guest_settings.h. */
#include "intent/kinds/guest_settings.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "intent/kinds/guest_port.h"
#include "intent/project/project.h"

#define SET(s, setting, ...) snprintf((s)->text[setting], GUEST_SETTING_TEXT, __VA_ARGS__)

const char *guest_name_of(const struct object *o)
{
    return project_short_name(object_project(o), o->name);
}

char *guest_dns_name(
    const struct object *port, const struct object *router, char ret[GUEST_SETTING_TEXT])
{
    static_assert(GUEST_SETTING_TEXT >= LONG_NAME_BYTES + LONG_NAME_BYTES + sizeof("internal"),
        "two names fit");
    snprintf(ret, GUEST_SETTING_TEXT, "%s%s%s.internal", port ? guest_name_of(port) : "",
        port ? "." : "", guest_name_of(router));
    return ret;
}

static void read_overlay(const struct object *overlay, struct guest_settings *s)
{
    struct prefix p;
    s->overlay = overlay->id;
    if (overlay_gateway(overlay, 4, &p))
        ip_format(&p.ip, s->text[GUEST_GATEWAY]);
    if (overlay_subnet(overlay, 4, &p))
        prefix_format(&p, s->text[GUEST_SUBNET]);
    if (overlay_subnet(overlay, 6, &p))
        prefix_format(&p, s->text[GUEST_ADDRESS6]);
    if (s->text[GUEST_SUBNET][0] || s->text[GUEST_ADDRESS6][0])
        SET(s, GUEST_NETWORK, "%s", overlay->name);
}

static void read_port(const struct intent *in, const struct object *port, struct guest_settings *s)
{
    struct mac mac;
    struct ip ip;
    if (port_ipv4(port, &ip))
        ip_format(&ip, s->text[GUEST_ADDRESS]);
    if (port_ipv6(in, port, &ip))
        ip_format(&ip, s->text[GUEST_ADDRESS6]);
    if (port_guest_mac(port, &mac))
        mac_format(&mac, s->text[GUEST_MAC]);
}

/* Guests are told only of servers in the router's own subnets. The gateway relays to the others. */
static void read_name_servers(
    const struct intent *in, const struct object *router, struct guest_settings *s)
{
    struct ip dns[ROUTER_DNS_MAX];
    struct buf b = BUF_INIT;
    for (size_t i = 0, n = router_dns(router, dns); i < n; i++)
        if (router_overlay_of(in, router, &dns[i]))
            buf_printf(&b, "%s%s", b.n ? "," : "", ip_format(&dns[i], (char[IP_TEXT]){0}));
    SET(s, GUEST_NAME_SERVERS, "%s", b.n ? buf_cstr(&b) : "the gateway");
    buf_done(&b);
}

static void limit_mtu(const struct object *o, struct guest_settings *s)
{
    uint64_t mtu = o ? (uint64_t)value_get_int(o->spec, "mtu", 0) : 0;
    if (!mtu || (s->mtu && s->mtu < mtu))
        return;
    s->mtu = mtu;
    SET(s, GUEST_MTU, "%u", (unsigned)mtu);
}

void guest_settings_of(const struct intent *in, const struct object *port,
    const struct object *overlay, struct guest_settings *ret)
{
    const struct object *router = overlay_router(in, overlay);
    *ret = (struct guest_settings){0};
    limit_mtu(overlay, ret);
    limit_mtu(port, ret);
    if (overlay)
        read_overlay(overlay, ret);
    if (port)
        read_port(in, port, ret);
    if (!overlay || !router)
        return;
    ret->router = router->id;
    ret->has_dhcp = port != NULL;
    SET(ret, GUEST_NETWORK, "%s of router %s", overlay->name, router->name);
    read_name_servers(in, router, ret);
    guest_dns_name(port, router, ret->text[GUEST_DNS_NAME]);
}

static bool differs(
    const struct guest_settings *was, const struct guest_settings *is, enum guest_setting s)
{
    bool same = strcmp(was->text[s], is->text[s]) == 0;
    switch (s) {
    case GUEST_NETWORK:
        return !ID_EQ(&was->router, &is->router) || (!same && !ID_EQ(&was->overlay, &is->overlay));
    case GUEST_MTU:
        return is->mtu && (!was->mtu || is->mtu < was->mtu);
    case GUEST_ADDRESS:
    case GUEST_MAC: /* a port that no longer names one accepts any */
        return !same && was->text[s][0] && is->text[s][0];
    default:
        return !same && was->text[s][0];
    }
}

unsigned guest_settings_changed(const struct guest_settings *was, const struct guest_settings *is)
{
    static const unsigned implied[GUEST_SETTINGS] = {
        [GUEST_NETWORK] = 1u << GUEST_ADDRESS | 1u << GUEST_GATEWAY | 1u << GUEST_SUBNET |
                          1u << GUEST_ADDRESS6 | 1u << GUEST_NAME_SERVERS | 1u << GUEST_DNS_NAME,
        [GUEST_ADDRESS] = 1u << GUEST_SUBNET,
        [GUEST_GATEWAY] = 1u << GUEST_SUBNET,
    };
    unsigned changed = 0, left_out = 0;
    for (enum guest_setting s = 0; s < GUEST_SETTINGS; s++) {
        if (!differs(was, is, s))
            continue;
        changed |= 1u << s;
        left_out |= implied[s];
    }
    return changed & ~left_out;
}
