/* cluster_underlay.c: see cluster_underlay.h. Only IPv4 and VXLAN. An address that no host has is a
 * gateway if it ends in .254. */
#include "cluster_underlay.h"

#include "agent/probe/echo.h"
#include "agent/probe/hello.h"
#include "cluster.h"

enum {
    SOCKET_FRAMES = 10000, /* as in hello_linux.c */
    VXLAN_HEADER_BYTES = 36,
    PING_BYTES = 60,
    PING_RTT_US = 400,
    GATEWAY_HOST_BYTE = 254,
};

struct ping {
    uint64_t number;
    struct echo_ask ask;
    unsigned sent;
    bool heard;
    int64_t began_us, due_us;
};

struct underlay_host {
    struct cnode *node;
    const struct netstate *kernel;
    struct underlay_faults faults;
    struct hello_wire hello;
    struct echo echo;
    bool stale;                  /* the following three */
    struct map by_index, by_vni; /* → struct netif, of VXLAN devices */
    struct {
        struct ip *v;
        size_t n, cap;
    } addresses;
    struct {
        struct hello_frame *v;
        size_t n, cap, read;
        uint64_t dropped;
    } socket;
    struct {
        struct ping *v;
        size_t n, cap;
    } pings;
};

struct underlay {
    struct underlay_host *host[NET_NODES_MAX];
    struct map by_address; /* IPv4 address → struct underlay_host */
    bool stale;            /* any host is */
    struct underlay_traffic traffic;
};

static struct underlay *underlay_of(const struct underlay_host *h)
{
    return h->node->c->underlay;
}

static struct underlay_host *host_of(const struct cnode *n)
{
    return n->c->underlay ? n->c->underlay->host[n->i] : NULL;
}

/* --- what the kernels have -------------------------------------------------------------------- */

static void host_index(struct underlay_host *h)
{
    struct map *by_address = &underlay_of(h)->by_address;
    const struct netstate *s = h->kernel;
    for (size_t i = 0; i < h->addresses.n; i++)
        map_remove(by_address, h->addresses.v[i].b, 4);
    h->addresses.n = 0;
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct ip *ip = &s->addrs.v[i].prefix.ip;
        if (ip->family != 4)
            continue;
        VEC_PUSH(&h->addresses, *ip);
        map_set(by_address, ip->b, 4, h);
    }
    map_done(&h->by_index);
    map_done(&h->by_vni);
    h->by_index = h->by_vni = MAP_INIT;
    for (struct netif *l = s->links.v; l < s->links.v + s->links.n; l++) {
        uint32_t vni = (uint32_t)netif_uint(l, NA_VX_ID);
        if (l->kind != LINK_VXLAN || !netif_uint(l, NA_UP))
            continue;
        map_set(&h->by_index, &l->index, sizeof(l->index), l);
        map_set(&h->by_vni, &vni, sizeof(vni), l);
    }
    h->stale = false;
}

static void refresh(struct underlay *u)
{
    for (unsigned i = 0; u->stale && i < NET_NODES_MAX && u->host[i]; i++)
        if (u->host[i]->stale)
            host_index(u->host[i]);
    u->stale = false;
}

/* Whether the interface with this address is up and has a carrier. */
static bool is_connected(const struct underlay_host *h, const struct ip *address)
{
    const struct netstate *s = h->kernel;
    for (size_t i = 0; !h->faults.off && i < s->addrs.n; i++) {
        if (ip_cmp(&s->addrs.v[i].prefix.ip, address) != 0)
            continue;
        const struct netif *l = netstate_link(s, s->addrs.v[i].link);
        return l && netif_uint(l, NA_UP) && l->carrier;
    }
    return false;
}

static bool passes_port(const struct underlay_host *h, unsigned bytes)
{
    const struct underlay_faults *f = &h->faults;
    return (f->path_mtu == 0 || bytes <= f->path_mtu) &&
           (f->loss_percent == 0 || rng_below(&h->node->c->net.rng, 100) >= f->loss_percent);
}

/* The host at which a packet arrives; NULL: it is lost. */
static struct underlay_host *carry(struct underlay_host *from, const struct ip *to, unsigned bytes)
{
    struct underlay_host *h = map_get(&underlay_of(from)->by_address, to->b, 4);
    return h && is_connected(h, to) && passes_port(from, bytes) && passes_port(h, bytes) ? h : NULL;
}

/* --- keepalives ------------------------------------------------------------------------------- */

static bool blocks(const struct underlay_host *a, const struct underlay_host *b, uint32_t vni)
{
    return a->faults.blocked.vni == vni && a->faults.blocked.peer == b->node;
}

static void frame_carry(struct underlay_host *from, const struct netif *device,
    const struct ip *endpoint, const struct hello_frame *f)
{
    struct underlay_traffic *traffic = &underlay_of(from)->traffic;
    uint32_t vni = (uint32_t)netif_uint(device, NA_VX_ID);
    unsigned bytes = f->n + (unsigned)VXLAN_HEADER_BYTES;
    traffic->frames++;
    traffic->frame_bytes += bytes;
    struct underlay_host *to = carry(from, endpoint, bytes);
    if (!to || to->node->dead || to->faults.drops_tunnels || blocks(from, to, vni) ||
        blocks(to, from, vni))
        return;
    const struct netif *there = map_get(&to->by_vni, &vni, sizeof(vni));
    if (!there || netif_uint(there, NA_VX_PORT) != netif_uint(device, NA_VX_PORT))
        return;
    if (to->socket.n - to->socket.read == SOCKET_FRAMES) {
        traffic->overflows++;
        to->socket.dropped++;
        return;
    }
    VEC_PUSH(&to->socket, *f);
    to->socket.v[to->socket.n - 1].link = there->index;
}

static void hello_send(void *ctx, const struct hello_frame *v, size_t n)
{
    static const struct mac flood;
    struct underlay_host *h = ctx;
    refresh(underlay_of(h));
    for (const struct hello_frame *f = v; f < v + n; f++) {
        const struct netif *device = map_get(&h->by_index, &f->link, sizeof(f->link));
        if (!device || !is_connected(h, &device->attr[NA_VX_LOCAL].ip))
            continue;
        ROWS_OF_LINK(h->kernel->fdb, i, device->name)
        if (memcmp(&h->kernel->fdb.v[i].mac, &flood, sizeof(flood)) == 0)
            frame_carry(h, device, &h->kernel->fdb.v[i].dst, f);
    }
}

static size_t hello_receive(void *ctx, struct hello_frame v[HELLO_BATCH])
{
    struct underlay_host *h = ctx;
    size_t n = 0;
    while (n < HELLO_BATCH && h->socket.read < h->socket.n)
        v[n++] = h->socket.v[h->socket.read++];
    if (h->socket.read > 0 && h->socket.read >= h->socket.n / 2) {
        h->socket.n -= h->socket.read;
        memmove(h->socket.v, h->socket.v + h->socket.read, h->socket.n * sizeof(*v));
        h->socket.read = 0;
    }
    return n;
}

static uint64_t hello_dropped(void *ctx)
{
    struct underlay_host *h = ctx;
    uint64_t n = h->socket.dropped;
    h->socket.dropped = 0;
    return n;
}

/* --- pings, timed as in echo_uv.c ------------------------------------------------------------- */

static bool is_answered(struct underlay_host *h, const struct echo_ask *ask)
{
    struct underlay *u = underlay_of(h);
    unsigned bytes = ask->size >= ECHO_SIZE_MIN ? ask->size : PING_BYTES;
    refresh(u);
    if (ask->to.family != 4 || !is_connected(h, &ask->from))
        return false;
    bool is_gateway = !map_get(&u->by_address, ask->to.b, 4) && ask->to.b[3] == GATEWAY_HOST_BYTE;
    struct underlay_host *to = carry(h, &ask->to, bytes);
    bool arrives = is_gateway ? !h->faults.gateway_down : to != NULL;
    u->traffic.pings += arrives ? 2 : 1;
    u->traffic.ping_bytes += arrives ? 2 * bytes : bytes;
    return to ? carry(to, &ask->from, bytes) != NULL : arrives;
}

static void ping_send(struct underlay_host *h, struct ping *p)
{
    int64_t wait_us = (p->ask.once ? ECHO_REQUESTS : 1) * ECHO_EACH_MS * INT64_C(1000);
    p->sent++;
    p->heard = is_answered(h, &p->ask);
    p->due_us = h->node->c->net.now_us + (p->heard ? PING_RTT_US : wait_us);
}

static void echo_start(void *ctx, uint64_t number, const struct echo_ask *ask)
{
    struct underlay_host *h = ctx;
    struct ping p = {.number = number, .ask = *ask, .began_us = h->node->c->net.now_us};
    ping_send(h, &p);
    VEC_PUSH(&h->pings, p);
}

void underlay_work(struct cnode *n)
{
    struct underlay_host *h = host_of(n);
    int64_t now_us = n->c->net.now_us;
    for (size_t i = 0; h && i < h->pings.n;) {
        struct ping *p = &h->pings.v[i];
        if (p->due_us > now_us) {
            i++;
        } else if (!p->heard && !p->ask.once && p->sent < ECHO_REQUESTS) {
            ping_send(h, p);
        } else {
            uint64_t number = p->number;
            struct echo_answer answer = {.heard = p->heard,
                .after_ms = (now_us - p->began_us) / 1000,
                .rtt_us = p->heard ? PING_RTT_US : 0};
            *p = h->pings.v[--h->pings.n];
            agent_echoed(n->t.agent, number, &answer);
        }
    }
}

int64_t underlay_deadline_us(const struct cnode *n)
{
    const struct underlay_host *h = host_of(n);
    int64_t due_us = NET_NEVER;
    for (size_t i = 0; h && i < h->pings.n; i++)
        due_us = h->pings.v[i].due_us < due_us ? h->pings.v[i].due_us : due_us;
    return due_us;
}

/* --- hosts ------------------------------------------------------------------------------------ */

static size_t duplicates(void *ctx, struct duplicate ret[DUPLICATES_MAX])
{
    (void)ctx;
    ret[0] = host_of(cnode_running())->faults.duplicate;
    return ret[0].ip.family != 0;
}

void underlay_attach(struct cnode *n)
{
    if (!n->c->underlay)
        n->c->underlay = MEM_NEW(struct underlay);
    struct underlay_host *h = host_of(n);
    if (!h)
        h = n->c->underlay->host[n->i] = MEM_NEW(struct underlay_host);
    h->node = n;
    h->kernel = kernel_fake_state(n->t.kernel); /* only once: each call is reported as a change */
    h->hello = (struct hello_wire){
        .ctx = h, .send = hello_send, .receive = hello_receive, .dropped = hello_dropped};
    h->echo = (struct echo){.ctx = h, .start = echo_start};
    n->t.hello = &h->hello;
    n->t.echo = &h->echo;
    n->t.duplicates = duplicates;
    underlay_invalidate(n);
}

void underlay_close(struct cluster *c)
{
    struct underlay *u = c->underlay;
    if (!u)
        return;
    for (unsigned i = 0; i < NET_NODES_MAX && u->host[i]; i++) {
        struct underlay_host *h = u->host[i];
        map_done(&h->by_index);
        map_done(&h->by_vni);
        free(h->addresses.v);
        free(h->socket.v);
        free(h->pings.v);
        free(h);
    }
    map_done(&u->by_address);
    free(u);
    c->underlay = NULL;
}

void underlay_invalidate(struct cnode *n)
{
    if (host_of(n))
        host_of(n)->stale = n->c->underlay->stale = true;
}

void underlay_reset(struct cnode *n)
{
    struct underlay_host *h = host_of(n);
    if (h)
        h->pings.n = h->socket.n = h->socket.read = 0;
}

struct underlay_faults *underlay_faults(struct cnode *n)
{
    return &host_of(n)->faults;
}

struct underlay_traffic underlay_traffic(const struct cluster *c)
{
    return c->underlay->traffic;
}
