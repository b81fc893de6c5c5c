/* quorum_report.c: what status, doctor and waiting changes say about the nodes that decide. */
#include "agent/quorum.h"
#include "agent/seat.h"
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
                a->seat->in_doubt ? "every member" : "a member"),
            fix("start the nodes that karctl node list shows as away; %s", LOST));
    else if (r.list.n == 1)
        err_set(ret, ERR_BUSY, what_,
            why("%s decides alone, and is not reached", words_text(&r.all)),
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
    if (quorum_is_reached(a))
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
        const struct member *m = a->members->v[i];
        if (member_is_reached(m) && (m->diverged || (m->format >= LEDGER_FORMAT &&
                                                        m->line != ledger_term(a->ledger)->line)))
            words_add(&others, m->name);
    }
    if (!others.n && agent_now(a) >= a->seat->fork_shown_until &&
        !(a->gossip && gossip_forked(a->gossip, &ledger, 0)))
        return false;
    err_set(ret, ERR_CHAIN,
        what("the ledger here is not that of %s", others.n ? words_text(&others) : "all members"),
        why("one side went on alone, after --lost or on a backup: a VNI may be given twice"),
        fix("if it lasts over a minute, give one side up: there karctl export, leave --force, "
            "join"));
    return true;
}

static bool has_trouble(const struct agent *a, struct err *ret)
{
    if (a->removed || a->join.told)
        return false;
    if (is_split(a, ret))
        return true;
    if (quorum_is_reached(a))
        return false;
    explain_stall(a, "no name, VNI or removal is granted now", ret);
    return true;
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
    if (has_trouble(a, &e))
        value_set(v, "reason", err_to_value(&e));
    return v;
}

static void check_versions(const struct agent *a, struct checks *l)
{
    bool named = ledger_term(a->ledger)->slot != 0;
    struct words old = {0};
    for (size_t i = 0; i < a->members->n; i++) {
        const struct member *m = a->members->v[i];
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

void quorum_checks(const struct agent *a, struct checks *l)
{
    struct err e = {0};
    if (!a->founded || a->removed || members_count(a->members) < 2)
        return;
    struct roll r = roll_call(a);
    check_versions(a, l);
    if (has_trouble(a, &e))
        checks_add(l, CHECK, e.code == ERR_CHAIN ? CHECK_FAIL : CHECK_WARN, e.what, e.why, e.fix);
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
