/* control_unix.h: how kard talks to kard-vale. One JSON map a message on the SOCK_SEQPACKET socket
 * DIR/control, with descriptors beside it. Requests are answered in their order.
 *
 *   "op"           beside it                     answer
 *   hello                                        {version, pid} and the counters' memfd
 *   switch.set     a vale_switch_config          {workers}; a change keeps ports and guests
 *   switch.delete  {name}                        {}; its ports go with it
 *   switch.list                                  {switches: [vale_switch_config]}
 *   port.set       a vale_port_config, and the   {}; an equal port with a socket stays as it is,
 *                  descriptors of a netdev port  any other of that name is replaced
 *   port.delete    {name}                        {}
 *   port.list      {name} of a switch            {ports: [vale_port_status]}
 *   macs           {name} of a switch, {from}    {macs: [{mac, port, age_s}], next: for `from`}
 *   hand_over      {format}, from the next       {notify_socket, watchdog_ms}, the state's header
 *                  kard-vale                     and the lock. Each further request gets a switch;
 *                                                after the last, kard-vale exits
 *
 * A refusal is {error: {code, what, why, fix}}. Deleting a missing item succeeds. When a port's
 * state changes, a client that called switch.list gets {event: "changed"}, once per such call.
 * Guests connect to DIR/ports/NAME.sock. After a start without a take-over, kard-vale has its
 * switches and the ports with sockets again; netdev ports must be set again. */
#ifndef KAR_VALE_CONTROL_UNIX_H
#define KAR_VALE_CONTROL_UNIX_H

#include "service/control_unix.h"

#define VALE_DIR_DEFAULT "/run/kard-vale"
#define VALE_CONTROL_FORMAT "%s/control"
#define VALE_SOCKET_FORMAT "%s/ports/%s.sock"
#define VALE_GUEST_DIR_FORMAT "%s/ports/%s.d" /* of a port whose guest is the server */
#define VALE_GUEST_SOCKET_FORMAT VALE_GUEST_DIR_FORMAT "/guest.sock"

/* A non-blocking socket. Errors: ERR_UNREACHABLE. */
int vale_control_connect(const char *dir, int *ret_fd, struct err *e);
/* Never waits. fds may be NULL, and stay the caller's. Errors: ERR_UNREACHABLE. */
int vale_control_send(int fd, const struct value *message, const struct fds *fds, struct err *e);
/* Never waits. 1: message and descriptors are the caller's (ret_fds may be NULL); 0: none is there.
 * Errors: ERR_UNREACHABLE, ERR_SYNTAX. */
int vale_control_receive(int fd, struct value **ret, struct fds *ret_fds, struct err *e);
/* The error of an answer that is a refusal, else 0. */
int vale_control_refusal(const struct value *answer, struct err *e);
/* Asks and waits up to ten seconds, skipping events: for programs without an event loop. Takes
 * `request` over (NULL: no parameters). fds, ret and ret_fds may be NULL. */
int vale_control_call(int fd, const char *op, struct value *request, const struct fds *fds,
    struct value **ret, struct fds *ret_fds, struct err *e);

#endif
