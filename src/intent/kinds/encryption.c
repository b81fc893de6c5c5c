/* encryption.c: see intent/kinds/encryption.h. */
#include "intent/kinds/encryption.h"

#include <string.h>

static const uint8_t prefix[WIREGUARD_PREFIX_LEN / 8] = {0xfe, 0x80, [9] = 0x86};

bool overlay_is_encrypted(const struct object *o)
{
    return o && o->kind == KIND_OVERLAY && value_get_bool(o->spec, "encrypt", false);
}

const char *encryption_obstacle(const struct object *overlay)
{
    const char *encapsulation = value_get_text(overlay->spec, "encapsulation");
    const struct value *endpoints = value_get(overlay->spec, "endpoints");
    if (encapsulation && strcmp(encapsulation, "vxlan") != 0)
        return "encapsulation";
    if (value_get(overlay->spec, "group"))
        return "group";
    for (size_t i = 0; value_is(endpoints, VALUE_LIST) && i < endpoints->n; i++)
        if (!value_get_text(endpoints->v[i], "node"))
            return "endpoints";
    return value_get(overlay->spec, "static") ? "static" : NULL;
}

struct ip wireguard_address(const struct intent *in, const char *node)
{
    const struct object *o = node ? intent_node(in, node) : NULL;
    struct ip ip = {0};
    if (!o)
        return ip;
    ip.family = 6;
    memcpy(ip.b, prefix, sizeof(prefix));
    memcpy(ip.b + sizeof(prefix), o->id.b, sizeof(ip.b) - sizeof(prefix));
    return ip;
}

bool ip_is_wireguard_address(const struct ip *ip)
{
    return ip->family == 6 && memcmp(ip->b, prefix, sizeof(prefix)) == 0;
}
