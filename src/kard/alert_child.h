/* alert_child.h: the entry point of kard's binary when it starts the alert hook. */
#ifndef KAR_KARD_ALERT_CHILD_H
#define KAR_KARD_ALERT_CHILD_H

#define ALERT_CHILD_VARIABLE "KARD_ALERT_HOOK"

enum { ALERT_CHILD_NO_PROGRAM = 127 }; /* exit status: the program cannot be run */

/* If the variable is set, drops all capabilities and becomes the program argv[0]. Returns an exit
 * status if that fails, and -1 if the variable is not set. */
int alert_child_main(char **argv);

#endif
