/* filter.h: the two jobs of kard-filter. Both return an exit code, and print their errors. */
#ifndef KAR_FILTER_FILTER_H
#define KAR_FILTER_FILTER_H

#include <stdbool.h>

/* Passed by kard to the loader, and by systemd to the holder in the order of kard-filter.socket. */
enum { FILTER_NETLINK_FD = 3, FILTER_LISTENER_FD = 4 };

/* Lends the netlink socket to the clients of `path`; NULL: systemd has passed both sockets. */
int filter_hold(const char *path);
/* Like `nft --file -`, but over FILTER_NETLINK_FD. */
int filter_load(bool check_only);

#endif
