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

static int memif_open(const struct vale_switch_config *sw, const struct vale_port_config *config,
    struct fds *fds, struct port **ret, struct err *e)
{
    struct memif *m = MEM_NEW(struct memif);
    struct memif_message message = {MEMIF_HELLO};
    (void)e;
    m->port.ops = &memif_ops;
    m->socket = fds_take(fds, 0);
    uint32_t slots = map_remove_str(&awaits_vpp, config->name) ? VALE_RING_MAX : sw->ring;
    m->log2_slots_max = (uint8_t)(31 - __builtin_clz(slots));
    memcpy(m->name, config->name, sizeof(m->name));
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

static bool add_region(struct memif *m, const struct memif_message *x, const struct fds *fds)
{
    if (x->region.index >= GUEST_REGIONS_MAX || m->regions[x->region.index].bytes || fds->n != 1)
        return port_fail(&m->port, "a region has a wrong index or no file descriptor");
    return region_map(&m->port, fds->v[0], 0, x->region.bytes, &m->regions[x->region.index]);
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
    for (unsigned i = 0; i < GUEST_REGIONS_MAX; i++)
        region_unmap(&m->regions[i]);
    close(m->socket);
    free(m);
}

const struct port_type memif_port_type = {
    SOCK_SEQPACKET, memif_open, memif_serve, memif_is_ready, memif_close};
