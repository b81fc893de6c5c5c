/* interrupt.h: the message that karctl prints when Ctrl-C ends it. */
#ifndef KAR_CLI_INTERRUPT_H
#define KAR_CLI_INTERRUPT_H

/* From now on; NULL: nothing. Copied, and cut where it is too long. */
void interrupt_says(const char *text);

#endif
