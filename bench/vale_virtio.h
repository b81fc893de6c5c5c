/* vale_virtio.h: a polling virtio-net guest on split rings, with the calls of libkarvale. testpmd
 * cannot be the guest where frames go to many MAC addresses. */
#ifndef KAR_BENCH_VALE_VIRTIO_H
#define KAR_BENCH_VALE_VIRTIO_H

#include <karvale.h>
#include <stdbool.h>

struct virtio;

/* Takes over a connected vhost-user socket. `migrates`: asks for the dirty page log. */
struct virtio *virtio_open(int socket, unsigned slots, bool migrates);
void virtio_close(struct virtio *g);
unsigned virtio_reserve(struct virtio *g, struct karvale_frame *ret, unsigned most);
void virtio_send(struct virtio *g, const struct karvale_frame *frames, unsigned n);
unsigned virtio_receive(struct virtio *g, struct karvale_frame *ret, unsigned most);
/* Reads and clears the log, as a migration does. Returns the number of dirty pages. */
unsigned virtio_collect_log(struct virtio *g);

#endif
