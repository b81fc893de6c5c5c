/* ledger_term.c: who decides which slot, and what they may be offered. */
#include <stdlib.h>

#include "intent/ledger/ledger_inner.h"

const struct term *ledger_term_of(const struct ledger *l, uint64_t number)
{
    static const struct term founders;
    for (size_t i = l->terms.n; i-- > 0;)
        if (l->terms.v[i].slot < number)
            return &l->terms.v[i];
    return &founders;
}

const struct term *ledger_term(const struct ledger *l)
{
    return ledger_term_of(l, l->last + 1);
}

bool ledger_is_acceptor(const struct ledger *l, const cluster_id *cluster, const node_id *node)
{
    const struct term *t = ledger_term(l);
    return t->slot ? acceptors_place(&t->acceptors, node) >= 0 : ID_EQ(node, cluster);
}

const node_id *ledger_last_proposer(const struct ledger *l)
{
    return &l->last_proposer;
}

void ledger_next(const struct ledger *l, struct slot *ret)
{
    const struct term *t = ledger_term(l);
    *ret = (struct slot){
        .number = l->last + 1, .granted = true, .voted = t->slot != 0, .line = t->line};
    memcpy(ret->prev, l->last_hash, sizeof(ret->prev));
}

bool ledger_may_follow(const struct ledger *l, const struct slot *s)
{
    const struct term *t = ledger_term(l);
    const struct acceptors *now = &t->acceptors, *next = s->acceptors.n ? &s->acceptors : now;
    unsigned kept = 0;
    if (!s->voted || s->number != l->last + 1 || s->line != t->line ||
        memcmp(s->prev, l->last_hash, HASH_BYTES) != 0 || acceptors_place(now, &s->acceptor) < 0)
        return false;
    for (unsigned i = 0; i < next->n; i++) {
        if (ledger_removed(l, &next->v[i].id, NULL) || slot_removes(s, &next->v[i].id))
            return false;
        kept += acceptors_place(now, &next->v[i].id) >= 0;
    }
    if (ID_IS_ZERO(&s->change))
        return s->granted && s->claims.n + s->freed.n + s->removals.n == 0 &&
               s->acceptors.n >= now->n && kept + 1 >= now->n;
    return !ledger_decision(l, &s->change) && (!s->acceptors.n || (s->granted && s->removals.n));
}

void ledger_free_orphans(const struct ledger *l, const struct intent *in, struct slot *s)
{
    struct cow_item *all = cow_map_list(&l->by_key);
    for (size_t i = 0; s->freed.n < SLOT_CLAIMS_MAX && i < l->by_key.n; i++) {
        const struct claim *c = &((const struct holding *)all[i].value)->claim;
        if (!intent_entry(in, &c->holder))
            claims_add(&s->freed, c->type, c->key, &c->holder);
    }
    free(all);
}

bool change_begins_line(const struct change *c)
{
    return change_removes(c) && c->ops[0].claims == OP_CLAIMS_PROVISIONAL;
}
