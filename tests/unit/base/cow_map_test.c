/* cow_map_test.c: forks of the map against plain arrays, over random histories. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/cow_map.h"
#include "base/mem.h"
#include "base/rng.h"

enum { KEYS = 1500, FORKS = 4, STEPS = 60000 };

static size_t values, copies;

static void *value_new(unsigned x)
{
    values++;
    return mem_dup(&x, sizeof(x));
}

static void *value_copy(const void *p)
{
    copies++;
    return value_new(*(const unsigned *)p);
}

static void value_drop(void *p)
{
    values--;
    free(p);
}

static const struct cow_type counted = {value_copy, value_drop};

struct model {
    unsigned value[KEYS], added[KEYS]; /* value 0: absent */
};

static void expect_same(const struct cow_map *m, const struct model *w)
{
    size_t n = 0;
    for (unsigned key = 0; key < KEYS; key++) {
        const unsigned *v = cow_map_get(m, &key, sizeof(key));
        assert_int_equal(v ? *v : 0, w->value[key]);
        n += v != NULL;
    }
    assert_int_equal(m->n, n);
    struct cow_item *all = cow_map_list(m);
    for (unsigned i = 0, last = 0; i < n; i++) {
        unsigned key = *(const unsigned *)all[i].key;
        assert_int_equal(*(const unsigned *)all[i].value, w->value[key]);
        assert_true(w->added[key] > last);
        last = w->added[key];
    }
    free(all);
}

static void change(struct cow_map *m, struct model *w, struct rng *r, unsigned step)
{
    const unsigned key = (unsigned)rng_below(r, KEYS);
    const bool shrinks = step / 10000 % 2;
    const uint64_t action = rng_below(r, 8);
    if (action == 0) {
        unsigned *v = cow_map_edit(m, &key, sizeof(key));
        assert_int_equal(v ? *v : 0, w->value[key]);
        if (v)
            *v = w->value[key] = step;
    } else if (action < (shrinks ? 7 : 3)) {
        cow_map_remove(m, &key, sizeof(key));
        w->value[key] = 0;
    } else {
        cow_map_set(m, &key, sizeof(key), value_new(step));
        w->added[key] = w->value[key] ? w->added[key] : step;
        w->value[key] = step;
    }
}

static void forks_are_independent(void **state)
{
    static struct model w[FORKS];
    struct cow_map m[FORKS];
    struct rng r;
    (void)state;
    rng_seed(&r, 1);
    for (size_t i = 0; i < FORKS; i++)
        m[i] = COW_MAP_INIT(&counted, 7);
    for (unsigned step = 1; step <= STEPS; step++) {
        size_t i = rng_below(&r, FORKS), from = rng_below(&r, FORKS);
        change(&m[i], &w[i], &r, step);
        if (step % 200 != 0 || i == from)
            continue;
        expect_same(&m[i], &w[i]);
        cow_map_done(&m[i]);
        m[i] = cow_map_fork(&m[from]);
        w[i] = w[from];
    }
    for (size_t i = 0; i < FORKS; i++) {
        expect_same(&m[i], &w[i]);
        cow_map_done(&m[i]);
    }
    assert_int_equal(values, 0);
}

static void only_a_shared_value_that_is_edited_is_copied(void **state)
{
    struct cow_map m = COW_MAP_INIT(&counted, 7);
    const unsigned one = 1, two = 2;
    (void)state;
    for (unsigned key = 0; key < KEYS; key++)
        cow_map_set(&m, &key, sizeof(key), value_new(key));
    copies = 0;
    struct cow_map fork = cow_map_fork(&m);
    cow_map_edit(&fork, &one, sizeof(one));
    cow_map_edit(&fork, &one, sizeof(one));
    cow_map_edit(&m, &one, sizeof(one));
    assert_ptr_equal(cow_map_get(&m, &two, sizeof(two)), cow_map_get(&fork, &two, sizeof(two)));
    cow_map_done(&m);
    cow_map_edit(&fork, &two, sizeof(two));
    assert_int_equal(copies, 1);
    cow_map_done(&fork);
    assert_int_equal(values, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(forks_are_independent),
        cmocka_unit_test(only_a_shared_value_that_is_edited_is_copied),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
