/* members.c: who has ever been a member, with its key, and who is one now.
 *
 * Owns the table that the protocol reads through its view. A node object may be written by any
 * member, so a session key counts only with the signature of the node's own identity, and the last
 * good one is kept. */
#include "agent/cluster/members.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "gossip/session/join.h"

static void member_free(struct cluster_member *m)
{
    value_free(m->fact);
    value_free(m->lists);
    heard_objects_free(m->objects);
    free(m->let_in.v);
    free(m);
}

void members_done(struct members *l)
{
    for (size_t i = 0; i < l->n; i++)
        member_free(l->v[i]);
    free(l->v);
    map_done(&l->by_id);
    map_done(&l->by_object);
    map_done(&l->made);
    *l = (struct members){0};
}

struct cluster_member *members_find(const struct members *l, const node_id *id)
{
    return map_get(&l->by_id, id->b, sizeof(id->b));
}

/* NULL when there is no room: beyond the protocol's own limit nobody is let in. */
static struct cluster_member *members_add(struct members *l, const struct key_public *key)
{
    node_id id;
    crypto_digest(id.b, sizeof(id.b), key->b, sizeof(key->b));
    struct cluster_member *m = members_find(l, &id);
    if (m || l->n >= GOSSIP_MEMBERS_MAX)
        return m;
    m = MEM_NEW(struct cluster_member);
    m->is.id = id;
    m->is.key = *key;
    VEC_PUSH(l, m);
    map_set(&l->by_id, id.b, sizeof(id.b), m);
    return m;
}

struct cluster_member *members_of_object(const struct members *l, const object_id *object)
{
    return map_get(&l->by_object, object->b, sizeof(object->b));
}

static void let_in(
    struct members *l, struct cluster_member *m, const struct change *c, const struct op *op)
{
    struct admission x = {c->origin, c->stream, c->seq, op->object->id};
    if (memcmp(op->rev.b, x.object.b, ID_BYTES) != 0)
        return; /* an edit */
    if (members_of_object(l, &x.object))
        return;
    VEC_PUSH(&m->let_in, x);
    m->founder = memcmp(m->is.id.b, c->cluster.b, sizeof(m->is.id.b)) == 0;
    map_set(&l->by_object, x.object.b, sizeof(x.object.b), m);
}

static int word_cmp(const struct word *a, const struct word *b)
{
    if (a->own != b->own)
        return a->own ? 1 : -1;
    if (a->hlc != b->hlc)
        return a->hlc > b->hlc ? 1 : -1;
    return ID_CMP(&a->change, &b->change);
}

/* Where it is reached, and by which key: a good key only, and the member's own word first. */
static void member_hears(
    struct cluster_member *m, const struct change *c, const struct member_record *r)
{
    struct word w = {ID_EQ(&c->origin, &m->is.id), c->hlc, c->id};
    if (ID_IS_ZERO(&r->session) || (!ID_IS_ZERO(&m->word.change) && word_cmp(&w, &m->word) <= 0))
        return;
    m->word = w;
    m->is.session = r->session;
    memcpy(m->is.at, r->at, sizeof(m->is.at));
    m->is.at_n = r->at_n;
}

static uintptr_t made_by(const struct members *l, const node_id *by)
{
    return (uintptr_t)map_get(&l->made, by->b, sizeof(by->b));
}

bool members_may_let_in(const struct members *l, const node_id *by, const cluster_id *cluster)
{
    bool founder = memcmp(by->b, cluster->b, sizeof(by->b)) == 0;
    return l->n < GOSSIP_MEMBERS_MAX && (founder || made_by(l, by) < MEMBERS_BY_ONE_MAX);
}

/* The member that a change speaks of. NULL: it is a new one, and there is no room for it. */
static struct cluster_member *member_noted(
    struct members *l, const struct change *c, const struct member_record *r)
{
    struct cluster_member *m = members_find(l, &r->id);
    if (m || !members_may_let_in(l, &c->origin, &c->cluster))
        return m;
    map_set(&l->made, c->origin.b, sizeof(c->origin.b), (void *)(made_by(l, &c->origin) + 1));
    return members_add(l, &r->key);
}

bool members_note(struct members *l, const struct change *c)
{
    bool concerns = false;
    for (size_t i = 0; i < c->ops_n; i++) {
        const struct object *o = c->ops[i].object;
        struct member_record r;
        concerns |= o->kind == KIND_NODE || members_of_object(l, &o->id);
        if (o->kind != KIND_NODE || c->ops[i].type != OP_PUT || !member_from_spec(o->spec, &r))
            continue;
        struct cluster_member *m = member_noted(l, c, &r);
        if (!m)
            continue;
        let_in(l, m, c, &c->ops[i]);
        member_hears(m, c, &r);
        if (!m->named)
            snprintf(m->name, sizeof(m->name), "%s", o->name);
        m->is.introduced = false;
        m->seen = true;
    }
    return concerns;
}

struct cluster_member *members_tell(
    struct members *l, const struct member_record *r, const char *name)
{
    struct cluster_member *m = members_add(l, &r->key);
    if (!m || m->seen)
        return m;
    node_id id = m->is.id;
    m->is = *r;
    m->is.id = id;
    snprintf(m->name, sizeof(m->name), "%s", name);
    return m;
}

static size_t introduced_by(const struct members *l, const node_id *by)
{
    size_t n = 0;
    for (size_t i = 0; i < l->n; i++)
        n += l->v[i]->is.introduced && l->v[i]->let_in.n && ID_EQ(&l->v[i]->let_in.v[0].by, by);
    return n;
}

bool members_introduce(struct members *l, const struct change *c)
{
    bool added = false;
    for (size_t i = 0; i < c->ops_n; i++) {
        const struct object *o = c->ops[i].object;
        struct member_record r;
        if (o->kind != KIND_NODE || c->ops[i].type != OP_PUT || !member_from_spec(o->spec, &r) ||
            members_find(l, &r.id) || ID_CMP(&c->ops[i].rev, &o->id) != 0 ||
            introduced_by(l, &c->origin) == INTRODUCED_BY_ONE_MAX)
            continue;
        struct cluster_member *m = members_add(l, &r.key);
        if (!m)
            continue;
        m->is = r;
        m->is.introduced = true;
        let_in(l, m, c, &c->ops[i]);
        snprintf(m->name, sizeof(m->name), "%s", o->name);
        added = true;
    }
    return added;
}

struct cluster_member *members_each_introduced(const struct members *l, size_t *cursor)
{
    while (*cursor < l->n) {
        struct cluster_member *m = l->v[(*cursor)++];
        if (m->is.introduced && !m->is.removed)
            return m;
    }
    return NULL;
}

/* A removal that is not decided yet locks its node out already. */
static bool is_leaving(const struct entry *entry)
{
    for (size_t i = 0; i < entry->revs_n; i++)
        if (entry->revs[i]->type == OP_DELETE && entry->revs[i]->standing == CHANGE_PENDING)
            return true;
    return false;
}

/* --- who was let in --------------------------------------------------------------------------- */

/* The slot by which an admission does not count, because it removed who made it. 0: none. */
static uint64_t admission_cut(
    const struct ledger *g, const struct slot *more, const struct admission *x)
{
    const struct removal *r = ledger_removal_of(g, &x->by);
    if (r)
        return x->seq > removal_limit(r, x->stream) ? ledger_removed_by(g, &x->by) : 0;
    for (size_t i = 0; more && i < more->removals.n; i++)
        if (ID_EQ(&more->removals.v[i].node, &x->by) &&
            x->seq > removal_limit(&more->removals.v[i], x->stream))
            return more->number;
    return 0;
}

/* By an admission that counts, of somebody who is in. */
static bool is_let_in(const struct members *l, const struct ledger *g, const struct slot *more,
    const struct cluster_member *m)
{
    for (size_t i = 0; i < m->let_in.n; i++) {
        const struct admission *x = &m->let_in.v[i];
        const struct cluster_member *by = members_find(l, &x->by);
        if ((!by || by->in) && !admission_cut(g, more, x))
            return true;
    }
    return m->founder || m->let_in.n == 0; /* told of when we joined */
}

static uint64_t slot_why(const struct members *l, const struct ledger *g, const struct slot *more,
    const struct cluster_member *m)
{
    uint64_t slot = 0;
    for (size_t i = 0; i < m->let_in.n && !slot; i++) {
        const struct cluster_member *by = members_find(l, &m->let_in.v[i].by);
        slot = admission_cut(g, more, &m->let_in.v[i]);
        slot = slot || !by ? slot : by->left_out;
    }
    return slot;
}

/* From who is in to whom they let in, then from who was removed to whom that leaves out: by the
 * ledger and the changes that count alone, so that all nodes find the same. */
static void members_judge(const struct members *l, const struct ledger *g, const struct slot *more)
{
    size_t none = 0;
    node_id removed;
    bool all = !ledger_removed_each(g, &none, &removed) && (!more || !more->removals.n);
    for (size_t i = 0; i < l->n; i++) {
        l->v[i]->in = all;
        l->v[i]->left_out = 0;
    }
    for (bool more_in = !all; more_in;) {
        more_in = false;
        for (size_t i = 0; i < l->n; i++)
            if (!l->v[i]->in && is_let_in(l, g, more, l->v[i]))
                more_in = l->v[i]->in = true;
    }
    for (bool more_out = !all; more_out;) {
        more_out = false;
        for (size_t i = 0; i < l->n; i++) {
            struct cluster_member *m = l->v[i];
            if (m->in || m->left_out)
                continue;
            m->left_out = slot_why(l, g, more, m);
            more_out |= m->left_out != 0;
        }
    }
}

uint64_t members_left_out(const struct members *l, const struct ledger *ledger,
    const struct slot *more, const node_id *id)
{
    const struct cluster_member *m = members_find(l, id);
    members_judge(l, ledger, more);
    return m ? m->left_out : 0;
}

bool members_leave_out(const struct members *l, struct ledger *ledger, const node_id *self)
{
    bool news = false;
    members_judge(l, ledger, NULL);
    for (size_t i = 0; i < l->n; i++) {
        const struct cluster_member *m = l->v[i];
        if (m->seen && !ID_EQ(&m->is.id, self))
            news |= ledger_leave_out(ledger, &m->is.id, m->left_out);
    }
    return news;
}

/* --- who is a member now ---------------------------------------------------------------------- */

/* The node object is the one that names the node's key. Where somebody has spoilt that, it is still
 * the object that let the node in. */
static void member_refresh(struct cluster_member *m, const struct intent *in,
    const struct ledger *ledger, const cluster_id *cluster)
{
    bool decides = ledger_is_acceptor(ledger, cluster, &m->is.id);
    const struct object *o = intent_node(in, ID_TEXT(&m->is.id));
    const struct entry *entry = o             ? intent_entry(in, &o->id)
                                : m->let_in.n ? intent_entry(in, &m->let_in.v[0].object)
                                              : NULL;
    uint64_t slot = ledger_removed_by(ledger, &m->is.id);
    m->is.slot = decides ? 0 : slot ? slot : m->left_out;
    m->leaving = !entry || is_leaving(entry);
    /* An acceptor is not locked out early: its vote may be needed for its own removal. */
    m->is.removed = !decides && (m->is.slot || m->leaving);
    /* A former member keeps the name of its removal, in whatever order its changes arrived. */
    const struct revision *last = !o && entry && entry->revs_n ? entry->revs[0] : NULL;
    if (last && last->type == OP_DELETE && schema_node_name_valid(last->object->name))
        o = last->object;
    if (!o)
        return;
    m->named = true;
    snprintf(m->name, sizeof(m->name), "%s", o->name);
}

void members_refresh(struct members *l, const struct intent *in, const struct ledger *ledger,
    const cluster_id *cluster)
{
    members_judge(l, ledger, NULL);
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i]->seen)
            member_refresh(l->v[i], in, ledger, cluster);
}

struct cluster_member *members_named(const struct members *l, const char *name)
{
    for (size_t i = 0; i < l->n; i++)
        if (!l->v[i]->is.removed && strcmp(l->v[i]->name, name) == 0)
            return l->v[i];
    return NULL;
}

const struct value *member_published(const struct cluster_member *m, const char *key)
{
    const struct value *v = value_get(m->fact, key);
    return v ? v : value_get(m->lists, key);
}

bool member_is_reached(const struct cluster_member *m)
{
    return m && !m->is.removed && (m->state == MEMBER_ALIVE || m->state == MEMBER_SUSPECT);
}

bool member_lacks_level(const struct cluster_member *m, enum feature_level level)
{
    return m && !m->is.removed && m->level != LEVEL_NONE && m->level < level;
}

bool members_have_level(const struct members *l, enum feature_level level)
{
    for (size_t i = 0; i < l->n; i++)
        if (member_lacks_level(l->v[i], level))
            return false;
    return true;
}

size_t members_count(const struct members *l)
{
    size_t n = 0;
    for (size_t i = 0; i < l->n; i++)
        n += !l->v[i]->is.removed;
    return n;
}

const char *members_name(const struct members *l, const node_id *id)
{
    const struct cluster_member *m = members_find(l, id);
    return m && m->name[0] ? m->name : "?";
}

/* --- a node object's fields ------------------------------------------------------------------- */

struct session_field { /* as it stands in the object, in hexadecimal */
    struct dh_public key;
    uint8_t signature[SIGNATURE_BYTES];
};

void member_to_spec(
    const struct member_record *r, const uint8_t signature[SIGNATURE_BYTES], struct value *spec)
{
    struct session_field s = {.key = r->session};
    char text[2 * sizeof(s) + 1], at[IP_PORT_TEXT];
    memcpy(s.signature, signature, sizeof(s.signature));
    struct value *addresses = r->at_n ? value_list() : NULL;
    for (size_t i = 0; i < r->at_n; i++)
        value_add(
            addresses, value_text(ip_port_format(&r->at[i].ip, r->at[i].port, GOSSIP_PORT, at)));
    value_set_text(spec, "key", ID_TEXT(&r->key));
    value_set_text(spec, "session", hex_encode((const uint8_t *)&s, sizeof(s), text));
    value_set(spec, "addresses", addresses);
}

bool member_from_spec(const struct value *spec, struct member_record *ret)
{
    struct member_record r = {0};
    struct session_field s;
    const char *key = value_get_text(spec, "key"), *session = value_get_text(spec, "session");
    const struct value *at = value_get(spec, "addresses");
    if (!key || hex_decode(key, r.key.b, sizeof(r.key.b)) < 0)
        return false;
    crypto_digest(r.id.b, sizeof(r.id.b), r.key.b, sizeof(r.key.b));
    if (session && hex_decode(session, (uint8_t *)&s, sizeof(s)) == 0 &&
        session_key_verify(&r.key, &s.key, s.signature))
        r.session = s.key;
    for (size_t i = 0; value_is(at, VALUE_LIST) && i < at->n && r.at_n < MEMBER_ENDPOINTS_MAX;
         i++) {
        struct endpoint *e = &r.at[r.at_n];
        if (value_is(at->v[i], VALUE_TEXT) &&
            ip_port_parse(at->v[i]->s, GOSSIP_PORT, &e->ip, &e->port) == 0)
            r.at_n++;
    }
    *ret = r;
    return true;
}
