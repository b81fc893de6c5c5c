/* encapsulation.c: see intent/kinds/encapsulation.h. */
#include "intent/kinds/encapsulation.h"

#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"

static bool is_encapsulated(const struct object *overlay, const char *as)
{
    const char *name = value_get_text(overlay->spec, "encapsulation");
    return name && strcmp(name, as) == 0;
}

bool overlay_is_gretap(const struct object *overlay)
{
    return is_encapsulated(overlay, "gretap");
}

bool overlay_is_vxlan(const struct object *overlay)
{
    return !is_encapsulated(overlay, "geneve") && !overlay_is_gretap(overlay);
}

bool overlay_supports_field(const struct object *overlay, const char *field)
{
    static const char *const vxlan_only[] = {
        "group", "static", "source_ports", "limit", "ageing_s", "encrypt"};
    for (size_t i = 0; i < ARRAY_LEN(vxlan_only); i++)
        if (strcmp(field, vxlan_only[i]) == 0)
            return overlay_is_vxlan(overlay);
    return (strcmp(field, "port") != 0 && strcmp(field, "udp_checksum") != 0) ||
           !overlay_is_gretap(overlay);
}

bool overlay_has_device_per_end(const struct object *overlay)
{
    const struct value *listed = value_get(overlay->spec, "endpoints");
    return !overlay_is_vxlan(overlay) && !(value_is(listed, VALUE_LIST) && listed->n == 2);
}

/* A hash of overlay and address, so that no name changes when other endpoints come and go. */
struct tunnel_name tunnel_name_of(const struct object *overlay, const struct ip *remote)
{
    static const char digits[] = "0123456789abcdefghijklmnopqrstuv";
    enum { PREFIX = 3 };
    struct tunnel_name t = {0};
    struct crypto_piece pieces[] = {{overlay->id.b, ID_BYTES}, {remote, sizeof(*remote)}};
    uint8_t hash[IFNAME_BYTES];
    if (!overlay_has_device_per_end(overlay)) {
        ifname_of_overlay(&overlay->id, t.name);
        return t;
    }
    crypto_digest_pieces(hash, sizeof(hash), pieces, ARRAY_LEN(pieces));
    memcpy(t.name, overlay_is_gretap(overlay) ? "gr-" : "gn-", PREFIX);
    for (size_t i = PREFIX; i < IFNAME_MAX; i++)
        t.name[i] = digits[hash[i] % (sizeof(digits) - 1)];
    memcpy(t.role, t.name + PREFIX, sizeof(t.role) - 1);
    return t;
}
