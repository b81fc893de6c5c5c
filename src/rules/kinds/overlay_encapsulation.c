/* overlay_encapsulation.c: see rules/kinds/overlay_encapsulation.h. */
#include "rules/kinds/overlay_encapsulation.h"

#include <string.h>

#include "intent/kinds/encapsulation.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"

/* What the rules need to know of the endpoints. */
struct survey {
    uint8_t family;       /* 0: none has a configured address */
    const char *loopback; /* a node whose endpoint is on a loopback; NULL: none */
    const char
        *ambiguous; /* a node whose underlay has several addresses in the endpoint's subnet */
    bool has_port;
};

static bool shares_subnet(const struct object *carrier, const struct end *e)
{
    const struct value *list = carrier ? object_value(carrier, "address", e->node) : NULL;
    struct prefix p;
    for (size_t i = 0; e->net.ip.family && list && i < list->n; i++)
        if (prefix_parse(list->v[i]->s, &p) == 0 && prefix_same_subnet(&p, &e->net) &&
            ip_cmp(&p.ip, &e->address) != 0)
            return true;
    return false;
}

static struct survey survey_ends(const struct rules *r)
{
    struct survey s = {0};
    struct ends ends;
    ends_of(r->in, r->o, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        const struct object *by = end_carrier(r->in, e);
        if (by ? !(K_WITH_GATEWAY & 1u << by->kind) : e->under && strcmp(e->under, "lo") == 0)
            s.loopback = e->node;
        if (shares_subnet(by, e))
            s.ambiguous = e->node;
        s.family = s.family ? s.family : e->address.family;
        s.has_port |= e->port != 0;
    }
    ends_done(&ends);
    return s;
}

/* --- Geneve and gretap --- */

static void refuse_unsupported(struct rules *r, const char *field, const char *setting)
{
    rule_refuse(r, what("/spec/%s", field), ERR_FIELD_CONFLICT,
        what("%s does not support %s", object_text(r->o, "encapsulation", NULL), setting),
        why("%s would not work as configured", TITLE_OF(r->o)),
        fix("change or remove %s, or use the encapsulation vxlan", field));
}

static bool differs_from_default(const struct object *o, const char *name)
{
    const struct value *v = value_get(o->spec, name);
    const struct value *usual = schema_field(schema_kinds[o->kind].fields, name)->otherwise_value;
    return v && !(usual && value_equal(v, usual));
}

static void check_udp_checksum(struct rules *r)
{
    const char *asked = object_text(r->o, "udp_checksum", NULL);
    bool encrypted = overlay_is_encrypted(r->o);
    if (asked && strcmp(asked, "off") == 0 && (encrypted || survey_ends(r).family == 6))
        rule_refuse(r, "/spec/udp_checksum", ERR_FIELD_CONFLICT,
            what("%s cannot turn UDP checksums off", TITLE_OF(r->o)),
            encrypted ? why("inside WireGuard its tunnels use IPv6, which requires them")
                      : why("its tunnels use IPv6, which requires them"),
            fix("remove udp_checksum"));
}

void rule_overlay_encapsulation(struct rules *r)
{
    static const struct {
        const char *field, *setting;
    } settings[] = {
        {"group", "a multicast group"},
        {"static", "static entries"},
        {"source_ports", "a source port range"},
        {"limit", "a MAC table limit"},
        {"ageing_s", "a MAC ageing time"},
        {"udp_checksum", "UDP checksums"},
    };
    check_udp_checksum(r);
    if (overlay_is_vxlan(r->o))
        return;
    for (size_t i = 0; i < ARRAY_LEN(settings); i++)
        if (!overlay_supports_field(r->o, settings[i].field) &&
            differs_from_default(r->o, settings[i].field))
            refuse_unsupported(r, settings[i].field, settings[i].setting);
    if (object_text(r->o, "router", NULL))
        refuse_unsupported(r, "router", "a router");
    else if (strcmp(object_text(r->o, "learning", NULL), "gossip") == 0)
        refuse_unsupported(r, "learning", "learning by gossip");
    struct survey s = survey_ends(r);
    bool gretap = overlay_is_gretap(r->o);
    if (s.has_port)
        refuse_unsupported(r, "endpoints", "a UDP port per endpoint");
    if (!overlay_supports_field(r->o, "port") && value_get(r->o->spec, "port"))
        refuse_unsupported(r, "port", "a UDP port");
    if (gretap && s.family == 6)
        refuse_unsupported(r, "encapsulation", "IPv6 endpoints");
    if (!gretap && (s.loopback || s.ambiguous))
        rule_warn(r, "/spec/encapsulation", ERR_OVERLAY_UNDERLAY,
            what("%s may send from another address than its endpoint's on %s", TITLE_OF(r->o),
                s.loopback ? s.loopback : s.ambiguous),
            why("Geneve uses the source address of the route, and remote endpoints drop packets "
                "from other addresses"),
            fix("make the endpoint's address the preferred source of the routes to the other "
                "endpoints"));
}

void rule_overlay_uplink(struct rules *r)
{
    const char *uplink = object_text(r->o, "uplink", r->node);
    const struct object *by = uplink ? site_maker(rules_site(r, r->state), uplink) : NULL;
    if (by && overlay_has_device_per_end(by))
        rule_refuse(r, "/spec/uplink", ERR_REF_KIND,
            what("%s cannot be the uplink of %s", TITLE_OF(by), TITLE_OF(r->o)),
            why("a %s overlay has one interface per remote endpoint, unless it lists exactly two "
                "endpoints",
                object_text(by, "encapsulation", NULL)),
            fix("attach the guests to the overlay's own switch, or use the encapsulation vxlan"));
}

/* --- VXLAN --- */

void rule_overlay_group(struct rules *r)
{
    const char *text = object_text(r->o, "group", NULL);
    struct ip group;
    if (!text || !overlay_is_vxlan(r->o))
        return;
    struct survey s = survey_ends(r);
    if (ip_parse(text, &group) < 0 || !ip_is_multicast(&group))
        rule_refuse(r, "/spec/group", ERR_FIELD_RANGE, what("%s is not a multicast address", text),
            why("%s sends its broadcasts to this group", TITLE_OF(r->o)),
            fix("choose a group such as 239.1.1.1 or ff05::100; list a unicast peer in endpoints"));
    else if (s.family != 0 && s.family != group.family)
        rule_refuse(r, "/spec/group", ERR_OVERLAY_ENDS,
            what("the group %s is not an IPv%u address", text, s.family),
            why("the endpoints of %s use IPv%u", TITLE_OF(r->o), s.family),
            fix("choose a group such as %s", s.family == 4 ? "239.1.1.1" : "ff05::100"));
    else if (s.loopback)
        rule_refuse(r, "/spec/group", ERR_OVERLAY_UNDERLAY,
            what("%s cannot join a multicast group on %s", TITLE_OF(r->o), s.loopback),
            why("its underlay is a loopback interface, on which no multicast arrives"),
            fix("remove the group, or run the overlay over a VLAN, NIC or bond"));
}

void rule_overlay_source_ports(struct rules *r)
{
    const char *text = object_text(r->o, "source_ports", NULL);
    struct uint_range ports;
    if (text && schema_range_parse(text, 1, UINT16_MAX, &ports) == 0 && ports.first == ports.last)
        rule_refuse(r, "/spec/source_ports", ERR_FIELD_RANGE,
            what("the source port range of %s has only one port", TITLE_OF(r->o)),
            why("Linux would ignore it and use all local ports"),
            fix("give a range of at least two ports, such as 49152-65535"));
}
