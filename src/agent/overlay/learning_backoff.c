/* learning_backoff.c: limits how often one kernel entry is repaired. Another program, such as FRR,
 * may restore its own entry as fast as kar removes it. */
#include "agent/overlay/learning_inner.h"

#include <stdlib.h>
#include <string.h>

#include "agent/status/health.h"
#include "base/mem.h"

enum {
    REPAIRS_FREE = 8, /* then each further one waits, */
    DELAY_MS = 1000,  /* twice as long as the last */
    DOUBLINGS_MAX = 6,
    QUIET_MS = 5000, /* a repair that lasts this long ends the dispute */
    PAUSED_SYNC_MS = 10000,
};

struct repair_key {
    uint8_t table;
    struct mac mac; /* zero for a neighbour */
    struct ip ip;   /* only of a neighbour */
};

struct repair {
    unsigned count;
    time_ms next_at;
};

static struct repair_key key_of(enum table_type table, const struct mac *mac, const struct ip *ip)
{
    struct repair_key key;
    memset(&key, 0, sizeof(key));
    key.table = (uint8_t)table;
    if (table == TABLE_OF_NEIGHBOURS)
        key.ip = *ip;
    else
        key.mac = *mac;
    return key;
}

void backoff_review(struct segment *s)
{
    struct map kept = MAP_INIT_SEEDED(s->agent->learning->seed);
    time_ms now = s->repairs_pruned_at = agent_now(s->agent);
    bool disputed = false;
    const void *key;
    void *v;
    for (size_t i = 0; map_each(&s->repairs, &i, &key, NULL, &v);) {
        struct repair *r = v;
        if (r->next_at + QUIET_MS <= now) {
            free(r);
            continue;
        }
        map_set(&kept, key, sizeof(struct repair_key), r);
        disputed |= r->count > REPAIRS_FREE;
    }
    map_done(&s->repairs);
    s->repairs = kept;
    if (disputed) {
        segment_schedule(s, &s->sync_at, QUIET_MS);
    } else if (s->disputed[0]) {
        s->disputed[0] = '\0';
        health_changed(s->agent);
    }
}

static void note_dispute(struct segment *s, const struct table_entry *e)
{
    if (s->disputed[0])
        return;
    if (e->table == TABLE_OF_NEIGHBOURS)
        ip_format(&e->ip, s->disputed);
    else
        mac_format(&e->mac, s->disputed);
    health_changed(s->agent);
}

bool backoff_permits(struct segment *s, const struct table_entry *e, bool unknown)
{
    const struct repair_key key = key_of(e->table, &e->mac, &e->ip);
    time_ms now = agent_now(s->agent);
    if (unknown && agent_paused(s->agent)) {
        segment_schedule(s, &s->sync_at, PAUSED_SYNC_MS);
        return false;
    }
    if (s->repairs.n == 0 || s->repairs_pruned_at + QUIET_MS <= now)
        backoff_review(s);
    struct repair *r = map_get(&s->repairs, &key, sizeof(key));
    if (!r)
        map_set(&s->repairs, &key, sizeof(key), r = MEM_NEW(struct repair));
    if (r->next_at > now) {
        note_dispute(s, e);
        segment_schedule(s, &s->sync_at, r->next_at - now + DELAY_MS);
        return false;
    }
    r->count += r->count <= REPAIRS_FREE + DOUBLINGS_MAX;
    r->next_at = r->count > REPAIRS_FREE ? now + (DELAY_MS << (r->count - REPAIRS_FREE - 1)) : now;
    return true;
}

void backoff_forget(struct segment *s, const struct mac *mac, const struct ip *ip)
{
    const struct repair_key keys[] = {
        key_of(ip->family ? TABLE_OF_NEIGHBOURS : TABLE_OF_TUNNEL, mac, ip),
        key_of(ip->family ? TABLE_OF_NEIGHBOURS : TABLE_OF_BRIDGE, mac, ip)};
    for (size_t i = 0; s->repairs.n && i < ARRAY_LEN(keys); i++)
        free(map_remove(&s->repairs, &keys[i], sizeof(keys[i])));
}
