/* slip.h: detects common mistakes in YAML files that the parser reports poorly.
 *
 * A no-break space after a colon, a Markdown fence or a tab is invisible, or far from the place
 * where the parser fails. Lines and columns count from 0 here, as in libyaml. */
#ifndef KAR_SCHEMA_CODEC_SLIP_H
#define KAR_SCHEMA_CODEC_SLIP_H

#include <stdbool.h>
#include <stddef.h>

#include "base/err.h"

struct slip {
    size_t line, column;
    struct err err; /* its three sentences; `what` has no place yet */
};

/* The parser gave up at this place of the text: whether that, or the lines just before it, show
 * why. */
bool slip_find(const char *text, size_t n, size_t line, size_t column, struct slip *ret);

/* How a text stands in the file. In double quotes all of it is meant. */
enum slip_place { SLIP_KEY, SLIP_PLAIN, SLIP_QUOTED };

/* Whether a text is hardly what its author means. The column is counted from its beginning. */
bool slip_in_text(const char *s, enum slip_place place, struct slip *ret);

/* Where a line begins; the end of the text when there are fewer. */
const char *slip_line(const char *text, size_t n, size_t line);

#endif
