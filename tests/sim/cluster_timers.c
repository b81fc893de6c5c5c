/* cluster_timers.c: changes with a confirmation timer among all faults, and what must hold of them
 * after healing. A change that creates the switch "tN" is the only one that names it. */
#include "agent/cluster/change_log.h"
#include "agent/cluster/confirmation.h"
#include "agent/cluster/quorum.h"
#include "cluster_steps.h"

enum { ANSWER_MS = 8000, TIMER_S_MAX = 30, EXPIRY_MS = 180000, GRANT_MS = 60000 };

const char *const timer_event_names[TIMER_EVENTS] = {"confirmed", "rolled back",
    "rolled back by an untouched node", "refused a rollback by the ledger",
    "confirmed and rolled back late", "waiting while a node joined",
    "waiting while their node left", "waiting while their node was removed"};
unsigned timer_events[TIMER_EVENTS];

static unsigned below(struct cluster *c, unsigned n)
{
    return (unsigned)rng_below(&c->dice, n);
}

static struct cnode *any_member(struct cluster *c)
{
    struct cnode *n = &c->node[below(c, c->net.n)];
    return n->member && !n->dead ? n : NULL;
}

static void isolate(struct cnode *n)
{
    cluster_say(n->c, "  %s is cut off", n->name);
    for (unsigned i = 0; i < n->c->net.n; i++)
        net_cut(&n->c->net, i, n->i, i != n->i);
}

/* --- steps ------------------------------------------------------------------------------------ */

/* `more`: further documents, each after a comma. NULL: refused, or not answered. */
static struct timer *timer_start(struct cnode *n, const char *nodes, const char *more)
{
    struct cluster *c = n->c;
    struct timer t = {.number = c->timers_made++, .everywhere = strcmp(nodes, "all") == 0};
    struct ccall k;
    c->provisional = true;
    ccall_begin(&k, n, "change.apply",
        "{'yes':true,'wait':false,'force':true,'confirm_s':%u,'docs':[{'kind':'switch',"
        "'name':'t%u','nodes':'%s'}%s]}",
        5 + below(c, TIMER_S_MAX - 5), t.number, nodes, more);
    const char *id = value_get_text(ccall_wait(&k, ANSWER_MS), "change");
    bool made = id && hex_decode(id, t.change.b, sizeof(t.change.b)) == 0;
    cluster_say(c, "  %s creates t%u on %s%s with a timer: %.8s", n->name, t.number, nodes, more,
        made ? id : ccall_code(&k));
    ccall_end(&k);
    if (made)
        VEC_PUSH(&c->timed, t);
    return made ? &c->timed.v[c->timed.n - 1] : NULL;
}

static bool timer_answer(struct cnode *n, struct timer *t, const char *how)
{
    struct ccall k;
    t->rolled_back |= strstr(how, "put-back") != NULL;
    ccall_begin(&k, n, "change.confirm", "{'change':'%s'%s}", ID_TEXT(&t->change), how);
    const struct value *result = ccall_wait(&k, ANSWER_MS);
    const char *id = value_get_text(result, "change");
    cluster_say(n->c, "  %s confirms t%u%s: %.12s", n->name, t->number, how,
        result ? "done" : ccall_code(&k));
    if (id && !how[0])
        t->kept = hex_decode(id, t->keep.b, sizeof(t->keep.b)) == 0;
    ccall_end(&k);
    return result != NULL;
}

/* The objects are those that the other steps edit, too. */
void timers_step_change(struct cluster *c)
{
    static const char *const edits[][2] = {
        {",{'kind':'switch','nodes':'all','spec':{'ageing_s':777},'name':'lan", "'}"},
        {",{'op':'delete','kind':'switch','name':'lan", "'}"},
        {",{'op':'delete','kind':'overlay','name':'ov", "'}"},
        {",{'kind':'overlay','nodes':'all','spec':{'underlay':'eth2'},'name':'ov", "'}"},
    };
    struct cnode *n = any_member(c);
    unsigned how = below(c, ARRAY_LEN(edits) + 2);
    char more[200] = "";
    if (n == NULL)
        return;
    if (how < ARRAY_LEN(edits))
        snprintf(more, sizeof(more), "%s%u%s", edits[how][0], below(c, 4), edits[how][1]);
    if (timer_start(n, more[0] || below(c, 3) == 0 ? "all" : n->name, more) && below(c, 4) == 0) {
        cluster_run_ms(c, 300);
        cluster_say(c, "  %s dies", n->name);
        cnode_crash(n);
    }
}

void timers_step_answer(struct cluster *c)
{
    static const char *const how[] = {
        "", "", "", ",'force':true", ",'action':'put-back'", ",'action':'prolong','for_s':5"};
    struct cnode *n = any_member(c);
    if (n && c->timed.n)
        timer_answer(n, &c->timed.v[c->timed.n - 1], how[below(c, ARRAY_LEN(how))]);
}

void timers_step_expire(struct cluster *c)
{
    cluster_run_ms(c, 5000 + below(c, TIMER_S_MAX * 1000));
}

/* Both sides of a split delete a switch, and the majority reuses its name. */
void timers_step_name_taken(struct cluster *c)
{
    struct cnode *n = any_member(c), *other = any_member(c);
    unsigned name = c->timers_made;
    char more[100];
    if (n == NULL || other == NULL || n == other)
        return;
    life_apply(other, "{'kind':'switch','name':'old%u','nodes':'all'}", name);
    cluster_run_ms(c, 1000);
    isolate(n);
    cluster_run_ms(c, 8000);
    snprintf(more, sizeof(more), ",{'op':'delete','kind':'switch','name':'old%u'}", name);
    timer_start(n, "all", more);
    life_apply(other, "{'op':'delete','kind':'switch','name':'old%u'}", name);
    cluster_run_ms(c, 1000);
    life_apply(other, "{'kind':'switch','name':'old%u','nodes':'all'}", name);
    timers_step_expire(c);
}

/* A backup is taken during the countdown, and restored while the node is cut off. */
void timers_step_restore(struct cluster *c)
{
    struct cnode *n = any_member(c), *at = any_member(c);
    if (n == NULL || at == NULL || n->i == 0 || !backup_is_safe(c))
        return;
    struct timer *t = timer_start(at, "all", "");
    cluster_run_ms(c, 500);
    backup_take(n);
    if (t && below(c, 4))
        timer_answer(at, t, "");
    if (!backup_is_safe(c))
        return;
    n->t.restored = below(c, 2);
    cluster_say(c, "  %s is restored%s", n->name, n->t.restored ? " with --restored" : "");
    isolate(n);
    backup_force_back(n);
    n->t.restored = false;
    timers_step_expire(c);
    net_heal(&c->net); /* a restore that no member notices is outside the guarantee */
    cluster_run_ms(c, 5000);
}

static unsigned members_of(const struct cluster *c)
{
    unsigned members = 0;
    for (unsigned i = 0; i < c->net.n; i++)
        members += c->node[i].member;
    return members;
}

/* A node joins, or the one that counts down goes. The checks need n1, and three members. */
void timers_step_membership(struct cluster *c)
{
    struct cnode *n = any_member(c), *other = &c->node[below(c, c->net.n)];
    bool joins = !other->member;
    if (n == NULL || n == other || other->dead || (!joins && (n->i == 0 || members_of(c) <= 3)))
        return;
    if (!timer_start(n, below(c, 2) ? "all" : n->name, ""))
        return;
    if (joins) {
        timer_events[TIMER_JOIN] += life_join(other, n, ANSWER_MS);
    } else if (below(c, 2)) {
        life_leave(n, false, ANSWER_MS);
        timer_events[TIMER_LEAVE] += !n->member;
    } else {
        life_remove(other, n);
        timer_events[TIMER_REMOVAL] += n->gone;
    }
}

/* --- after healing ---------------------------------------------------------------------------- */

static void copy_member(struct value *to, const struct value *from, const char *key)
{
    if (value_get(from, key))
        value_set(to, key, value_clone(value_get(from, key)));
}

/* Each node lists itself first, so the entries go into a map, by their id and node. */
static void copy_entries(struct value *to, const struct value *from, const char *list)
{
    static const char *const keys[] = {"name", "member", "state", "decides", "objects"};
    const struct value *l = value_get(from, list);
    for (size_t i = 0; l && i < l->n; i++) {
        const char *node = value_get_text(l->v[i], "node");
        struct value *x = value_set(to,
            what("%s %s %s", list, value_get_text(l->v[i], "id"), node ? node : ""), value_map());
        for (size_t k = 0; k < ARRAY_LEN(keys); k++)
            copy_member(x, l->v[i], keys[k]);
    }
}

/* What status says of the whole cluster, and how each timer ended. The caller's. */
static struct value *summary(struct cnode *n)
{
    const struct agent *a = n->t.agent;
    struct value *ret = value_map(), *states = value_set(ret, "timers", value_list());
    struct ccall k;
    ccall_begin(&k, n, "status", "{}");
    const struct value *v = ccall_wait(&k, ANSWER_MS);
    copy_member(ret, v, "converged");
    copy_member(ret, v, "objects");
    copy_member(ret, value_get(v, "last_change"), "change");
    copy_member(ret, value_get(v, "ledger"), "acceptors");
    copy_entries(ret, v, "nodes");
    copy_entries(ret, v, "not_active");
    bool waits = !v || value_get(v, "confirm");
    ccall_end(&k);
    for (size_t i = 0; i < n->c->timed.n; i++) {
        const struct confirmation *x = confirmation_find(a, &n->c->timed.v[i].change);
        value_add(states, value_int(confirmation_state(a, x)));
        waits |= x && confirmation_needs_reapply(a, x);
    }
    value_set_bool(ret, "waits", waits);
    return ret;
}

static bool fail_differs(struct cnode *n, const struct value *first, const struct value *own)
{
    struct buf texts[2] = {BUF_INIT, BUF_INIT};
    value_to_json(first, 0, &texts[0]);
    value_to_json(own, 0, &texts[1]);
    cluster_fail(n->c, "status differs:\n  n1: %s\n  %s: %s", buf_cstr(&texts[0]), n->name,
        buf_cstr(&texts[1]));
    buf_done(&texts[0]);
    buf_done(&texts[1]);
    return false;
}

static bool check_status(struct cluster *c)
{
    struct value *first = summary(&c->node[0]);
    bool good = !value_get_bool(first, "waits", true) || cluster_fail(c, "a change still waits");
    for (struct cnode *n = c->node + 1; good && n < c->node + c->net.n; n++) {
        struct value *own = n->member && !n->dead ? summary(n) : NULL;
        good = !own || value_equal(first, own) || fail_differs(n, first, own);
        value_free(own);
    }
    value_free(first);
    return good;
}

static bool counts(const struct agent *a, const change_id *id)
{
    const struct history_row *row = history_find(a->history, id);
    return row && row->seq <= ledger_stream_limit(a->ledger, &row->origin, row->stream);
}

/* Judged by the kernel of n1, which is never removed. */
static void check_outcome(struct cluster *c, const struct timer *t)
{
    const struct agent *a = c->node[0].t.agent;
    const struct confirmation *x = confirmation_find(a, &t->change);
    enum confirm_state state = confirmation_state(a, x);
    char name[16];
    if (state == CONFIRM_VOID)
        return;
    snprintf(name, sizeof(name), "t%u", t->number);
    bool exists = intent_find(a->intent, KIND_SWITCH, name, NULL, NULL) != NULL;
    bool runs = netstate_link(kernel_fake_state(c->node[0].t.kernel), name) != NULL;
    bool all_asked = value_get(x->request, "away")->n == 0;
    if (state == CONFIRM_PUT_BACK && (exists || runs))
        cluster_fail(c, "%s is rolled back, and still there", name);
    if (state == CONFIRM_CONFIRMED && t->everywhere && !runs)
        cluster_fail(c, "%s is confirmed, and gone", name);
    if (state != CONFIRM_CONFIRMED && t->kept && counts(a, &t->keep) && all_asked &&
        !t->rolled_back)
        cluster_fail(c, "the confirmation of %s was acknowledged, and is undone", name);

    const struct confirm_step *back = confirmation_step(a, x, CONFIRM_BACK);
    timer_events[state == CONFIRM_CONFIRMED ? TIMER_CONFIRMED : TIMER_ROLLED_BACK]++;
    timer_events[TIMER_BY_UNTOUCHED] += back && back->expired &&
                                        confirmation_place(x, "nodes", &back->origin) < 0;
    timer_events[TIMER_REFUSED] += confirmation_refusals(a, x) > 0;
    timer_events[TIMER_OVERRIDDEN] += back && state == CONFIRM_CONFIRMED;
}

/* A switch on all nodes needs its name from the ledger. */
static void check_grants(struct cnode *at, unsigned number, const char *down)
{
    struct cluster *c = at->c;
    struct ccall k;
    char name[16];
    snprintf(name, sizeof(name), "granted%u", number);
    ccall_begin(&k, at, "change.apply",
        "{'yes':true,'wait':false,'force':true,'docs':[{'kind':'switch','name':'%s',"
        "'nodes':'all'}]}",
        name);
    if (!ccall_wait(&k, GRANT_MS))
        cluster_fail(c, "%s refuses a change while %s is down: %s", at->name, down, ccall_code(&k));
    ccall_end(&k);
    for (time_ms t = 0; !ledger_claim_owner(at->t.agent->ledger, CLAIM_NAME, name); t += 100) {
        if (t >= GRANT_MS || c->failure[0]) {
            cluster_fail(c, "nothing is granted to %s while %s is down", at->name, down);
            return;
        }
        cluster_run_ms(c, 100);
    }
}

static struct cnode *next_member(struct cluster *c, const struct cnode *after)
{
    struct cnode *n = &c->node[(after->i + 1) % c->net.n];
    while (!n->member)
        n = &c->node[(n->i + 1) % c->net.n];
    return n;
}

/* Each member is asked once, and each is down once. Of two nodes only one votes. */
static void check_any_one_down(struct cluster *c)
{
    if (members_of(c) < 3)
        return;
    cluster_run_ms(c, ACCEPTOR_STEADY_MS + 2000);
    for (struct cnode *n = c->node; n < c->node + c->net.n && !c->failure[0]; n++) {
        if (!n->member)
            continue;
        cluster_say(c, "%s is down", n->name);
        cnode_crash(n);
        check_grants(next_member(c, n), n->i, n->name);
        cnode_restart(n);
        cluster_run_ms(c, 3000);
    }
}

void timers_end(struct cluster *c)
{
    bool good = false;
    cluster_run_ms(c, 5000);
    for (time_ms waited = 0; !good && !c->failure[0]; waited += SETTLE_STEP_MS) {
        cluster_run_ms(c, SETTLE_STEP_MS);
        c->patient = waited < EXPIRY_MS;
        good = cluster_check(c) && check_status(c);
        c->patient = false;
    }
    for (size_t i = 0; good && i < c->timed.n; i++)
        check_outcome(c, &c->timed.v[i]);
    if (!c->failure[0])
        check_any_one_down(c);
}
