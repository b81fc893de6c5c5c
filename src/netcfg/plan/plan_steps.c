/* plan_steps.c: one pass finds the net effect on each link, a second one describes it. */
#include "netcfg/plan/plan_steps.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/plan/plan_steps_parts.h"
#include "netcfg/state/tunnels.h"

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

const char *narrator_tunnel(const struct netif *l, struct err_text *ret)
{
    char title[NETMARK_TITLE], ip[IP_TEXT];
    netmark_title(l, title);
    return netif_is_mesh_device(l) ? err_text_format(ret, "the tunnel of %s to %s", title,
                                         ip_format(&l->attr[NA_VX_REMOTE].ip, ip))
                                   : err_text_format(ret, "the tunnel of %s", title);
}

const char *narrator_name(struct narrator *n, const char *name, struct err_text *ret)
{
    const struct link_fate *f = narrator_link(n, name);
    const struct netif *l = f->created != NULL ? f->created->link : f->before;
    return l != NULL && netif_is_tunnel(l) && l->ours ? narrator_tunnel(l, ret) : name;
}

void narrator_say(struct narrator *n, const struct kop *op, const char *fmt, ...)
{
    char text[ERR_TEXT_MAX];
    va_list args;
    va_start(args, fmt);
    vsnprintf(text, sizeof(text), fmt, args);
    va_end(args);
    text[0] = (char)toupper((unsigned char)text[0]);
    struct plan_step step = {
        .object = op->object,
        .disruptive = op->disruptive ||
                      (!kop_is_row(op) && narrator_link(n, op->link->name)->disruptive),
        .text = mem_strdup(text),
    };
    VEC_PUSH(n->out, step);
}

static void note_link(struct narrator *n, const struct kop *op)
{
    struct link_fate *f = narrator_link(n, op->link->name);
    f->disruptive |= op->disruptive;
    if (op->type == KOP_LINK_CREATE)
        f->created = op;
    if (op->type == KOP_LINK_DELETE)
        f->deleted = op;
    if (op->type == KOP_LINK_RENAME) {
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
        char text[KOP_TEXT];
        if (at != 0) {
            n->out->v[at - 1].disruptive |= op->disruptive;
            continue;
        }
        if (ID_EQ(&op->object, &nobody) && n->out->n > 0 && !op->disruptive)
            continue;
        if (kop_is_row(op))
            narrator_say(n, op, "%s", kop_format(op, text));
        else
            narrator_say(n, op, "Update the settings of %s", NAME_IN_STEP(n, op->link->name));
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
