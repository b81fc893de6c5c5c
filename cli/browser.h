/* browser.h: opens a link in the operator's browser. */
#ifndef KAR_CLI_BROWSER_H
#define KAR_CLI_BROWSER_H

#include <stdbool.h>

/* Starts the program in BROWSER, else xdg-open if the user has a desktop and is not root. Does not
 * wait for it. false: nothing was started. */
bool browser_open(const char *url);

#endif
