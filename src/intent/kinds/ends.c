/* ends.c: where the ends of an overlay stand.
 *
 * Owns nothing of what it is given. Knows nothing of the kernel: an address that the host
 * configured is known once its node has published it. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/pools.h"

unsigned ends_overhead(const struct object *overlay, uint8_t family)
{
    static const struct {
        const char *encapsulation;
        unsigned v4, v6;
    } rows[] = {
        {"vxlan", 50, 70},  /* RFC 7348 §5: outer Ethernet, IP, UDP and VXLAN headers */
        {"geneve", 50, 70}, /* RFC 8926 §3, without options */
        {"gretap", 42, 62}, /* RFC 2890: GRE with a key is 8 bytes */
    };
    const char *name = object_text(overlay, "encapsulation", NULL);
    size_t i = ARRAY_LEN(rows) - 1;
    while (i > 0 && strcmp(rows[i].encapsulation, name) != 0)
        i--;
    return (family == 6 ? rows[i].v6 : rows[i].v4) +
           (overlay_is_encrypted(overlay) ? ENCRYPTION_OVERHEAD : 0U);
}

struct ip ends_tunnel_address(
    const struct intent *in, const struct object *overlay, const struct end *e)
{
    return overlay_is_encrypted(overlay) ? wireguard_address(in, e->node) : e->address;
}

const struct object *end_carrier(const struct intent *in, const struct end *e)
{
    unsigned kinds = e->on_vlan ? K(VLAN) : K_UNDERLAYS & K_INTERFACE;
    const struct object *o = NULL;
    if (!e->node || !e->under)
        return NULL;
    for (enum kind k = 0; k < KIND_COUNT && !o; k++)
        if (kinds & 1u << k)
            o = intent_find(in, k, intent_ifname(in, e->node, e->under), e->node, NULL);
    return o || e->on_vlan ? o : ifname_nic(in, e->node, e->under);
}

/* The static address of what carries the end: the one given where it is among them, otherwise the
 * first. */
static void end_find_address(const struct intent *in, struct end *e)
{
    const struct object *under = end_carrier(in, e);
    if (!under)
        return;
    const struct value *list = object_value(under, "address", e->node);
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        struct prefix p;
        if (!value_is(list->v[i], VALUE_TEXT) || prefix_parse(list->v[i]->s, &p) < 0)
            continue;
        if (e->given && ip_cmp(&p.ip, &e->address) != 0)
            continue;
        e->address = p.ip;
        e->net = p;
        return;
    }
}

bool end_uses_host_address(const struct intent *in, const struct end *e)
{
    if (!e->node || !e->under || e->on_vlan || e->given || e->net.ip.family)
        return false;
    const struct object *by = end_carrier(in, e);
    if (!by || pools_are_used(by))
        return !by;
    return by->kind == KIND_NIC || (by->kind == KIND_SWITCH && !value_get(by->spec, "address") &&
                                       object_value(by, "uplink", e->node));
}

static void end_find_host_address(const struct intent *in, struct end *e)
{
    const struct object *node = intent_node(in, e->node);
    const struct value *list = node ? value_get(node->spec, UNDERLAYS_FIELD) : NULL;
    if (!value_is(list, VALUE_LIST) || !end_uses_host_address(in, e))
        return;
    const char *link = intent_ifname(in, e->node, e->under);
    size_t n = strlen(link);
    for (size_t i = 0; i < list->n; i++) {
        const char *entry = value_is(list->v[i], VALUE_TEXT) ? list->v[i]->s : "";
        struct ip ip;
        if (strncmp(entry, link, n) == 0 && entry[n] == '=' && ip_parse(entry + n + 1, &ip) == 0)
            e->address = ip;
    }
}

static void ends_add(
    struct ends *ret, const struct intent *in, const struct object *overlay, struct end e)
{
    if (e.node && !e.under) {
        e.under = object_text(overlay, "vlan", e.node);
        e.on_vlan = e.under != NULL;
    }
    if (e.node && !e.under)
        e.under = object_text(overlay, "underlay", e.node);
    if (e.node && e.under)
        end_find_address(in, &e);
    if (e.node && !e.address.family)
        end_find_host_address(in, &e);
    VEC_PUSH(ret, e);
}

/* node NULL: every end. */
static void ends_add_listed(const struct intent *in, const struct object *overlay,
    const struct value *list, const char *node, struct ends *ret)
{
    for (size_t i = 0; i < list->n; i++) {
        const struct value *row = list->v[i];
        struct end e = {.node = value_get_text(row, "node"),
            .under = value_get_text(row, "vlan"),
            .index = (int)i};
        if (node && (!e.node || strcmp(e.node, node) != 0))
            continue;
        e.on_vlan = e.under != NULL;
        e.port = e.node ? 0 : (uint16_t)value_get_int(row, "port", 0);
        const char *address = value_get_text(row, "address");
        e.given = address && ip_parse(address, &e.address) == 0;
        ends_add(ret, in, overlay, e);
    }
}

static const struct value *endpoints(const struct object *overlay)
{
    const struct value *list = value_get(overlay->spec, "endpoints");
    return value_is(list, VALUE_LIST) && list->n > 0 ? list : NULL;
}

void ends_of(const struct intent *in, const struct object *overlay, struct ends *ret)
{
    *ret = (struct ends){0};
    const struct value *list = endpoints(overlay);
    if (list) {
        ends_add_listed(in, overlay, list, NULL, ret);
        return;
    }
    const struct object *node;
    for (size_t i = 0; (node = intent_each(in, KIND_NODE, &i));) {
        if (intent_on_node(in, overlay, node->name))
            ends_add(ret, in, overlay, (struct end){.node = node->name, .index = ENDS_UNLISTED});
    }
}

void ends_of_node(
    const struct intent *in, const struct object *overlay, const char *node, struct ends *ret)
{
    *ret = (struct ends){0};
    const struct value *list = endpoints(overlay);
    if (list)
        ends_add_listed(in, overlay, list, node, ret);
    else if (intent_on_node(in, overlay, node))
        ends_add(ret, in, overlay, (struct end){.node = node, .index = ENDS_UNLISTED});
}

void ends_done(struct ends *e)
{
    free(e->v);
    *e = (struct ends){0};
}

const struct end *ends_on_node(const struct ends *e, const char *node)
{
    for (size_t i = 0; i < e->n; i++) {
        if (e->v[i].node && strcmp(e->v[i].node, node) == 0)
            return &e->v[i];
    }
    return NULL;
}

bool ends_are_pair(const struct ends *e)
{
    return e->n == 2 && e->v[0].index != ENDS_UNLISTED && e->v[0].node && e->v[1].node;
}

const struct end *ends_other(const struct ends *e, const char *node)
{
    if (!ends_are_pair(e))
        return NULL;
    bool first = strcmp(e->v[0].node, node) == 0, second = strcmp(e->v[1].node, node) == 0;
    return first == second ? NULL : &e->v[first];
}

bool ends_move(const struct intent *before, const struct intent *after, const object_id *overlay,
    const char *node)
{
    const struct object *o_was = intent_get(before, overlay), *o_is = intent_get(after, overlay);
    if (!o_was || !o_is)
        return false;
    struct ends was, is;
    ends_of_node(before, o_was, node, &was);
    ends_of_node(after, o_is, node, &is);
    bool moves = was.n != is.n;
    for (size_t i = 0; !moves && i < was.n; i++)
        moves = ip_cmp(&was.v[i].address, &is.v[i].address) != 0 ||
                was.v[i].net.ip.family != is.v[i].net.ip.family;
    ends_done(&was);
    ends_done(&is);
    return moves;
}

char *ends_pair_key(const struct ends *e)
{
    if (!ends_are_pair(e) || !e->v[0].under || !e->v[1].under)
        return NULL;
    char *a = mem_printf("%s/%s", e->v[0].node, e->v[0].under);
    char *b = mem_printf("%s/%s", e->v[1].node, e->v[1].under);
    for (char *p = strchr(a, '/'); *p; p++)
        *p = (char)tolower((unsigned char)*p);
    for (char *p = strchr(b, '/'); *p; p++)
        *p = (char)tolower((unsigned char)*p);
    bool in_order = strcmp(a, b) <= 0;
    char *key = mem_printf("%s %s", in_order ? a : b, in_order ? b : a);
    free(a);
    free(b);
    return key;
}

char *ends_pair_key_of(const struct intent *in, const struct object *overlay)
{
    const struct value *list = endpoints(overlay);
    if (!list || list->n != 2)
        return NULL;
    struct ends ends;
    ends_of(in, overlay, &ends);
    char *key = ends_pair_key(&ends);
    ends_done(&ends);
    return key;
}

bool ends_field_is_fixed(const struct object *overlay, const char *field)
{
    const struct value *listed = value_get(overlay->spec, "endpoints");
    if (strcmp(field, "endpoints") == 0)
        return !value_is(listed, VALUE_LIST) || listed->n <= 2;
    return strcmp(field, "vlan") == 0 || strcmp(field, "underlay") == 0;
}
