/* sockopt.c: see sockopt.h. */
#include "base/sockopt.h"

#include <stdint.h>

bool sockopt_set(int fd, int level, int option, int value)
{
    return setsockopt(fd, level, option, &value, sizeof(value)) == 0;
}

void sockopt_buffer(int fd, int option, int bytes)
{
    if (!sockopt_set(fd, SOL_SOCKET, option == SO_RCVBUF ? SO_RCVBUFFORCE : SO_SNDBUFFORCE, bytes))
        (void)sockopt_set(fd, SOL_SOCKET, option, bytes);
}

bool sockopt_filter(int fd, const struct sock_filter *code, size_t n)
{
    const struct sock_fprog program = {(unsigned short)n, (void *)(uintptr_t)code};
    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) == 0;
}
