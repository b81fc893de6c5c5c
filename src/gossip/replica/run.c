/* run.c: one signature proves a run of changes, for a newcomer that pulls from its sponsor.
 *
 * A header has the hash of its operations and of the header before it. So whoever signed the last
 * change of a run has made all of it. Only the bytes of the earlier signatures stay unchecked, and
 * whoever serves a wrong one is muted: hence no other member is relied on for them
 * (docs/adr/0029). Keeps no state. */
#include "gossip/replica/replica_inner.h"

static bool item_ids(const struct item *i, change_id *ret_id, change_id *ret_prev)
{
    return !stream_key_is_ledger(&i->key) && i->n == i->total && i->n <= READ_HERE_MAX &&
           change_ids(i->p, i->n, ret_id, ret_prev) == 0;
}

struct run run_from(struct replica *r, const struct item *first, struct bytes rest)
{
    struct run run = {.left = 1};
    struct item last = *first, next;
    change_id id, next_id, prev;
    if (!item_ids(first, &id, &prev))
        return run;
    while (item_next(&rest, &next) && stream_key_cmp(&next.key, &first->key) == 0 &&
           item_ids(&next, &next_id, &prev) && ID_EQ(&prev, &id)) {
        last = next;
        id = next_id;
        run.left++;
    }
    const struct record end = {.key = last.key, .seq = last.seq, .p = last.p, .n = last.n};
    run.proven = run.left > 1 && take_is_genuine(r, &end);
    return run;
}
