/* snoop_fuzz.c: the frames of guests, and the kernel's forwarding and neighbour entries. An address
 * that is accepted is in the frame, and its announcement reads back as the same. */
#include <stdlib.h>
#include <string.h>

#include "agent/probe/snoop.h"
#include "base/mem.h"
#include "fuzz.h"
#include "kard/learning_message.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct guest_frame f = {.n = n < GUEST_FRAME_MAX ? n : GUEST_FRAME_MAX};
    struct snooped said, again;
    struct table_entry entry;
    if (n == 0)
        return 0;
    struct nlmsghdr *h = mem_dup(p, n); /* aligned */
    if (nlmsg_ok(h, (int)n) && learning_message_read(h, &entry))
        FUZZ_CHECK(entry.table == TABLE_OF_BRIDGE ? mac_is_unicast(&entry.mac) : entry.ip.family);
    free(h);
    memcpy(f.bytes, p, f.n);
    if (!snoop_read(&f, &said))
        return 0;
    FUZZ_CHECK(memmem(p, f.n, said.ip.b, ip_bits(&said.ip) / 8) && mac_is_unicast(&said.mac));
    snoop_announcement(&said, &f);
    FUZZ_CHECK(snoop_read(&f, &again) && again.gratuitous && ip_cmp(&again.ip, &said.ip) == 0 &&
               memcmp(&again.mac, &said.mac, sizeof(said.mac)) == 0);
    return 0;
}
