/* client.h: the netlink client: requests, dumps, batches and notifications.
 *
 * Callers build and parse messages with libnl. Functions that take a struct nl_msg free it. Results
 * are 0 or a positive errno. One thread at a time may use a client, and a callback must not send on
 * the client that calls it. */
#ifndef KAR_NETLINK_CLIENT_H
#define KAR_NETLINK_CLIENT_H

#include <netlink/attr.h>
#include <netlink/msg.h>

#include "base/buf.h"

enum { NL_ERROR_TEXT = 160 };

enum nl_client_flag {
    NL_CLIENT_STRICT = 1 << 0, /* the kernel validates dump requests and applies their filters */
    NL_CLIENT_SECRET = 1 << 1, /* requests, dumps and their replies are wiped after use */
    NL_CLIENT_LARGE = 1 << 2,  /* replies may exceed 64 KiB; costs a second system call each */
    /* A dump succeeds even if NLMSG_DONE has an error, as it does for a missing link or table. */
    NL_CLIENT_PARTIAL_DUMPS = 1 << 3,
};

struct nl_client;
typedef void (*nl_message_fn)(void *ctx, struct nlmsghdr *h);
typedef void (*nl_reply_fn)(void *ctx, size_t request, struct nlmsghdr *h);

/* Opens a socket in the calling thread's network namespace. NULL: see errno. */
struct nl_client *nl_client_open(int protocol, unsigned flags);
/* The same with an existing socket, which it takes over, also on failure. */
struct nl_client *nl_client_adopt(int fd, unsigned flags);
void nl_client_close(struct nl_client *c); /* accepts NULL */
int nl_client_fd(const struct nl_client *c);
uint32_t nl_client_port(const struct nl_client *c);

/* A request of at most one page that begins with this family header. Never NULL. */
struct nl_msg *nl_request_new(int type, int flags, const void *header, size_t bytes);
/* Passes the replies to `take` (may be NULL) and waits for the acknowledgement. */
int nl_client_request(struct nl_client *c, struct nl_msg *m, nl_message_fn take, void *ctx);
/* If a change interrupts the dump, calls `reset` and starts again. Returns EAGAIN if that happens
 * too often, or if `reset` is NULL. */
int nl_client_dump(
    struct nl_client *c, struct nl_msg *m, nl_message_fn take, void (*reset)(void *ctx), void *ctx);

void nl_batch_add(struct buf *batch, struct nl_msg *m);
/* Sends the batch as one datagram and clears it. `take` gets each reply, acknowledgement and error
 * with the index of its request; if it is NULL, the first error is returned. ENOBUFS: replies were
 * lost, and `take` got the rest. */
int nl_client_batch(struct nl_client *c, struct buf *batch, nl_reply_fn take, void *ctx);

/* The kernel's text for the first error of the last request, dump or batch; "" if there is none. */
const char *nl_client_text(const struct nl_client *c);
/* That text, or else strerror(error). Accepts a NULL client. */
const char *nl_client_strerror(const struct nl_client *c, int error);
/* The errno and the text of NLMSG_ERROR or NLMSG_DONE; 0 and "" for any other message. */
int nl_ack_errno(const struct nlmsghdr *h);
const char *nl_ack_text(const struct nlmsghdr *h);

struct nl_family {
    uint16_t id;    /* 0: the kernel lacks the family */
    uint32_t group; /* its first multicast group */
};
/* Looks up a generic netlink family, which loads its module. Accepts a NULL client. */
struct nl_family nl_client_family(struct nl_client *c, const char *name);

int nl_client_join(struct nl_client *c, uint32_t group);
/* Passes all queued notifications to `take`, without blocking. ENOBUFS: some were lost. */
int nl_client_drain(struct nl_client *c, nl_message_fn take, void *ctx);
/* The same for about `max` notifications of at most 512 bytes, with fewer system calls. */
int nl_client_drain_small(struct nl_client *c, size_t max, nl_message_fn take, void *ctx);

/* Copies an attribute's payload. false: it is absent or has another length. */
bool nl_attr_read(const struct nlattr *a, void *ret, size_t bytes);

#endif
