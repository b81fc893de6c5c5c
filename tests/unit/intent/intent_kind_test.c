/* An object is of one kind, and there is one cluster object, whatever a member signs: the intent is
 * the one that results without such operations, in any order of arrival. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>

#include "base/rng.h"
#include "test_change.h"

enum { NODES = 3, CHANGES = 14, ORDERS_TRIED = 8, LIVES = 300 };

struct life {
    struct rng r;
    struct test_node node[NODES]; /* the first one founded the cluster */
    struct change *v[CHANGES + 1];
    bool counts[CHANGES + 1]; /* a member may say so */
    size_t n;
    struct intent *honest; /* of those that count */
};

static void life_add(struct life *l, unsigned node, struct change *c, bool counts)
{
    memcpy(c->cluster.b, l->node[0].id.b, sizeof(c->cluster.b));
    test_change_end(&l->node[node], c);
    l->counts[l->n] = counts;
    l->v[l->n++] = c;
    if (counts)
        intent_apply(l->honest, c);
}

static struct object *object_any(struct life *l, enum kind kind)
{
    char name[16];
    snprintf(name, sizeof(name), "o%u", (unsigned)rng_below(&l->r, 5));
    return test_object(kind, name, "all", rng_below(&l->r, 2) ? "{\"mtu\":1400}" : "{}");
}

/* Of an object that is there: an edit or its deletion, or one as another kind. */
static void change_one(struct life *l, unsigned node, struct change *c)
{
    rev_id bases[64];
    const struct change *made = l->v[rng_below(&l->r, l->n)];
    const struct object *is = made->ops[0].object;
    size_t bases_n = test_bases(l->honest, &is->id, bases);
    bool strange = rng_below(&l->r, 2), deletes = rng_below(&l->r, 4) == 0;
    const struct entry *e = intent_entry(l->honest, &is->id);
    enum kind kind = e && e->revs_n ? e->revs[0]->object->kind : is->kind;
    if (strange)
        kind = (enum kind)((kind + 1 + rng_below(&l->r, KIND_COUNT - 1)) % KIND_COUNT);
    bool counts = e && !strange && !(deletes && kind == KIND_CLUSTER);
    if (deletes) {
        change_add_delete(c, &is->id, kind, "gone", bases, bases_n);
    } else {
        struct object *o = object_any(l, kind);
        o->id = is->id;
        change_add_put(c, o, bases, bases_n);
    }
    life_add(l, node, c, counts);
}

static void life_make(struct life *l, uint64_t seed)
{
    *l = (struct life){.honest = intent_new()};
    rng_seed(&l->r, seed);
    for (unsigned i = 0; i < NODES; i++)
        test_node_make(&l->node[i], (uint8_t)(i + 1));
    struct change *c = test_change_begin(&l->node[0], 1000);
    change_add_put(c, test_object(KIND_CLUSTER, "lab", "all", "{}"), NULL, 0);
    life_add(l, 0, c, true);
    while (l->n < CHANGES) {
        bool creates = rng_below(&l->r, 3) == 0;
        enum kind kind = (enum kind)rng_below(&l->r, KIND_COUNT);
        /* The founder makes no second cluster object. */
        unsigned first = creates && kind == KIND_CLUSTER;
        unsigned node = first + (unsigned)rng_below(&l->r, NODES - first);
        l->node[node].clock = 0; /* who lies also says when it was */
        c = test_change_begin(&l->node[node], 1 + (time_ms)rng_below(&l->r, 3000));
        if (creates) {
            change_add_put(c, object_any(l, kind), NULL, 0);
            life_add(l, node, c, kind != KIND_CLUSTER);
        } else {
            change_one(l, node, c);
        }
    }
}

static void life_done(struct life *l)
{
    for (size_t i = 0; i < l->n; i++)
        change_free(l->v[i]);
    intent_free(l->honest);
}

/* Everything that can be asked of it. */
static void intent_print(const struct intent *in, struct buf *ret)
{
    const struct object *o;
    const struct entry *e;
    buf_printf(ret, "%zu objects\n", intent_count(in));
    for (size_t i = 0; (o = intent_each(in, -1, &i));) {
        e = intent_entry(in, &o->id);
        buf_printf(ret, "%s %s %s", schema_kinds[o->kind].name, o->name, ID_TEXT(&o->id));
        for (size_t k = 0; k < e->revs_n; k++)
            buf_printf(ret, " %.8s", ID_TEXT(&e->revs[k]->rev));
        buf_printf(ret, " %d\n", intent_find(in, o->kind, o->name, NULL, NULL) != NULL);
    }
    for (size_t i = 0; (e = intent_each_conflict(in, &i));)
        buf_printf(ret, "conflict %s\n", ID_TEXT(&e->id));
}

static void test_any_order_is_what_counts(void **state)
{
    (void)state;
    const char *given = getenv("KAR_SEED");
    uint64_t seed = given ? strtoull(given, NULL, 0) : 20260131;
    size_t lies = 0;
    print_message("KAR_SEED=%llu\n", (unsigned long long)seed);
    for (uint64_t k = 0; k < LIVES; k++) {
        struct life l;
        struct buf expected = BUF_INIT, got = BUF_INIT;
        life_make(&l, seed + k);
        intent_print(l.honest, &expected);
        for (size_t i = 0; i < l.n; i++)
            lies += !l.counts[i];
        for (int order = 0; order < ORDERS_TRIED; order++) {
            struct intent *in = intent_new();
            for (size_t i = 0; i < l.n; i++) {
                intent_apply(in, l.v[i]);
                if (rng_below(&l.r, 4) == 0)
                    intent_apply(in, l.v[rng_below(&l.r, l.n)]);
                if (rng_below(&l.r, 8) == 0) {
                    struct intent *f = intent_fork(in);
                    intent_free(in);
                    in = f;
                }
            }
            buf_clear(&got);
            intent_print(in, &got);
            if (strcmp(buf_cstr(&expected), buf_cstr(&got)) != 0)
                fail_msg("KAR_SEED=%llu: expected\n%s---\n%s", (unsigned long long)(seed + k),
                    buf_cstr(&expected), buf_cstr(&got));
            intent_free(in);
            for (size_t i = l.n; i > 1; i--) {
                size_t other = rng_below(&l.r, i);
                struct change *c = l.v[i - 1];
                l.v[i - 1] = l.v[other];
                l.v[other] = c;
            }
        }
        life_done(&l);
        buf_done(&expected);
        buf_done(&got);
    }
    assert_true(lies > LIVES);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_any_order_is_what_counts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
