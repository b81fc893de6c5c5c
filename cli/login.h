/* login.h: the local address of the user's SSH connection. */
#ifndef KAR_CLI_LOGIN_H
#define KAR_CLI_LOGIN_H

#include <stdbool.h>

#include "base/addr.h"

/* Out of the value of SSH_CONNECTION: "CLIENT PORT SERVER PORT". false: it is none. */
bool login_parse(const char *ssh_connection, char ret_address[IP_TEXT]);

/* Of this process, or of one above it: sudo and su take the variable out of the environment. false:
 * nobody came by SSH, or it cannot be read. */
bool login_find(char ret_address[IP_TEXT]);

#endif
