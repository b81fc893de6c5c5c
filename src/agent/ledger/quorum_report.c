/* quorum_report.c: what status, doctor and waiting changes say about the nodes that decide. */
#include "agent/ledger/quorum.h"
#include "agent/ledger/voter_incarnation.h"
#include "api/method.h"
#include "intent/words.h"

static const char CHECK[] = "cluster: ledger";

struct roll {
    struct acceptors list;
    struct words all, away, doubted;
};

static struct roll roll_call(const struct agent *a)
{
    struct roll r = {.list = quorum_acceptors(a)};
    for (unsigned i = 0; i < r.list.n; i++) {
        const char *name = members_name(a->members, &r.list.v[i].id);
        words_add(&r.all, name);
        if (!quorum_hears(a, &r.list.v[i].id))
            words_add(&r.away, name);
        else if (r.list.n > 1 && !quorum_trusts(a, &r.list.v[i]))
            words_add(&r.doubted, name);
    }
    return r;
}

static void explain_stall(const struct agent *a, const char *what_, struct err *ret)
{
    static const char LOST[] = "lost for good: karctl node remove NAME... --lost";
    struct roll r = roll_call(a);
    if (agent_is_only_acceptor(a))
        err_set(ret, ERR_BUSY, what_,
            why("%s decides alone, and has to compare its ledger with %s first", a->node,
                a->voter_incarnation->in_doubt ? "every member" : "a member"),
            fix("start the nodes that karctl node list shows as away; %s", LOST));
    else if (r.list.n == 1)
        err_set(ret, ERR_BUSY, what_,
            why("%s decides alone, and is not reached; %s", words_text(&r.all),
                members_count(a->members) < 3 ? "with a third node any one may be away"
                                              : "it had not named others yet"),
            fix("nothing: it is decided once that node is reached; %s", LOST));
    else
        err_set(ret, ERR_BUSY, what_,
            why("%u of the %u nodes that decide are needed; not reached: %s%s%s",
                acceptors_majority(&r.list), r.list.n, words_text(&r.away),
                r.doubted.n ? "; restored or cloned: " : "", words_text(&r.doubted)),
            fix("nothing: it is decided once they are reached; %s", LOST));
}

void quorum_explain(const struct agent *a, struct err *ret)
{
    static const char WAITS[] = "it waits for its claims to be granted";
    struct roll r = roll_call(a);
    if (quorum_is_reached(a) && r.list.n > 1 && agent_is_acceptor(a) &&
        !a->voter_incarnation->recalled)
        err_set(ret, ERR_BUSY, WAITS,
            why("%s has just started, and asks the others what they remember of it", a->node),
            fix("nothing: that takes 5 s at most"));
    else if (quorum_is_reached(a))
        err_set(ret, ERR_BUSY, WAITS,
            why("%s %s not decided yet", words_text(&r.all), r.list.n == 1 ? "has" : "have"),
            fix("nothing; karctl conflicts shows it until then"));
    else
        explain_stall(a, WAITS, ret);
}

/* Whether members have a ledger that is not ours. */
static bool is_split(const struct agent *a, struct err *ret)
{
    static const node_id ledger;
    struct words others = {0};
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (member_is_reached(m) && (m->diverged || (m->format >= LEDGER_FORMAT &&
                                                        m->line != ledger_term(a->ledger)->line)))
            words_add(&others, m->name);
    }
    if (!others.n && agent_now(a) >= a->voter_incarnation->fork_shown_until &&
        !(a->gossip && gossip_forked(a->gossip, &ledger, 0)))
        return false;
    err_set(ret, ERR_CHAIN,
        what("the ledger here is not that of %s", others.n ? words_text(&others) : "all members"),
        why("one side went on alone, after --lost or on a backup: a VNI may be given twice"),
        fix("if it lasts over a minute, give one side up: there karctl export, leave --force, "
            "join"));
    return true;
}

static bool is_given_up(const struct agent *a, struct err *ret)
{
    struct words by = {0};
    for (size_t i = 0; i < a->members->n; i++)
        if (!a->members->v[i]->is.removed && agent_now(a) < a->members->v[i]->gave_up_until)
            words_add(&by, a->members->v[i]->name);
    if (by.n)
        err_set(ret, ERR_CHAIN, what("this node was given up, according to %s", words_text(&by)),
            why("node remove --lost began another ledger there: a VNI may be given twice"),
            fix("on the side that is to end: karctl export, leave --force, join"));
    return by.n > 0;
}

bool quorum_is_split(const struct agent *a)
{
    struct err e;
    return is_given_up(a, &e) || is_split(a, &e);
}

static bool has_trouble(const struct agent *a, struct err *ret)
{
    if (a->removed || a->join.told)
        return false;
    if (is_given_up(a, ret) || is_split(a, ret))
        return true;
    if (quorum_is_reached(a))
        return false;
    explain_stall(a, "no name, VNI or removal is granted now", ret);
    return true;
}

static struct value *pending_edit(
    const struct agent *a, const struct object *o, const struct revision *r)
{
    struct value *v = value_map();
    struct err waits = {0}, e = {0};
    node_id id;
    bool decides = o->kind == KIND_NODE && object_node_id(o, &id, NULL) &&
                   ledger_is_acceptor(a->ledger, &a->identity.cluster, &id);
    quorum_explain(a, &waits);
    err_set(&e, ERR_BUSY,
        r->type == OP_PUT ? what("an edit of it waits for the nodes that decide")
        : decides
            ? what("it is one of the nodes that decide; it is locked out when they have agreed")
            : what("its removal waits for the nodes that decide"),
        waits.why, &waits.fix);
    value_set_text(v, "kind", schema_kinds[o->kind].name);
    value_set_text(v, "name", o->name);
    value_set_text(v, "id", ID_TEXT(&o->id));
    value_set_text(v, "change", ID_TEXT(&r->change));
    value_set_text(v, "state", "pending");
    value_set(v, "reason", err_to_value(&e));
    value_set(v, "since", time_value(hlc_wall(r->hlc)));
    return v;
}

/* Their objects run as they were, so no state of an object shows them. NULL: there are none. */
static struct value *pending_edits(const struct agent *a)
{
    enum { SHOWN_MAX = 100 };
    struct value *list = value_list();
    const struct entry *x;
    for (size_t i = 0; !a->removed && (x = intent_each_conflict(a->intent, &i));)
        for (size_t k = 1; k < x->revs_n && list->n < SHOWN_MAX; k++)
            if (x->revs[k]->standing == CHANGE_PENDING)
                value_add(list, pending_edit(a, x->revs[0]->object, x->revs[k]));
    if (list->n)
        return list;
    value_free(list);
    return NULL;
}

struct value *quorum_value(const struct agent *a)
{
    struct value *v = value_map(), *names = value_set(v, "acceptors", value_list());
    struct acceptors l = quorum_acceptors(a);
    struct err e = {0};
    for (unsigned i = 0; i < l.n; i++)
        value_add(names, value_text(members_name(a->members, &l.v[i].id)));
    value_set_int(v, "slot", (int64_t)ledger_last(a->ledger));
    if (ledger_term(a->ledger)->line)
        value_set_text(
            v, "line", what("%016llx", (unsigned long long)ledger_term(a->ledger)->line));
    value_set(v, "pending", pending_edits(a));
    if (has_trouble(a, &e))
        value_set(v, "reason", err_to_value(&e));
    return v;
}

static void check_versions(const struct agent *a, struct checks *l)
{
    bool named = ledger_term(a->ledger)->slot != 0;
    struct words old = {0};
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!m->is.removed &&
            (m->format == 1 || (!named && !m->format && !quorum_hears(a, &m->is.id))))
            words_add(&old, m->name);
    }
    if (old.n && named)
        checks_add(l, "cluster: versions", CHECK_FAIL,
            what("kard is too old on %s", words_text(&old)),
            why("it cannot read this cluster's ledger, and learns of no new claim"),
            fix("upgrade it"));
    else if (old.n)
        checks_add(l, "cluster: versions", CHECK_WARN,
            what("kard is old or was not heard on %s", words_text(&old)),
            why("until all can vote, the founder decides alone and cannot be removed"),
            fix("upgrade, start or remove it"));
}

/* Only where the loss of that subnet would leave most of the cluster running. */
static void check_subnet(const struct agent *a, const struct acceptors *list, struct checks *l)
{
    for (unsigned place = 0; list->n > 1 && place < list->n; place++) {
        const struct cluster_member *first = members_find(a->members, &list->v[place].id);
        struct words deciding = {0};
        size_t outside = 0;
        for (size_t i = 0; first && i < a->members->n; i++) {
            const struct cluster_member *m = a->members->v[i];
            if (quorum_subnet(m) != quorum_subnet(first))
                outside += !m->is.removed;
            else if (acceptors_place(list, &m->is.id) >= 0)
                words_add(&deciding, m->name);
        }
        if (deciding.n < acceptors_majority(list) || 2 * outside <= members_count(a->members))
            continue;
        checks_add(l, "cluster: subnets", CHECK_WARN,
            what("%zu of the %u nodes that decide are in one subnet: %s", deciding.n, list->n,
                words_text(&deciding)),
            why("if it fails, the %zu nodes elsewhere are granted no name, VNI or removal",
                outside),
            fix("stop kard on one of them for two minutes: a node elsewhere takes its place"));
        return;
    }
}

void quorum_checks(const struct agent *a, struct checks *l)
{
    struct err e = {0};
    if (!a->founded || a->removed || members_count(a->members) < 2)
        return;
    struct roll r = roll_call(a);
    check_versions(a, l);
    check_subnet(a, &r.list, l);
    if (has_trouble(a, &e))
        checks_add(l, CHECK, e.code == ERR_CHAIN ? CHECK_FAIL : CHECK_WARN, e.what, e.why, &e.fix);
    else if (r.doubted.n)
        checks_add(l, CHECK, CHECK_WARN,
            what("the votes of %s do not count", words_text(&r.doubted)),
            why("its store is a backup, or runs on two hosts"),
            fix("nothing after a backup: the others seat it again in a moment"));
    else
        checks_add(l, CHECK, CHECK_OK,
            what("claims are decided by %s; needed: %u, reached: %zu", words_text(&r.all),
                acceptors_majority(&r.list), r.list.n - r.away.n),
            NULL, NULL);
}
