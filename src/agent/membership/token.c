/* token.c: creates, lists, revokes and redeems this node's join tokens.
 *
 * A token is durable before it is shown, and each use is stored in the same commit as its
 * admission, so neither a crash nor concurrent joiners can exceed its uses. Used and expired tokens
 * are kept for a while, so that a late joiner can be told why it is rejected. */
#include "agent/membership/token.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/changes/job.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/clock.h"
#include "agent/cluster/member_actions.h"
#include "agent/cluster/members.h"
#include "agent/cluster/record.h"
#include "agent/cluster/self.h"
#include "agent/cluster/token_table.h"
#include "agent/converge/address.h"
#include "agent/draft/version_gate.h"
#include "agent/health/host_rules.h"
#include "agent/membership/join_offer.h"
#include "agent/membership/node.h"
#include "agent/peers/protocol.h"
#include "agent/requests/reply.h"
#include "base/mem.h"
#include "gossip/session/join.h"
#include "schema/action.h"
#include "schema/err_value.h"

static const char PREFIX[] = "token/";
enum { KEY_TEXT = sizeof(PREFIX) + 2 * TOKEN_ID_BYTES };

static const char *token_state(const struct token_row *t, time_ms wall)
{
    return token_is_used_up(t)  ? "used"
           : t->revoked         ? "revoked"
           : t->expires <= wall ? "expired"
                                : "open";
}

/* --- the store -------------------------------------------------------------------------------- */

static void agent_token_done(struct agent *a)
{
    tokens_done(a->tokens);
}

static const char *token_key(const uint8_t id[TOKEN_ID_BYTES], char ret_key[KEY_TEXT])
{
    memcpy(ret_key, PREFIX, sizeof(PREFIX));
    hex_encode(id, TOKEN_ID_BYTES, ret_key + sizeof(PREFIX) - 1);
    return ret_key;
}

static void use_to_value(const struct token_use *u, struct value *ret)
{
    value_set_text(ret, "used_by", ID_TEXT(&u->node));
    value_set_text(ret, "admission", ID_TEXT(&u->admission));
}

/* `next` (may be NULL) is a use that the row does not have yet. The use that exhausts the token is
 * stored where version 0.2 reads it. */
static void batch_token(
    struct store_batch *b, const struct token_row *t, const struct token_use *next)
{
    char key[KEY_TEXT], secret[2 * TOKEN_SECRET_BYTES + 1];
    struct value *v = value_map();
    struct buf bytes = BUF_INIT;
    value_set_text(v, "secret", hex_encode(t->secret, sizeof(t->secret), secret));
    value_set_int(v, "created", t->created);
    value_set_int(v, "expires", t->expires);
    if (t->revoked)
        value_set_bool(v, "revoked", true);
    value_set_text(v, "author", t->author[0] ? t->author : NULL);
    value_set_text(v, "creator", t->creator[0] ? t->creator : NULL);
    if (t->uses > 1)
        value_set_int(v, "uses", (int64_t)t->uses);
    value_set(v, "labels", t->labels ? value_clone(t->labels) : NULL);
    struct value *earlier = t->uses > 1 ? value_set(v, "earlier", value_list()) : NULL;
    for (size_t i = 0; i < t->used.n + (next != NULL); i++)
        use_to_value(i < t->used.n ? &t->used.v[i] : next,
            i + 1 < t->uses ? value_add(earlier, value_map()) : v);
    value_to_msgpack(v, &bytes);
    meta_put(b, token_key(t->id, key), bytes.p, bytes.n);
    crypto_wipe(bytes.p, bytes.n);
    crypto_wipe(secret, sizeof(secret));
    buf_done(&bytes);
    value_free(v);
}

static bool use_from_value(const struct value *v, struct token_row *ret)
{
    const char *by = value_get_text(v, "used_by"), *admission = value_get_text(v, "admission");
    struct token_use u;
    if (!by || hex_decode(by, u.node.b, ID_BYTES) < 0 || !admission ||
        hex_decode(admission, u.admission.b, HASH_BYTES) < 0)
        return false;
    VEC_PUSH(&ret->used, u);
    return true;
}

static bool token_from_value(const struct value *v, struct token_row *ret)
{
    const char *secret = value_get_text(v, "secret");
    const struct value *earlier = value_get(v, "earlier"), *labels = value_get(v, "labels");
    const char *author = value_get_text(v, "author"), *creator = value_get_text(v, "creator");
    int64_t uses = value_get_int(v, "uses", 1);
    snprintf(ret->author, sizeof(ret->author), "%s", author ? author : "");
    snprintf(ret->creator, sizeof(ret->creator), "%s", creator ? creator : "");
    ret->created = value_get_int(v, "created", 0);
    ret->expires = value_get_int(v, "expires", 0);
    ret->revoked = value_get_bool(v, "revoked", false);
    ret->uses = (size_t)uses;
    ret->labels = value_is(labels, VALUE_MAP) ? value_clone(labels) : NULL;
    bool good = uses > 0 && secret && hex_decode(secret, ret->secret, sizeof(ret->secret)) == 0;
    for (size_t i = 0; good && value_is(earlier, VALUE_LIST) && i < earlier->n; i++)
        good = use_from_value(earlier->v[i], ret);
    return good && (!value_get(v, "used_by") || use_from_value(v, ret));
}

static bool token_load(void *ctx, const void *key, size_t key_n, const void *bytes, size_t n)
{
    struct agent *a = ctx;
    struct token_row t = {0};
    struct value *v = NULL;
    char id[2 * TOKEN_ID_BYTES + 1] = {0};
    if (key_n != KEY_TEXT - 1 || value_from_msgpack(bytes, n, &v, NULL) < 0)
        return true;
    memcpy(id, (const char *)key + sizeof(PREFIX) - 1, sizeof(id) - 1);
    if (hex_decode(id, t.id, sizeof(t.id)) == 0 && token_from_value(v, &t)) {
        VEC_PUSH(a->tokens, t);
    } else {
        agent_log(a, LOG_WARN, "ignoring an unreadable join token in the database");
        token_row_done(&t);
    }
    value_free(v);
    return true;
}

static int by_created(const void *x, const void *y)
{
    const struct token_row *a = x, *b = y;
    return (a->created > b->created) - (a->created < b->created);
}

static int agent_token_load(struct agent *a, struct err *e)
{
    int r = a->store->ops->each(a->store, STORE_META, PREFIX, sizeof(PREFIX) - 1, token_load, a, e);
    if (a->tokens->n)
        qsort(a->tokens->v, a->tokens->n, sizeof(*a->tokens->v), by_created);
    return r;
}

/* --- creating --------------------------------------------------------------------------------- */

/* Tokens that expired over TOKEN_KEEP_DAYS ago are deleted when the next one is created. */
static void forget_old(struct agent *a, struct store_batch *b)
{
    time_ms before = clock_now(a) - TOKEN_KEEP_DAYS * (time_ms)86400000;
    size_t kept = 0;
    for (size_t i = 0; i < a->tokens->n; i++) {
        struct token_row *t = &a->tokens->v[i];
        char key[KEY_TEXT];
        if (t->expires >= before) {
            a->tokens->v[kept++] = *t;
            continue;
        }
        token_key(t->id, key);
        store_delete(b, STORE_META, key, strlen(key));
        token_row_done(t);
    }
    a->tokens->n = kept;
}

static int may_create(struct agent *a, const struct address_list *at, struct err *e)
{
    int r = agent_is_member(a, e);
    if (r == 0 && !a->opt.network)
        r = err_set(e, ERR_UNREACHABLE,
            what("this node does not accept connections from other nodes"),
            why("kard.yaml has listen: none"),
            fix("remove that setting from kard.yaml, and restart kard"));
    if (r == 0 && at->n == 0)
        r = err_set(e, ERR_UNREACHABLE, what("no other host can reach this one"),
            why("no interface of this host has an address"),
            fix("configure an address on an interface, or set addresses in kard.yaml"));
    if (r == 0 && !members_may_let_in(a->members, &a->identity.self, &a->identity.cluster))
        r = err_set(e, ERR_LIMIT, what("%s cannot admit any more nodes", a->node),
            why("one node may admit at most %d nodes", MEMBERS_BY_ONE_MAX),
            fix("create the token on another node"));
    if (r == 0 && a->tokens->n >= TOKENS_MAX)
        r = err_set(e, ERR_LIMIT, what("this node already has %d join tokens", TOKENS_MAX), NULL,
            fix("create the token on another node"));
    return r;
}

/* Validates the labels as those of a node object. *ret is untouched if there are none. */
static int labels_check(const struct value *labels, struct value **ret, struct err *e)
{
    struct value *checked = NULL;
    struct errs errs = {0};
    if (!labels || labels->n == 0)
        return 0;
    struct value *spec = value_map();
    value_set(spec, "labels", value_clone(labels));
    int r = schema_check(&schema_kinds[KIND_NODE], spec, "", &checked, &errs);
    if (r < 0) {
        *e = errs.v[0];
        err_at(e, "/labels");
    } else if (value_get(checked, "labels")) {
        *ret = value_clone(value_get(checked, "labels"));
    }
    errs_done(&errs);
    value_free(checked);
    value_free(spec);
    return r;
}

static struct value *token_result(
    struct agent *a, const struct token_row *t, const struct address_list *at)
{
    struct token text = {.creator = a->identity.self, .cluster = a->identity.cluster};
    struct buf b = BUF_INIT;
    struct value *v = value_map(), *seeds = value_list();
    char id[2 * TOKEN_ID_BYTES + 1], where[IP_PORT_TEXT];
    memcpy(text.id, t->id, sizeof(text.id));
    memcpy(text.secret, t->secret, sizeof(text.secret));
    for (size_t i = 0; i < at->n && text.seeds_n < TOKEN_SEEDS_MAX; i++) {
        text.seeds[text.seeds_n++] = at->v[i];
        value_add(
            seeds, value_text(ip_port_format(&at->v[i].ip, at->v[i].port, GOSSIP_PORT, where)));
    }
    token_format(&text, &b);
    value_set_text(v, "token", buf_cstr(&b));
    value_set_text(v, "id", hex_encode(t->id, sizeof(t->id), id));
    value_set(v, "expires", time_value(t->expires));
    value_set_int(v, "uses", (int64_t)t->uses);
    value_set(v, "labels", t->labels ? value_clone(t->labels) : NULL);
    value_set(v, "seeds", seeds);
    crypto_wipe(&text, sizeof(text));
    crypto_wipe(b.p, b.n);
    buf_done(&b);
    return v;
}

/* Other members relay join requests, so their addresses follow ours as seeds. */
static void add_seeds(const struct agent *a, struct address_list *at)
{
    for (size_t i = 0; i < a->members->n && at->n < MEMBER_ENDPOINTS_MAX; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!m->is.removed && m->state == MEMBER_ALIVE && m->is.at_n)
            at->v[at->n++] = m->is.at[0];
    }
}

struct agent_task *agent_token_create(
    void *ctx, const struct agent_token_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct err e = {0};
    struct address_list at = {0};
    struct store_batch b = {0};
    struct token_row t = {.created = clock_latest(a), .uses = (size_t)ask->uses};
    const struct err *blocked = host_rules_blocked_cluster(a);
    agent_addresses(a, &at);
    if (may_create(a, &at, &e) < 0 || labels_check(ask->labels, &t.labels, &e) < 0)
        return sink_fail(sink, &e);
    add_seeds(a, &at);
    a->opt.clock.random(a->opt.clock.ctx, t.id, sizeof(t.id));
    a->opt.clock.random(a->opt.clock.ctx, t.secret, sizeof(t.secret));
    t.expires = t.created + (ask->expires_s ? ask->expires_s * 1000 : TOKEN_EXPIRES_MS);
    snprintf(t.author, sizeof(t.author), "%s", ask->author ? ask->author : "");
    if (!ID_IS_ZERO(&ask->creator))
        api_token_id(&ask->creator, t.creator);
    forget_old(a, &b);
    batch_token(&b, &t, NULL);
    VEC_PUSH(a->tokens, t); /* safe: the secret is revealed only after the commit */
    agent_self_touch(a);    /* a joiner learns our addresses from our node object */
    struct deferred_reply *x = deferred_reply_new(a, sink);
    struct value *result = token_result(a, &t, &at);
    if (blocked)
        value_add(value_set(result, "warnings", value_list()), err_to_value(blocked));
    deferred_reply_commit(x, &b, result, NULL, NULL);
    crypto_wipe(&t, sizeof(t));
    return deferred_reply_task(x);
}

/* --- list and revoke -------------------------------------------------------------------------- */

static struct value *token_value(const struct agent *a, const struct token_row *t)
{
    struct value *v = value_map();
    char id[2 * TOKEN_ID_BYTES + 1];
    value_set_text(v, "id", hex_encode(t->id, sizeof(t->id), id));
    value_set_text(v, "node", a->node);
    value_set_text(v, "state", token_state(t, clock_latest(a)));
    value_set(v, "created", time_value(t->created));
    value_set_text(v, "created_by", t->author[0] ? t->author : NULL);
    value_set_text(v, "creator_id", t->creator[0] ? t->creator : NULL);
    value_set(v, "expires", time_value(t->expires));
    value_set_int(v, "uses", (int64_t)t->uses);
    value_set(v, "labels", t->labels ? value_clone(t->labels) : NULL);
    struct value *joined = value_set(v, "joined", value_list());
    for (size_t i = 0; i < t->used.n; i++)
        value_add(joined, value_text(members_name(a->members, &t->used.v[i].node)));
    if (joined->n)
        value_set_text(v, "used_by", joined->v[joined->n - 1]->s);
    return v;
}

int agent_token_list(void *ctx, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    int r = agent_is_member(a, e);
    if (r < 0)
        return r;
    struct value *list = value_list();
    for (size_t i = a->tokens->n; i-- > 0;)
        value_add(list, token_value(a, &a->tokens->v[i]));
    *ret = value_map();
    value_set(*ret, "tokens", list);
    return 0;
}

/* Finds a token by a unique prefix of its ID. */
static struct token_row *token_beginning(struct agent *a, const char *text, struct err *e)
{
    struct token_row *found = NULL;
    char id[2 * TOKEN_ID_BYTES + 1];
    size_t same = 0;
    for (size_t i = 0; i < a->tokens->n; i++) {
        if (strncmp(hex_encode(a->tokens->v[i].id, TOKEN_ID_BYTES, id), text, strlen(text)) != 0)
            continue;
        found = &a->tokens->v[i];
        same++;
    }
    if (same == 1)
        return found;
    if (same > 1)
        err_set(e, ERR_NOT_FOUND, what("several tokens begin with %.64s", text), NULL,
            fix("give more digits of the token's ID"));
    else
        err_set(e, ERR_NOT_FOUND, what("%s has no such join token", a->node),
            why("a join token is stored only on the node that created it"),
            offer(fix("check the ID, and the node that created the token"),
                action_call(NULL, "token.list", "node", a->node)));
    err_at(e, "/id");
    return NULL;
}

/* Also accepts a whole token, which is what an operator usually has. */
static struct token_row *token_named(struct agent *a, const char *text, struct err *e)
{
    struct token whole;
    struct token_row *found = NULL;
    if (token_parse(text, &whole, NULL) == 0) {
        found = token_find(a->tokens, whole.id);
        crypto_wipe(&whole, sizeof(whole));
    }
    return found ? found : token_beginning(a, text, e);
}

struct revoke { /* a revocation that is being committed */
    struct deferred_reply *deferred_reply;
    uint8_t id[TOKEN_ID_BYTES];
    struct value *result; /* NULL: only waits for the outcome of a redemption */
};

static const char *who_joined(
    const struct agent *a, const struct token_row *t, struct err_text *ret)
{
    return t->uses > 1 ? err_text_format(ret, "all %zu nodes that it admits have joined", t->uses)
                       : err_text_format(ret, "%s joined with it",
                             members_name(a->members, &t->used.v[0].node));
}

static void refuse_used(const struct agent *a, const struct token_row *t, struct err *e)
{
    const char *by = members_name(a->members, &t->used.v[0].node);
    struct err_text who;
    err_set(e, ERR_STALE, what("the token has already been used"), who_joined(a, t, &who),
        t->uses > 1 ? offer(fix("to revoke the access of a node, remove that node"),
                          action_list(KIND_NODE, NULL))
                    : offer(fix("to revoke the access of %s, remove that node", by),
                          action_list(KIND_NODE, NULL), member_action_remove(by)));
}

static void revoke_done(void *ctx, int result, const struct err *failed);

/* While a node is joining, the commit is empty and only waits for that one. */
static void revoke_commit(struct agent *a, struct token_row *t, struct revoke *r)
{
    struct store_batch b = {0};
    if (!t->redeeming) {
        struct token_row after = *t;
        after.revoked = true;
        batch_token(&b, &after, NULL);
        r->result = token_value(a, &after);
        crypto_wipe(&after, sizeof(after));
    }
    t->revoking = true; /* it admits no further node from now on */
    a->store->ops->commit(a->store, &b, revoke_done, r);
}

/* Commits complete in order, so any earlier redemption is decided. */
static void revoke_done(void *ctx, int result, const struct err *failed)
{
    struct revoke r = *(struct revoke *)ctx;
    struct agent *a = deferred_reply_agent(r.deferred_reply);
    struct token_row *t = token_find(a->tokens, r.id);
    struct err e = {0};
    if (result >= 0 && !r.result && t && !token_is_used_up(t) && !a->stopping && !a->closing) {
        revoke_commit(a, t, ctx);
        return;
    }
    free(ctx);
    if (t)
        t->revoking = false;
    if (result < 0)
        store_failed(result, failed, &e);
    else if (t && token_is_used_up(t))
        refuse_used(a, t, &e);
    else if (!r.result)
        err_set(&e, ERR_UNREACHABLE, what("kard is shutting down"),
            why("a node is joining with this token"),
            fix("when kard is running again, check whether the token was used"));
    else if (t)
        t->revoked = true;
    if (e.code == ERR_OK) {
        deferred_reply_done(r.deferred_reply, r.result);
        return;
    }
    value_free(r.result);
    deferred_reply_fail(r.deferred_reply, &e);
}

struct agent_task *agent_token_revoke(void *ctx, const char *id, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct err e = {0};
    struct token_row *t = agent_is_member(a, &e) < 0 ? NULL : token_named(a, id, &e);
    if (t && token_is_used_up(t))
        refuse_used(a, t, &e);
    if (!t || token_is_used_up(t))
        return sink_fail(sink, &e);
    struct revoke *r = MEM_NEW(struct revoke);
    r->deferred_reply = deferred_reply_new(a, sink);
    memcpy(r->id, t->id, sizeof(r->id));
    struct agent_task *task = deferred_reply_task(r->deferred_reply);
    deferred_reply_is_committed(r->deferred_reply);
    revoke_commit(a, t, r);
    return task;
}

/* --- redeeming -------------------------------------------------------------------------------- */

struct redeem { /* a join request, until it is decided */
    struct agent *agent;
    uint64_t number;
    struct join_request request;
    struct change *offer; /* of a preview */
};

static void redeem_refuse(struct agent *a, uint64_t number, const struct err *e)
{
    char text[JOIN_TEXT_MAX];
    int n = snprintf(text, sizeof(text), "%s%s%s", e->what, e->why[0] ? ": " : "", e->why);
    size_t len = n < 0 ? 0 : n < (int)sizeof(text) ? (size_t)n : sizeof(text) - 1;
    agent_log(a, LOG_NOTE, "join rejected: %s", text);
    agent_gossip_event(a, &(struct gossip_event){.type = GE_REDEEMED,
                              .number = number,
                              .code = -(int)e->code,
                              .bytes = (const uint8_t *)text,
                              .bytes_n = len});
}

static void redeem_grant(struct agent *a, uint64_t number, const change_id *admission)
{
    struct change *c = NULL;
    struct err e = {0};
    const struct history_row *row = history_find(a->history, admission);
    if (!row) {
        err_set(&e, ERR_INTERNAL, what("the admission is missing from the history"), NULL, NULL);
    } else if (history_load(a, row, &c, &e) == 0) {
        agent_gossip_event(
            a, &(struct gossip_event){.type = GE_REDEEMED, .number = number, .change = c});
        change_free(c);
        return;
    }
    redeem_refuse(a, number, &e);
}

static int token_usable(const struct agent *a, const struct token_row *t, struct err *e)
{
    const char *state = !t ? "unknown" : t->revoking ? "revoked" : token_state(t, clock_latest(a));
    struct err_text who;
    if (strcmp(state, "open") == 0)
        return 0;
    if (t && token_is_used_up(t))
        return err_set(
            e, ERR_DENIED, what("the token has already been used"), who_joined(a, t, &who), NULL);
    return err_set(e, ERR_DENIED, what("the token is %s", state), NULL, NULL);
}

static int redeem_draft(struct agent *a, struct draft *d, const struct redeem *r, struct err *e)
{
    struct member_record is = {.key = r->request.key, .session = r->request.session};
    const struct token_row *t = token_find(a->tokens, r->request.token);
    int code = token_usable(a, t, e);
    for (size_t i = 0; i < r->request.at_n; i++)
        is.at[is.at_n++] = r->request.at[i];
    if (is.at_n == 0 && r->request.from.ip.family) /* falls back to the source address */
        is.at[is.at_n++] = r->request.from;
    if (code == 0 && t)
        code = draft_admission(
            a, d, &is, r->request.session_signature, r->request.name, t->labels, e);
    return code < 0 ? code : version_gate_join(d->after, r->request.name, r->request.level, e);
}

static struct token_use use_by(const struct redeem *r)
{
    struct token_use u = {0};
    crypto_digest(u.node.b, ID_BYTES, r->request.key.b, sizeof(r->request.key.b));
    return u;
}

/* A joiner that asks again gets the same answer. false: it has not joined with this token. */
static bool redeem_again(const struct redeem *r)
{
    const struct token_row *t = token_find(r->agent->tokens, r->request.token);
    struct token_use asks = use_by(r);
    const struct token_use *had = t ? token_use_of(t, &asks.node) : NULL;
    if (had)
        redeem_grant(r->agent, r->number, &had->admission);
    return had != NULL;
}

/* The admission, and the use of the token, in one batch. */
static int redeem_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    const struct redeem *r = ctx;
    int code = redeem_draft(a, d, r, e);
    if (code < 0)
        return code;
    struct token_row *t = token_find(a->tokens, r->request.token);
    struct token_use u = use_by(r);
    u.admission = d->change->id;
    batch_token(b, t, &u);
    t->redeeming = true;
    return 0;
}

static void redeem_done(void *ctx, struct value *result)
{
    struct redeem *r = ctx;
    struct token_row *t = token_find(r->agent->tokens, r->request.token);
    struct token_use u = use_by(r);
    const char *text = value_get_text(result, "change");
    if (t)
        t->redeeming = false;
    if (t && text && hex_decode(text, u.admission.b, sizeof(u.admission.b)) == 0) {
        VEC_PUSH(&t->used, u);
        redeem_grant(r->agent, r->number, &u.admission);
    }
    value_free(result);
}

static void redeem_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct redeem *r = ctx;
    struct token_row *t = token_find(r->agent->tokens, r->request.token);
    (void)warnings;
    if (t)
        t->redeeming = false;
    if (errs->v[0].code == ERR_UNREACHABLE || !redeem_again(r))
        redeem_refuse(r->agent, r->number, &errs->v[0]);
}

/* --- previewing ------------------------------------------------------------------------------- */

/* Drafts the admission aside and leaves the job's own draft empty, so that nothing is committed. */
static int preview_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    struct redeem *r = ctx;
    struct token_row *t = token_find(a->tokens, r->request.token);
    (void)d, (void)b;
    if (t && t->previews >= TOKEN_PREVIEWS_MAX + t->uses - 1)
        return err_set(e, ERR_LIMIT, what("this token was used for %u dry runs", t->previews),
            why("the token is still valid for joining; further dry runs need a new token"), NULL);
    if (t)
        t->previews++;
    struct draft admission = {.change = change_new()};
    int code = redeem_draft(a, &admission, r, e);
    if (code == 0)
        code = join_offer_make(a, &admission, r->request.name, &r->offer, e);
    draft_done(&admission);
    return code;
}

static void preview_done(void *ctx, struct value *result)
{
    const struct redeem *r = ctx;
    char id[2 * TOKEN_ID_BYTES + 1], from[IP_TEXT];
    value_free(result);
    agent_log(r->agent, LOG_INFO, "token %s was used for a dry run of joining as %s, from %s",
        hex_encode(r->request.token, TOKEN_ID_BYTES, id), r->request.name,
        ip_format(&r->request.from.ip, from));
    agent_gossip_event(r->agent,
        &(struct gossip_event){.type = GE_REDEEMED, .number = r->number, .change = r->offer});
}

static void preview_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    const struct redeem *r = ctx;
    (void)warnings;
    redeem_refuse(r->agent, r->number, &errs->v[0]);
}

static void preview_free(void *ctx)
{
    struct redeem *r = ctx;
    change_free(r->offer);
    free(r);
}

void agent_token_redeem(struct agent *a, uint64_t number, const struct buf *request)
{
    struct redeem *r = MEM_NEW(struct redeem);
    r->agent = a;
    r->number = number;
    struct agent_sink sink = {
        .ctx = r, .event = sink_skips, .done = redeem_done, .fail = redeem_fail};
    if (join_request_decode(request->p, request->n, &r->request) < 0) {
        free(r);
        return;
    }
    if (r->request.preview) {
        sink.done = preview_done;
        sink.fail = preview_fail;
        job_make(a, preview_make, r, preview_free, &sink);
        return;
    }
    if (redeem_again(r)) {
        free(r);
        return;
    }
    job_make(a, redeem_make, r, free, &sink);
}

const struct component tokens_component = {
    .state_bytes = sizeof(struct tokens),
    .load = agent_token_load,
    .done = agent_token_done,
};
