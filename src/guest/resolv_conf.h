/* resolv_conf.h: reads the servers and options of resolv.conf(5). Pure. */
#ifndef KAR_GUEST_RESOLV_CONF_H
#define KAR_GUEST_RESOLV_CONF_H

#include "guest/config.h"

enum { RESOLV_CONF_SERVERS_USED = 3 }; /* by the C library */

struct resolv_conf { /* has no padding */
    struct guest_servers servers;
    struct guest_retry retry;
};

/* Overwrites the text. Invalid and unknown parts are ignored. */
struct resolv_conf resolv_conf_parse(char *text, size_t servers_max);

#endif
