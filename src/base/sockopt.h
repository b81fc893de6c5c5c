/* sockopt.h: socket options that several kinds of socket need. A result of false sets errno. */
#ifndef KAR_BASE_SOCKOPT_H
#define KAR_BASE_SOCKOPT_H

#include <linux/filter.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/socket.h>

bool sockopt_set(int fd, int level, int option, int value);
/* Sets SO_RCVBUF or SO_SNDBUF. Without CAP_NET_ADMIN in the initial user namespace,
 * net.core.rmem_max and wmem_max limit the size. */
void sockopt_buffer(int fd, int option, int bytes);
/* Attaches or replaces a classic BPF filter. */
bool sockopt_filter(int fd, const struct sock_filter *code, size_t n);

#endif
