/* base64.c: see base64.h. */
#include "base/base64.h"

#include <sodium.h>

#include "base/err.h"

void base64_encode(const uint8_t *p, size_t n, struct buf *ret)
{
    size_t with_nul = sodium_base64_encoded_len(n, sodium_base64_VARIANT_ORIGINAL);
    buf_reserve(ret, with_nul);
    sodium_bin2base64((char *)ret->p + ret->n, with_nul, p, n, sodium_base64_VARIANT_ORIGINAL);
    ret->n += with_nul - 1;
}

int base64_decode(const char *text, size_t n, struct buf *ret)
{
    size_t max = n / 4 * 3, decoded;
    if (n == 0)
        return 0;
    /* Where char is signed, libsodium 1.0.18 reads every byte above 127 as '/'. */
    for (size_t i = 0; i < n; i++)
        if ((uint8_t)text[i] > 127)
            return -ERR_SYNTAX;
    buf_reserve(ret, max);
    if (sodium_base642bin(ret->p + ret->n, max, text, n, NULL, &decoded, NULL,
            sodium_base64_VARIANT_ORIGINAL) != 0)
        return -ERR_SYNTAX;
    ret->n += decoded;
    return 0;
}
