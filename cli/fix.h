/* fix.h: prints a fix: the advice, then each command on a line of its own, to be copied.
 *
 *   fix: choose another MTU, or raise that of eth1
 *   run: karctl nic set n1/eth1 --mtu 9000
 *    or: repeat with --force
 *   see: karctl nic show eth1 --node n1 */
#ifndef KAR_CLI_FIX_H
#define KAR_CLI_FIX_H

#include "cli/screen.h"

/* `reason` is an error value with printable texts. Prints nothing if it has no fix. */
void fix_print(struct screen *s, const struct value *reason, unsigned indent);
/* One line, such as "run: karctl status". The label has at most three characters. */
void fix_line_print(struct screen *s, unsigned indent, const char *label, const char *text);

#endif
