/* frame.c: see switch/frame.h. */
#include "vale/switch/frame.h"

#include <linux/if_ether.h>

void frame_read(struct frame_reader *r, uint8_t *to, uint32_t n)
{
    while (n > r->left) {
        memcpy(to, r->data, r->left);
        to += r->left;
        n -= r->left;
        *r = (struct frame_reader){r->next->data, r->next->bytes, r->next + 1};
    }
    memcpy(to, r->data, n);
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
