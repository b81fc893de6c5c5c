/* https.c: keeps this node's anchor and certificate current. Each check takes the first step that
 * is due, and the end of that step causes the next check:
 *
 *     a member has a better anchor ─► fetch it      no node has one ─► create it
 *     the certificate is missing, old or lacks an address ─► sign one, or ask a signer
 *     too few signers are left, and this node is next ─► fetch the key */
#include "agent/host/https.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/clock.h"
#include "agent/cluster/record.h"
#include "agent/cluster/self.h"
#include "agent/converge/converge.h"
#include "agent/converge/management.h"
#include "agent/peers/call.h"
#include "agent/requests/reply.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "api/http/http_site.h"
#include "base/mem.h"

enum {
    SOON_MS = 100,    /* events within this time cause one check */
    CHECK_MS = 60000, /* follows the wall clock */
    CREATE_MS = 1000, /* for other nodes to say that they serve HTTPS too */
    RETRY_MS = 250,   /* doubled after each failure, up to CHECK_MS */
    ADDRESSES_MS = 1000,
};

static void check_by(struct agent *a, time_ms at)
{
    if (at < a->https->check_at)
        a->https->check_at = at;
}

/* --- what this node publishes ----------------------------------------------------------------- */

static bool is_serving(const struct agent *a)
{
    return a->api.site && a->api.site->fingerprint && !a->api.site->down.code;
}

static bool listens_everywhere(const struct agent *a)
{
    return is_serving(a) && hex_is_zero(a->api.site->opt.ip.b, sizeof(a->api.site->opt.ip.b));
}

static void address_add(const struct agent *a, struct https_addresses *l, const struct ip *ip)
{
    for (size_t i = 0; i < l->n; i++)
        if (ip_cmp(&l->v[i], ip) == 0)
            return;
    if (l->n < X509_ADDRESSES_MAX && ip->family <= a->api.site->opt.ip.family &&
        !ip_is_link_local(ip) && !ip_is_loopback(ip))
        l->v[l->n++] = *ip;
}

/* IPv6 addresses with a lifetime come and go; the cluster addresses have one if it is needed. */
static struct https_addresses addresses_now(const struct agent *a)
{
    const struct cluster_member *self = members_find(a->members, &a->identity.self);
    const struct netstate *s = converge_last_actual(a);
    struct https_addresses l = {0};
    if (!listens_everywhere(a))
        return is_serving(a) ? (struct https_addresses){{a->api.site->opt.ip}, 1} : l;
    const char *management = s ? management_current(a, s) : NULL;
    for (size_t i = 0; management && i < s->addrs.n; i++) {
        const struct netaddr *x = &s->addrs.v[i];
        if (strcmp(x->link, management) == 0 && (x->prefix.ip.family == 4 || !x->dynamic))
            address_add(a, &l, &x->prefix.ip);
    }
    for (size_t i = 0; self && i < self->is.at_n; i++)
        address_add(a, &l, &self->is.at[i].ip);
    return l;
}

static void publish(struct agent *a)
{
    struct https *h = a->https;
    struct value *v = value_map();
    char at[IP_PORT_TEXT];
    if (h->anchor.fingerprint[0]) {
        value_set_text(v, "fingerprint", h->anchor.fingerprint);
        value_set_int(v, "rank", value_get_int(h->record, "rank", 0));
    }
    if (value_get(h->record, "anchor_key") && value_get(h->record, "signers"))
        value_set(v, "signers", value_clone(value_get(h->record, "signers")));
    if (h->addresses.n > 0) {
        const struct http_site *site = a->api.site;
        value_set_text(v, "address", ip_port_format(&h->addresses.v[0], site->opt.port, 0, at));
        value_set_bool(v, "own",
            !site->is_provisional || !h->chains || !https_leaf_has(&h->leaf, &h->addresses.v[0]));
    }
    if (h->is_serving && h->chains)
        value_set_int(v, "expires", h->leaf.until_wall);
    if (h->published ? !value_equal(v, h->published) : v->n > 0)
        status_publish(a);
    value_free(h->published);
    h->published = v;
}

static struct value *published_value(const struct agent *a)
{
    const struct value *v = a->https->published;
    return v && v->n > 0 ? value_clone(v) : NULL;
}

/* --- asking other nodes ----------------------------------------------------------------------- */

/* `cause` NULL: the request has brought this node a step further. */
static void asked(struct agent *a, const struct err *cause)
{
    enum { DOUBLINGS_MAX = 8 };
    struct https *h = a->https;
    time_ms pause = (time_ms)RETRY_MS
                    << (h->failures < DOUBLINGS_MAX ? h->failures : DOUBLINGS_MAX);
    h->is_asking = false;
    h->failure = cause ? *cause : (struct err){0};
    h->failures = cause ? h->failures + 1 : 0;
    h->ask_at = agent_now(a) + (!cause ? 0 : pause < CHECK_MS ? pause : CHECK_MS);
    check_by(a, agent_now(a));
}

static void asked_in_vain(struct agent *a, const char *text)
{
    struct err e;
    err_set(&e, ERR_SIGNATURE, text, NULL, NULL);
    asked(a, &e);
}

static void on_refused(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    (void)warnings;
    asked(ctx, &errs->v[0]);
}

/* Asks one of the members that `fits`, and after each failure the next. Takes `params` over.
 * false: none fits. */
static bool ask(struct agent *a, bool (*fits)(const struct agent *, const struct cluster_member *),
    const char *method, struct value *params, void (*done)(void *ctx, struct value *result))
{
    struct https *h = a->https;
    const struct cluster_member *chosen = NULL;
    size_t n = 0;
    for (size_t i = 0; i < a->members->n; i++)
        n += fits(a, a->members->v[i]);
    for (size_t i = 0, k = 0; n > 0 && i < a->members->n; i++)
        if (fits(a, a->members->v[i]) && k++ == h->failures % n)
            chosen = a->members->v[i];
    if (chosen && agent_now(a) < h->ask_at) {
        check_by(a, h->ask_at);
    } else if (chosen) {
        h->is_asking = true;
        agent_ask(a, ID_TEXT(&chosen->is.id), method, params,
            &(struct agent_sink){.ctx = a, .event = sink_skips, .done = done, .fail = on_refused});
    }
    value_free(params);
    return chosen != NULL;
}

/* --- the anchor and its key ------------------------------------------------------------------- */

static bool has_better_anchor(const struct agent *a, const struct cluster_member *m)
{
    return !ID_EQ(&m->is.id, &a->identity.self) && member_is_reached(m) &&
           https_outranks(a, https_of(a, m));
}

static void on_fetched(void *ctx, struct value *result)
{
    struct agent *a = ctx;
    const struct https *h = a->https;
    const char *pem = value_get_text(result, "anchor"), *key = value_get_text(result, "anchor_key");
    struct value *record = value_clone(h->record);
    struct x509_anchor anchor = {0};
    bool is_valid = !h->pending && a->opt.x509->anchor_read(pem, &anchor), is_new = false;
    value_set_text(result, "fingerprint", anchor.fingerprint);
    if (is_valid && https_outranks(a, result)) {
        is_new = true;
        value_set_text(record, "anchor", pem);
        value_set_int(record, "rank", value_get_int(result, "rank", 0));
        value_set(record, "anchor_key", NULL);
        value_set(record, "signers", NULL);
    } else if (!is_valid || strcmp(anchor.fingerprint, h->anchor.fingerprint) != 0) {
        is_valid = false;
    }
    bool has_key = is_valid && a->opt.x509->key_matches(key, pem);
    if (has_key)
        value_set_text(record, "anchor_key", key);
    bool has_signers = is_valid && https_add_signers(a, record, value_get(result, "signers"));
    value_free(result);
    if (is_new || has_key || has_signers) {
        https_update(a, record);
        asked(a, NULL);
    } else {
        value_free(record);
        asked_in_vain(a, "another node did not send the trust anchor or key that was asked for");
    }
}

/* A minority may be cut off from the nodes that have an anchor. */
static bool should_create(const struct agent *a)
{
    size_t heard = 1;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        const struct value *its = https_of(a, m);
        if (ID_EQ(&m->is.id, &a->identity.self))
            continue;
        if (value_get(its, "fingerprint"))
            return false;
        if (!member_is_reached(m))
            continue;
        if (!m->fact || (value_get(its, "address") && ID_CMP(&m->is.id, &a->identity.self) < 0))
            return false;
        heard++;
    }
    return a->https->is_serving && 2 * heard > members_count(a->members);
}

/* Of two first anchors the older one wins, since clients may have it already. */
static void create_first(struct agent *a)
{
    struct https *h = a->https;
    if (!should_create(a)) {
        h->create_at = TIME_NEVER;
        return;
    }
    if (h->create_at == TIME_NEVER)
        h->create_at = agent_now(a) + (members_count(a->members) > 1 ? CREATE_MS : 0);
    if (agent_now(a) >= h->create_at)
        https_create(a, -clock_now(a), NULL);
    else
        check_by(a, h->create_at);
}

static void learn_signers(struct agent *a)
{
    for (size_t i = 0; i < a->members->n; i++)
        if (https_can_sign(a, a->members->v[i]))
            a->https->is_unsaved |= https_add_signers(
                a, a->https->record, value_get(https_of(a, a->members->v[i]), "signers"));
}

/* A node that is listed as a signer has lost the key, in a crash or a restore. */
static bool should_fetch_key(const struct agent *a)
{
    const struct value *record = a->https->record;
    if (value_get(record, "anchor_key") || https_lists_signer(record, &a->identity.self))
        return !value_get(record, "anchor_key");
    if (https_signers_left(a) >= HTTPS_SIGNERS)
        return false;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (ID_CMP(&m->is.id, &a->identity.self) < 0 && member_is_reached(m) &&
            value_get(https_of(a, m), "fingerprint") && !https_lists_signer(record, &m->is.id))
            return false;
    }
    return true;
}

/* --- the certificate -------------------------------------------------------------------------- */

static bool leaf_is_good(const struct agent *a, const struct x509_leaf *leaf)
{
    const struct https *h = a->https;
    size_t permitted = 0;
    for (size_t i = 0; i < h->addresses.n; i++) {
        if (!https_permits(&h->anchor, &h->addresses.v[i]))
            continue;
        if (!https_leaf_has(leaf, &h->addresses.v[i]))
            return false;
        permitted++;
    }
    /* Only an agreed time outweighs that of the signer of the certificate in use. */
    const bool is_early = leaf->from_wall > clock_now(a) &&
                          (leaf != &h->leaf || clock_is_agreed(a));
    return permitted == leaf->addresses_n && !is_early &&
           leaf->until_wall > clock_now(a) + (time_ms)HTTPS_RENEW_DAYS * DAY_MS;
}

static void leaf_take(struct agent *a, const char *pem)
{
    const struct https *h = a->https;
    const struct x509 *x = a->opt.x509;
    struct x509_leaf leaf;
    if (h->pending || !x->leaf_read(pem, &leaf) ||
        !x->leaf_chains(pem, value_get_text(h->record, "anchor")) ||
        !x->key_matches(value_get_text(h->record, "key"), pem)) {
        asked_in_vain(a, "the signer's certificate does not match the anchor or this node's key");
    } else if (!leaf_is_good(a, &leaf)) {
        asked_in_vain(a, "the signer's certificate has other addresses, or its clock differs");
    } else {
        struct value *record = value_clone(h->record);
        value_set_text(record, "certificate", pem);
        https_update(a, record);
        asked(a, NULL);
    }
}

static void on_signed(void *ctx, struct value *result)
{
    leaf_take(ctx, value_get_text(result, "certificate"));
    value_free(result);
}

static struct value *sign_params(const struct https *h, const char *public_key)
{
    struct value *params = value_map(), *list = value_set(params, "addresses", value_list());
    char text[IP_TEXT];
    value_set_text(params, "public_key", public_key);
    for (size_t i = 0; i < h->addresses.n; i++)
        value_add(list, value_text(ip_format(&h->addresses.v[i], text)));
    return params;
}

static void renew(struct agent *a)
{
    struct https *h = a->https;
    if (agent_now(a) < h->ask_at) {
        check_by(a, h->ask_at);
        return;
    }
    if (!value_get(h->record, "key")) {
        char *key = a->opt.x509->key_new();
        value_set_text(h->record, "key", key);
        free(key);
    }
    char *public_key = a->opt.x509->key_public(value_get_text(h->record, "key"));
    if (value_get(h->record, "anchor_key")) {
        char *leaf = https_issue(a, &a->identity.self, public_key, &h->addresses);
        leaf_take(a, leaf);
        free(leaf);
    } else {
        ask(a, https_can_sign, "https.sign", sign_params(h, public_key), on_signed);
    }
    free(public_key);
}

/* --- the component ---------------------------------------------------------------------------- */

static void step(struct agent *a)
{
    struct https *h = a->https;
    /* A member that announces an anchor and withholds it must not prevent renewals. */
    bool renews_first = h->failures % 2 == 1;
    bool is_due = h->is_serving && h->anchor.fingerprint[0] &&
                  !(h->chains && leaf_is_good(a, &h->leaf));
    if (is_due && renews_first)
        renew(a);
    if (h->is_asking || ask(a, has_better_anchor, "https.fetch", value_map(), on_fetched))
        return;
    if (!h->anchor.fingerprint[0]) {
        create_first(a);
    } else if (is_due) {
        if (!renews_first)
            renew(a);
    } else if (should_fetch_key(a)) {
        struct value *params = value_map();
        value_set_bool(params, "key", true);
        ask(a, https_can_sign, "https.fetch", params, on_fetched);
    }
}

static time_ms https_deadline(const struct agent *a)
{
    const struct https *h = a->https;
    if (!a->opt.x509 || h->pending || a->join.wiping)
        return TIME_NEVER;
    if (h->is_serving != is_serving(a))
        return 0;
    return h->is_unsaved && h->save_at < h->check_at ? h->save_at : h->check_at;
}

static bool https_work(struct agent *a)
{
    struct https *h = a->https;
    if (https_deadline(a) > agent_now(a))
        return false;
    if (h->is_unsaved && agent_now(a) >= h->save_at) {
        https_save(a);
        return true;
    }
    h->is_serving = is_serving(a);
    h->addresses = addresses_now(a);
    h->check_at = h->is_serving || h->anchor.fingerprint[0] ? agent_now(a) + CHECK_MS : TIME_NEVER;
    learn_signers(a);
    publish(a);
    if (a->join.told)
        check_by(a, agent_now(a) + RETRY_MS);
    else if (!h->is_asking && agent_is_member(a, NULL) == 0)
        step(a);
    return true;
}

static void on_change(struct agent *a, const struct delta *d)
{
    const struct https *h = a->https;
    bool is_used = h->is_serving || h->anchor.fingerprint[0];
    if (d->input == INPUT_KERNEL) {
        if (listens_everywhere(a))
            check_by(a, agent_now(a) + ADDRESSES_MS);
    } else if (d->input == INPUT_PEER_STATUS
                   ? peer_status_changed(d, "https") || (is_used && !d->status_before)
                   : is_used || (d->member && https_of(a, d->member))) {
        check_by(a, agent_now(a) + SOON_MS);
    }
}

static void https_init(struct agent *a)
{
    *a->https = (struct https){.create_at = TIME_NEVER};
}

static int https_load(struct agent *a, struct err *e)
{
    struct value *record = NULL;
    int r = a->opt.x509 ? meta_get_value(a->store, "https", &record, e) : 0;
    if (!value_is(record, VALUE_MAP)) {
        value_free(record);
        record = value_map();
    }
    https_adopt(a, record);
    return r;
}

static void https_done(struct agent *a)
{
    value_free(a->https->record);
    value_free(a->https->published);
}

const struct component https_component = {
    .state_bytes = sizeof(struct https),
    .init = https_init,
    .load = https_load,
    .done = https_done,
    .runs = RUNS_AS_MEMBER,
    .work = https_work,
    .deadline = https_deadline,
    .inputs = INPUT_KERNEL | INPUT_NODES | INPUT_GOSSIP | INPUT_MEMBER | INPUT_PEER_STATUS,
    .changed = on_change,
    .publish = {"https", published_value},
    .doctor = https_doctor,
    .metrics = https_metrics,
    .sample = https_sample,
};
