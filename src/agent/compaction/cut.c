/* cut.c: where history may be cut, by the index of changes alone. */
#include "agent/cluster/change_log.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/stream.h"
#include "agent/compaction/inner.h"
#include "agent/overlay/vni_reuse.h"
#include "base/yield.h"

enum {
    MARGIN_MS = 3600000, /* members whose clocks are that far behind the proposer's still agree */
    WORTH_ONE_IN = 4, /* operations: a round reads all that stay, so it must gain in proportion */
};

/* Any member may have written anything into the setting. */
int64_t cut_history_days(const struct agent *a)
{
    size_t i = 0;
    const struct object *cluster = intent_each(a->intent, KIND_CLUSTER, &i);
    const struct value *days = cluster ? object_value(cluster, "history_days", NULL) : NULL;
    bool good = days && days->type == VALUE_INT && days->i >= 1 && days->i <= HISTORY_DAYS_MAX;
    return good ? days->i : HISTORY_DAYS_MAX;
}

/* What was stamped until then is old. */
static time_ms horizon(const struct agent *a)
{
    return agent_wall(a) - cut_history_days(a) * DAY_MS;
}

/* A stamp in the far future would never be; removing its node is the way out. */
static bool is_old(const struct agent *a, const struct head *h, time_ms until)
{
    return hlc_wall(h->hlc) <= until || (ledger_removed(a->ledger, &h->at.origin, NULL) &&
                                            hlc_wall(h->hlc) > agent_wall(a) + DAY_MS);
}

bool cut_is_old(const struct agent *a, const struct checkpoint *k)
{
    time_ms until = horizon(a);
    for (size_t i = 0; i < k->heads.n; i++) {
        const struct head *h = &k->heads.v[i];
        if (!CHECKPOINT_COVERS(a->checkpoint, &h->at) && !is_old(a, h, until))
            return false;
    }
    return true;
}

bool cut_plan(struct agent *a, struct checkpoint *ret)
{
    time_ms until = horizon(a) - MARGIN_MS;
    uint64_t all = 0, old = 0;
    *ret = (struct checkpoint){.slot = a->checkpoint->slot};
    for (size_t i = 0; i < a->checkpoint->heads.n; i++)
        checkpoint_set(ret, &a->checkpoint->heads.v[i]);
    history_order(a->history);
    for (size_t i = 0; i < a->history->n; i++) {
        yield();
        const struct history_row *row = &a->history->v[i];
        const struct head h = {{row->origin, row->stream, row->seq}, row->id, row->hlc};
        all += row->objects_n;
        if (!row->remnant) {
            if (!is_old(a, &h, until) ||
                row->seq != checkpoint_seq(ret, &row->origin, row->stream) + 1 ||
                row->seq > ledger_stream_limit(a->ledger, &row->origin, row->stream))
                continue;
            checkpoint_set(ret, &h);
            old += row->objects_n;
        }
        const struct decision *d = ledger_decision(a->ledger, &row->id);
        if (d && d->slot > ret->slot)
            ret->slot = d->slot;
    }
    return old >= a->compaction->ops_min && old * WORTH_ONE_IN >= all &&
           !vni_reuse_needs_slot(a, ret->slot);
}

static bool ledger_fits(const struct agent *a, const struct checkpoint *k)
{
    if (k->slot <= ledger_last(a->ledger))
        return quorum_has_slot(a, k->slot, k->slot_hash.b);
    uint64_t term = ledger_term(a->ledger)->slot;
    const struct piece *kept = checkpoint_slot(k, term);
    return !term || (kept && quorum_has_slot(a, term, kept->hash.b));
}

int cut_fits(struct agent *a, const struct checkpoint *k, bool *ret_behind, struct err *e)
{
    uint64_t here = checkpoint_changes(a->checkpoint);
    bool fits = checkpoint_follows(k, a->checkpoint) && ledger_fits(a, k);
    history_order(a->history);
    for (size_t i = 0; fits && i < a->history->n; i++) {
        yield();
        const struct history_row *row = &a->history->v[i];
        const struct head *h = checkpoint_head(k, &row->origin, row->stream);
        if (row->remnant || !h || row->seq > h->at.seq)
            continue;
        fits = row->seq < h->at.seq ? row->hlc <= h->hlc
                                    : row->hlc == h->hlc && ID_EQ(&row->id, &h->id);
        here++;
        if (!fits && checkpoint_has_receipt(k, &a->identity.key)) /* so both branches are real */
            agent_stream_forked(a, &row->origin);
    }
    if (!fits)
        return err_set(e, ERR_CHAIN,
            what("the checkpoint of %s does not continue this node's history",
                members_name(a->members, &a->compaction->source)),
            why("the two histories have diverged, because a database was restored or copied"),
            fix("if this persists, export the configuration on the node that differs from the "
                "others, then have it leave and join again"));
    *ret_behind = here < checkpoint_changes(k) || ledger_last(a->ledger) < k->slot;
    return 0;
}
