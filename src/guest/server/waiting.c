/* waiting.c: keeps a DHCP request until kard has granted the lease, which takes milliseconds. The
 * client would repeat it only after seconds. */
#include <stdlib.h>

#include "base/mem.h"
#include "guest/server/server.h"

enum { WAITING_MAX = 1024, WAITING_MS = 5000 };

struct waiting {
    struct {
        object_id segment;
        struct mac mac;
    } key;
    time_ms since;
    size_t n;
    uint8_t p[];
};

void waiting_add(
    struct server *s, const struct segment *x, const struct mac *mac, const uint8_t *p, size_t n)
{
    struct waiting *w = mem_alloc(sizeof(*w) + n), *oldest;
    *w = (struct waiting){{x->is.id, *mac}, s->now, n};
    memcpy(w->p, p, n);
    free(map_remove(&s->waiting, &w->key, sizeof(w->key)));
    if (s->waiting.n == WAITING_MAX &&
        map_each(&s->waiting, &(size_t){0}, NULL, NULL, (void **)&oldest))
        free(map_remove(&s->waiting, &oldest->key, sizeof(oldest->key)));
    map_set(&s->waiting, &w->key, sizeof(w->key), w);
}

void waiting_answer(struct server *s)
{
    struct waiting *w;
    for (size_t i = 0; map_each(&s->waiting, &i, NULL, NULL, (void **)&w);) {
        const struct segment *x = table_segment(&s->table, &w->key.segment);
        bool is_current = x && x->listener && s->now - w->since < WAITING_MS;
        if (is_current && !table_by_mac(&s->table, x, &w->key.mac))
            continue;
        map_remove(&s->waiting, &w->key, sizeof(w->key));
        if (is_current)
            listener_serve_dhcp(s, x->listener, w->p, w->n);
        free(w);
    }
}
