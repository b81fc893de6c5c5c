/* probe.c: who is asked next, and what was asked and is not answered yet. */
#include "gossip/member/probe.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void probes_done(struct probes *p)
{
    free(p->v);
    *p = (struct probes){0};
}

/* --- open questions -------------------------------------------------------- */

static void close_at(struct probes *p, size_t i)
{
    p->n--;
    memmove(&p->v[i], &p->v[i + 1], (p->n - i) * sizeof(*p->v));
}

struct probe *probes_open(
    struct probes *p, enum probe_kind kind, const node_id *target, time_ms now, time_ms due)
{
    if (p->n == PROBE_OPEN_MAX)
        close_at(p, 0);
    VEC_PUSH(
        p, ((struct probe){
               .number = ++p->number, .kind = kind, .target = *target, .sent = now, .due = due}));
    return &p->v[p->n - 1];
}

struct probe *probes_find(struct probes *p, uint32_t number, const node_id *target)
{
    for (size_t i = 0; i < p->n; i++) {
        if (p->v[i].number == number && ID_EQ(&p->v[i].target, target))
            return &p->v[i];
    }
    return NULL;
}

bool probes_asks(const struct probes *p, const node_id *target)
{
    for (size_t i = 0; i < p->n; i++) {
        if (p->v[i].kind != PROBE_CARRIED && ID_EQ(&p->v[i].target, target))
            return true;
    }
    return false;
}

void probes_close(struct probes *p, struct probe *q)
{
    close_at(p, (size_t)(q - p->v));
}

void probes_forget(struct probes *p, const node_id *target)
{
    for (size_t i = p->n; i > 0; i--) {
        if (ID_EQ(&p->v[i - 1].target, target))
            close_at(p, i - 1);
    }
}

void probes_excuse(struct probes *p, const node_id *target)
{
    for (size_t i = 0; i < p->n; i++) {
        if (p->v[i].kind == PROBE_OWN && ID_EQ(&p->v[i].target, target))
            p->v[i].kind = PROBE_ONCE;
    }
}

time_ms probes_deadline(const struct probes *p)
{
    time_ms due = TIME_NEVER;
    for (size_t i = 0; i < p->n; i++) {
        if (p->v[i].due < due)
            due = p->v[i].due;
    }
    return due;
}

/* --- the round ------------------------------------------------------------- */

static bool coprime(size_t a, size_t b)
{
    while (b != 0) {
        size_t rest = a % b;
        a = b;
        b = rest;
    }
    return a == 1;
}

/* A step that is coprime to n visits every number once, and no list has to be kept. */
void probes_round(struct probes *p, size_t n, uint64_t dice)
{
    p->round.n = p->round.left = n;
    p->round.at = dice % n;
    p->round.step = dice / n % n;
    while (!coprime(p->round.step, n))
        p->round.step++;
}

bool probes_next(struct probes *p, size_t *ret)
{
    if (p->round.left == 0)
        return false;
    p->round.left--;
    p->round.at = (p->round.at + p->round.step) % p->round.n;
    *ret = p->round.at;
    return true;
}
