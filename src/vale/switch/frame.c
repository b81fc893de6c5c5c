/* frame.c: see switch/frame.h. */
#include "vale/switch/frame.h"

#include <linux/if_ether.h>

#ifdef __x86_64__
typedef uint8_t half_line __attribute__((vector_size(32), aligned(1)));

/* Always forwards. The C library copies backwards between buffers at like offsets in their pages,
 * which those of two rings often are, and that defeats the processor's prefetcher. */
__attribute__((target("avx2"))) static void copy_avx2(uint8_t *to, const uint8_t *from, size_t n)
{
#define MOVE(at) (*(half_line *)(to + (at)) = *(const half_line *)(from + (at)))
    MOVE(0);
    for (size_t at = 32 - (uintptr_t)to % 32; at + 64 < n; at += 64) {
        MOVE(at);
        MOVE(at + 32);
    }
    MOVE(n - 64);
    MOVE(n - 32);
}
#endif

void frame_copy_large(uint8_t *to, const uint8_t *from, uint32_t n)
{
#ifdef __x86_64__
    if (__builtin_cpu_supports("avx2")) {
        copy_avx2(to, from, n);
        return;
    }
#endif
    memcpy(to, from, n);
}

void frame_read(struct frame_reader *r, uint8_t *to, uint32_t n)
{
    while (n > r->left) {
        frame_copy(to, r->data, r->left);
        to += r->left;
        n -= r->left;
        *r = (struct frame_reader){r->next->data, r->next->bytes, r->next + 1};
    }
    frame_copy(to, r->data, n);
    r->data += n;
    r->left -= n;
}

unsigned frame_find_ip(const uint8_t *p, uint32_t n, uint32_t *ret_offset)
{
    for (uint32_t at = ETH_HLEN; at + 20 <= n; at += 4) {
        int type = p[at - 2] << 8 | p[at - 1];
        if (type == ETH_P_8021Q || type == ETH_P_8021AD)
            continue;
        *ret_offset = at;
        return type == ETH_P_IP ? 4 : type == ETH_P_IPV6 && at + 40 <= n ? 6 : 0;
    }
    return 0;
}
