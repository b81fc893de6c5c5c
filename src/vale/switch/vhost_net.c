/* vhost_net.c: frames out of a virtio-net guest's queues, and into them. */
#include "vale/switch/flow.h"
#include "vale/switch/vhost.h"

/* --- from the guest --------------------------------------------------------------------------- */

/* For a header that has a segment of its own, or several. */
static void strip_header(const struct vhost *v, const struct segment *s, struct frame *f)
{
    struct virtio_net_hdr_mrg_rxbuf header;
    struct frame_reader r = {s->data, s->bytes, s + 1};
    frame_read(&r, (uint8_t *)&header, v->header_bytes);
    if (r.left == 0 && f->bytes)
        r = (struct frame_reader){r.next->data, r.next->bytes, r.next + 1};
    *f = (struct frame){r.data, r.left, f->bytes, r.next};
    if (v->features & VHOST_BIT(VIRTIO_NET_F_CSUM))
        f->offload = header.hdr;
}

static unsigned take(struct vhost *v, struct virtq *q, struct batch *b, unsigned most)
{
    const uint32_t header = v->header_bytes;
    const bool offloads = v->features & VHOST_BIT(VIRTIO_NET_F_CSUM);
    struct segment *s = b->segments, *full = s + BATCH_SEGMENTS_MAX - FRAME_SEGMENTS_MAX;
    struct virtq_buffer buffer;
    unsigned n = 0, segments;
    uint64_t bytes = 0;
    virtq_refresh(q);
    while (n < most && s <= full && bytes < BATCH_BYTES_MAX &&
           (segments = virtq_take(q, &buffer, s))) {
        struct frame *f = &b->frames[n++];
        if (s->bytes > header) {
            *f = (struct frame){s->data + header, s->bytes - header, buffer.bytes - header, s + 1};
            if (offloads)
                memcpy(&f->offload, s->data, sizeof(f->offload));
        } else if (!s->data) { /* in an unmapped region: the switch drops it as a runt */
            *f = (struct frame){0};
            ((struct vhost_ring *)q)->dropped = true;
        } else if (buffer.bytes < header) {
            return port_fail(&v->port, "a buffer is shorter than virtio-net's header");
        } else {
            f->bytes = buffer.bytes - header;
            strip_header(v, s, f);
        }
        __builtin_prefetch(f->data);
        virtq_complete(q, &buffer, 0);
        bytes += buffer.bytes;
        s += segments;
    }
    return n;
}

static void interrupt_all(const struct vhost_queues *queues)
{
    for (unsigned i = 0; i < queues->n; i++)
        guest_signal(queues->v[i]->port, queues->v[i]->call);
}

static unsigned vhost_receive(struct port *p, struct batch *b, unsigned most)
{
    struct vhost *v = (struct vhost *)p;
    unsigned n = 0;
    if (v->owes_interrupt) {
        v->owes_interrupt = false;
        interrupt_all(&v->from_guest);
        interrupt_all(&v->to_guest);
        if (v->owes_rarp && v->from_guest.n) { /* each message sets owes_interrupt */
            v->owes_rarp = false;
            b->frames[0] = (struct frame){v->rarp, sizeof(v->rarp), sizeof(v->rarp)};
            return 1;
        }
    }
    for (unsigned i = 0; i < v->from_guest.n && n == 0; i++) {
        v->turn = v->turn + 1 < v->from_guest.n ? v->turn + 1 : 0;
        n = take(v, v->from_guest.v[v->turn], b, most);
    }
    return n;
}

static void vhost_release(struct port *p)
{
    struct vhost *v = (struct vhost *)p;
    virtq_publish(v->from_guest.v[v->turn]);
}

static void vhost_want_wakeups(struct port *p, bool wanted)
{
    struct vhost *v = (struct vhost *)p;
    for (unsigned i = 0; i < v->from_guest.n; i++)
        virtq_want_kicks(v->from_guest.v[i], wanted);
}

/* --- to the guest ----------------------------------------------------------------------------- */

struct cursor {
    struct segment *segment;
    uint32_t offset;
};

/* Copies n bytes into the segments. Returns the position after them. */
static struct cursor scatter(struct cursor at, struct frame_reader r, uint32_t n)
{
    for (uint32_t room; n > (room = at.segment->bytes - at.offset); n -= room) {
        frame_read(&r, at.segment->data + at.offset, room);
        at = (struct cursor){at.segment + 1};
    }
    frame_read(&r, at.segment->data + at.offset, n);
    return (struct cursor){at.segment, at.offset + n};
}

enum outcome { DELIVERED, TOO_LARGE, NO_ROOM };

/* Any frame into any buffers: as many as it needs if the guest merges them, else one. */
static enum outcome put_scattered(const struct vhost *v, struct virtq *q, const struct frame *f)
{
    struct segment segments[2 * FRAME_SEGMENTS_MAX];
    struct virtq_buffer buffers[FRAME_SEGMENTS_MAX];
    bool merges = v->features & VHOST_BIT(VIRTIO_NET_F_MRG_RXBUF);
    uint16_t began = q->next, n = 0;
    uint32_t left = v->header_bytes + f->bytes, used = 0;
    do {
        bool may_take = used < FRAME_SEGMENTS_MAX && (merges || n == 0);
        unsigned taken = may_take ? virtq_take(q, &buffers[n], segments + used) : 0;
        if (!taken) {
            q->next = began;
            return merges || n == 0 ? NO_ROOM : TOO_LARGE;
        }
        used += taken;
        if (buffers[n].bytes > left)
            buffers[n].bytes = left;
    } while (left -= buffers[n++].bytes);
    struct virtio_net_hdr_mrg_rxbuf header = {f->offload, n};
    struct frame_reader of_header = {(const uint8_t *)&header, v->header_bytes};
    struct cursor end = scatter((struct cursor){segments}, of_header, v->header_bytes);
    end = scatter(end, frame_reader(f), f->bytes);
    if (q->log) {
        end.segment->bytes = end.offset;
        virtq_log_buffers(q, segments, (unsigned)(end.segment + 1 - segments));
    }
    for (unsigned i = 0; i < n; i++)
        virtq_complete(q, &buffers[i], buffers[i].bytes);
    return DELIVERED;
}

/* The usual case, for as many frames in a row as it holds: one segment into one segment. Finds all
 * buffers before it copies, so that their cache misses overlap. */
static unsigned put_plain(struct virtq *q, const struct frame *v, unsigned most, uint64_t *bytes)
{
    enum { HEADER = sizeof(struct virtio_net_hdr_mrg_rxbuf) };
    struct segment to[VALE_BATCH_MAX + FRAME_SEGMENTS_MAX];
    struct virtq_buffer buffers[VALE_BATCH_MAX];
    unsigned n = 0;
    uint64_t sum = 0;
    for (; n < most && v[n].first == v[n].bytes && virtq_take(q, &buffers[n], &to[n]); n++) {
        if (to[n].bytes < HEADER + v[n].bytes) {
            q->next = buffers[n].at;
            break;
        }
        __builtin_prefetch(to[n].data);
        prefetch_to_write(to[n].data + HEADER);
    }
    for (unsigned i = 0; i < n; i++) {
        static const uint16_t one = 1;
        uint8_t *header = to[i].data, *count = header + sizeof(v->offload);
        /* It may have a cache line of its own, which need not change cores. */
        if (memcmp(header, &v[i].offload, sizeof(v->offload)) != 0 ||
            memcmp(count, &one, sizeof(one)) != 0) {
            memcpy(header, &v[i].offload, sizeof(v->offload));
            memcpy(count, &one, sizeof(one));
        }
        frame_copy(header + HEADER, v[i].data, v[i].bytes);
        sum += v[i].bytes;
    }
    if (q->log && n) {
        for (unsigned i = 0; i < n; i++)
            to[i].bytes = HEADER + v[i].bytes;
        virtq_log_buffers(q, to, n);
    }
    for (unsigned i = 0; i < n; i++)
        virtq_complete(q, &buffers[i], HEADER + v[i].bytes);
    *bytes += sum;
    return n;
}

static unsigned put(
    struct port *p, unsigned queue, const struct frame *frames, unsigned n, uint64_t *bytes)
{
    const struct vhost *v = (struct vhost *)p;
    struct virtq *q = v->to_guest.v[queue];
    unsigned i = 0, too_large = 0;
    virtq_refresh(q);
    for (; i < n; i++) {
        if (v->header_bytes == sizeof(struct virtio_net_hdr_mrg_rxbuf))
            i += put_plain(q, frames + i, n - i, bytes);
        enum outcome outcome = i < n ? put_scattered(v, q, &frames[i]) : NO_ROOM;
        if (outcome == NO_ROOM)
            break;
        too_large += outcome == TOO_LARGE;
        *bytes += outcome == DELIVERED ? frames[i].bytes : 0;
    }
    if (i < n)
        ((struct vhost_ring *)q)->dropped = true;
    return i - too_large;
}

static unsigned vhost_send(struct port *p, const struct frame *v, unsigned n, uint64_t *bytes)
{
    return flow_spread(p, ((struct vhost *)p)->to_guest.n, put, v, n, bytes);
}

static void vhost_flush(struct port *p)
{
    const struct vhost *v = (struct vhost *)p;
    for (unsigned i = 0; i < v->to_guest.n; i++)
        virtq_publish(v->to_guest.v[i]);
}

const struct port_ops vhost_ops = {
    vhost_receive, vhost_release, vhost_send, vhost_want_wakeups, vhost_flush, .tick = vhost_tick};
