/* encryption.c: see overlay/encryption.h. */
#include "agent/overlay/encryption.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/converge/pause.h"
#include "agent/host.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/base64.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/public_address.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/altname.h"
#include "schema/action.h"

#define FIELD "wireguard"

struct peer {
    char checked[WIREGUARD_FIELD_BYTES]; /* the field when its signature was last verified */
    struct dh_public key;                /* the last good one; zero: none */
    time_ms missed_since;                /* 0: its key was never missing */
    uint32_t handshake_s;
    bool has_session;
    uint32_t received;   /* bytes, at the last poll */
    time_ms received_at; /* when that last changed */
    struct ip roamed;    /* where WireGuard has followed it; family 0: it is at its endpoint */
};

struct encryption {
    struct map peers; /* node id → struct peer */
    bool needed;      /* an encrypted overlay is on this node */
    bool expects_key; /* a render since the last poll waited for a key */
    time_ms poll_at;
};

static void encryption_done(struct agent *a)
{
    map_done_with(&a->encryption->peers, free);
}

/* --- this node's key -------------------------------------------------------------------------- */

static void private_key(const struct agent *a, struct dh_secret *ret)
{
    static const char label[] = "kar wireguard private key 1";
    const struct key_secret *identity = &a->identity.key;
    crypto_mac(ret->b, sizeof(ret->b), identity->b, sizeof(identity->b), label, sizeof(label));
}

static struct dh_public public_key(const struct agent *a)
{
    struct dh_secret secret;
    struct dh_public key;
    private_key(a, &secret);
    crypto_dh_public(&secret, &key);
    crypto_wipe(&secret, sizeof(secret));
    return key;
}

#define SIGNED_LABEL "kar wireguard public key 1"
struct signed_key {
    char label[sizeof(SIGNED_LABEL)];
    struct dh_public key;
};

void encryption_publish(const struct agent *a, struct value *spec)
{
    const struct signed_key message = {SIGNED_LABEL, public_key(a)};
    uint8_t signature[SIGNATURE_BYTES];
    struct buf text = BUF_INIT;
    crypto_sign_message(&a->identity.key, &message, sizeof(message), signature);
    base64_encode(message.key.b, sizeof(message.key.b), &text);
    buf_add_str(&text, " ");
    base64_encode(signature, sizeof(signature), &text);
    value_set_text(spec, FIELD, buf_cstr(&text));
    buf_done(&text);
}

bool encryption_is_unpublished(const struct agent *a, const struct value *spec)
{
    if (!a->encryption->needed)
        return false;
    struct value *own = value_map();
    const char *published = value_get_text(spec, FIELD);
    encryption_publish(a, own);
    bool same = published && strcmp(published, value_get_text(own, FIELD)) == 0;
    value_free(own);
    return !same;
}

/* Gives the kernel's driver the private key if one of these operations needs it. */
static void encryption_prepare(struct agent *a, const struct kop *ops, size_t n)
{
    for (size_t i = 0; a->founded && a->kernel->ops->wireguard_key && i < n; i++) {
        struct dh_secret secret;
        if (ops[i].type != KOP_WIREGUARD_ADD || ops[i].wireguard.is_peer)
            continue;
        private_key(a, &secret);
        a->kernel->ops->wireguard_key(a->kernel, &secret);
        crypto_wipe(&secret, sizeof(secret));
    }
}

/* --- other nodes' keys ------------------------------------------------------------------------ */

/* Any member can write any node object, so a key is accepted only with its node's signature. */
static void verify(const struct cluster_member *m, const char *text, struct peer *p)
{
    struct signed_key message = {SIGNED_LABEL, {{0}}};
    struct buf bytes = BUF_INIT;
    const char *space = strchr(text, ' ');
    if (space && base64_decode(text, (size_t)(space - text), &bytes) == 0 && bytes.n == DH_BYTES &&
        base64_decode(space + 1, strlen(space + 1), &bytes) == 0 &&
        bytes.n == DH_BYTES + SIGNATURE_BYTES) {
        memcpy(message.key.b, bytes.p, DH_BYTES);
        if (crypto_verify(
                &m->is.key, &message, sizeof(message), (const uint8_t *)bytes.p + DH_BYTES))
            p->key = message.key;
    }
    buf_done(&bytes);
    snprintf(p->checked, sizeof(p->checked), "%s", text);
}

static struct peer *peer_find(const struct agent *a, const node_id *node)
{
    return map_get(&a->encryption->peers, node->b, sizeof(node->b));
}

enum render_key encryption_key_of(void *agent, const struct object *node, uint8_t ret_key[32])
{
    struct agent *a = agent;
    const struct cluster_member *m = members_of_object(a->members, &node->id);
    const char *text = value_get_text(node->spec, FIELD);
    m = m ? m : members_named(a->members, node->name);
    if (m && ID_EQ(&m->is.id, &a->identity.self)) {
        struct dh_public own = public_key(a);
        memcpy(ret_key, own.b, DH_BYTES);
        return KEY_KNOWN;
    }
    if (!m || m->is.removed)
        return KEY_REVOKED;
    struct peer *p = peer_find(a, &m->is.id);
    if (!p) {
        p = MEM_NEW(struct peer);
        map_set(&a->encryption->peers, m->is.id.b, sizeof(m->is.id.b), p);
    }
    if (text && strcmp(text, p->checked) != 0)
        verify(m, text, p);
    memcpy(ret_key, p->key.b, DH_BYTES);
    if (!ID_IS_ZERO(&p->key))
        return KEY_KNOWN;
    if (!member_is_reached(m))
        return KEY_MISSING;
    if (p->missed_since == 0 || !a->encryption->needed) /* a preview does not start the wait */
        p->missed_since = agent_now(a);
    if (agent_now(a) - p->missed_since >= KEY_EXPECTED_MS)
        return KEY_MISSING;
    a->encryption->expects_key = true;
    return KEY_EXPECTED;
}

/* After a full render. */
static void encryption_rendered(struct agent *a)
{
    struct encryption *x = a->encryption;
    const struct object *o;
    bool needed = false;
    for (size_t i = 0;
         !needed && (o = intent_each_on(intent_in_effect(a), a->node, KIND_OVERLAY, &i));)
        needed = overlay_is_encrypted(o);
    if (needed && !x->needed)
        x->poll_at = agent_now(a);
    x->needed = needed;
}

/* --- sessions --------------------------------------------------------------------------------- */

int64_t encryption_handshake_age(const struct agent *a, const node_id *node)
{
    const struct peer *p = peer_find(a, node);
    if (!p || p->handshake_s == 0)
        return -1;
    int64_t age = agent_wall(a) / 1000 - p->handshake_s;
    return age > 0 ? age : 0;
}

bool encryption_has_session(const struct agent *a, const node_id *node)
{
    int64_t age = encryption_handshake_age(a, node);
    return age >= 0 && age <= SESSION_LIFETIME_S;
}

/* The node's object if this is its peer row with its public address; else NULL. */
static const struct object *public_node(
    const struct agent *a, const node_id *id, const struct netwireguard *row)
{
    const struct object *node = row && row->keepalive_s
                                    ? intent_node(intent_in_effect(a), ID_TEXT(id))
                                    : NULL;
    struct ip public = node_public_address(node, 0);
    return public.family && ip_cmp(&public, &row->endpoint) == 0 ? node : NULL;
}

/* WireGuard keeps sending to a NAT mapping after that has gone. The forwarded port still works, so
 * a peer that has fallen silent gets its configured endpoint back. That changes no row, and needs
 * no plan. */
static void return_to_endpoint(struct agent *a, struct peer *p, const struct netwireguard *row)
{
    const struct netwireguard *wanted = rows_find(converge_desired(a), ROW_WIREGUARD, row);
    struct kop_result result;
    struct err e = {0};
    if (!wanted || !row_type(ROW_WIREGUARD)->same(wanted, row) || !converge_at_rest(a) ||
        agent_paused(a))
        return;
    const struct kop op = {KOP_WIREGUARD_ADD, .wireguard = *wanted};
    if (a->kernel->ops->apply(a->kernel, &op, 1, &result, &e) < 0 || result.code < 0)
        return; /* the next poll tries again, and the tunnel's health check reports the silence */
    p->received_at = agent_now(a);
    p->roamed = (struct ip){0};
}

static void note_roaming(
    struct agent *a, const node_id *id, struct peer *p, const struct netwireguard *row)
{
    p->roamed = public_node(a, id, row) ? row->roamed : (struct ip){0};
    if (!p->roamed.family || row->received != p->received)
        p->received_at = agent_now(a);
    else if (agent_now(a) - p->received_at >= ROAMING_SILENT_MS)
        return_to_endpoint(a, p, row);
    p->received = row ? row->received : 0;
}

/* Such a tunnel works only while the other node keeps its NAT mapping. */
static void check_public_addresses(const struct agent *a, struct checks *l)
{
    const void *id;
    const struct peer *p;
    for (size_t i = 0;
         a->encryption->needed && map_each(&a->encryption->peers, &i, &id, NULL, (void **)&p);) {
        const struct object *node = intent_node(intent_in_effect(a), ID_TEXT((const node_id *)id));
        struct ip public = node_public_address(node, 0);
        char stated[IP_TEXT], seen[IP_TEXT];
        struct err e;
        if (!p->roamed.family || !public.family || ip_cmp(&p->roamed, &public) == 0)
            continue;
        ip_format(&p->roamed, seen);
        err_set(&e, ERR_UNREACHABLE,
            what("WireGuard packets of %s arrive from %s, not from its public address %s",
                node->name, seen, ip_format(&public, stated)),
            why("if the public address is out of date, only %s can start a session", node->name),
            offer(fix("if the address has changed, correct it; if the two nodes reach each other "
                      "directly, give them the same site"),
                action_show(node)));
        checks_add_err(l, "public addresses", CHECK_WARN, &e);
    }
}

static void note_handshakes(struct agent *a, const struct netstate *now)
{
    const void *id;
    void *value;
    for (size_t i = 0; map_each(&a->encryption->peers, &i, &id, NULL, &value);) {
        struct peer *p = value;
        struct netwireguard key = {.link = WIREGUARD_LINK, .is_peer = true};
        memcpy(key.key, p->key.b, DH_BYTES);
        const struct netwireguard *row = rows_find(now, ROW_WIREGUARD, &key);
        p->handshake_s = row ? row->handshake_s : 0;
        note_roaming(a, id, p, row);
        if (encryption_has_session(a, id) != p->has_session)
            health_changed(a);
        p->has_session = encryption_has_session(a, id);
    }
}

static void poll_kernel(struct agent *a)
{
    struct netstate now = {0};
    if (!a->kernel->ops->wireguard || a->kernel->ops->wireguard(a->kernel, &now, NULL) < 0)
        return;
    note_handshakes(a, &now);
    if (converge_at_rest(a) && !rows_equal(&now, converge_last_actual(a), ROW_WIREGUARD))
        converge_kernel_changed(a);
    netstate_done(&now);
}

static time_ms encryption_deadline(const struct agent *a)
{
    return a->encryption->needed ? a->encryption->poll_at : TIME_NEVER;
}

/* A published key needs no poll: it changes the node's object, which triggers a render. */
static bool lacks_key(const struct encryption *x)
{
    const struct peer *p;
    for (size_t i = 0; map_each(&x->peers, &i, NULL, NULL, (void **)&p);)
        if (ID_IS_ZERO(&p->key))
            return true;
    return false;
}

static bool encryption_work(struct agent *a)
{
    struct encryption *x = a->encryption;
    if (encryption_deadline(a) > agent_now(a))
        return false;
    const struct object *self = intent_node(intent_in_effect(a), a->node);
    x->poll_at = agent_now(a) + ENCRYPTION_POLL_MS;
    if (self && encryption_is_unpublished(a, self->spec))
        components_notify(a, (struct delta){INPUT_NODE_FIELD});
    poll_kernel(a);
    if (x->expects_key && lacks_key(x)) /* its node may have gone, or the wait may be over */
        converge_invalidate(a, FULL_WIREGUARD_KEY);
    x->expects_key = false;
    return true;
}

const struct netif *encryption_underlay(const struct agent *a, const struct netstate *s,
    const struct netif *tunnel, struct ip *ret_address)
{
    bool encrypted = tunnel->ours && strcmp(netif_name(tunnel, NA_PARENT), WIREGUARD_LINK) == 0;
    const struct object *o = encrypted ? intent_get(intent_in_effect(a), &tunnel->owner) : NULL;
    const struct netif *l = NULL;
    struct ends ends;
    if (!o || o->kind != KIND_OVERLAY)
        return NULL;
    ends_of_node(intent_in_effect(a), o, a->node, &ends);
    if (ends.n > 0 && ends.v[0].under)
        l = netstate_named(s, intent_ifname(intent_in_effect(a), a->node, ends.v[0].under));
    for (int depth = 0; l && netif_name(l, NA_MASTER)[0] && depth < 4; depth++)
        l = netstate_link(s, netif_name(l, NA_MASTER)); /* the master has the addresses */
    if (l && ret_address)
        *ret_address = ends.v[0].address.family ? ends.v[0].address : netstate_address(s, l->name);
    ends_done(&ends);
    return l;
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_OPERATIONS)
        encryption_prepare(a, d->plan->v, d->plan->n);
    else if (d->all) /* the first and the last encrypted overlay need a full render */
        encryption_rendered(a);
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->key_of = encryption_key_of;
    host->key_ctx = a;
}

const struct component encryption_component = {
    .state_bytes = sizeof(struct encryption),
    .done = encryption_done,
    .runs = RUNS_AS_MEMBER,
    .work = encryption_work,
    .deadline = encryption_deadline,
    .inputs = INPUT_RENDERED | INPUT_OPERATIONS,
    .changed = on_change,
    .render_inputs = add_render_inputs,
    .doctor = check_public_addresses,
};
