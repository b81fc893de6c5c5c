/* set_swap.c: see set_swap.h. */
#include "netcfg/nftables/set_swap.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "netcfg/nftables/element_order.h"
#include "netcfg/nftables/ruleset.h"
#include "netcfg/rows/row.h"

/* Fewer deletions than this, or than this fraction of a set, are faster than filling it twice. */
enum { DELETIONS_MIN = 64, FRACTION = 64 };
/* A transaction blocks all others. Its time grows with the changed elements times the size of the
 * set: these products take about 0.2 s. A swap cannot shorten the time of very few deletions. */
enum { DELETION_WORK_MAX = 1 << 14, ADDITION_WORK_MAX = 1 << 21, DELETIONS_FEW = 2 };

#define EACH_SWAPPED(set, s)                                                                       \
    for (const struct nft_set *set = (s)->part->sets; (set) < (s)->part->sets + (s)->part->sets_n; \
         (set)++)                                                                                  \
        if ((s)->sets >> ((set) - (s)->part->sets) & 1)

/* --- elements --------------------------------------------------------------------------------- */

static size_t count_in(const struct netstate *rows, const struct nft_set *set)
{
    size_t n = 0;
    for (size_t i = 0; i < rows->elements.n; i++)
        n += nft_set_of(&rows->elements.v[i]) == set;
    return n;
}

static bool is_many(size_t deletions, size_t size)
{
    return deletions >= DELETIONS_MIN && deletions >= size / FRACTION;
}

static bool would_have_gap(
    const struct nft_set *set, const struct netstate *deleted, const struct netstate *added)
{
    return set->flags & NFT_GAPLESS && count_in(deleted, set) > 0 && count_in(added, set) > 0;
}

/* `reached`: the additions that are not early. */
static bool needs_swap(const struct nft_set *set, const struct netstate *installed,
    const struct netstate *deleted, const struct netstate *added, const struct netstate *reached)
{
    if (!(set->flags & NFT_SWAPPABLE))
        return false;
    if (would_have_gap(set, deleted, added))
        return true;
    const size_t deletions = count_in(deleted, set), additions = count_in(reached, set);
    const size_t size = deletions + additions > 0 ? count_in(installed, set) : 0;
    return is_many(deletions, size) || additions * (size + additions) > ADDITION_WORK_MAX ||
           (deletions > DELETIONS_FEW && deletions * size > DELETION_WORK_MAX &&
               !elements_may_linger(set, added));
}

static bool is_swapped(const struct set_swap *s, const struct netelement *e)
{
    return nft_part(e->part) == s->part && s->sets >> e->set & 1;
}

static int count_cmp(const void *a, const void *b)
{
    return row_type(ROW_ELEMENT)
        ->cmp(&((const struct element_count *)a)->element,
            &((const struct element_count *)b)->element);
}

static void collect(struct set_swap *s, const struct netstate *rows, const struct netstate *except)
{
    for (const struct netelement *e = rows->elements.v; e < VEC_END(&rows->elements); e++)
        if (is_swapped(s, e) && rows_find(except, ROW_ELEMENT, e) == NULL)
            VEC_PUSH(&s->elements, (struct element_count){*e});
}

bool set_swap_plan(const struct netstate *installed, const struct netstate *deleted,
    const struct netstate *added, struct set_swap *ret)
{
    static_assert(PART_EXIT < PART_FIREWALL, "only one part is swapped, and gapless sets must be");
    struct set_swap s = {0};
    struct netstate early = {0}, reached;
    netstate_copy(&reached, added);
    elements_take_early(installed, &reached, &early);
    for (enum nft_part_id p = 0; p < PARTS && s.sets == 0; p++) {
        s.part = nft_part(p);
        for (size_t i = 0; i < s.part->sets_n; i++) {
            if (!needs_swap(&s.part->sets[i], installed, deleted, added, &reached))
                continue;
            s.sets |= 1ULL << i;
            s.table = s.part->sets[i].table;
            s.prevents_gap |= would_have_gap(&s.part->sets[i], deleted, added);
        }
    }
    netstate_done(&early);
    netstate_done(&reached);
    if (s.sets == 0)
        return false;
    collect(&s, installed, deleted);
    collect(&s, added, &(struct netstate){0});
    if (s.elements.n > 0)
        qsort(s.elements.v, s.elements.n, sizeof(*s.elements.v), count_cmp);
    *ret = s;
    return true;
}

void set_swap_keep_counts(struct set_swap *s, const struct element_counts *counts)
{
    for (size_t i = 0; s->elements.n > 0 && i < counts->n; i++) {
        struct element_count *kept = bsearch(
            &counts->v[i], s->elements.v, s->elements.n, sizeof(*kept), count_cmp);
        if (kept != NULL) {
            kept->packets = counts->v[i].packets;
            kept->bytes = counts->v[i].bytes;
        }
    }
}

void set_swap_omit(const struct set_swap *s, struct netstate *rows)
{
    size_t kept = 0;
    for (size_t i = 0; i < rows->elements.n; i++)
        if (!is_swapped(s, &rows->elements.v[i]))
            rows->elements.v[kept++] = rows->elements.v[i];
    rows->elements.n = kept;
}

/* --- scripts ---------------------------------------------------------------------------------- */

/* The end of the swapped set's name in a rule, or NULL if it uses none. */
static const char *reference_end(const struct set_swap *s, const char *rule)
{
    for (const char *at = rule; (at = strchr(at, '@')) != NULL;) {
        const size_t n = strcspn(++at, " ");
        EACH_SWAPPED(set, s)
        {
            if (strlen(set->name) == n && memcmp(at, set->name, n) == 0)
                return at + n;
        }
    }
    return NULL;
}

static bool uses_sets(const struct set_swap *s, const struct nft_chain *c)
{
    const struct nft_rule *r = c->rules;
    while (r->text != NULL && reference_end(s, r->text) == NULL)
        r++;
    return r->text != NULL;
}

/* The temporary rules have no comments, so the ruleset's digest differs. */
static void add_temporary_chain(
    const struct set_swap *s, const struct nft_chain *c, bool gated, struct buf *b)
{
    buf_printf(b, "chain %s {\n", c->name);
    for (const struct nft_rule *r = c->rules; r->text != NULL; r++) {
        const char *end = reference_end(s, r->text);
        if (end == NULL) {
            buf_printf(b, "%s\n", r->text);
            continue;
        }
        if (gated)
            buf_printf(
                b, "meta mark & 0 @" SWAP_GATE " %s\nmeta mark & 0 != @" SWAP_GATE " ", r->text);
        buf_printf(b, "%.*s" SWAP_COPY_SUFFIX "%s\n", (int)(end - r->text), r->text, end);
    }
    buf_add_str(b, "}\n");
}

static const char *name_of(const struct nft_set *set, bool copy, char ret[NFT_NAME])
{
    snprintf(ret, NFT_NAME, "%s%s", set->name, copy ? SWAP_COPY_SUFFIX : "");
    return ret;
}

static void add_set(const struct nft_set *set, bool copy, struct buf *b)
{
    char name[NFT_NAME];
    struct nft_set declared = *set;
    declared.name = name_of(set, copy, name);
    ruleset_add_declaration(b, &declared);
    buf_add_str(b, "}\n");
}

static void add_deletions(const struct set_swap *s, enum swap_step step, struct buf *b)
{
    char name[NFT_NAME];
    for (size_t i = 0; i < s->part->chains_n; i++)
        if (uses_sets(s, &s->part->chains[i]))
            ruleset_add_command(b, "flush chain", s->table, s->part->chains[i].name);
    if (step == SWAP_PREPARE)
        return;
    EACH_SWAPPED(set, s)
    {
        ruleset_add_command(b, "delete set", s->table, name_of(set, step == SWAP_FINISH, name));
    }
    if (step == SWAP_FINISH)
        ruleset_add_command(b, "delete set", s->table, SWAP_GATE);
}

void set_swap_script(const struct set_swap *s, enum swap_step step, bool own, struct buf *ret)
{
    add_deletions(s, step, ret);
    ruleset_begin_table(ret, s->table, own);
    if (step == SWAP_PREPARE)
        buf_add_str(ret, "set " SWAP_GATE " {\ntype mark\nelements = { 0 }\n}\n");
    EACH_SWAPPED(set, s)
    {
        if (step != SWAP_FINISH)
            add_set(set, step == SWAP_PREPARE, ret);
    }
    for (size_t i = 0; i < s->part->chains_n; i++) {
        const struct nft_chain *c = &s->part->chains[i];
        if (!uses_sets(s, c))
            continue;
        if (step == SWAP_FINISH)
            ruleset_add_chain(ret, s->part, c, 0);
        else
            add_temporary_chain(s, c, step == SWAP_PREPARE, ret);
    }
    buf_add_str(ret, "}\n");
}
