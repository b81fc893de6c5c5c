/* rumor.c: what is said of members, and how often it has been said. */
#include "gossip/member/rumor.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"

/* --- bytes ----------------------------------------------------------------- */

static size_t ip_bytes(const struct ip *ip)
{
    return ip->family == 4 ? 4 : ip->family == 6 ? 16 : 0;
}

void rumor_pack(struct buf *b, const struct rumor *r)
{
    pack_bin(b, r->member.b, ID_BYTES);
    pack_bin(b, r->by.b, ID_BYTES);
    pack_uint(b, r->state);
    pack_uint(b, r->epoch);
    pack_uint(b, r->incarnation);
    pack_bin(b, r->at.ip.b, ip_bytes(&r->at.ip));
    pack_uint(b, r->at.port);
}

static uint32_t unpack_up_to(struct unpack *u, uint64_t max)
{
    uint64_t x = unpack_uint(u);
    if (x > max)
        u->bad = true;
    return u->bad ? 0 : (uint32_t)x;
}

struct rumor rumor_unpack(struct unpack *u)
{
    struct rumor r = {0};
    unpack_id(u, r.member.b, ID_BYTES);
    unpack_id(u, r.by.b, ID_BYTES);
    r.state = (enum member_state)unpack_up_to(u, MEMBER_STATES - 1);
    r.epoch = unpack_up_to(u, UINT32_MAX);
    r.incarnation = unpack_up_to(u, UINT32_MAX);
    size_t n = 0;
    const uint8_t *ip = unpack_bin(u, sizeof(r.at.ip.b), &n);
    r.at.port = (uint16_t)unpack_up_to(u, UINT16_MAX);
    if (u->bad || r.state == MEMBER_UNKNOWN || (n != 0 && n != 4 && n != 16)) {
        u->bad = true;
        return (struct rumor){0};
    }
    r.at.ip.family = n == 4 ? 4 : n == 16 ? 6 : 0;
    if (n > 0)
        memcpy(r.at.ip.b, ip, n);
    return r;
}

/* --- the queue ------------------------------------------------------------- */

struct told {
    struct rumor rumor;
    unsigned times;
    uint64_t order;
};

void rumors_done(struct rumors *q)
{
    free(q->v);
    *q = (struct rumors){0};
}

/* Less often told, and among those the younger. */
static bool goes_before(const struct told *a, const struct told *b)
{
    return a->times != b->times ? a->times < b->times : a->order > b->order;
}

void rumors_forget(struct rumors *q, const node_id *member)
{
    for (size_t i = 0; i < q->n; i++) {
        if (ID_EQ(&q->v[i].rumor.member, member)) {
            q->v[i] = q->v[--q->n];
            return;
        }
    }
}

void rumors_add(struct rumors *q, const struct rumor *r)
{
    rumors_forget(q, &r->member);
    if (q->n == RUMORS_QUEUED_MAX) {
        size_t last = 0;
        for (size_t i = 1; i < q->n; i++)
            last = goes_before(&q->v[last], &q->v[i]) ? i : last;
        q->v[last] = q->v[--q->n];
    }
    VEC_PUSH(q, ((struct told){.rumor = *r, .order = ++q->order}));
}

static void drop_told(struct rumors *q, unsigned times)
{
    for (size_t i = q->n; i > 0; i--) {
        if (q->v[i - 1].times >= times)
            q->v[i - 1] = q->v[--q->n];
    }
}

void rumors_age(struct rumors *q, unsigned times)
{
    for (size_t i = 0; i < q->n; i++) {
        if (q->v[i].rumor.state != MEMBER_SUSPECT)
            q->v[i].times += times / 4;
    }
    drop_told(q, times);
}

size_t rumors_take(struct rumors *q, unsigned times, size_t n_max, struct rumor *ret)
{
    struct told *best[RUMORS_RIDING_MAX];
    size_t n = 0;
    assert(n_max <= RUMORS_RIDING_MAX);
    for (size_t i = 0; i < q->n; i++) {
        struct told *t = &q->v[i];
        size_t at = n;
        while (at > 0 && goes_before(t, best[at - 1]))
            at--;
        if (at >= n_max)
            continue;
        n += n < n_max;
        memmove(&best[at + 1], &best[at], (n - 1 - at) * sizeof(best[0]));
        best[at] = t;
    }
    for (size_t i = 0; i < n; i++) {
        ret[i] = best[i]->rumor;
        best[i]->times++;
    }
    drop_told(q, times);
    return n;
}

unsigned rumor_times(size_t n)
{
    unsigned log2_n = 1;
    for (size_t reach = 2; reach < n; reach *= 2)
        log2_n++;
    return 3 * log2_n;
}
