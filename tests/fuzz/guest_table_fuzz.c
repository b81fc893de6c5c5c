/* guest_table_fuzz.c: kard's messages to kard-guest, one per line. The indexes stay complete. */
#include "../unit/guest/guest_world.h"
#include "fuzz.h"
#include "guest/core/ra.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct table t;
    struct buf b = BUF_INIT;
    const struct port *port;
    const struct segment *s;
    world_init(&t);
    for (size_t at = 0, length; at < n; at += length + 1) {
        const uint8_t *end = memchr(p + at, '\n', n - at);
        struct value *message = NULL;
        struct err e;
        length = end ? (size_t)(end - p) - at : n - at;
        if (value_from_json((const char *)p + at, length, &message, &e) == 0)
            table_apply(&t, message);
        value_free(message);
    }
    for (size_t i = 0; map_each(&t.ports, &i, NULL, NULL, (void **)&port);)
        if ((s = table_segment(&t, &port->is.segment)))
            FUZZ_CHECK(table_by_mac(&t, s, &port->is.mac) &&
                       (!port->is.name[0] || table_by_name(&t, s, port->is.name)));
    for (size_t i = 0; map_each(&t.segments, &i, NULL, NULL, (void **)&s);)
        ra_write(s, false, &b);
    FUZZ_CHECK(b.n % 8 == 0);
    world_send(&t, "begin", value_map());
    world_send(&t, "commit", value_map());
    FUZZ_CHECK(t.index.n + t.tenants.n == 0);
    table_done(&t);
    buf_done(&b);
    return 0;
}
