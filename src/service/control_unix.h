/* control_unix.h: the control socket of a service: one JSON map per SOCK_SEQPACKET message, with
 * descriptors beside it. No call waits. Errors are -errno. */
#ifndef KAR_SERVICE_CONTROL_UNIX_H
#define KAR_SERVICE_CONTROL_UNIX_H

#include <sys/socket.h>

#include "schema/value.h"
#include "service/fds_unix.h"

enum { CONTROL_MESSAGE_MAX = 128 * 1024 }; /* the list of a full fast switch fits */

/* fds may be NULL, and stay the caller's. */
int control_send(int fd, const struct value *message, const struct fds *fds);
/* 1: message and descriptors are the caller's (ret_fds may be NULL); 0: none is there.
 * -EPIPE: the peer closed the connection. -EBADMSG: the message is not JSON. */
int control_receive(int fd, struct value **ret, struct fds *ret_fds);

/* Listens on `path`, replacing any file. Anybody may connect: check with control_peer. */
int control_listen(const char *path, int type);
/* The uid of the option --controller. NULL: of kard, or 0 without that user.
 * false: there is no such user, which was printed. */
bool control_user(const char *service, const char *name, uid_t *ret);
/* Whether `uid` is root, our own user or `allowed`; the same of a connection's peer. */
bool control_permits(uid_t uid, uid_t allowed);
bool control_peer(int fd, uid_t allowed, struct ucred *ret_who);
/* A non-blocking connection, or -1. `spare` is a descriptor that is given up when none is left, to
 * refuse the connection: left waiting, it would keep the listener readable. */
int control_accept(int listener, int *spare);

#endif
