/* row_wireguard.c: the settings and the peers of kar's WireGuard interface.
 *
 * Rows have only public keys. The driver holds the private one (wireguard/driver_nl.c). */
#include <string.h>

#include "base/base64.h"
#include "intent/kinds/encryption.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

static int wireguard_cmp(const void *x, const void *y)
{
    const struct netwireguard *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    if (c == 0)
        c = CMP(a->is_peer, b->is_peer);
    return c != 0 || !a->is_peer ? c : memcmp(a->key, b->key, sizeof(a->key));
}

static bool wireguard_same(const void *x, const void *y)
{
    const struct netwireguard *a = x, *b = y;
    return memcmp(a->key, b->key, sizeof(a->key)) == 0 && a->port == b->port &&
           ip_cmp(&a->endpoint, &b->endpoint) == 0 && ip_cmp(&a->allowed, &b->allowed) == 0 &&
           a->keepalive_s == b->keepalive_s && a->altered == b->altered;
}

/* --- plan ------------------------------------------------------------------------------------- */

static void wireguard_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct netwireguard *w = have;
    char title[NETMARK_TITLE];
    uint32_t h;
    const struct netif *l = want == NULL && w->is_peer ? plan_kept_link(p, w->link, &h) : NULL;
    if (l != NULL && l->ours)
        plan_add(p->out, KOP_WIREGUARD_DELETE, &plan_row_owner(p, h)->owner,
            "%s: WireGuard peer not configured", plan_owner_title(p, h, title))
            ->wireguard = *w;
}

static void wireguard_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netwireguard *w = want;
    char title[NETMARK_TITLE];
    uint32_t link;
    bool fresh;
    const struct netif *l = w != NULL ? plan_wanted_link(p, w->link, &link, &fresh) : NULL;
    if (l != NULL && (have == NULL || fresh || !wireguard_same(want, have)))
        plan_add(p->out, KOP_WIREGUARD_ADD, &w->owner, "%s: WireGuard %s configured",
            netmark_title(l, title), w->is_peer ? "peer" : "key and port")
            ->wireguard = *w;
}

/* Only a new peer is undone. One that was removed stays locked out, and an earlier private key is
 * not known. */
static void wireguard_invert(
    struct inverter *v, const struct netstate *before, const struct kop *op)
{
    if (kop_adds(op) && op->wireguard.is_peer && rows_find(before, ROW_WIREGUARD, &op->row) == NULL)
        undo_add(v, UNDO_IN_PLACE, KOP_WIREGUARD_DELETE, op, *op);
}

static bool wireguard_is_present(const struct netstate *s, const struct kop *op)
{
    const void *row = rows_find(s, ROW_WIREGUARD, &op->row);
    return row != NULL && (!kop_adds(op) || wireguard_same(row, &op->row));
}

/* --- journal and messages --------------------------------------------------------------------- */

static void wireguard_to_value(const void *row, struct value *v)
{
    const struct netwireguard *w = row;
    char text[2 * sizeof(w->key) + 1];
    value_set_bool(v, "peer", w->is_peer);
    value_set_text(v, "public_key", hex_encode(w->key, sizeof(w->key), text));
    value_set_int(v, "port", w->port);
    if (w->keepalive_s != 0)
        value_set_int(v, "keepalive_s", w->keepalive_s);
    if (w->endpoint.family != 0)
        value_set_text(v, "endpoint", ip_format(&w->endpoint, text));
    if (w->allowed.family != 0)
        value_set_text(v, "allowed", ip_format(&w->allowed, text));
}

static int wireguard_from_value(const struct value *v, void *row, struct err *e)
{
    struct netwireguard *w = row;
    const char *key = value_get_text(v, "public_key");
    uint64_t port = 0, keepalive = 0;
    if (key == NULL || hex_decode(key, w->key, sizeof(w->key)) != 0)
        return netvalue_bad(e, "public_key");
    int code = netvalue_uint(v, "port", UINT16_MAX, &port, e);
    if (code == 0 && value_get(v, "endpoint") != NULL)
        code = netvalue_ip(v, "endpoint", &w->endpoint, e);
    if (code == 0 && value_get(v, "allowed") != NULL)
        code = netvalue_ip(v, "allowed", &w->allowed, e);
    if (code == 0 && value_get(v, "keepalive_s") != NULL)
        code = netvalue_uint(v, "keepalive_s", UINT16_MAX, &keepalive, e);
    w->keepalive_s = (uint16_t)keepalive;
    w->is_peer = value_get_bool(v, "peer", false);
    w->port = (uint16_t)port;
    return code;
}

static void wireguard_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct netwireguard *w = &op->wireguard;
    struct buf key = BUF_INIT;
    char ip[IP_PORT_TEXT];
    base64_encode(w->key, sizeof(w->key), &key);
    if (w->is_peer)
        kop_text_add(text, "%s WireGuard peer %s", kop_adds(op) ? "add" : "remove", buf_cstr(&key));
    else
        kop_text_add(
            text, "%s this node's key and UDP port %u", kop_adds(op) ? "set" : "change", w->port);
    if (w->endpoint.family != 0)
        kop_text_add(text, " at %s", ip_port_format(&w->endpoint, w->port, WIREGUARD_PORT, ip));
    kop_text_add(text, " on %s", w->link);
    buf_done(&key);
}

const struct row_type row_wireguard = {
    .purpose = "the keys and peers",
    .protects = true,
    .cmp = wireguard_cmp,
    .same = wireguard_same,
    .plan_delete = wireguard_plan_delete,
    .plan_add = wireguard_plan_add,
    .invert = wireguard_invert,
    .to_value = wireguard_to_value,
    .from_value = wireguard_from_value,
    .format = wireguard_format,
    .is_present = wireguard_is_present,
};
