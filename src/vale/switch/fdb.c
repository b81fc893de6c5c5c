/* fdb.c: see switch/fdb.h. */
#include "vale/switch/fdb.h"

#include <endian.h>
#include <stdlib.h>
#include <sys/mman.h>

#include "base/mem.h"

/* ThreadSanitizer cannot know that a vector load reads each aligned word atomically. */
#if defined(__x86_64__) && !defined(__SANITIZE_THREAD__)
#define HAS_AVX2_SEARCH
#include <immintrin.h>
#endif

#ifndef MADV_COLLAPSE /* Linux 6.1, glibc 2.37 */
#define MADV_COLLAPSE 25
#endif

enum {
    ENTRIES = FDB_SETS * FDB_WAYS,
    TABLE_BYTES = ENTRIES * sizeof(uint64_t), /* a huge page */
    LARGE_ENTRIES =
        512, /* their sets fill the L1 cache, and are in two thirds of the small pages */
};

#define LOAD(x) atomic_load_explicit(&(x), memory_order_relaxed)
#define STORE(x, value) atomic_store_explicit(&(x), value, memory_order_relaxed)

/* --- memory ----------------------------------------------------------------------------------- */

static void *table_new(void)
{
    size_t bytes = TABLE_BYTES;
    uint8_t *p = mmap(NULL, 2 * bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (p == MAP_FAILED)
        mem_exhausted();
    size_t before = -(uintptr_t)p % bytes;
    if (before)
        munmap(p, before);
    munmap(p + before + bytes, bytes - before);
    return p + before;
}

void fdb_init(struct fdb *t, uint64_t random, struct port *const *ports)
{
    *t = (struct fdb){table_new(), random | 1, ports, MEM_NEW(struct fdb_index)};
}

void fdb_done(struct fdb *t)
{
    munmap((void *)t->sets, TABLE_BYTES);
    free(t->index);
}

/* The next entry in use, without touching sets that never had one. */
static fdb_entry *each(const struct fdb *t, uint32_t *cursor)
{
    while (*cursor < ENTRIES) {
        uint32_t set = *cursor / FDB_WAYS;
        uint64_t used = LOAD(t->index->groups[set / 64].used) >> set % 64;
        if (used & 1) {
            fdb_entry *entry = &t->sets[set][(*cursor)++ % FDB_WAYS];
            if (LOAD(*entry))
                return entry;
        } else {
            *cursor = (used ? set + (uint32_t)__builtin_ctzll(used) : (set | 63) + 1) * FDB_WAYS;
        }
    }
    return NULL;
}

void fdb_move_here(struct fdb *t)
{
    fdb_entry *copy = table_new(), *entry;
    for (uint32_t i = 0; (entry = each(t, &i));)
        STORE(copy[i - 1], LOAD(*entry));
    munmap((void *)t->sets, TABLE_BYTES);
    t->sets = (void *)copy;
    t->index->huge = false;
}

static bool is_large(const struct fdb *t)
{
    return LOAD(t->index->entries) >= LARGE_ENTRIES;
}

/* Where it fails, the kernel's khugepaged may do it later. */
void fdb_use_huge_page(struct fdb *t)
{
    if (t->index->huge || !is_large(t))
        return;
    t->index->huge = true;
    madvise((void *)t->sets, TABLE_BYTES, MADV_HUGEPAGE);
    madvise((void *)t->sets, TABLE_BYTES, MADV_COLLAPSE);
}

/* --- changes ---------------------------------------------------------------------------------- */

static struct fdb_row row_of(uint64_t entry)
{
    struct fdb_row row;
    entry = htole64(entry);
    memcpy(&row, &entry, sizeof(row));
    return row;
}

static size_t set_number(const struct fdb *t, const fdb_entry *entry)
{
    return (size_t)(entry - t->sets[0]) / FDB_WAYS;
}

static struct fdb_group *lock_group(struct fdb *t, const fdb_entry *entry)
{
    struct fdb_group *g = &t->index->groups[set_number(t, entry) / 64];
    spinlock_acquire(&g->lock);
    return g;
}

static void tell(struct fdb *t, uint64_t entry, bool known)
{
    struct fdb_row row = row_of(entry);
    struct port *p = t->ports[row.port];
    atomic_fetch_add_explicit(
        &t->index->held[row.port], known ? 1 : UINT32_MAX, memory_order_relaxed);
    if (p && p->ops->mac_changed)
        p->ops->mac_changed(p, row.mac, known);
}

static void replace(struct fdb *t, fdb_entry *entry, uint64_t by)
{
    if (!LOAD(*entry) != !by)
        atomic_fetch_add_explicit(&t->index->entries, by ? 1 : UINT32_MAX, memory_order_relaxed);
    if (LOAD(*entry))
        tell(t, LOAD(*entry), false);
    STORE(*entry, by);
    if (by)
        tell(t, by, true);
}

static uint32_t held_by_port_of(const struct fdb *t, uint64_t entry)
{
    return LOAD(t->index->held[row_of(entry).port]);
}

/* The address's entry, else a free one, else one to displace; NULL: none. */
static fdb_entry *place_for(const struct fdb *t, fdb_entry *set, uint64_t fresh)
{
    fdb_entry *victim = set;
    for (fdb_entry *entry = set; entry < set + FDB_WAYS; entry++)
        if (((LOAD(*entry) ^ fresh) & FDB_MAC_MASK) == 0)
            return entry;
    for (fdb_entry *entry = set; entry < set + FDB_WAYS; entry++) {
        if (!LOAD(*entry))
            return entry;
        if (held_by_port_of(t, LOAD(*entry)) > held_by_port_of(t, LOAD(*victim)))
            victim = entry;
    }
    return held_by_port_of(t, LOAD(*victim)) < held_by_port_of(t, fresh) ? NULL : victim;
}

void fdb_learn(struct fdb *t, uint64_t mac, uint8_t port)
{
    uint64_t fresh = mac | (uint64_t)port << FDB_PORT_SHIFT;
    fdb_entry *set = fdb_set(t, mac);
    struct fdb_group *g = lock_group(t, set);
    fdb_entry *entry = place_for(t, set, fresh);
    if (entry && (LOAD(*entry) ^ fresh) << (64 - FDB_AGE_SHIFT) == 0) {
        STORE(*entry, fresh);
    } else if (entry) {
        STORE(g->used, LOAD(g->used) | UINT64_C(1) << set_number(t, set) % 64);
        replace(t, entry, fresh);
    }
    spinlock_release(&g->lock);
}

static void age(struct fdb *t, fdb_entry *entry)
{
    uint64_t was = LOAD(*entry);
    struct fdb_row row = row_of(was);
    struct port *p = t->ports[row.port];
    if (p && p->ops->mac_was_active && p->ops->mac_was_active(p, row.mac))
        STORE(*entry, was - ((uint64_t)row.age << FDB_AGE_SHIFT));
    else if (row.age == FDB_AGE_STEPS)
        replace(t, entry, 0);
    else if (was)
        STORE(*entry, was + (UINT64_C(1) << FDB_AGE_SHIFT));
}

void fdb_age(struct fdb *t)
{
    fdb_entry *entry;
    for (uint32_t i = 0; (entry = each(t, &i));) {
        struct fdb_group *g = lock_group(t, entry);
        age(t, entry);
        spinlock_release(&g->lock);
    }
}

void fdb_forget_port(struct fdb *t, uint8_t port)
{
    fdb_entry *entry;
    for (uint32_t i = 0; LOAD(t->index->held[port]) && (entry = each(t, &i));) {
        if (row_of(LOAD(*entry)).port != port)
            continue;
        struct fdb_group *g = lock_group(t, entry);
        if (row_of(LOAD(*entry)).port == port)
            replace(t, entry, 0);
        spinlock_release(&g->lock);
    }
}

/* --- look-ups --------------------------------------------------------------------------------- */

size_t fdb_list(const struct fdb *t, uint32_t *cursor, struct fdb_row *ret, size_t most)
{
    size_t n = 0;
    for (const fdb_entry *entry; n < most && (entry = each(t, cursor));) {
        ret[n] = row_of(LOAD(*entry));
        n += ret[n].port != 0; /* another worker may just have removed it */
    }
    return n;
}

/* The entry of the address; if there is none, any other. */
typedef uint64_t search_fn(const fdb_entry *set, uint64_t mac);

static inline uint64_t search(const fdb_entry *set, uint64_t mac)
{
    uint64_t entry = 0;
    for (unsigned i = 0; i < FDB_WAYS && ((entry = LOAD(set[i])) & FDB_MAC_MASK) != mac; i++)
        ;
    return entry;
}

static inline uint8_t port_if_found(uint64_t entry, uint64_t mac)
{
    return (entry & FDB_MAC_MASK) == mac ? (uint8_t)(entry >> FDB_PORT_SHIFT) : 0;
}

uint8_t fdb_lookup(const struct fdb *t, uint64_t mac)
{
    return port_if_found(search(fdb_set(t, mac), mac), mac);
}

/* `entry` is what a search for the source has found. false: no frame may have this source. */
static inline bool learn_source(struct fdb *t, uint64_t entry, uint64_t mac, uint8_t port)
{
    if (entry == (mac | (uint64_t)port << FDB_PORT_SHIFT))
        return true;
    if (!mac || mac & 1)
        return false;
    fdb_learn(t, mac, port);
    return true;
}

/* The sets are in the cache, and nearly every address is the first of its set. */
static void resolve_small(
    struct fdb *t, const struct fdb_query *v, unsigned n, uint8_t port, uint8_t *restrict ret)
{
    const struct fdb table = *t;
    for (unsigned i = 0; i < n;) {
        uint64_t from = v[i].from;
        if (!learn_source(t, search(fdb_set(&table, from), from), from, port)) {
            ret[i++] = FDB_BAD_SOURCE;
            continue;
        }
        do {
            uint64_t to = v[i].to, first = LOAD(*fdb_set(&table, to)) ^ to;
            ret[i] = __builtin_expect(first & FDB_MAC_MASK, 0) ? fdb_lookup(t, to)
                                                               : (uint8_t)(first >> FDB_PORT_SHIFT);
        } while (++i < n && v[i].from == from);
    }
}

/* Fetches all sets before it reads the first, so that their cache misses overlap. */
__attribute__((always_inline)) static inline void resolve_large(struct fdb *t,
    const struct fdb_query *v, unsigned n, uint8_t port, uint8_t *restrict ret, search_fn *find)
{
    const fdb_entry *to[VALE_BATCH_MAX], *from[VALE_BATCH_MAX];
    const struct fdb table = *t;
    for (unsigned i = 0; i < n; i++) {
        __builtin_prefetch((const void *)(to[i] = fdb_set(&table, v[i].to)));
        __builtin_prefetch((const void *)(from[i] = fdb_set(&table, v[i].from)));
    }
    for (unsigned i = 0; i < n; i++)
        ret[i] = learn_source(t, find(from[i], v[i].from), v[i].from, port)
                     ? port_if_found(find(to[i], v[i].to), v[i].to)
                     : FDB_BAD_SOURCE;
}

#ifdef HAS_AVX2_SEARCH
/* Without a branch: in a large table the processor cannot predict which way has the address. */
__attribute__((target("avx2"))) static inline uint64_t search_avx2(
    const fdb_entry *set, uint64_t mac)
{
    const __m256i *halves = (const __m256i *)set, mask = _mm256_set1_epi64x(FDB_MAC_MASK);
    __m256i wanted = _mm256_set1_epi64x((long long)mac);
    __m256i low = _mm256_cmpeq_epi64(halves[0] & mask, wanted);
    __m256i high = _mm256_cmpeq_epi64(halves[1] & mask, wanted);
    int ways = _mm256_movemask_pd((__m256d)low) | _mm256_movemask_pd((__m256d)high) << 4;
    return LOAD(set[__builtin_ctz((unsigned)ways | 1U << (FDB_WAYS - 1))]);
}

__attribute__((target("avx2"))) static void resolve_avx2(
    struct fdb *t, const struct fdb_query *v, unsigned n, uint8_t port, uint8_t *ret)
{
    resolve_large(t, v, n, port, ret, search_avx2);
}
#endif

void fdb_resolve(struct fdb *t, const struct fdb_query *v, unsigned n, uint8_t port, uint8_t *ret)
{
    if (!is_large(t))
        resolve_small(t, v, n, port, ret);
#ifdef HAS_AVX2_SEARCH
    else if (__builtin_cpu_supports("avx2"))
        resolve_avx2(t, v, n, port, ret);
#endif
    else
        resolve_large(t, v, n, port, ret, search);
}
