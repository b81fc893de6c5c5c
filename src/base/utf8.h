/* utf8.h: UTF-8 validation (RFC 3629) for all text from outside, and conversion between single
 * characters and code points. */
#ifndef KAR_BASE_UTF8_H
#define KAR_BASE_UTF8_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { UTF8_BYTES_MAX = 4 };

/* Bytes of the character that starts at s, of which n are there; 0 when it is none: truncated,
 * overlong, a surrogate or beyond U+10FFFF. */
size_t utf8_char_bytes(const char *s, size_t n);
bool utf8_valid(const char *s, size_t n);
/* Valid, and without control characters (U+0000..001F, U+007F..009F): one line of a terminal. */
bool utf8_printable(const char *s, size_t n);

/* The number of the character of `bytes` (1..4, from utf8_char_bytes), and back: a number of
 * Unicode's in UTF-8, returns how many bytes that takes. */
uint32_t utf8_decode(const char *s, size_t bytes);
size_t utf8_encode(uint32_t c, char ret[UTF8_BYTES_MAX]);

/* Whether people see nothing, or a mere space, where the character stands: no-break and other wide
 * or narrow spaces, zero-width characters, marks of direction. Not the space itself. */
bool utf8_is_unseen(uint32_t c);

/* UTF-16 writes what is beyond U+FFFF as a pair: JSON's escapes do, too. */
bool utf16_is_high(uint32_t unit);
bool utf16_is_low(uint32_t unit);
uint32_t utf16_join(uint32_t high, uint32_t low);

#endif
