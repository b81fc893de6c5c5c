/* snippets.h: configuration for other programs that an object's live state carries, such as
 * libvirt's XML. */
#ifndef KAR_CLI_VIEWS_SNIPPETS_H
#define KAR_CLI_VIEWS_SNIPPETS_H

#include "cli/screen.h"

/* The values of --for; ends with NULL. */
const char *const *snippet_names(void);
/* For `show`: each snippet of several lines under its title, once however many nodes have it. */
void snippets_print(struct screen *s, const struct value *object);
/* For --for: the bare text, of the first node that has it. Advice goes to `notes`. Errors:
 * ERR_NOT_FOUND. */
int snippet_print(struct screen *s, struct screen *notes, const struct value *object,
    const char *name, struct err *e);
/* Why QEMU's arguments in one node's `live` lack vhost=on; NULL: they have it, or need none. */
const char *snippet_vhost_net_advice(const struct value *live);

#endif
