/* guest_dns_fuzz.c: a guest's DNS query. If it is relayed, the same bytes with the bit QR are the
 * upstream server's reply, and so is each of their beginnings. */
#include "../unit/guest/guest_world.h"
#include "base/mem.h"
#include "fuzz.h"
#include "guest/core/dns.h"

static void check_reply(const struct dns_query *q, const struct buf *reply)
{
    FUZZ_CHECK(reply->n >= 12 && reply->n <= q->reply_max);
    FUZZ_CHECK((reply->p[0] << 8 | reply->p[1]) == q->id && reply->p[2] & 0x80);
}

static void relay(const struct dns_query *q, const uint8_t *p, size_t n)
{
    struct buf b = BUF_INIT;
    dns_relay_query(q, 1, &b);
    FUZZ_CHECK(b.n == 12u + q->name_n + 4 + (q->edns ? 11 : 0));
    for (size_t length = 3; length <= n; length++) {
        uint8_t *reply = mem_dup(p, length);
        reply[2] |= 0x80;
        buf_clear(&b);
        FUZZ_CHECK(dns_relay_reply(q, q->id ^ 1, reply, length, &b) == DNS_PENDING);
        if (dns_relay_reply(q, q->id, reply, length, &b) == DNS_ANSWERED)
            check_reply(q, &b);
        free(reply);
    }
    buf_clear(&b);
    dns_relay_failed(q, &b);
    check_reply(q, &b);
    buf_done(&b);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    static struct table t;
    struct dns_query q;
    struct buf reply = BUF_INIT;
    if (t.segments.n == 0)
        world_init(&t);
    enum dns_verdict verdict = dns_answer(&t, world_segment(&t, 1), p, n, n & 1, &q, &reply);
    if (verdict == DNS_REPLY)
        check_reply(&q, &reply);
    if (verdict == DNS_RELAY)
        relay(&q, p, n);
    buf_done(&reply);
    return 0;
}
