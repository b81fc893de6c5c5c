/* tree_fragment.c: a record that needs several datagrams is cut into fragments and put together
 * again.
 *
 * By TCP one lost packet would cost 200 ms, and among a thousand nodes some always lose one.
 * Fragments of different senders are never mixed: a forged record is the fault of one member. */
#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "gossip/replica/replica_inner.h"

static_assert((int)FRAGMENTED_BYTES_MAX <= (int)READ_HERE_MAX, "a relay verifies it at once");

struct assembly {
    node_id from;
    struct record head;
    uint16_t missing; /* a bit for each fragment */
    uint8_t bytes[];
};

void fragments_send(struct replica *r, const node_id *to, const struct record *rec, uint16_t wanted,
    struct replica_out *out)
{
    struct buf body = BUF_INIT;
    for (unsigned i = 0; i < fragments_in(rec->n); i++) {
        if (!(wanted >> i & 1))
            continue;
        buf_clear(&body);
        fragment_encode(&body, rec, i);
        replica_send(r, out, to, MESSAGE_FRAGMENT, false, &body);
    }
    buf_done(&body);
}

/* Its index; the number of assemblies if there is none. */
static size_t assembly_find(const struct tree *t, const node_id *from, const struct record *head)
{
    size_t i = 0;
    for (; i < t->assemblies.n; i++) {
        const struct assembly *a = t->assemblies.v[i];
        if (ID_EQ(&a->from, from) && stream_key_cmp(&a->head.key, &head->key) == 0 &&
            a->head.seq == head->seq && a->head.n == head->n)
            break;
    }
    return i;
}

static struct assembly *assembly_remove(struct tree *t, size_t at)
{
    struct assembly *a = t->assemblies.v[at];
    for (t->assemblies.n--; at < t->assemblies.n; at++)
        t->assemblies.v[at] = t->assemblies.v[at + 1];
    return a;
}

/* The oldest gives way: the sender's own, if it has used its share. Returns the index. */
static size_t assembly_add(struct tree *t, const node_id *from, const struct record *head)
{
    size_t own = 0;
    for (size_t i = t->assemblies.n; i-- > 0;)
        if (ID_EQ(&t->assemblies.v[i]->from, from) && ++own == TREE_ASSEMBLIES_PEER_MAX)
            free(assembly_remove(t, i));
    if (t->assemblies.n == TREE_ASSEMBLIES_MAX)
        free(assembly_remove(t, 0));
    struct assembly *a = mem_alloc(sizeof(*a) + head->n);
    a->from = *from;
    a->head = *head;
    a->missing = (uint16_t)((1U << fragments_in(head->n)) - 1);
    VEC_PUSH(&t->assemblies, a);
    return t->assemblies.n - 1;
}

int fragment_heard(struct replica *r, const node_id *from, const uint8_t *p, size_t n, time_ms now,
    struct replica_out *out)
{
    struct tree *t = &r->tree;
    struct fragment fragment;
    if (!fragment_decode(p, n, &fragment))
        return -ERR_SYNTAX;
    size_t at = assembly_find(t, from, &fragment.head);
    if (at == t->assemblies.n)
        at = assembly_add(t, from, &fragment.head);
    struct assembly *a = t->assemblies.v[at];
    memcpy(a->bytes + (size_t)fragment.index * FRAGMENT_BYTES, fragment.p, fragment.n);
    a->missing &= (uint16_t) ~(1U << fragment.index);
    if (a->missing)
        return 0;
    assembly_remove(t, at);
    fragment.head.p = a->bytes;
    tree_heard(r, from, &fragment.head, now, out);
    int code = take_record(r, from, &fragment.head, ARRIVAL_PUSHED, now, out);
    free(a);
    return code;
}

void fragments_ask(
    struct replica *r, const node_id *from, const struct record *head, struct replica_out *out)
{
    const struct tree *t = &r->tree;
    struct buf body = BUF_INIT;
    size_t at = assembly_find(t, from, head);
    gaps_encode(&body, head, at < t->assemblies.n ? t->assemblies.v[at]->missing : FRAGMENTS_ALL);
    replica_send(r, out, from, MESSAGE_GAPS, false, &body);
    buf_done(&body);
}

void fragments_done(struct tree *t)
{
    for (size_t i = 0; i < t->assemblies.n; i++)
        free(t->assemblies.v[i]);
    free(t->assemblies.v);
}
