/* connection_fuzz.c: a tracked connection that another node sends. An accepted one is in the
 * receiver's zone, has an end in its router, and no admission by a firewall. */
#include <string.h>

#include "fuzz.h"
#include "netcfg/conntrack/transfer.h"
#include "netcfg/nftables/part_balancer.h"

static void try_scope(const struct transfer_scope *s, const uint8_t *p, size_t n)
{
    uint8_t b[CONNECTION_BYTES_MAX];
    struct connection c;
    if (!connection_decode(s, p, n, &c))
        return;
    FUZZ_CHECK(c.zone == s->zone && (c.labels & ~(uint32_t)BALANCED_BIT) == 0);
    FUZZ_CHECK(c.timeout_s <= CONNECTION_TIMEOUT_MAX_S);
    FUZZ_CHECK(
        prefix_contains(s->inside.v, &c.client.ip) || prefix_contains(s->inside.v, &c.server.ip));
    FUZZ_CHECK(connection_encode(&c, b) == n);
    FUZZ_CHECK(memcmp(b + CONNECTION_KEY_AT, p + CONNECTION_KEY_AT, n - CONNECTION_KEY_AT) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct prefix inside = {{4, {10, 1}}, 24}, own = {{4, {203, 0, 113, 100}}, 32};
    struct prefix client = {{4, {10, 1, 0, 11}}, 32};
    try_scope(&(struct transfer_scope){7, TRANSFER_EXIT, true, {&inside, 1}, {&own, 1}}, p, n);
    try_scope(&(struct transfer_scope){7, TRANSFER_EXIT, false, {&inside, 1}, {&own, 1}}, p, n);
    try_scope(&(struct transfer_scope){7, TRANSFER_CLIENT, true, {&inside, 1}, {&client, 1}}, p, n);
    return 0;
}
