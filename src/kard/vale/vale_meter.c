/* vale_meter.c: see kard/vale/vale_meter.h. kard-vale shares its counters in memory. netmap has
 * none, so those of the attached device are read. */
#include "kard/vale/vale_meter.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/mem.h"
#include "vale/counters.h"

enum { COUNTS = 6, WINDOW_MS = 900 };

static const char *const names[COUNTS] = {
    "rx_packets", "rx_bytes", "rx_dropped", "tx_packets", "tx_bytes", "tx_dropped"};

struct gauge {
    bool of_device;
    uint32_t slot;
    time_ms at; /* of `last`; 0: never */
    uint64_t last[COUNTS], rate[COUNTS];
};

struct vale_meter {
    pthread_mutex_t lock;
    struct vale_counters *shared;
    struct map gauges; /* by port */
};

struct vale_meter *vale_meter_new(void)
{
    struct vale_meter *m = MEM_NEW(struct vale_meter);
    pthread_mutex_init(&m->lock, NULL);
    return m;
}

void vale_meter_free(struct vale_meter *m)
{
    vale_meter_map(m, -1);
    pthread_mutex_destroy(&m->lock);
    free(m);
}

void vale_meter_map(struct vale_meter *m, int fd)
{
    struct stat st;
    bool whole = fd >= 0 && fstat(fd, &st) == 0 && (size_t)st.st_size >= VALE_COUNTERS_BYTES;
    void *p = whole ? mmap(NULL, VALE_COUNTERS_BYTES, PROT_READ, MAP_SHARED, fd, 0) : MAP_FAILED;
    pthread_mutex_lock(&m->lock);
    if (m->shared)
        munmap(m->shared, VALE_COUNTERS_BYTES);
    m->shared = p == MAP_FAILED ? NULL : p;
    map_done_with(&m->gauges, free);
    m->gauges = MAP_INIT;
    pthread_mutex_unlock(&m->lock);
}

static bool read_device(const char *port, uint64_t ret[COUNTS])
{
    bool all = true;
    for (size_t i = 0; all && i < COUNTS; i++) {
        char path[96];
        struct buf text = BUF_INIT;
        snprintf(path, sizeof(path), "/sys/class/net/%s/statistics/%s", port, names[i]);
        all = file_read(path, 4096, &text, NULL) == 0;
        ret[i] = strtoull(buf_cstr(&text), NULL, 10);
        buf_done(&text);
    }
    return all;
}

static bool read_counts(
    const struct vale_meter *m, const char *port, const struct gauge *g, uint64_t ret[COUNTS])
{
    if (g->of_device)
        return read_device(port, ret);
    if (!m->shared || g->slot >= VALE_HOST_PORTS_MAX)
        return false;
    const struct vale_counters *c = &m->shared[g->slot];
    const uint64_t counts[COUNTS] = {
        c->rx_packets, c->rx_bytes, c->rx_dropped, c->tx_packets, c->tx_bytes, c->tx_dropped};
    memcpy(ret, counts, sizeof(counts));
    return true;
}

static void sample(const struct vale_meter *m, const char *port, struct gauge *g, time_ms now)
{
    uint64_t counts[COUNTS];
    if (now - g->at < WINDOW_MS || !read_counts(m, port, g, counts))
        return;
    for (size_t i = 0; i < COUNTS; i++) {
        bool rose = g->at && counts[i] > g->last[i];
        g->rate[i] = rose ? (counts[i] - g->last[i]) * 1000 / (uint64_t)(now - g->at) : 0;
        g->last[i] = counts[i];
    }
    g->at = now;
}

void vale_meter_sample(struct vale_meter *m, const struct vale_layout *l, time_ms now)
{
    struct map gauges = MAP_INIT;
    pthread_mutex_lock(&m->lock);
    for (size_t i = 0; i < l->n; i++) {
        const struct vale_item *x = &l->v[i];
        if (!x->outcome.made || x->role == VALE_ROLE_SWITCH || x->role == VALE_ROLE_PERSISTENT)
            continue;
        struct gauge *g = map_remove_str(&m->gauges, x->port.name);
        if (!g)
            g = MEM_NEW(struct gauge);
        if (g->slot != x->outcome.slot || g->of_device != x->netmap)
            *g = (struct gauge){.slot = x->outcome.slot, .of_device = x->netmap};
        sample(m, x->port.name, g, now);
        map_set_str(&gauges, x->port.name, g);
    }
    map_done_with(&m->gauges, free);
    m->gauges = gauges;
    pthread_mutex_unlock(&m->lock);
}

static struct value *counts_value(const uint64_t counts[COUNTS])
{
    struct value *v = value_map();
    for (size_t i = 0; i < COUNTS; i++)
        value_set_int(v, names[i], (int64_t)(counts[i] & INT64_MAX));
    return v;
}

void vale_meter_read(struct vale_meter *m, const char *port, struct value *to)
{
    uint64_t counts[COUNTS];
    pthread_mutex_lock(&m->lock);
    const struct gauge *g = map_get_str(&m->gauges, port);
    if (g && read_counts(m, port, g, counts)) {
        value_set(to, "stats", counts_value(counts));
        value_set(to, "rates", counts_value(g->rate));
    }
    pthread_mutex_unlock(&m->lock);
}
