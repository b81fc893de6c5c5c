/* foreign_fuzz.c: the rules of other programs, as netlink messages and as a table of
 * iptables-legacy. Evaluation ends, and no name changes the structure of the printed command. */
#include <netlink/msg.h>

#include <linux/netfilter.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "fuzz.h"
#include "netcfg/foreign/decode.h"
#include "netcfg/foreign/remedy.h"

static void take_messages(struct foreign_rules *r, void *bytes, int left)
{
    void *set;
    for (struct nlmsghdr *h = bytes; nlmsg_ok(h, left); h = nlmsg_next(h, &left))
        foreign_take(r, h);
    for (size_t t = 0; t < r->tables.n; t++)
        for (size_t i = 0; map_each(&r->tables.v[t]->sets, &i, NULL, NULL, &set);)
            foreign_set_finish(set);
}

/* The offsets of the built-in chains and their policies precede the entries. */
static void take_legacy(struct foreign_rules *r, uint8_t family, const uint8_t *p, size_t n)
{
    struct legacy_table t = {family, "filter", 1U << NF_INET_LOCAL_IN | 1U << NF_INET_FORWARD};
    size_t head = sizeof(t.entry) + sizeof(t.underflow);
    if (n < head)
        return;
    memcpy(t.entry, p, sizeof(t.entry));
    memcpy(t.underflow, p + sizeof(t.entry), sizeof(t.underflow));
    t.entries = p + head;
    t.bytes = n - head;
    foreign_take_legacy(r, &t);
}

static void evaluate(const struct foreign_rules *r)
{
    const struct crossing_link link = {"web", true, .is_tenants = true};
    static const struct netstate host;
    struct crossing c = {.host = &host,
        .in = link,
        .out = link,
        .vrf = "red",
        .protocol = IPPROTO_TCP,
        .dst.port = 80};
    struct objections l = {0};
    struct err_text text;
    for (c.family = 4; c.family <= 6; c.family += 2)
        for (c.type = CROSS_TO_HOST; c.type <= CROSS_BRIDGED; c.type++)
            crossing_check(r, &c, &l);
    for (size_t i = 0; i < l.n; i++)
        FUZZ_CHECK(!strpbrk(objection_cause(&l.v[i], &text), ";$'\"`\n"));
    struct fix remedy;
    objections_remedy(&l, &remedy);
    bool is_script = strstr(remedy.text, "pvesh create") || strstr(remedy.text, "mkdir -p /etc/");
    FUZZ_CHECK(!strpbrk(remedy.text, is_script ? "`<?\n" : "$`|<>?\n"));
    free(l.v);
    static const struct netif nic = {.name = "eth0", .index = 2}, bridge = {.name = "br0"};
    FUZZ_CHECK(!chain_that_tells_apart(r, &nic, &nic));
    (void)chain_that_tells_apart(r, &nic, &bridge);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    if (n < sizeof(struct nlmsghdr))
        return 0;
    struct foreign_rules *r = MEM_NEW(struct foreign_rules);
    void *bytes = mem_dup(p, n); /* aligned */
    r->sees_bridged[0] = true;
    take_messages(r, bytes, (int)n);
    take_legacy(r, NFPROTO_IPV4, p, n);
    take_legacy(r, NFPROTO_IPV6, p, n);
    free(bytes);
    evaluate(r);
    foreign_rules_free(r);
    return 0;
}
