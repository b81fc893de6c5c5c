/* nftables_fuzz.c: the messages of a listing of nftables.
 *
 * Whatever comes, each entry belongs to a set, and no name in it changes the structure of the
 * script that would install it again. */
#include <netlink/msg.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "fuzz.h"
#include "netcfg/nftables/bridged.h"
#include "netcfg/nftables/listing.h"

static size_t count(const struct buf *b, char c)
{
    size_t n = 0;
    for (size_t i = 0; i < b->n; i++)
        n += b->p[i] == c;
    return n;
}

static void check_entries(const struct netstate *s)
{
    struct buf script = BUF_INIT, empty = BUF_INIT;
    for (size_t i = 0; i < s->filters.n; i++) {
        const struct netfilter *f = &s->filters.v[i];
        bool in_a_set = false;
        for (size_t k = 0; k < RULESET_SETS; k++)
            in_a_set |= ruleset_set_has(&ruleset_sets[k], f);
        FUZZ_CHECK(in_a_set && f->link[0] && !f->link[IFNAME_MAX] && !f->underlay[IFNAME_MAX]);
    }
    const struct ruleset_shape shape = {nft_parts_of(s), nft_uses_of(nft_parts_of(s), s)};
    ruleset_script(shape, s, (struct kernel_tables){0}, false, &script);
    ruleset_script(shape, &(struct netstate){0}, (struct kernel_tables){0}, false, &empty);
    FUZZ_CHECK(count(&script, '{') == count(&script, '}') && count(&script, '"') % 2 == 0);
    FUZZ_CHECK(
        count(&script, ';') == count(&empty, ';') && count(&script, '*') == count(&empty, '*'));
    buf_done(&script);
    buf_done(&empty);
}

static void check_bridged(void *bytes, int left)
{
    struct forward_listing l = {0};
    struct bridged_counts counts = {0};
    for (struct nlmsghdr *h = bytes; nlmsg_ok(h, left); h = nlmsg_next(h, &left)) {
        bridged_take_chain(&l, h);
        bridged_take_counts(&counts, h);
    }
    for (size_t i = 0; i < counts.n; i++)
        FUZZ_CHECK(!counts.v[i].bridge[IFNAME_MAX]);
    free(counts.v);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    if (n < sizeof(struct nlmsghdr))
        return 0;
    int left = (int)n;
    void *bytes = mem_dup(p, n); /* aligned, and an overrun is seen */
    struct listing l = {0};
    struct netstate s;
    check_bridged(bytes, left);
    for (struct nlmsghdr *h = bytes; nlmsg_ok(h, left); h = nlmsg_next(h, &left))
        listing_take(&l, h);
    check_entries(&l.entries[TABLE_INET]);
    listing_finish(&l, &s);
    FUZZ_CHECK(s.filters.n + s.elements.n == 0 || netstate_has_ruleset(&s));
    netstate_done(&s);
    free(bytes);
    return 0;
}
