/* published_state.c: states of this node's objects, spread to all; and what others say of theirs.
 *
 * {version, kinds, converged, pauses, hello, counts: {active: 3, …}, objects: [[id, state, since,
 * reason?]…], more, vnis: [4096…], lacp}: classes only, no counters and no rates, so that it
 * changes when something happened. Objects in trouble come first; what does not fit is counted in
 * `more` and asked of the node itself. `kinds`: those of objects that not every version knows.
 * `vnis`: converge/vnis.h; `lacp`: converge/lacp_ends.h; `ledger`: ledger/quorum.h; `store`:
 * compaction.h; `keeps_up`: catch_up.h; `tunnels`: intent/vni_report.h; `rolled_back`:
 * converge/rollback.h; `management`: converge/management.h; `bindings`: gossip/bindings.h.;
 * `alerts`: alert_hook.h; `guests`: converge/presence.h; `exits`: converge/exits.c. */
#include "agent/converge/published_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/alert_hook.h"
#include "agent/compaction.h"
#include "agent/converge/baseline.h"
#include "agent/converge/cabled_nics.h"
#include "agent/converge/exits.h"
#include "agent/converge/health.h"
#include "agent/converge/lacp_ends.h"
#include "agent/converge/management.h"
#include "agent/converge/presence.h"
#include "agent/converge/protection.h"
#include "agent/converge/published_objects.h"
#include "agent/converge/rollback.h"
#include "agent/converge/tunnel_pair.h"
#include "agent/converge/vni_reuse.h"
#include "agent/converge/vnis.h"
#include "agent/ledger/quorum.h"
#include "agent/members.h"
#include "agent/peers/protocol.h"
#include "agent/state.h"
#include "api/method.h"
#include "base/mem.h"
#include "gossip/bindings.h"
#include "intent/vni_report.h"
#include "schema/pack.h"

struct agent_fact {
    time_ms at;      /* when it is composed again; TIME_NEVER: it says what is so */
    struct buf said; /* what the others have, but for the time */
    struct published objects;
    bool keeps_up;       /* as it was said */
    uint64_t bindings;   /* bindings_counter, as it was said, … */
    time_ms bindings_at; /* … and when it may cause the next fact */
};

void agent_fact_make(struct agent *a)
{
    a->fact = PART_NEW(a, struct agent_fact);
    a->fact->at = TIME_NEVER;
    agent_vnis_make(a);
    agent_health_make(a);
}

enum { REMOVED_ROW_BYTES = 1900 }; /* one row of rollback_removed, with its reason */

enum { BINDINGS_FACT_MS = 1000 }; /* their version only repairs lost pushes */

enum { /* for objects: the rest is the head */
    FACT_ROOM = GOSSIP_FACT_MAX - 1024 - VNIS_BYTES - LACP_ENDS_BYTES - VNI_REPORT_BYTES -
                2 * BINDINGS_VERSION_BYTES_MAX - CABLES_FACT_BYTES
};

/* --- ours ------------------------------------------------------------------------------------- */

/* Versions before 0.4 read this, `confirms` and `pauses` instead of `level`. */
static struct value *kinds_known(void)
{
    struct value *list = value_list();
    for (int k = 0; k < KIND_COUNT; k++)
        if (schema_kinds[k].since.level > LEVEL_0_1)
            value_add(list, value_text(schema_kinds[k].name));
    return list;
}

static struct value *counts_value(const int64_t counts[OBJ_STATES])
{
    struct value *v = value_map();
    for (int s = 0; s < OBJ_STATES; s++)
        if (counts[s])
            value_set_int(v, object_state_text((enum object_state)s), counts[s]);
    return v;
}

/* NULL: this node has had no overlay with bindings. */
static struct value *bindings_value(const struct agent *a)
{
    char text[2 * BINDINGS_VERSION_BYTES_MAX + 1];
    struct buf b = BUF_INIT;
    bindings_version(gossip_bindings(a->gossip), &b);
    struct value *v = b.n ? value_text(hex_encode(b.p, b.n, text)) : NULL;
    buf_done(&b);
    return v;
}

/* When the version of the bindings is to be published; TIME_NEVER: it is, or will be. */
static time_ms bindings_due(const struct agent *a)
{
    bool news = a->gossip && bindings_counter(gossip_bindings(a->gossip)) != a->fact->bindings;
    return news ? a->fact->bindings_at : TIME_NEVER;
}

/* The pairs of a map without its head, which is one byte, or three from 16 pairs on. */
static void pairs_write(struct value *map, struct buf *ret)
{
    struct buf b = BUF_INIT;
    value_to_msgpack(map, &b);
    size_t head = map->n < 16 ? 1 : 3;
    buf_add(ret, b.p + head, b.n - head);
    buf_done(&b);
    value_free(map);
}

/* The one value of all this, whose keys are in order: the objects are written already. */
static void fact_write(struct agent *a, const struct published *p, struct buf *ret)
{
    struct value *before = value_map(), *after = value_map();
    value_set(before, "alerts", alert_hook_fact(a));
    value_set(before, "bindings", bindings_value(a));
    value_set(before, "cables", cabled_nics_fact(a));
    value_set_bool(before, "confirms", true); /* it puts unconfirmed changes back */
    value_set_bool(before, "converged", agent_is_converged(a));
    value_set(before, "counts", counts_value(p->counts));
    value_set(before, "exits", exits_fact(a));
    value_set(before, "guests", presence_fact(a));
    if (a->opt.hello)
        value_set_bool(before, "hello", true);
    value_set_bool(before, "keeps_up", a->fact->keeps_up);
    value_set(before, "kinds", kinds_known());
    value_set(before, "lacp", lacp_ends_value(lacp_ends_here(a)));
    value_set(before, "ledger", quorum_fact(a));
    value_set_int(before, "level", LEVEL_CURRENT);
    value_set_text(before, "management", management_moved(a));
    if (p->more)
        value_set_int(before, "more", p->more);
    value_set(before, "mtu", management_mtu_fact(a));
    value_set_bool(after, "pauses", true); /* it knows what paused_until means */
    value_set(after, "rolled_back", rollback_removed(a));
    value_set(after, "store", compaction_fact(a));
    value_set(after, "tunnels", vni_reuse_fact(a));
    value_set_text(after, "unprotected", protection_lacking(a));
    value_set_text(after, "version", a->opt.version);
    if (a->opt.frames)
        value_set_bool(after, "vlan_beacons", true);
    value_set(after, "vnis", agent_vnis_value(a));
    pack_map(ret, before->n + 1 + after->n);
    pairs_write(before, ret);
    pack_text(ret, "objects");
    pack_array(ret, p->n);
    buf_add(ret, p->bytes.p, p->bytes.n);
    pairs_write(after, ret);
}

void agent_fact_touch(struct agent *a)
{
    agent_health_touch(a);
    presence_touch(a);
    agent_fact_news(a);
}

void agent_fact_news(struct agent *a)
{
    published_forget(&a->fact->objects);
    agent_fact_again(a);
}

void agent_fact_object(struct agent *a, const object_id *id)
{
    agent_fact_objects(a, id, 1);
}

void agent_fact_objects(struct agent *a, const object_id *ids, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        const struct entry *x = intent_entry(a->intent, &ids[i]);
        if (x && x->revs_n && !schema_kinds[x->revs[0]->object->kind].is_managed) {
            published_moved(&a->fact->objects, &ids[i]);
            presence_touch_object(a, &ids[i]);
            agent_health_touch_object(a, &ids[i], x->revs[0]->object->kind);
        } else { /* a node, perhaps, whose name and labels say what stands on it */
            agent_fact_touch(a);
        }
    }
    agent_fact_again(a);
}

void agent_fact_state(struct agent *a, const object_id *id)
{
    published_moved(&a->fact->objects, id);
    agent_fact_again(a);
}

void agent_fact_rest(struct agent *a)
{
    agent_health_rest(a);
    presence_refresh(a);
    agent_fact_again(a);
}

/* Alone there is nobody to tell; the first who joins moves the intent, which asks again. A fact
 * that was published earlier is kept current, since a newcomer is given it at once. */
void agent_fact_again(struct agent *a)
{
    if (a->gossip && a->fact->at == TIME_NEVER &&
        (a->fact->said.n || members_count(a->members) > 1))
        a->fact->at = agent_now(a) + FACT_COALESCE_MS;
}

bool agent_fact_work(struct agent *a)
{
    if (agent_health_work(a))
        return true;
    bool keeps_up = a->gossip && gossip_keeps_up(a->gossip, agent_now(a));
    if (keeps_up != a->fact->keeps_up)
        agent_fact_again(a);
    if (bindings_due(a) <= agent_now(a)) {
        a->fact->bindings = bindings_counter(gossip_bindings(a->gossip));
        a->fact->bindings_at = agent_now(a) + BINDINGS_FACT_MS;
        agent_fact_again(a);
    }
    if (a->fact->at > agent_now(a))
        return false;
    a->fact->keeps_up = keeps_up;
    a->fact->at = TIME_NEVER;
    if (!a->gossip)
        return true;
    struct buf b = BUF_INIT;
    size_t removed = a->baseline->rolled_back ? ROLLBACK_REMOVED_MAX * REMOVED_ROW_BYTES : 0;
    size_t alerts = a->alert_hook->type ? ALERTS_FACT_BYTES : 0;
    published_compose(a, &a->fact->objects,
        FACT_ROOM - removed - alerts - presence_fact_bytes(a) - exits_fact_bytes(a));
    fact_write(a, &a->fact->objects, &b);
    bool same = b.n == a->fact->said.n && memcmp(b.p, a->fact->said.p, b.n) == 0;
    buf_done(&a->fact->said);
    a->fact->said = b;
    if (!same)
        agent_gossip_event(
            a, &(struct gossip_event){.type = GE_FACT, .bytes = b.p, .bytes_n = b.n});
    return true;
}

time_ms agent_fact_deadline(const struct agent *a)
{
    time_ms health = agent_health_deadline(a);
    time_ms at = bindings_due(a) < a->fact->at ? bindings_due(a) : a->fact->at;
    return health < at ? health : at;
}

void agent_fact_done(struct agent *a)
{
    agent_health_done(a);
    agent_vnis_done(a);
    published_done(&a->fact->objects);
    buf_done(&a->fact->said);
    a->fact->bindings = 0;
    a->fact->at = TIME_NEVER;
}

/* --- others' ---------------------------------------------------------------------------------- */

/* Entries are [id, state, since, reason?]; anything else is skipped: it is another's word. */
static const struct value *heard_object(struct heard_objects *objects, const object_id *id)
{
    const struct value *l = heard_objects_list(objects);
    const char *text = ID_TEXT(id);
    for (size_t i = 0; value_is(l, VALUE_LIST) && i < l->n; i++) {
        const struct value *x = l->v[i];
        if (value_is(x, VALUE_LIST) && x->n >= 3 && value_is(x->v[0], VALUE_TEXT) &&
            value_is(x->v[1], VALUE_TEXT) && value_is(x->v[2], VALUE_INT) &&
            strcmp(x->v[0]->s, text) == 0)
            return x;
    }
    return NULL;
}

struct value *member_object_status(const struct agent *a, const char *node, const object_id *id)
{
    const struct cluster_member *m = members_named(a->members, node);
    const struct value *x = m ? heard_object(m->objects, id) : NULL;
    if (!x)
        return NULL;
    struct value *v = value_map();
    value_set_text(v, "state", x->v[1]->s);
    if (x->n > 3 && value_is(x->v[3], VALUE_MAP))
        value_set(v, "reason", err_value_expand(x->v[3]));
    int64_t since_s = x->v[2]->i;
    value_set(v, "since", time_value(since_s > 0 && since_s <= UINT32_MAX ? since_s * 1000 : 0));
    return v;
}

/* Versions before 0.4 publish no level. Each is recognised by a member that it introduced. */
static enum feature_level level_of(const struct value *fact)
{
    int64_t level = value_get_int(fact, "level", LEVEL_NONE);
    if (level > LEVEL_NONE)
        return level < LEVEL_CURRENT ? (enum feature_level)level : LEVEL_CURRENT;
    return value_get(fact, "tunnels") ? LEVEL_0_3
           : value_get(fact, "kinds") ? LEVEL_0_2
                                      : LEVEL_0_1;
}

bool member_says_hello(const struct cluster_member *m, const object_id *overlay)
{
    static const enum object_state made[] = {
        OBJ_ACTIVE, OBJ_NO_CONNECTIVITY, OBJ_DEGRADED, OBJ_HELD, OBJ_CONTESTED};
    if (!value_get_bool(m->fact, "hello", false))
        return false;
    const struct value *x = heard_object(m->objects, overlay);
    for (size_t i = 0; x && i < ARRAY_LEN(made); i++)
        if (strcmp(x->v[1]->s, object_state_text(made[i])) == 0)
            return true;
    return !x && value_get(m->fact, "more"); /* it had no room to say so */
}

/* A state that is new to us is an event, as one of ours is. */
static void watch_heard(struct agent *a, const struct cluster_member *m, struct heard_objects *was)
{
    const struct value *l = heard_objects_list(m->objects);
    for (size_t i = 0; value_is(l, VALUE_LIST) && i < l->n; i++) {
        const struct value *x = l->v[i];
        object_id id;
        if (!value_is(x, VALUE_LIST) || x->n < 3 || !value_is(x->v[0], VALUE_TEXT) ||
            !value_is(x->v[1], VALUE_TEXT) || hex_decode(x->v[0]->s, id.b, sizeof(id.b)) < 0)
            continue;
        const struct object *o = intent_get(a->intent, &id);
        const struct value *before = heard_object(was, &id);
        if (o && !(before && strcmp(before->v[1]->s, x->v[1]->s) == 0))
            watch_object_at(a, o, m->name, x->v[1]->s, x->n > 3 ? x->v[3] : NULL);
    }
}

static void bindings_heard(struct agent *a, const node_id *from, const char *text)
{
    uint8_t version[BINDINGS_VERSION_BYTES_MAX];
    size_t n = text ? strlen(text) / 2 : 0;
    if (n > sizeof(version) || (n > 0 && hex_decode(text, version, n) < 0))
        n = 0;
    if (a->gossip)
        bindings_version_heard(gossip_bindings(a->gossip), from, version, n, agent_now(a));
}

void agent_fact_heard(struct agent *a, const node_id *from, const struct buf *bytes)
{
    struct cluster_member *m = members_find(a->members, from);
    struct value *v = NULL;
    struct buf rest = BUF_INIT;
    if (!m || ID_EQ(from, &a->identity.self))
        return;
    struct heard_objects *objects = heard_objects_take(bytes, &rest);
    bool good = rest.n == 0 ||
                (value_from_msgpack(rest.p, rest.n, &v, NULL) == 0 && v->type == VALUE_MAP);
    buf_done(&rest);
    if (!good) {
        value_free(v);
        heard_objects_free(objects);
        return;
    }
    struct value *was = m->fact;
    struct heard_objects *objects_were = m->objects;
    m->fact = v;
    m->level = v ? level_of(v) : m->level;
    quorum_fact_heard(m);
    m->objects = objects;
    if (objects && watch_wants_objects(a))
        watch_heard(a, m, objects_were);
    agent_vnis_heard(a, was, v);
    bindings_heard(a, from, value_get_text(v, "bindings"));
    vni_reuse_member(a, m);
    alert_hook_heard(a, m);
    if (!value_equal(value_get(was, "guests"), value_get(v, "guests")))
        presence_refresh(a);
    if (!value_equal(value_get(was, "exits"), value_get(v, "exits")))
        exits_refresh(a);
    value_free(was);
    heard_objects_free(objects_were);
}

static const char *const member_texts[MEMBER_STATES] = {
    [MEMBER_UNKNOWN] = "unknown",
    [MEMBER_ALIVE] = "alive",
    [MEMBER_SUSPECT] = "suspect",
    [MEMBER_DEAD] = "unreachable",
    [MEMBER_LEFT] = "stopped",
};

const char *member_state_text(enum member_state s)
{
    return member_texts[s];
}

void agent_member_moved(struct agent *a, const node_id *id, enum member_state state)
{
    struct cluster_member *m = members_find(a->members, id);
    if (!m || m->state == state)
        return;
    bool reached = member_is_reached(m);
    m->state = state;
    if (reached != member_is_reached(m))
        m->moved_at = agent_now(a);
    a->jobs_look = true;         /* what waits for it perhaps waits in vain now */
    if (state != MEMBER_SUSPECT) /* which is a question, not news */
        agent_log(a, state == MEMBER_ALIVE ? LOG_INFO : LOG_NOTE, "%s is %s",
            m->name[0] ? m->name : "a node", member_state_text(state));
    watch_member(a, m->name, member_state_text(state));
    vni_reuse_member(a, m);
    presence_refresh(a);
    exits_refresh(a);
    if (state != MEMBER_SUSPECT || !reached)
        tunnel_pair_member(a, id);
}
