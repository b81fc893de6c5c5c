/* fdb.c: see switch/fdb.h. */
#include "vale/switch/fdb.h"

#include <endian.h>
#include <sys/mman.h>

#include "base/mem.h"

enum { ENTRIES = FDB_SETS * FDB_WAYS, TABLE_BYTES = ENTRIES * sizeof(uint64_t) };

static void *table_new(void)
{
    void *p = mmap(NULL, TABLE_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (p == MAP_FAILED)
        mem_exhausted();
    return p;
}

void fdb_init(struct fdb *t, uint64_t random, struct port *const *ports)
{
    *t = (struct fdb){.sets = table_new(), .key = random | 1, .ports = ports};
}

void fdb_done(struct fdb *t)
{
    munmap(t->sets, TABLE_BYTES);
}

/* The next entry in use, without touching sets that never had one. */
static uint64_t *each(const struct fdb *t, uint32_t *cursor)
{
    while (*cursor < ENTRIES) {
        uint32_t set = *cursor / FDB_WAYS;
        uint64_t used = t->used[set / 64] >> set % 64;
        if (used & 1) {
            uint64_t *entry = &t->sets[set][(*cursor)++ % FDB_WAYS];
            if (*entry)
                return entry;
        } else {
            *cursor = (used ? set + (uint32_t)__builtin_ctzll(used) : (set | 63) + 1) * FDB_WAYS;
        }
    }
    return NULL;
}

void fdb_move_here(struct fdb *t)
{
    uint64_t *copy = table_new(), *entry;
    for (uint32_t i = 0; (entry = each(t, &i));)
        copy[i - 1] = *entry;
    fdb_done(t);
    t->sets = (void *)copy;
}

static struct fdb_row row_of(uint64_t entry)
{
    struct fdb_row row;
    entry = htole64(entry);
    memcpy(&row, &entry, sizeof(row));
    return row;
}

static void tell(struct fdb *t, uint64_t entry, bool known)
{
    struct fdb_row row = row_of(entry);
    struct port *p = t->ports[row.port];
    t->held[row.port] += known ? 1 : UINT32_MAX;
    if (p && p->ops->mac_changed)
        p->ops->mac_changed(p, row.mac, known);
}

static void replace(struct fdb *t, uint64_t *entry, uint64_t by)
{
    if (*entry)
        tell(t, *entry, false);
    *entry = by;
    if (by)
        tell(t, by, true);
}

void fdb_learn(struct fdb *t, uint64_t mac, uint8_t port)
{
    uint64_t *set = fdb_set(t, mac), *victim = set;
    uint64_t fresh = mac | (uint64_t)port << FDB_PORT_SHIFT;
    for (uint64_t *entry = set; entry < set + FDB_WAYS; entry++) {
        if ((*entry & FDB_MAC_MASK) != mac)
            continue;
        if (row_of(*entry).port == port)
            *entry = fresh;
        else
            replace(t, entry, fresh);
        return;
    }
    for (uint64_t *entry = set; *victim && entry < set + FDB_WAYS; entry++)
        if (!*entry || t->held[row_of(*entry).port] > t->held[row_of(*victim).port])
            victim = entry;
    if (*victim && t->held[row_of(*victim).port] < t->held[port])
        return;
    size_t number = (size_t)(set - t->sets[0]) / FDB_WAYS;
    t->used[number / 64] |= UINT64_C(1) << number % 64;
    replace(t, victim, fresh);
}

void fdb_age(struct fdb *t)
{
    uint64_t *entry;
    for (uint32_t i = 0; (entry = each(t, &i));) {
        struct fdb_row row = row_of(*entry);
        struct port *p = t->ports[row.port];
        if (p && p->ops->mac_was_active && p->ops->mac_was_active(p, row.mac))
            *entry -= (uint64_t)row.age << FDB_AGE_SHIFT;
        else if (row.age < FDB_AGE_STEPS)
            *entry += UINT64_C(1) << FDB_AGE_SHIFT;
        else
            replace(t, entry, 0);
    }
}

void fdb_forget_port(struct fdb *t, uint8_t port)
{
    uint64_t *entry;
    for (uint32_t i = 0; t->held[port] && (entry = each(t, &i));)
        if (row_of(*entry).port == port)
            replace(t, entry, 0);
}

size_t fdb_list(const struct fdb *t, uint32_t *cursor, struct fdb_row *ret, size_t most)
{
    size_t n = 0;
    for (const uint64_t *entry; n < most && (entry = each(t, cursor));)
        ret[n++] = row_of(*entry);
    return n;
}
