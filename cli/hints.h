/* hints.h: commands for procedures that are not one API call, and so cannot be an action. karctl
 * appends them to the fix of an error or finding, chosen by its `detail`. */
#ifndef KAR_CLI_HINTS_H
#define KAR_CLI_HINTS_H

/* "; run: COMMAND", or "" if there is none. `detail` may be NULL. */
const char *hint_of(const char *detail);

#endif
