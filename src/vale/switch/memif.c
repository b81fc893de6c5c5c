/* memif.c: the server's side of memif's handshake.
 *
 *     HELLO ──►   ◄── INIT   ◄── ADD_REGION…   ◄── ADD_RING…   ◄── CONNECT   CONNECTED ──►
 *
 * A socket has one port, and the service has checked who connects: id and secret are not read. */
#include "vale/switch/memif.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/map.h"
#include "base/mem.h"
#include "base/version.h"
#include "vale/shared.h"
#include "vale/switch/port_type.h"

/* VPP lays its rings out at the agreed size, but announces and indexes them at its configured size
 * (memif_init_regions_and_queues), so it cannot work with smaller ones. It names itself only after
 * HELLO, and reconnects within 3 s: these are the ports whose next HELLO offers the largest size.
 */
static struct map awaits_vpp; /* a set of names; the control thread's */

static bool say(struct memif *m, const struct memif_message *message)
{
    return fds_send(m->socket, message, sizeof(*message), NULL) == 0;
}

static struct memif *memif_new(const struct vale_port_config *config, int socket)
{
    struct memif *m = MEM_NEW(struct memif);
    m->port.ops = &memif_ops;
    m->socket = socket;
    memcpy(m->name, config->name, sizeof(m->name));
    return m;
}

static int memif_open(const struct vale_switch_config *sw, const struct vale_port_config *config,
    struct fds *fds, struct port **ret, struct err *e)
{
    struct memif *m = memif_new(config, fds_take(fds, 0));
    struct memif_message message = {MEMIF_HELLO};
    (void)e;
    uint32_t slots = map_remove_str(&awaits_vpp, config->name) ? VALE_RING_MAX : sw->ring;
    m->log2_slots_max = (uint8_t)(31 - __builtin_clz(slots));
    snprintf(message.hello.name, sizeof(message.hello.name), "kard-vale %s", KAR_RELEASE);
    message.hello.version_min = message.hello.version_max = MEMIF_VERSION;
    message.hello.last_region = GUEST_REGIONS_MAX - 1;
    message.hello.last_ring_to_client = message.hello.last_ring_to_server = PORT_QUEUES_MAX - 1;
    message.hello.log2_slots_max = m->log2_slots_max;
    say(m, &message); /* if the guest is gone already, the first read says so */
    *ret = &m->port;
    return 0;
}

static bool introduce(struct memif *m, const struct memif_message *x)
{
    if (x->init.version != MEMIF_VERSION || x->init.mode != MEMIF_ETHERNET)
        return port_fail(&m->port, "the guest does not use memif 2.0 in Ethernet mode");
    m->is_vpp = memcmp(x->init.name, "VPP ", 4) == 0;
    m->phase = MEMIF_INTRODUCED;
    return true;
}

static bool add_region(struct memif *m, const struct memif_message *x, struct fds *fds)
{
    if (x->region.index >= GUEST_REGIONS_MAX || m->regions[x->region.index].bytes || fds->n != 1)
        return port_fail(&m->port, "a region has a wrong index or no file descriptor");
    if (!region_map(&m->port, fds->v[0], 0, x->region.bytes, &m->regions[x->region.index]))
        return false;
    m->region_fds[x->region.index] = fds_take(fds, 0);
    return true;
}

/* Ends the connection without a fault. */
static bool await_vpp(struct memif *m)
{
    if (awaits_vpp.n >= VALE_HOST_PORTS_MAX) /* most of these ports were deleted */
        map_done(&awaits_vpp);
    map_set_str(&awaits_vpp, m->name, &awaits_vpp);
    m->farewell = "reconnect to use the configured ring size";
    return false;
}

static bool add_ring(struct memif *m, const struct memif_message *x, struct fds *fds)
{
    struct memif_queues *queues = x->ring.flags & MEMIF_TO_SERVER ? &m->from_guest : &m->to_guest;
    struct memif_queue q = {.eventfd = -1};
    if (x->ring.index != queues->n || queues->n == PORT_QUEUES_MAX || x->ring.private_bytes)
        return port_fail(&m->port, "a ring has a wrong number or a private header");
    if (m->is_vpp && x->ring.log2_slots > m->log2_slots_max &&
        x->ring.log2_slots <= __builtin_ctz(VALE_RING_MAX))
        return await_vpp(m);
    if (x->ring.log2_slots > m->log2_slots_max)
        return port_fail(&m->port, "a ring has more slots than the switch's setting `ring` allows");
    if (x->ring.region < GUEST_REGIONS_MAX && x->ring.offset % _Alignof(struct memif_ring) == 0)
        q.ring = region_at(&m->regions[x->ring.region], x->ring.offset,
            sizeof(*q.ring) + (sizeof(struct memif_slot) << x->ring.log2_slots));
    if (!q.ring)
        return port_fail(&m->port, "a ring is misaligned or outside the guest's memory");
    if (SHARED_READ(q.ring->cookie) != MEMIF_COOKIE)
        return port_fail(&m->port, "a ring lacks memif's cookie");
    if (!guest_take_eventfd(&m->port, fds, &q.eventfd))
        return false;
    q.mask = (uint16_t)((1U << x->ring.log2_slots) - 1);
    queues->v[queues->n++] = q;
    if (queues == &m->from_guest)
        m->port.wakeups[m->port.wakeups_n++] = q.eventfd;
    return true;
}

static bool finish(struct memif *m)
{
    struct memif_message connected = {MEMIF_CONNECTED};
    if (!m->from_guest.n || !m->to_guest.n)
        return port_fail(&m->port, "the guest has no ring for one of the directions");
    memcpy(connected.interface, m->name, sizeof(m->name));
    m->phase = MEMIF_READY;
    return say(m, &connected);
}

static bool answer(struct memif *m, const struct memif_message *x, struct fds *fds)
{
    static const struct memif_message ack = {MEMIF_ACK};
    if (x->type == MEMIF_DISCONNECT)
        return false;
    if (m->phase == MEMIF_GREETED && x->type == MEMIF_INIT)
        return introduce(m, x) && say(m, &ack);
    if (m->phase == MEMIF_INTRODUCED && x->type == MEMIF_ADD_REGION)
        return add_region(m, x, fds) && say(m, &ack);
    if (m->phase == MEMIF_INTRODUCED && x->type == MEMIF_ADD_RING)
        return add_ring(m, x, fds) && say(m, &ack);
    if (m->phase == MEMIF_INTRODUCED && x->type == MEMIF_CONNECT)
        return finish(m);
    return port_fail(&m->port, "a memif message is unknown or out of order");
}

static int memif_serve(struct port *p)
{
    struct memif *m = (struct memif *)p;
    struct memif_message x;
    struct fds fds = {0};
    ssize_t n = fds_receive(m->socket, &x, sizeof(x), &fds);
    if (n == -EMSGSIZE || (n > 0 && n != sizeof(x)))
        port_fail(p, "a memif message has a wrong size or too many descriptors");
    bool goes_on = n == sizeof(x) && answer(m, &x, &fds);
    fds_close(&fds);
    return n == -EAGAIN ? 0 : goes_on ? 1 : -1;
}

static bool memif_is_ready(const struct port *p)
{
    return ((const struct memif *)p)->phase == MEMIF_READY;
}

static void memif_close(struct port *p)
{
    struct memif *m = (struct memif *)p;
    struct memif_message bye = {MEMIF_DISCONNECT};
    const char *reason = p->fault ? p->fault : m->farewell;
    snprintf(bye.disconnect.reason, sizeof(bye.disconnect.reason), "%s",
        reason ? reason : "the port was closed");
    say(m, &bye);
    for (unsigned i = 0; i < m->from_guest.n; i++)
        guest_close_eventfd(&m->from_guest.v[i].eventfd);
    for (unsigned i = 0; i < m->to_guest.n; i++)
        guest_close_eventfd(&m->to_guest.v[i].eventfd);
    for (unsigned i = 0; i < GUEST_REGIONS_MAX; i++) {
        if (m->regions[i].bytes)
            close(m->region_fds[i]);
        region_unmap(&m->regions[i]);
    }
    close(m->socket);
    free(m);
}

/* --- for the next process --------------------------------------------------------------------- */

static struct value *save_rings(
    const struct memif *m, const struct memif_queues *queues, struct saved_fds *fds)
{
    struct value *list = value_list();
    for (const struct memif_queue *q = queues->v; q < VEC_END(queues); q++) {
        struct value *v = value_add(list, value_map());
        unsigned i = 0;
        while ((uintptr_t)q->ring - (uintptr_t)m->regions[i].base >= m->regions[i].bytes)
            i++;
        value_set_int(v, "region", i);
        value_set_int(v, "offset", (uint8_t *)q->ring - m->regions[i].base);
        value_set_int(v, "log2_slots", __builtin_popcount(q->mask));
        value_set_int(v, "tail", q->tail);
        saved_put_fd(fds, v, "eventfd", q->eventfd);
    }
    return list;
}

static void memif_save(const struct port *p, struct value *to, struct saved_fds *fds)
{
    const struct memif *m = (const struct memif *)p;
    struct value *regions = value_set(to, "regions", value_list());
    saved_put_fd(fds, to, "socket", m->socket);
    value_set_int(to, "phase", m->phase);
    value_set_int(to, "log2_slots_max", m->log2_slots_max);
    for (unsigned i = 0; i < GUEST_REGIONS_MAX; i++) {
        if (!m->regions[i].bytes)
            continue;
        struct value *v = value_add(regions, value_map());
        value_set_int(v, "index", i);
        value_set_int(v, "bytes", (int64_t)m->regions[i].bytes);
        saved_put_fd(fds, v, "file", m->region_fds[i]);
    }
    value_set(to, "from_guest", save_rings(m, &m->from_guest, fds));
    value_set(to, "to_guest", save_rings(m, &m->to_guest, fds));
}

/* Regions and rings are checked as the guest's messages are. */
static void restore_regions(struct memif *m, const struct value *list, struct saved_fds *saved)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        struct fds fds = {{saved_take_fd(saved, list->v[i], "file")}, 1};
        struct memif_message x = {.region = {(uint16_t)value_get_int(list->v[i], "index", -1),
                                      (uint64_t)value_get_int(list->v[i], "bytes", 0)}};
        add_region(m, &x, &fds);
        fds_close(&fds);
    }
}

static void restore_rings(
    struct memif *m, uint16_t flags, const struct value *list, struct saved_fds *saved)
{
    struct memif_queues *queues = flags & MEMIF_TO_SERVER ? &m->from_guest : &m->to_guest;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        const struct value *v = list->v[i];
        struct fds fds = {{saved_take_fd(saved, v, "eventfd")}, 1};
        struct memif_message x = {
            .ring = {flags, (uint16_t)i, (uint16_t)value_get_int(v, "region", -1),
                (uint32_t)value_get_int(v, "offset", 0),
                (uint8_t)value_get_int(v, "log2_slots", -1)}};
        if (add_ring(m, &x, &fds)) {
            struct memif_queue *q = &queues->v[queues->n - 1];
            q->head = q->flushed = q->tail = (uint16_t)value_get_int(v, "tail", 0);
        }
        fds_close(&fds);
    }
}

static struct port *memif_restore(
    const struct vale_port_config *config, const struct value *from, struct saved_fds *fds)
{
    int64_t phase = value_get_int(from, "phase", -1);
    int64_t log2_slots_max = value_get_int(from, "log2_slots_max", -1);
    if (phase < 0 || phase > MEMIF_READY || log2_slots_max < 0 ||
        log2_slots_max > __builtin_ctz(VALE_RING_MAX))
        return NULL;
    struct memif *m = memif_new(config, saved_take_fd(fds, from, "socket"));
    m->phase = (unsigned)phase;
    m->log2_slots_max = (uint8_t)log2_slots_max;
    restore_regions(m, value_get(from, "regions"), fds);
    restore_rings(m, MEMIF_TO_SERVER, value_get(from, "from_guest"), fds);
    restore_rings(m, 0, value_get(from, "to_guest"), fds);
    if (m->phase == MEMIF_READY && (!m->from_guest.n || !m->to_guest.n))
        port_fail(&m->port, "the guest has no ring for one of the directions");
    return &m->port;
}

const struct port_type memif_port_type = {SOCK_SEQPACKET, memif_open, memif_serve, memif_is_ready,
    memif_close, .save = memif_save, .restore = memif_restore};
