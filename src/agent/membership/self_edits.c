/* self_edits.c: walks the revisions of an object back from both sides of a conflict. */
#include "agent/membership/self_edits.h"

#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/state.h"
#include "base/map.h"

enum { EDITS_MAX = 32 };

static bool has(const struct map *revs, const rev_id *rev)
{
    return map_get(revs, rev->b, sizeof(rev->b)) != NULL;
}

static void add(struct map *revs, const rev_id *v, size_t n)
{
    for (size_t i = 0; i < n; i++)
        map_set(revs, v[i].b, sizeof(v[i].b), revs);
}

bool edits_are_automatic(struct agent *a, const object_id *object, const rev_id *ours,
    const rev_id *rival, const char *message)
{
    const struct history_row *rows[EDITS_MAX];
    change_id ids[EDITS_MAX]; /* loading yields, and rows may move */
    size_t n = history_latest(a->history, object, rows, EDITS_MAX);
    struct map theirs = MAP_INIT, open = MAP_INIT; /* ancestors: the rival's; ours, not yet read */
    bool automatic = true;
    for (size_t i = 0; i < n; i++)
        ids[i] = rows[i]->id;
    add(&theirs, rival, 1);
    add(&open, ours, 1);
    /* Newest first, so an edit is read before those that it builds on. */
    for (size_t i = 0; automatic && open.n && i < n; i++) {
        const struct history_row *row = history_find(a->history, &ids[i]);
        struct change *c = NULL;
        automatic = row && history_load(a, row, &c, NULL) == 0;
        for (size_t k = 0; automatic && k < c->ops_n; k++) {
            const struct op *op = &c->ops[k];
            bool is_ours = map_remove(&open, op->rev.b, sizeof(op->rev.b)) != NULL;
            if (has(&theirs, &op->rev)) {
                add(&theirs, op->bases, op->bases_n);
            } else if (is_ours) {
                automatic = strcmp(c->author, "kard") == 0 &&
                            (message ? strcmp(c->message, message) == 0
                                     : ID_EQ(&c->origin, &a->identity.self));
                add(&open, op->bases, op->bases_n);
            }
        }
        change_free(c);
    }
    const void *rev;
    for (size_t i = 0; map_each(&open, &i, &rev, NULL, NULL);)
        automatic &= has(&theirs, rev);
    map_done(&theirs);
    map_done(&open);
    return automatic;
}
