/* guest_dhcp_fuzz.c: a guest's DHCP request. A reply offers the port's own address or none, and
 * kard can read what it is told of other guests. */
#include "../unit/guest/guest_world.h"
#include "fuzz.h"
#include "guest/core/dhcp.h"
#include "guest/core/lease_events.h"

static void check_events(struct table *t)
{
    struct value *message = lease_events_message(t);
    const struct value *events = value_get(message, "events");
    struct guest_lease_event x;
    for (size_t i = 0; i < events->n; i++) {
        FUZZ_CHECK(guest_lease_event_from_value(events->v[i], &x));
        FUZZ_CHECK(!x.name[0] || guest_may_claim_name(x.name));
    }
    lease_events_sent(t, message);
    value_free(message);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    static struct table t;
    static time_ms now;
    struct buf reply = BUF_INIT;
    struct dhcp_recipients to;
    if (now == 0) {
        world_init(&t);
        world_segment(&t, 1)->is.has_leases = true;
        memset(
            world_segment(&t, 1)->is.boot.files[GUEST_BOOT_HTTP], 'x', GUEST_BOOT_FILE_BYTES - 1);
    }
    if (dhcp_answer(&t, world_segment(&t, 1), p, n, now += 1000, &reply, &to)) {
        const uint8_t own[] = {10, 1, 0, p[33] == 0x11 ? 11 : 12};
        FUZZ_CHECK(p[33] == 0x11 || p[33] == 0x12);
        FUZZ_CHECK(reply.n <= DHCP_REPLY_MAX || memmem(p + 240, n - 240, "\x39\2", 2));
        FUZZ_CHECK(reply.n <= 1450 - 28 && reply.p[235] == 0); /* the file's name is terminated */
        FUZZ_CHECK(hex_is_zero(reply.p + 16, 4) || memcmp(reply.p + 16, own, 4) == 0);
        FUZZ_CHECK(to.broadcast || memcmp(to.unicast.b, own, 4) == 0);
        FUZZ_CHECK(!to.unicast.family || memcmp(to.unicast.b, own, 3) == 0);
    }
    check_events(&t);
    buf_done(&reply);
    return 0;
}
