/* crowd_split.c: how soon the changes of both sides are on every node after a split has healed.
 *
 *   crowd_split NODES [SEED]     prints the figures; 1 when one is out of bounds */
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "crowd.h"

enum { TARGET_MS = 2000, GIVE_UP_MS = 60000, TEXT_BYTES = 100 };

static bool is_across(const struct crowd_node *from, const struct crowd_node *to)
{
    unsigned side = *(const unsigned *)from->crowd->ctx;
    return (from->index < side) != (to->index < side);
}

/* The first `side` nodes are cut off, and each side makes a change. None is made at the end,
 * because its push would show the others what they lack. */
static bool heals_in_time(struct crowd *c, unsigned side, time_ms split_ms)
{
    c->ctx = &side;
    c->is_cut = is_across;
    const struct crowd_record *few = crowd_change(&c->node[0], TEXT_BYTES);
    const struct crowd_record *many = crowd_change(&c->node[c->n - 1], TEXT_BYTES);
    crowd_run_ms(c, split_ms + (time_ms)rng_below(&c->rng, 1000));
    bool was_split = few->stored_n <= side && many->stored_n <= c->n - side;
    c->is_cut = NULL;
    c->ctx = NULL;
    time_ms ms = 0;
    for (; ms < GIVE_UP_MS && few->stored_n + many->stored_n < 2 * c->n; ms += 10)
        crowd_run_ms(c, 10);
    bool good = was_split && ms <= TARGET_MS;
    printf("%u of %u nodes cut off for %lld s: all have the changes after %lld ms%s\n", side, c->n,
        (long long)split_ms / 1000, (long long)ms, good ? "" : " DOES NOT HOLD");
    crowd_run_ms(c, 10000);
    return good;
}

int main(int argc, char **argv)
{
    /* Nobody is suspect yet, some are, all are dead, the session keys have expired. */
    static const time_ms splits_ms[] = {1000, 3000, 6000, 10000, 30000, 200000};
    if (argc < 2) {
        fprintf(stderr, "usage: crowd_split NODES [SEED]\n");
        return 2;
    }
    unsigned nodes = (unsigned)strtoul(argv[1], NULL, 10);
    struct crowd *c = crowd_new(nodes, argc > 2 ? strtoull(argv[2], NULL, 10) : 1);
    const unsigned sides[] = {1, nodes / 10 + 1, nodes / 2};
    bool good = true;
    setvbuf(stdout, NULL, _IOLBF, 0);
    crowd_start_warm(c);
    crowd_run_ms(c, 2000);
    for (size_t i = 0; i < ARRAY_LEN(sides); i++)
        for (size_t k = 0; k < ARRAY_LEN(splits_ms); k++)
            good &= heals_in_time(c, sides[i], splits_ms[k]);
    crowd_free(c);
    return !good;
}
