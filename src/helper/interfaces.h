/* interfaces.h: disables interfaces in a file of ifupdown or ifupdown2 (interfaces(5)). Pure.
 *
 * Their lines become marked comments. The marks hold all that is needed to restore the file, so
 * whatever the operator edits meanwhile is kept. */
#ifndef KAR_HELPER_INTERFACES_H
#define KAR_HELPER_INTERFACES_H

#include "helper/text.h"

struct interfaces_notes {
    struct strings sources;  /* shell patterns of the files that it includes */
    struct strings links;    /* those of the given ones that it configures */
    struct strings warnings; /* "line 7: ..." for each line whose effect kar does not replace */
};
void interfaces_notes_done(struct interfaces_notes *n);

/* Appends `text` with exactly these interfaces disabled, and adds to ret_notes. A placeholder
 * stanza that nothing starts (base/ifupdown.h) stays. */
void interfaces_edit(const char *text, const struct strings *links, struct buf *ret,
    struct interfaces_notes *ret_notes);

#endif
