/* ledger_dump.c: the ledger in a snapshot. Decisions and claims are written as bodies of slots, so
 * that they need no codec of their own. */
#include <stdlib.h>

#include "intent/ledger/ledger_inner.h"

enum { DUMP_CLAIMS = 64 };

void ledger_cursor_done(struct ledger_cursor *at)
{
    free(at->decisions);
    free(at->claims);
    at->decisions = at->claims = NULL;
}

bool ledger_dump(const struct ledger *l, struct ledger_cursor *at, struct buf *ret)
{
    struct claim claims[DUMP_CLAIMS];
    struct slot s = {.number = 1, .granted = true, .voted = true, .claims = {.v = claims}};
    if (!at->decisions) {
        at->decisions = cow_map_list(&l->decisions);
        at->claims = cow_map_list(&l->by_key);
    }
    bool decides = at->decision < l->decisions.n;
    if (decides) {
        const struct decision *d = at->decisions[at->decision].value;
        memcpy(s.change.b, at->decisions[at->decision++].key, HASH_BYTES);
        s.number = d->slot;
        s.granted = d->granted;
        s.refusal = d->refusal;
    }
    while (!decides && s.claims.n < DUMP_CLAIMS && at->claim < l->by_key.n)
        claims[s.claims.n++] = ((const struct holding *)at->claims[at->claim++].value)->claim;
    if (!decides && !s.claims.n) {
        ledger_cursor_done(at);
        return false;
    }
    slot_body_encode(&s, ret);
    return true;
}

int ledger_restore(struct ledger *l, const uint8_t *p, size_t n)
{
    struct slot s = {0};
    bool good = slot_body_decode(p, n, &s) == 0 && !s.acceptors.n && !s.removals.n &&
                s.claims.n <= DUMP_CLAIMS;
    if (good)
        ledger_effects(l, &s);
    slot_done(&s);
    return good ? 0 : -ERR_SYNTAX;
}

void ledger_restore_members(struct ledger *l, const struct slot *s)
{
    l->has_ranges |= slot_format(s) == SLOT_FORMAT_RANGES;
    ledger_effects(l, &(struct slot){.number = s->number,
                          .granted = s->granted,
                          .removals = s->removals,
                          .voted = true,
                          .line = s->line,
                          .acceptors = s->acceptors});
}

void ledger_resume(struct ledger *l, uint64_t last, const change_id *hash, const node_id *proposer)
{
    l->last = last;
    memcpy(l->last_hash, hash->b, HASH_BYTES);
    l->last_proposer = *proposer;
}

void ledger_exchange(struct ledger *l, struct ledger *other)
{
    struct ledger was = *l;
    *l = *other;
    *other = was;
    l->has_ranges |= other->has_ranges;
    ledger_set_foreign(l, &other->foreign);
    ledger_set_unconfirmed(l, &other->unconfirmed);
    ledger_add_used_vnis(l, &other->used);
}
