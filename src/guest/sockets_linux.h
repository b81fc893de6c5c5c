/* sockets_linux.h: the sockets of a segment. kard opens them, since that takes capabilities, and
 * passes them to kard-guest, which can do so only while it starts.
 * All are bound to the segment's bridge. */
#ifndef KAR_GUEST_SOCKETS_LINUX_H
#define KAR_GUEST_SOCKETS_LINUX_H

#include <sys/socket.h>

#include "guest/config.h"
#include "service/fds_unix.h"

enum { DNS_PORT = 53, DHCP_SERVER_PORT = 67, DHCP_CLIENT_PORT = 68, ND_HOP_LIMIT = 255 };
enum { DNS_STALLED_MS = 15000 }; /* for a guest to send a query over TCP, or to read the reply */

/* Opens those that the segment needs and that are not in the set `held`, in the order of the enum,
 * and returns their set. `e` gets the first failure, ERR_IN_USE or ERR_IO, and otherwise stays as
 * it is. `name` is the network's, for that message. */
unsigned guest_sockets_open(
    const struct guest_segment *s, unsigned held, const char *name, struct fds *ret, struct err *e);

/* `link` is the scope of a link-local or multicast address. Returns the length. */
socklen_t guest_sockaddr(
    const struct ip *ip, uint16_t port, uint32_t link, struct sockaddr_storage *ret);
struct ip guest_sockaddr_ip(const struct sockaddr_storage *a);

#endif
