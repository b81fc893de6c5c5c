/* clock.c: compares this node's wall clock with those of the other nodes.
 *
 * No received change is rejected for its timestamp. But of two concurrent edits the later one wins,
 * so a change on a node with a skewed clock requires --force. Gossip probes carry the other nodes'
 * times, and the median tolerates a single wrong clock. */
#include "agent/draft/clock.h"

#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/state.h"
#include "api/method.h"
#include "base/mem.h"
#include "intent/words.h"
#include "schema/action.h"

static int time_cmp(const void *x, const void *y)
{
    time_ms a = *(const time_ms *)x, b = *(const time_ms *)y;
    return (a > b) - (a < b);
}

time_ms clock_median(const time_ms *v, size_t n)
{
    time_ms *sorted = mem_dup(v, n * sizeof(*v));
    qsort(sorted, n, sizeof(*sorted), time_cmp);
    time_ms low = sorted[(n - 1) / 2], high = sorted[n / 2];
    free(sorted);
    return low > 0 ? low : high < 0 ? high : 0;
}

/* How far this member's clock is ahead of the local one. */
static bool member_ahead(const struct agent *a, const struct cluster_member *m, time_ms *ret)
{
    struct member_life life;
    if (!member_is_reached(m) || !gossip_member(a->gossip, &m->is.id, &life) || !life.clocked)
        return false;
    *ret = life.ahead_ms;
    return true;
}

/* The median of how far the reachable nodes' clocks are ahead. false: none has reported its
 * time. */
static bool agent_clock_behind(const struct agent *a, time_ms *ret_ms)
{
    struct {
        time_ms *v;
        size_t n, cap;
    } all = {0};
    time_ms ahead;
    for (size_t i = 0; a->gossip && i < a->members->n; i++)
        if (member_ahead(a, a->members->v[i], &ahead))
            VEC_PUSH(&all, ahead);
    if (all.n > 0)
        *ret_ms = clock_median(all.v, all.n);
    free(all.v);
    return all.n > 0;
}

static bool is_off(time_ms ms)
{
    return ms > CLOCK_OFF_MS || ms < -CLOCK_OFF_MS;
}

int agent_clock_gate(const struct agent *a, bool force, struct err *e)
{
    time_ms behind;
    if (force || !agent_clock_behind(a, &behind) || !is_off(behind))
        return 0;
    return err_set(e, ERR_CLOCK,
        what("the clock of %.64s is %lld s %s the other nodes", a->node,
            (long long)(llabs(behind) / 1000), behind > 0 ? "behind" : "ahead of"),
        why("of concurrent edits, the one with the later timestamp wins, so this change would %s "
            "other edits",
            behind > 0 ? "lose to" : "override"),
        offer(fix("set the clock with timedatectl"), action_repeat("force")));
}

void agent_clock_follow(struct agent *a, const struct change *c)
{
    time_ms stamp = hlc_wall(c->hlc), latest = agent_wall(a) + CLOCK_FOLLOW_MS, behind;
    bool ours = ID_EQ(&c->origin, &a->identity.self);
    if (ours || stamp <= latest || hlc_wall(a->hlc) > latest /* our own clock is not set */ ||
        (agent_clock_behind(a, &behind) && stamp <= latest + behind))
        hlc_seen(&a->hlc, c->hlc);
}

/* --- doctor checks ---------------------------------------------------------------------------- */

static void check_ours(const struct agent *a, time_ms behind, struct checks *l)
{
    char at[TIME_TEXT];
    time_ms back = hlc_wall(a->hlc) - agent_wall(a);
    if (is_off(behind))
        checks_add(l, "clock", CHECK_WARN,
            what("the clock is %lld s %s the other nodes", (long long)(llabs(behind) / 1000),
                behind > 0 ? "behind" : "ahead of"),
            why("of concurrent edits, the one with the later timestamp wins; changes made on this "
                "node are rejected unless they are forced"),
            fix("set the clock with timedatectl"));
    else if (back > CLOCK_OFF_MS)
        checks_add(l, "clock", CHECK_WARN,
            what("the clock is %lld s earlier than the last change", (long long)(back / 1000)),
            why("the last change has the timestamp %s", time_wall_format(hlc_wall(a->hlc), at)),
            fix("set the clock with timedatectl"));
    else
        checks_add(
            l, "clock", CHECK_OK, what("the clock is later than the last change"), NULL, NULL);
}

void agent_clock_checks(const struct agent *a, struct checks *l)
{
    time_ms behind = 0, ahead;
    struct words names = {0};
    bool heard = agent_clock_behind(a, &behind);
    check_ours(a, behind, l);
    for (size_t i = 0; heard && i < a->members->n; i++)
        if (member_ahead(a, a->members->v[i], &ahead) && is_off(ahead - behind))
            words_add(&names, a->members->v[i]->name);
    if (names.n > 0)
        checks_add(l, "cluster: clocks", CHECK_WARN,
            what("clocks differ from the majority by more than %d s on %s", CLOCK_OFF_MS / 1000,
                words_text(&names)),
            why("of concurrent edits, the one with the later timestamp wins"),
            fix("set the clocks of these nodes with timedatectl"));
}
