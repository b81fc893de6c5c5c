/* encoding.h: converts a text file in any Unicode encoding to UTF-8. */
#ifndef KAR_BASE_ENCODING_H
#define KAR_BASE_ENCODING_H

#include "base/buf.h"
#include "base/err.h"

/* Appends the text of n bytes as UTF-8, without byte-order marks. UTF-16 and UTF-32 are known by
 * their mark or, without one, by the zero bytes beside the first character. Letters of older code
 * pages are not guessed: what is not Unicode text, or holds characters that a text file cannot
 * have (controls, line separators that only some programs take for the end of a line), is refused.
 * Errors: ERR_SYNTAX (what names line and column). */
int encoding_to_utf8(const char *bytes, size_t n, struct buf *ret, struct err *e);

#endif
