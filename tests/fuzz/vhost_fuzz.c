/* vhost_fuzz.c: the messages of a vhost-user guest, with frames whenever its port could run. */
#include "guest_fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    guests_open(p, n, SPLIT, 2);
    fuzz_messages();
    return guests_close();
}
