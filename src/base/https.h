/* https.h: what kard's web server and its clients agree on. */
#ifndef KAR_BASE_HTTPS_H
#define KAR_BASE_HTTPS_H

enum { HTTP_PORT = 8748 };

/* Every certificate that a cluster issues has this name, so that a client can verify a node at any
 * address. No public CA issues certificates under .internal. */
#define HTTPS_CLUSTER_NAME "kar.internal"

#endif
