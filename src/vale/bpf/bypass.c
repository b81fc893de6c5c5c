/* bypass.c: the BPF programs of a netdev port.
 *
 * The kernel shows a frame to packet sockets first, and then to tc on the same CPU. Only the
 * socket's filter decides, so a frame is neither lost nor doubled while the table changes, and
 * nothing is forwarded once the socket is closed.
 *
 * kard has no CAP_PERFMON, so the verifier puts a speculation barrier after each store to the
 * stack, and refuses to add to a pointer an index whose range depends on the path (seen on 6.1).
 * barrier_var keeps the compiler from both. */
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/pkt_cls.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#include "vale/bypass_table.h"

enum { SOCKET_SKIPS = 0, SOCKET_TAKES = INT32_MAX, TAG_BYTES = 4 };

/* A big-endian load from the frame; each is a call into the kernel. */
unsigned long long load_word(void *skb, unsigned long long at) __asm__("llvm.bpf.load.word");
int vale_decide(struct __sk_buff *skb);
int vale_forward(struct __sk_buff *skb);
int vale_push_tag(struct __sk_buff *skb);

volatile struct bypass_table table = {.layout = BYPASS_LAYOUT};

/* 0: the address is behind no member. */
static __always_inline uint64_t member_of(uint64_t mac)
{
    volatile uint64_t *set = &table.entries[bypass_set(mac)];
    barrier_var(set);
#pragma unroll
    for (unsigned way = 0; way < BYPASS_WAYS; way++) {
        uint64_t entry = set[way];
        if (entry >> 8 == mac)
            return entry % BYPASS_MEMBERS;
    }
    return 0;
}

/* False if the worker has yet to learn that the address is behind this port. */
static __always_inline int refresh_source(uint64_t mac)
{
    volatile uint64_t *set = &table.entries[bypass_set(mac)];
    volatile uint8_t *active = &table.active[bypass_set(mac)];
    uint64_t entry = bypass_entry(mac, (uint8_t)table.self);
    barrier_var(set);
#pragma unroll
    for (unsigned way = 0; way < BYPASS_WAYS; way++, active++) {
        barrier_var(active);
        if (set[way] == entry) {
            *active = 1;
            return 1;
        }
    }
    return 0;
}

SEC("socket") int vale_decide(struct __sk_buff *skb)
{
    uint64_t middle = load_word(skb, 4), destination = load_word(skb, 0) << 16 | middle >> 16;
    barrier_var(destination);
    uint64_t source = (middle & 0xffff) << 32 | load_word(skb, 8);
    barrier_var(source);
    uint64_t cpu = bpf_get_smp_processor_id();
    if (cpu >= BYPASS_CPUS)
        return SOCKET_TAKES;
    table.verdicts[cpu].ifindex = 0;

    uint64_t member = member_of(destination);
    if (member == 0 || member == table.self || !refresh_source(source))
        return SOCKET_TAKES;
    volatile struct bypass_member *to = &table.members[member];
    /* A redirect does not check the MTU. The outer tag is not in the data; an inner one is. */
    uint32_t header = skb->protocol == bpf_htons(ETH_P_8021Q) ? ETH_HLEN + TAG_BYTES : ETH_HLEN;
    if (skb->len > to->mtu + header && skb->gso_size == 0)
        return SOCKET_TAKES;
    __sync_fetch_and_add(&to->sent, 1ull << BYPASS_BYTES_BITS | skb->len);
    table.verdicts[cpu].ifindex = to->ifindex;
    return SOCKET_SKIPS;
}

SEC("tc") int vale_forward(struct __sk_buff *skb)
{
    uint64_t cpu = bpf_get_smp_processor_id();
    if (cpu >= BYPASS_CPUS)
        return TC_ACT_STOLEN;
    uint32_t ifindex = table.verdicts[cpu].ifindex;
    table.verdicts[cpu].ifindex = 0;
    if (ifindex & BYPASS_DIRECT) {
        bpf_skb_change_type(skb, PACKET_HOST); /* the address was learned behind that end */
        return (int)bpf_redirect_peer(ifindex & ~BYPASS_DIRECT, 0);
    }
    return ifindex ? (int)bpf_redirect(ifindex, 0) : TC_ACT_STOLEN;
}

/* On egress. A packet socket refuses a full-size frame with an 802.1ad tag or with two tags, so the
 * worker sends it without its outer tag and leaves that in the table. */
SEC("tc") int vale_push_tag(struct __sk_buff *skb)
{
    if (skb->protocol != bpf_htons(BYPASS_TAG_PROTOCOL))
        return TC_ACT_UNSPEC;
    uint32_t tag = table.tag;
    table.tag = 0;
    if (tag == 0 || bpf_skb_vlan_push(skb, bpf_htons((uint16_t)(tag >> 16)), (uint16_t)tag) != 0)
        return TC_ACT_SHOT;
    return TC_ACT_UNSPEC;
}
