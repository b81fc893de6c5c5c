/* hint.h: suggested commands that work as pasted while karctl runs in a project. Pure. */
#ifndef KAR_CLI_HINT_H
#define KAR_CLI_HINT_H

#include "cli/screen.h"

/* The text, with each karctl command in it put into the screen's project, or taken out of it if
 * only the operator can run it. The caller's. */
char *hint_text(const struct screen *s, const char *text);
void hint_print(struct screen *s, const char *text);

#endif
