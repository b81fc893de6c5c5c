/* stream.c: DNS messages over TCP. Nothing is read beyond the current message. */
#include <errno.h>
#include <unistd.h>

#include "guest/core/wire.h"
#include "guest/server/server.h"

void stream_add(struct buf *out, const struct buf *message)
{
    wire_add16(out, (uint32_t)message->n);
    buf_add(out, message->p, message->n);
}

int stream_read(int fd, struct buf *in, size_t max)
{
    for (;;) {
        size_t length = in->n < STREAM_HEAD ? 0 : (size_t)(in->p[0] << 8 | in->p[1]);
        size_t missing = STREAM_HEAD + length - in->n;
        if (length > max)
            return -1;
        if (missing == 0)
            return 1;
        buf_reserve(in, missing);
        ssize_t got = read(fd, in->p + in->n, missing);
        if (got <= 0)
            return got < 0 && errno == EAGAIN ? 0 : -1;
        in->n += (size_t)got;
    }
}

int stream_write(int fd, struct buf *out)
{
    ssize_t sent = send(fd, out->p, out->n, MSG_NOSIGNAL);
    if (sent < 0)
        return errno == EAGAIN ? 0 : -1;
    buf_drop(out, (size_t)sent);
    return out->n == 0;
}
