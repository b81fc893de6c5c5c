/* exit_election.c: see tenant/exit_election.h. */
#include "agent/tenant/exit_election.h"

/* Of equal terms, a holder wins over a vacancy, and then the order of preference decides. */
static bool view_wins(const struct exit_view *a, const struct exit_view *b)
{
    if (a->term != b->term)
        return a->term > b->term;
    return a->holder != EXIT_NOBODY && (b->holder == EXIT_NOBODY || a->holder < b->holder);
}

/* Terms are not stored. The clock orders a takeover after those that this node never heard of. */
void exit_election_take(struct exit_election *e, const struct exit_situation *s)
{
    uint64_t next = e->view.term + 1, wall = s->wall > 0 ? (uint64_t)s->wall : 0;
    *e = (struct exit_election){{s->self, next > wall ? next : wall}, .holds = true};
}

void exit_election_step(struct exit_election *e, const struct exit_situation *s)
{
    int before = e->view.holder;
    for (int i = 0; i < (int)s->n; i++)
        if (i != s->self && s->nodes[i].state == CANDIDATE_HEARD &&
            view_wins(&s->nodes[i].view, &e->view))
            e->view = s->nodes[i].view;
    if (s->self == EXIT_NOBODY || (s->n > 1 && !s->nodes[s->self].fit))
        e->holds = false;
    if (e->holds && e->view.holder == EXIT_NOBODY)
        exit_election_take(e, s);
    e->holds = e->holds && e->view.holder == s->self;
    if (!e->holds && s->self != EXIT_NOBODY && e->view.holder == s->self)
        e->view = (struct exit_view){EXIT_NOBODY, e->view.term + 1};
    if (e->view.holder != before || !exit_election_probes(e, s))
        e->unanswered = 0;
}

static bool any_other_is(const struct exit_situation *s, enum candidate_state state)
{
    for (int i = 0; i < (int)s->n; i++)
        if (i != s->self && s->nodes[i].state == state)
            return true;
    return false;
}

/* All exit nodes must use the same order, or each would wait for another. */
static unsigned handicap_of(const struct exit_situation *s, int node)
{
    for (size_t i = 0; i < s->n; i++)
        if (s->nodes[i].state == CANDIDATE_HEARD && s->nodes[i].is_old)
            return 0;
    return s->nodes[node].handicap;
}

/* An awaited node may have the role, or be about to take it. A probe alone does not show that: a
 * link that has just come up may not forward yet. */
bool exit_election_is_next(const struct exit_situation *s)
{
    if (s->self == EXIT_NOBODY || !s->nodes[s->self].fit || any_other_is(s, CANDIDATE_AWAITED))
        return false;
    unsigned own = handicap_of(s, s->self);
    for (int i = 0; i < (int)s->n; i++)
        if (s->nodes[i].state == CANDIDATE_HEARD && s->nodes[i].fit &&
            (handicap_of(s, i) < own || (handicap_of(s, i) == own && i < s->self)))
            return false;
    return true;
}

bool exit_election_relieves(const struct exit_election *e, const struct exit_situation *s)
{
    const int holder = e->view.holder;
    return holder != EXIT_NOBODY && s->nodes[holder].state == CANDIDATE_HEARD &&
           !s->nodes[holder].is_paused && exit_election_is_next(s) &&
           handicap_of(s, s->self) < handicap_of(s, holder);
}

bool exit_election_probes(const struct exit_election *e, const struct exit_situation *s)
{
    if (e->holds) /* after a restart: another node may have taken over meanwhile */
        return e->view.term == 0 && !s->isolated && !any_other_is(s, CANDIDATE_AWAITED);
    if (e->view.holder == EXIT_NOBODY)
        return exit_election_is_next(s) && !s->awaits_connections;
    return s->nodes[e->view.holder].state == CANDIDATE_SILENT;
}

/* An exit node whose agent is silent cannot announce or give up its role, so it keeps it. */
static void take_answer(struct exit_election *e, const struct exit_situation *s, int by)
{
    e->unanswered = 0;
    if (s->self != EXIT_NOBODY && by != EXIT_NOBODY && by != e->view.holder &&
        s->nodes[by].state == CANDIDATE_SILENT)
        *e = (struct exit_election){{by, e->view.term + 1}};
}

void exit_election_probed(
    struct exit_election *e, const struct exit_situation *s, const struct exit_probe_result *r)
{
    if (!exit_election_probes(e, s))
        return;
    if (r->answered) {
        take_answer(e, s, r->by);
        return;
    }
    /* A node that hears nobody at all is probably the one that failed. Its probes prove nothing. */
    bool is_cut_off = s->isolated && !r->gateway_answered && s->n > 1;
    if (e->was_cut_off && !is_cut_off)
        e->unanswered = 0;
    e->was_cut_off = is_cut_off;
    e->unanswered += e->unanswered < EXIT_PROBES_FAILED;
    unsigned needed = any_other_is(s, CANDIDATE_SILENT) ? EXIT_PROBES_FAILED : EXIT_PROBES_VACANT;
    if (e->unanswered >= needed && !is_cut_off && (e->holds || exit_election_is_next(s)))
        exit_election_take(e, s);
}

bool exit_election_is_vacant(const struct exit_election *e)
{
    return !e->holds && (e->view.holder == EXIT_NOBODY || e->unanswered >= EXIT_PROBES_FAILED);
}
