/* netdev_bypass.c: a change is written to the tables of all members, so each is a copy of any
 * other.
 *
 * The control thread adds and removes members while the worker runs the others. It holds their lock
 * for some microseconds, and never across a system call. */
#include "vale/switch/netdev_bypass.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/queue.h>

#include "base/mem.h"
#include "vale/bypass_table.h"

struct tally {
    uint64_t packets, bytes;
};

struct bypass {
    LIST_ENTRY(bypass) link;
    struct group *group;
    volatile struct bypass_table *table;
    uint8_t number;
    struct tally rx, tx; /* not yet in the port's counters */
};

/* The members of one switch. */
struct group {
    LIST_ENTRY(group) link;
    char vale[VALE_NAME];
    pthread_mutex_t lock;
    LIST_HEAD(, bypass) members;
    bool taken[BYPASS_MEMBERS];
};

static LIST_HEAD(, group) groups; /* the control thread's */

static struct group *group_of(const char *vale)
{
    for (struct group *g = LIST_FIRST(&groups); g; g = LIST_NEXT(g, link))
        if (strcmp(g->vale, vale) == 0)
            return g;
    struct group *g = MEM_NEW(struct group);
    snprintf(g->vale, sizeof(g->vale), "%s", vale);
    pthread_mutex_init(&g->lock, NULL);
    LIST_INSERT_HEAD(&groups, g, link);
    return g;
}

static uint8_t take_number(struct group *g)
{
    for (unsigned number = 1; number < BYPASS_MEMBERS; number++)
        if (!g->taken[number]) {
            g->taken[number] = true;
            return (uint8_t)number;
        }
    return 0;
}

static void set_entry(struct group *g, uint64_t i, uint64_t entry)
{
    for (struct bypass *m = LIST_FIRST(&g->members); m; m = LIST_NEXT(m, link))
        m->table->entries[i] = entry;
}

static void collect(struct bypass *from, struct bypass *to)
{
    volatile uint64_t *counter = &from->table->members[to->number].sent;
    if (*counter == 0)
        return;
    uint64_t sent = __atomic_exchange_n(counter, 0, __ATOMIC_RELAXED);
    uint64_t packets = sent >> BYPASS_BYTES_BITS, bytes = sent % (1ull << BYPASS_BYTES_BITS);
    from->rx.packets += packets;
    from->rx.bytes += bytes;
    to->tx.packets += packets;
    to->tx.bytes += bytes;
}

static void add_member(struct group *g, struct bypass *b, uint32_t ifindex)
{
    b->table->self = b->number;
    b->table->members[b->number].ifindex = ifindex;
    pthread_mutex_lock(&g->lock);
    struct bypass *first = LIST_FIRST(&g->members);
    for (struct bypass *m = first; m; m = LIST_NEXT(m, link)) {
        m->table->members[b->number] = b->table->members[b->number];
        b->table->members[m->number] = m->table->members[m->number];
    }
    for (size_t i = 0; first && i < BYPASS_ENTRIES; i++)
        b->table->entries[i] = first->table->entries[i];
    LIST_INSERT_HEAD(&g->members, b, link);
    pthread_mutex_unlock(&g->lock);
}

static struct bypass_table *map_table(int fd)
{
    return mmap(NULL, sizeof(struct bypass_table), PROT_READ | PROT_WRITE,
        MAP_SHARED | MAP_POPULATE, fd, 0);
}

struct bypass *bypass_join(const char *vale, uint32_t ifindex, int table_fd)
{
    struct bypass_table *table = map_table(table_fd);
    if (table == MAP_FAILED)
        return NULL;
    struct group *g = table->layout == BYPASS_LAYOUT ? group_of(vale) : NULL;
    uint8_t number = g ? take_number(g) : 0;
    if (number == 0) {
        munmap(table, sizeof(*table));
        return NULL;
    }
    struct bypass *b = MEM_NEW(struct bypass);
    *b = (struct bypass){.group = g, .table = table, .number = number};
    add_member(g, b, ifindex);
    return b;
}

/* The entries are cleared, since one that the new MAC table lacks would never expire. */
struct bypass *bypass_rejoin(const char *vale, int table_fd)
{
    struct bypass_table *table = map_table(table_fd);
    if (table == MAP_FAILED)
        return NULL;
    uint32_t number = table->layout == BYPASS_LAYOUT ? table->self : 0;
    struct group *g = number && number < BYPASS_MEMBERS ? group_of(vale) : NULL;
    if (!g || g->taken[number]) {
        munmap(table, sizeof(*table));
        return NULL;
    }
    struct bypass *b = MEM_NEW(struct bypass);
    *b = (struct bypass){.group = g, .table = table, .number = (uint8_t)number};
    for (size_t i = 0; i < BYPASS_ENTRIES; i++)
        b->table->entries[i] = 0;
    g->taken[number] = true;
    LIST_INSERT_HEAD(&g->members, b, link);
    return b;
}

void bypass_leave(struct bypass *b)
{
    if (!b)
        return;
    struct group *g = b->group;
    pthread_mutex_lock(&g->lock);
    for (size_t i = 0; i < BYPASS_ENTRIES; i++)
        if ((uint8_t)b->table->entries[i] == b->number)
            set_entry(g, i, 0);
    LIST_REMOVE(b, link);
    for (struct bypass *m = LIST_FIRST(&g->members); m; m = LIST_NEXT(m, link)) {
        collect(m, b);
        collect(b, m);
    }
    pthread_mutex_unlock(&g->lock);

    g->taken[b->number] = false;
    munmap((void *)b->table, sizeof(*b->table));
    free(b);
    if (LIST_EMPTY(&g->members)) {
        LIST_REMOVE(g, link);
        pthread_mutex_destroy(&g->lock);
        free(g);
    }
}

static uint64_t mac_number(const uint8_t mac[6])
{
    uint64_t n = 0;
    for (size_t i = 0; i < 6; i++)
        n = n << 8 | mac[i];
    return n;
}

/* The address's entry; else a free one of its set; else BYPASS_ENTRIES. */
static uint64_t place_of(const struct bypass *b, uint64_t mac)
{
    uint64_t place = BYPASS_ENTRIES;
    for (uint64_t i = bypass_set(mac); i < bypass_set(mac) + BYPASS_WAYS; i++) {
        uint64_t entry = b->table->entries[i];
        if (entry != 0 && entry >> 8 == mac)
            return i;
        if (entry == 0 && i < place)
            place = i;
    }
    return place;
}

void bypass_mac_changed(struct bypass *b, const uint8_t mac[6], bool known)
{
    uint64_t address = mac_number(mac), entry = bypass_entry(address, b->number);
    pthread_mutex_lock(&b->group->lock);
    uint64_t i = place_of(b, address);
    if (i < BYPASS_ENTRIES && (known || b->table->entries[i] == entry))
        set_entry(b->group, i, known ? entry : 0);
    pthread_mutex_unlock(&b->group->lock);
}

bool bypass_mac_was_active(struct bypass *b, const uint8_t mac[6])
{
    pthread_mutex_lock(&b->group->lock);
    uint64_t i = place_of(b, mac_number(mac));
    bool active = i < BYPASS_ENTRIES &&
                  __atomic_exchange_n(&b->table->active[i], 0, __ATOMIC_RELAXED);
    pthread_mutex_unlock(&b->group->lock);
    return active;
}

void bypass_set_mtu(struct bypass *b, uint32_t mtu)
{
    pthread_mutex_lock(&b->group->lock);
    if (b->table->members[b->number].mtu != mtu)
        for (struct bypass *m = LIST_FIRST(&b->group->members); m; m = LIST_NEXT(m, link))
            m->table->members[b->number].mtu = mtu;
    pthread_mutex_unlock(&b->group->lock);
}

bool bypass_tag_begin(struct bypass *b, uint32_t tag)
{
    if (!b->table->pushes_tags)
        return false;
    b->table->tag = tag;
    return true;
}

bool bypass_tag_end(struct bypass *b, bool sent)
{
    bool pushed = b->table->tag == 0;
    b->table->tag = 0;
    if (sent && !pushed) /* the filter was removed, or another program precedes it */
        b->table->pushes_tags = 0;
    return sent && pushed;
}

void bypass_settle(struct bypass *b, struct vale_counters *counters)
{
    vale_count(&counters->rx_packets, b->rx.packets);
    vale_count(&counters->rx_bytes, b->rx.bytes);
    vale_count(&counters->tx_packets, b->tx.packets);
    vale_count(&counters->tx_bytes, b->tx.bytes);
    b->rx = b->tx = (struct tally){0};
}

void bypass_count(struct bypass *b, struct vale_counters *counters)
{
    pthread_mutex_lock(&b->group->lock);
    for (struct bypass *m = LIST_FIRST(&b->group->members); m; m = LIST_NEXT(m, link))
        collect(b, m);
    bypass_settle(b, counters);
    pthread_mutex_unlock(&b->group->lock);
}
