/* client_remote.h: a client (client.h) that reaches the API over HTTPS, and fails over. */
#ifndef KAR_CLI_CLIENT_REMOTE_H
#define KAR_CLI_CLIENT_REMOTE_H

#include "cli/client_servers.h"

/* Connects with the first request. `servers` must outlive the client.
 * Errors: those of http_client_new. */
int client_open_remote(struct client *c, struct servers *servers, struct err *e);

#endif
