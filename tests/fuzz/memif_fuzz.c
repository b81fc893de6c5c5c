/* memif_fuzz.c: the messages of a memif guest, with frames whenever its port could run. */
#include "guest_fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    guests_open(p, n, MEMIF, 1);
    fuzz_messages();
    return guests_close();
}
