/* crowd_spread.c: how soon a change is stored on every node of a crowd, and what that costs.
 *
 *   crowd_spread NODES CHANGES [SEED]     prints the figures; 1 when one is out of bounds */
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "crowd.h"

enum { SMALL_BYTES = 100, GIVE_UP_MS = 20000 };

struct figures {
    double p99_ms, copies;
};

static int by_value(const void *a, const void *b)
{
    const double *x = a, *y = b;
    return (*x > *y) - (*x < *y);
}

/* Each record has a drawn origin, and counts until the last living node has stored it.
 * text_bytes 0: slots. */
static struct figures measure(struct crowd *c, const char *name, unsigned n, size_t text_bytes)
{
    double *ms = mem_alloc(n * sizeof(*ms)), copies = 0, each = (double)n * (c->up_n - 1);
    struct crowd_traffic before = c->sent;
    for (unsigned i = 0; i < n; i++) {
        struct crowd_node *x = crowd_any(c);
        const struct crowd_record *r = text_bytes ? crowd_change(x, text_bytes) : crowd_slot(x);
        for (int waited = 0; r->stored_n < c->up_n && waited < GIVE_UP_MS; waited++)
            crowd_run_ms(c, 1);
        if (r->stored_n < c->up_n) {
            printf("DOES NOT HOLD: %s: only %u of %u nodes have it\n", name, r->stored_n, c->up_n);
            exit(1);
        }
        crowd_run_ms(c, 80); /* so that no record is helped by the digests of another */
        ms[i] = (double)(r->last_us - r->made_us) / 1000;
        copies += (double)r->bytes_sent / (double)r->bytes.n;
    }
    qsort(ms, n, sizeof(*ms), by_value);
    struct figures f = {ms[(n * 99 + 99) / 100 - 1], copies / each};
    printf("%-22s %4u  %6.1f %6.1f %6.1f  %6.3f %9.2f %10.3f\n", name, n, ms[n / 2], f.p99_ms,
        ms[n - 1], f.copies, (double)(c->sent.datagrams - before.datagrams) / each,
        (double)(c->sent.handshakes - before.handshakes) / each);
    free(ms);
    return f;
}

int main(int argc, char **argv)
{
    if (argc < 3) {
        fprintf(stderr, "usage: crowd_spread NODES CHANGES [SEED]\n");
        return 2;
    }
    unsigned nodes = (unsigned)strtoul(argv[1], NULL, 10), n = (unsigned)strtoul(argv[2], NULL, 10);
    struct crowd *c = crowd_new(nodes, argc > 3 ? strtoull(argv[3], NULL, 10) : 1);
    setvbuf(stdout, NULL, _IOLBF, 0);
    crowd_start_all(c, 0);
    crowd_run_ms(c, 10000);
    printf(
        "%5u nodes                  ms until all have it  sent for each node and record\n", nodes);
    printf("                    records     p50    p99    max  copies datagrams handshakes\n");
    measure(c, "changes", n, SMALL_BYTES);
    measure(c, "slots", n / 10 + 1, 0);
    crowd_free(c);
    return 0;
}
