/* plan_steps.c: one pass finds the net effect on each link, a second one describes it. */
#include "netcfg/plan/plan_steps.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/plan/plan_steps_parts.h"

struct link_fate *narrator_link(struct narrator *n, const char *name)
{
    struct link_fate *f = map_get_str(&n->links, name);
    if (f == NULL) {
        f = MEM_NEW(struct link_fate);
        f->before = netstate_link(n->actual, name);
        map_set_str(&n->links, name, f);
    }
    return f;
}

const struct netif *narrator_netif(const struct narrator *n, const char *name)
{
    const struct link_fate *f = map_get_str(&n->links, name);
    if (f == NULL)
        return netstate_link(n->actual, name);
    return f->created != NULL ? f->created->link : f->marked != NULL ? f->marked->link : f->before;
}

static const struct netif *find_link(const void *n, const char *name)
{
    return narrator_netif(n, name);
}

const char *narrator_titles(const struct narrator *n, const char *sentence, struct err_text *ret)
{
    return link_titles_by(sentence, find_link, n, ret);
}

static bool is_vrf(const struct narrator *n, const char *name)
{
    const struct netif *l = narrator_netif(n, name);
    return l != NULL && l->kind == LINK_VRF && l->ours;
}

bool narrator_is_routed(const struct narrator *n, const char *name)
{
    const struct link_fate *f = map_get_str(&n->links, name);
    const struct netif *l = narrator_netif(n, name);
    const struct netif *before = f != NULL ? f->before : l;
    const struct kop *moves = f != NULL ? f->last_set[NA_MASTER] : NULL;
    return is_vrf(n, name) || (l != NULL && is_vrf(n, netif_name(l, NA_MASTER))) ||
           (before != NULL && is_vrf(n, netif_name(before, NA_MASTER))) ||
           (moves != NULL && is_vrf(n, netif_name(moves->link, NA_MASTER)));
}

/* Tunnels are internal links too, but their endpoints and settings are those of the overlay. */
static bool is_plumbing(const struct netif *l)
{
    return l != NULL && netif_is_internal(l) &&
           (netif_belongs_to(l, "router") || l->kind == LINK_VETH || l->kind == LINK_IFB);
}

struct plan_step *narrator_add(struct narrator *n, const struct kop *op, const char *text)
{
    struct plan_step step = {
        .object = op->object,
        .disruptive = op->disruptive ||
                      (!kop_is_row(op) && narrator_link(n, op->link->name)->disruptive),
        .internal = is_plumbing(narrator_netif(n, kop_link(op))),
        .text = mem_strdup(text),
    };
    step.text[0] = (char)toupper((unsigned char)text[0]);
    VEC_PUSH(n->out, step);
    return &n->out->v[n->out->n - 1];
}

struct plan_step *narrator_say(struct narrator *n, const struct kop *op, const char *fmt, ...)
{
    struct err_text text;
    va_list args;
    va_start(args, fmt);
    vsnprintf(text.s, sizeof(text.s), fmt, args);
    va_end(args);
    return narrator_add(n, op, NARRATOR_TITLES(n, text.s));
}

struct plan_step *narrator_readable(const struct narrator *n, struct plan_step *s, const char *link,
    const char *from, const char *to)
{
    const char *const names[STEP_LINKS_MAX] = {link, from, to};
    s->is_readable = true;
    for (size_t i = 0; i < STEP_LINKS_MAX; i++) {
        if (names[i] == NULL || names[i][0] == '\0')
            continue;
        const struct netif *l = narrator_netif(n, names[i]);
        struct step_link *named = &s->links[s->links_n++];
        named->owner = l != NULL && l->ours ? l->owner : (object_id){0};
        snprintf(named->name, sizeof(named->name), "%s", names[i]);
    }
    return s;
}

struct plan_step *narrator_of_link(struct narrator *n, const struct kop *op, const char *text)
{
    return narrator_readable(n, narrator_say(n, op, "%s", text), kop_link(op), NULL, NULL);
}

static void note_link(struct narrator *n, const struct kop *op)
{
    struct link_fate *f = narrator_link(n, op->link->name);
    f->disruptive |= op->disruptive;
    if (op->type == KOP_LINK_CREATE)
        f->created = op;
    if (op->type == KOP_LINK_DELETE)
        f->deleted = op;
    if (op->type == KOP_LINK_MARK && op->link->ours)
        f->marked = op;
    if (op->type == KOP_LINK_RENAME) {
        narrator_link(n, op->new_name)->is_renamed = true;
        narrator_link(n, op->new_name)->before = f->before;
        f->last_set[NA_UP] = NULL; /* it is down only to be renamed */
    }
    for (uint64_t bits = op->type == KOP_LINK_SET ? op->link->set : 0; bits != 0; bits &= bits - 1)
        f->last_set[__builtin_ctzll(bits)] = op;
}

/* Neither an object nor an interruption may be missing because its operations were left out. */
static void complete(struct narrator *n)
{
    static const object_id nobody;
    struct map steps = MAP_INIT; /* object → 1 + its first step, or its first disruptive one */
    for (size_t i = n->out->n; i-- > 0;) {
        const struct plan_step *s = &n->out->v[i];
        uintptr_t at = (uintptr_t)map_get(&steps, s->object.b, sizeof(s->object.b));
        if (at == 0 || !n->out->v[at - 1].disruptive)
            map_set(&steps, s->object.b, sizeof(s->object.b), (void *)(uintptr_t)(i + 1));
    }
    for (size_t i = 0; i < n->plan->n; i++) {
        const struct kop *op = &n->plan->v[i];
        uintptr_t at = (uintptr_t)map_get(&steps, op->object.b, sizeof(op->object.b));
        if (at != 0) {
            n->out->v[at - 1].disruptive |= op->disruptive;
            continue;
        }
        if (ID_EQ(&op->object, &nobody) && n->out->n > 0 && !op->disruptive)
            continue;
        if (kop_is_row(op))
            steps_of_row_in_general(n, op);
        else
            narrator_of_link(n, op, what("Update the settings of %s", op->link->name))
                ->internal = true;
        map_set(&steps, op->object.b, sizeof(op->object.b), (void *)(uintptr_t)n->out->n);
    }
    map_done(&steps);
}

void plan_steps(const struct plan *p, const struct netstate *actual, struct plan_steps *ret)
{
    struct narrator n = {.plan = p, .actual = actual, .out = ret};
    *ret = (struct plan_steps){0};
    for (size_t i = 0; i < p->n; i++)
        if (!kop_is_row(&p->v[i]))
            note_link(&n, &p->v[i]);
    steps_rows_begin(&n);
    for (size_t i = 0; i < p->n; i++) {
        yield();
        if (kop_is_row(&p->v[i]))
            steps_of_row(&n, &p->v[i]);
        else
            steps_of_link(&n, &p->v[i]);
    }
    steps_rows_end(&n);
    complete(&n);
    map_done_with(&n.links, free);
}

void plan_steps_done(struct plan_steps *s)
{
    for (size_t i = 0; i < s->n; i++)
        free(s->v[i].text);
    free(s->v);
    *s = (struct plan_steps){0};
}
