/* public_address.c: see intent/kinds/public_address.h. */
#include "intent/kinds/public_address.h"

#include <string.h>

#include "base/mem.h"
#include "intent/kinds/encryption.h"

struct ip node_public_address(const struct object *node, uint8_t family)
{
    const char *text = node ? value_get_text(node->spec, PUBLIC_ADDRESS_FIELD) : NULL;
    struct ip ip;
    bool has = text && ip_parse(text, &ip) == 0 && (family == 0 || ip.family == family);
    return has ? ip : (struct ip){0};
}

uint16_t node_public_port(const struct object *node)
{
    return (uint16_t)object_uint(node, PUBLIC_PORT_FIELD, NULL);
}

const struct object *public_port_holder(
    const struct intent *in, const struct object *node, const struct ip *address, uint16_t port)
{
    const struct object *other;
    for (size_t i = 0; (other = intent_each(in, KIND_NODE, &i));) {
        struct ip its = node_public_address(other, address->family);
        if (its.family && !ID_EQ(&other->id, &node->id) && ip_cmp(&its, address) == 0 &&
            node_public_port(other) == port)
            return other;
    }
    return NULL;
}

uint16_t public_port_free(
    const struct intent *in, const struct object *node, const struct ip *address)
{
    uint16_t port = node_public_port(node);
    while (public_port_holder(in, node, address, port))
        port = port < UINT16_MAX ? port + 1 : WIREGUARD_PORT;
    return port;
}

bool nodes_share_site(const struct object *a, const struct object *b, uint8_t family)
{
    const char *x = value_get_text(a->spec, SITE_FIELD), *y = value_get_text(b->spec, SITE_FIELD);
    if (x && y)
        return strcmp(x, y) == 0;
    struct ip p = node_public_address(a, family), q = node_public_address(b, family);
    return p.family && ip_cmp(&p, &q) == 0;
}

bool nodes_cross_nat(const struct object *a, const struct object *b, uint8_t family)
{
    return a && b &&
           (node_public_address(a, family).family || node_public_address(b, family).family) &&
           !nodes_share_site(a, b, family);
}

bool ends_cross_nat(
    const struct intent *in, const struct object *overlay, const struct end *a, const struct end *b)
{
    return overlay_is_encrypted(overlay) && a && b && a->node && b->node &&
           nodes_cross_nat(intent_node(in, a->node), intent_node(in, b->node), b->address.family);
}

bool node_site_differs(const struct object *a, const struct object *b)
{
    static const char *const fields[] = {PUBLIC_ADDRESS_FIELD, PUBLIC_PORT_FIELD, SITE_FIELD};
    for (size_t i = 0; i < ARRAY_LEN(fields); i++)
        if (!value_equal(
                a ? value_get(a->spec, fields[i]) : NULL, b ? value_get(b->spec, fields[i]) : NULL))
            return true;
    return false;
}
