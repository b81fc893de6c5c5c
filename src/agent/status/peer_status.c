/* peer_status.c: see status/peer_status.h. */
#include "agent/status/peer_status.h"

#include "agent/cluster/quorum.h"
#include "agent/requests/watch.h"
#include "base/mem.h"
#include "gossip/bindings/bindings.h"
#include "schema/err_value.h"

/* Entries are [id, state, since, reason?]. They are untrusted; malformed ones are skipped. */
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
    return !x && value_get(m->fact, "more"); /* its list of objects was truncated */
}

/* Sends a watch event for each of the member's objects whose state has changed. */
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
    bindings_heard(a, from, value_get_text(v, "bindings"));
    components_notify(a, (struct delta){INPUT_PEER_STATUS, .member = m, .status_before = was});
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
    if (state != MEMBER_SUSPECT) /* a suspicion is unconfirmed */
        agent_log(a, state == MEMBER_ALIVE ? LOG_INFO : LOG_NOTE, "%s is %s",
            m->name[0] ? m->name : "a node", member_state_text(state));
    watch_member(a, m->name, member_state_text(state));
    components_notify(a, (struct delta){INPUT_MEMBER, .member = m, .was_reached = reached});
}

bool peer_status_changed(const struct delta *d, const char *key)
{
    return !value_equal(value_get(d->status_before, key), value_get(d->member->fact, key));
}
